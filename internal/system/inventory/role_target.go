package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
)

// roleTarget returns the controller's input for the chosen Kafka cluster. Where the input shows no entry of its
// config, it uses the one that would fit the brokers.
func (sel *Selection) roleTarget(all *Set) (target kafkaroles.Target, err error) {
	inv, named := all.Inventory, ParseCluster(sel.Cluster)
	if !strings.Contains(sel.Cluster, "/") {
		if named.Namespace, err = sel.kafkaNamespace(all); err != nil {
			return kafkaroles.Target{Name: named.Name}, err
		}
	}
	all.Management = sel.management(inv, named)
	config, entry := &rolesconfig.Config{}, rolesconfig.Cluster{Namespace: named.Namespace, Name: sel.labelValue(inv, named.Name)}
	byMesh, err := sel.AccountNaming(all, named.Namespace)
	if listed := all.Management.entry; listed != nil && (!sel.ChangesACLs || listed.Namespace == named.Namespace) {
		own := config
		if entry = listed.Cluster; listed.controller != nil {
			own = listed.controller.config
		}
		if sel.Asks {
			config = own
		}
		// Management has compared the two formats if the brokers have one.
		if !sel.ChangesACLs && sel.BrokersNaming == nil && !sel.offers(inv, named.Namespace, pods.KnownByMesh) {
			byMesh = entry.MeshNaming(cmp.Or(sel.TrustDomain, own.TrustDomain, inv.trustDomain, rolesconfig.DefaultTrustDomain))
		}
	}
	entry.Identity, _ = sel.identity(all, entry.Namespace)
	target = config.Target(entry, byMesh)
	// The controller rejects what sluice acl apply takes from files.
	target.ListedAllows = !inv.Roles.Live && target.Names == nil
	return target, err
}

// management returns that of the chosen Kafka cluster.
func (sel *Selection) management(inv *Inventory, named pods.ClusterName) Management {
	_, brokers := sel.Clusters(inv)
	var found []*Cluster
	for _, one := range brokers {
		if c := inv.clusterWith(one); c != nil && c.Namespace == named.Namespace || c != nil && len(sel.reached) > 0 {
			found = append(found, c)
		}
	}
	// Of clusters that count as one, the managed one gives the label.
	managed := slices.DeleteFunc(slices.Clone(found), func(c *Cluster) bool { return c.Management.entry == nil })
	switch {
	case len(found) == 0 || sel.ChangesACLs && slices.ContainsFunc(inv.Roles.managedIn(named.Namespace), func(e *Entry) bool { return e.Name == named.Name }):
		return inv.byName(named.Namespace, named.Name)
	case len(managed) == 0:
		return found[0].Management
	}
	m := managed[0].Management
	if slices.ContainsFunc(managed, func(c *Cluster) bool { return c.Management.entry != m.entry }) && (!sel.Asks || len(inv.Roles.Clusters()) > 0 || inv.Limited != nil) {
		m.entry = nil
	}
	return m
}

// labelValue returns the value of the cluster label where no entry gives it. name is that in --cluster.
func (sel *Selection) labelValue(inv *Inventory, name string) string {
	// The client's address has chosen the cluster, and the labels use the brokers' own names.
	isBrokers := func(label string) bool {
		return slices.ContainsFunc(inv.Brokers, func(one *BrokerConfig) bool { return one.Cluster.Name == label })
	}
	if labels := inv.Roles.Clusters(); name == "" && len(sel.reached) == 1 && len(labels) > 0 && !slices.ContainsFunc(labels, func(label string) bool { return !isBrokers(label) }) {
		return sel.reached[0].Name
	}
	return name
}

// kafkaNamespace returns the namespace whose RoleBindings may grant anything, from the best evidence.
func (sel *Selection) kafkaNamespace(all *Set) (string, error) {
	source := &all.Inventory.Roles
	var ofBrokers []string
	_, brokers := sel.Clusters(all.Inventory)
	for _, one := range brokers {
		ofBrokers = append(ofBrokers, one.Cluster.Namespace)
	}
	slices.Sort(ofBrokers)
	for _, candidates := range [][]string{{sel.BrokersNamespace}, slices.Compact(ofBrokers), source.KafkaNamespaces} {
		if len(candidates) == 1 && candidates[0] != "" {
			return candidates[0], nil
		}
	}
	if all.Inventory.Limited != nil && source.Live { // a team's own Roles do not show where Kafka is
		return "", nil
	}
	namespaces := source.Namespaces()
	if delegating := source.DelegatingNamespaces(); len(delegating) == 1 {
		namespaces = delegating
	}
	switch {
	case len(namespaces) > 1:
		return "", fmt.Errorf("found Roles with ACLs in several namespaces (%s); select one with --cluster NAMESPACE/NAME", strings.Join(namespaces, ", "))
	case len(namespaces) == 0 || namespaces[0] == "":
		return "", nil
	default:
		sel.caution(all, fmt.Errorf("assuming that Kafka runs in namespace %s, because Roles elsewhere count only for delegated names; set --cluster NAMESPACE/NAME", namespaces[0]))
		return namespaces[0], nil
	}
}
