package discovery

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

const chartFile = "Chart.yaml"

// findCandidates sorts the sources into kustomizations, charts and plain manifests.
func (d *discovery) findCandidates() {
	var kustomizations []*overlay.Kustomization
	var charts []string
	var plain []int
	chartOf := map[string]string{}
	for i, source := range d.Sources {
		path, named := d.all[i], source.Directory == ""
		if source.Kustomized || source.Unseekable {
			d.candidates = append(d.candidates, givenPart(source, path))
			continue
		}
		directory := filepath.Dir(path)
		if _, known := chartOf[directory]; !known {
			chartOf[directory] = above(directory, chartFile)
		}
		owners := d.index.Owners(path)
		switch chart := chartOf[directory]; {
		case overlay.IsKustomization(path):
			kustomizations = append(kustomizations, d.index.At(directory))
		case len(owners) > 0:
			kustomizations = append(kustomizations, owners...)
		case chart != "" && d.belongsToChart(path, chart, named):
			charts = append(charts, chart)
		default:
			plain = append(plain, i)
		}
	}
	listed := d.addKustomizations(slices.DeleteFunc(kustomizations, func(k *overlay.Kustomization) bool { return k == nil }))
	d.addCharts(slices.Compact(slices.Sorted(slices.Values(charts))))
	for _, i := range plain {
		if !listed[d.all[i]] {
			d.addManifest(i)
		}
	}
}

func givenPart(source Source, path string) *Part {
	p := &Part{Name: source.Name, Kind: Manifests, Files: []string{source.Name}, path: path, asGiven: true, contents: []*document.File{}}
	if source.Content != nil {
		p.contents = append(p.contents, source.Content)
	}
	if source.Kustomized {
		p.Name, p.Kind, p.Kustomized = filepath.Dir(source.Name), Kustomization, true
	}
	return p
}

// belongsToChart reports whether a file is part of a chart. A template without actions that is named alone is
// a manifest like any other.
func (d *discovery) belongsToChart(path, chart string, named bool) bool {
	below, _ := filepath.Rel(chart, path)
	first, _, _ := strings.Cut(filepath.ToSlash(below), "/")
	if first == "templates" {
		return !named || bytes.Contains(d.file(path).Data, []byte("{{"))
	}
	return first == chartFile || first == "crds" && !named || (!named || strings.HasPrefix(first, "values")) && !bytes.Contains(d.file(path).Data, []byte("apiVersion"))
}

func (d *discovery) addManifest(i int) {
	source, path := d.Sources[i], d.all[i]
	p := &Part{Name: source.Name, Kind: Manifests, Files: []string{source.Name}, path: path}
	text := d.file(path).Data
	p.declares = declaresParts(text)
	p.inert = !p.declares && !bytes.Contains(text, []byte(fluxGroups))
	p.unlisted = source.Directory != "" && !p.declares && d.index.At(filepath.Dir(path)) != nil && bytes.Contains(text, []byte("apiVersion"))
	if bytes.Contains(text, []byte("apiVersion")) { // test data and application config do not make an environment
		p.label = d.labelOfPath(filepath.Dir(path), p.declares)
	}
	if strings.HasPrefix(filepath.Base(path), "helmfile") {
		d.note(p, document.Position{File: p.Name}, "the releases of this helmfile were not rendered", "pass the output of helmfile template", unread.OfText(text, ""))
	}
	d.candidates = append(d.candidates, p)
}

// addKustomizations adds those that no other includes. It returns the manifests that any of them lists.
func (d *discovery) addKustomizations(all []*overlay.Kustomization) (listed map[string]bool) {
	listed = map[string]bool{}
	included, seen := map[*overlay.Kustomization]bool{}, map[*overlay.Kustomization]bool{}
	all = slices.DeleteFunc(all, func(k *overlay.Kustomization) bool {
		defer func() { seen[k] = true }()
		return seen[k]
	})
	include := func(k *overlay.Kustomization) {
		tree := d.index.Tree(k)
		for _, base := range tree[1:] {
			included[base] = included[base] || !included[k] || !slices.Contains(d.index.Tree(base), k) // of a cycle, one is built and reported
		}
		for _, file := range d.index.Manifests(tree) {
			listed[file] = true
		}
	}
	for _, k := range all {
		if !included[k] {
			include(k)
		}
	}
	for _, k := range all {
		if k.Component && !included[k] && d.argumentOf(k.File) == "" {
			for _, user := range d.usersOf(k) {
				all = append(all, user)
				include(user)
			}
		}
	}
	for _, k := range all {
		if included[k] {
			continue
		}
		included[k] = true
		p := d.kustomization(&sandbox.Kustomization{File: k.File})
		p.declares = slices.ContainsFunc(d.index.Manifests(d.index.Tree(k)), func(file string) bool { return declaresParts(d.file(file).Data) })
		p.label = d.labelOfPath(filepath.Dir(k.File), p.declares)
		if k.Component {
			p = &Part{Name: p.Name, Kind: Missing, path: k.File, label: p.label}
			d.note(p, document.Position{File: d.display(k.File)}, "no kustomization in the input uses this component", "add one that does", unread.Scope{})
		}
		d.candidates = append(d.candidates, p)
	}
	return listed
}

// usersOf searches the repository for the kustomizations that include a component.
func (d *discovery) usersOf(component *overlay.Kustomization) (users []*overlay.Kustomization) {
	for _, root := range slices.DeleteFunc(slices.Clone(d.roots), func(root string) bool { return !input.IsWithin(component.File, root) }) {
		_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() && path != root && strings.HasPrefix(entry.Name(), ".") {
				return fs.SkipDir
			}
			if overlay.IsKustomization(path) {
				if k := d.index.At(filepath.Dir(path)); k != nil && !k.Component && slices.Contains(d.index.Tree(k), component) {
					users = append(users, k)
				}
			}
			return nil
		})
	}
	return users
}

// kustomization returns the part for a build. If that only lists manifests, they are read as they are, so that
// they can be fixed.
func (d *discovery) kustomization(build *sandbox.Kustomization) *Part {
	directory := filepath.Dir(build.File)
	p := &Part{Name: d.display(directory), Kind: Kustomization, path: build.File, Namespace: cmp.Or(build.Edits.Namespace, build.Namespace)}
	tree := []*overlay.Kustomization{{File: build.File}}
	if k := d.index.At(directory); k != nil {
		tree[0] = new(*k)
	} else {
		p.Kind = Manifests
	}
	for _, entry := range slices.Concat(build.Edits.Resources, build.Edits.Components) {
		tree[0].Resources = append(slices.Clip(tree[0].Resources), filepath.Join(directory, entry))
	}
	tree = d.index.Tree(tree[0])
	manifests := d.index.Manifests(tree)
	changes := hasEdits(build)
	for _, k := range tree {
		p.uses = slices.Concat(p.uses, []string{k.File}, k.Patches, k.Configs, k.Inputs)
		changes = changes || k.Transforms
	}
	p.uses = append(p.uses, manifests...)
	for _, file := range manifests {
		if info, err := os.Stat(file); err != nil || info.IsDir() || !d.contains(file) {
			changes = true
		} else if name := d.display(file); !d.Excluded(name) {
			p.Written = append(p.Written, name)
		}
	}
	if changes {
		p.job = &sandbox.Job{Kustomization: build}
	} else {
		p.Files, p.Written = p.Written, nil
	}
	return p
}

func hasEdits(build *sandbox.Kustomization) bool {
	e := &build.Edits
	return build.Namespace+e.Namespace+e.NamePrefix+e.NameSuffix != "" || len(e.Patches)+len(e.Images)+len(e.Replicas)+len(e.Labels)+len(e.CommonAnnotations) > 0
}

// addCharts adds the charts that no other depends on, once for each values file that names an environment.
func (d *discovery) addCharts(charts []string) {
	needed := map[string]bool{}
	for _, chart := range charts {
		about, _ := document.ReadText(string(d.file(filepath.Join(chart, chartFile)).Data))
		needed[chart] = needed[chart] || about.Get("type").Text() == "library" ||
			filepath.Base(filepath.Dir(chart)) == "charts" && slices.Contains(charts, filepath.Dir(filepath.Dir(chart)))
		for _, dependency := range about.Get("dependencies").Items() {
			if path, ok := strings.CutPrefix(dependency.Get("repository").Text(), "file://"); ok && filepath.Join(chart, path) != chart {
				needed[filepath.Join(chart, path)] = true
			}
		}
	}
	for _, chart := range slices.DeleteFunc(charts, func(chart string) bool { return needed[chart] }) {
		variants, others := d.valuesFiles(chart)
		declares := declaresParts(d.chartText(chart))
		for _, file := range variants {
			release := &sandbox.Chart{Path: chart, Namespace: d.Namespace, Values: map[string]any{}}
			p := d.chart(release)
			p.label, p.declares = d.labelOfPath(chart, false), declares
			if file != "" {
				d.addValuesFile(p, release.Values, file)
				p.label = cmp.Or(labelOfValues(file[len(chart):]), p.label)
			}
			for _, other := range others {
				d.note(p, document.Position{File: d.display(other)}, "nothing in the input says where this values file is used", "pass the output of helm template with it", unread.Scope{})
			}
			d.candidates = append(d.candidates, p)
		}
	}
}

// valuesFiles returns a chart's values files that name an environment or were named as arguments, and the other
// ones. If there are none of the first, "" stands for the chart's own values.
func (d *discovery) valuesFiles(chart string) (variants, others []string) {
	for i, path := range d.all {
		below, ok := strings.CutPrefix(path, chart+string(filepath.Separator))
		first, _, _ := strings.Cut(filepath.ToSlash(below), "/")
		switch {
		case !ok || slices.Contains([]string{"templates", "charts", "crds", "ci", "examples", "files", "tests", "values.yaml"}, first) || filepath.Ext(path) == ".json":
		case bytes.Contains(d.file(path).Data, []byte("\napiVersion")), bytes.HasPrefix(d.file(path).Data, []byte("apiVersion")):
		case labelOfValues(below) != "", d.Sources[i].Directory == "" && strings.Contains(below, "values"):
			variants = append(variants, path)
		case strings.Contains(below, "values"):
			others = append(others, path)
		}
	}
	if len(variants) == 0 {
		variants = []string{""}
	}
	return variants, others
}

// chart returns the part for a release.
func (d *discovery) chart(release *sandbox.Chart) *Part {
	path := filepath.Join(release.Path, chartFile)
	p := &Part{
		Name: d.display(release.Path), Kind: Chart, Namespace: release.Namespace, path: path, uses: []string{path},
		job: &sandbox.Job{Chart: release}, values: []string{d.display(filepath.Join(release.Path, "values.yaml"))},
	}
	templates := filepath.Join(release.Path, "templates") + string(filepath.Separator)
	for _, file := range d.all {
		if strings.HasPrefix(file, templates) && !bytes.Contains(d.file(file).Data, []byte("{{")) {
			p.Written = append(p.Written, d.display(file))
		}
	}
	return p
}

// addValuesFile merges a file into the values of a part's chart.
func (d *discovery) addValuesFile(p *Part, values map[string]any, path string) {
	name := d.display(path)
	p.uses, p.values = append(p.uses, path), append(p.values, name)
	if err := sandbox.AddValues(values, d.file(path).Data); err != nil {
		d.note(p, document.Position{File: name}, "the values could not be read: "+d.shorten(err.Error()), "correct the file", d.scopeOfChanges(p))
	}
}

// chartText returns the templates and values of a chart, for a guess at what it deploys.
func (d *discovery) chartText(chart string) (text []byte) {
	for _, path := range d.all {
		if strings.HasPrefix(path, chart+string(filepath.Separator)) {
			text = append(append(text, d.file(path).Data...), '\n')
		}
	}
	return text
}
