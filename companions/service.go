package companions

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type serviceSpec struct {
	ClusterIP                string            `yaml:"clusterIP"`
	PublishNotReadyAddresses bool              `yaml:"publishNotReadyAddresses"`
	Selector                 map[string]string `yaml:"selector"`
	Ports                    []servicePort     `yaml:"ports"`
}

type servicePort struct {
	Name string `yaml:"name"`
	Port int    `yaml:"port"`
}

// service looks for the Service below which the pods of a StatefulSet have their names.
func (s *search) service(ctx context.Context) {
	named := s.workload.Root.At("spec", "serviceName")
	if s.workload.Object.Kind != "StatefulSet" || named.Text() == "" {
		return
	}
	name := named.Text()
	if found, known := s.around.Object(ctx, surroundings.Service, s.namespace(), name); known != surroundings.Unknown {
		if known == surroundings.Found {
			s.leaveTo(verdict.CompanionAlready, found, nil, "Service %s is there, which names the pods", name)
		}
		return
	}
	ports := s.servicePorts()
	if len(ports) == 0 {
		s.leave(verdict.CompanionPortsUnknown, named, "Service %s is not among the files, and is not written: on which ports the pods listen is not known", name)
		return
	}
	spec := serviceSpec{"None", true, surroundings.Labels(s.labels), ports}
	if s.write(surroundings.Service, verdict.CompanionService, s.newManifest("v1", "Service", name, spec),
		"its serviceName names this headless Service, and it is not among the files. If it is elsewhere, do not commit this one") {
		s.surface.Services = append(s.surface.Services, s.reachOf(ctx, name, ports))
	}
}

// reachOf is how clients will reach the pods by a headless Service that is only written: they
// may name it already, and a DestinationRule may be there for it.
func (s *search) reachOf(ctx context.Context, name string, ports []servicePort) pods.SelectingService {
	reach := pods.SelectingService{Name: verdict.Object{Namespace: s.namespace(), Name: name}, Headless: true, ClientTLS: "istio-mutual"}
	for _, port := range ports {
		tls, known := mesh.TLSOf(ctx, s.around, mesh.Outbound{
			Namespace: s.namespace(), Labels: s.workload.Pod.At("metadata", "labels"),
			Service: mesh.Host{Namespace: s.namespace(), Name: name}, Port: port.Port,
		})
		reach.Object = tls.Rule
		mode := cmp.Or(pods.ClientMode(tls.Mode), "unknown")
		if known == surroundings.Absent {
			mode = "none"
		}
		if mode != "istio-mutual" {
			reach.Rule = cmp.Or(tls.Rule, reach.Rule)
			if !doesWithoutMTLS(&reach) {
				reach.ClientTLS = mode
			}
		}
		reach.Ports = append(reach.Ports, pods.ServicePort{Number: port.Port, Target: port.Port, Kind: "tcp"})
	}
	return reach
}

// dialledInPlaintext reports whether a port on which pods are dialled by their names is one of
// no headless Service. A proxy knows the pods behind such a Service by the ports of the
// Service, and takes any other one for something outside of the mesh.
func (s *search) dialledInPlaintext(port *pods.Port) bool {
	if port.Number == s.outside.port() {
		return false // the gateway dials a Service for each pod
	}
	if s.workload.Object.Kind != "StatefulSet" || !port.Certain || !port.Quorum && !port.Process.Role.ServesKafka() {
		return false
	}
	return !slices.ContainsFunc(s.surface.Services, func(reach pods.SelectingService) bool {
		return reach.Headless && slices.ContainsFunc(reach.Ports, func(one pods.ServicePort) bool { return one.Number == port.Number })
	})
}

// noLabel is what a port's name cannot hold.
var noLabel = regexp.MustCompile(`[^a-z0-9]+`)

// servicePorts are the ports of such a Service, with the protocol in front of their names.
func (s *search) servicePorts() []servicePort {
	var all []servicePort
	for i := range s.surface.Ports {
		port := &s.surface.Ports[i]
		if !port.Certain {
			continue
		}
		word := "client"
		switch {
		case port.Listener != "":
			word = port.Listener
		case port.Process.Role.ServesKafka():
			word = "kafka"
		case port.Quorum:
			word = "quorum"
		}
		// A name has 63 characters at most.
		word = noLabel.ReplaceAllString(strings.ToLower(word), "-")
		name := "tcp-" + cmp.Or(strings.Trim(word[:min(len(word), 50)], "-"), "kafka")
		if slices.ContainsFunc(all, func(other servicePort) bool { return other.Name == name }) {
			name = fmt.Sprintf("%s-%d", name, port.Number)
		}
		all = append(all, servicePort{name, port.Number})
	}
	return all
}

// protocols looks at what a Service says of its ports. One that is there is not written
// again.
func (s *search) protocols(reach *pods.SelectingService) {
	for _, port := range reach.Ports {
		if port.Kind == "tcp" || port.Kind == "tls" {
			continue
		}
		called := "has no name, so that Istio guesses its protocol"
		if port.Word != "" {
			called = fmt.Sprintf("is called %q, which does not say tcp", port.Word)
		}
		s.leaveTo(verdict.CompanionWrongProtocol, reach.Object, port.Node,
			"port %d of Service %s %s: begin its name with tcp-, or set appProtocol: tcp", port.Number, reach.Name.Name, called)
	}
}
