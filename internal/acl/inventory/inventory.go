package inventory

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Inventory holds the brokers, clients and ACL sources found in manifests or a cluster.
type Inventory struct {
	// Clients come from the inputs, Others from the context files.
	Clients, Others []*links.Client
	Listeners       []pods.ClientListener
	Brokers         []*BrokerConfig
	Grants          []Source
	OperatorClients []OperatorClient
	Roles           RoleSource
	// Limited is set if only one namespace of the Kubernetes cluster could be read.
	Limited *Limits
	// Rejection returns why the brokers reject a client according to the connection tracer, or "". It may
	// be nil.
	Rejection func(*links.Client, Endpoint) (because, fix string)
	// Workloads returns all of them, and a state that has their policies. It is nil until objects are read.
	Workloads func() ([]*links.Client, surroundings.Surroundings)
	// Services holds the Services, ConfigMaps and Secrets, and Resolve looks up a name in them.
	// Both are nil until objects are read.
	Services surroundings.Surroundings
	Resolve  func(from topology.Origin, host string) topology.Resolution
	// configMaps holds the ConfigMaps in the input files. deciding names the files with a broker, an authorizer
	// setting or the client that is asked about.
	configMaps []Origin
	deciding   []string
	// Asked reports whether an object is the client that the question is about. It may be nil.
	Asked func(verdict.Object) bool
	// Settings lists the authorizer settings in objects and files that are not known to be brokers.
	Settings []string
	// StandaloneOperator is true if a workload runs Strimzi's User Operator.
	StandaloneOperator bool
	// namespaces and accounts are what See has recorded.
	namespaces map[string]bool
	accounts   []verdict.Object
}

// Origin records where an object came from. Own is true for inputs and live objects, and false for
// context files.
type Origin struct {
	Name     verdict.Object
	Document *document.Document
	Root     *document.Node
	Own      bool
}

// place returns the file position of a node, or the object's name if it came from the cluster.
func (o *Origin) place(at *document.Node) string {
	if o.Document == nil {
		return o.Name.String()
	}
	return o.Document.Position(at).String()
}

// Source is an object that defines ACLs.
type Source struct {
	*objects.ACLSource
	Origin
}

// BrokerConfig is the authorizer config of a set of brokers.
type BrokerConfig struct {
	*pods.Authorization
	Origin
	Partitions PartitionSupport
	// Version is the number of their Kafka version, or 0 if that is unknown.
	Version int
	// Node locates them in their Kafka cluster.
	Node func() *topology.Node
}

// IsResource reports whether the config comes from an operator's resource rather than a pod.
func (s *BrokerConfig) IsResource() bool { return s.Operated && s.Brokers.Name == s.Cluster.Name }

// UseServices sets Services and Resolve.
func (inv *Inventory) UseServices(ctx context.Context, state surroundings.Surroundings) {
	inv.Services = state
	inv.Resolve = func(from topology.Origin, host string) topology.Resolution {
		return topology.Resolve(ctx, state, from, host)
	}
}

// Note records what a comparison needs to know about an object in a file.
func (inv *Inventory) Note(from Origin, isBroker bool) {
	before := len(inv.Settings)
	if !isBroker {
		inv.Settings = append(inv.Settings, aclsource.Settings(from.Root)...)
	}
	if from.Is(surroundings.ConfigMapKind) {
		inv.configMaps = append(inv.configMaps, from)
	}
	if isBroker || len(inv.Settings) > before || inv.Asked != nil && inv.Asked(from.Name) {
		inv.deciding = append(inv.deciding, from.Document.File.Name)
	}
}

// DefiningFiles returns the names of the input files that define ACLs.
func (inv *Inventory) DefiningFiles() (names []string) {
	for _, grant := range inv.Grants {
		if grant.Own && grant.Document != nil {
			names = append(names, grant.Document.File.Name)
		}
	}
	roles := map[[2]string]bool{}
	add := func(object *kafkaroles.Object) {
		if !object.Context && object.Document != nil {
			names = append(names, object.Document.File.Name)
		}
	}
	for _, role := range inv.Roles.Roles {
		roles[[2]string{role.Kind, role.Name}] = true
		add(&role.Object)
	}
	for _, binding := range inv.Roles.Bindings {
		if roles[[2]string{binding.RoleKind, binding.Role}] {
			add(&binding.Object)
		}
	}
	return slices.Compact(names)
}

// DecidingFiles returns those, and the other files that an answer about ACLs depends on.
func (inv *Inventory) DecidingFiles() []string { return append(inv.DefiningFiles(), inv.deciding...) }

// noteSettings records the authorizer settings in a file that is not a manifest.
func (inv *Inventory) noteSettings(text string) {
	inv.Settings = append(inv.Settings, aclsource.Settings(document.NewString(text))...)
}

// Users returns the KafkaUsers.
func (inv *Inventory) Users() (users []*objects.ACLSource) {
	for _, grant := range inv.Grants {
		if grant.Principal != "" {
			users = append(users, grant.ACLSource)
		}
	}
	return users
}

// DropDuplicateListeners removes pod listeners with unknown authentication that an operator's
// resource also describes.
func (inv *Inventory) DropDuplicateListeners() {
	all := slices.Clone(inv.Listeners)
	inv.Listeners = slices.DeleteFunc(inv.Listeners, func(listener pods.ClientListener) bool {
		return listener.By == pods.KnownUnseen && slices.ContainsFunc(all, func(other pods.ClientListener) bool {
			return other.By != pods.KnownUnseen && slices.ContainsFunc(listener.Addresses, func(at pods.Address) bool { return slices.Contains(other.Addresses, at) })
		})
	})
}

// Endpoint is a listener and an address that reaches it.
type Endpoint struct {
	To       pods.Address
	Listener *pods.ClientListener
	// Written is that address as the client writes it.
	Written links.Address
}

// Endpoints returns the endpoints that a client's configuration refers to, one per listener.
func (inv *Inventory) Endpoints(client *links.Client) []Endpoint {
	all := inv.endpointsMatching(func(at pods.Address) bool { return client.Names(at.Namespace, at.Service, at.Port) })
	for i := range all {
		one := &all[i]
		one.Written = links.Address{Host: strings.TrimSuffix(one.To.Service+"."+one.To.Namespace, "."), Port: one.To.Port}
		for _, address := range client.Dials {
			if address.Port == one.To.Port && slices.ContainsFunc(inv.EndpointsAt(OriginOf(client), address), func(at Endpoint) bool { return at.Listener == one.Listener }) {
				one.Written = address
				break
			}
		}
	}
	return all
}

// EndpointsOf returns the endpoints of a client at an address, or those in its configuration if the
// address is zero.
func (inv *Inventory) EndpointsOf(client *links.Client, to links.Address) []Endpoint {
	if to.Host == "" {
		return inv.Endpoints(client)
	}
	return inv.EndpointsAt(OriginOf(client), to)
}

// OriginOf returns a client as the origin of name lookups.
func OriginOf(client *links.Client) topology.Origin {
	return topology.Origin{Namespace: client.Object.Namespace, Pod: client.Pod}
}

// EndpointsAt returns the endpoints that an address resolves to for a pod.
func (inv *Inventory) EndpointsAt(from topology.Origin, to links.Address) []Endpoint {
	meanings := from.Meanings(to.Host)
	if inv.Resolve != nil {
		resolution := inv.Resolve(from, to.Host)
		meanings = slices.Concat(resolution.Services, resolution.Missing)
	}
	all := inv.endpointsMatching(func(at pods.Address) bool {
		return at.Port == to.Port && slices.ContainsFunc(meanings, func(candidate mesh.Host) bool {
			return candidate.Namespace == at.Namespace && candidate.Name == at.Service
		})
	})
	for i := range all {
		all[i].Written = to
	}
	return all
}

func (inv *Inventory) endpointsMatching(fits func(pods.Address) bool) (all []Endpoint) {
	for i := range inv.Listeners {
		if at := slices.IndexFunc(inv.Listeners[i].Addresses, fits); at >= 0 {
			all = append(all, Endpoint{To: inv.Listeners[i].Addresses[at], Listener: &inv.Listeners[i]})
		}
	}
	return all
}

// OperatorClient is a Kafka client defined by an operator's resource.
type OperatorClient struct {
	Name verdict.Object
	*operators.Client
}

// AddOperatorClient records the client defined by a resource. A nil client is ignored.
func (inv *Inventory) AddOperatorClient(client *operators.Client, object verdict.Object, namespace string) {
	if client != nil {
		object.Namespace = cmp.Or(object.Namespace, namespace)
		inv.OperatorClients = append(inv.OperatorClients, OperatorClient{Name: object, Client: client})
	}
}
