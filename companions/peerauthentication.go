package companions

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type peerSpec struct {
	Selector      labelSelector `yaml:"selector"`
	MTLS          mtls          `yaml:"mtls"`
	PortLevelMTLS map[int]mtls  `yaml:"portLevelMtls,omitempty"`
}

// peerAuthentication looks for a policy that demands mTLS of whoever connects to the
// pods. Of those that select a pod Istio takes one, so that there is one at most.
func (s *search) peerAuthentication(ctx context.Context) {
	lax, exceptions, withheld := s.portModes()
	numbers := make([]int, len(lax))
	for i := range lax {
		numbers[i] = lax[i].Number
	}
	if len(lax) == 0 && len(s.surface.Ports) > 0 && !withheld {
		s.leave(verdict.CompanionAlready, s.workload.Root, "PeerAuthentications demand mTLS on all ports of Kafka and ZooKeeper")
		return
	}
	if len(s.surface.Ports) == 0 && s.surface.Peer == "strict" {
		s.leave(verdict.CompanionAlready, s.workload.Root, "PeerAuthentications demand mTLS of whoever connects to the pods")
		return
	}
	if s.inPlaintext("PeerAuthentication", s.surface.Services) {
		return
	}
	if own, ok := s.ownPolicy(ctx); ok {
		s.leaveTo(verdict.CompanionOwnPolicy, own, own.Root.At("spec", "mtls", "mode"),
			"no PeerAuthentication is written: %s selects these pods, and does not demand mTLS%s", own.Root.At("metadata", "name").Text(), onPort(numbers))
		return
	}
	dialled := s.dialled()
	for i := range lax {
		port := &lax[i]
		if port.Bypass != nil {
			continue
		}
		client, bypass := dialled.outside(port.Number), mesh.PeerBypass(s.workload.Pod, port.Number)
		switch {
		case bypass != nil:
			s.leave(verdict.CompanionBypass, bypass,
				"no PeerAuthentication is written: what these pods send each other on port %d bypasses their proxies, and would be refused without mTLS", port.Number)
			return
		case port.Outside != "":
			s.leaveOffered(port.Process.Container, pods.ExternalPort{Number: port.Number, Outside: port.Outside})
			return
		case s.dialledInPlaintext(port):
			s.leave(verdict.CompanionPortUnserved, port.Process.Container,
				"no PeerAuthentication is written: no headless Service has port %d, so that proxies send plaintext there to a pod that is dialled by its name", port.Number)
			return
		case client != nil:
			s.leaveTo(verdict.CompanionClientOutside, client.In, nil,
				"no PeerAuthentication is written: %s dials port %d, and has no sidecar that could do mTLS", client.Object, port.Number)
			return
		}
	}
	if offered := s.surface.Offered; len(s.surface.Ports) == 0 && len(offered) > 0 {
		s.leaveOffered(s.workload.Processes[0].Container, offered[0])
		return
	}
	if s.withoutMTLS("PeerAuthentication", s.surface.Services) {
		return
	}
	why := "without it the proxy takes plaintext from anybody, and nobody knows who that is. What connects without a sidecar, such as a Prometheus, needs a port in portLevelMtls"
	if withheld {
		why += ". Strimzi's operators may connect without mTLS" + onPort(s.withheld) + ", where Strimzi checks their certificates"
	}
	if slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool { return port.Outside != "" && exceptions[port.Number].Mode != "" }) {
		why += ". The exceptions are for clients outside of the cluster, which reach TLS of the server's own"
	}
	if probed := s.surface.Probed; len(probed) > 0 {
		why += ". The kubelet, which has no certificate, probes the pods" + onPort(probed)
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
		why += ". Clients outside of the cluster, which have no certificate, reach the pods" + onPort(ports)
	}
	s.write(surroundings.PeerAuthentication, verdict.CompanionPeerPolicy,
		s.newManifest("security.istio.io/v1", "PeerAuthentication", s.workload.Object.Name,
			peerSpec{labelSelector{surroundings.Labels(s.labels)}, mtls{"STRICT"}, exceptions}), "%s", why)
}

// portModes returns the ports that are not STRICT yet and should be, and the modes of those that must
// not be. withheld is true if an operator's port is among the latter.
func (s *search) portModes() (lax []pods.Port, exceptions map[int]mtls, withheld bool) {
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

// leaveOffered says that a policy would cut off clients outside of the cluster.
func (s *search) leaveOffered(container *document.Node, port pods.ExternalPort) {
	s.leave(verdict.CompanionOffered, container,
		"no PeerAuthentication is written: %s offers port %d outside of the cluster, which has no TLS of its own as far as can be seen", port.Outside, port.Number)
}

// ownPolicy returns a PeerAuthentication that selects these pods rather than all of a
// namespace.
func (s *search) ownPolicy(ctx context.Context) (surroundings.Object, bool) {
	all, _ := s.around.Objects(ctx, surroundings.PeerAuthentication, s.namespace())
	i := slices.IndexFunc(all, func(one surroundings.Object) bool {
		selector := one.Root.At("spec", "selector")
		return len(selector.Get("matchLabels").Entries()) > 0 && surroundings.Selects(selector, s.workload.Pod.At("metadata", "labels"))
	})
	if i < 0 {
		return surroundings.Object{}, false
	}
	return all[i], true
}

// onPort names ports, if there are any.
func onPort(ports []int) string {
	if len(ports) == 0 {
		return ""
	}
	names := make([]string, len(ports))
	for i, port := range ports {
		names[i] = strconv.Itoa(port)
	}
	return " on port " + strings.Join(names, ", ")
}
