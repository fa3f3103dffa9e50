package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// objectRef is a KIND/NAME argument.
type objectRef struct{ kind, name string }

func (n objectRef) String() string { return n.kind + "/" + n.name }

// parseRef parses the KIND/NAME of a workload or of an operator resource that defines one. ok is
// false for anything else.
func parseRef(text string) (n objectRef, ok bool) {
	kind, name, both := strings.Cut(text, "/")
	n = objectRef{app.Kind(kind), name}
	return n, both && name != "" && !strings.Contains(name, "/") && (slices.Contains(workloadKinds, n.kind) || clientKind(n.kind).Name != "")
}

// loadCluster reads the ACL sources, the running brokers and the wanted workloads from the
// Kubernetes cluster.
func loadCluster(ctx context.Context, inv *inventory.Inventory, a *app.App, connection *cluster.ConnectionFlags, wanted ...objectRef) error {
	if len(a.ContextFiles) > 0 {
		return errors.New("--context-file can only be used with manifests, not when reading from the cluster")
	}
	live, config, err := connection.Look(ctx, a)
	if err != nil {
		return err
	}
	p := pipeline.New(config, surroundings.WithSettings(live, config.Mesh))
	inv.UseServices(ctx, live)
	kinds := slices.Clone(objects.Granters)
	for _, one := range wanted {
		if isOperatorClient(one.kind) {
			kinds = append(kinds, operatorClientKinds[one.kind])
		}
	}
	var problems []error
	var resources []pipeline.Request
	for _, kind := range kinds {
		found, err := live.ObjectsOf(ctx, kind)
		problems = append(problems, err)
		for _, object := range found {
			request := pipeline.Request{Root: object.Root, SkipMutators: true}
			problems = append(problems, addObject(ctx, inv, p, request, true))
			if kind == surroundings.StrimziKafka {
				resources = append(resources, request)
			}
		}
	}
	loadRoles(ctx, inv, live, config.Roles.Namespaces)
	pods, err := live.Running(ctx)
	problems = append(problems, err)
	for _, pod := range pods {
		problems = append(problems, addObject(ctx, inv, p, pod, true))
	}
	inv.DropDuplicateListeners()
	inv.Rejection = traceRejection(ctx, func() (*pipeline.Network, error) {
		return p.Network(ctx, slices.Concat(resources, pods), nil, pipeline.Running)
	})
	for _, one := range wanted {
		problems = append(problems, addRunningClient(ctx, inv, p, live, pods, one))
	}
	return errors.Join(problems...)
}

// addRunningClient adds the named pod, or the newest pod of the named workload, as a client.
func addRunningClient(ctx context.Context, inv *inventory.Inventory, p *pipeline.Pipeline, live *audit.Cluster, running []pipeline.Request, wanted objectRef) error {
	if kind := clientKind(wanted.kind); kind.Name != "" {
		return addStrimziClients(ctx, inv, p, live, running, kind, wanted.name)
	}
	if wanted.kind == "pod" {
		all, err := live.ObjectsOf(ctx, surroundings.Kind{Name: "Pod"})
		if err != nil {
			return err
		}
		running = nil
		for _, pod := range all {
			running = append(running, pipeline.Request{Root: pod.Root, SkipMutators: true})
		}
	}
	for _, pod := range running {
		object := workload.OwnerOf(pod.Root)
		if wanted.kind == "pod" {
			object = workload.Identify(pod.Root)
		}
		if !strings.EqualFold(object.Kind, wanted.kind) || object.Name != wanted.name {
			continue
		}
		if client := p.Client(ctx, pod); client != nil {
			client.AsItRuns()
			client.Object = object
			inv.Clients = append(inv.Clients, client)
		}
	}
	return nil
}

// clientKind returns the kind of Strimzi resource with that lowercase name whose pods are Kafka
// clients, or the zero Kind.
func clientKind(name string) surroundings.Kind {
	for _, kind := range strimzi.Kinds {
		if kind != surroundings.StrimziKafka && strings.EqualFold(kind.Name, name) {
			return kind
		}
	}
	return surroundings.Kind{}
}

// addStrimziClients adds the clients that Strimzi runs for the resources with the given kind and
// name.
func addStrimziClients(ctx context.Context, inv *inventory.Inventory, p *pipeline.Pipeline, live *audit.Cluster, running []pipeline.Request, kind surroundings.Kind, name string) error {
	resources, err := live.ObjectsOf(ctx, kind)
	for _, resource := range resources {
		client := p.Client(ctx, pipeline.Request{Root: resource.Root})
		if client == nil || client.Object.Name != name {
			continue
		}
		model := strimzi.Describe(ctx, resource, "", live)
		for _, pod := range running {
			if model.Adopt(surroundings.Object{Root: pod.Root}, pod.Root, workload.Identify(pod.Root).Namespace) != nil {
				client.End = p.Client(ctx, pod).End
				client.AsItRuns()
				client.Object = model.Object
			}
		}
		inv.Clients = append(inv.Clients, client)
	}
	return err
}

// keepWanted drops the clients outside namespace, if it is set. It fails if a wanted workload is then
// missing.
func keepWanted(inv *inventory.Inventory, all []objectRef, namespace string) error {
	inv.Clients = slices.DeleteFunc(inv.Clients, func(client *pipeline.Client) bool { return namespace != "" && client.Object.Namespace != namespace })
	for _, one := range all {
		if !slices.ContainsFunc(inv.Clients, func(client *pipeline.Client) bool {
			return client.Object.Name == one.name && strings.EqualFold(client.Object.Kind, one.kind)
		}) {
			return fmt.Errorf("%s has no running pods", one)
		}
	}
	return nil
}

// loadFromCluster reads the ACLs from the objects in the Kubernetes cluster.
func (r *aclOptions) loadFromCluster(ctx context.Context, wanted ...objectRef) (*inventory.Set, error) {
	all := &inventory.Set{Inventory: &inventory.Inventory{}}
	if err := loadCluster(ctx, all.Inventory, r.App, &r.connection, wanted...); err != nil {
		return nil, fmt.Errorf("%w; to read the ACLs from another source, use --acls or --bootstrap", err)
	}
	if err := errors.Join(r.selected().Choose(all), r.selected().AddRoles(all)); err != nil {
		return nil, err
	}
	switch {
	case all.Undecided != nil:
	case all.Managed:
		if slices.ContainsFunc(all.Inventory.Brokers, func(one *inventory.BrokerConfig) bool {
			return r.MatchesCluster(one.Cluster) && one.UserOperator != nil && one.UserOperator.SparesWildcard != mesh.No
		}) {
			all.Doubts = append(all.Doubts, errors.New("before Strimzi 0.48, the User Operator keeps manually created ACLs of User:* and User:ANONYMOUS; use --live or --bootstrap to include them"))
		}
	case len(all.Objects)+len(all.Bindings) == 0:
		return nil, errors.New("no objects in this cluster define ACLs; pass the output of kafka-acls.sh --list with --acls, or query a broker with --bootstrap")
	default:
		all.Doubts = append(all.Doubts, errors.New("manually created ACLs are not visible in the cluster's objects; use --bootstrap or --acls to include them"))
	}
	return all, cmp.Or(all.Undecided, r.selected().Finish(all))
}

// loadRoles reads the Roles and RoleBindings of the Kubernetes cluster.
func loadRoles(ctx context.Context, inv *inventory.Inventory, live *audit.Cluster, namespaces []string) {
	inv.Roles = inventory.RoleSource{KafkaNamespaces: namespaces, Live: true}
	for _, kind := range []surroundings.Kind{kafkaroles.RoleKind, kafkaroles.BindingKind} {
		objects, err := live.ObjectsOf(ctx, kind)
		for _, object := range objects {
			inv.Roles.Add(nil, object.Root, "")
		}
		if err != nil {
			inv.Roles.Unread = []error{fmt.Errorf("the ACLs that Roles declare are unknown: %w; use --live to read the brokers' ACLs", err)}
		}
		if err != nil || len(inv.Roles.Roles) == 0 {
			return
		}
	}
}
