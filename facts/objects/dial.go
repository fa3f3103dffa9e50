package objects

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/wait/target"
	"github.com/sluice-dev/sluice/workload"
)

// dialTable holds the facts about a command that opens a network connection.
var dialTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Dial)},
		"the subject name (constant)",
		func(*dial) any { return string(facts.Dial) }, (*dial).place),
	facts.Text("program", nil,
		"the program, such as nc",
		func(d *dial) any { return d.program }, (*dial).place),
	facts.Text("target", nil,
		"the destination, as host:port",
		(*dial).target, (*dial).place),
	facts.Boolean("only_connects",
		"whether it only opens a connection and does not wait for a response",
		func(d *dial) any { return d.to.Opens }, (*dial).place),
	facts.Text("proxy", []string{"there", "absent", "unknown"},
		"whether the connection goes through the pod's sidecar: absent for an init container that runs before a classic sidecar, unknown for an init container if the sidecar type depends on the mesh default",
		(*dial).proxy, (*dial).place),
	facts.Text("refused", []string{"", "no-network", "plaintext", "unless-native"},
		"why an init container that runs before the sidecar fails to connect: no-network if the Istio CNI plugin already redirects its traffic, plaintext if the destination requires mTLS, unless-native if the sidecar type depends on the mesh default",
		(*dial).refused, (*dial).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		func(d *dial) any { return string(d.membership.Answer) }, (*dial).place),
	facts.MeshMode("the pod", func(d *dial) mesh.Mode { return d.membership.Mode() }, (*dial).place),
}

// dial is a container command that opens a network connection.
type dial struct {
	facts.Home
	*workload.Workload
	container  *document.Node
	program    string
	to         links.Destination
	membership mesh.Membership
	// requiresMTLS reports whether the destination requires mTLS.
	requiresMTLS func() bool
}

// dials returns a pod's commands that open connections. In a pod without a recognized process, only
// connections to Kafka or ZooKeeper count.
func dials(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	if !slices.ContainsFunc(w.Containers(), func(container *document.Node) bool {
		return workload.Mentions(container, links.DialHints...) || runsNetcat(container) || isWait(container)
	}) {
		return nil
	}
	membership := w.InMesh(ctx, state)
	add := func(container *document.Node, program string, to links.Destination) {
		all = append(all, &dial{
			Home: in, Workload: w, container: container, program: program, to: to, membership: membership,
			requiresMTLS: func() bool {
				service, found := topology.Resolve(ctx, state, topology.Origin{Namespace: w.Object.Namespace, Pod: w.Pod}, to.Host).Service()
				return found && links.DemandsMTLS(ctx, state, service.Name, service.Namespace)
			},
		})
	}
	for _, command := range workload.Commands(w.Root, links.DialNames...) {
		if to, ok := links.ReadDialled(command.Words); ok && (len(w.Processes) > 0 || isKafkaDestination(to)) {
			add(command.Container, path.Base(command.Words[0].Text), to)
		}
	}
	for _, container := range w.Pod.At("spec", "initContainers").Items() {
		if !isWait(container) {
			continue
		}
		for _, argument := range container.Get("args").Items() {
			if group, err := target.ParseGroup(argument.Text()); err == nil && len(group) > 0 {
				add(container, mesh.WaitContainer, links.Destination{Address: links.Address{Host: group[0].Host, Port: int(group[0].Port)}, At: script.At(argument)})
			}
		}
	}
	return all
}

// isWait recognizes the init container of init-ordering. In a manifest, it outlasts a move from ambient mode to sidecars.
func isWait(container *document.Node) bool { return container.Get("name").Text() == mesh.WaitContainer }

// runsNetcat reports whether the container runs nc directly, without a shell.
func runsNetcat(container *document.Node) bool {
	first := container.Get("command").Items()
	return len(first) > 0 && path.Base(first[0].Text()) == "nc"
}

// isKafkaDestination recognizes Kafka and ZooKeeper by hostname or port. It ignores the namespace
// part, so that other Services in a namespace named kafka do not match.
func isKafkaDestination(to links.Destination) bool {
	host := strings.ToLower(to.Host)
	if meant, ok := topology.ParseName(host, ""); ok {
		host = meant.Pod + "." + meant.Name
	}
	return strings.Contains(host, "kafka") || strings.Contains(host, "zookeeper") || to.Port == 9092 || to.Port == 2181
}

func (d *dial) Named() facts.Subject { return facts.Dial }
func (d *dial) Called() string       { return "a command in " + d.Name.String() }
func (d *dial) Within() facts.Home   { return d.Home }

func (d *dial) place() facts.Place { return facts.PlaceOf(d.to.At) }
func (d *dial) target() any        { return d.to.String() }

// isInit reports whether the command runs in an init container.
func (d *dial) isInit() bool { return d.container.Parent().Key == "initContainers" }

func (d *dial) proxy() any {
	first := d.isInit()
	switch {
	case d.bypassesSidecar():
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

// bypassesSidecar reports whether the connection is, or may be, excluded from redirection by port,
// address or UID.
func (d *dial) bypassesSidecar() bool {
	return mesh.PeerBypass(d.Pod, d.to.Port) != nil ||
		workload.RunsAsProxy(d.Pod, d.container) != nil
}

// validationContainer is the init container that Istio injects when the CNI plugin redirects
// traffic, which happens before any container starts.
const validationContainer = "istio-validation"

func (d *dial) refused() any {
	if !d.isInit() || d.Sidecar.Expected() == mesh.NativeSidecar {
		return ""
	}
	if d.Sidecar.Expected() != mesh.ClassicSidecar {
		if d.to.Opens || d.bypassesSidecar() {
			return ""
		}
		return "unless-native"
	}
	redirected := slices.ContainsFunc(d.Pod.At("spec", "initContainers").Items(), func(container *document.Node) bool {
		return container.Get("name").Text() == validationContainer
	})
	switch {
	case redirected && !d.bypassesSidecar():
		return "no-network"
	case !d.to.Opens && d.requiresMTLS():
		return "plaintext"
	default:
		return ""
	}
}
