package rights

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// inventory holds the brokers, clients and ACL sources found in manifests or a cluster.
type inventory struct {
	// clients come from the inputs, others from the context files.
	clients, others []*pipeline.Client
	listeners       []pods.ClientListener
	brokers         []*brokerConfig
	grants          []aclObject
	operatorClients []operatorClient
	roles           roleSource
	// services holds the Services, and resolve looks up a name in them. Both are nil until objects are read.
	services surroundings.Surroundings
	resolve  func(from topology.Origin, host string) topology.Resolution
	// tree holds the input files, and configMaps the ConfigMaps in them.
	tree       aclsource.Tree
	configMaps []origin
	// settings lists the authorizer settings in objects and files that are not known to be brokers.
	settings []string
	// standaloneOperator is true if a workload runs Strimzi's User Operator.
	standaloneOperator bool
}

// origin records where an object came from. own is true for inputs and live objects, and false for
// context files.
type origin struct {
	object   verdict.Object
	document *document.Document
	root     *document.Node
	own      bool
}

// place returns the file position of a node, or the object's name if it came from the cluster.
func (o *origin) place(at *document.Node) string {
	if o.document == nil {
		return o.object.String()
	}
	return o.document.Position(at).String()
}

// aclObject is an object that defines ACLs. brokerConfig is the authorizer config of a set of
// brokers.
type (
	aclObject struct {
		*objects.ACLSource
		origin
	}
	brokerConfig struct {
		*pods.Authorization
		origin
		partitions partitionSupport
		node       func() *topology.Node
	}
)

// isResource reports whether the config comes from an operator's resource rather than a pod.
func (s *brokerConfig) isResource() bool { return s.Operated && s.Brokers.Name == s.Cluster.Name }

// read loads the inputs and context files. It returns problems with individual documents separately
// from a fatal error.
func (inv *inventory) read(ctx context.Context, a *app.App, inputs []*app.Input) ([]error, error) {
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return nil, err
	}
	inv.roles.namespaces = review.Settings.Roles.Namespaces
	services := surroundings.NewFiles(review.Settings.Mesh.RootNamespace, a.Namespace)
	inv.useServices(ctx, services)
	var failed []error
	var indexed *document.Document
	unread := review.EachObject(ctx, inputs, func(object pipeline.Request, own bool) {
		if surroundings.KindOf(object.Root) == surroundings.Service && object.Document != indexed {
			// Prepare has reported the errors. A document may be a list of several Services.
			if indexed = object.Document; own {
				_ = services.Add(indexed)
			} else {
				_ = services.AddContext(indexed)
			}
		}
		if client := review.Pipeline.Client(ctx, object); client != nil && own {
			inv.clients = append(inv.clients, client)
		} else if client != nil {
			inv.others = append(inv.others, client)
		}
		if err := inv.add(ctx, review.Pipeline, object, own); err != nil {
			failed = append(failed, err)
		}
	})
	inv.dropDuplicateListeners()
	return slices.Concat(problems, unread, failed), ctx.Err()
}

func (inv *inventory) useServices(ctx context.Context, state surroundings.Surroundings) {
	inv.services = state
	inv.resolve = func(from topology.Origin, host string) topology.Resolution {
		return topology.Resolve(ctx, state, from, host)
	}
}

// add records the listeners, authorizer config and ACLs that an object defines.
func (inv *inventory) add(ctx context.Context, p *pipeline.Pipeline, object pipeline.Request, own bool) error {
	from := origin{workload.Identify(object.Root), object.Document, object.Root, own}
	found := p.Grants(ctx, object)
	if found != nil {
		inv.grants = append(inv.grants, aclObject{found, from})
	}
	inv.addOperatorClient(operators.ReadClient(object.Root), from.object, object.Namespace)
	if own {
		inv.roles.Add(object.Document, object.Root, object.Namespace)
	} else {
		inv.roles.AddContext(object.Document, object.Root, object.Namespace)
	}
	listeners, authorization, err := p.Doors(ctx, object)
	if authorization != nil {
		answer, why := p.PartitionACLs(ctx, object)
		inv.brokers = append(inv.brokers, &brokerConfig{
			Authorization: authorization, origin: from, partitions: supportOf(answer, why, authorization.Brokers), node: inv.nodeOf(ctx, p, object),
		})
	}
	inv.listeners = append(inv.listeners, listeners...)
	inv.standaloneOperator = inv.standaloneOperator || len(workload.Commands(object.Root, "user_operator_run.sh")) > 0
	if own && object.Document != nil {
		inv.note(from, found != nil, authorization != nil)
	}
	return err
}

// note records what a kustomization or a comparison needs to know about an object in a file.
func (inv *inventory) note(from origin, isSource, isBroker bool) {
	before := len(inv.settings)
	if !isBroker {
		inv.settings = append(inv.settings, aclsource.Settings(from.root)...)
	}
	if from.is(surroundings.ConfigMapKind) {
		inv.configMaps = append(inv.configMaps, from)
	}
	if from.document.File.IsGenerated() {
		return
	}
	inv.tree.Add(from.document.File.Name, from.object, from.root, isSource || isBroker || len(inv.settings) > before)
}

// noteSettings records the authorizer settings in a file that is not a manifest.
func (inv *inventory) noteSettings(text string) {
	inv.settings = append(inv.settings, aclsource.Settings(document.NewString(text))...)
}

// users returns the KafkaUsers.
func (inv *inventory) users() (users []*objects.ACLSource) {
	for _, grant := range inv.grants {
		if grant.Principal != "" {
			users = append(users, grant.ACLSource)
		}
	}
	return users
}

// dropDuplicateListeners removes pod listeners with unknown authentication that an operator's
// resource also describes.
func (inv *inventory) dropDuplicateListeners() {
	all := slices.Clone(inv.listeners)
	inv.listeners = slices.DeleteFunc(inv.listeners, func(listener pods.ClientListener) bool {
		return listener.By == pods.KnownUnseen && slices.ContainsFunc(all, func(other pods.ClientListener) bool {
			return other.By != pods.KnownUnseen && slices.ContainsFunc(listener.Addresses, func(at pods.Address) bool { return slices.Contains(other.Addresses, at) })
		})
	})
}

// endpoint is a listener and an address that reaches it.
type endpoint struct {
	to       pods.Address
	listener *pods.ClientListener
}

// endpoints returns the endpoints that a client's configuration refers to, one per listener.
func (inv *inventory) endpoints(client *pipeline.Client) []endpoint {
	return inv.endpointsMatching(func(at pods.Address) bool { return client.Names(at.Namespace, at.Service, at.Port) })
}

// endpointsOf returns the endpoints of a client at an address, or those in its configuration if the
// address is zero.
func (inv *inventory) endpointsOf(client *pipeline.Client, to app.Address) []endpoint {
	if to.Host == "" {
		return inv.endpoints(client)
	}
	return inv.endpointsAt(originOf(client), to)
}

func originOf(client *pipeline.Client) topology.Origin {
	return topology.Origin{Namespace: client.Object.Namespace, Pod: client.Pod}
}

// endpointsAt returns the endpoints that an address resolves to for a pod.
func (inv *inventory) endpointsAt(from topology.Origin, to app.Address) []endpoint {
	meanings := from.Meanings(to.Host)
	if inv.resolve != nil {
		resolution := inv.resolve(from, to.Host)
		meanings = slices.Concat(resolution.Services, resolution.Missing)
	}
	return inv.endpointsMatching(func(at pods.Address) bool {
		return at.Port == to.Port && slices.ContainsFunc(meanings, func(candidate mesh.Host) bool {
			return candidate.Namespace == at.Namespace && candidate.Name == at.Service
		})
	})
}

func (inv *inventory) endpointsMatching(fits func(pods.Address) bool) (all []endpoint) {
	for i := range inv.listeners {
		if at := slices.IndexFunc(inv.listeners[i].Addresses, fits); at >= 0 {
			all = append(all, endpoint{inv.listeners[i].Addresses[at], &inv.listeners[i]})
		}
	}
	return all
}
