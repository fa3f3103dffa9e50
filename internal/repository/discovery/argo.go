package discovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// application returns a part for each source of an Argo CD Application.
func (d *discovery) application(c *declaration) (parts []*Part) {
	spec := c.Get("spec")
	sources := spec.Get("sources").Items()
	if len(sources) == 0 && spec.Get("source") != nil {
		sources = []*document.Node{spec.Get("source")}
	}
	namespace := spec.At("destination", "namespace").Text()
	cluster := cmp.Or(spec.At("destination", "name").Text(), sandbox.BareURL(spec.At("destination", "server").Text()))
	if cluster == "in-cluster" || strings.HasPrefix(cluster, "kubernetes.default.svc") {
		cluster = ""
	}
	for _, source := range sources {
		if source.Get("ref") != nil && source.Get("path") == nil && source.Get("chart") == nil {
			continue // it only supplies values files
		}
		p := d.declared(d.argoSource(c, source, sources, namespace), c, cluster, source.Get("path").Text(), namespace)
		p.label, parts = cmp.Or(p.label, cluster), append(parts, p)
	}
	if labels := spec.At("syncPolicy", "managedNamespaceMetadata", "labels"); labels != nil && len(parts) > 0 {
		text, _ := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace, "labels": labels}})
		parts[0].StandIns = append(parts[0].StandIns, document.NewGenerated(c.at.File, text, func(document.Position) document.Position { return c.at }))
	}
	return parts
}

func (d *discovery) argoSource(c *declaration, source *document.Node, sources []*document.Node, namespace string) *Part {
	url, below, chart := source.Get("repoURL").Text(), source.Get("path").Text(), source.Get("chart").Text()
	directory := sandbox.CopyOf(d.job.Copies, chart)
	if chart == "" {
		if directory = d.locate(c, url, below); directory == "" {
			return d.notFound(c, url, below, namespace)
		}
	}
	if source.Get("plugin") != nil {
		p := d.missing(c, namespace)
		scope := unread.Anything(namespace)
		if directory != "" {
			scope = unread.OfText(d.chartText(directory), namespace)
		}
		d.note(p, c.at, c.String()+" is rendered by a plugin", "pass the output of argocd app manifests", scope)
		return p
	}
	if chart != "" || exists(filepath.Join(directory, chartFile)) && source.Get("directory") == nil && source.Get("kustomize") == nil {
		release := &sandbox.Chart{Path: directory, Name: cmp.Or(source.At("helm", "releaseName").Text(), c.name()), Namespace: namespace, Values: map[string]any{}}
		p := d.missing(c, namespace)
		if directory != "" {
			p = d.chart(release)
		}
		complete := d.addArgoValues(p, c, source, sources, release)
		if directory == "" {
			d.omitChart(p, c, url+"/"+chart, release, complete)
		}
		return p
	}
	options := source.Get("directory")
	build := d.build(directory, false, func(file string) bool {
		return (options.Get("recurse").IsTrue() || !strings.Contains(file, "/")) &&
			matches(cmp.Or(options.Get("include").Text(), "*"), file) && !matches(options.Get("exclude").Text(), file)
	})
	if build.Namespace = namespace; overlay.In(directory) != "" {
		addKustomizeOptions(&build.Edits, source.Get("kustomize"))
	}
	return d.kustomization(build)
}

// matches reports whether a name matches a pattern. Without separators, * also matches a slash.
func matches(pattern, name string, separators ...rune) bool {
	compiled, err := glob.Compile(pattern, separators...)
	return err == nil && compiled.Match(name)
}

func addKustomizeOptions(edits *types.Kustomization, options *document.Node) {
	addEdits(edits, options)
	edits.Namespace, edits.Images = options.Get("namespace").Text(), nil
	for _, image := range options.Get("images").Items() {
		// OLD=NEW:TAG, or NAME:TAG. A digest does not change how an image is recognized.
		old, replacement, renamed := strings.Cut(image.Text(), "=")
		if !renamed {
			replacement = old
		}
		replacement, _, _ = strings.Cut(replacement, "@")
		name, tag, _ := strings.Cut(path.Base(replacement), ":")
		name = strings.TrimSuffix(replacement, path.Base(replacement)) + name
		if !renamed {
			old = name
		}
		edits.Images = append(edits.Images, types.Image{Name: old, NewName: name, NewTag: tag})
	}
	decode(options.Get("replicas"), &edits.Replicas)
	decode(options.Get("commonAnnotations"), &edits.CommonAnnotations)
	var labels map[string]string
	if decode(options.Get("commonLabels"), &labels); len(labels) > 0 {
		edits.Labels = []types.Label{{Pairs: labels, IncludeSelectors: !options.Get("labelWithoutSelector").IsTrue(), IncludeTemplates: options.Get("labelIncludeTemplates").IsTrue()}}
	}
}

// addArgoValues merges the values of a Helm source, in Argo CD's order. It reports whether all were read.
func (d *discovery) addArgoValues(p *Part, c *declaration, source *document.Node, sources []*document.Node, release *sandbox.Chart) (complete bool) {
	complete = true
	options := source.Get("helm")
	if len(p.values) == 0 {
		p.values = []string{""} // in the place of the chart's own
	}
	for _, entry := range options.Get("valueFiles").Items() {
		file := filepath.Join(release.Path, entry.Text())
		if reference, below, _ := strings.Cut(entry.Text(), "/"); strings.HasPrefix(reference, "$") {
			file = ""
			if at := slices.IndexFunc(sources, func(other *document.Node) bool { return other.Get("ref").Text() == reference[1:] }); at >= 0 {
				file = d.locate(c, sources[at].Get("repoURL").Text(), below)
			}
		} else if reference == "" {
			file = d.locate(c, source.Get("repoURL").Text(), below)
		}
		switch {
		case filepath.IsAbs(file) && d.contains(file):
			d.addValuesFile(p, release.Values, file)
		case !options.Get("ignoreMissingValueFiles").IsTrue() && (release.Path != "" || strings.HasPrefix(entry.Text(), "$")):
			complete = false
			d.note(p, c.at, fmt.Sprintf("%s takes values from %s, which was not found", c, entry.Text()), "correct the path, or pass its repository with --local-copy URL=PATH", d.scopeOfChanges(p))
		}
	}
	inline := []byte(options.Get("values").Text())
	if object := options.Get("valuesObject"); object != nil {
		inline = object.AppendJSON(nil)
	}
	err := sandbox.AddValues(release.Values, inline)
	for _, parameter := range options.Get("parameters").Items() {
		parse, value := strvals.ParseInto, cmp.Or(parameter.Get("value"), &document.Node{}).Value
		if parameter.Get("forceString").IsTrue() {
			parse = strvals.ParseIntoString
		}
		if !strings.HasPrefix(value, "{") {
			value = strings.NewReplacer(`\,`, `\,`, ",", `\,`).Replace(value)
		}
		err = cmp.Or(err, parse(parameter.Get("name").Text()+"="+value, release.Values))
	}
	if err != nil {
		d.note(p, c.at, fmt.Sprintf("the values of %s could not be read: %s", c, d.shorten(err.Error())), "correct them", d.scopeOfChanges(p))
	}
	return complete && err == nil
}
