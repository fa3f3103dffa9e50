package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/surroundings"
)

// MatchesCluster reports whether a cluster matches --cluster, or else is the one that the client
// connects to. All clusters match if neither is known.
func (sel *Selection) MatchesCluster(cluster pods.ClusterName) bool {
	if len(sel.reached) > 0 {
		return slices.Contains(sel.reached, cluster)
	}
	return isCalled(cluster, sel.Cluster)
}

// Choose selects one Kafka cluster and copies its ACLs and broker config into all.
func (sel *Selection) Choose(all *Set) error {
	var err error
	if all.Config.SuperUsers, err = access.SuperUsers(sel.SuperUsers); err != nil {
		return fmt.Errorf("--super-users: %w", err)
	}
	all.Config.AllowIfNone = sel.AllowIfNone
	inv := all.Inventory
	var used []pods.ClusterName
	if sel.ClientsCluster != nil {
		used = sel.ClientsCluster(inv)
	}
	if sel.Cluster != "" {
		sel.reached = inv.calledByController(sel.Cluster)
		if named := inv.Select(sel.Cluster); len(named) == 1 && len(used) > 0 && !slices.ContainsFunc(named[0].Brokers, func(one *BrokerConfig) bool { return slices.Contains(used, one.Cluster) }) {
			sel.Notify(fmt.Errorf("the client connects to Kafka cluster %s, but --cluster asks about %s", used[0], named[0]))
		}
	} else if sel.ClientsCluster != nil {
		sel.reached = used
	}
	clusters, brokers := sel.Clusters(inv)
	if len(clusters) > 1 && sel.User != "" {
		sel.chooseFor(inv)
		clusters, brokers = sel.Clusters(inv)
	}
	if len(clusters) > 1 && !inv.inputsMention(clusters) {
		all.Warnings = append(all.Warnings, fmt.Errorf("the context files contain several Kafka clusters (%s); select the one whose super.users apply with --cluster", strings.Join(clusters, ", ")))
		clusters, brokers = nil, nil
	}
	switch {
	case len(clusters) > 1:
		return fmt.Errorf("the objects belong to several Kafka clusters (%s); select one with --cluster", strings.Join(clusters, ", "))
	case sel.Cluster != "" && len(clusters) == 0 && sel.flagTarget(inv) == aclsource.Target{} && inv.namesClusters():
		if inv.Limited != nil {
			return fmt.Errorf("--cluster: Kafka cluster %s is not visible from namespace %s; use a name that sluice acl status shows, or %s", sel.Cluster, inv.Limited.Namespace, inv.Limited.Missing)
		}
		return fmt.Errorf("--cluster: Kafka cluster %s not found in the manifests", sel.Cluster)
	}
	var chosen pods.ClusterName
	if len(clusters) == 1 {
		chosen = ParseCluster(clusters[0])
	}
	members, err := sel.members(all, chosen, brokers)
	if err != nil {
		return err
	}
	problems := []error{all.gather(members, brokers), inv.checkVersions(members, brokers)}
	all.Proxied = slices.ContainsFunc(brokers, func(s *BrokerConfig) bool { return s.Proxied }) && !slices.ContainsFunc(brokers, func(s *BrokerConfig) bool { return !s.Proxied && !s.IsResource() })
	resource := slices.ContainsFunc(brokers, (*BrokerConfig).IsResource)
	var versions []int
	for _, one := range brokers {
		if !sel.ACLsOnly {
			sel.Configure(all, one, resource)
			versions = append(versions, one.Version)
		}
	}
	all.SetRanges(versions)
	sel.SetSupport(all, brokers)
	return errors.Join(problems...)
}

// calledByController returns the names of the brokers if --cluster selects them by the controller's name.
func (inv *Inventory) calledByController(text string) (names []pods.ClusterName) {
	for _, c := range inv.Select(text) {
		for _, one := range c.Brokers {
			names = append(names, one.Cluster)
		}
	}
	isOwn := func(name pods.ClusterName) bool { return isCalled(name, text) }
	if slices.ContainsFunc(names, isOwn) || slices.ContainsFunc(inv.Grants, func(one Source) bool { return isOwn(one.Cluster) }) {
		return nil
	}
	return names
}

// namesClusters reports whether any object says which Kafka cluster it belongs to.
func (inv *Inventory) namesClusters() bool {
	return len(inv.Brokers) > 0 || slices.ContainsFunc(inv.Grants, func(g Source) bool { return g.Cluster.Name != "" || g.Conditions.Target != aclsource.Target{} })
}

// chooseFor selects the cluster of the KafkaUser named by --as, if exactly one has that name.
func (sel *Selection) chooseFor(inv *Inventory) {
	var found []string
	for _, grant := range inv.Grants {
		if grant.Own && grant.Principal != "" && grant.Object.Name == sel.User && (sel.UserNamespace == "" || grant.Object.Namespace == sel.UserNamespace) {
			found = append(found, grant.Cluster.String())
		}
	}
	if found = slices.Compact(found); len(found) == 1 {
		sel.Cluster = found[0]
	}
}

// Clusters returns the names of the Kafka clusters that match --cluster, and their brokers. Brokers
// without an operator count as one if they have the same namespace, authorizer config and rolesKey: that gives
// the same answers, unless a pod writes ACLs to only some of them, which writesTo detects.
func (sel *Selection) Clusters(inv *Inventory) (names []string, brokers []*BrokerConfig) {
	for _, grant := range inv.Grants {
		if grant.Own && grant.Cluster.Name != "" && sel.MatchesCluster(grant.Cluster) {
			names = append(names, grant.Cluster.String())
		}
	}
	hasResource := false
	for _, one := range inv.Brokers {
		if one.Own && one.IsResource() && sel.MatchesCluster(one.Cluster) {
			names = append(names, one.Cluster.String())
			hasResource = true
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	operated := slices.Clone(names)
	alike := map[string]bool{}
	for _, one := range inv.Brokers {
		switch {
		case one.Operated && slices.Contains(operated, one.Cluster.String()):
			brokers = append(brokers, one)
		case !sel.MatchesCluster(one.Cluster):
		case len(operated) == 0, hasResource && one.Own && !one.Operated:
			brokers = append(brokers, one)
			if key := fmt.Sprint(one.Cluster.Namespace, one.Config, one.Undecided, sel.rolesKey(inv, one)); !alike[key] {
				alike[key] = true
				names = append(names, one.Cluster.String())
			}
		}
	}
	return names, brokers
}

// rolesKey is equal for two sets of brokers on which a question counts the same Roles.
func (sel *Selection) rolesKey(inv *Inventory, brokers *BrokerConfig) string {
	c := inv.clusterWith(brokers)
	switch {
	case !sel.Asks || c == nil || len(inv.Roles.Roles) == 0:
		return ""
	case c.Management.entry == nil || c.Management.Why != nil:
		return fmt.Sprint(c.Management.Answer, c.Management.entry)
	}
	entry := c.Management.entry.Cluster
	if entry.Bootstrap = ""; len(inv.Roles.Clusters()) == 0 {
		entry.Name = ""
	}
	return fmt.Sprint(entry, c.Management.Assumption != "")
}

// inputsMention reports whether an input, as opposed to a context file, refers to one of the
// clusters.
func (inv *Inventory) inputsMention(clusters []string) bool {
	return slices.ContainsFunc(inv.Grants, func(g Source) bool { return g.Own && slices.Contains(clusters, g.Cluster.String()) }) ||
		slices.ContainsFunc(inv.Brokers, func(s *BrokerConfig) bool { return s.Own && slices.Contains(clusters, s.Cluster.String()) })
}

// checkVersions returns an error if the input has two versions of the brokers, or of a ConfigMap with
// a script, that differ.
func (inv *Inventory) checkVersions(members []Source, brokers []*BrokerConfig) error {
	seen := map[string]*BrokerConfig{}
	for _, one := range brokers {
		key := one.key(one.Cluster.Namespace)
		if other := seen[key]; other != nil && one.Own == other.Own && fmt.Sprint(one.Config, one.Authorizer) != fmt.Sprint(other.Config, other.Authorizer) {
			return versionsError(&other.Origin, &one.Origin)
		}
		seen[key] = one
	}
	first := map[string]*Origin{}
	for i := range inv.configMaps {
		one := &inv.configMaps[i]
		key := one.key(one.Name.Namespace)
		other := cmp.Or(first[key], one)
		first[key] = other
		if !document.Equal(other.Root.Get("data"), one.Root.Get("data")) &&
			slices.ContainsFunc(members, func(pod Source) bool { return slices.Contains(pod.Conditions.ConfigMaps, one.Name.Name) }) {
			return versionsError(other, one)
		}
	}
	return nil
}

func versionsError(first, second *Origin) error {
	return fmt.Errorf("%s: %s is another version of it, and only one can be applied; pass the files of one environment", first.where(), second.place(second.Root))
}

// Configure merges the brokers' authorizer config into all. If described is true, an operator's
// resource supplies the values that the pod does not show.
func (sel *Selection) Configure(all *Set, authorization *BrokerConfig, described bool) {
	all.Configured, all.Described, all.Managed = true, all.Described || authorization.Own, all.Managed || authorization.Keeps
	all.Authorizer = cmp.Or(all.Authorizer, authorization.Authorizer)
	if authorization.Undecided != nil {
		all.Undecided = fmt.Errorf("%s: %w; omit this object to evaluate the ACLs alone", authorization.place(authorization.At), authorization.Undecided)
	}
	all.Config.SuperUsers = append(all.Config.SuperUsers, authorization.SuperUsers...)
	all.Config.AllowIfNone = all.Config.AllowIfNone || authorization.AllowIfNone
	if len(authorization.Unseen) > 0 && (!described || authorization.IsResource()) && sel.SuperUsers == "" && !sel.AllowIfNone {
		unseen := fmt.Errorf("cannot determine %s of %s, which may allow more; pass the values with --super-users and --allow-if-none",
			strings.Join(authorization.Unseen, ", "), authorization.Brokers)
		all.Warnings, all.Unseen = append(all.Warnings, unseen), append(all.Unseen, unseen)
	}
	if authorization.Is(surroundings.StrimziKafka) && authorization.UserOperator == nil && authorization.Undecided == nil && !all.Inventory.StandaloneOperator &&
		slices.ContainsFunc(all.Inventory.Grants, func(user Source) bool {
			return user.Own && user.Cluster == authorization.Cluster && !aclsource.IsLive(user.Root)
		}) {
		all.Doubts = append(all.Doubts, fmt.Errorf("%s has no spec.entityOperator.userOperator, so its KafkaUsers have no effect unless a standalone User Operator applies them", authorization.where()))
	}
}
