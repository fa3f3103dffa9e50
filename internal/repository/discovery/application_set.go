package discovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// parameters are those of one generated Application.
type parameters = map[string]any

// applicationSet returns the parts of the Applications that an ApplicationSet generates.
func (d *discovery) applicationSet(ctx context.Context, c *declaration) (parts []*Part) {
	template, patched := c.At("spec", "template"), !onlySetsSyncPolicy(c.At("spec", "templatePatch").Text())
	list := func(problem string) {
		namespace := template.At("spec", "destination", "namespace").Text()
		if strings.Contains(namespace, "{{") {
			namespace = ""
		}
		p := d.declared(d.missing(c, namespace), c)
		scope := unread.Anything("")
		if !patched {
			scope = d.scopeOfTemplate(c, namespace)
		}
		d.note(p, c.at, fmt.Sprintf("the Applications of %s are not known: %s", c, problem), "pass the output of argocd appset generate instead", scope)
		parts = append(parts, p)
	}
	if template == nil || patched {
		list("it has a templatePatch, or no template")
		return parts
	}
	for _, generator := range c.At("spec", "generators").Items() {
		all, err := d.generate(ctx, c, generator)
		var applications []*document.Node
		if err == nil {
			applications, err = d.fill(ctx, c, template, all)
		}
		if err != nil {
			list(d.shorten(err.Error()))
		}
		for _, root := range applications {
			root = document.View(append(slices.Clone(root.Entries()), document.NewString("Application").WithKey("kind"), c.Get("apiVersion").As("apiVersion"))...)
			parts = append(parts, d.application(&declaration{object{root, c.in, c.doc, c.version}, c.at, c})...)
		}
	}
	d.noteFields(c.in, c.object)
	return parts
}

// syncPolicyLine matches a line of a templatePatch that can only turn automated syncing on or off.
var syncPolicyLine = regexp.MustCompile(`^\s*(\{\{-? *(if|else|end)\b[^{}]*\}\}|(spec|syncPolicy|automated): *(\{\})?|(prune|selfHeal|allowEmpty|enabled): *(true|false))?\s*$`)

// onlySetsSyncPolicy recognizes the usual templatePatch, which is harmless whichever way its conditions go.
func onlySetsSyncPolicy(patch string) bool {
	return !slices.ContainsFunc(strings.Split(patch, "\n"), func(line string) bool { return !syncPolicyLine.MatchString(line) })
}

// scopeOfTemplate returns what the Applications of a set may hold, whatever its parameters are.
func (d *discovery) scopeOfTemplate(c *declaration, namespace string) unread.Scope {
	spec := c.At("spec", "template", "spec")
	source := spec.Get("source")
	switch url, chart := source.Get("repoURL").Text(), source.Get("chart").Text(); {
	case source == nil || spec.Get("sources") != nil:
	case chart != "":
		scope := unread.OfChart(sandbox.BareURL(url+"/"+chart), source.AppendJSON(nil), namespace)
		scope.Certain = scope.Certain && len(templated(source)) == 0
		return scope
	case d.locate(c, url, source.Get("path").Text()) != "":
		namespace = "" // its manifests may name any
	}
	return unread.Anything(namespace)
}

// generate returns the parameters of the generators that need no cluster.
func (d *discovery) generate(ctx context.Context, c *declaration, generator *document.Node) (all []parameters, err error) {
	for _, kind := range generator.Entries() {
		switch {
		case kind.Key == "selector", kind.Get("elementsYaml") != nil, isSet(kind.Get("template")):
			return nil, errors.New("a generator has a selector, elementsYaml or a template")
		case kind.Key == "list":
			decode(kind.Get("elements"), &all)
		case kind.Key == "git":
			all, err = d.generateFromGit(ctx, c, kind)
		case kind.Key == "matrix" && len(kind.Get("generators").Items()) == 2:
			all, err = d.generateMatrix(ctx, c, kind.Get("generators").Items())
		default:
			return nil, fmt.Errorf("the %s generator is not evaluated", kind.Key)
		}
	}
	if len(all) > maxParts {
		return nil, fmt.Errorf("there are more than %d", maxParts)
	}
	return all, err
}

// generateMatrix combines two generators. The second may use the parameters of the first.
func (d *discovery) generateMatrix(ctx context.Context, c *declaration, generators []*document.Node) (all []parameters, err error) {
	outer, err := d.generate(ctx, c, generators[0])
	if err != nil {
		return nil, err
	}
	seconds, err := d.fill(ctx, c, generators[1], outer)
	for i := 0; i < len(seconds) && err == nil && len(all) <= maxParts; i++ {
		var inner []parameters
		inner, err = d.generate(ctx, c, seconds[i])
		for _, one := range inner {
			combined := parameters{}
			maps.Copy(combined, one)
			maps.Copy(combined, outer[i])
			all = append(all, combined)
		}
	}
	return all, err
}

// maxCopied bounds the size of the templates and parameters of one generator.
const maxCopied = 16 << 20

// fill returns a copy of a template for each set of parameters.
func (d *discovery) fill(ctx context.Context, c *declaration, template *document.Node, all []parameters) (filled []*document.Node, err error) {
	var texts, expanded []string
	for _, node := range templated(template) {
		texts = append(texts, node.Value)
	}
	size, each := 0, len(template.AppendJSON(nil))
	for _, one := range all {
		text, _ := json.Marshal(one)
		if size += each + len(text); size > maxCopied || !d.spend(8*each) { // a tree is much larger than its text
			return nil, fmt.Errorf("they are larger than %d MiB", maxCopied>>20)
		}
	}
	if len(texts) > 0 {
		result := d.do(ctx, sandbox.Job{Templates: &sandbox.Templates{Texts: texts, Parameters: all, Go: c.At("spec", "goTemplate").IsTrue()}})
		if expanded = result.Expanded; result.Error != "" {
			return nil, fmt.Errorf("its template: %s", result.Error)
		}
	}
	for range all {
		root := template.Clone()
		for _, node := range templated(root) {
			node.Value, expanded = expanded[0], expanded[1:]
		}
		filled = append(filled, root)
	}
	return filled, nil
}

// templated returns the strings in a tree that have placeholders.
func templated(node *document.Node) (all []*document.Node) {
	if node.Kind == document.String && strings.Contains(node.Value, "{{") {
		return []*document.Node{node}
	}
	for _, child := range node.Children {
		all = append(all, templated(child)...)
	}
	return all
}
