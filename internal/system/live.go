package system

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/network/unwatched"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Live is a Kubernetes cluster. A command lists only the part that it needs, so that it works with fewer
// permissions.
type Live struct {
	Settings settings.Settings
	// State has the watched kinds, and List reads the others.
	State surroundings.Surroundings
	List  unwatched.Lister
	// Pods has one pod for each workload, or for each variant of one.
	Pods []pipeline.Request
}

// resourceKinds are the resources that describe clients, servers and users.
var resourceKinds = slices.Concat([]surroundings.Kind{
	surroundings.StrimziKafka, surroundings.KoperatorCluster, surroundings.StrimziUser, surroundings.ScaledObject, surroundings.ScaledJob,
	surroundings.StrimziConnect, surroundings.StrimziMirrorMaker, surroundings.StrimziBridge,
}, operator.Connectors, []surroundings.Kind{{Group: "dapr.io", Name: "Component"}})

// source returns the pods and some other objects in a state.
func (l *Live) source(state surroundings.Surroundings, objects []surroundings.Object) Source {
	source := Source{Pipeline: pipeline.New(l.Settings, surroundings.WithSettings(state, l.Settings.Mesh)), Objects: slices.Clone(l.Pods), Extent: graph.Running}
	for _, object := range objects {
		source.Objects = append(source.Objects, pipeline.Request{Root: object.Root, SkipMutators: true})
	}
	return source
}

// OnlyPods lists nothing else.
func (l *Live) OnlyPods() Source { return l.source(l.State, nil) }

// Connections lists what decides connections. A kind that cannot be listed is a gap in the state. unlisted
// says which pods are missing.
func (l *Live) Connections(ctx context.Context, unlisted ...string) Source {
	stateKinds := append(slices.Clip(surroundings.ConnectionKinds), surroundings.StrimziNodePool)
	lists := unwatched.Read(ctx, l.List, slices.Concat(stateKinds, resourceKinds)...)
	source := l.source(lists.Over(l.State, stateKinds...), append(lists.Of(surroundings.ServiceEntry, surroundings.VirtualService), lists.Of(resourceKinds...)...))
	source.unlisted = unlisted
	for _, kind := range resourceKinds {
		if gap, ok := lists.Gaps[kind]; ok && kind != surroundings.StrimziUser {
			source.unlisted = append(source.unlisted, gap.Message)
		}
	}
	return source
}

// Wanted names the clients that a question is about. A service account stands for the workloads that use it.
type Wanted struct {
	// Running are read from their pods, and Templates from the workload if it has none.
	Running, Templates []objectref.Ref
}

// liveACLs is the part of a Source that only Live.ACLs sets.
type liveACLs struct {
	*Live
	wanted      Wanted
	rolesUnread error
	limits      *inventory.Limits
}

// StatusReader returns what the Roles controller has reported to a namespace.
type StatusReader func(ctx context.Context, namespace string) (*teamstatus.Status, error)

// ACLs lists the ACL sources. If a list is forbidden outside the user's namespace, its status stands in for it.
func (l *Live) ACLs(ctx context.Context, wanted Wanted, status StatusReader) (Source, error) {
	kinds := slices.Clone(objects.Granters)
	for _, one := range wanted.Running {
		if kind, ok := inventory.OperatorClientKinds[one.Kind]; ok && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	var all []surroundings.Object
	var unread []error
	for _, kind := range kinds {
		found, err := l.List(ctx, kind)
		if all = append(all, found...); err != nil {
			unread = append(unread, err)
		}
	}
	acls := &liveACLs{Live: l, wanted: wanted}
	source := l.source(l.State, slices.Concat(all, acls.listRoles(ctx), l.stoppedController(ctx)))
	source.Objects = slices.Concat(source.Objects[len(l.Pods):], l.Pods) // a resource names its brokers before their pods do
	err := acls.noteLimits(ctx, status)
	if acls.limits != nil {
		unread = slices.DeleteFunc(unread, apierrors.IsForbidden)
	}
	source.Unread, source.live = unread, acls
	return source, err
}

// stoppedController returns the Deployment of the Roles controller if it is scaled to 0, so that no pod shows it.
func (l *Live) stoppedController(ctx context.Context) []surroundings.Object {
	if l.Settings.Roles.Controller == "" || len(fallback.Of(ctx).Forbidden()) > 0 || slices.ContainsFunc(l.Pods, func(pod pipeline.Request) bool {
		return pod.Root.At("metadata", "labels", "app.kubernetes.io/name").Text() == clientconfig.ControllerApp
	}) {
		return nil
	}
	all, _ := l.List(ctx, templateKinds[0]) // without it, the answer assumes a controller
	return slices.DeleteFunc(all, func(object surroundings.Object) bool {
		name := workload.Identify(object.Root)
		replicas, _ := object.Root.At("spec", "replicas").Int()
		return name.Namespace+"/"+name.Name != l.Settings.Roles.Controller || replicas > 0
	})
}

// listRoles returns the Roles that concern Kafka and, if there are any, all RoleBindings.
func (l *liveACLs) listRoles(ctx context.Context) []surroundings.Object {
	var roles, bindings []surroundings.Object
	roles, l.rolesUnread = l.List(ctx, kafkaroles.RoleKind)
	if roles = slices.DeleteFunc(roles, func(role surroundings.Object) bool { return kafkaroles.ReadRole(nil, role.Root, "") == nil }); len(roles) > 0 {
		bindings, l.rolesUnread = l.List(ctx, kafkaroles.BindingKind)
	}
	return append(roles, bindings...)
}

// noteLimits adds the status of the user's namespace if a list was forbidden in the others.
func (l *liveACLs) noteLimits(ctx context.Context, read StatusReader) error {
	limits := fallback.Of(ctx)
	var missing []string
	partial := false
	for _, kind := range slices.Concat([]surroundings.Kind{{Name: "Pod"}, kafkaroles.RoleKind, kafkaroles.BindingKind}, objects.Granters) {
		name, _, _ := strings.Cut(kind.Resource(), ".")
		if !slices.Contains(limits.Forbidden(), kind.Resource()) {
			continue
		}
		missing = append(missing, name)
		if err := limits.Missed(kind.Resource(), ""); err != nil && kind.Group == kafkaroles.RoleKind.Group && !partial {
			l.rolesUnread = err
		} else if err != nil {
			partial = true
		}
	}
	if len(missing) == 0 {
		return nil
	}
	// These are only read once the others are found.
	for first, next := range map[string]string{"roles": "rolebindings", "pods": "services"} {
		if slices.Contains(missing, first) {
			missing = append(missing, next)
		}
	}
	namespace := limits.Namespaces()[0]
	status, err := read(ctx, namespace)
	if apierrors.IsForbidden(err) {
		status = &teamstatus.Status{}
	} else if err != nil {
		return err
	}
	if partial || len(status.Clusters) > 0 {
		slices.Sort(missing)
		l.limits = &inventory.Limits{Namespace: namespace, Status: status, Missing: "ask for permission to list " + strings.Join(slices.Compact(missing), ", ") + " in all namespaces"}
	}
	return nil
}
