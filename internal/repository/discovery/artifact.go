package discovery

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// artifact is a path in what a Flux source delivers.
type artifact struct {
	// url is that of the source, or its name if it is not in the input.
	url string
	// path is where that is on the disk, or "".
	path string
	// has reports whether the source delivers a file.
	has func(path string) bool
	// sources are the objects that it comes from.
	sources []object
}

// source returns the Flux source that a reference names. Its Node is nil if it is not in the input.
func (d *discovery) source(c *declaration, reference *document.Node) object {
	found, _ := d.lookUp(c, reference.Get("kind").Text(), cmp.Or(reference.Get("namespace").Text(), c.namespace()), reference.Get("name").Text())
	return found
}

// artifact resolves a path in the source that a reference names.
func (d *discovery) artifact(c *declaration, reference *document.Node, below string) artifact {
	kind, name := reference.Get("kind").Text(), reference.Get("name").Text()
	below = path.Clean("/" + below)[1:] // Flux treats .. at the root as the root
	if kind == "ExternalArtifact" {
		if generator, _ := d.lookUp(c, "ArtifactGenerator", cmp.Or(reference.Get("namespace").Text(), c.namespace()), name); generator.Node != nil {
			return d.generated(c, generator, name, below)
		}
	}
	// A source that is not in the input was created by hand, which is how the one that Flux starts from begins.
	if first, _ := d.lookUp(c, "GitRepository", "", bootstrap); first.At("spec", "url") != nil {
		d.repositories.own[sandbox.BareURL(first.At("spec", "url").Text())] = true
	}
	source := d.source(c, reference)
	spec := source.Get("spec")
	a := artifact{url: cmp.Or(spec.Get("url").Text(), path.Join(spec.Get("endpoint").Text(), spec.Get("bucketName").Text()), name)}
	if name == bootstrap && kind != "HelmRepository" {
		d.repositories.own[sandbox.BareURL(a.url)] = true
	}
	if kind == "GitRepository" || d.isAtHand(a.url) {
		a.path = d.locate(c, a.url, below)
	}
	if source.Node != nil {
		a.sources = []object{source}
	}
	a.has = d.notIgnored(filepath.Clean(strings.TrimSuffix(a.path, filepath.FromSlash("/"+below))), spec.Get("ignore").Text())
	return a
}

// notIgnored returns whether a file is left by the .sourceignore files below a root, and by a source's own patterns.
func (d *discovery) notIgnored(root, own string) func(path string) bool {
	return func(path string) bool {
		below, err := filepath.Rel(root, path)
		if err != nil || !filepath.IsLocal(below) {
			return true
		}
		elements := strings.Split(below, string(filepath.Separator))
		var patterns []gitignore.Pattern
		for i := range elements {
			file := filepath.Join(root, filepath.Join(elements[:i]...), sourceignore.IgnoreFile)
			text, known := d.texts[file]
			if !known {
				text = d.file(file).Data
				d.texts[file] = text
			}
			patterns = append(patterns, sourceignore.ReadPatterns(bytes.NewReader(text), elements[:i:i])...)
		}
		if patterns = append(patterns, sourceignore.ReadPatterns(strings.NewReader(own), nil)...); len(patterns) == 0 {
			return !sourceignore.NewDefaultMatcher(nil, nil).Match(elements, false)
		}
		return !sourceignore.NewMatcher(patterns).Match(elements, false)
	}
}

// generated resolves a path in an artifact of an ArtifactGenerator. That is possible if its copies come from one
// source and keep their places relative to each other, so that a directory on the disk can stand for it.
func (d *discovery) generated(c *declaration, generator object, name, below string) artifact {
	unresolved := artifact{url: name, sources: []object{generator}}
	artifacts, sources := generator.At("spec", "artifacts").Items(), generator.At("spec", "sources").Items()
	own := &declaration{object: generator, at: c.at}
	own.in = c.in
	var whole artifact
	var copied []string
	for _, operation := range artifacts[slices.IndexFunc(artifacts, func(one *document.Node) bool { return one.Get("name").Text() == name })].Get("copy").Items() {
		alias, from, _ := strings.Cut(operation.Get("from").Text(), "/")
		at := slices.IndexFunc(sources, func(one *document.Node) bool { return "@"+one.Get("alias").Text() == alias })
		from, contents := strings.CutSuffix(from, "**")
		if at < 0 || sources[at].Get("kind").Text() == "ExternalArtifact" || strings.ContainsAny(from, "*?[{") {
			return unresolved
		}
		one := d.artifact(own, sources[at], from)
		to := strings.TrimPrefix(operation.Get("to").Text(), "@artifact")
		if !contents && (strings.HasSuffix(to, "/") || isDirectory(one.path)) {
			to = path.Join(to, path.Base("/"+from))
		}
		// The way from this copy to the wanted path must lead to one place on the disk for all of them.
		way, _ := filepath.Rel(path.Join("/", to), "/"+below)
		target := filepath.Join(one.path, way)
		if one.path == "" || whole.has != nil && (target != whole.path || one.url != whole.url) {
			return unresolved
		}
		whole, copied = one, append(copied, one.path)
		whole.path = target
	}
	if whole.has == nil || !d.contains(whole.path) {
		return unresolved
	}
	delivered := whole.has
	whole.sources, whole.has = append(whole.sources, generator), func(file string) bool {
		return delivered(file) && slices.ContainsFunc(copied, func(from string) bool { return input.IsWithin(file, from) })
	}
	return whole
}

// takeFrom lists what the sources of a part do that is not evaluated, and the files that they do not deliver.
func (d *discovery) takeFrom(p *Part, from *artifact) {
	for _, source := range from.sources {
		d.noteFields(p, source)
	}
	files := slices.Clone(p.uses)
	if p.Kind == Chart {
		_ = filepath.WalkDir(filepath.Join(from.path, "templates"), func(path string, _ fs.DirEntry, _ error) error {
			files = append(files, path)
			return nil
		})
	}
	at := slices.IndexFunc(files, func(file string) bool {
		return (file != p.path || p.Kind != Manifests) && input.Exists(file) && !isDirectory(file) && !from.has(file)
	})
	if at >= 0 {
		p.doubt(document.Position{File: d.display(files[at])}, p.Name+" needs this file, but its Flux source leaves it out", "deliver it, or stop using it")
	}
}
