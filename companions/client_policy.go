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

// dryRun is the annotation that makes Istio evaluate a policy without enforcing it.
const dryRun = "istio.io/dry-run"

// access generates the AuthorizationPolicy that limits server ports to the cluster's own nodes and
// the service accounts of its clients. Manifests never prove that there are no other clients, so
// the policy is a dry run unless the user asserts that the list is complete.
func (s *generator) access(ctx context.Context) {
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
		s.omit(verdict.CompanionAccount, s.workload.Pod.Get("spec"), "AuthorizationPolicy for clients skipped: the pods have no dedicated service account that a policy could allow")
		return
	}
	found := s.findCallers()
	var rules []authorizationRule
	var restricted []pods.Port
	for i := range open {
		number := strconv.Itoa(open[i].Number)
		if s.hasPolicy(ctx, []string{number}) {
			continue
		}
		if accounts, ok := s.allowedPrincipals(ctx, &open[i], own, found); ok && s.usesMTLS([]string{number}) {
			rules, restricted = addRule(rules, accounts, number), append(restricted, open[i])
		}
	}
	if len(rules) == 0 {
		return
	}
	policy := s.newManifest("security.istio.io/v1", "AuthorizationPolicy", s.workload.Object.Name+"-clients",
		authorizationSpec{labelSelector{surroundings.Labels(s.labels)}, "DENY", rules})
	why := "according to the manifests, only these service accounts need to connect"
	if !s.inputs.AllClients() {
		policy.Metadata.Annotations = map[string]string{dryRun: "true"}
		why += ". The policy is a dry run and denies nothing until the annotation " + dryRun + " is removed"
	}
	if s.write(surroundings.AuthorizationPolicy, verdict.CompanionClients, policy, "%s", why) {
		s.warn(func(client *links.Client) bool { // safe if it only uses ports that the policy leaves alone
			uses := func(port pods.Port) bool { return s.connectsTo(client, port.Number) }
			return slices.ContainsFunc(s.surface.Ports, uses) && !slices.ContainsFunc(restricted, uses)
		})
	}
}

// addRule adds a port to the rule with the same accounts, or appends a new rule.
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

// callers holds the workloads that connect to the pods.
type callers struct {
	ports map[int][]*links.Client
	// nodes lists the brokers and controllers of the same cluster, which connect to all ports.
	nodes []*links.Client
	// named lists the service accounts in the pods' configuration, such as super users.
	named []string
}

func (s *generator) findCallers() callers {
	found := callers{ports: map[int][]*links.Client{}}
	clients := s.inputs.Clients()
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
		node := client.ServesKafka() && client.Shares(own) // they use the same controllers or ZooKeeper
		for j := range s.surface.Ports {
			if port := &s.surface.Ports[j]; s.connectsTo(client, port.Number) {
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

// clients returns all workloads that connect to a port.
func (d *callers) clients(port int) []*links.Client { return slices.Concat(d.ports[port], d.nodes) }

// outside returns a client of a port that has no sidecar, or nil.
func (d *callers) outside(port int) *links.Client {
	for _, client := range d.clients(port) {
		if client.Sidecar() == mesh.No {
			return client
		}
	}
	return nil
}

// connectsTo reports whether a client refers to a Service address that reaches the given pod port.
func (s *generator) connectsTo(client *links.Client, number int) bool {
	return slices.ContainsFunc(s.surface.Services, func(svc pods.SelectingService) bool {
		names := func(port int) bool { return client.Names(svc.Name.Namespace, svc.Name.Name, port) }
		return slices.ContainsFunc(svc.Ports, func(port pods.ServicePort) bool {
			// With a headless Service, clients use the pod's port directly.
			return port.Target == number && (names(port.Number) || svc.Headless && names(number))
		})
	})
}

// administered is implemented by Inputs that know of clients which are not in the manifests.
type administered interface {
	// Administrators returns the service accounts that manage the brokers of a namespace, as
	// ns/NAMESPACE/sa/NAME.
	Administrators(namespace string) []string
}

func administratorsOf(inputs Inputs, namespace string) []string {
	if known, ok := inputs.(administered); ok {
		return known.Administrators(namespace)
	}
	return nil
}

// allowedPrincipals returns the sorted principals that need a port. If they are unknown, it records
// an omission and ok is false.
func (s *generator) allowedPrincipals(ctx context.Context, port *pods.Port, own string, by callers) (accounts []string, ok bool) {
	clients, outside := by.clients(port.Number), by.outside(port.Number)
	alone := port.Nodes && port.Process.Role == catalogue.Broker
	if accounts = []string{own}; !port.Nodes {
		accounts = append(accounts, by.named...)
	}
	switch {
	case port.Outside != "":
		s.omit(verdict.CompanionOffered, port.Process.Container, "AuthorizationPolicy skipped for port %d: %s exposes it outside the cluster, where clients have no service account", port.Number, port.Outside)
		return nil, false
	case len(clients) == 0 && !alone:
		s.omit(verdict.CompanionClientsUnknown, port.Process.Container, "AuthorizationPolicy skipped for port %d: no workload in the manifests refers to its address", port.Number)
		return nil, false
	case outside != nil:
		s.omitFor(verdict.CompanionClientOutside, outside.In, nil, "AuthorizationPolicy skipped for port %d: its client %s has no sidecar and therefore no mesh identity", port.Number, outside.Object)
		return nil, false
	case s.inputs.AllClients() && by.unknownSidecar(port.Number) != nil:
		s.omitForUnknownSidecar("AuthorizationPolicy", by.unknownSidecar(port.Number), port.Number)
		return nil, false
	}
	for _, client := range clients {
		if client.Pod == nil && client.Sidecar() == mesh.Unknown {
			continue // its service account is unknown, so the dry run gets a warning instead
		}
		if client.Object.Namespace == "" {
			s.omitFor(verdict.CompanionMeshUnknown, client.In, nil, "AuthorizationPolicy skipped for port %d: the namespace of its client %s is unknown, and the policy needs it for the principal; set --namespace", port.Number, client.Object)
			return nil, false
		}
		if client.SharesAccount() {
			s.omitFor(verdict.CompanionAccount, client.In, nil, "%s uses the default service account, so the AuthorizationPolicy opens port %d to every pod in its namespace that uses that account", client.Object, port.Number)
		}
		accounts = append(accounts, client.Account())
		if !port.Nodes {
			accounts = append(accounts, client.Accounts...)
		}
	}
	if port.Process.Role == catalogue.Broker && !port.Quorum && (!port.Nodes || len(clients) > len(by.nodes)) {
		accounts = append(accounts, s.administrators...)
	}
	for i := range accounts {
		accounts[i] = s.principal(ctx, accounts[i])
	}
	slices.Sort(accounts)
	return slices.Compact(accounts), true
}
