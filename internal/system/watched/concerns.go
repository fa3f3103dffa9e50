package watched

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Concerns reports whether an object, or a change to it, may make a difference to Kafka or ZooKeeper.
func (s *Snapshot) Concerns(ctx context.Context, root *document.Node) bool {
	kind, name := surroundings.KindOf(root), workload.Identify(root)
	own := service{name.Namespace, name.Name}
	switch {
	case IsWorkload(kind):
		return s.needs(s.newReader().summarize(ctx, root), s.dialedIn(s.namespaces[name.Namespace]))
	case kind == kafkaroles.RoleKind, kind == kafkaroles.ClusterRoleKind:
		return kafkaroles.ReadRole(nil, root, "") != nil || s.guards(name.Namespace)
	case kind == kafkaroles.BindingKind:
		role := s.kinds[kafkaroles.RoleKind].get(name.Namespace, root.At("roleRef", "name").Text())
		return role != nil && role.MentionsSluice || s.guards(name.Namespace)
	case kind == surroundings.Service:
		r := routeOf(root, name.Namespace)
		return s.dialed[own] || s.serving[own] || hasAny(s.serving, r.to) || name.Namespace == s.istiod() ||
			slices.ContainsFunc(s.kept, func(u *unit) bool {
				return u.owner.Namespace == name.Namespace && u.level >= recognized && r.selects(u.summary)
			})
	case kind == surroundings.DestinationRule:
		return s.mayMeanKafka(name.Namespace, root.At("spec", "host"))
	case kind == surroundings.VirtualService:
		spec := root.Get("spec")
		return spec.Get("tcp") != nil || spec.Get("tls") != nil ||
			slices.ContainsFunc(spec.Get("hosts").Items(), func(host *document.Node) bool { return s.mayMeanKafka(name.Namespace, host) })
	case slices.Contains(localKinds, kind):
		return s.levels[name.Namespace] > unrelated || name.Namespace == s.istiod() || name.Namespace == s.Mesh(ctx).RootNamespace || s.hasResources(name.Namespace)
	default:
		return true
	}
}

// localKinds only apply in their own namespace, unless that is the mesh's root.
var localKinds = []surroundings.Kind{
	surroundings.AuthorizationPolicy, surroundings.PeerAuthentication, surroundings.Sidecar, surroundings.ProxyConfig, surroundings.NetworkPolicy,
	surroundings.CiliumPolicy, surroundings.CalicoPolicy, surroundings.CalicoCRDPolicy, surroundings.WasmPlugin, surroundings.TrafficExtension,
	surroundings.LimitRange, surroundings.PodDisruptionBudget, surroundings.Certificate,
}

func (s *Snapshot) hasResources(namespace string) bool {
	return slices.ContainsFunc(reviewed.Resources, func(kind surroundings.Kind) bool {
		return kind.Group != kafkaroles.RoleKind.Group && len(s.kinds[kind].in(namespace)) > 0
	})
}

// mayMeanKafka is false for the name of a Service that exists, and is neither a server's nor used for one.
func (s *Snapshot) mayMeanKafka(namespace string, host *document.Node) bool {
	meant := servicesOf(topology.Origin{Namespace: namespace}, host.Text())
	return hasAny(s.serving, meant) || hasAny(s.dialed, meant) ||
		!slices.ContainsFunc(meant, func(one service) bool { return s.kinds[surroundings.Service].get(one.namespace, one.name) != nil })
}
