package discovery

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// source returns the Flux source that a reference names.
func (d *discovery) source(c *declaration, reference *document.Node) object {
	return d.lookUp(c, reference.Get("kind").Text(), cmp.Or(reference.Get("namespace").Text(), c.namespace()), reference.Get("name").Text())
}

// sourceURL returns the URL of a source, or "" for the one that Flux was bootstrapped from. A source that is
// not in the input was created by hand, which is how that one begins.
func (d *discovery) sourceURL(c *declaration, reference *document.Node) string {
	url := d.source(c, reference).At("spec", "url").Text()
	if reference.Get("name").Text() == "flux-system" {
		d.own[sandbox.BareURL(url)] = true
	}
	return url
}

func (d *discovery) fluxKustomization(c *declaration) *Part {
	spec := c.Get("spec")
	url, below, namespace := d.sourceURL(c, spec.Get("sourceRef")), spec.Get("path").Text(), spec.Get("targetNamespace").Text()
	directory := d.locate(c, url, below)
	if directory == "" {
		return d.declared(d.notFound(c, url, below, namespace), c, below)
	}
	build := d.build(directory, true, func(string) bool { return true })
	addEdits(&build.Edits, spec)
	build.Edits.Namespace = namespace
	var metadata struct{ Labels, Annotations map[string]string }
	if decode(spec.Get("commonMetadata"), &metadata); len(metadata.Labels) > 0 {
		build.Edits.Labels = []types.Label{{Pairs: metadata.Labels}}
	}
	p := d.kustomization(build)
	if spec.Get("postBuild") != nil {
		p.postBuild, p.job, p.Files, p.Written = c, &sandbox.Job{Kustomization: build}, nil, append(p.Written, p.Files...)
	}
	return d.declared(p, c, namespace)
}

// addEdits adds the fields that Flux and Argo CD have in common with a kustomization.
func addEdits(edits *types.Kustomization, spec *document.Node) {
	edits.NamePrefix, edits.NameSuffix = spec.Get("namePrefix").Text(), spec.Get("nameSuffix").Text()
	decode(spec.Get("patches"), &edits.Patches)
	decode(spec.Get("components"), &edits.Components)
	decode(spec.Get("images"), &edits.Images)
}

// data returns the entries of the ConfigMap or Secret that a reference names. known is false if it is not in
// the input, or is encrypted.
func (d *discovery) data(c *declaration, reference *document.Node) (data map[string]string, known bool) {
	found := d.lookUp(c, reference.Get("kind").Text(), c.namespace(), reference.Get("name").Text())
	if found.Node == nil || found.Get("sops") != nil {
		return nil, false
	}
	data = map[string]string{}
	for _, entry := range found.Get("data").Entries() {
		if data[entry.Key] = entry.Value; found.kind() == "Secret" {
			decoded, _ := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(entry.Value), ""))
			data[entry.Key] = string(decoded)
		}
	}
	for _, entry := range found.Get("stringData").Entries() {
		data[entry.Key] = entry.Value
	}
	return data, true
}

func describe(reference *document.Node) string {
	return reference.Get("kind").Text() + " " + reference.Get("name").Text()
}

var noSubstitution = regexp.MustCompile(`kustomize\.toolkit\.fluxcd\.io/substitute: "?disabled`)

// substitute replaces the variables of a Flux Kustomization's postBuild. One that may be set by a ConfigMap or
// Secret outside the input stays as it is, and is listed.
func (d *discovery) substitute(p *Part) {
	c := p.postBuild
	if c == nil || p.text == nil {
		return
	}
	variables, absent := map[string]string{}, ""
	for _, reference := range c.At("spec", "postBuild", "substituteFrom").Items() {
		data, known := d.data(c, reference)
		if !known {
			absent = cmp.Or(absent, describe(reference))
		}
		for name, value := range data {
			variables[name] = strings.ReplaceAll(value, "\n", "")
		}
	}
	for _, entry := range c.At("spec", "postBuild", "substitute").Entries() {
		variables[entry.Key] = entry.Value
	}
	if len(variables) == 0 && absent == "" {
		return
	}
	objects := bytes.Split(p.text, separator)
	for i, text := range objects {
		if !bytes.Contains(text, []byte("${")) || noSubstitution.Match(text) {
			continue
		}
		var open []string
		replaced, err := envsubst.Eval(string(text), func(name string) (string, bool) {
			value, known := variables[name]
			if !known && absent != "" {
				open, value = append(open, name), "${"+name+"}"
			}
			return value, true
		})
		if err == nil && len(replaced) < len(text)+1<<20 {
			objects[i] = []byte(replaced)
		}
		if len(open) > 0 {
			d.note(p, c.at, fmt.Sprintf("%s takes variables from %s, which is encrypted or not in the input", c, absent), "add a plain copy of it", d.scopeOfVariables(p, text, open))
		}
	}
	p.text, p.contents = bytes.Join(objects, separator), nil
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

func (d *discovery) helmRelease(c *declaration) []*Part {
	spec := c.Get("spec")
	namespace, name := cmp.Or(spec.Get("targetNamespace").Text(), c.namespace()), c.name()
	if target := spec.Get("targetNamespace").Text(); target != "" {
		name = target + "-" + name
	}
	release := &sandbox.Chart{Name: cmp.Or(spec.Get("releaseName").Text(), name), Namespace: namespace, Values: map[string]any{}}
	chart := spec.At("chart", "spec")
	if spec.At("chartRef", "kind").Text() == "HelmChart" {
		chart = d.source(c, spec.Get("chartRef")).Get("spec")
	}
	reference, below := cmp.Or(chart.Get("sourceRef"), spec.Get("chartRef")), chart.Get("chart").Text()
	if reference == nil {
		return nil // a patch
	}
	url := d.sourceURL(c, reference)
	remote := strings.Trim(cmp.Or(url, reference.Get("name").Text())+"/"+below, "/")
	if kind := reference.Get("kind").Text(); kind == "GitRepository" || kind == "Bucket" {
		release.Path = d.locate(c, url, filepath.Clean("/" + below)[1:]) // Flux treats .. at the root as the root
	}
	release.Path = cmp.Or(release.Path, sandbox.CopyOf(d.job.Copies, filepath.Base(remote)))
	p := d.missing(c, namespace)
	if release.Path != "" {
		p = d.chart(release)
	}
	for _, file := range chart.Get("valuesFiles").Items() {
		if path := d.locate(c, url, file.Text()); path != "" {
			d.addValuesFile(p, release.Values, path)
		}
	}
	complete := d.addReleaseValues(p, c, release.Values)
	for _, renderer := range spec.Get("postRenderers").Items() {
		step := &sandbox.Kustomization{File: filepath.Join(filepath.Dir(resolved(c.at.File)), "kustomization.yaml"), Virtual: true}
		addEdits(&step.Edits, renderer.Get("kustomize"))
		p.postRender = append(p.postRender, step)
	}
	d.declared(p, c, namespace)
	if release.Path == "" {
		d.omitChart(p, c, remote, release, complete)
	}
	return []*Part{p}
}

// addReleaseValues merges the valuesFrom and values of a HelmRelease. It reports whether all were read.
func (d *discovery) addReleaseValues(p *Part, c *declaration, values map[string]any) (complete bool) {
	complete = true
	for _, reference := range c.At("spec", "valuesFrom").Items() {
		data, known := d.data(c, reference)
		text, target := data[cmp.Or(reference.Get("valuesKey").Text(), "values.yaml")], reference.Get("targetPath").Text()
		switch {
		case known && target != "":
			known = strvals.ParseLiteralInto(target+"="+text, values) == nil
		case known:
			known = sandbox.AddValues(values, []byte(text)) == nil
		}
		if known {
			continue
		}
		scope := unread.Scope{}
		if target == "" || unread.Concerns([]byte(target)) {
			complete, scope = false, d.scopeOfChanges(p)
		}
		d.note(p, c.at, fmt.Sprintf("%s takes values from %s, which is encrypted, invalid or not in the input", c, describe(reference)), "add a plain copy of it", scope)
	}
	if inline := c.At("spec", "values"); inline != nil {
		_ = sandbox.AddValues(values, inline.AppendJSON(nil))
	}
	return complete
}

// omitChart lists the remote chart of a declaration.
func (d *discovery) omitChart(p *Part, c *declaration, name string, release *sandbox.Chart, complete bool) {
	values, _ := yaml.Marshal(release.Values)
	d.omit(p, c.at, sandbox.Omission{Name: name, Kind: sandbox.RemoteChart, Namespace: release.Namespace, Values: values}, complete)
}
