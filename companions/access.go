package companions

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// dryRun is the annotation by which Istio tries a policy without denying anybody.
const dryRun = "istio.io/dry-run"

// access looks for what lets only those dial brokers, controllers and ZooKeeper that have
// to: nodes of the cluster, and clients by their service accounts. Files never show for
// certain that there are no other clients. So the policy denies nobody until a person says
// that they are all.
func (s *search) access(ctx context.Context) {
	own := s.account()
	var open []pods.Port
	for _, port := range s.surface.Ports {
		if port.Certain && port.Number != s.outside.port() && !slices.Contains(s.withheld, port.Number) && (!port.Quorum || port.Process.Role.ServesKafka()) {
			open = append(open, port)
		}
	}
	switch {
	case len(open) == 0:
		return
	case own == "":
		s.leave(verdict.CompanionAccount, s.workload.Pod.Get("spec"), "no AuthorizationPolicy is written for clients: the pods have no service account of their own, by which others could let them in")
		return
	}
	dialled := s.dialled()
	var rules []authorizationRule
	for i := range open {
		number := strconv.Itoa(open[i].Number)
		if s.decided(ctx, []string{number}) {
			continue
		}
		if accounts, ok := s.mayDial(ctx, &open[i], own, dialled); ok && s.proven([]string{number}) {
			rules = addRule(rules, accounts, number)
		}
	}
	if len(rules) == 0 {
		return
	}
	policy := s.newManifest("security.istio.io/v1", "AuthorizationPolicy", s.workload.Object.Name+"-clients",
		authorizationSpec{labelSelector{surroundings.Labels(s.labels)}, "DENY", rules})
	why := "these service accounts dial it, as far as the files show, and nobody else has to"
	if !s.around.AllClients() {
		policy.Metadata.Annotations = map[string]string{dryRun: "true"}
		why += ". It denies nobody yet: Istio only tries it, until the annotation " + dryRun + " is taken away"
	}
	s.write(surroundings.AuthorizationPolicy, verdict.CompanionClients, policy, "%s", why)
}

// addRule adds a port to the rule for the same accounts, or a rule for it.
func addRule(rules []authorizationRule, accounts []string, port string) []authorizationRule {
	for i := range rules {
		if slices.Equal(rules[i].From[0]["source"].NotPrincipals, accounts) {
			ports := rules[i].To[0]["operation"]
			rules[i].To[0]["operation"] = operation{append(ports.Ports, port)}
			return rules
		}
	}
	return append(rules, authorizationRule{
		[]map[string]source{{"source": {accounts}}}, []map[string]operation{{"operation": {[]string{port}}}},
	})
}

// dialled are those who dial the pods.
type dialled struct {
	ports map[int][]*links.Client
	// nodes are brokers and controllers of the same cluster, which dial all ports.
	nodes []*links.Client
	// named are the accounts that the configuration of the pods names, such as super users.
	named []string
}

func (s *search) dialled() dialled {
	found := dialled{ports: map[int][]*links.Client{}}
	clients := s.around.Clients()
	own := &links.Client{}
	for _, client := range clients {
		if client.Object == s.workload.Object {
			own, found.named = client, client.Accounts
		}
	}
	for _, client := range clients {
		if client.Object == s.workload.Object {
			continue
		}
		node := client.ServesKafka() && client.Shares(own) // the same controllers, or ZooKeeper
		for j := range s.surface.Ports {
			if port := &s.surface.Ports[j]; s.leads(client, port.Number) {
				found.ports[port.Number] = append(found.ports[port.Number], client)
				node = node || client.ServesKafka() && port.Quorum
			}
		}
		if node {
			found.nodes = append(found.nodes, client)
		}
	}
	return found
}

// clients are all who dial a port.
func (d *dialled) clients(port int) []*links.Client { return slices.Concat(d.ports[port], d.nodes) }

// outside returns a client of a port that has no sidecar, or nil.
func (d *dialled) outside(port int) *links.Client {
	for _, client := range d.clients(port) {
		if client.Sidecar() == mesh.No {
			return client
		}
	}
	return nil
}

// leads reports whether a client names a port of the pods.
func (s *search) leads(client *links.Client, number int) bool {
	return slices.ContainsFunc(s.surface.Services, func(reach pods.SelectingService) bool {
		names := func(port int) bool { return client.Names(reach.Name.Namespace, reach.Name.Name, port) }
		return slices.ContainsFunc(reach.Ports, func(port pods.ServicePort) bool {
			// Behind a headless Service the port is the pod's own.
			return port.Target == number && (names(port.Number) || reach.Headless && names(number))
		})
	})
}

// mayDial returns the accounts that have to dial a port, sorted. Where these are not known
// it says so.
func (s *search) mayDial(ctx context.Context, port *pods.Port, own string, by dialled) (accounts []string, ok bool) {
	clients, outside := by.clients(port.Number), by.outside(port.Number)
	alone := port.Nodes && port.Process.Role == catalogue.Broker
	if accounts = []string{own}; !port.Nodes {
		accounts = append(accounts, by.named...)
	}
	switch {
	case port.Outside != "":
		s.leave(verdict.CompanionOffered, port.Process.Container, "no AuthorizationPolicy is written for port %d: %s offers it outside of the cluster, where nobody has a service account", port.Number, port.Outside)
		return nil, false
	case len(clients) == 0 && !alone:
		s.leave(verdict.CompanionClientsUnknown, port.Process.Container, "no AuthorizationPolicy is written for port %d: no workload among the files names its address", port.Number)
		return nil, false
	case outside != nil:
		s.leaveTo(verdict.CompanionClientOutside, outside.In, nil, "no AuthorizationPolicy is written for port %d: %s dials it, and has no sidecar that could say who it is", port.Number, outside.Object)
		return nil, false
	}
	for _, client := range clients {
		if client.Object.Namespace == "" {
			s.leaveTo(verdict.CompanionMeshUnknown, client.In, nil, "no AuthorizationPolicy is written for port %d: %s dials it, and its namespace, by which the policy would name its service account, is not known; name it with --namespace", port.Number, client.Object)
			return nil, false
		}
		if client.SharesAccount() {
			s.leaveTo(verdict.CompanionAccount, client.In, nil, "the AuthorizationPolicy lets %s dial port %d, and with it every pod of its namespace that names no service account, as it names none", client.Object, port.Number)
		}
		accounts = append(accounts, client.Account())
		if !port.Nodes {
			accounts = append(accounts, client.Accounts...)
		}
	}
	for i := range accounts {
		accounts[i] = s.principal(ctx, accounts[i])
	}
	slices.Sort(accounts)
	return slices.Compact(accounts), true
}
