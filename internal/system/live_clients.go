package system

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/unwatched"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// runningWorkloads implements inventory.Lookups.Workloads. It reads the policies and all clients only if a pod
// has a REST API.
func (s *System) runningWorkloads(ctx context.Context) (all []*links.Client, _ surroundings.Surroundings) {
	pods := s.runningPods()
	if !slices.ContainsFunc(pods, func(pod *document.Node) bool { return restserver.RunsIn(s.Pipeline.Recognize(ctx, pod, "")) }) {
		return nil, s.Pipeline.State()
	}
	for _, pod := range pods {
		all = append(all, s.runningClient(ctx, pod, workload.OwnerOf(pod))...)
	}
	return all, unwatched.WithPolicies(ctx, s.Pipeline.State(), s.live.List)
}

var podKind = surroundings.Kind{Name: "Pod"}

func (s *System) runningPods() (all []*document.Node) {
	for i := range s.Objects {
		if root := s.Objects[i].Root; surroundings.KindOf(root) == podKind {
			all = append(all, root)
		}
	}
	return all
}

// runningClient returns a pod as a client with that name, unless it is malformed.
func (s *System) runningClient(ctx context.Context, pod *document.Node, name verdict.Object) []*links.Client {
	client := s.Pipeline.Client(ctx, pipeline.Request{Root: pod, SkipMutators: true})
	if client == nil {
		return nil
	}
	client.AsItRuns()
	client.Object = name
	return []*links.Client{client}
}

// templateKinds are the built-in workloads, which may have no pods at the moment.
var templateKinds = []surroundings.Kind{
	{Group: "apps", Name: "Deployment"}, {Group: "apps", Name: "StatefulSet"}, {Group: "apps", Name: "DaemonSet"}, {Group: "apps", Name: "ReplicaSet"},
	{Group: "batch", Name: "Job"}, {Group: "batch", Name: "CronJob"},
}

// addWanted adds the wanted clients to the inventory, and returns the lists that failed.
func (s *System) addWanted(ctx context.Context) (unread []error) {
	inv, wanted := s.inventory, s.live.wanted
	for _, pod := range s.runningPods() {
		owner := workload.OwnerOf(pod)
		if selects(wanted.Running, owner) || selects(wanted.Running, objectref.AccountOf("ns/"+owner.Namespace+"/sa/"+topology.ServiceAccount(pod))) {
			inv.Clients = append(inv.Clients, s.runningClient(ctx, pod, owner)...)
		}
	}
	for _, one := range wanted.Running {
		// A namespace without pods is only known from a lookup.
		other, _ := one.AsNamespace()
		for _, name := range []string{one.Namespace, other.Namespace} {
			if _, known := inv.State.Namespace(ctx, name); known == surroundings.Found {
				inv.See(verdict.Object{Namespace: name})
			}
		}
	}
	// add lists a kind if a reference has it, and adds the clients of the objects that are still missing.
	add := func(references []objectref.Ref, kind surroundings.Kind, clientsOf func(surroundings.Object) []*links.Client) {
		references = slices.DeleteFunc(slices.Clone(references), func(one objectref.Ref) bool {
			return !strings.EqualFold(one.Kind, kind.Name) || one.Namespace != "" && inv.HasClient(one)
		})
		if len(references) == 0 {
			return
		}
		all, err := s.live.List(ctx, kind)
		if err != nil {
			unread = append(unread, err)
		}
		for _, object := range all {
			if name := workload.Identify(object.Root); selects(references, name) && !inv.HasClient(objectref.To(name)) {
				inv.Clients = append(inv.Clients, clientsOf(object)...)
			}
		}
	}
	add(wanted.Running, podKind, func(pod surroundings.Object) []*links.Client {
		return s.runningClient(ctx, pod.Root, workload.Identify(pod.Root))
	})
	described := func(object surroundings.Object) []*links.Client { return s.describedClient(ctx, object) }
	for _, kind := range slices.DeleteFunc(slices.Clone(operator.Kinds), func(kind surroundings.Kind) bool { return slices.Contains(operator.Clusters, kind) }) {
		add(wanted.Running, kind, described)
	}
	for _, kind := range templateKinds {
		add(wanted.Templates, kind, described)
	}
	return unread
}

func selects(references []objectref.Ref, object verdict.Object) bool {
	return slices.ContainsFunc(references, func(one objectref.Ref) bool { return one.Matches(object) })
}

// describedClient returns the client of a workload or an operator's resource, if it has one. A running pod of
// the resource shows how it is in the mesh.
func (s *System) describedClient(ctx context.Context, object surroundings.Object) []*links.Client {
	client := s.Pipeline.Client(ctx, pipeline.Request{Root: object.Root})
	if client == nil {
		return nil
	}
	if model := operator.Describe(ctx, object, "", s.Pipeline.State()); model != nil {
		for _, pod := range s.runningPods() {
			if model.Adopt(surroundings.Object{Root: pod}, pod, workload.Identify(pod).Namespace) == nil {
				continue
			}
			for _, running := range s.runningClient(ctx, pod, model.Common().Object) {
				client.End = running.End
			}
		}
	}
	return []*links.Client{client}
}
