package servers

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// The topics are prefixes of each other, and so are the numbers of two partitions.
var (
	partitionedTopics = []string{"orders", "orders2", "ord"}
	usedPartitions    = []int32{0, 1, 2, 10}
)

const (
	partitionsPerTopic = 11
	// clientHost is the address from which the broker sees every client connect.
	clientHost = "127.0.0.1"
)

// A tenant is a client of the partition tests: a service account, or a SASL user.
type tenant string

const saslTenant tenant = "carol"

var tenants = []tenant{"shop/till", "shop/audit", saslTenant}

func (who tenant) inMesh() bool { return strings.Contains(string(who), "/") }

func (who tenant) principal() string {
	if who.inMesh() {
		return meshPrincipal(string(who))
	}
	return "User:" + string(who)
}

// grantRules restates docs/partition-acls.md. It shares no decision with package access, so that the
// broker and can-i are both compared with something else.
type grantRules struct {
	acls []access.Binding
	// on is sluice.partition.acls, and open is allow.everyone.if.no.acl.found.
	on, open bool
}

func matchesTopic(b access.Binding, name string) bool {
	if b.Prefixed {
		return b.Resource == access.Topic && strings.HasPrefix(name, b.Name)
	}
	return b.Resource == access.Topic && (b.Name == name || b.Name == "*")
}

func concerns(b access.Binding, who tenant, operation access.Operations) bool {
	implied := operation == access.Describe && !b.Deny && b.Operation&(access.Read|access.Write) != 0
	return (b.Principal == who.principal() || b.Principal == "User:*") && (b.Operation == operation || b.Operation == access.All || implied)
}

// wholeTopic is Kafka's own decision.
func (r *grantRules) wholeTopic(who tenant, operation access.Operations, topic string) bool {
	allowed, guarded := false, false
	for _, b := range r.acls {
		guarded = guarded || matchesTopic(b, topic)
		if matchesTopic(b, topic) && concerns(b, who, operation) && (b.Host == "*" || b.Host == clientHost) {
			if b.Deny {
				return false
			}
			allowed = true
		}
	}
	return allowed || r.open && !guarded
}

func (r *grantRules) granted(who tenant, operation access.Operations, p access.Partition) bool {
	name, granted := fmt.Sprintf("%s#%d", p.Topic, p.Number), false
	for _, b := range r.acls {
		switch {
		case !concerns(b, who, operation):
		case b.Deny && (matchesTopic(b, p.Topic) || matchesTopic(b, name)):
			return false
		case !b.Deny && b.Resource == access.Topic && !b.Prefixed && b.Name == name && b.Host == "*" && b.Operation != access.Describe:
			granted = true
		}
	}
	return granted && r.on && operation != access.Delete
}

func (r *grantRules) entitled(who tenant, operation access.Operations, p access.Partition) bool {
	return r.wholeTopic(who, operation, p.Topic) || r.granted(who, operation, p)
}

// onlyByGrant returns the partitions that a client may use although it may not use their topic.
func (r *grantRules) onlyByGrant(who tenant, operation access.Operations) []access.Partition {
	return slices.DeleteFunc(allPartitions(), func(p access.Partition) bool {
		return r.wholeTopic(who, operation, p.Topic) || !r.granted(who, operation, p)
	})
}

func allPartitions() (all []access.Partition) {
	for _, topic := range partitionedTopics {
		for _, number := range usedPartitions {
			all = append(all, access.Partition{Topic: topic, Number: number})
		}
	}
	return all
}

func anyOf[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func allowing(principal string, operation access.Operations, resource access.Resource, name string) access.Binding {
	return access.Binding{Pattern: access.Pattern{Resource: resource, Name: name}, Principal: principal, Host: "*", Operation: operation}
}

// cycle is the number of rounds after which aclsOfRound starts over.
const cycle = 6

// aclsOfRound returns the sorted ACLs that follow the last ones. A cycle starts with whole topics, so
// that every client opens a fetch session, and narrows them to partitions. Later rounds revoke and
// add ACLs at random.
func aclsOfRound(r *rand.Rand, round int, last []access.Binding) (acls []access.Binding) {
	switch round % cycle {
	case 0:
		acls = append(acls, allowing(access.Everybody, access.Read, access.Topic, "*"), allowing(access.Everybody, access.Write, access.Topic, "*"))
	case 1:
		for _, who := range tenants {
			for _, topic := range partitionedTopics {
				acls = append(acls, allowing(who.principal(), access.All, access.Topic, access.Partition{Topic: topic, Number: anyOf(r, usedPartitions)}.String()))
			}
		}
		acls = append(acls, allowing("User:nobody", access.Describe, access.Topic, "orders")) // closes it on an open cluster
	default:
		acls = slices.DeleteFunc(slices.Clone(last), func(b access.Binding) bool { return r.IntN(3) == 0 || b.Deny && r.IntN(2) == 0 })
		for range 16 {
			acls = append(acls, randomPartitionACL(r))
		}
	}
	acls = append(acls, allowing(access.Everybody, access.All, access.Group, "*"), allowing(access.Everybody, access.All, access.TransactionalID, "*"),
		// On an open cluster, every client would otherwise have ClusterAction, which replaces some checks on topics.
		allowing("User:nobody", access.Describe, access.Cluster, access.ClusterName))
	slices.SortFunc(acls, access.Binding.Compare)
	return slices.Compact(acls)
}

func randomPartitionACL(r *rand.Rand) access.Binding {
	topic, number := anyOf(r, partitionedTopics), strconv.Itoa(int(anyOf(r, usedPartitions)))
	b := allowing(anyOf(r, tenants).principal(), anyOf(r, []access.Operations{access.Read, access.Write, access.All}), access.Topic, topic+"#"+number)
	if r.IntN(6) == 0 {
		b.Principal = access.Everybody
	}
	switch r.IntN(16) {
	case 0, 1:
		b.Name = anyOf(r, []string{topic + "#0" + number, topic + "#+" + number, topic + "#" + number + " ", topic + "*#" + number, "*#" + number, topic + "#*", strings.ToUpper(b.Name)})
	case 2:
		b.Name, b.Prefixed = anyOf(r, []string{b.Name, topic + "#"}), true
	case 3:
		b.Host = clientHost
	case 4:
		b.Operation = access.Describe
	case 5:
		b.Name, b.Prefixed = topic, r.IntN(4) == 0
	case 6, 7:
		b.Deny, b.Host = true, anyOf(r, []string{"*", clientHost, "10.0.0.1"})
		b.Name, b.Prefixed = anyOf(r, []string{topic, b.Name, topic + "#"}), r.IntN(3) == 0
		if r.IntN(4) == 0 {
			b.Operation = access.Describe
		}
	}
	return b
}
