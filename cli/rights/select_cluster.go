package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
)

// matchesCluster reports whether a cluster matches --cluster. All clusters match if the flag is
// unset.
func (r *aclOptions) matchesCluster(cluster pods.ClusterName) bool {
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
	case r.cluster != "" && len(clusters) == 0 && len(inv.grants)+len(inv.brokers) > 0:
		return fmt.Errorf("--cluster: Kafka cluster %s not found in the manifests", r.cluster)
	}
	chosen := ""
	if len(clusters) == 1 {
		chosen, _, _ = strings.Cut(clusters[0], "/")
	}
	var problems []error
	for _, grant := range inv.grants {
		at := grant.Cluster
		if !grant.own || at.Name != "" && !r.matchesCluster(at) || at.Name == "" && at.Namespace != "" && chosen != "" && at.Namespace != chosen {
			continue
		}
		if grant.Unreadable != nil {
			problems = append(problems, fmt.Errorf("%s: %w", grant.place(grant.At), grant.Unreadable))
		}
		all.bindings = append(all.bindings, grant.ACLs...)
		all.objects = append(all.objects, grant.ACLSource)
	}
	all.proxied = slices.ContainsFunc(brokers, func(s *brokerConfig) bool { return s.Proxied }) && !slices.ContainsFunc(brokers, func(s *brokerConfig) bool { return !s.Proxied && !s.isResource() })
	resource := slices.ContainsFunc(brokers, (*brokerConfig).isResource)
	for _, one := range brokers {
		r.configure(all, one, resource)
	}
	return errors.Join(problems...)
}

// chooseFor selects the cluster of the KafkaUser named by --as, if exactly one has that name.
func (r *aclOptions) chooseFor(inv *inventory) {
	var found []string
	for _, grant := range inv.grants {
		if grant.own && grant.Principal != "" && grant.Object.Name == r.user && (r.Namespace == "" || grant.Object.Namespace == r.Namespace) {
			found = append(found, grant.Cluster.String())
		}
	}
	if len(found) == 1 {
		r.cluster = found[0]
	}
}

// clusters returns the names of the Kafka clusters that match --cluster, and their brokers. If no
// operator manages a cluster, brokers with the same namespace and authorizer config count as one
// cluster.
func (r *aclOptions) clusters(inv *inventory) (names []string, brokers []*brokerConfig) {
	for _, grant := range inv.grants {
		if grant.own && grant.Cluster.Name != "" && r.matchesCluster(grant.Cluster) {
			names = append(names, grant.Cluster.String())
		}
	}
	for _, one := range inv.brokers {
		if one.own && one.isResource() && r.matchesCluster(one.Cluster) {
			names = append(names, one.Cluster.String())
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 0 {
		for _, one := range inv.brokers {
			if one.Operated && slices.Contains(names, one.Cluster.String()) {
				brokers = append(brokers, one)
			}
		}
		return names, brokers
	}
	alike := map[string]bool{}
	for _, one := range inv.brokers {
		if !r.matchesCluster(one.Cluster) {
			continue
		}
		brokers = append(brokers, one)
		if key := fmt.Sprint(one.Cluster.Namespace, one.Config, one.Undecided); !alike[key] {
			alike[key] = true
			names = append(names, one.Cluster.String())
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

// configure merges the brokers' authorizer config into all. If described is true, an operator's
// resource supplies the values that the pod does not show.
func (r *aclOptions) configure(all *aclSet, authorization *brokerConfig, described bool) {
	all.configured, all.managed = true, all.managed || authorization.Keeps
	if authorization.Undecided != nil {
		all.undecided = fmt.Errorf("%s: %w; omit this object to evaluate the ACLs alone", authorization.place(authorization.At), authorization.Undecided)
	}
	all.config.SuperUsers = append(all.config.SuperUsers, authorization.SuperUsers...)
	all.config.AllowIfNone = all.config.AllowIfNone || authorization.AllowIfNone
	if len(authorization.Unseen) > 0 && !described && r.superUsers == "" && !r.openToAll {
		all.warnings = append(all.warnings, fmt.Errorf("cannot determine %s of %s, which may allow more; pass the values with --super-users and --allow-if-none",
			strings.Join(authorization.Unseen, " and "), authorization.Brokers))
	}
}
