package pipeline

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
)

// A kustomization in a plain directory is not rendered. This file finds out what that leaves open.

// kustomizations holds the kustomization files among the manifests, and the manifests by file.
type kustomizations struct {
	byDirectory map[string]Request
	byFile      map[string][]Request
	// assumption is set if any of them changes the objects that it lists.
	assumption string
	// doubts has an entry for each object that is moved into one namespace with objects from another.
	doubts map[*document.Node]string
}

func fileOf(request Request) string {
	if request.Document == nil || request.Document.File == nil {
		return ""
	}
	return filepath.Clean(request.Document.File.Name)
}

func isKustomization(request Request) bool {
	return overlay.IsKustomization(fileOf(request)) && !request.Document.File.IsGenerated()
}

func readKustomizations(requests []Request) *kustomizations {
	k := &kustomizations{byDirectory: map[string]Request{}, byFile: map[string][]Request{}, doubts: map[*document.Node]string{}}
	found := slices.DeleteFunc(slices.Clone(requests), func(request Request) bool { return !isKustomization(request) })
	if len(found) == 0 {
		return k
	}
	for _, request := range requests {
		k.byFile[fileOf(request)] = append(k.byFile[fileOf(request)], request)
	}
	for _, one := range found {
		k.byDirectory[filepath.Dir(fileOf(one))] = one
	}
	for _, one := range found {
		if slices.ContainsFunc(one.Root.Entries(), changesObjects) {
			k.assumption = cmp.Or(k.assumption, "the manifests are applied as written; for the effect of "+fileOf(one)+", use -k "+filepath.Dir(fileOf(one)))
		}
		k.noteMoves(one)
	}
	return k
}

// changesObjects reports whether a field of a kustomization can affect a connection.
func changesObjects(field *document.Node) bool {
	return !slices.Contains([]string{"apiVersion", "kind", "metadata", "resources", "bases", "images", "buildMetadata", "sortOptions"}, field.Key)
}

// noteMoves records the objects of a kustomization if its namespace field joins several namespaces.
// Objects that move together keep their relation to each other.
func (k *kustomizations) noteMoves(kustomization Request) {
	target := kustomization.Root.Get("namespace").Text()
	if target == "" {
		return
	}
	objects, stated := k.resources(kustomization, map[string]bool{}), map[string]bool{}
	for _, object := range objects {
		if namespace := object.Root.At("metadata", "namespace").Text(); namespace != "" {
			stated[namespace] = true
		}
	}
	for _, object := range objects {
		if len(stated) > 1 {
			k.doubts[object.Root] = fmt.Sprintf("%s moves objects of several namespaces into %s; use -k %s", fileOf(kustomization), target, filepath.Dir(fileOf(kustomization)))
		}
	}
}

// resources returns the objects that a kustomization lists, directly or through others.
func (k *kustomizations) resources(kustomization Request, seen map[string]bool) (all []Request) {
	for _, entry := range slices.Concat(kustomization.Root.Get("resources").Items(), kustomization.Root.Get("bases").Items()) {
		path := filepath.Join(filepath.Dir(fileOf(kustomization)), entry.Text())
		if seen[path] {
			continue
		}
		seen[path] = true
		if base, ok := k.byDirectory[path]; ok {
			all = append(all, k.resources(base, seen)...)
		}
		all = append(all, k.byFile[path]...)
	}
	return all
}
