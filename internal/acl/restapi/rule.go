package restapi

import (
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Rule is a rule of a DENY AuthorizationPolicy, with the fields that Compile uses.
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
	Key    string   `json:"key" yaml:"key"`
	Values []string `json:"values" yaml:"values,flow"`
}

// Allows reports whether the policy's rules let a principal make the main request of an operation. It shows
// whether they are in line with the Roles.
func (p *Policy) Allows(principal string, need access.Requirement) bool {
	if CheckName(need.Pattern) != nil {
		return slices.Contains(p.UnrestrictedPrincipals(), principal)
	}
	all := p.routes()
	r := all[slices.IndexFunc(all, func(r route) bool { return r.on == named && r.needs == need.Operation })]
	return p.Admits(principal, r.method, strings.Replace(r.paths[0], segment, escape(need.Name), 1))
}

// Admits reports whether no rule denies a request whose path PathScript does not mark as ambiguous.
func (p *Policy) Admits(principal, method, path string) bool {
	headers := map[string]string{}
	if strings.Contains(path, escape("/")) {
		headers[pathKey] = encodedSlash
	}
	return !slices.ContainsFunc(p.Rules, func(r Rule) bool {
		return anyOf(r.From, func(f from) bool {
			return selects(f.Source.Principals, f.Source.NotPrincipals, strings.TrimPrefix(principal, spiffe))
		}) &&
			anyOf(r.To, func(t to) bool {
				o := t.Operation
				return selects(o.Ports, nil, strconv.Itoa(p.Ports[0])) && selects(o.Methods, o.NotMethods, method) && selects(o.Paths, o.NotPaths, path)
			}) && !slices.ContainsFunc(r.When, func(c condition) bool { return !selects(c.Values, nil, headers[c.Key]) })
	})
}

// RunsConnectors reports whether a principal may write some connector. Validating a config needs just that.
func (p *Policy) RunsConnectors(principal string) bool {
	return p.Admits(principal, http.MethodPut, "/connector-plugins/any/config/validate")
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
