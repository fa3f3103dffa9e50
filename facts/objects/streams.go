package objects

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// streamsTable holds the facts about a Kafka Streams application.
var streamsTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Streams)},
		"the subject name (constant)",
		func(*streams) any { return string(facts.Streams) }, (*streams).place),
	facts.Text("container", nil,
		"the name of its container",
		func(s *streams) any { return s.container.Get("name").Text() }, (*streams).place),
	facts.Text("advertised", []string{"", "pod-ip", "host-ip", "ip"},
		"the kind of address that its instances advertise, if it is unknown to the mesh",
		func(s *streams) any { return s.kind }, (*streams).place),
	facts.Text("advertised_mtls", []string{"strict", "permissive", "disable", "unknown"},
		"the PeerAuthentication mode on the port of that address",
		func(s *streams) any { return s.mtls }, (*streams).place),
	facts.Text("advertised_name", nil,
		"the variable that sets the address, such as APPLICATION_SERVER",
		func(s *streams) any { return s.setting.Get("name").Text() }, (*streams).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		func(s *streams) any { return string(s.inside.Answer) }, (*streams).place),
	facts.MeshMode("the pod", func(s *streams) mesh.Mode { return s.inside.Mode() }, (*streams).place),
}

// streams is a Kafka Streams application whose instances query each other's state at the address in
// application.server.
type streams struct {
	facts.Home
	container *document.Node
	// setting is the variable that sets the address.
	setting    *document.Node
	kind, mtls string
	inside     mesh.Membership
}

// isApplicationServer reports whether frameworks map a variable name to application.server.
func isApplicationServer(name string) bool {
	const property = ".application.server"
	return len(name) >= len(property)-1 && strings.EqualFold(name[len(name)-len("server"):], "server") &&
		strings.HasSuffix("."+strings.ToLower(strings.ReplaceAll(name, "_", ".")), property)
}

func streamsOf(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	for _, container := range w.Containers() {
		for _, variable := range container.Get("env").Items() {
			if !isApplicationServer(variable.Get("name").Text()) {
				continue
			}
			text := variable.Get("value").Text()
			to, ok := links.ReadAddress(script.Word{}, text)
			if !ok {
				to.Host = text // the value has no port
			}
			one := &streams{Home: in, container: container, setting: variable, inside: w.InMesh(ctx, state)}
			one.kind, one.mtls = pods.Told(ctx, w, container, to.Host, variable.Get("valueFrom"), to.Port, state)
			all = append(all, one)
		}
	}
	return all
}

func (s *streams) Named() facts.Subject { return facts.Streams }
func (s *streams) Called() string       { return "container " + s.container.Get("name").Text() }
func (s *streams) Within() facts.Home   { return s.Home }

func (s *streams) place() facts.Place {
	if s.setting.Get("value") != nil {
		return facts.At(s.setting.Get("value"))
	}
	return facts.Nearest(s.setting, "valueFrom")
}
