package watched

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/surroundings"
)

// route is where a Service or a VirtualService sends TCP connections.
type route struct {
	// selector is a Service with nothing else, or zero if it has none.
	selector surroundings.Object
	// from holds the names that it answers to, and to those that it forwards to.
	from, to []service
}

func routeOf(root *document.Node, namespace string) *route {
	r, origin, spec := &route{}, topology.Origin{Namespace: namespace}, root.Get("spec")
	if surroundings.KindOf(root) == surroundings.Service {
		r.from = []service{{namespace, strings.Clone(root.At("metadata", "name").Text())}}
		if name := topology.ExternalName(surroundings.Object{Root: root}); name != "" {
			r.to = servicesOf(origin, name)
		} else if selector := spec.Get("selector"); selector != nil {
			r.selector.Root = reparsed(document.View(document.View(selector).WithKey("spec")))
		}
		return r
	}
	for _, rule := range slices.Concat(spec.Get("tcp").Items(), spec.Get("tls").Items()) {
		for _, destination := range rule.Get("route").Items() {
			r.to = append(r.to, servicesOf(origin, destination.At("destination", "host").Text())...)
		}
	}
	for _, host := range spec.Get("hosts").Items() {
		r.from = append(r.from, servicesOf(origin, host.Text())...)
	}
	return r
}

// selection is the workloads that the system needs. It errs on the side of keeping one.
type selection struct {
	kept []*unit
	// serving has the names that may lead to a server or its infrastructure, and dialed those that may be used for Kafka or ZooKeeper.
	serving, dialed map[service]bool
	// levels has the highest in each namespace with a workload that is kept.
	levels map[string]level
}

func (s *Snapshot) selectUnits() *selection {
	sel := &selection{serving: map[service]bool{}, dialed: map[service]bool{}, levels: map[string]level{}}
	var forwarding []*route
	for name, n := range s.namespaces {
		for _, u := range n.units {
			if u.level > unrelated {
				sel.levels[name] = max(sel.levels[name], u.level)
			}
			mark(sel.dialed, u.bootstraps)
		}
		forwarding = append(forwarding, sel.addServing(n, sel.levels[name])...)
	}
	// Two rounds follow a route to an alias.
	for _, r := range slices.Repeat(forwarding, 2) {
		if hasAny(sel.serving, r.to) {
			mark(sel.serving, r.from)
		}
		if hasAny(sel.dialed, r.from) {
			mark(sel.dialed, r.to)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.namespaces)) {
		n := s.namespaces[name]
		backends := sel.dialedIn(n)
		for _, u := range n.units {
			if sel.needs(u.summary, backends) {
				sel.kept, sel.levels[name] = append(sel.kept, u), max(sel.levels[name], client)
			}
		}
	}
	return sel
}

// addServing marks the Services of a namespace's servers, and returns the routes that forward.
func (sel *selection) addServing(n *namespaceState, highest level) (forwarding []*route) {
	var units []*unit
	if highest >= infrastructure {
		units = slices.DeleteFunc(slices.Clone(n.units), func(u *unit) bool { return u.level < infrastructure })
	}
	for _, r := range n.routes {
		if len(r.to) > 0 {
			forwarding = append(forwarding, r)
		} else if slices.ContainsFunc(units, func(u *unit) bool { return r.selects(u.summary) }) {
			mark(sel.serving, r.from)
		}
	}
	return forwarding
}

// selects ignores the labels that only some pods of a workload have.
func (r *route) selects(s *summary) bool {
	return r.selector.Root != nil && !slices.ContainsFunc(r.selector.Root.At("spec", "selector").Entries(), func(label *document.Node) bool {
		return !system.IsOwnLabel(label.Key) && s.labels.Get(label.Key).Text() != label.Text()
	})
}

// dialedIn returns the Services of a namespace, which may be nil, that clients use.
func (sel *selection) dialedIn(n *namespaceState) (all []*route) {
	if n == nil {
		return nil
	}
	for _, r := range n.routes {
		if r.selector.Root != nil && hasAny(sel.dialed, r.from) {
			all = append(all, r)
		}
	}
	return all
}

func (sel *selection) needs(s *summary, backends []*route) bool {
	return s.level > unrelated || hasAny(sel.serving, s.dials) || slices.ContainsFunc(backends, func(r *route) bool { return r.selects(s) })
}

func mark(set map[service]bool, names []service) {
	for _, name := range names {
		set[name] = true
	}
}

func hasAny(set map[service]bool, names []service) bool {
	return slices.ContainsFunc(names, func(name service) bool { return set[name] })
}
