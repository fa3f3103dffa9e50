package watched

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// level is how much a workload has to do with Kafka and ZooKeeper, as far as it shows by itself.
type level uint8

const (
	// unrelated may still connect to a server, or be behind an address that a client uses.
	unrelated level = iota
	client
	// recognized runs Kafka's tools, or has findings of its own.
	recognized
	// infrastructure is an operator, a gateway, istiod, the Roles controller, or a component such as Connect.
	infrastructure
	server
)

// service names a Service that need not exist.
type service struct{ namespace, name string }

// summary decides whether the system needs a workload.
type summary struct {
	level  level
	labels *document.Node
	// dials has the Services that its addresses may mean, and bootstraps those of its Kafka and ZooKeeper addresses.
	dials, bootstraps []service
	// configMaps has the version of each that was read, or nil for a missing one.
	configMaps map[service]*watch.Object
}

// reader summarizes workloads. It is not safe for concurrent use.
type reader struct {
	*Snapshot
	review *pipeline.Pipeline
	mutex  sync.Mutex
	read   map[service]*watch.Object
}

func (s *Snapshot) newReader() *reader {
	r := &reader{Snapshot: s}
	r.review = s.pipeline.With(*s.pipeline.Settings(), r)
	return r
}

// ConfigMap notes the lookup. Those of one workload run in parallel.
func (r *reader) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	r.mutex.Lock()
	if r.read == nil {
		r.read = map[service]*watch.Object{}
	}
	r.read[service{strings.Clone(namespace), strings.Clone(name)}] = r.kinds[surroundings.ConfigMapKind].get(namespace, name)
	r.mutex.Unlock()
	return r.Snapshot.ConfigMap(ctx, namespace, name)
}

func (r *reader) isCurrent(s *summary) bool {
	for key, version := range s.configMaps {
		if r.kinds[surroundings.ConfigMapKind].get(key.namespace, key.name) != version {
			return false
		}
	}
	return true
}

func (r *reader) summarize(ctx context.Context, root *document.Node) *summary {
	r.read = nil
	request := pipeline.Request{Root: root, SkipMutators: true}
	c := r.review.Client(ctx, request)
	if c == nil {
		return &summary{}
	}
	s := &summary{labels: reparsed(c.Pod.At("metadata", "labels"))}
	origin := topology.Origin{Namespace: c.Object.Namespace, Pod: c.Pod}
	for _, to := range c.Dials {
		meant := servicesOf(origin, to.Host)
		if s.dials = append(s.dials, meant...); c.UsageOf(to).Protocol != links.OtherProtocol || isUsualPort(to.Port) {
			s.level, s.bootstraps = client, append(s.bootstraps, meant...)
		}
	}
	if len(c.UnresolvedBootstraps()) > 0 {
		s.level = client
	}
	switch {
	case slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role.Serves() }):
		s.level = server
	case slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role != catalogue.Client }), isInfrastructure(c), r.runsController(ctx, c), r.review.Grants(ctx, request) != nil:
		s.level = infrastructure
	default:
		if result, _ := r.review.Review(ctx, request); result.Recognised { // the system reports an error
			s.level = recognized
		}
	}
	s.configMaps = r.read
	return s
}

func (r *reader) runsController(ctx context.Context, c *links.Client) bool {
	_, runs := rolesconfig.FileOf(ctx, r, c.Pod, c.Object.Namespace)
	return runs
}

func isUsualPort(port int) bool { return port == 2181 || 9092 <= port && port <= 9098 }

func isInfrastructure(c *links.Client) bool {
	labels, containers := c.Pod.At("metadata", "labels"), c.Pod.At("spec", "containers").Items()
	isGateway := func(container *document.Node) bool {
		return mesh.IsInjected(container) && (len(containers) == 1 || slices.ContainsFunc(container.Get("args").Items(), func(argument *document.Node) bool {
			return argument.Text() == "router" || argument.Text() == "waypoint"
		}))
	}
	return slices.ContainsFunc(containers, isGateway) || objects.RunsOperator(c.In.Root) || operator.ManagerIn(c.In, "") != nil || operator.ParentOf(c.Pod).Name != "" ||
		len(workload.Commands(c.In.Root, "user_operator_run.sh")) > 0 ||
		slices.Contains([]string{"istiod", "keda-operator", "ztunnel"}, labels.Get("app").Text()) || labels.Get("app.kubernetes.io/name").Text() == clientconfig.ControllerApp
}

func servicesOf(from topology.Origin, host string) (all []service) {
	for _, meant := range from.Meanings(host) {
		all = append(all, service{strings.Clone(meant.Namespace), strings.Clone(meant.Name)})
	}
	return all
}
