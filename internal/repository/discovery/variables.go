package discovery

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

var (
	noSubstitution = regexp.MustCompile(`kustomize\.toolkit\.fluxcd\.io/substitute: "?disabled`)
	// variable matches the start of a reference, or an escaped dollar sign.
	variable = regexp.MustCompile(`\$\$|\$\{#?(\w+)`)
)

func variablesIn(text []byte) (names []string) {
	for _, found := range variable.FindAllSubmatch(text, -1) {
		if name := string(found[1]); name != "" {
			names = append(names, name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// variables returns those of a Flux Kustomization's postBuild, and the first ConfigMap or Secret that may set others.
func (d *discovery) variables(c *declaration) (all map[string]string, absent string) {
	all = map[string]string{}
	for _, reference := range c.At("spec", "postBuild", "substituteFrom").Items() {
		data, known := d.data(c, reference)
		if !known {
			absent = cmp.Or(absent, describe(reference))
		}
		maps.Copy(all, data)
	}
	for _, entry := range c.At("spec", "postBuild", "substitute").Entries() {
		all[entry.Key] = entry.Value
	}
	return all, absent
}

// substitute replaces the variables of a Flux Kustomization's postBuild. One that may be set by a ConfigMap or
// Secret outside the input stays as it is, and is listed.
func (d *discovery) substitute(ctx context.Context, p *Part) {
	if p.by == nil || p.by.At("spec", "postBuild") == nil || !bytes.Contains(p.text, []byte("${")) {
		return
	}
	c := p.by
	variables, absent := d.variables(c)
	if len(variables) == 0 && absent == "" && c.At("spec", "postBuild", "substituteStrategy").Text() != "Always" {
		return
	}
	objects, job := p.objectTexts(), &sandbox.Substitution{Variables: map[string]string{}}
	var changed []int
	for i, text := range objects {
		if !bytes.Contains(text, []byte("${")) || noSubstitution.Match(text) {
			continue
		}
		changed, job.Texts = append(changed, i), append(job.Texts, string(text))
		var open []string
		for _, name := range variablesIn(text) {
			value, known := variables[name]
			if job.Variables[name] = strings.ReplaceAll(value, "\n", ""); !known && absent != "" {
				open, job.Variables[name], d.unset[name] = append(open, name), "${"+name+"}", true
			}
		}
		if len(open) > 0 {
			d.note(p, c.at, fmt.Sprintf("%s takes variables from %s, which is encrypted or not in the input", c, absent), "add a plain copy of it", d.scopeOfVariables(p, text, open))
		}
	}
	result := d.do(ctx, sandbox.Job{Substitution: job})
	if result.Error != "" {
		p.doubt(c.at, fmt.Sprintf("the variables of %s could not be substituted: %s", c, d.shorten(result.Error)), "correct them")
	}
	for i, replaced := range result.Expanded {
		if text := objects[changed[i]]; input.IsYAML([]byte(replaced)) {
			objects[changed[i]] = []byte(replaced)
		} else {
			p.doubt(c.at, fmt.Sprintf("%s makes an object invalid by substituting %s", c, strings.Join(variablesIn(text), ", ")), "set each to a valid value")
		}
	}
	p.setText(bytes.Join(objects, separator))
	d.references.pending = append(d.references.pending, p)
}

// scopeOfVariables returns what unknown variables in an object could change.
func (d *discovery) scopeOfVariables(p *Part, object []byte, names []string) unread.Scope {
	scope, previous := unread.OfText(object, p.Namespace), []byte(nil)
	scope.Workloads = false
	for line := range bytes.Lines(object) {
		// The name of an environment variable is on the line before its value.
		if slices.ContainsFunc(names, func(name string) bool { return bytes.Contains(line, []byte("${"+name)) }) && unread.Concerns(slices.Concat(previous, line)) {
			scope.Workloads, scope.Files = true, []string{d.display(p.path)}
		}
		previous = line
	}
	return scope
}

// doubtVariables lists an unknown variable in the declaration or values of a part, where it can decide anything.
func (d *discovery) doubtVariables(p *Part, text []byte) {
	if len(d.unset) == 0 || p.Kind == Missing {
		return
	}
	for _, name := range variablesIn(text) {
		if d.unset[name] {
			p.doubt(p.by.at, fmt.Sprintf("%s depends on the variable %s, whose value is not known", p.by, name), "add a plain copy of the ConfigMap or Secret that sets it")
			return
		}
	}
}
