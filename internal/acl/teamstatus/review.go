package teamstatus

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
)

// Row is the state of a RoleBinding for a reader. Cluster is empty if no Kafka cluster has reported it.
type Row struct {
	Cluster string `json:"cluster,omitempty"`
	Binding
}

func (r *Row) override(state State, format string, arguments ...any) {
	r.State, r.Failed, r.Reasons = state, state == Refused, []Reason{{Message: fmt.Sprintf(format, arguments...)}}
}

// Review returns the state of a namespace's bindings, or only of the named ones. current holds the
// namespace's objects, so that the result for an earlier version never passes for that of a later one.
// It is nil if they cannot be read.
func (s *Status) Review(current *kafkaroles.Objects, names []string, now time.Time) (rows []Row) {
	live := indexOf(current)
	reported := map[[2]string]bool{}
	for i := range s.Clusters {
		c := &s.Clusters[i]
		for _, binding := range c.Bindings {
			row := Row{c.Name, binding}
			if err := c.CheckCurrent(now); err != nil {
				row.override(Unknown, "it was %s, but %v", row.State, err)
			} else if current != nil {
				live.compare(&row)
			}
			rows, reported[[2]string{row.Name, c.Name}], reported[[2]string{row.Name}] = append(rows, row), true, true
		}
	}
	expect := func(name, cluster string) {
		if key := [2]string{name, cluster}; !reported[key] {
			rows, reported[key] = append(rows, s.unreported(live, name, cluster)), true
		}
	}
	for _, row := range rows {
		for _, cluster := range row.AlsoFor {
			expect(row.Name, cluster)
		}
	}
	for name, binding := range live.bindings {
		if live.isForKafka(binding) {
			expect(name, "")
		}
	}
	for _, name := range names {
		expect(name, "")
	}
	rows = slices.DeleteFunc(rows, func(row Row) bool { return len(names) > 0 && !slices.Contains(names, row.Name) })
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Cluster, b.Cluster)) })
	return rows
}

func (s *Status) unreported(live objectIndex, name, cluster string) Row {
	row, binding := Row{cluster, Binding{Name: name}}, live.bindings[name]
	if binding != nil {
		row.Role = binding.Role
	}
	switch {
	case binding != nil && live.roleOf(binding) == nil:
		row.override(Refused, "it refers to %s %s, which is not a Role with Kafka rules in this namespace", binding.RoleKind, binding.Role)
	case slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.Truncated }):
		row.override(Unknown, "the status has no room for all bindings; see its Events")
	case binding == nil && cluster == "":
		row.override(Unknown, "no such RoleBinding was found; check its name and --namespace")
	default:
		row.override(Pending, "the Roles controller has not reported on it yet")
	}
	return row
}

// objectIndex holds the bindings and Roles of one namespace by name.
type objectIndex struct {
	roles    map[string]*kafkaroles.Role
	bindings map[string]*kafkaroles.Binding
	// unbound is true if a Kafka Role has no binding.
	unbound bool
}

func indexOf(objects *kafkaroles.Objects) objectIndex {
	x := objectIndex{map[string]*kafkaroles.Role{}, map[string]*kafkaroles.Binding{}, objects != nil && len(objects.Unbound()) > 0}
	if objects == nil {
		return x
	}
	for _, role := range objects.Roles {
		x.roles[role.Name] = role
	}
	for _, binding := range objects.Bindings {
		x.bindings[binding.Name] = binding
	}
	return x
}

// roleOf returns a binding's Role if that has Kafka rules, or else nil.
func (x objectIndex) roleOf(binding *kafkaroles.Binding) *kafkaroles.Role {
	if role := x.roles[binding.Role]; binding.RoleKind == kafkaroles.RoleKind.Name && role != nil && len(role.Rules) > 0 {
		return role
	}
	return nil
}

// isForKafka includes a binding without a Role if a Kafka Role has no binding, which suggests a typo.
func (x objectIndex) isForKafka(binding *kafkaroles.Binding) bool {
	return x.roleOf(binding) != nil || x.unbound && binding.RoleKind == kafkaroles.RoleKind.Name && x.roles[binding.Role] == nil
}

// compare makes a row pending if it is for other versions of the objects.
func (x objectIndex) compare(row *Row) {
	const unseen = ", and the Roles controller has not reported on that yet"
	switch binding := x.bindings[row.Name]; {
	case binding == nil:
		row.override(Pending, "it was deleted"+unseen)
	case binding.Version != row.Version:
		row.override(Pending, "it has changed"+unseen)
	case binding.RoleKind != kafkaroles.RoleKind.Name: // no version of a ClusterRole grants anything
	case x.roleOf(binding) == nil || x.roleOf(binding).Version != row.RoleVersion:
		row.override(Pending, "its Role has changed"+unseen)
	}
}
