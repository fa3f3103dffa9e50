package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Source is what a System is loaded from.
type Source struct {
	// Pipeline has the settings, the rules and the cluster state, which includes the policies.
	Pipeline *pipeline.Pipeline
	// Objects are under review, and Context holds those of the context files.
	Objects, Context []pipeline.Request
	Extent           graph.Extent
	// Unread lists the inputs and kinds that could not be read.
	Unread []error

	// unlisted is as in graph.Network, and live is nil unless ACLs are read from a cluster.
	unlisted []string
	live     *liveACLs
}

// System is the Kafka clusters, their clients and the policies between them. It computes each part on first
// use, and is not safe for concurrent use.
type System struct {
	Source
	// recorder is the state of tracked, which fills the memos.
	recorder *memo.Recorder
	tracked  *pipeline.Pipeline
	pods     *graph.Memo
	acls     *inventory.Memo
	reviews  *memo.Table[review]
	// origin is the system that this one was derived from until the graph is built, by a change of these scopes.
	origin  *System
	changed []memo.Scope
	applied []pipeline.Request
	deleted []verdict.Object
	// restarts is true if pods restart, and regroups if objects differ in other scopes than changed.
	restarts, regroups bool

	network   *graph.Network
	failure   error
	inventory *inventory.Inventory
	findings  *review
}

// Load returns the system of a source.
func Load(source Source) *System { return (&System{}).derive(source, nil) }

// derive returns the system of a source that differs from that of s in some scopes.
func (s *System) derive(source Source, changed []memo.Scope) *System {
	recorder := &memo.Recorder{Surroundings: source.Pipeline.State()}
	return &System{
		Source: source, recorder: recorder, tracked: source.Pipeline.With(*source.Pipeline.Settings(), recorder), changed: changed,
		pods: s.pods.Derive(recorder, changed), acls: s.acls.Derive(recorder, changed), reviews: s.reviews.Derive(recorder, changed),
	}
}

// Network returns the graph of clients and servers.
func (s *System) Network(ctx context.Context) (*graph.Network, error) {
	if s.network != nil || s.failure != nil {
		return s.network, s.failure
	}
	var before *graph.Network
	if s.origin != nil {
		before, _ = s.origin.Network(ctx) // without it, nothing is reused
		s.origin = nil
	}
	if before != nil && !s.restarts && !s.regroups && s.pods.Intact() {
		s.network = before.WithPolicies(ctx, s.tracked, s.applied, s.changed)
	}
	if s.network == nil {
		if s.network, s.failure = graph.New(ctx, s.tracked, s.traced(s.Objects), s.traced(s.Context), s.Extent, s.pods); s.failure != nil {
			return nil, s.failure
		}
		s.network.Unlisted = append(s.network.Unlisted, s.unlisted...)
	}
	if before != nil && s.restarts {
		s.network.MovesFrom(before, "")
	} else if before != nil {
		s.network.DerivesFrom(ctx, before, s.changed)
	}
	return s.network, nil
}

// traced returns objects as the graph takes them.
func (s *System) traced(objects []pipeline.Request) []pipeline.Request {
	all := make([]pipeline.Request, 0, len(objects))
	for _, object := range objects {
		// Admission cannot fix the connections that are blocked in part of a mesh.
		object.SkipMutators = object.SkipMutators || s.Extent == graph.Part
		switch kind := surroundings.KindOf(object.Root); {
		case s.Extent != graph.Running:
		case kind == surroundings.Job && object.SkipMutators, kind.Group == kafkaroles.RoleKind.Group: // a listed Job's pods stand for it
			continue
		}
		all = append(all, object)
	}
	return all
}

// Inventory returns the Kafka clusters with their clients and ACL sources.
func (s *System) Inventory(ctx context.Context) *inventory.Inventory {
	if s.inventory != nil {
		return s.inventory
	}
	state := s.Pipeline.State()
	in := &inventory.Input{Pipeline: s.tracked, Known: s.acls, Objects: s.Objects, Context: s.Context, Live: s.Extent == graph.Running, Lookups: inventory.Lookups{
		State: state,
		Resolve: func(from topology.Origin, host string) topology.Resolution {
			return topology.Resolve(ctx, state, from, host)
		},
		Connect: func(from verdict.Object, to links.Address) []*links.Connection { return s.connect(ctx, from, to) },
		Workloads: func() ([]*links.Client, surroundings.Surroundings) {
			return slices.Concat(s.inventory.Clients, s.inventory.Others), state
		},
	}}
	if s.live != nil {
		in.RolesUnread, in.Limits = s.live.rolesUnread, s.live.limits
		in.Lookups.Workloads = sync.OnceValues(func() ([]*links.Client, surroundings.Surroundings) { return s.runningWorkloads(ctx) })
	}
	s.inventory = inventory.Read(ctx, in)
	if s.inventory.Unread = slices.Concat(s.Unread, s.inventory.Unread); s.live != nil {
		s.inventory.Unread = append(s.inventory.Unread, s.addWanted(ctx)...)
	}
	return s.inventory
}

// connect implements inventory.Lookups.Connect. It ignores errors, which reading the inventory finds too.
func (s *System) connect(ctx context.Context, from verdict.Object, to links.Address) (all []*links.Connection) {
	network, err := s.Network(ctx)
	if err != nil {
		return nil
	}
	for _, member := range network.Members {
		if member.Object != from {
			continue
		}
		if c, err := network.Connect(ctx, member, to.Host, to.Port); err == nil {
			all = append(all, c.Connection)
		}
	}
	return all
}

// RESTRoles returns what the Roles, including those of the context, allow on a Connect cluster or a registry.
// cluster is the value of --cluster. The result is safe for concurrent use while the system is not used.
func (s *System) RESTRoles(ctx context.Context, cluster string) restserver.Resolver {
	read := sync.OnceValues(func() (*inventory.Inventory, error) {
		inv := *s.Inventory(ctx)
		err := errors.Join(errors.Join(inv.Unread...), inv.Roles.Conflict())
		inv.Roles.Objects = inv.Roles.WithContext()
		return &inv, err
	})
	var inUse sync.Mutex
	return func(server *restserver.Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error) {
		inUse.Lock()
		defer inUse.Unlock()
		inv, err := read()
		if err != nil {
			return nil, fmt.Errorf("some Roles may be missing: %w", err)
		}
		return inventory.RolesOn(inv, cluster, server, api, stored)
	}
}

// nameOf identifies an object, with its default namespace.
func nameOf(request *pipeline.Request) verdict.Object {
	name := workload.Identify(request.Root)
	name.Namespace = cmp.Or(name.Namespace, request.Namespace)
	return name
}
