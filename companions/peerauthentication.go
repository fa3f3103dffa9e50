package companions

import (
	"context"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type peerSpec struct {
	Selector      labelSelector    `yaml:"selector"`
	MTLS          mtls             `yaml:"mtls"`
	PortLevelMTLS map[portKey]mtls `yaml:"portLevelMtls,omitempty"`
}

// portKey is written as a string, because kustomize cannot render a mapping with integer keys.
type portKey int

// MarshalYAML implements yaml.Marshaler.
func (p portKey) MarshalYAML() (any, error) {
	return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: strconv.Itoa(int(p))}, nil
}

func withStringKeys(modes map[int]mtls) map[portKey]mtls {
	byPort := make(map[portKey]mtls, len(modes))
	for port, mode := range modes {
		byPort[portKey(port)] = mode
	}
	return byPort
}

// peerAuthentication generates a policy that requires mTLS for connections to the pods. Istio
// applies only one workload-level policy to a pod, so an existing one is never duplicated.
func (s *generator) peerAuthentication(ctx context.Context) {
	lax, exceptions, withheld := s.portModes()
	if len(lax) == 0 && len(s.surface.Ports) > 0 && !withheld {
		s.omit(verdict.CompanionAlready, s.workload.Root, "PeerAuthentications already require mTLS on all Kafka and ZooKeeper ports")
		return
	}
	if len(s.surface.Ports) == 0 && s.surface.Peer == "strict" {
		s.omit(verdict.CompanionAlready, s.workload.Root, "PeerAuthentications already require mTLS for connections to the pods")
		return
	}
	if s.hiddenPolicy(ctx, surroundings.PeerAuthentication) || s.inPlaintext("PeerAuthentication", s.surface.Services) {
		return
	}
	if own, ok := s.ownPolicy(ctx); ok {
		s.omitFor(verdict.CompanionOwnPolicy, own, own.Root.At("spec", "mtls", "mode"),
			"PeerAuthentication skipped: %s already selects these pods and does not require mTLS%s", own.Root.At("metadata", "name").Text(), onPort(numbersOf(lax)))
		return
	}
	if s.strictWouldBlock(ctx, lax) || s.otherModeOnUnknownPort(ctx) {
		return
	}
	if offered := s.surface.Offered; len(s.surface.Ports) == 0 && len(offered) > 0 {
		s.omitForExternalPort(s.workload.Processes[0].Container, offered[0])
		return
	}
	if s.withoutMTLS("PeerAuthentication", s.surface.Services) {
		return
	}
	why := "without it, the proxy accepts unauthenticated plaintext from any client. A client outside the mesh, such as Prometheus, needs its port in portLevelMtls"
	if s.ambient() {
		why += ". It also rejects sidecars that connect through a headless Service, so apply it only once the pods and their clients are all in ambient mode"
	}
	if withheld {
		why += ". " + s.operator + " may connect without mTLS" + onPort(s.withheld)
	}
	if slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool { return port.Outside != "" && exceptions[port.Number].Mode != "" }) {
		why += ". The exceptions are for clients outside the cluster, which use the server's own TLS"
	}
	if probed := s.surface.Probed; len(probed) > 0 {
		why += ". The kubelet has no mesh certificate and probes the pods" + onPort(probed)
		for _, port := range probed {
			exceptions[port] = mtls{"PERMISSIVE"}
		}
	}
	if offered := s.surface.Offered; len(offered) > 0 {
		var ports []int
		for _, port := range offered {
			ports = append(ports, port.Number)
			exceptions[port.Number] = mtls{"PERMISSIVE"}
		}
		why += ". Clients outside the cluster have no mesh certificate and reach the pods" + onPort(ports)
	}
	if !s.wouldOpen(exceptions) && !s.wouldLoosen(ctx, exceptions) && s.write(surroundings.PeerAuthentication, verdict.CompanionPeerPolicy,
		s.newManifest("security.istio.io/v1", "PeerAuthentication", s.workload.Object.Name,
			peerSpec{labelSelector{surroundings.Labels(s.labels)}, mtls{"STRICT"}, withStringKeys(exceptions)}), "%s", why) {
		s.noteOpen(s.exempted(exceptions))
		s.warn(func(client *links.Client) bool {
			return client.Proxy.Meshed() == mesh.Yes &&
				!slices.ContainsFunc(lax, func(port pods.Port) bool { return s.obstacleFor(ctx, client, &port, anyMTLS) != nil })
		})
	}
}

// wouldOpen reports whether one of the exceptions is for an unguarded port, and records an omission if
// so. Leaving the exception out instead would block the clients that it is for.
func (s *generator) wouldOpen(exceptions map[int]mtls) bool {
	open := slices.DeleteFunc(slices.Clone(s.unguarded), func(port int) bool { return exceptions[port].Mode == "" })
	if len(open) > 0 {
		s.omit(verdict.CompanionWithheld, s.workload.Root,
			"PeerAuthentication skipped: it would have to accept plaintext%s, where every client may be a super user; nothing protects these ports until all their clients use Istio mTLS", onPort(open))
	}
	return len(open) > 0
}

// exempted returns the Kafka and ZooKeeper ports among the exceptions from STRICT.
func (s *generator) exempted(exceptions map[int]mtls) (open []openPort) {
	for _, port := range s.surface.Ports {
		switch {
		case exceptions[port.Number].Mode == "":
		case slices.Contains(s.withheld, port.Number):
			open = append(open, openPort{port.Number, withheldForOperators})
		case port.Outside != "":
			open = append(open, openPort{port.Number, port.Outside + " exposes it outside the cluster"})
		default:
			open = append(open, openPort{port.Number, "the kubelet probes it"})
		}
	}
	return open
}

// strictWouldBlock reports whether STRICT mTLS on one of the ports may block a client, and records an
// omission if so.
func (s *generator) strictWouldBlock(ctx context.Context, lax []pods.Port) bool {
	found := s.findCallers(ctx)
	for i := range lax {
		port := &lax[i]
		if port.Bypass != nil {
			continue
		}
		blocked, bypass := s.firstObstacle(ctx, found.clients(port.Number), port, anyMTLS), mesh.PeerBypass(s.workload.Pod, port.Number)
		switch {
		case bypass != nil && !s.ambient():
			s.omit(verdict.CompanionBypass, bypass,
				"PeerAuthentication skipped: traffic between these pods on port %d bypasses their proxies, and would be rejected without mTLS", port.Number)
			return true
		case port.Outside != "":
			s.omitForExternalPort(port.Process.Container, pods.ExternalPort{Number: port.Number, Outside: port.Outside})
			return true
		case s.undeclaredPort(port):
			s.omit(verdict.CompanionPortUnserved, port.Process.Container,
				"PeerAuthentication skipped: no headless Service declares port %d, so proxies send plaintext when they connect to a pod by name", port.Number)
			return true
		case blocked != nil:
			s.omitFor(blocked.reason, blocked.client.In, nil, "PeerAuthentication skipped: %s connects to port %d and %s", nameOf(blocked.client), port.Number, blocked.because)
			return true
		}
	}
	return false
}

// otherModeOnUnknownPort is like strictWouldBlock for pods whose ports are unknown. It considers the
// clients in the mesh that name one of their Services.
func (s *generator) otherModeOnUnknownPort(ctx context.Context) bool {
	if len(s.surface.Ports) > 0 && !slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool { return !port.Certain }) {
		return false
	}
	clients := slices.DeleteFunc(slices.Clone(s.inputs.Clients()), func(client *links.Client) bool {
		return client.Proxy.Meshed() != mesh.Yes ||
			!slices.ContainsFunc(s.surface.Services, func(svc pods.SelectingService) bool { return client.NamesHost(svc.Name.Namespace, svc.Name.Name) })
	})
	blocked := s.firstObstacle(ctx, clients, &pods.Port{Process: s.workload.Processes[0], Quorum: true}, anyMTLS) // the worst case: reached by pod name
	if blocked != nil {
		s.omitFor(blocked.reason, blocked.client.In, nil, "PeerAuthentication skipped: %s refers to the pods and %s", nameOf(blocked.client), blocked.because)
	}
	return blocked != nil
}

// portModes returns the ports that are not STRICT yet and should be, and the modes of those that must
// not be. withheld is true if an operator's port is among the latter.
func (s *generator) portModes() (lax []pods.Port, exceptions map[int]mtls, withheld bool) {
	exceptions = map[int]mtls{}
	for _, port := range s.surface.Ports {
		switch {
		case slices.Contains(s.withheld, port.Number) && port.Peer != "strict":
			withheld, exceptions[port.Number] = true, mtls{"PERMISSIVE"}
			if port.Peer == "disable" {
				exceptions[port.Number] = mtls{"DISABLE"}
			}
		case port.Outside != "" && port.Bypass == nil && port.TLSKnown && port.TLS:
			exceptions[port.Number] = mtls{"PERMISSIVE"}
		case port.Peer != "strict":
			lax = append(lax, port)
		}
	}
	return lax, exceptions, withheld
}

// omitForExternalPort records that a policy would block clients outside the cluster.
func (s *generator) omitForExternalPort(container *document.Node, port pods.ExternalPort) {
	s.omit(verdict.CompanionOffered, container,
		"PeerAuthentication skipped: %s exposes port %d outside the cluster, and the port does not appear to use TLS", port.Outside, port.Number)
}

// ownPolicy returns an existing workload-level PeerAuthentication that selects these pods.
func (s *generator) ownPolicy(ctx context.Context) (surroundings.Object, bool) {
	all, _ := s.inputs.Objects(ctx, surroundings.PeerAuthentication, s.namespace())
	i := slices.IndexFunc(all, func(one surroundings.Object) bool {
		selector := one.Root.At("spec", "selector")
		return len(selector.Get("matchLabels").Entries()) > 0 && surroundings.Selects(selector, s.workload.Pod.At("metadata", "labels"))
	})
	if i < 0 {
		return surroundings.Object{}, false
	}
	return all[i], true
}

func numbersOf(ports []pods.Port) []int {
	numbers := make([]int, len(ports))
	for i := range ports {
		numbers[i] = ports[i].Number
	}
	return numbers
}

// onPort returns " on port 1, 2", or "" if there are no ports.
func onPort(ports []int) string {
	if len(ports) == 0 {
		return ""
	}
	return " on port " + strs.Join(ports, ", ", strconv.Itoa)
}
