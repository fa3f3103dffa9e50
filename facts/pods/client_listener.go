package pods

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// AuthMethod is how a listener authenticates clients.
type AuthMethod string

// The authentication methods.
const (
	KnownByMesh        AuthMethod = "mesh"
	KnownByCertificate AuthMethod = "certificate"
	KnownByPassword    AuthMethod = "password"
	KnownByNothing     AuthMethod = "nothing"
	KnownUnseen        AuthMethod = "unknown"
)

// ClientListener is a broker listener that clients connect to.
type ClientListener struct {
	// Brokers is the workload, or the operator's resource that describes it.
	Brokers  verdict.Object
	Listener string
	By       AuthMethod
	// Addresses are the Service ports that route to the listener, and Port is the pod port.
	Addresses []Address
	Port      int
	// Cluster is the resource whose KafkaUsers apply to the listener, and SecretPrefix is the name
	// prefix of their Secrets. Both are empty unless the listener comes from an operator's resource.
	Cluster      ClusterName
	SecretPrefix string
	// UserNamespace is the namespace of those KafkaUsers.
	UserNamespace string
	// UntrustedDomain is the mesh's trust domain if the brokers reject it; see SetTrustDomain.
	UntrustedDomain string
	// NeedsSettings is true if By is unknown because the webhook's identity settings are.
	NeedsSettings bool
	// NoSidecar explains why brokers that depend on mesh identity have no sidecar. It is empty if they may have one.
	NoSidecar string

	// trusted is sluice.identity.trust.domains of a listener with mesh identity.
	trusted, trustDomain, form string
	// paths lead from ambient clients to each kind of broker pod.
	paths []*ambientpath.Path
	tokens
}

type tokens = broker.TokenCarrier

// Address is a port of a Service.
type Address struct {
	Namespace, Service string
	Port               int
}

func (a Address) String() string {
	return strings.TrimSuffix(a.Service+"."+a.Namespace, ".") + ":" + strconv.Itoa(a.Port)
}

// Account returns the principal of a service account on a listener with mesh identity or tokens.
func (d *ClientListener) Account(namespace, name string) string {
	if d.By == broker.AuthToken {
		return satoken.Principal(namespace, name)
	}
	return "User:" + identity.ID{TrustDomain: d.trustDomain, Namespace: namespace, Account: name}.Name(d.form)
}

// Doors returns the client listeners and the authorization settings of a workload's brokers. Both
// are nil if it runs no broker.
func Doors(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) (listeners []ClientListener, authorization *Authorization) {
	p := newPod(ctx, w, state)
	for _, one := range p.processes {
		if one.Role == catalogue.Broker {
			authorization = one.authorization()
		}
	}
	surface := Look(ctx, w, state)
	for _, port := range surface.Ports {
		i := slices.IndexFunc(p.processes, func(one *process) bool { return one.Process == port.Process })
		if port.Listener == "" || port.Quorum || i < 0 || p.processes[i].Role != catalogue.Broker {
			continue
		}
		client := ClientListener{Brokers: w.Object, Listener: port.Listener, Port: port.Number}
		p.processes[i].setAuthMethod(&client)
		client.trace(ctx, state, ambientpath.Of(ctx, w, state))
		for _, service := range surface.Services {
			for _, servicePort := range service.Ports {
				if servicePort.Target != port.Number {
					continue
				}
				client.Addresses = append(client.Addresses, Address{service.Name.Namespace, service.Name.Name, servicePort.Number})
				if service.Headless && servicePort.Number != port.Number {
					client.Addresses = append(client.Addresses, Address{service.Name.Namespace, service.Name.Name, port.Number})
				}
			}
		}
		listeners = append(listeners, client)
	}
	return listeners, authorization
}

// setAuthMethod determines how the broker authenticates clients of a listener.
func (p *process) setAuthMethod(client *ClientListener) {
	listener := p.brokerConfig().Listener(client.Listener)
	switch from := listener.PrincipalFrom(); {
	case from == broker.AuthMesh:
		client.setMeshIdentity(p.textOf(identity.TrustDomainsProperty), p.trustDomain(), p.textOf(identity.NameProperty))
	case from == broker.AuthToken:
		client.By, client.tokens = broker.AuthToken, broker.CarrierOf(listener.Tokens)
	case from != p.authOf(listener), p.mayBeBanzaiFork(), from == broker.AuthCertificate && p.mappingRules() == true:
		client.By = KnownUnseen
	default:
		client.By = AuthMethod(from)
	}
}

// setMeshIdentity marks the listener as using mesh identity. The method is unknown unless both the
// trust domain and the principal name format are known.
func (d *ClientListener) setMeshIdentity(trusted, trustDomain, form string) {
	d.By, d.trusted, d.trustDomain, d.form = KnownByMesh, trusted, trustDomain, form
	if trustDomain == "" || form == string(mesh.Unknown) {
		d.By = KnownUnseen
	}
}

// SetTrustDomain replaces the trust domain that the broker config suggests with the mesh's own, which
// is the one in the clients' certificates. It only affects listeners with mesh identity.
func (d *ClientListener) SetTrustDomain(domain string) {
	switch {
	case d.trusted == "":
	case d.trusted == string(mesh.Unknown) || identity.Trusts(d.trusted, domain):
		d.setMeshIdentity(d.trusted, domain, d.form)
	default:
		d.By, d.trustDomain, d.UntrustedDomain = KnownByMesh, domain, domain
	}
}

// trustDomain returns the broker's own trust domain, or "" if it is unknown.
func (p *process) trustDomain() string {
	if id, ok := strings.CutPrefix(p.textOf("sluice.identity.self"), "spiffe://"); ok {
		domain, _, _ := strings.Cut(id, "/")
		return domain
	}
	return singleDomain(p.textOf(identity.TrustDomainsProperty))
}

// singleDomain returns the only domain in a comma-separated list, or "" if the list is unknown or
// has several.
func singleDomain(domains string) string {
	if domains == string(mesh.Unknown) || strings.Contains(domains, ",") {
		return ""
	}
	return domains
}

// describedListeners returns the client listeners of an operator's resource.
func describedListeners(in facts.Home, config *broker.Config) (listeners []ClientListener) {
	m := operator.Describe(context.Background(), in.Object, in.Name.Namespace, surroundings.None{})
	services := m.Services()
	for _, port := range operated.AllPorts(m, operated.Node) {
		l := config.ListenerOn(port.Number)
		if port.Declared == nil || l.Controller {
			continue
		}
		client := ClientListener{
			Brokers: in.Name, Listener: port.Listener, By: AuthMethod(l.PrincipalFrom()), Port: port.Number, Cluster: ClusterName{in.Name.Namespace, in.Name.Name},
			SecretPrefix:  in.Root.At("spec", "entityOperator", "userOperator", "secretPrefix").Text(),
			UserNamespace: strimzi.WatchedNamespace(in.Root, in.Name.Namespace), tokens: broker.CarrierOf(l.Tokens),
		}
		if client.By == KnownByMesh {
			trusted := config.Value(identity.TrustDomainsProperty).Text
			client.setMeshIdentity(trusted, singleDomain(trusted), config.Value(identity.NameProperty).Text)
		}
		for _, service := range services {
			if slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(item *document.Node) bool { return item.Get("name").Text() == port.Name }) {
				client.Addresses = append(client.Addresses, Address{in.Name.Namespace, service.Root.At("metadata", "name").Text(), port.Number})
			}
		}
		listeners = append(listeners, client)
	}
	return listeners
}

// ClusterName is the namespace and name of the resource that describes a cluster.
type ClusterName struct{ Namespace, Name string }

func (c ClusterName) String() string { return strings.TrimPrefix(c.Namespace+"/"+c.Name, "/") }
