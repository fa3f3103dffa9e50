package restapi

import (
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Rule is a rule of a DENY AuthorizationPolicy, with the fields that a Draft uses.
type Rule struct {
	From []from      `json:"from" yaml:"from"`
	To   []to        `json:"to" yaml:"to"`
	When []condition `json:"when,omitempty" yaml:"when,omitempty"`
}

type from struct {
	Source source `json:"source" yaml:"source"`
}

type source struct {
	Principals    []string `json:"principals,omitempty" yaml:"principals,omitempty"`
	NotPrincipals []string `json:"notPrincipals,omitempty" yaml:"notPrincipals,omitempty"`
}

type to struct {
	Operation operation `json:"operation" yaml:"operation"`
}

type operation struct {
	Ports      []string `json:"ports" yaml:"ports,flow"`
	Methods    []string `json:"methods,omitempty" yaml:"methods,omitempty,flow"`
	NotMethods []string `json:"notMethods,omitempty" yaml:"notMethods,omitempty,flow"`
	Paths      []string `json:"paths,omitempty" yaml:"paths,omitempty,flow"`
	NotPaths   []string `json:"notPaths,omitempty" yaml:"notPaths,omitempty,flow"`
}

type condition struct {
	Key       string   `json:"key" yaml:"key"`
	Values    []string `json:"values,omitempty" yaml:"values,omitempty,flow"`
	NotValues []string `json:"notValues,omitempty" yaml:"notValues,omitempty,flow"`
}

// Allows reports whether the policy's rules let a principal make the main request of an operation. It shows
// whether they are in line with the Roles.
func (p *Policy) Allows(principal string, need access.Requirement) bool {
	if p.Check(need) != nil {
		return slices.Contains(p.UnrestrictedPrincipals(), principal)
	}
	return p.allows(principal, need.Resource, need.Operation, need.Name)
}

// allows takes any text for a name, also one that no request can have.
func (p *Policy) allows(principal string, resource access.Resource, operation access.Operations, name string) bool {
	if resource == AdminPath {
		return p.IsCurrent() && p.admits(principal, "", "", pathMarks(methodFor(operation), "/"+strings.TrimPrefix(name, "/")))
	}
	all := p.routes()
	r := all[slices.IndexFunc(all, func(r route) bool { return r.on == named && r.needs == operation })]
	if p.IsCurrent() {
		return p.admits(principal, "", "", p.namedMarks(&r, escape(name)))
	}
	return p.Admits(principal, r.method, strings.Replace(r.paths[0], segment, escape(name), 1))
}

// Admits reports whether no rule denies a request. For a policy of 0.3, the path must not be ambiguous.
func (p *Policy) Admits(principal, method, path string) bool {
	if p.IsCurrent() {
		return p.admits(principal, method, path, p.marksOf(method, path))
	}
	headers := marks{}
	if strings.Contains(path, escape("/")) {
		headers[pathKey] = encodedSlash
	}
	return p.admits(principal, method, path, headers)
}

func (p *Policy) admits(principal, method, path string, marked marks) bool {
	return !slices.ContainsFunc(p.Rules, func(r Rule) bool {
		return anyOf(r.From, func(f from) bool {
			return selects(f.Source.Principals, f.Source.NotPrincipals, strings.TrimPrefix(principal, spiffe))
		}) &&
			anyOf(r.To, func(t to) bool {
				o := t.Operation
				return selects(o.Ports, nil, strconv.Itoa(p.Ports[0])) && selects(o.Methods, o.NotMethods, method) && selects(o.Paths, o.NotPaths, path)
			}) && !slices.ContainsFunc(r.When, func(c condition) bool { return !selects(c.Values, c.NotValues, marked[c.Key]) })
	})
}

// IsOpen reports whether the rules admit a client without an identity, as compiled ones never do.
func (p *Policy) IsOpen() bool { return p.Admits("", http.MethodGet, "/") }

// unnamed is in no name and no principal, so only a prefix matches a text that has it.
const unnamed = "~"

// probe stands for the requests that a permission allows. If it is for a prefix, so does every name that starts with name.
type probe struct {
	principal, name string
	prefixed        bool
	resource        access.Resource
	operations      access.Operations
	suffixes        []string
}

func (p *Policy) probeFor(b access.Binding) *probe {
	one := &probe{b.Principal, strings.TrimPrefix(b.Name, access.Anything), b.Prefixed || b.Name == access.Anything, b.Resource, Implied(b), []string{""}}
	if b.Principal == access.Everybody {
		one.principal = p.Principal(unnamed, unnamed)
	}
	if b.Resource == access.Topic {
		one.resource, one.operations, one.suffixes = Subject, access.Read, subjectSuffixes
		if partition, isPartition := b.Partition(); isPartition {
			one.name = partition.Topic
		} else if b.Operation&including(access.Write) != 0 {
			one.operations |= access.Write
		}
	}
	return one
}

// finds reports whether the rules give one of the requests of a probe that answer.
func (p *Policy) finds(one *probe, allowed bool) bool {
	name := one.name
	if one.prefixed {
		name += unnamed
	}
	for operation := range one.operations.Each() {
		if slices.ContainsFunc(one.suffixes, func(suffix string) bool {
			return p.allows(one.principal, one.resource, operation, name+suffix) == allowed
		}) {
			return true
		}
	}
	return false
}

// InForce reports whether the rules already allow all that a permission does.
func (p *Policy) InForce(b access.Binding) bool { return !p.finds(p.probeFor(b), false) }

// PartlyInForce reports whether the rules may allow some of it, as when write has replaced read, or a prefix some names.
func (p *Policy) PartlyInForce(b access.Binding) bool {
	one := p.probeFor(b)
	if found := p.finds(one, true); found || !one.prefixed {
		return found
	}
	start := valueOf(access.Pattern{Resource: one.resource, Name: one.name})
	has := func(values []string) bool {
		return slices.ContainsFunc(values, func(value string) bool { return strings.Contains(value, start) })
	}
	return slices.ContainsFunc(p.Rules, func(r Rule) bool {
		return slices.ContainsFunc(r.From, func(f from) bool {
			return slices.Contains(f.Source.Principals, strings.TrimPrefix(one.principal, spiffe))
		}) && (slices.ContainsFunc(r.When, func(c condition) bool { return has(c.NotValues) }) || slices.ContainsFunc(r.To, func(t to) bool { return has(t.Operation.NotPaths) }))
	})
}

// RunsConnectors reports whether a principal may write some connector. Validating a config needs just that.
func (p *Policy) RunsConnectors(principal string) bool {
	return p.Resource() == Connector && p.Admits(principal, http.MethodPut, "/connector-plugins/any/config/validate")
}

// Principals returns those that have a rule.
func (p *Policy) Principals() (all []string) {
	for _, r := range p.Rules {
		for _, f := range r.From {
			for _, name := range slices.Concat(f.Source.Principals, f.Source.NotPrincipals) {
				if name != "*" {
					all = append(all, spiffe+name)
				}
			}
		}
	}
	return sorted(all)
}

// anyOf is true for an empty list, as an absent field of a rule is.
func anyOf[T any](list []T, matches func(T) bool) bool {
	return len(list) == 0 || slices.ContainsFunc(list, matches)
}

func selects(values, notValues []string, text string) bool {
	matches := func(pattern string) bool {
		switch {
		case strings.Contains(pattern, segment):
			ok, _ := path.Match(strings.ReplaceAll(pattern, segment, "?*"), text)
			return ok
		case strings.HasPrefix(pattern, "*"):
			return text != "" && strings.HasSuffix(text, pattern[1:])
		case strings.HasSuffix(pattern, "*"):
			return strings.HasPrefix(text, pattern[:len(pattern)-1])
		default:
			return pattern == text
		}
	}
	return anyOf(values, matches) && !slices.ContainsFunc(notValues, matches)
}
