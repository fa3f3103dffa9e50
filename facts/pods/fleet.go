package pods

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// fleetFacts compare a process with other workloads of its cluster. They need the manifests or the
// reviewer, because the pod webhook sees one object at a time.
var fleetFacts = []facts.Row{
	facts.Boolean("controllers_disagree",
		"whether a broker and its controllers in another StatefulSet have different authorization settings",
		func(p *process) any { return p.disagrees().property != "" }, (*process).disagreementPlace),
	facts.Text("disagreement", nil,
		"the first property that differs; empty if none does",
		func(p *process) any { return p.disagrees().property }, (*process).disagreementPlace),
	facts.Text("controllers", nil,
		"the name of the controllers' StatefulSet; empty if no property differs",
		func(p *process) any { return p.disagrees().controllers }, (*process).disagreementPlace),
	facts.Boolean("shares_super_user",
		"whether a process other than a server runs as the brokers' service account, and that account is a super user",
		(*process).sharesSuperUser, (*process).accountPlace),
	facts.Text("service_account", nil,
		"the pod's service account",
		func(p *process) any { return topology.ServiceAccount(p.Pod) }, (*process).accountPlace),
	facts.Text("unknowable_account", nil,
		"the first service account that an ACL for this broker names although no listener authenticates service accounts; empty if there is none",
		(*process).unknowableAccount, (*process).unknowableAccountPlace),
}

// fleet gives access to the other workloads in a namespace. Few facts need it, so it is loaded on
// demand.
type fleet struct {
	// servers returns the Kafka processes in StatefulSets, as written in the manifests and without
	// Sluice's patches.
	servers func() []*process
	// deployed returns the Kafka processes in Deployments.
	deployed func() []*process
	// selected reports whether a Service selects a known StatefulSet or Deployment.
	selected func(service surroundings.Object) bool
	// grants returns the ACLs that Jobs create.
	grants func() []Grant
	// node locates a process in its Kafka cluster.
	node func(*process) *topology.Node
}

// otherBrokers yields the brokers of the namespace's other workloads, and whether each is in the same
// Kafka cluster.
func (p *process) otherBrokers(yield func(*process, mesh.Answer) bool) {
	var own *topology.Node
	for _, other := range slices.Concat(p.fleet.servers(), p.fleet.deployed()) {
		if other.Role != catalogue.Broker || other.Object == p.Object {
			continue
		}
		if own == nil {
			own = p.fleet.node(p)
		}
		if !yield(other, own.SameCluster(p.fleet.node(other))) {
			return
		}
	}
}

// brokersBehind returns the known Kafka processes that a Service selects.
func brokersBehind(ctx context.Context, host mesh.Host, state surroundings.Surroundings) []*process {
	if host.Service.Root == nil {
		return nil
	}
	return slices.DeleteFunc(fleetOf(ctx, host.Namespace, state).servers(), func(server *process) bool {
		return !surroundings.Serves(host.Service, server.Pod.At("metadata", "labels"))
	})
}

// Grant is a principal named in a kafka-acls command.
type Grant struct {
	facts.Home
	Bootstrap string
	Principal script.Option
}

func fleetOf(ctx context.Context, namespace string, state surroundings.Surroundings) fleet {
	return fleet{
		servers:  func() []*process { return serversIn(ctx, surroundings.StatefulSet, namespace, state) },
		deployed: func() []*process { return serversIn(ctx, surroundings.Deployment, namespace, state) },
		selected: func(service surroundings.Object) bool {
			return slices.ContainsFunc([]surroundings.Kind{surroundings.StatefulSet, surroundings.Deployment}, func(kind surroundings.Kind) bool {
				all, _ := state.Objects(ctx, kind, namespace)
				return slices.ContainsFunc(all, func(object surroundings.Object) bool {
					return surroundings.Serves(service, object.Root.At("spec", "template", "metadata", "labels"))
				})
			})
		},
		grants: func() []Grant { return Grants(ctx, namespace, state) },
		node:   func(p *process) *topology.Node { return topology.NodeOf(ctx, p.Workload, state) },
	}
}

// serversIn returns the Kafka processes in all objects of a kind.
func serversIn(ctx context.Context, kind surroundings.Kind, namespace string, state surroundings.Surroundings) (all []*process) {
	objects, _ := state.Objects(ctx, kind, namespace)
	for _, object := range objects {
		w := workload.Recognise(ctx, object.Root, namespace, state)
		if w == nil {
			continue
		}
		for _, one := range w.Processes {
			if one.Role.ServesKafka() {
				all = append(all, &process{pod: &pod{Workload: w}, Process: one})
			}
		}
	}
	return all
}

// Grants returns the principals that the Jobs in a namespace pass to kafka-acls.
func Grants(ctx context.Context, namespace string, state surroundings.Surroundings) (all []Grant) {
	jobs, _ := state.Objects(ctx, surroundings.Job, namespace)
	for _, object := range jobs {
		in := facts.HomeOf(object, namespace)
		_, entries := aclsource.Entries(ctx, in, state)
		seen := map[script.Option]bool{}
		for i := range entries {
			entry := &entries[i]
			principal := script.Option{Name: "--allow-principal", Word: script.Word{Text: entry.Principal, Known: !strings.ContainsAny(entry.Principal, "$`"), Place: entry.At.Principal}}
			if entry.Deny {
				principal.Name = "--deny-principal"
			}
			if !seen[principal] {
				seen[principal] = true
				all = append(all, Grant{Home: in, Bootstrap: entry.Bootstrap, Principal: principal})
			}
		}
	}
	return all
}

// disagreement is a property that differs between brokers and their controllers.
type disagreement struct{ property, controllers string }

// disagrees compares the broker with its controllers, as both are written in the manifests.
func (p *process) disagrees() disagreement { return first(p.disagreements()) }

func (p *process) disagreements() (all []disagreement) {
	if p.Role != catalogue.Broker || !p.KRaft || p.Controller {
		return nil
	}
	servers := p.fleet.servers()
	own := slices.IndexFunc(servers, func(other *process) bool { return other.Object.Name == p.Object.Name && other.Name() == p.Name() })
	if own < 0 {
		return nil
	}
	node := p.fleet.node(servers[own])
	for _, other := range servers {
		if other.Role != catalogue.Controller || node.SameCluster(p.fleet.node(other)) != mesh.Yes {
			continue
		}
		for _, property := range servers[own].differsFrom(other) {
			all = append(all, disagreement{property, other.Object.Name})
		}
	}
	return all
}

// differsFrom returns the authentication and authorization properties that differ between the
// broker and a controller. Unknown values count as equal.
func (p *process) differsFrom(controller *process) (properties []string) {
	for _, each := range []struct{ property, mine, theirs string }{
		{identity.AuthorizerProperty, p.authorizerText(), controller.authorizerText()},
		{broker.PrincipalBuilderProperty, p.textOf(broker.PrincipalBuilderProperty), controller.textOf(broker.PrincipalBuilderProperty)},
	} {
		if each.mine != each.theirs && each.mine != string(mesh.Unknown) && each.theirs != string(mesh.Unknown) {
			properties = append(properties, each.property)
		}
	}
	mine, theirs := p.allowEveryone(), controller.allowEveryone()
	if mine != theirs && mine != string(mesh.Unknown) && theirs != string(mesh.Unknown) {
		properties = append(properties, broker.AllowEveryoneProperty)
	}
	if controller.textOf(broker.SuperUsersProperty) != string(mesh.Unknown) &&
		p.superUserWith(func(user string) bool {
			return controller.superUserWith(func(other string) bool { return other == user }) == ""
		}) != "" {
		properties = append(properties, broker.SuperUsersProperty)
	}
	return properties
}

func (p *process) disagreementPlace() facts.Place { return p.settingPlace(p.disagrees().property) }

func (p *process) accountPlace() facts.Place {
	if field := topology.ServiceAccountField(p.Pod); field != nil {
		return facts.Place{Node: field}
	}
	return facts.Nearest(p.Pod, "spec", "serviceAccountName")
}

// sharesSuperUser ignores the default service account, which identity/default-account-super-user
// covers, and Cruise Control, which administers the brokers.
func (p *process) sharesSuperUser() any {
	account := topology.ServiceAccount(p.Pod)
	if p.Role.Serves() || p.Role == catalogue.CruiseControl || account == topology.DefaultAccount {
		return false
	}
	id := "/ns/" + p.Object.Namespace + "/sa/" + account
	return slices.ContainsFunc(p.fleet.servers(), func(server *process) bool {
		return topology.ServiceAccount(server.Pod) == account &&
			server.superUserWith(func(user string) bool {
				return strings.HasPrefix(user, "User:spiffe://") && strings.HasSuffix(user, id)
			}) != ""
	})
}

// mayAuthenticateAccounts reports whether any listener may authenticate service accounts, through
// certificates, tokens or a principal builder.
func (p *process) mayAuthenticateAccounts() bool {
	switch p.clientsKnownBy() {
	case "nothing":
		return p.principalBuilder() != ""
	case "password":
		mechanisms := p.textOf("sasl.enabled.mechanisms")
		return p.principalBuilder() != "" || mechanisms == string(mesh.Unknown) || strings.Contains(mechanisms, "OAUTHBEARER")
	default:
		return true
	}
}

// unmatchedGrant returns an ACL from the namespace's Jobs that names a service account that this
// broker cannot authenticate.
func (p *process) unmatchedGrant() (found Grant, ok bool) {
	all := p.unmatchedGrants()
	return first(all), len(all) > 0
}

func (p *process) unmatchedGrants() (all []Grant) {
	if p.Role != catalogue.Broker || p.mayAuthenticateAccounts() {
		return nil
	}
	for _, grant := range p.fleet.grants() {
		if !strings.HasPrefix(grant.Principal.Text, "User:spiffe://") {
			continue
		}
		address, _, _ := strings.Cut(grant.Bootstrap, ",")
		name, _, _ := strings.Cut(address, ":")
		host, _ := p.resolve(name)
		if slices.ContainsFunc(p.services, func(service surroundings.Object) bool {
			return host.Service.Root != nil && host.Service.Root == service.Root
		}) {
			all = append(all, grant)
		}
	}
	return all
}

func (p *process) unknowableAccount() any {
	found, _ := p.unmatchedGrant()
	return found.Principal.Text
}

func (p *process) unknowableAccountPlace() facts.Place {
	found, ok := p.unmatchedGrant()
	if !ok {
		return p.container()
	}
	at := facts.PlaceOf(found.Principal.Place)
	at.In = &found.Home
	return at
}
