package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
)

// Cluster is a Kafka cluster whose brokers, or whose operator's resource, are in the input.
type Cluster struct {
	Namespace string
	// Names holds the name of the operator's resource, or else those of the brokers' workloads, sorted.
	Names []string
	// Brokers has an item for each of those objects, and for each pod.
	Brokers    []*BrokerConfig
	Management Management
}

func (c *Cluster) String() string {
	return pods.ClusterName{Namespace: c.Namespace, Name: c.Names[0]}.String()
}

// assemble divides brokers into clusters within each namespace, sorted by name. Those of an operator belong
// to its resource, and the others to their quorum.
func assemble(brokers []*BrokerConfig) (all []*Cluster) {
	var nodes []*topology.Node
	for _, one := range brokers {
		if !one.Operated {
			nodes = append(nodes, one.node)
		}
	}
	type key struct {
		name    pods.ClusterName
		cluster topology.Cluster
	}
	index, byKey := topology.NewIndex(nodes), map[key]*Cluster{}
	for _, one := range brokers {
		at := key{name: one.Cluster, cluster: index.ClusterOf(one.node)}
		if at.cluster != 0 {
			at.name.Name = ""
		}
		if byKey[at] == nil {
			byKey[at] = &Cluster{Namespace: one.Cluster.Namespace}
			all = append(all, byKey[at])
		}
		c := byKey[at]
		c.Brokers = append(c.Brokers, one)
		if i, listed := slices.BinarySearch(c.Names, one.Cluster.Name); !listed {
			c.Names = slices.Insert(c.Names, i, one.Cluster.Name)
		}
	}
	slices.SortStableFunc(all, func(a, b *Cluster) int { return cmp.Compare(a.String(), b.String()) })
	return all
}

// ParseCluster reads the value of --cluster, which is NAME or NAMESPACE/NAME.
func ParseCluster(text string) pods.ClusterName {
	if namespace, name, qualified := strings.Cut(text, "/"); qualified {
		return pods.ClusterName{Namespace: namespace, Name: name}
	}
	return pods.ClusterName{Name: text}
}

// isCalled reports whether the value of --cluster is empty, or an object's own name for its cluster.
func isCalled(own pods.ClusterName, text string) bool {
	return text == "" || text == own.Name || text == own.String()
}

// Select returns the clusters that the value of --cluster means: those with that name, or else the one that
// the Roles controller calls so. By default, that is the name of its namespace.
func (inv *Inventory) Select(text string) []*Cluster {
	keep := func(fits func(*Cluster) bool) []*Cluster {
		return slices.DeleteFunc(slices.Clone(inv.Clusters), func(c *Cluster) bool { return !fits(c) })
	}
	own := keep(func(c *Cluster) bool {
		return slices.ContainsFunc(c.Brokers, func(one *BrokerConfig) bool { return isCalled(one.Cluster, text) })
	})
	wanted := ParseCluster(text)
	switch {
	case len(own) > 0:
		return own
	case wanted.Namespace != "" && len(inv.Roles.managedIn(wanted.Namespace)) == 0:
		return keep(func(c *Cluster) bool { return c.Namespace+"/"+c.Namespace == text })
	}
	return keep(func(c *Cluster) bool {
		// If the brokers are hidden, only their Service shows their own name.
		entry := c.Management.entry
		return entry != nil && !c.Management.guessed && entry.Namespace == cmp.Or(wanted.Namespace, entry.Namespace) &&
			(entry.Name == wanted.Name || inv.Limited != nil && entry.dials(wanted.Name))
	})
}

// clusterWith returns the cluster of some brokers, or nil if they are not the inventory's.
func (inv *Inventory) clusterWith(brokers *BrokerConfig) *Cluster {
	if at := slices.IndexFunc(inv.Clusters, func(c *Cluster) bool { return slices.Contains(c.Brokers, brokers) }); at >= 0 {
		return inv.Clusters[at]
	}
	return nil
}

// Has reports whether a listener belongs to the cluster. It may come from another inventory.
func (c *Cluster) Has(listener *pods.ClientListener) bool {
	return listener.Brokers.Namespace == c.Namespace && (slices.Contains(c.Names, listener.Cluster.Name) ||
		slices.ContainsFunc(c.Brokers, func(one *BrokerConfig) bool { return one.Name == listener.Brokers || one.Brokers == listener.Brokers }))
}

// Keep drops the listeners and KafkaUsers of all other clusters.
func (inv *Inventory) Keep(c *Cluster) {
	inv.Listeners = slices.DeleteFunc(inv.Listeners, func(listener pods.ClientListener) bool { return !c.Has(&listener) })
	inv.Grants = slices.DeleteFunc(inv.Grants, func(grant Source) bool { return !slices.Contains(c.Names, grant.Cluster.Name) })
}

// MeshNaming returns the principals of mesh identities on a cluster, or nil if no listener is known to use them.
func (inv *Inventory) MeshNaming(c *Cluster) rolesconfig.Naming {
	for i := range inv.Listeners {
		if listener := &inv.Listeners[i]; listener.By == pods.KnownByMesh && c.Has(listener) {
			return inv.Naming(listener)
		}
	}
	return nil
}

// PartitionACLs returns whether the brokers have them on.
func (c *Cluster) PartitionACLs() PartitionSupport { return declaredSupport(c.Brokers) }

// Authorization merges the authorizer config of the brokers. What one of them allows counts as
// allowed, because a client may reach any of them.
func (c *Cluster) Authorization() pods.Authorization {
	merged := pods.Authorization{Proxied: true}
	for _, broker := range c.Brokers {
		one := broker.Authorization
		merged.SuperUsers, merged.Unseen = append(merged.SuperUsers, one.SuperUsers...), append(merged.Unseen, one.Unseen...)
		merged.AllowIfNone = merged.AllowIfNone || one.AllowIfNone
		merged.Proxied = merged.Proxied && one.Proxied
		if one.Undecided != nil {
			merged.Undecided = fmt.Errorf("%s: %w", broker.Name, one.Undecided)
		}
	}
	slices.Sort(merged.SuperUsers)
	merged.SuperUsers = slices.Compact(merged.SuperUsers)
	return merged
}
