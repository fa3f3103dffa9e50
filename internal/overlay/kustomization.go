// Package overlay reads kustomization files without rendering them, to tell the patches in a
// directory from its manifests.
package overlay

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// names are the file names that kustomize looks for.
var names = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// IsKustomization reports whether kustomize reads a file of that name.
func IsKustomization(file string) bool { return slices.Contains(names, filepath.Base(file)) }

// In returns the path of a directory's kustomization file, or "" if it has none.
func In(directory string) string {
	for _, name := range names {
		path := filepath.Join(directory, name)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			return path
		}
	}
	return ""
}

// Kustomization lists what a kustomization file refers to. Its paths are joined with the file's
// directory.
type Kustomization struct {
	File string
	// Resources are the manifests, directories and URLs that it includes.
	Resources []string
	// Patches are the files with patches. Data are the other files that it reads and that are not
	// objects for the cluster, such as the content of a generated ConfigMap.
	Patches, Data []string
	// Transforms is true if it changes or generates objects.
	Transforms bool
	// Component is true if it can only be built as a part of another.
	Component bool
}

// listingFields do not affect the content of objects.
var listingFields = []string{"apiVersion", "kind", "metadata", "resources", "bases", "buildMetadata", "sortOptions"}

// Parse reads a kustomization file. One that is malformed may do anything.
func Parse(file *document.File) *Kustomization {
	k := &Kustomization{File: file.Name}
	for doc, err := range document.Read(file) {
		if err != nil {
			k.Transforms = true
			break
		}
		k.Component = doc.Root.Get("kind").Text() == "Component"
		for _, field := range doc.Root.Entries() {
			k.Transforms = k.Transforms || !slices.Contains(listingFields, field.Key) && (len(field.Children) > 0 || field.Text() != "")
			k.addField(field)
		}
	}
	return k
}

func (k *Kustomization) addField(field *document.Node) {
	k.add(&k.Data, field.Get("path").Text()) // openapi
	for _, item := range field.Items() {
		switch field.Key {
		case "resources", "bases", "components":
			k.add(&k.Resources, item.Text())
		case "patches", "patchesStrategicMerge", "patchesJson6902":
			k.add(&k.Patches, item.Text()+item.Get("path").Text())
		case "transformers", "generators", "validators", "configurations", "crds", "replacements":
			k.add(&k.Data, item.Text()+item.Get("path").Text())
		case "configMapGenerator", "secretGenerator", "helmCharts":
			k.add(&k.Data, item.Get("valuesFile").Text())
			for _, source := range slices.Concat(item.Get("files").Items(), item.Get("envs").Items(), item.Get("additionalValuesFiles").Items()) {
				k.add(&k.Data, source.Text()[strings.IndexByte(source.Text(), '=')+1:])
			}
		}
	}
}

// add records a path, unless the entry is empty or an inline patch.
func (k *Kustomization) add(to *[]string, entry string) {
	if entry != "" && !strings.Contains(entry, "\n") {
		*to = append(*to, filepath.Join(filepath.Dir(k.File), entry))
	}
}
