package companions

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// dryRun is the annotation that makes Istio evaluate a policy without enforcing it.
const dryRun = "istio.io/dry-run"

// access generates the AuthorizationPolicy that limits server ports to the cluster's own nodes and
// the service accounts of its clients. Manifests never prove that there are no other clients, so
// the policy is a dry run unless the user asserts that the list is complete.
func (s *generator) access(ctx context.Context) {
	own := s.account()
	ports, exempt := s.clientPorts()
	switch {
	case len(ports) == 0:
		return
	case own == "":
		s.omit(verdict.CompanionAccount, s.workload.Pod.Get("spec"), "AuthorizationPolicy for clients skipped: the pods have no dedicated service account that a policy could allow")
		return
	}
	found, name := s.findCallers(ctx), s.workload.Object.Name+"-clients"
	var rules []authorizationRule
	var restricted []pods.Port
	var blocked []openPort
	for i := range ports {
		port, number := &ports[i], strconv.Itoa(ports[i].Number)
		if s.hasPolicy(ctx, []string{number}, name) {
			continue
		}
		switch accounts, ok := s.allowedPrincipals(ctx, port, own, found); {
		case ok && s.usesMTLS([]string{number}):
			rules, restricted = addRule(rules, accounts, number), append(restricted, *port)
		case port.Outside != "", len(found.clients(port.Number)) == 0 && !port.Nodes:
			exempt = append(exempt, s.leftOpen(port.Number))
		default:
			blocked = append(blocked, s.leftOpen(port.Number))
		}
	}
	existing, _ := s.inputs.Object(ctx, surroundings.AuthorizationPolicy, s.namespace(), name)
	completes := existing.Root != nil && slices.ContainsFunc(ports, func(port pods.Port) bool { return s.covers(existing, []string{strconv.Itoa(port.Number)}) })
	switch {
	case len(rules) > 0 && completes:
		s.clientPolicy(ctx, name+"-"+strconv.Itoa(restricted[0].Number), rules, restricted, slices.Concat(blocked, exempt))
	case len(rules) > 0:
		s.clientPolicy(ctx, name, rules, restricted, slices.Concat(blocked, exempt))
	case len(blocked) > 0 && completes:
		policy := s.newManifest("security.istio.io/v1", "AuthorizationPolicy", name+"-"+strconv.Itoa(blocked[0].number), nil)
		s.Withheld = append(s.Withheld, Withheld{verdict.CompanionClients, policy.object(), "AuthorizationPolicy " + name + " does not cover " + blocked[0].String()})
	}
}

// clientPorts returns the ports that the client policy is for, and those that it has to leave open.
// ZooKeeper's quorum ports and the external listener have policies of their own.
func (s *generator) clientPorts() (ports []pods.Port, exempt []openPort) {
	for _, port := range s.surface.Ports {
		switch {
		case port.Number == s.outside.port(), port.Quorum && !port.Process.Role.ServesKafka():
		case !port.Certain:
			exempt = append(exempt, openPort{port.Number, "it is unknown whether the pods listen on it"})
		case slices.Contains(s.withheld, port.Number):
			exempt = append(exempt, openPort{port.Number, withheldForOperators})
		case slices.Contains(s.scraped, port.Number):
			exempt = append(exempt, openPort{port.Number, "it serves metrics, whose readers are unknown"})
		default:
			ports = append(ports, port)
		}
	}
	return ports, exempt
}

// withheldForOperators is why the ports in generator.withheld are left open.
const withheldForOperators = "the operator may connect to it without Istio mTLS"

// clientPolicy writes the policy with the rules for the restricted ports.
func (s *generator) clientPolicy(ctx context.Context, name string, rules []authorizationRule, restricted []pods.Port, open []openPort) {
	policy := s.newManifest("security.istio.io/v1", "AuthorizationPolicy", name, authorizationSpec{labelSelector{surroundings.Labels(s.labels)}, "DENY", rules})
	why := "according to the manifests, only these service accounts need to connect"
	if len(s.remotePorts) > 0 {
		why += ". Clients on other networks keep their own accounts, so their manifests have to be among the inputs"
	}
	if !s.inputs.AllClients() {
		policy.Metadata.Annotations = map[string]string{dryRun: "true"}
		why += ". The policy is a dry run and denies nothing until the annotation " + dryRun + " is removed"
		if s.ambient() {
			why += ". ztunnel evaluates dry runs only if istiod has AMBIENT_ENABLE_DRY_RUN_AUTHORIZATION_POLICY=true"
		}
	}
	if !s.write(surroundings.AuthorizationPolicy, verdict.CompanionClients, policy, "%s%s", why, s.trustDomainNote(ctx)) {
		return
	}
	s.noteOpen(open)
	s.warn(func(client *links.Client) bool { // safe if it only uses ports that the policy leaves alone
		uses := func(port pods.Port) bool { return s.connectsTo(client, port.Number) }
		return slices.ContainsFunc(s.surface.Ports, uses) && !slices.ContainsFunc(restricted, uses)
	})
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

func (s *generator) findCallers(ctx context.Context) callers {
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
		node := client.ServesKafka() && s.isNode(ctx, client, client.Shares(own))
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

// isNode reports whether another Kafka workload belongs to the cluster. Denying a node would break the
// cluster, so in doubt it is enough that both configs share an address.
func (s *generator) isNode(ctx context.Context, other *links.Client, sharesAddress bool) bool {
	if !sharesAddress && other.Object.Namespace != s.namespace() {
		return false
	}
	w := &workload.Workload{Object: other.Object, Root: other.In.Root, Pod: other.Pod, Processes: other.Processes}
	same := topology.NodeOf(ctx, s.workload, s.inputs).SameCluster(topology.NodeOf(ctx, w, s.inputs))
	return same == mesh.Yes || same == mesh.Unknown && sharesAddress
}

// clients returns all workloads that connect to a port.
func (d *callers) clients(port int) []*links.Client { return slices.Concat(d.ports[port], d.nodes) }

// connectsTo reports whether a client refers to a Service address that reaches the given pod port.
func (s *generator) connectsTo(client *links.Client, number int) bool {
	return slices.ContainsFunc(s.surface.Services, func(svc pods.SelectingService) bool { return namesPort(client, &svc, number) })
}

// namesPort is like connectsTo for one Service.
func namesPort(client *links.Client, svc *pods.SelectingService, number int) bool {
	names := func(port int) bool { return client.Names(svc.Name.Namespace, svc.Name.Name, port) }
	return slices.ContainsFunc(svc.Ports, func(port pods.ServicePort) bool {
		// With a headless Service, clients use the pod's port directly.
		return port.Target == number && (names(port.Number) || svc.Headless && names(number))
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
	clients, unguarded := by.clients(port.Number), s.components != nil && slices.Contains(s.unguarded, port.Number)
	if unguarded {
		clients = s.onlyComponents(clients, port.Number)
	}
	blocked := s.firstObstacle(ctx, clients, port, ownIdentity)
	alone := port.Nodes && port.Process.Role == catalogue.Broker && !slices.Contains(s.remotePorts, port.Number)
	if accounts = []string{own}; !port.Nodes {
		accounts = append(accounts, by.named...)
	}
	switch {
	case port.Outside != "":
		s.omit(verdict.CompanionOffered, port.Process.Container, "AuthorizationPolicy skipped for port %d: %s exposes it outside the cluster, where clients have no service account", port.Number, port.Outside)
		return nil, false
	case len(clients) == 0 && !alone, len(s.surface.Services) == 0 && !port.Nodes: // clients are found through Services
		s.omit(verdict.CompanionClientsUnknown, port.Process.Container, "AuthorizationPolicy skipped for port %d: no workload in the manifests refers to its address", port.Number)
		return nil, false
	case blocked != nil && (!blocked.modeUnknown || s.inputs.AllClients()): // a dry run gets a warning instead
		s.omitFor(blocked.reason, blocked.client.In, nil, "AuthorizationPolicy skipped for port %d: its client %s %s", port.Number, nameOf(blocked.client), blocked.because)
		return nil, false
	case s.membersBlocked(ctx, port):
		return nil, false
	}
	for _, client := range clients {
		if client.Pod == nil && client.Proxy.Mode() == mesh.UnknownMode {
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
	// Under an operator, the ports of the nodes have no mesh identity for an administrator to use.
	if port.Process.Role == catalogue.Broker && !port.Quorum && (!port.Nodes || s.operator == "" && len(clients) > len(by.nodes)) {
		accounts = append(accounts, s.administrators...)
	}
	for i := range accounts {
		accounts[i] = s.principal(ctx, accounts[i])
	}
	slices.Sort(accounts)
	return slices.Compact(accounts), true
}

// onlyComponents drops the clients that an unguarded port would make super users, and records an
// omission for each. The cluster's own pods are among the clients twice if they are running.
func (s *generator) onlyComponents(clients []*links.Client, port int) []*links.Client {
	return slices.DeleteFunc(clients, func(client *links.Client) bool {
		if slices.ContainsFunc(s.components, func(own *links.Client) bool { return client.Pod != nil && own.Account() == client.Account() }) {
			return false
		}
		s.omitFor(verdict.CompanionWithheld, client.In, nil,
			"the AuthorizationPolicy does not admit %s on port %d, where it may be a super user; connect it to a port from spec.kafka.listeners first", nameOf(client), port)
		return true
	})
}
