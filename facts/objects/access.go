package objects

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// accessTable holds the facts about a Role or RoleBinding.
var accessTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Access)},
		"the subject name (constant)",
		func(*podAccess) any { return string(facts.Access) }, (*podAccess).root),
	facts.Boolean("enters_pods",
		"whether it grants exec, attach or ephemeral container access to the namespace's pods",
		func(a *podAccess) any { return a.way != "" }, (*podAccess).place),
	facts.Text("way", nil,
		"the first such permission, such as pods/exec, or the ClusterRole that grants all of them; empty if there is none",
		func(a *podAccess) any { return a.way }, (*podAccess).place),
	facts.Text("pods_are_trusted", facts.Answers,
		"whether the namespace or one of its Kafka workloads enforces principal-builder, so that any process in a broker pod can claim any identity",
		func(a *podAccess) any { return string(a.trusted()) }, (*podAccess).root),
	facts.Text("waypoint", nil,
		"the waypoint, as NAMESPACE/NAME, whose service account is bound to a Role with Kafka rules; empty if there is none",
		func(a *podAccess) any { return a.waypoint }, func(a *podAccess) facts.Place { return a.atWaypoint }),
}

// podAccess is a Role or RoleBinding and the access to pods that it grants.
type podAccess struct {
	facts.Home
	// trusted searches the namespace, which few Roles make necessary.
	trusted func() mesh.Answer
	way     string
	at      facts.Place

	waypoint   string
	atWaypoint facts.Place
	// waypoints are all the waypoints among a RoleBinding's subjects.
	waypoints []string
	// bound returns the subjects of a Role. Only baselines need them.
	bound func() []about.Item
}

// podSubresources are the subresources and verbs that give access to a running pod.
var podSubresources = []struct {
	resource string
	verbs    []string
}{
	{"pods/exec", []string{"create", "get"}},
	{"pods/attach", []string{"create", "get"}},
	{"pods/ephemeralcontainers", []string{"patch", "update"}},
}

// podAccessClusterRoles are the built-in ClusterRoles that grant all of podSubresources.
var podAccessClusterRoles = []string{"admin", "cluster-admin", "edit"}

func accesses(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	a := &podAccess{Home: in, at: facts.At(in.Root), atWaypoint: facts.At(in.Root)}
	a.trusted = func() mesh.Answer { return featurefacts.RequestsIdentity(ctx, state, in.Name.Namespace) }
	a.bound = func() []about.Item { return kafkaroles.BoundTo(ctx, state, in.Name) }
	if ref := in.Root.Get("roleRef"); ref != nil {
		if name := ref.Get("name"); ref.Get("kind").Text() == "ClusterRole" && slices.Contains(podAccessClusterRoles, name.Text()) {
			a.way, a.at = "ClusterRole "+name.Text(), facts.At(name)
		}
		a.findWaypoint(ctx, state)
		return []facts.Instance{a}
	}
	for _, rule := range in.Root.Get("rules").Items() {
		if ways, node := grantedSubresources(rule); node != nil {
			a.way, a.at = ways[0], facts.At(node)
			break
		}
	}
	return []facts.Instance{a}
}

// findWaypoint looks for a waypoint among the subjects of a RoleBinding whose Role has Kafka rules.
func (a *podAccess) findWaypoint(ctx context.Context, state surroundings.Surroundings) {
	if a.Root.At("roleRef", "kind").Text() != surroundings.Role.Name {
		return
	}
	role, _ := state.Object(ctx, surroundings.Role, a.Name.Namespace, a.Root.At("roleRef", "name").Text())
	if read := kafkaroles.ReadRole(nil, role.Root, a.Name.Namespace); read == nil || len(read.Rules) == 0 {
		return
	}
	for _, subject := range a.Root.Get("subjects").Items() {
		bound := access.RoleSubject{Kind: subject.Get("kind").Text(), Namespace: cmp.Or(subject.Get("namespace").Text(), a.Name.Namespace), Name: subject.Get("name").Text()}
		if namespace, name, ok := bound.Account(); ok {
			if waypoint := mesh.WaypointOfAccount(ctx, state, namespace, name); waypoint != "" {
				if a.waypoints = append(a.waypoints, waypoint); a.waypoint == "" {
					a.waypoint, a.atWaypoint = waypoint, facts.At(subject.Get("name"))
				}
			}
		}
	}
}

// grantedSubresources returns those of podSubresources that a Role rule grants, and the node that
// names the first.
func grantedSubresources(rule *document.Node) (ways []string, at *document.Node) {
	if !granted(rule.Get("apiGroups"), "") {
		return nil, nil
	}
	for _, way := range podSubresources {
		if !slices.ContainsFunc(way.verbs, func(verb string) bool { return granted(rule.Get("verbs"), verb) }) {
			continue
		}
		for _, resource := range rule.Get("resources").Items() {
			if name := resource.Text(); name == way.resource || name == "*" || name == "pods/*" {
				ways, at = append(ways, way.resource), cmp.Or(at, resource)
			}
		}
	}
	return ways, at
}

// Occurrences implements about.Lister.
func (a *podAccess) Occurrences(fact string) (all []about.Item) {
	switch fact {
	case "waypoint":
		return about.Values(fact, a.waypoints)
	case "way":
		for _, rule := range a.Root.Get("rules").Items() {
			ways, _ := grantedSubresources(rule)
			pods := about.Each(about.OnlyPod, rule.Get("resourceNames").Items(), (*document.Node).Text)
			if len(pods) == 0 {
				pods = []about.Item{{}}
			}
			all = append(all, about.Combine(about.Values(fact, ways), pods)...)
		}
		all = append(all, a.bound()...)
		for _, subject := range a.Root.Get("subjects").Items() {
			name := verdict.Object{Kind: subject.Get("kind").Text(), Namespace: subject.Get("namespace").Text(), Name: subject.Get("name").Text()}
			all = append(all, about.Item{fact: a.way, "principal": name.String()})
		}
	}
	return all
}

// granted reports whether a list in a Role rule contains item or "*".
func granted(list *document.Node, item string) bool {
	return slices.ContainsFunc(list.Items(), func(n *document.Node) bool { return n.Text() == item || n.Text() == "*" })
}

func (a *podAccess) Named() facts.Subject { return facts.Access }
func (a *podAccess) Called() string       { return a.Name.String() }
func (a *podAccess) Within() facts.Home   { return a.Home }

func (a *podAccess) root() facts.Place  { return facts.At(a.Root) }
func (a *podAccess) place() facts.Place { return a.at }
