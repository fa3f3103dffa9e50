package restapi

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// A policy cannot match the middle of a path, so the prefix shop.* would admit shop.a%2F..%2Fbilling.b. A
// Connect worker decodes that name when it forwards a request to its leader. PathScript, in an EnvoyFilter,
// marks such requests with a header, and the policy denies them. A client that sets it only denies itself.
const (
	pathHeader   = "x-sluice-path"
	pathKey      = "request.headers[" + pathHeader + "]"
	ambiguous    = "ambiguous"
	encodedSlash = "encoded-slash"

	//nolint:dupword // Lua
	PathScript = `function envoy_on_request(request)
  local path, slashes = (request:headers():get(":path") or ""):match("^[^?]*"):gsub("%%2F", "/")
  if path:find("[^%w/._-]") or (path .. "/"):find("/%.%.?/") then
    request:headers():replace("` + pathHeader + `", "` + ambiguous + `")
  elseif slashes > 0 then
    request:headers():replace("` + pathHeader + `", "` + encodedSlash + `")
  end
end
`
)

// maxBytes limits the JSON of the rules to half of what etcd stores in one object.
const maxBytes = 768 << 10

func escape(name string) string { return strings.ReplaceAll(name, "/", "%2F") }

func sorted(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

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

type compiler struct {
	*API
	grants *Grants
	routes []route
	// listed holds the paths of all routes, by method.
	listed map[string][]string
}

// Compile returns the rules of a DENY policy that denies all that the grants do not allow. It can only
// restrict, and only on the API's ports. ok is false if the rules are too large to store.
func (a *API) Compile(grants *Grants) (rules []Rule, ok bool) {
	c := &compiler{a, grants, a.routes(), map[string][]string{}}
	for _, r := range c.routes {
		c.listed[r.method] = append(c.listed[r.method], r.paths...)
	}
	unrestricted := a.UnrestrictedPrincipals()
	known, size := slices.Clone(unrestricted), 0
	var own []Rule
	same := map[string]int{}
	public := grants.AllowsAny(access.Everybody, a.Resource().Operations())
	for _, principal := range grants.Principals() {
		if _, _, ok := a.Account(principal); !ok || slices.Contains(unrestricted, principal) || !public && !grants.AllowsAny(principal, a.Resource().Operations()) {
			continue
		}
		known = append(known, principal)
		rule := c.rule(source{}, c.denied(principal)...)
		if len(rule.To) == 0 { // such a rule would match every request
			continue
		}
		// Principals with the same permissions share a rule.
		key := jsonOf(rule)
		if _, seen := same[key]; !seen {
			same[key], own, size = len(own), append(own, rule), size+len(key)
		}
		shared := &own[same[key]].From[0].Source
		shared.Principals = append(shared.Principals, strings.TrimPrefix(principal, spiffe))
		if size += 2 * len(principal); size > maxBytes {
			return nil, false
		}
	}
	rules = []Rule{c.rule(allBut(known), operation{})}
	if public {
		rules[0] = c.rule(allBut([]string{"*"}), operation{})
		if denied := c.denied(access.Everybody); len(denied) > 0 {
			own = append(own, c.rule(allBut(known), denied...))
		}
	}
	rules = slices.Concat(rules, c.unlisted(allBut(unrestricted)), own)
	return rules, len(jsonOf(rules)) <= maxBytes
}

func jsonOf(value any) string {
	text, _ := json.Marshal(value) // it has only strings and numbers
	return string(text)
}

func allBut(principals []string) (s source) {
	for _, principal := range principals {
		s.NotPrincipals = append(s.NotPrincipals, strings.TrimPrefix(principal, spiffe))
	}
	return s
}

// rule gives each operation the ports. On any other TCP port, Istio would drop the HTTP conditions and deny all.
func (c *compiler) rule(clients source, operations ...operation) Rule {
	r := Rule{From: []from{{clients}}}
	for _, o := range operations {
		for _, port := range c.Ports {
			o.Ports = append(o.Ports, strconv.Itoa(port))
		}
		r.To = append(r.To, to{o})
	}
	return r
}

// unlisted returns the rules for requests that no Role can allow.
func (c *compiler) unlisted(clients source) []Rule {
	methods := slices.Sorted(maps.Keys(c.listed))
	operations := []operation{{NotMethods: methods}}
	for _, method := range methods {
		operations = append(operations, operation{Methods: []string{method}, NotPaths: c.listed[method]})
	}
	marked := func(key, value string, except []string) Rule {
		r := c.rule(clients, operation{NotPaths: sorted(except)})
		r.When = []condition{{key, []string{value}}}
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
		marked("request.headers[x-registry-groupid]", "*", nil), // Apicurio's form of a context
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
func (c *compiler) denied(principal string) (all []operation) {
	whole := map[string][]string{}
	for _, r := range c.routes {
		onAll := true
		for one := range r.needs.Each() {
			onAll = onAll && c.grants.Allowing(principal, access.Requirement{Operation: one, Pattern: everything(c.Resource())}) != nil
		}
		switch {
		case onAll:
		case r.on == allNames || !c.grants.AllowsAny(principal, r.needs):
			whole[r.method] = append(whole[r.method], r.paths...)
		case r.on == named:
			all = append(all, c.otherNames(r, c.grants.names(principal, r.needs))...)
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
func (c *compiler) otherNames(r route, n *names) []operation {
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
