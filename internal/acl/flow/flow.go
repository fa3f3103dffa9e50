// Package flow works out which topics each Kafka client may write and read, and lays that out as a
// graph for the audit page.
package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// maxUnused limits the principals without a workload that are drawn for one cluster.
const maxUnused = 100

// Source is what is known about a Kafka cluster's ACLs.
type Source struct {
	// Name is NAMESPACE/NAME, and Nodes lists the objects that run or describe the brokers.
	Name  string
	Nodes []verdict.Object
	// Live is true if the ACLs come from the brokers, and false if objects declare them.
	Live bool
	// ACLs are in force, and Uncertain ones may be.
	ACLs, Uncertain []access.Binding
	Config          access.Config
	// PartitionACLs is whether the brokers have them on.
	PartitionACLs mesh.Answer
	// Unreadable holds the ACLs on the brokers that stop the cluster's Strimzi User Operator.
	Unreadable operator.UnreadableACLs
	// Host is the address from which the brokers see all clients connect, or empty.
	Host string
	// Open is true if the brokers have no authorizer.
	Open bool
	// Unknown explains why ACLs, including Deny ACLs, may be missing. Notes qualify the rest.
	Unknown string
	Notes   []string
	// Pods names the brokers' pods. Naming gives the principal of a service account, and may be nil.
	Pods   []string
	Naming func(namespace, name string) string
	// Grants has the declared ACLs by object. Traffic is nil unless it was asked for.
	Grants  []aclusage.Grant
	Traffic *aclusage.Traffic
}

// Connection is a workload's connection to Kafka. Server is zero if no broker is behind the address.
type Connection struct {
	From, Server           verdict.Object
	To, Principal, Because string
	Answer                 mesh.Answer
	// Account and Secrets name the service account and Secrets of a client that cannot connect.
	Account string
	Secrets map[string]bool
}

// Cluster is a Kafka cluster with its clients.
type Cluster struct {
	// Name is empty for the clients whose brokers were not found.
	Name string `json:"name"`
	// ACLs is "brokers" or "declared", "none" without an authorizer, and "unknown" without brokers.
	ACLs    string   `json:"acls"`
	Unknown string   `json:"unknown,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	Clients []Client `json:"clients"`
	Topics  []Topic  `json:"topics,omitempty"`

	// traffic describes the period of the traffic in Topics, if there is any.
	traffic string
}

// The values of Cluster.ACLs.
const (
	fromBrokers = "brokers"
	declared    = "declared"
	noACLs      = "none"
	unknownACLs = "unknown"
)

// Client is a workload under one principal, or a principal that has ACLs but no workload.
type Client struct {
	Workload  verdict.Object `json:"workload,omitzero"`
	Principal string         `json:"principal,omitempty"`
	// To, Connects and Because describe its worst connection. They are empty without a workload.
	To       string      `json:"to,omitempty"`
	Connects mesh.Answer `json:"connects,omitempty"`
	Because  string      `json:"because,omitempty"`
	Topics   []Topics    `json:"topics"`
	// Unknown explains why Topics may be incomplete.
	Unknown string `json:"unknown,omitempty"`
}

// Build assigns the connections to the clusters, and evaluates the ACLs for each client. It omits a
// cluster without clients.
func Build(sources []Source, connections []Connection) (all []Cluster) {
	var clusters []*rights
	for i := range sources {
		clusters = append(clusters, newRights(&sources[i]))
	}
	groups := assign(clusters, connections)
	for i, one := range append(clusters, newRights(&Source{Unknown: "no running brokers were found behind these addresses"})) {
		if cluster := build(one, groups[i]); len(cluster.Clients)+len(cluster.Topics) > 0 {
			all = append(all, cluster)
		}
	}
	return all
}

func (s *Source) has(object verdict.Object) bool {
	return slices.ContainsFunc(s.Nodes, func(node verdict.Object) bool {
		return node.Kind == object.Kind && node.Namespace == object.Namespace && node.Name == object.Name
	})
}

func build(rights *rights, connections []Connection) Cluster {
	s := rights.Source
	cluster := Cluster{Name: s.Name, ACLs: declared, Unknown: s.Unknown, Notes: slices.Clone(s.Notes)}
	switch {
	case s.Name == "":
		cluster.ACLs = unknownACLs
	case s.Open:
		cluster.ACLs = noACLs
	case s.Live:
		cluster.ACLs = fromBrokers
	}
	// A client's worst connection comes first, and is the one that is kept.
	slices.SortStableFunc(connections, func(a, b Connection) int {
		return cmp.Or(cmp.Compare(a.From.String(), b.From.String()), links.Compare(a.Answer, b.Answer))
	})
	unused, seen := rights.principals(), map[[3]string]bool{}
	for _, one := range connections {
		key := [3]string{one.From.String(), one.Principal}
		if s.Name == "" {
			key[2] = one.To // the addresses may belong to different clusters
		}
		if !seen[key] {
			seen[key] = true
			delete(unused, one.Principal)
			cluster.Clients = append(cluster.Clients, rights.of(Client{Workload: one.From, Principal: one.Principal, To: one.To, Connects: one.Answer, Because: one.Because}))
		}
	}
	for i, principal := range slices.Sorted(maps.Keys(unused)) {
		if i == maxUnused {
			cluster.Notes = append(cluster.Notes, fmt.Sprintf("%d more principals have ACLs but no workload; list them with sluice who-can --all", len(unused)-i))
			break
		}
		cluster.Clients = append(cluster.Clients, rights.of(Client{Principal: principal}))
	}
	switch rights.addTopics(&cluster); {
	case s.Traffic == nil:
	case s.Traffic.Gap != "":
		cluster.traffic = "the traffic is incomplete: " + s.Traffic.Gap
	default:
		cluster.traffic = "traffic " + aclusage.Period(s.Traffic.From, s.Traffic.To)
	}
	return cluster
}

// Usage says which grants are in use. It needs Traffic, and the result of Build.
func (s *Source) Usage(clusters []Cluster) aclusage.Report {
	broken := map[string]verdict.Object{}
	for _, cluster := range clusters {
		for _, client := range cluster.Clients {
			if cluster.Name == s.Name && client.Connects == mesh.No {
				broken[client.Principal] = client.Workload
			}
		}
	}
	report := s.Traffic.Review(s.Name, s.Grants, access.New(s.ACLs, s.Config))
	report.Unknown = cmp.Or(report.Unknown, s.Unknown)
	for _, binding := range report.Bindings {
		for i, one := range binding.Permissions {
			if workload, ok := broken[one.Principal]; ok && one.State == aclusage.Unused {
				binding.Permissions[i].Reason = strings.TrimPrefix(one.Reason+"; "+workload.String()+" may need it, but cannot connect", "; ")
			}
		}
	}
	return report
}
