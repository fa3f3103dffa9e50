package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/cli/aclinput"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/unwatched"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// clusterState reads the Kubernetes cluster into an inventory.
type clusterState struct {
	inv       *inventory.Inventory
	pipeline  *pipeline.Pipeline
	catalogue workload.Recogniser
	live      *audit.Cluster
	// running has the newest pod of each workload.
	running []pipeline.Request
}

// loadCluster reads the ACL sources, the running brokers and the wanted workloads from the
// Kubernetes cluster. A service account stands for the workloads that use it.
func loadCluster(ctx context.Context, inv *inventory.Inventory, a *app.App, connection *cluster.ConnectionFlags, wanted ...objectref.Ref) (*clusterState, error) {
	if len(a.ContextFiles) > 0 {
		return nil, errors.New("--context-file can only be used with manifests, not when reading from the cluster")
	}
	live, config, err := connection.Look(ctx, a)
	if err != nil {
		return nil, err
	}
	p := pipeline.New(config, surroundings.WithSettings(live, config.Mesh))
	inv.UseServices(ctx, live)
	kinds := slices.Clone(objects.Granters)
	for _, one := range wanted {
		if isOperatorClient(one) && !slices.Contains(kinds, operatorClientKinds[one.Kind]) {
			kinds = append(kinds, operatorClientKinds[one.Kind])
		}
	}
	var problems []error
	var resources []pipeline.Request
	for _, kind := range kinds {
		found, err := live.ObjectsOf(ctx, kind)
		problems = append(problems, err)
		for _, object := range found {
			request := pipeline.Request{Root: object.Root, SkipMutators: true}
			problems = append(problems, aclinput.AddObject(ctx, inv, p, request, true))
			if kind == surroundings.StrimziKafka {
				resources = append(resources, request)
			}
		}
	}
	loadRoles(ctx, inv, live, config.Roles.Namespaces)
	pods, err := live.Running(ctx)
	problems = append(problems, err)
	for _, pod := range pods {
		problems = append(problems, aclinput.AddObject(ctx, inv, p, pod, true))
		inv.NoteController(ctx, pod.Root, workload.Identify(pod.Root).Namespace)
	}
	if err := noteLimits(ctx, inv, connection); err != nil {
		return nil, err
	}
	if inv.Limited != nil && err == nil {
		problems = slices.DeleteFunc(problems, apierrors.IsForbidden)
	}
	inv.DropDuplicateListeners()
	inv.Rejection = aclinput.TraceRejection(ctx, func() (*graph.Network, error) {
		return graph.New(ctx, p, slices.Concat(resources, pods), nil, graph.Running)
	})
	state := &clusterState{inv, p, workload.By(config.Catalogue()), live, pods}
	inv.Workloads = sync.OnceValues(func() ([]*links.Client, surroundings.Surroundings) {
		return state.workloads(ctx, surroundings.WithTrustDomain(surroundings.WithSettings(live, config.Mesh), config.Identity.TrustDomain))
	})
	return state, errors.Join(append(problems, state.addClients(ctx, wanted))...)
}

// workloads implements Inventory.Workloads. It reads the policies and all clients only if a pod has a REST API.
func (s *clusterState) workloads(ctx context.Context, state surroundings.Surroundings) (all []*links.Client, _ surroundings.Surroundings) {
	if !slices.ContainsFunc(s.running, func(pod pipeline.Request) bool {
		return restserver.RunsIn(s.catalogue.Recognise(ctx, pod.Root, "", state))
	}) {
		return nil, state
	}
	for _, pod := range s.running {
		if client := s.clientOf(ctx, pod, workload.OwnerOf(pod.Root)); client != nil {
			all = append(all, client)
		}
	}
	return all, unwatched.WithPolicies(ctx, state, s.live.ObjectsOf)
}

// addClients adds the wanted pods, and the newest pod of each wanted workload, as clients.
func (s *clusterState) addClients(ctx context.Context, wanted []objectref.Ref) error {
	wants := func(object verdict.Object) bool {
		return slices.ContainsFunc(wanted, func(one objectref.Ref) bool { return one.Matches(object) })
	}
	for _, pod := range s.running {
		owner := workload.OwnerOf(pod.Root)
		if wants(owner) || wants(objectref.AccountOf("ns/"+owner.Namespace+"/sa/"+topology.ServiceAccount(pod.Root))) {
			s.addPod(ctx, pod, owner)
		}
	}
	var problems []error
	for _, one := range wanted {
		// A namespace without pods is only known from a lookup.
		other, _ := one.AsNamespace()
		for _, name := range []string{one.Namespace, other.Namespace} {
			if _, known := s.live.Namespace(ctx, name); known == surroundings.Found {
				s.inv.See(verdict.Object{}, name)
			}
		}
	}
	if named := slices.DeleteFunc(slices.Clone(wanted), func(one objectref.Ref) bool { return one.Kind != "pod" }); len(named) > 0 {
		all, err := s.live.ObjectsOf(ctx, surroundings.Kind{Name: "Pod"})
		problems = append(problems, err)
		for _, pod := range all {
			name := workload.Identify(pod.Root)
			if slices.ContainsFunc(named, func(one objectref.Ref) bool { return one.Matches(name) }) && !hasClient(s.inv, objectref.To(name)) {
				s.addPod(ctx, pipeline.Request{Root: pod.Root, SkipMutators: true}, name)
			}
		}
	}
	for _, kind := range operator.Kinds {
		if !slices.Contains(operator.Clusters, kind) && slices.ContainsFunc(wanted, func(one objectref.Ref) bool { return strings.EqualFold(one.Kind, kind.Name) }) {
			problems = append(problems, s.addStrimziClients(ctx, kind, wants))
		}
	}
	return errors.Join(problems...)
}

func (s *clusterState) addPod(ctx context.Context, pod pipeline.Request, name verdict.Object) {
	if client := s.clientOf(ctx, pod, name); client != nil {
		s.inv.Clients = append(s.inv.Clients, client)
	}
}

func (s *clusterState) clientOf(ctx context.Context, pod pipeline.Request, name verdict.Object) *links.Client {
	client := s.pipeline.Client(ctx, pod)
	if client != nil {
		client.AsItRuns()
		client.Object = name
	}
	return client
}

// addStrimziClients adds the clients that Strimzi runs for the wanted resources of a kind.
func (s *clusterState) addStrimziClients(ctx context.Context, kind surroundings.Kind, wants func(verdict.Object) bool) error {
	resources, err := s.live.ObjectsOf(ctx, kind)
	for _, resource := range resources {
		client := s.pipeline.Client(ctx, pipeline.Request{Root: resource.Root})
		if client == nil || !wants(workload.Identify(resource.Root)) {
			continue
		}
		model := operator.Describe(ctx, resource, "", s.live)
		for _, pod := range s.running {
			if model.Adopt(surroundings.Object{Root: pod.Root}, pod.Root, workload.Identify(pod.Root).Namespace) != nil {
				client.End = s.pipeline.Client(ctx, pod).End
				client.AsItRuns()
				client.Object = model.Common().Object
			}
		}
		s.inv.Clients = append(s.inv.Clients, client)
	}
	return err
}

// templateKinds are the built-in workloads, which may have no pods at the moment.
var templateKinds = []surroundings.Kind{
	{Group: "apps", Name: "Deployment"}, {Group: "apps", Name: "StatefulSet"}, {Group: "apps", Name: "DaemonSet"}, {Group: "apps", Name: "ReplicaSet"},
	{Group: "batch", Name: "Job"}, {Group: "batch", Name: "CronJob"},
}

// addTemplates adds the wanted workloads that have no running pods.
func (s *clusterState) addTemplates(ctx context.Context, wanted []objectref.Ref) error {
	for _, one := range wanted {
		at := slices.IndexFunc(templateKinds, func(kind surroundings.Kind) bool { return strings.EqualFold(kind.Name, one.Kind) })
		if at < 0 || one.Namespace != "" && hasClient(s.inv, one) {
			continue
		}
		all, err := s.live.ObjectsOf(ctx, templateKinds[at])
		if err != nil {
			return err
		}
		for _, object := range all {
			if name := workload.Identify(object.Root); !one.Matches(name) || hasClient(s.inv, objectref.To(name)) {
				continue
			}
			if client := s.pipeline.Client(ctx, pipeline.Request{Root: object.Root}); client != nil {
				s.inv.Clients = append(s.inv.Clients, client)
			}
		}
	}
	return nil
}

// loadFromCluster reads the ACLs from the objects in the Kubernetes cluster.
func (r *aclOptions) loadFromCluster(ctx context.Context, wanted ...objectref.Ref) (*inventory.Set, error) {
	all := &inventory.Set{Inventory: &inventory.Inventory{}}
	if _, err := loadCluster(ctx, all.Inventory, r.App, &r.connection, wanted...); err != nil {
		return nil, fmt.Errorf("%w; to read the ACLs from another source, use -f or --bootstrap", err)
	}
	return all, r.finishCluster(all)
}

// finishCluster chooses the Kafka cluster among the objects of loadCluster, and adds its ACLs.
func (r *aclOptions) finishCluster(all *inventory.Set) error {
	if r.inspect != nil {
		r.inspect(all.Inventory, r.connection.Cluster.Namespace())
	}
	if err := r.choose(all); err != nil {
		return err
	}
	switch {
	case all.Undecided != nil, all.Hidden != nil:
	case all.Managed:
		if slices.ContainsFunc(all.Inventory.Brokers, func(one *inventory.BrokerConfig) bool {
			return r.MatchesCluster(one.Cluster) && one.UserOperator != nil && one.UserOperator.SparesWildcard != mesh.No
		}) {
			all.Doubts = append(all.Doubts, errors.New("before Strimzi 0.48, the User Operator keeps manually created ACLs of User:* and User:ANONYMOUS; use --live or --bootstrap to include them"))
		}
	case len(all.Objects)+len(all.Bindings) == 0 && !r.selected().UsesRoles(all):
		return errors.New("no objects in this cluster define ACLs; pass the output of kafka-acls.sh --list with -f, or query a broker with --bootstrap")
	default:
		all.Doubts = append(all.Doubts, errors.New("manually created ACLs are not visible in the cluster's objects; use --bootstrap or --acls to include them"))
	}
	return cmp.Or(all.Undecided, r.selected().Finish(all))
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
			inv.Roles.Unread = rolesUnread(err)
		}
		if err != nil || len(inv.Roles.Roles) == 0 {
			return
		}
	}
}

func rolesUnread(err error) []error {
	return []error{fmt.Errorf("the ACLs that Roles declare are unknown: %w; use --live to read the brokers' ACLs", err)}
}
