package rights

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

// matchesCluster reports whether a cluster matches --cluster, or else is the one that the client
// connects to. All clusters match if neither is known.
func (r *aclOptions) matchesCluster(cluster pods.ClusterName) bool {
	if len(r.reached) > 0 {
		return slices.Contains(r.reached, cluster)
	}
	return r.cluster == "" || r.cluster == cluster.Name || r.cluster == cluster.String()
}

// choose selects one Kafka cluster and copies its ACLs and broker config into all.
func (r *aclOptions) choose(all *aclSet) error {
	var err error
	if all.config.SuperUsers, err = access.SuperUsers(r.superUsers); err != nil {
		return fmt.Errorf("--super-users: %w", err)
	}
	all.config.AllowIfNone = r.openToAll
	inv := all.inventory
	inv.placeUsers()
	if r.cluster == "" && r.clientsCluster != nil {
		r.reached = r.clientsCluster(inv)
	}
	clusters, brokers := r.clusters(inv)
	if len(clusters) > 1 && r.user != "" {
		r.chooseFor(inv)
		clusters, brokers = r.clusters(inv)
	}
	if len(clusters) > 1 && !inv.inputsMention(clusters) {
		all.warnings = append(all.warnings, fmt.Errorf("the context files contain several Kafka clusters (%s); select the one whose super.users apply with --cluster", strings.Join(clusters, ", ")))
		clusters, brokers = nil, nil
	}
	switch {
	case len(clusters) > 1:
		return fmt.Errorf("the objects belong to several Kafka clusters (%s); select one with --cluster", strings.Join(clusters, ", "))
	case r.cluster != "" && len(clusters) == 0 && r.flagTarget(inv) == aclsource.Target{} && inv.namesClusters():
		return fmt.Errorf("--cluster: Kafka cluster %s not found in the manifests", r.cluster)
	}
	var chosen pods.ClusterName
	if len(clusters) == 1 {
		chosen.Name = clusters[0]
		if namespace, name, qualified := strings.Cut(clusters[0], "/"); qualified {
			chosen = pods.ClusterName{Namespace: namespace, Name: name}
		}
	}
	members, err := r.members(all, chosen, brokers)
	if err != nil {
		return err
	}
	problems := []error{all.gather(members, brokers), inv.checkVersions(members, brokers)}
	all.proxied = slices.ContainsFunc(brokers, func(s *brokerConfig) bool { return s.Proxied }) && !slices.ContainsFunc(brokers, func(s *brokerConfig) bool { return !s.Proxied && !s.isResource() })
	resource := slices.ContainsFunc(brokers, (*brokerConfig).isResource)
	for _, one := range brokers {
		if !r.aclsOnly {
			r.configure(all, one, resource)
		}
	}
	r.setSupport(all, brokers)
	return errors.Join(problems...)
}

// namesClusters reports whether any object says which Kafka cluster it belongs to.
func (inv *inventory) namesClusters() bool {
	return len(inv.brokers) > 0 || slices.ContainsFunc(inv.grants, func(g aclObject) bool { return g.Cluster.Name != "" || g.Conditions.Target != aclsource.Target{} })
}

// chooseFor selects the cluster of the KafkaUser named by --as, if exactly one has that name.
func (r *aclOptions) chooseFor(inv *inventory) {
	var found []string
	for _, grant := range inv.grants {
		if grant.own && grant.Principal != "" && grant.Object.Name == r.user && (r.Namespace == "" || grant.Object.Namespace == r.Namespace) {
			found = append(found, grant.Cluster.String())
		}
	}
	if found = slices.Compact(found); len(found) == 1 {
		r.cluster = found[0]
	}
}

// clusters returns the names of the Kafka clusters that match --cluster, and their brokers. Brokers
// without an operator count as one if they have the same namespace and authorizer config: that gives
// the same answers, unless a pod writes ACLs to only some of them, which writesTo detects.
func (r *aclOptions) clusters(inv *inventory) (names []string, brokers []*brokerConfig) {
	for _, grant := range inv.grants {
		if grant.own && grant.Cluster.Name != "" && r.matchesCluster(grant.Cluster) {
			names = append(names, grant.Cluster.String())
		}
	}
	hasResource := false
	for _, one := range inv.brokers {
		if one.own && one.isResource() && r.matchesCluster(one.Cluster) {
			names = append(names, one.Cluster.String())
			hasResource = true
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	operated := slices.Clone(names)
	alike := map[string]bool{}
	for _, one := range inv.brokers {
		switch {
		case one.Operated && slices.Contains(operated, one.Cluster.String()):
			brokers = append(brokers, one)
		case !r.matchesCluster(one.Cluster):
		case len(operated) == 0, hasResource && one.own && !one.Operated:
			brokers = append(brokers, one)
			if key := fmt.Sprint(one.Cluster.Namespace, one.Config, one.Undecided); !alike[key] {
				alike[key] = true
				names = append(names, one.Cluster.String())
			}
		}
	}
	return names, brokers
}

// inputsMention reports whether an input, as opposed to a context file, refers to one of the
// clusters.
func (inv *inventory) inputsMention(clusters []string) bool {
	return slices.ContainsFunc(inv.grants, func(g aclObject) bool { return g.own && slices.Contains(clusters, g.Cluster.String()) }) ||
		slices.ContainsFunc(inv.brokers, func(s *brokerConfig) bool { return s.own && slices.Contains(clusters, s.Cluster.String()) })
}

// checkVersions returns an error if the input has two versions of the brokers, or of a ConfigMap with
// a script, that differ.
func (inv *inventory) checkVersions(members []aclObject, brokers []*brokerConfig) error {
	seen := map[string]*brokerConfig{}
	for _, one := range brokers {
		key := one.key(one.Cluster.Namespace)
		if other := seen[key]; other != nil && one.own == other.own && fmt.Sprint(one.Config, one.Authorizer) != fmt.Sprint(other.Config, other.Authorizer) {
			return versionsError(&other.origin, &one.origin)
		}
		seen[key] = one
	}
	first := map[string]*origin{}
	for i := range inv.configMaps {
		one := &inv.configMaps[i]
		key := one.key(one.object.Namespace)
		other := cmp.Or(first[key], one)
		first[key] = other
		if !document.Equal(other.root.Get("data"), one.root.Get("data")) &&
			slices.ContainsFunc(members, func(pod aclObject) bool { return slices.Contains(pod.Conditions.ConfigMaps, one.object.Name) }) {
			return versionsError(other, one)
		}
	}
	return nil
}

func versionsError(first, second *origin) error {
	return fmt.Errorf("%s: %s is another version of it, and only one can be applied; pass the files of one environment", first.where(), second.place(second.root))
}

// configure merges the brokers' authorizer config into all. If described is true, an operator's
// resource supplies the values that the pod does not show.
func (r *aclOptions) configure(all *aclSet, authorization *brokerConfig, described bool) {
	all.configured, all.described, all.managed = true, all.described || authorization.own, all.managed || authorization.Keeps
	all.authorizer = cmp.Or(all.authorizer, authorization.Authorizer)
	if authorization.Undecided != nil {
		all.undecided = fmt.Errorf("%s: %w; omit this object to evaluate the ACLs alone", authorization.place(authorization.At), authorization.Undecided)
	}
	all.config.SuperUsers = append(all.config.SuperUsers, authorization.SuperUsers...)
	all.config.AllowIfNone = all.config.AllowIfNone || authorization.AllowIfNone
	if len(authorization.Unseen) > 0 && (!described || authorization.isResource()) && r.superUsers == "" && !r.openToAll {
		unseen := fmt.Errorf("cannot determine %s of %s, which may allow more; pass the values with --super-users and --allow-if-none",
			strings.Join(authorization.Unseen, ", "), authorization.Brokers)
		all.warnings, all.unseen = append(all.warnings, unseen), append(all.unseen, unseen)
	}
	if authorization.is(surroundings.StrimziKafka) && authorization.UserOperator == nil && authorization.Undecided == nil && !all.inventory.standaloneOperator &&
		slices.ContainsFunc(all.inventory.grants, func(user aclObject) bool {
			return user.own && user.Cluster == authorization.Cluster && !aclsource.IsLive(user.root)
		}) {
		all.doubts = append(all.doubts, fmt.Errorf("%s has no spec.entityOperator.userOperator, so its KafkaUsers have no effect unless a standalone User Operator applies them", authorization.where()))
	}
}
