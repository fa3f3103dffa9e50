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
	Name        string `yaml:"name,omitempty"`
	Port        int    `yaml:"port"`
	Protocol    string `yaml:"protocol,omitempty"`
	AppProtocol string `yaml:"appProtocol,omitempty"`
}

// service generates the headless Service that gives a StatefulSet's pods their DNS names.
func (s *generator) service(ctx context.Context) {
	named := s.workload.Root.At("spec", "serviceName")
	if s.workload.Object.Kind != "StatefulSet" || named.Text() == "" {
		return
	}
	name := named.Text()
	if found, known := s.inputs.Object(ctx, surroundings.Service, s.namespace(), name); known != surroundings.Unknown {
		if known == surroundings.Found {
			s.omitFor(verdict.CompanionAlready, found, nil, "Service %s already provides the pods' DNS names", name)
		}
		return
	}
	ports := s.servicePorts()
	if len(ports) == 0 {
		s.omit(verdict.CompanionPortsUnknown, named, "Service %s is not in the manifests and was skipped: the pods' ports are unknown", name)
		return
	}
	spec := serviceSpec{"None", true, surroundings.Labels(s.labels), ports}
	if s.write(surroundings.Service, verdict.CompanionService, s.newManifest("v1", "Service", name, spec),
		"its serviceName refers to this headless Service, which is not in the manifests. Do not commit it if it is defined elsewhere") {
		s.surface.Services = append(s.surface.Services, s.generatedService(ctx, name, ports))
	}
}

// generatedService describes a headless Service that does not exist yet. Clients may already refer
// to it, and it may already have a DestinationRule.
func (s *generator) generatedService(ctx context.Context, name string, ports []servicePort) pods.SelectingService {
	svc := pods.SelectingService{Name: verdict.Object{Namespace: s.namespace(), Name: name}, Headless: true, ClientTLS: "istio-mutual"}
	for _, port := range ports {
		tls, known := mesh.TLSOf(ctx, s.inputs, mesh.Outbound{
			Namespace: s.namespace(), Labels: s.workload.Pod.At("metadata", "labels"),
			Service: mesh.Host{Namespace: s.namespace(), Name: name}, Port: port.Port,
		})
		svc.Object = tls.Rule
		mode := cmp.Or(pods.ClientMode(tls.Mode), "unknown")
		if known == surroundings.Absent {
			mode = "none"
		}
		if mode != "istio-mutual" {
			svc.Rule = cmp.Or(tls.Rule, svc.Rule)
			if !disablesMTLS(&svc) {
				svc.ClientTLS = mode
			}
		}
		svc.Ports = append(svc.Ports, pods.ServicePort{Number: port.Port, Target: port.Port, Kind: "tcp"})
	}
	return svc
}

// undeclaredPort reports whether clients connect to pods by name on a port that no headless Service
// declares. A proxy only knows such pods by their Service ports, and sends plaintext to any other
// port.
func (s *generator) undeclaredPort(port *pods.Port) bool {
	if s.ambient() {
		return false // ztunnel knows every pod by its address
	}
	if port.Number == s.outside.port() {
		return false // the gateway connects through a Service for each pod
	}
	if s.workload.Object.Kind != "StatefulSet" || !port.Certain || !port.Quorum && !port.Process.Role.ServesKafka() {
		return false
	}
	return !slices.ContainsFunc(s.surface.Services, func(svc pods.SelectingService) bool {
		return svc.Headless && slices.ContainsFunc(svc.Ports, func(one pods.ServicePort) bool { return one.Number == port.Number })
	})
}

// invalidInPortName matches the characters that a port name cannot contain.
var invalidInPortName = regexp.MustCompile(`[^a-z0-9]+`)

// servicePorts returns the ports of the headless Service, with a protocol prefix in their names.
func (s *generator) servicePorts() []servicePort {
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
		// A port name has at most 63 characters.
		word = invalidInPortName.ReplaceAllString(strings.ToLower(word), "-")
		name := "tcp-" + cmp.Or(strings.Trim(word[:min(len(word), 50)], "-"), "kafka")
		if slices.ContainsFunc(all, func(other servicePort) bool { return other.Name == name }) {
			name = fmt.Sprintf("%s-%d", name, port.Number)
		}
		all = append(all, servicePort{Name: name, Port: port.Number})
	}
	return all
}

// protocols reports the ports of an existing Service that do not declare TCP or TLS. The Service is
// not regenerated.
func (s *generator) protocols(svc *pods.SelectingService) {
	for _, port := range svc.Ports {
		if port.Kind == "tcp" || port.Kind == "tls" || slices.Contains(s.scraped, port.Number) {
			continue
		}
		label := "has no name, so Istio has to detect its protocol"
		if port.Word != "" {
			label = fmt.Sprintf("is named %q, which does not declare TCP", port.Word)
		}
		s.omitFor(verdict.CompanionWrongProtocol, svc.Object, port.Node,
			"port %d of Service %s %s; prefix its name with tcp-, or set appProtocol: tcp", port.Number, svc.Name.Name, label)
	}
}
