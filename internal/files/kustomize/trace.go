package kustomize

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
)

// tracer maps positions in rendered manifests to their sources. Kustomize only records the file of
// each object, so the rest is found by comparing the object with that file and with the patches.
type tracer struct {
	// kustomization and directory are the paths as the user gave them, and root is the directory's
	// real path.
	kustomization, directory, root string
	rendered                       *document.File
	// read holds the files of the build by real path, in the order in which they were read.
	read func() []*document.File
	// origins holds the real path of each rendered object's file, or "" if it is not known.
	origins []string

	once    sync.Once
	objects []traced
	// byFile holds the objects of the source files. patches holds those of patch files, and others the
	// files that are not manifests; in both, the one that is applied last comes first.
	byFile  map[string][]written
	patches []written
	others  []*document.File
}

// Trace returns the text of a build as a file whose positions refer to its sources. read is called when the
// first position is needed.
func Trace(kustomization string, text []byte, origins []string, read func() []*document.File) *document.File {
	directory := filepath.Dir(kustomization)
	root, _, _ := filesys.MakeFsOnDisk().CleanedAbs(directory)
	t := &tracer{kustomization: kustomization, directory: directory, root: root.String(), read: read, origins: origins, rendered: document.NewFile(kustomization, text)}
	return document.NewGenerated(kustomization, text, t.source)
}

// written is a node in a source file.
type written struct {
	*document.Node
	in *document.Document
}

func (w written) position() document.Position { return w.in.Position(w.Node) }

// traced is a rendered object with the candidates for its source. base is zero for a generated object.
type traced struct {
	*document.Document
	origin  string
	base    written
	patches []written
}

func (t *tracer) index() {
	t.byFile = map[string][]written{}
	isPatch, read := map[string]bool{}, t.read()
	for _, file := range read {
		if overlay.IsKustomization(file.Name) {
			for _, patch := range overlay.Parse(file).Patches {
				isPatch[patch] = true
			}
		}
	}
	var kustomizations []*document.File
	for _, file := range slices.Backward(read) {
		_, known := t.byFile[file.Name]
		switch {
		case known:
			continue
		case overlay.IsKustomization(file.Name): // an overlay is read before its base
			kustomizations = slices.Insert(kustomizations, 0, file)
		case !slices.Contains(t.origins, file.Name):
			t.others = append(t.others, file)
		}
		t.byFile[file.Name] = objectsIn(file)
		if isPatch[file.Name] {
			t.patches = append(t.patches, t.byFile[file.Name]...)
		}
	}
	t.others = append(t.others, kustomizations...)
	for doc, err := range document.Read(t.rendered) {
		if err != nil || len(t.objects) == len(t.origins) {
			return
		}
		object := traced{Document: doc, origin: t.origins[len(t.objects)]}
		if bases := named(t.byFile[object.origin], doc.Root); len(bases) > 0 {
			object.base = slices.MaxFunc(bases, func(a, b written) int { return cmp.Compare(likeness(a, doc.Root), likeness(b, doc.Root)) })
		}
		object.patches = slices.DeleteFunc(named(t.patches, doc.Root), func(patch written) bool {
			return object.base.Node != nil && !strings.Contains(nameOf(patch.Node), nameOf(object.base.Node))
		})
		t.objects = append(t.objects, object)
	}
}

func objectsIn(file *document.File) (all []written) {
	for doc, err := range document.Read(file) {
		if err != nil {
			continue
		}
		for object := range document.Objects(doc.Root) {
			all = append(all, written{object, doc})
		}
	}
	return all
}

func nameOf(object *document.Node) string { return object.At("metadata", "name").Text() }

// named returns the candidates that have the kind and name of an object, before any prefix and suffix.
func named(candidates []written, object *document.Node) (all []written) {
	for _, one := range candidates {
		if name := nameOf(one.Node); name != "" && strings.Contains(nameOf(object), name) && one.Get("kind").Text() == object.Get("kind").Text() {
			all = append(all, one)
		}
	}
	return all
}

// likeness ranks candidates by the length of their name, and then by their namespace.
func likeness(candidate written, object *document.Node) int {
	rank := 2 * len(nameOf(candidate.Node))
	if document.Equal(candidate.At("metadata", "namespace"), object.At("metadata", "namespace")) {
		rank++
	}
	return rank
}

// source implements document.Origin. Without a better answer, it is the kustomization itself.
func (t *tracer) source(at document.Position) document.Position {
	t.once.Do(t.index)
	offset := t.rendered.Offset(at.Line, at.Column)
	i := sort.Search(len(t.objects), func(i int) bool { return t.objects[i].End > offset })
	if i == len(t.objects) {
		return document.Position{File: t.kustomization, Line: 1, Column: 1}
	}
	found := t.trace(&t.objects[i], offset, at)
	if found.File == "" {
		return document.Position{File: t.kustomization, Line: 1, Column: 1}
	}
	found.File = t.display(found.File)
	return found
}

// display converts a real path to one that starts like the -k argument, unless a symbolic link in that
// makes ".." lead elsewhere.
func (t *tracer) display(path string) string {
	relative, err := filepath.Rel(t.root, path)
	if err != nil {
		return path
	}
	given := filepath.Join(t.directory, relative)
	want, _ := os.Stat(path)
	if got, err := os.Stat(given); err != nil || !os.SameFile(got, want) {
		return path
	}
	return given
}

// trace returns the source of an offset in a rendered object, or the zero Position.
func (t *tracer) trace(object *traced, offset int, at document.Position) document.Position {
	path := pathTo(object.Root, offset)
	node := path[len(path)-1]
	var counterparts []written
	for _, source := range append(slices.Clone(object.patches), object.base) {
		if found, depth := follow(source.Node, path); depth == len(path) {
			counterparts = append(counterparts, written{found, source.in})
		}
	}
	if i := slices.IndexFunc(counterparts, func(one written) bool { return document.Equal(one.Node, node) }); i >= 0 {
		return t.within(counterparts[i], node, offset, at)
	}
	if len(node.Children) == 0 && node != object.Root {
		if found, ok := t.search(node, at); ok {
			return found
		}
	}
	if inBase, depth := follow(object.base.Node, path); depth == len(path) || depth > 0 && len(counterparts) == 0 {
		return written{inBase, object.base.in}.position()
	}
	if len(counterparts) > 0 {
		return counterparts[0].position()
	}
	if object.origin == "" || t.byFile[object.origin] == nil && !overlay.IsKustomization(object.origin) {
		return document.Position{}
	}
	return document.Position{File: object.origin, Line: 1, Column: 1}
}

// within returns the position in source, which equals node, that corresponds to a rendered one.
func (t *tracer) within(source written, node *document.Node, offset int, at document.Position) document.Position {
	if node.Kind != document.String || offset <= node.Source.Start {
		return source.position()
	}
	text := source.in.Text(source.Node)
	return text.Position(t.offsetIn(node, at))
}

// offsetIn returns the offset in a rendered string of a position within it.
func (t *tracer) offsetIn(node *document.Node, at document.Position) int {
	text := (&document.Document{File: t.rendered}).Text(node)
	return sort.Search(len(text.Value), func(offset int) bool {
		here := text.Position(offset)
		return cmp.Or(cmp.Compare(here.Line, at.Line), cmp.Compare(here.Column, at.Column)) >= 0
	})
}

// search looks for a value in the files that are not manifests: JSON patches, inline patches and
// the input of generators. A short value also needs its name there, so that "1" is not found anywhere.
func (t *tracer) search(node *document.Node, at document.Position) (document.Position, bool) {
	const distinctive = 8
	name := cmp.Or(node.Parent().Get("name").Text(), node.Key)
	offset := t.offsetIn(node, at)
	start := strings.LastIndexByte(node.Value[:offset], '\n') + 1
	line, _, _ := strings.Cut(node.Value[start:], "\n")
	for _, file := range t.others {
		if start+len(line) < len(node.Value) && string(file.Data) == node.Value {
			return file.Position(offset), true
		}
	}
	for _, file := range t.others {
		from := bytes.Index(file.Data, []byte(name))
		if len(line) >= distinctive && indexWord(file.Data, line, max(from, 0)) < 0 {
			from = 0
		} else if from < 0 && len(line) < distinctive {
			continue
		}
		if found := indexWord(file.Data, line, max(from, 0)); found >= 0 && line != "" {
			return file.Position(found + offset - start), true
		}
	}
	return document.Position{}, false
}

// indexWord returns the first offset at or after from where a text is a whole value, or -1.
func indexWord(data []byte, text string, from int) int {
	isEdge := func(at int) bool {
		return at < 0 || at >= len(data) || strings.IndexByte(" \t\r\n\"'=,[]{}", data[at]) >= 0
	}
	for from < len(data) {
		next := bytes.Index(data[from:], []byte(text))
		if next < 0 {
			break
		}
		if from += next; isEdge(from-1) && isEdge(from+len(text)) {
			return from
		}
		from++
	}
	return -1
}
