package objects

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// dialTable is the fact table of a command that connects to others.
var dialTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Dial)},
		"always the same",
		(*dial).subject, (*dial).place),
	facts.Text("program", nil,
		"the program that connects, as in nc",
		(*dial).programName, (*dial).place),
	facts.Text("target", nil,
		"to whom, as host:port",
		(*dial).target, (*dial).place),
	facts.Boolean("only_connects",
		"whether it only opens a connection, and takes that for an answer",
		(*dial).onlyConnects, (*dial).place),
	facts.Text("proxy", []string{"there", "absent", "unknown"},
		"whether the connection goes through the pod's own proxy: an init container of a classic sidecar runs before that; unknown for init containers where the mesh decides which sidecar it is",
		(*dial).proxy, (*dial).place),
	facts.Text("refused", []string{"", "no-network", "plaintext", "unless-native"},
		"why an init container that runs before its proxy gets no answer: Istio's CNI plug-in has redirected its traffic already, or whom it asks demands mTLS; unless-native where the mesh decides whether it runs before",
		(*dial).refused, (*dial).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		(*dial).inMesh, (*dial).place),
}

// dial is a command of a container that connects to others.
type dial struct {
	facts.Home
	*workload.Workload
	container  *document.Node
	program    string
	to         links.Destination
	membership mesh.Membership
	// demands says whether whom it connects to demands mTLS.
	demands func() bool
}

// dials finds the commands of a pod that connect to others. In one that runs neither Kafka
// nor ZooKeeper they count when they look for these.
func dials(ctx context.Context, w *workload.Workload, in facts.Home, around surroundings.Surroundings) (all []facts.Instance) {
	if !slices.ContainsFunc(w.Containers(), func(container *document.Node) bool {
		return workload.Mentions(container, links.DialHints...) || runsNetcat(container)
	}) {
		return nil
	}
	membership := w.InMesh(ctx, around)
	for _, command := range workload.Commands(w.Root, links.DialNames...) {
		to, ok := links.ReadDialled(command.Words)
		if !ok || len(w.Processes) == 0 && !isOfKafka(to) {
			continue
		}
		all = append(all, &dial{
			Home: in, Workload: w, container: command.Container, program: path.Base(command.Words[0].Text), to: to, membership: membership,
			demands: func() bool { return links.DemandsMTLS(ctx, around, to.Host, w.Object.Namespace) },
		})
	}
	return all
}

// runsNetcat reports whether a command is that program itself, and not a line for a shell.
func runsNetcat(container *document.Node) bool {
	first := container.Get("command").Items()
	return len(first) > 0 && path.Base(first[0].Text()) == "nc"
}

// isOfKafka tells the names and ports by which Kafka and ZooKeeper are known. What else runs in
// a namespace called kafka has that in its name, too.
func isOfKafka(to links.Destination) bool {
	host := strings.ToLower(to.Host)
	if meanings := mesh.Meanings(host, ""); meanings != nil {
		meant := meanings[len(meanings)-1]
		host = meant.Pod + "." + meant.Name
	}
	return strings.Contains(host, "kafka") || strings.Contains(host, "zookeeper") || to.Port == 9092 || to.Port == 2181
}

func (d *dial) Named() facts.Subject { return facts.Dial }
func (d *dial) Called() string       { return "a command of " + d.Name.String() }
func (d *dial) Within() facts.Home   { return d.Home }

func (d *dial) subject() any       { return string(facts.Dial) }
func (d *dial) place() facts.Place { return facts.PlaceOf(d.to.At) }
func (d *dial) programName() any   { return d.program }
func (d *dial) target() any        { return d.to.String() }
func (d *dial) onlyConnects() any  { return d.to.Opens }
func (d *dial) inMesh() any        { return string(d.membership.Answer) }

// goesFirst reports whether the container is one that runs before the others.
func (d *dial) goesFirst() bool { return d.container.Parent().Key == "initContainers" }

func (d *dial) proxy() any {
	first := d.goesFirst()
	switch {
	case d.passesBy():
		return "absent"
	case !first:
		return "there"
	case d.Sidecar.Kind == mesh.NativeSidecar && d.Sidecar.Container.Index() > d.container.Index():
		return "absent"
	}
	switch d.Sidecar.Expected() {
	case mesh.NativeSidecar:
		return "there"
	case mesh.ClassicSidecar:
		return "absent"
	default:
		return string(mesh.Unknown)
	}
}

// passesBy reports whether nothing redirects the connection, by the port's number, by the
// address perhaps, or by the user.
func (d *dial) passesBy() bool {
	return mesh.PeerBypass(d.Pod, d.to.Port) != nil ||
		workload.RunsAsProxy(d.Pod, d.container) != nil
}

// validationContainer is what Istio's injector adds where the CNI plug-in redirects the
// traffic of pods, which it does before any container runs.
const validationContainer = "istio-validation"

func (d *dial) refused() any {
	if !d.goesFirst() || d.Sidecar.Expected() == mesh.NativeSidecar {
		return ""
	}
	if d.Sidecar.Expected() != mesh.ClassicSidecar {
		if d.to.Opens || d.passesBy() {
			return ""
		}
		return "unless-native"
	}
	redirected := slices.ContainsFunc(d.Pod.At("spec", "initContainers").Items(), func(container *document.Node) bool {
		return container.Get("name").Text() == validationContainer
	})
	switch {
	case redirected && !d.passesBy():
		return "no-network"
	case !d.to.Opens && d.demands():
		return "plaintext"
	default:
		return ""
	}
}
