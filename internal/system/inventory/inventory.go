package inventory

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Inventory holds the brokers, clients and ACL sources found in manifests or a cluster.
type Inventory struct {
	// Clients come from the inputs, Others from the context files.
	Clients, Others []*links.Client
	// Clusters divides Brokers.
	Clusters        []*Cluster
	Brokers         []*BrokerConfig
	Listeners       []pods.ClientListener
	Grants          []Source
	OperatorClients []OperatorClient
	Roles           RoleSource
	// Limited is set if only one namespace of the Kubernetes cluster could be read.
	Limited *Limits
	// Unread lists what could not be read.
	Unread []error
	// Lookups is zero until objects are read.
	Lookups
	// Settings lists the authorizer settings in objects and files that are not known to be brokers.
	Settings []string
	// StandaloneOperator is true if a workload runs Strimzi's User Operator.
	StandaloneOperator bool
	// configMaps holds the ConfigMaps in the input files. deciding names the files with a broker or an
	// authorizer setting.
	configMaps []Origin
	deciding   []string
	// aclReadings are those that any ACL depends on.
	aclReadings []*reading
	// trustDomain is the mesh's, or empty if that is unknown.
	trustDomain string
	// namespaces and accounts are what See has recorded.
	namespaces map[string]bool
	accounts   []verdict.Object
}

// Lookups are the queries of the system that an inventory belongs to.
type Lookups struct {
	// State is the cluster state, and Resolve looks up a name in it.
	State   surroundings.Surroundings
	Resolve func(from topology.Origin, host string) topology.Resolution
	// Connect traces a connection from each definition of a workload.
	Connect func(from verdict.Object, to links.Address) []*links.Connection
	// Workloads returns all of them, and a state that has their policies.
	Workloads func() ([]*links.Client, surroundings.Surroundings)
}

// Origin records where an object came from. Own is true for inputs and live objects, and false for
// context files.
type Origin struct {
	Name     verdict.Object
	Document *document.Document
	Root     *document.Node
	Own      bool
}

// place returns the file position of a node, or the object's name if it came from the cluster.
func (o *Origin) place(at *document.Node) string {
	if o.Document == nil {
		return o.Name.String()
	}
	return o.Document.Position(at).String()
}

// Source is an object that defines ACLs.
type Source struct {
	*objects.ACLSource
	Origin
}

// BrokerConfig is the authorizer config of a set of brokers.
type BrokerConfig struct {
	*pods.Authorization
	Origin
	Partitions PartitionSupport
	// Version is the number of their Kafka version, or 0 if that is unknown.
	Version int
	// Workload and Process run them. Both are nil for an operator's resource.
	Workload *workload.Workload
	Process  *workload.Process
	// Pods names the running pods that they stand for.
	Pods []string
	// node locates them in their Kafka cluster, and may be nil.
	node *topology.Node
}

// IsResource reports whether the config comes from an operator's resource rather than a pod.
func (s *BrokerConfig) IsResource() bool { return s.Operated && s.Brokers.Name == s.Cluster.Name }

// DefiningFiles returns the names of the input files that define ACLs.
func (inv *Inventory) DefiningFiles() (names []string) {
	for _, grant := range inv.Grants {
		if grant.Own && grant.Document != nil {
			names = append(names, grant.Document.File.Name)
		}
	}
	roles := map[[2]string]bool{}
	add := func(object *kafkaroles.Object) {
		if !object.Context && object.Document != nil {
			names = append(names, object.Document.File.Name)
		}
	}
	for _, role := range inv.Roles.Roles {
		roles[[2]string{role.Kind, role.Name}] = true
		add(&role.Object)
	}
	for _, binding := range inv.Roles.Bindings {
		if roles[[2]string{binding.RoleKind, binding.Role}] {
			add(&binding.Object)
		}
	}
	return slices.Compact(names)
}

// DecidingFiles returns those, and the other files that an answer about ACLs depends on. asked reports
// whether a workload is the client that the question is about, and may be nil.
func (inv *Inventory) DecidingFiles(asked func(verdict.Object) bool) []string {
	names := append(inv.DefiningFiles(), inv.deciding...)
	for _, client := range inv.Clients {
		if asked != nil && asked(client.Object) && client.In.Document != nil {
			names = append(names, client.In.Document.File.Name)
		}
	}
	return names
}

// Users returns the KafkaUsers.
func (inv *Inventory) Users() (users []*objects.ACLSource) {
	for _, grant := range inv.Grants {
		if grant.Principal != "" {
			users = append(users, grant.ACLSource)
		}
	}
	return users
}

// dropDuplicateListeners removes pod listeners with unknown authentication that an operator's
// resource also describes.
func (inv *Inventory) dropDuplicateListeners() {
	all := slices.Clone(inv.Listeners)
	inv.Listeners = slices.DeleteFunc(inv.Listeners, func(listener pods.ClientListener) bool {
		return listener.By == pods.KnownUnseen && slices.ContainsFunc(all, func(other pods.ClientListener) bool {
			return other.By != pods.KnownUnseen && slices.ContainsFunc(listener.Addresses, func(at pods.Address) bool { return slices.Contains(other.Addresses, at) })
		})
	})
}

// OperatorClient is a Kafka client defined by an operator's resource.
type OperatorClient struct {
	Name verdict.Object
	*operators.Client
}

// OperatorClientKinds maps the kind of a reference to that of an OperatorClient.
var OperatorClientKinds = map[string]surroundings.Kind{
	"kafkaconnect": operators.StrimziConnect, "kafkamirrormaker2": operators.StrimziMirrorMaker,
}

// IsOperatorClient reports whether a reference names such a resource.
func IsOperatorClient(r objectref.Ref) bool { return OperatorClientKinds[r.Kind].Name != "" }
