package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
)

// means reports whether --cluster leaves a cluster.
func (r *rights) means(cluster pods.ClusterName) bool {
	return r.cluster == "" || r.cluster == cluster.Name || r.cluster == cluster.String()
}

// choose takes over what objects say about one cluster.
func (r *rights) choose(all *granted) error {
	var err error
	if all.config.SuperUsers, err = access.SuperUsers(r.superUsers); err != nil {
		return fmt.Errorf("--super-users: %w", err)
	}
	all.config.AllowIfNone = r.openToAll
	m := all.meeting
	clusters, brokers := r.clusters(m)
	if len(clusters) > 1 && r.user != "" {
		r.chooseFor(m)
		clusters, brokers = r.clusters(m)
	}
	if len(clusters) > 1 && !m.speaksOf(clusters) {
		all.doubts = append(all.doubts, fmt.Errorf("the context has several clusters, %s: whose super users count is said with --cluster", strings.Join(clusters, ", ")))
		clusters, brokers = nil, nil
	}
	switch {
	case len(clusters) > 1:
		return fmt.Errorf("these objects are of several clusters, %s: choose one with --cluster", strings.Join(clusters, ", "))
	case r.cluster != "" && len(clusters) == 0 && len(m.grants)+len(m.brokers) > 0:
		return fmt.Errorf("--cluster: no manifest speaks of a cluster %s", r.cluster)
	}
	chosen := ""
	if len(clusters) == 1 {
		chosen, _, _ = strings.Cut(clusters[0], "/")
	}
	var problems []error
	for _, grant := range m.grants {
		at := grant.Cluster
		if !grant.own || at.Name != "" && !r.means(at) || at.Name == "" && at.Namespace != "" && chosen != "" && at.Namespace != chosen {
			continue
		}
		if grant.Unreadable != nil {
			problems = append(problems, fmt.Errorf("%s: %w", grant.place(grant.At), grant.Unreadable))
		}
		all.bindings = append(all.bindings, grant.ACLs...)
		all.objects = append(all.objects, grant.ACLSource)
	}
	all.proxied = slices.ContainsFunc(brokers, func(s *saying) bool { return s.Proxied }) && !slices.ContainsFunc(brokers, func(s *saying) bool { return !s.Proxied && !s.isResource() })
	resource := slices.ContainsFunc(brokers, (*saying).isResource)
	for _, one := range brokers {
		r.configure(all, one, resource)
	}
	return errors.Join(problems...)
}

// chooseFor chooses the cluster of the KafkaUser who asks, if there is one of that name.
func (r *rights) chooseFor(m *meeting) {
	var found []string
	for _, grant := range m.grants {
		if grant.own && grant.Principal != "" && grant.Object.Name == r.user && (r.Namespace == "" || grant.Object.Namespace == r.Namespace) {
			found = append(found, grant.Cluster.String())
		}
	}
	if len(found) == 1 {
		r.cluster = found[0]
	}
}

// clusters are the names of those of which objects speak and that --cluster leaves, and the brokers of
// these. Where no operator has one, brokers of a namespace that say the same are of one cluster.
func (r *rights) clusters(m *meeting) (names []string, brokers []*saying) {
	for _, grant := range m.grants {
		if grant.own && grant.Cluster.Name != "" && r.means(grant.Cluster) {
			names = append(names, grant.Cluster.String())
		}
	}
	for _, one := range m.brokers {
		if one.own && one.isResource() && r.means(one.Cluster) {
			names = append(names, one.Cluster.String())
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 0 {
		for _, one := range m.brokers {
			if one.Operated && slices.Contains(names, one.Cluster.String()) {
				brokers = append(brokers, one)
			}
		}
		return names, brokers
	}
	alike := map[string]bool{}
	for _, one := range m.brokers {
		if !r.means(one.Cluster) {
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

// speaksOf reports whether one of the inputs, and not only their context, is about one of the clusters.
func (m *meeting) speaksOf(clusters []string) bool {
	return slices.ContainsFunc(m.grants, func(g granting) bool { return g.own && slices.Contains(clusters, g.Cluster.String()) }) ||
		slices.ContainsFunc(m.brokers, func(s *saying) bool { return s.own && slices.Contains(clusters, s.Cluster.String()) })
}

// configure takes over what brokers say of rights. What of a pod cannot be seen the resource says that
// describes it.
func (r *rights) configure(all *granted, says *saying, described bool) {
	all.configured, all.kept = true, all.kept || says.Keeps
	if says.Undecided != nil {
		all.undecided = fmt.Errorf("%s: %w; to ask the ACLs alone, leave this out", says.place(says.At), says.Undecided)
	}
	all.config.SuperUsers = append(all.config.SuperUsers, says.SuperUsers...)
	all.config.AllowIfNone = all.config.AllowIfNone || says.AllowIfNone
	if len(says.Unseen) > 0 && !described && r.superUsers == "" && !r.openToAll {
		all.doubts = append(all.doubts, fmt.Errorf("%s of %s cannot be seen, and may allow more: say it with --super-users and --allow-if-none",
			strings.Join(says.Unseen, " and "), says.Brokers))
	}
}
