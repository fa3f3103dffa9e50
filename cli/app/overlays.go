package app

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/report"
)

// role is what a kustomization uses a file for.
type role uint8

const (
	manifestRole role = iota
	patchRole
	configRole
)

// kustomizations holds the kustomization of each directory by absolute path, or nil if it has none.
type kustomizations map[string]*overlay.Kustomization

// around loads the kustomizations of a directory and its ancestors. Only those may use its files as
// patches.
func (all kustomizations) around(directory string) {
	for ; ; directory = filepath.Dir(directory) {
		if _, known := all[directory]; known {
			return
		}
		all[directory] = nil
		if name := overlay.In(directory); name != "" {
			k := overlay.Parse(readQuietly(name))
			for _, config := range k.Configs {
				k.AddTransformers(readQuietly(config))
			}
			all[directory] = k
		}
	}
}

// readQuietly returns an empty file for one that is unreadable. If it is an input, the review reports that.
func readQuietly(name string) *document.File {
	var data []byte
	if !(&Input{Name: name}).ReadsOnce() {
		data, _ = ReadFile(name)
	}
	return document.NewFile(name, data)
}

// markPatches sets the role of the inputs that kustomizations use as something other than manifests.
func markPatches(inputs []*Input) {
	all, paths := kustomizations{}, map[string]*Input{}
	here := absolute(".")
	for _, in := range inputs {
		if in.IsStandard() || in.rendered {
			continue
		}
		path := in.Name
		if !filepath.IsAbs(path) {
			path = filepath.Join(here, path)
		}
		paths[filepath.Clean(path)] = in
		all.around(filepath.Dir(path))
	}
	maps.DeleteFunc(all, func(_ string, k *overlay.Kustomization) bool { return k == nil })
	included := map[string]bool{}
	for _, k := range all {
		for _, resource := range k.Resources {
			included[resource] = true
		}
	}
	for _, k := range all {
		all.mark(k, paths, included)
	}
}

// mark annotates the inputs, by absolute path, that belong to a kustomization. included holds the
// paths that any kustomization lists as a resource.
func (all kustomizations) mark(k *overlay.Kustomization, inputs map[string]*Input, included map[string]bool) {
	directory := filepath.Dir(k.File)
	for as, files := range map[role][]string{patchRole: k.Patches, configRole: k.Configs} {
		for _, file := range files {
			if in := inputs[file]; in != nil && !included[file] {
				in.role, in.overlay = as, directory
			}
		}
	}
	in := inputs[k.File]
	if in == nil {
		return
	}
	in.buildable, in.opaque = !included[directory] && !k.Component, k.Opaque
	outside := slices.DeleteFunc(slices.Clone(k.Resources), func(resource string) bool {
		return inputs[resource] != nil || all[resource] != nil && inputs[all[resource].File] != nil
	})
	if in.outside = &outside; k.Transforms || len(outside) > 0 {
		in.overlay = directory
	}
}

// warnOfOverlays reports once that the inputs are read without the effect of their kustomizations.
func (a *App) warnOfOverlays(inputs []*Input) {
	const key, shown = "\x00overlays", 3
	var buildable, owners []string
	skipped := 0
	for _, in := range inputs {
		if in.buildable {
			buildable = append(buildable, filepath.Dir(in.Name))
		}
		if in.overlay != "" && !slices.Contains(owners, relative(in.overlay)) {
			owners = append(owners, relative(in.overlay))
		}
		if in.role == patchRole {
			skipped++
		}
	}
	if len(owners) == 0 || a.Warned[key] {
		return
	}
	a.Warned[key] = true
	if len(buildable) == 0 {
		buildable = owners
	}
	advice := "-k " + strings.Join(buildable[:min(shown, len(buildable))], " or -k ")
	if more := len(buildable) - shown; more > 0 {
		advice += fmt.Sprintf(" (%d more)", more)
	}
	patches := ""
	if skipped > 0 {
		patches = ", and skipped " + report.Count(skipped, "patch file")
	}
	a.Warn(fmt.Errorf("the input contains kustomize overlays; Sluice read the manifests as written%s; to render an overlay, use %s", patches, advice))
}

// relative returns a path relative to the working directory if it is below that.
func relative(path string) string {
	if below, err := filepath.Rel(absolute("."), path); err == nil && filepath.IsLocal(below) {
		return below
	}
	return path
}

// patch is a strategic merge patch in a file.
type patch struct {
	*document.Document
	in      *Input
	applied bool
}

func (a *App) readPatches(ctx context.Context, inputs []*Input) (all []*patch) {
	for _, in := range inputs {
		if in.role != patchRole {
			continue
		}
		if file, err := a.Read(ctx, in); err == nil {
			for doc, err := range document.Read(file) {
				if err == nil { // a JSON patch is a list, and its kustomization is opaque
					all = append(all, &patch{Document: doc, in: in})
				}
			}
		}
	}
	return all
}

// applyPatches gives each patch the content of the objects that it patches, with the patch applied.
// They are other definitions of those objects, so an answer that depends on the overlay is unknown.
// A patch that cannot be applied is marked as opaque.
func (a *App) applyPatches(ctx context.Context, inputs []*Input) {
	patches := a.readPatches(ctx, inputs)
	if len(patches) == 0 {
		return
	}
	mentionsPatched := func(text []byte) bool {
		return slices.ContainsFunc(patches, func(p *patch) bool { return bytes.Contains(text, []byte(p.Root.At("metadata", "name").Text())) })
	}
	for object := range a.objectsOf(ctx, inputs, mentionsPatched) {
		for _, p := range patches {
			if p.Root.Get("$patch") != nil || !overlay.Applies(p.Root, object) {
				continue
			}
			if merged, err := overlay.Merge(object, p.Root); err == nil {
				at := p.Position(p.Root)
				p.applied = true
				file := document.NewGenerated(p.in.Name, merged, func(document.Position) document.Position { return at })
				p.in.derived = &derived{patched: append(p.in.patched(), file)}
			}
		}
	}
	for _, p := range patches {
		if !p.applied && overlay.AffectsConnections(p.Root.Get("kind").Text()) {
			p.in.opaque = "patch"
		}
	}
}

// Unrendered returns a clause about an overlay among the reviewed inputs that may change connections
// in ways that are not known, or "".
func (a *App) Unrendered(inputs []*Input) string {
	for _, in := range inputs {
		if in.opaque != "" {
			return fmt.Sprintf("the %s in %s may change this connection; render the overlay with -k %s", in.opaque, in.Name, relative(in.overlay))
		}
		if in.outside != nil && slices.ContainsFunc(*in.outside, a.notInContext) {
			return fmt.Sprintf("%s includes resources that were not read, and may change this connection; render the overlay with -k %s", in.Name, relative(in.overlay))
		}
	}
	return ""
}

// notInContext reports whether no --context-file is or contains an absolute path.
func (a *App) notInContext(path string) bool {
	return !slices.ContainsFunc(a.ContextFiles, func(name string) bool { return IsWithin(path, name) })
}

// objectsOf yields the objects of the manifests, in the documents whose text is wanted.
func (a *App) objectsOf(ctx context.Context, inputs []*Input, wanted func([]byte) bool) iter.Seq[*document.Node] {
	return func(yield func(*document.Node) bool) {
		for _, in := range inputs {
			if in.role != manifestRole {
				continue
			}
			file, err := a.peek(ctx, in)
			if err != nil {
				continue // the review reports it
			}
			for doc, err := range document.ReadObjects(file, wanted) {
				if err != nil {
					continue
				}
				for object := range document.Objects(doc.Root) {
					if !yield(object) {
						return
					}
				}
			}
		}
	}
}
