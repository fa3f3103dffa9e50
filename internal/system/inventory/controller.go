package inventory

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
)

// This file relates the Roles controller's names for Kafka clusters, which labels use, to brokers.

func (s *RoleSource) manage(cluster rolesconfig.Cluster) {
	if !slices.Contains(s.Managed, cluster) {
		s.Managed = append(s.Managed, cluster)
	}
	if !slices.Contains(s.KafkaNamespaces, cluster.Namespace) {
		s.KafkaNamespaces = append(slices.Clone(s.KafkaNamespaces), cluster.Namespace)
	}
}

func (s *RoleSource) managedIn(namespace string) []rolesconfig.Cluster {
	return slices.DeleteFunc(slices.Clone(s.Managed), func(one rolesconfig.Cluster) bool { return one.Namespace != namespace })
}

// brokersOf returns the brokers that the controller writes to for a cluster.
func (inv *Inventory) brokersOf(cluster rolesconfig.Cluster) (all []*BrokerConfig) {
	if cluster.Bootstrap == "" {
		return slices.DeleteFunc(slices.Clone(inv.Brokers), func(one *BrokerConfig) bool { return one.Cluster.Namespace != cluster.Namespace })
	}
	addresses, _ := clientconfig.Parse(cluster.Bootstrap, 0)
	for _, at := range addresses {
		all = append(all, inv.BrokersAt(inv.EndpointsAt(topology.Origin{Namespace: cluster.Namespace}, links.Address{Host: at.Host, Port: at.Port}))...)
	}
	return all
}

// calledByController returns the brokers if --cluster is not their own name but the controller's for them,
// which by default is that of their namespace.
func (sel *Selection) calledByController(inv *Inventory) (names []pods.ClusterName) {
	namespace, name, qualified := strings.Cut(sel.Cluster, "/")
	if !qualified || slices.ContainsFunc(inv.Brokers, func(one *BrokerConfig) bool { return sel.MatchesCluster(one.Cluster) }) ||
		slices.ContainsFunc(inv.Grants, func(one Source) bool { return sel.MatchesCluster(one.Cluster) }) {
		return nil
	}
	managed := inv.Roles.managedIn(namespace)
	if len(managed) == 0 {
		managed = []rolesconfig.Cluster{{Namespace: namespace, Name: namespace}}
	}
	for _, cluster := range managed {
		// If the brokers are hidden, only their Service shows their own name.
		if cluster.Name != name && (inv.Limited == nil || !strings.HasPrefix(cluster.Bootstrap, name+".") && operator.ParentAt(cluster.Bootstrap).Name != name) {
			continue
		}
		for _, one := range inv.brokersOf(cluster) {
			names = append(names, one.Cluster)
		}
	}
	return names
}

// labelValue returns the value of the cluster label for the chosen Kafka cluster. name is that in --cluster.
func (sel *Selection) labelValue(inv *Inventory, namespace, name string) string {
	_, chosen := sel.Clusters(inv)
	managed := inv.Roles.managedIn(namespace)
	if slices.ContainsFunc(managed, func(one rolesconfig.Cluster) bool { return one.Name == name }) {
		return name
	}
	if len(managed) > 1 {
		managed = slices.DeleteFunc(managed, func(one rolesconfig.Cluster) bool {
			return !slices.ContainsFunc(inv.brokersOf(one), func(brokers *BrokerConfig) bool { return slices.Contains(chosen, brokers) })
		})
	}
	if len(managed) == 1 {
		return managed[0].Name
	}
	// The client's address has chosen the cluster, and the labels use the brokers' own names.
	isBrokers := func(label string) bool {
		return slices.ContainsFunc(inv.Brokers, func(one *BrokerConfig) bool { return one.Cluster.Name == label })
	}
	if labels := inv.Roles.Clusters(); name == "" && len(sel.reached) == 1 && len(labels) > 0 && !slices.ContainsFunc(labels, func(label string) bool { return !isBrokers(label) }) {
		return sel.reached[0].Name
	}
	return name
}
