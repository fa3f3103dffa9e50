package objects

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// accessTable is the fact table of a Role or RoleBinding.
var accessTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Access)},
		"always the same",
		(*entrance).subject, (*entrance).root),
	facts.Boolean("enters_pods",
		"whether it lets somebody into running pods of the namespace, by exec, attach or an ephemeral container",
		(*entrance).enters, (*entrance).place),
	facts.Text("way", nil,
		"the first way in, as in pods/exec, or the ClusterRole that has all of them; empty when there is none",
		(*entrance).wayIn, (*entrance).place),
	facts.Text("pods_are_trusted", facts.Answers,
		"whether the namespace asks for principal-builder, so that whoever is in a broker's pod can say who he is",
		(*entrance).podsAreTrusted, (*entrance).root),
}

// entrance is a Role or RoleBinding.
type entrance struct {
	facts.Home
	trusted mesh.Answer
	way     string
	at      facts.Place
}

// waysIn are the subresources of a pod by which one gets into it, and the verbs.
var waysIn = []struct {
	resource string
	verbs    []string
}{
	{"pods/exec", []string{"create", "get"}},
	{"pods/attach", []string{"create", "get"}},
	{"pods/ephemeralcontainers", []string{"patch", "update"}},
}

// enteringClusterRoles are those of every Kubernetes that have all these ways.
var enteringClusterRoles = []string{"admin", "cluster-admin", "edit"}

// identityAnnotation asks for the mutator whose brokers believe what is in their pods.
const identityAnnotation = "sluice.dev/principal-builder"

func accesses(ctx context.Context, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	a := &entrance{Home: in, trusted: mesh.Unknown, at: facts.At(in.Root)}
	if namespace, seen := around.Namespace(ctx, in.Name.Namespace); seen == surroundings.Found {
		a.trusted = mesh.No
		if namespace.Annotations[identityAnnotation] == "enforce" {
			a.trusted = mesh.Yes
		}
	}
	if ref := in.Root.Get("roleRef"); ref != nil {
		if name := ref.Get("name"); ref.Get("kind").Text() == "ClusterRole" && slices.Contains(enteringClusterRoles, name.Text()) {
			a.way, a.at = "ClusterRole "+name.Text(), facts.At(name)
		}
		return []facts.Instance{a}
	}
	for _, rule := range in.Root.Get("rules").Items() {
		if way, node := wayIn(rule); node != nil {
			a.way, a.at = way, facts.At(node)
			break
		}
	}
	return []facts.Instance{a}
}

// wayIn finds the first way that a rule of a Role opens, and where it says so.
func wayIn(rule *document.Node) (string, *document.Node) {
	if !granted(rule.Get("apiGroups"), "") {
		return "", nil
	}
	for _, way := range waysIn {
		if !slices.ContainsFunc(way.verbs, func(verb string) bool { return granted(rule.Get("verbs"), verb) }) {
			continue
		}
		for _, resource := range rule.Get("resources").Items() {
			if name := resource.Text(); name == way.resource || name == "*" || name == "pods/*" {
				return way.resource, resource
			}
		}
	}
	return "", nil
}

// granted reports whether a list of a Role has an item, or all.
func granted(list *document.Node, item string) bool {
	return slices.ContainsFunc(list.Items(), func(n *document.Node) bool { return n.Text() == item || n.Text() == "*" })
}

func (a *entrance) Named() facts.Subject { return facts.Access }
func (a *entrance) Called() string       { return a.Name.String() }
func (a *entrance) Within() facts.Home   { return a.Home }

func (a *entrance) subject() any        { return string(facts.Access) }
func (a *entrance) root() facts.Place   { return facts.At(a.Root) }
func (a *entrance) place() facts.Place  { return a.at }
func (a *entrance) enters() any         { return a.way != "" }
func (a *entrance) wayIn() any          { return a.way }
func (a *entrance) podsAreTrusted() any { return string(a.trusted) }
