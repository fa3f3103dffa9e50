package companions

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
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

// authorization generates the AuthorizationPolicy that limits ZooKeeper's quorum ports to its
// members, since ZooKeeper does not authenticate them. It is a DENY policy so that other ports are
// unaffected.
func (s *generator) authorization(ctx context.Context) {
	var ports []string
	var first *pods.Port
	for i := range s.surface.Ports {
		if port := &s.surface.Ports[i]; port.Quorum && port.Certain && !port.Process.Role.ServesKafka() {
			ports = append(ports, strconv.Itoa(port.Number))
			first = cmp.Or(first, port)
		}
	}
	if len(ports) == 0 {
		return
	}
	name := s.workload.Object.Name + "-quorum"
	if s.hasPolicy(ctx, ports, name) {
		return
	}
	account, quorum := s.account(), "port "+strings.Join(ports, ", ")
	switch {
	case !s.usesMTLS(ports):
	case account == "":
		s.omit(verdict.CompanionAccount, s.workload.Pod.Get("spec"), "AuthorizationPolicy skipped for %s: the pods have no dedicated service account", quorum)
	case s.membersBlocked(ctx, first):
	case !s.areOwnPods(first.Members):
		s.omit(verdict.CompanionMembers, s.workload.Root, "AuthorizationPolicy skipped for %s: cannot determine whether all quorum members are pods of this workload", quorum)
	default:
		s.write(surroundings.AuthorizationPolicy, verdict.CompanionAuthorization,
			s.newManifest("security.istio.io/v1", "AuthorizationPolicy", name, authorizationSpec{
				labelSelector{surroundings.Labels(s.labels)}, "DENY", []authorizationRule{{
					[]map[string]source{{"source": {[]string{s.principal(ctx, account)}}}},
					[]map[string]operation{{"operation": {ports}}},
				}},
			}),
			"ZooKeeper treats any client on %s as a quorum member, so only the members' service account is allowed%s", quorum, s.trustDomainNote(ctx))
	}
}

// membersBlocked reports whether the pods may reach each other under another identity than their own,
// and records an omission if so.
func (s *generator) membersBlocked(ctx context.Context, port *pods.Port) bool {
	if !s.ambient() {
		return false
	}
	reason, because := s.waypointObstacle(ctx, port)
	if because != "" {
		s.omit(reason, s.workload.Root, "AuthorizationPolicy skipped for port %d: each of the pods %s", port.Number, because)
	}
	return because != ""
}

// usesMTLS reports whether members reach the ports over Istio mTLS; without it, the policy would
// deny them too. If not, it records an omission.
func (s *generator) usesMTLS(ports []string) bool {
	if s.ambient() {
		return true
	}
	required := true
	for i := range s.surface.Ports {
		port := &s.surface.Ports[i]
		number := strconv.Itoa(port.Number)
		if !slices.Contains(ports, number) {
			continue
		}
		bypass := cmp.Or(port.Bypass, mesh.PeerBypass(s.workload.Pod, port.Number))
		switch {
		case bypass != nil:
			s.omit(verdict.CompanionBypass, bypass, "AuthorizationPolicy skipped: port %s bypasses the proxy on some members", number)
			return false
		case s.undeclaredPort(port):
			s.omit(verdict.CompanionPortUnserved, port.Process.Container, "AuthorizationPolicy skipped: no headless Service declares port %s, so proxies send plaintext when they connect to a pod by name", number)
			return false
		case port.Peer == "disable":
			s.omit(verdict.CompanionOwnPolicy, port.Process.Container, "AuthorizationPolicy skipped: a PeerAuthentication disables mTLS on port %s", number)
			return false
		}
		required = required && port.Peer == "strict"
	}
	leading := slices.DeleteFunc(slices.Clone(s.surface.Services), func(svc pods.SelectingService) bool { return len(svc.Ports) == 0 })
	// With STRICT mTLS, plaintext clients are already rejected.
	return !s.withoutMTLS("AuthorizationPolicy", leading) && (required || !s.inPlaintext("AuthorizationPolicy", leading))
}

// hasPolicy reports whether an existing AuthorizationPolicy covers one of the ports, and records an
// omission if so. A dry run controls nothing, so it only counts if it is the policy that would be
// generated under name, or one that completes it.
func (s *generator) hasPolicy(ctx context.Context, ports []string, name string) bool {
	if s.hiddenPolicy(ctx, surroundings.AuthorizationPolicy) {
		return true
	}
	own, _ := s.inputs.Objects(ctx, surroundings.AuthorizationPolicy, s.namespace())
	mesh, _ := s.inputs.Objects(ctx, surroundings.AuthorizationPolicy, s.inputs.Mesh(ctx).RootNamespace)
	for _, one := range slices.Concat(own, mesh) {
		if s.covers(one, ports) && !isDryRun(one) {
			s.omitFor(verdict.CompanionAlready, one, nil, "AuthorizationPolicy %s already controls access to port %s", one.Root.At("metadata", "name").Text(), strings.Join(ports, ", "))
			return true
		}
	}
	for _, one := range own {
		found := one.Root.At("metadata", "name").Text()
		if s.covers(one, ports) && (found == name || strings.TrimRight(found, "0123456789") == name+"-") {
			s.omitFor(verdict.CompanionAlready, one, nil, "AuthorizationPolicy %s already covers port %s, but as a dry run that denies nothing; remove its annotation %s to enforce it",
				found, strings.Join(ports, ", "), dryRun)
			return true
		}
	}
	return false
}

func isDryRun(policy surroundings.Object) bool {
	is, _ := strconv.ParseBool(policy.Root.At("metadata", "annotations", dryRun).Text()) // Istio enforces it for any other value
	return is
}

// account returns the pods' service account as it appears in a principal, or "" for the default
// service account.
func (s *generator) account() string {
	account := topology.ServiceAccount(s.workload.Pod)
	if account == topology.DefaultAccount {
		return ""
	}
	return "ns/" + s.namespace() + "/sa/" + account
}

// principal prefixes an account with the trust domain.
func (s *generator) principal(ctx context.Context, account string) string {
	domain, _ := s.trustDomain(ctx)
	return domain + "/" + account
}

// anyTrustDomain makes a principal a suffix match, which sidecars and ztunnel both support.
const anyTrustDomain = "*"

// trustDomain returns the trust domain for principals. If the real one is unknown, that is cluster.local,
// which sidecars read as the mesh's own. ztunnel takes it literally, so a mesh with ambient pods gets a wildcard.
func (s *generator) trustDomain(ctx context.Context) (domain string, known bool) {
	domain, known = mesh.TrustDomain(ctx, s.workload.Sidecar, s.inputs)
	if s.hasAmbient == "" {
		s.hasAmbient = mesh.AnswerOf(s.ambient() || slices.ContainsFunc(s.inputs.Clients(), func(client *links.Client) bool { return client.Proxy.Mode() == mesh.AmbientMode }))
	}
	if !known && s.hasAmbient == mesh.Yes {
		domain = anyTrustDomain
	}
	return domain, known
}

// trustDomainNote returns a sentence for the comment of a policy whose trust domain is unknown.
func (s *generator) trustDomainNote(ctx context.Context) string {
	switch domain, known := s.trustDomain(ctx); {
	case known:
		return ""
	case domain == anyTrustDomain:
		return ". The trust domain is unknown, so * matches any; add Istio's ConfigMap with --context-file to name it"
	default:
		return ". Sidecars read cluster.local as the mesh's trust domain; ambient mode needs the real one"
	}
}

// covers reports whether an AuthorizationPolicy applies to these pods and one of the ports. An
// ALLOW policy covers all ports, because Istio denies whatever it does not match.
func (s *generator) covers(policy surroundings.Object, ports []string) bool {
	spec := policy.Root.Get("spec")
	if selector := spec.Get("selector"); selector != nil && !surroundings.Selects(selector, s.workload.Pod.At("metadata", "labels")) {
		return false
	}
	if len(spec.Get("targetRefs").Items()) > 0 || spec.Get("targetRef") != nil {
		return false // they select gateways and waypoints
	}
	switch spec.Get("action").Text() {
	case "", "ALLOW":
		return true
	case "AUDIT":
		return false // it only logs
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

// areOwnPods reports whether hosts are exactly the DNS names of the StatefulSet's pods.
func (s *generator) areOwnPods(hosts []string) bool {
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
