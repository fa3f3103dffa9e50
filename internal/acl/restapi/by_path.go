package restapi

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// This file compiles the format of Sluice 0.3, whose rules list the paths of each account. The controller
// cannot replace an EnvoyFilter, so it keeps a stored policy in this format. Any change here would resize
// those policies, or change what they allow.

// routes returns those of the API, with its base paths.
func (a *API) routes() []route {
	all := slices.Clone(routes[a.Resource()])
	for i := 0; i < len(all) && len(a.BasePaths) > 0; i++ {
		var paths []string
		for _, base := range a.BasePaths {
			for _, path := range all[i].paths {
				paths = append(paths, base+path)
			}
		}
		all[i].paths = paths
	}
	return all
}

type byPath struct {
	*API
	grants *Grants
	routes []route
	// listed holds the paths of all routes, by method.
	listed map[string][]string
}

func newByPath(a *API, grants *Grants) *byPath {
	c := &byPath{a, grants, a.routes(), map[string][]string{}}
	for _, r := range c.routes {
		c.listed[r.method] = append(c.listed[r.method], r.paths...)
	}
	return c
}

func (c *byPath) own(principal string) []Rule {
	if denied := c.denied(principal); len(denied) > 0 { // a rule without operations would match every request
		return []Rule{c.rule(source{}, denied...)}
	}
	return nil
}

func (c *byPath) shared(clients source) []Rule {
	methods := slices.Sorted(maps.Keys(c.listed))
	operations := []operation{{NotMethods: methods}}
	for _, method := range methods {
		operations = append(operations, operation{Methods: []string{method}, NotPaths: c.listed[method]})
	}
	marked := func(key, value string, except []string) Rule {
		r := c.rule(clients, operation{NotPaths: sorted(except)})
		r.When = []condition{{Key: key, Values: []string{value}}}
		return r
	}
	if c.Resource() == Connector {
		return []Rule{c.rule(clients, operations...), marked(pathKey, "*", nil)}
	}
	var contexts, slashes []string
	for _, r := range c.routes {
		if r.on == named {
			contexts = append(contexts, r.pathsOf([]access.Pattern{{Name: ":", Prefixed: true}, {Name: "%", Prefixed: true}})...)
			slashes = append(slashes, r.pathsOf(c.grants.withSlashes())...)
		}
	}
	return []Rule{
		c.rule(clients, append(operations, operation{Paths: sorted(contexts)})...), marked(pathKey, ambiguous, nil), marked(pathKey, encodedSlash, slashes),
		marked("request.headers["+groupHeader+"]", "*", nil),
	}
}

// pathsOf returns the paths that select the route's requests for some names.
func (r *route) pathsOf(patterns []access.Pattern) (all []string) {
	for _, path := range r.paths {
		before, after, _ := strings.Cut(path, segment)
		for _, p := range patterns {
			switch {
			case p.Prefixed:
				all = append(all, before+escape(p.Name)+"*")
			case after == "" || p.Name == access.Anything:
				all = append(all, before+escape(p.Name))
			default:
				all = append(all, before+escape(p.Name)+"/*")
			}
		}
	}
	return sorted(all)
}

// denied returns the listed requests that a principal may not make.
func (c *byPath) denied(principal string) (all []operation) {
	whole := map[string][]string{}
	for _, r := range c.routes {
		switch {
		case c.grants.allowsAll(principal, r.needs):
		case r.on == allNames || !c.grants.AllowsAny(principal, r.needs):
			whole[r.method] = append(whole[r.method], r.paths...)
		case r.on == named:
			all = append(all, c.otherNames(r, c.grants.names(principal, c.Resource(), r.needs))...)
		}
	}
	for _, method := range slices.Sorted(maps.Keys(whole)) {
		o := operation{Methods: []string{method}}
		if len(whole[method]) < len(c.listed[method]) {
			o.Paths = whole[method]
		}
		all = append(all, o)
	}
	return all
}

// otherNames returns the requests of a route for the names that n does not hold.
func (c *byPath) otherNames(r route, n *names) []operation {
	method, whole := []string{r.method}, r.pathsOf(n.whole)
	all := []operation{{Methods: method, Paths: r.paths, NotPaths: r.pathsOf(slices.Concat(n.whole, n.ofTopics))}}
	if len(n.ofTopics) == 0 {
		return all
	}
	if r.needs == access.Write {
		_, after, _ := strings.Cut(r.paths[0], segment)
		allowed := slices.Clone(whole)
		for _, suffix := range subjectSuffixes {
			allowed = append(allowed, "*"+suffix+after)
		}
		all = append(all, operation{Methods: method, Paths: r.paths, NotPaths: allowed})
	}
	if len(n.except) > 0 {
		otherRoutes := slices.DeleteFunc(slices.Clone(c.listed[r.method]), func(path string) bool { return slices.Contains(r.paths, path) })
		all = append(all, operation{Methods: method, Paths: r.pathsOf(n.except), NotPaths: slices.Concat(whole, otherRoutes)})
	}
	return all
}
