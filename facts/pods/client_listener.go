package pods

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// AuthMethod is by what brokers know who a client is.
type AuthMethod string

// The ways of knowing.
const (
	KnownByMesh        AuthMethod = "mesh"
	KnownByCertificate AuthMethod = "certificate"
	KnownByPassword    AuthMethod = "password"
	KnownByNothing     AuthMethod = "nothing"
	KnownUnseen        AuthMethod = "unknown"
)

// ClientListener is a listener of brokers that clients dial.
type ClientListener struct {
	// Brokers are the pods behind it, or the resource that describes them.
	Brokers  verdict.Object
	Listener string
	By       AuthMethod
	// Addresses are the ports of Services that lead there, and Port is that of the pods.
	Addresses []Address
	Port      int
	// Cluster is the resource whose KafkaUsers it knows, and SecretPrefix what the names of their
	// Secrets begin with; both are empty for others.
	Cluster      ClusterName
	SecretPrefix string
	// UntrustedDomain is the mesh's trust domain if the brokers reject it; see SetTrustDomain.
	UntrustedDomain string
	// NeedsSettings is true if By is unknown because the webhook's identity settings are.
	NeedsSettings bool

	// trusted is sluice.identity.trust.domains of a listener with mesh identity.
	trusted, trustDomain, form string
}

// Address is a port of a Service.
type Address struct {
	Namespace, Service string
	Port               int
}

func (a Address) String() string {
	return strings.TrimSuffix(a.Service+"."+a.Namespace, ".") + ":" + strconv.Itoa(a.Port)
}

// Account is the principal of a service account, where the mesh says who it is.
func (d *ClientListener) Account(namespace, name string) string {
	return "User:" + identity.ID{TrustDomain: d.trustDomain, Namespace: namespace, Account: name}.Name(d.form)
}

// Doors finds the listeners of the brokers that a workload runs, and what these say of rights.
func Doors(ctx context.Context, w *workload.Workload, around surroundings.Surroundings) (doors []ClientListener, says *Authorization) {
	p := look(ctx, w, around)
	for _, one := range p.processes {
		if one.Role == catalogue.Broker {
			says = one.authorization()
		}
	}
	surface := Look(ctx, w, around)
	for _, port := range surface.Ports {
		i := slices.IndexFunc(p.processes, func(one *process) bool { return one.Process == port.Process })
		if port.Listener == "" || port.Quorum || i < 0 || p.processes[i].Role != catalogue.Broker {
			continue
		}
		door := ClientListener{Brokers: w.Object, Listener: port.Listener, Port: port.Number}
		p.processes[i].names(&door)
		for _, reach := range surface.Services {
			for _, leading := range reach.Ports {
				if leading.Target != port.Number {
					continue
				}
				door.Addresses = append(door.Addresses, Address{reach.Name.Namespace, reach.Name.Name, leading.Number})
				if reach.Headless && leading.Number != port.Number {
					door.Addresses = append(door.Addresses, Address{reach.Name.Namespace, reach.Name.Name, port.Number})
				}
			}
		}
		doors = append(doors, door)
	}
	return doors, says
}

// names says how a broker names those who come to a listener.
func (p *process) names(door *ClientListener) {
	builder := p.builderOf(door.Listener)
	switch {
	case p.takesHeader(door.Listener) && strings.HasSuffix(builder, ".MeshPrincipalBuilder"):
		door.provenBy(p.textOf(identity.TrustDomainsProperty), p.trustDomain(), p.textOf(identity.NameProperty))
	case builder != "" || p.patched():
		door.By = KnownUnseen
	default:
		door.By = AuthMethod(p.knownBy(door.Listener))
		if door.By == KnownByCertificate && p.mappingRules() == true {
			door.By = KnownUnseen
		}
	}
}

// provenBy says that the mesh names who comes: with one trust domain that is known, in a form that is.
func (d *ClientListener) provenBy(trusted, trustDomain, form string) {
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
		d.provenBy(d.trusted, domain, d.form)
	default:
		d.By, d.trustDomain, d.UntrustedDomain = KnownByMesh, domain, domain
	}
}

// trustDomain is that of the broker's own mesh; empty where it cannot be seen.
func (p *process) trustDomain() string {
	if id, ok := strings.CutPrefix(p.textOf("sluice.identity.self"), "spiffe://"); ok {
		domain, _, _ := strings.Cut(id, "/")
		return domain
	}
	return single(p.textOf(identity.TrustDomainsProperty))
}

// single is the trust domain if there is one.
func single(domains string) string {
	if domains == string(mesh.Unknown) || strings.Contains(domains, ",") {
		return ""
	}
	return domains
}

// strimziKnowing says by what the types of authentication of Strimzi's know a client.
var strimziKnowing = map[string]AuthMethod{"": KnownByNothing, "tls": KnownByCertificate, "scram-sha-512": KnownByPassword}

// strimziDoors are the listeners that a Kafka resource of Strimzi's describes.
func strimziDoors(in facts.Home) (doors []ClientListener) {
	for _, l := range strimzi.Listeners(in.Root) {
		listener := l.Node
		by, ok := strimziKnowing[listener.At("authentication", "type").Text()]
		if !ok {
			by = KnownUnseen
		}
		door := ClientListener{
			Brokers: in.Name, Listener: l.Name, By: by, Port: l.Port, Cluster: ClusterName{in.Name.Namespace, in.Name.Name},
			SecretPrefix: in.Root.At("spec", "entityOperator", "userOperator", "secretPrefix").Text(),
		}
		config := in.Root.At("spec", "kafka", "config")
		if strings.HasSuffix(listener.At("authentication", "listenerConfig", principalBuilderProperty).Text(), ".MeshPrincipalBuilder") {
			trusted := config.Get(identity.TrustDomainsProperty).Text()
			door.provenBy(trusted, single(trusted), config.Get(identity.NameProperty).Text())
		}
		for _, service := range l.Services(in.Name.Name) {
			door.Addresses = append(door.Addresses, Address{in.Name.Namespace, service, l.Port})
		}
		doors = append(doors, door)
	}
	return doors
}

// ClusterName is the namespace and the name of the resource that describes a cluster.
type ClusterName struct{ Namespace, Name string }

func (c ClusterName) String() string { return strings.TrimPrefix(c.Namespace+"/"+c.Name, "/") }
