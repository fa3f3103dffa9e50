package companions

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type authorizationSpec struct {
	Selector labelSelector       `yaml:"selector"`
	Action   string              `yaml:"action"`
	Rules    []authorizationRule `yaml:"rules"`
}

type authorizationRule struct {
	From []map[string]source    `yaml:"from"`
	To   []map[string]operation `yaml:"to"`
}

type source struct {
	NotPrincipals []string `yaml:"notPrincipals"`
}

type operation struct {
	Ports []string `yaml:"ports"`
}

// authorization looks for what keeps everybody but its members from the ports of a quorum
// of ZooKeeper, which itself asks nobody who they are. The policy denies rather than allows:
// what it does not name stays as it is.
func (s *search) authorization(ctx context.Context) {
	var ports []string
	var members []string
	for i := range s.surface.Ports {
		if port := &s.surface.Ports[i]; port.Quorum && port.Certain && !port.Process.Role.ServesKafka() {
			ports = append(ports, strconv.Itoa(port.Number))
			members = port.Members
		}
	}
	if len(ports) == 0 {
		return
	}
	if s.decided(ctx, ports) {
		return
	}
	account, quorum := s.account(), "port "+strings.Join(ports, ", ")
	switch {
	case !s.proven(ports):
	case account == "":
		s.leave(verdict.CompanionAccount, s.workload.Pod.Get("spec"), "no AuthorizationPolicy is written for %s: the pods have no service account of their own", quorum)
	case !s.names(members):
		s.leave(verdict.CompanionMembers, s.workload.Root, "no AuthorizationPolicy is written for %s: whether all members of the quorum are pods of this workload cannot be seen", quorum)
	default:
		s.write(surroundings.AuthorizationPolicy, verdict.CompanionAuthorization,
			s.newManifest("security.istio.io/v1", "AuthorizationPolicy", s.workload.Object.Name+"-quorum", authorizationSpec{
				labelSelector{surroundings.Labels(s.labels)}, "DENY", []authorizationRule{{
					[]map[string]source{{"source": {[]string{s.principal(ctx, account)}}}},
					[]map[string]operation{{"operation": {ports}}},
				}},
			}),
			"on %s ZooKeeper takes whoever comes for a member of its quorum. Only the service account of the members may. Istio takes cluster.local for the mesh's trust domain, whichever that is", quorum)
	}
}

// proven reports whether members come to the ports by the mesh's mTLS, without which the
// policy would deny them, too. It says so if not.
func (s *search) proven(ports []string) bool {
	demanded := true
	for i := range s.surface.Ports {
		port := &s.surface.Ports[i]
		number := strconv.Itoa(port.Number)
		if !slices.Contains(ports, number) {
			continue
		}
		bypass := cmp.Or(port.Bypass, mesh.PeerBypass(s.workload.Pod, port.Number))
		switch {
		case bypass != nil:
			s.leave(verdict.CompanionBypass, bypass, "no AuthorizationPolicy is written: port %s does not pass the proxy of all members", number)
			return false
		case s.dialledInPlaintext(port):
			s.leave(verdict.CompanionPortUnserved, port.Process.Container, "no AuthorizationPolicy is written: no headless Service has port %s, so that proxies send plaintext there to a pod that is dialled by its name", number)
			return false
		case port.Peer == "disable":
			s.leave(verdict.CompanionOwnPolicy, port.Process.Container, "no AuthorizationPolicy is written: a PeerAuthentication turns mTLS off on port %s", number)
			return false
		}
		demanded = demanded && port.Peer == "strict"
	}
	leading := slices.DeleteFunc(slices.Clone(s.surface.Services), func(reach pods.SelectingService) bool { return len(reach.Ports) == 0 })
	// Where mTLS is demanded, who sends plaintext is refused already.
	return !s.withoutMTLS("AuthorizationPolicy", leading) && (demanded || !s.inPlaintext("AuthorizationPolicy", leading))
}

// decided reports whether there is a policy that names one of the ports, and says so.
func (s *search) decided(ctx context.Context, ports []string) bool {
	own, _ := s.around.Objects(ctx, surroundings.AuthorizationPolicy, s.namespace())
	mesh, _ := s.around.Objects(ctx, surroundings.AuthorizationPolicy, s.around.Mesh(ctx).RootNamespace)
	for _, one := range slices.Concat(own, mesh) {
		if s.decides(one, ports) {
			s.leaveTo(verdict.CompanionAlready, one, nil, "AuthorizationPolicy %s decides who may dial port %s", one.Root.At("metadata", "name").Text(), strings.Join(ports, ", "))
			return true
		}
	}
	return false
}

// account is the service account of the pods, as policies name it; empty for the one that
// all pods have which name none.
func (s *search) account() string {
	account := s.workload.Pod.At("spec", "serviceAccountName").Text()
	if account == "" || account == "default" {
		return ""
	}
	return "ns/" + s.namespace() + "/sa/" + account
}

// principal is a service account as policies name it. Sidecars read the default, cluster.local, as
// the mesh's own trust domain, but ztunnel takes it literally.
func (s *search) principal(ctx context.Context, account string) string {
	domain, _ := mesh.TrustDomain(ctx, s.workload.Sidecar, s.around)
	return domain + "/" + account
}

// decides reports whether an AuthorizationPolicy is for these pods, and says who may dial
// one of the ports. One that allows does so for all of them: Istio denies the rest.
func (s *search) decides(policy surroundings.Object, ports []string) bool {
	spec := policy.Root.Get("spec")
	if selector := spec.Get("selector"); selector != nil && !surroundings.Selects(selector, s.workload.Pod.At("metadata", "labels")) {
		return false
	}
	if cmp.Or(spec.Get("action").Text(), "ALLOW") == "ALLOW" {
		return spec.Get("targetRefs") == nil // which are gateways and the like
	}
	for _, rule := range spec.Get("rules").Items() {
		for _, to := range rule.Get("to").Items() {
			for _, port := range to.At("operation", "ports").Items() {
				if slices.Contains(ports, port.Text()) {
					return true
				}
			}
		}
	}
	return false
}

// names reports whether hosts are all names of pods of the StatefulSet, and all of them.
func (s *search) names(hosts []string) bool {
	replicas, _ := s.workload.Root.At("spec", "replicas").Int()
	if s.workload.Object.Kind != "StatefulSet" || len(hosts) == 0 || int64(len(hosts)) != replicas {
		return false
	}
	service := s.workload.Root.At("spec", "serviceName").Text()
	return !slices.ContainsFunc(hosts, func(host string) bool {
		first, rest, _ := strings.Cut(host, ".")
		number, ok := strings.CutPrefix(first, s.workload.Object.Name+"-")
		below, _, _ := strings.Cut(rest, ".")
		_, err := strconv.Atoi(number)
		return !ok || err != nil || below != service
	})
}
