package restapi

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Limit is a size of a policy's rules: the bytes of their JSON, and their number.
type Limit struct{ bytes, rules int }

// Capacity returns the size up to which a policy takes new grants. kubectl apply copies a policy into an
// annotation, which holds 256 KiB.
func (a *API) Capacity() Limit {
	if a.IsCurrent() {
		return Limit{240 << 10, 410}
	}
	return Limit{768 << 10, 410}
}

// Ceiling is the size up to which a policy keeps the grants that it has. A Deny ACL adds rules, and so does
// a revocation if it ends the sharing of one. etcd stores 1.5 MiB in one object, and Istio's CRD 512 rules.
func (a *API) Ceiling() Limit { return Limit{a.Capacity().bytes * 3 / 2, 512} }

// share returns how much of the limit rules take.
func (l Limit) share(rules []Rule) float64 {
	return max(float64(len(jsonOf(rules)))/float64(l.bytes), float64(len(rules))/float64(l.rules))
}

// Fill returns the share of the capacity that rules take. It can be above 1.
func (a *API) Fill(rules []Rule) float64 { return a.Capacity().share(rules) }

// format writes the rules of a DENY policy.
type format interface {
	// own returns the rules, without a source, for what a principal may not do. They depend only on its
	// own permissions and on those for everybody.
	own(principal string) []Rule
	// shared returns the rules for what none of the clients may do.
	shared(clients source) []Rule
}

// Draft builds the rules of a DENY policy that denies all that its grants do not allow. Such a policy can
// only restrict, and only on the API's ports.
type Draft struct {
	api    *API
	format format
	grants *Grants
	has    map[access.Binding]bool
	// compiled caches the result of format.own, so that trying one more binding is cheap.
	compiled map[string]*compiled
	rules    []Rule
}

type compiled struct {
	// allowed is false for a principal that may make no request.
	allowed bool
	rules   []Rule
	text    string
}

// NewDraft returns a policy without grants.
func (a *API) NewDraft() *Draft {
	d := &Draft{api: a, grants: NewGrants(a.Resource(), nil), has: map[access.Binding]bool{}, compiled: map[string]*compiled{}}
	if d.format = (&byMark{a, d.grants}); !a.IsCurrent() {
		d.format = newByPath(a, d.grants)
	}
	d.rules, _ = d.assemble(a.Ceiling())
	return d
}

// Grants returns what the policy allows.
func (d *Draft) Grants() *Grants { return d.grants }

// Rules returns those of the policy.
func (d *Draft) Rules() []Rule { return d.rules }

// Has reports whether a permission was added.
func (d *Draft) Has(b access.Binding) bool { return d.has[b] }

// Add adds all of the permissions, or none if the rules would then be larger than limit.
func (d *Draft) Add(permissions []access.Binding, limit Limit) bool {
	permissions = slices.DeleteFunc(slices.Clone(permissions), d.Has)
	if len(permissions) == 0 {
		return true
	}
	before, cached := maps.Clone(d.grants.byPrincipal), maps.Clone(d.compiled)
	for _, b := range permissions {
		if d.grants.add(b); b.Principal == access.Everybody {
			clear(d.compiled)
		}
		delete(d.compiled, b.Principal)
	}
	rules, fits := d.assemble(limit)
	if !fits {
		d.grants.byPrincipal, d.compiled = before, cached
		return false
	}
	for _, b := range permissions {
		d.has[b] = true
	}
	d.rules = rules
	return true
}

func (d *Draft) compile(principal string) *compiled {
	if d.compiled[principal] == nil {
		c := &compiled{rules: d.format.own(principal)}
		c.allowed, c.text = d.grants.AllowsAny(principal, d.api.Resource().Operations()) || len(d.grants.AdminPaths(principal)) > 0, textOf(c.rules)
		d.compiled[principal] = c
	}
	return d.compiled[principal]
}

func (d *Draft) assemble(limit Limit) (rules []Rule, fits bool) {
	unrestricted, everybody := d.api.UnrestrictedPrincipals(), d.compile(access.Everybody)
	known, size := slices.Clone(unrestricted), 0
	// Principals with the same permissions share their rules.
	var groups []*compiled
	members := map[string][]string{}
	for _, principal := range d.grants.Principals() {
		if _, _, ok := d.api.Account(principal); !ok || slices.Contains(unrestricted, principal) {
			continue
		}
		c := d.compile(principal)
		if !c.allowed && !everybody.allowed {
			continue
		}
		if known = append(known, principal); members[c.text] == nil {
			groups, size = append(groups, c), size+len(c.text)
		}
		if members[c.text] = append(members[c.text], strings.TrimPrefix(principal, spiffe)); size > limit.bytes {
			return nil, false
		}
	}
	strangers := allBut(known)
	if everybody.allowed {
		strangers = allBut([]string{"*"})
	}
	rules = append([]Rule{d.api.rule(strangers, operation{})}, d.format.shared(allBut(unrestricted))...)
	for _, c := range groups {
		rules = append(rules, c.forClients(source{Principals: members[c.text]})...)
	}
	if everybody.allowed {
		rules = append(rules, everybody.forClients(allBut(known))...)
	}
	return rules, limit.share(rules) <= 1
}

func (c *compiled) forClients(clients source) []Rule {
	rules := slices.Clone(c.rules)
	for i := range rules {
		rules[i].From = []from{{clients}}
	}
	return rules
}

func sorted(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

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
func (a *API) rule(clients source, operations ...operation) Rule {
	r := Rule{From: []from{{clients}}}
	for _, o := range operations {
		for _, port := range a.Ports {
			o.Ports = append(o.Ports, strconv.Itoa(port))
		}
		r.To = append(r.To, to{o})
	}
	return r
}
