// Package kustomize renders a kustomization as kubectl does, and traces the result back to its
// source files.
package kustomize

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
)

// building serializes builds, because kustomize keeps the OpenAPI schema in a global variable.
var building sync.Mutex

// Render builds the kustomization in the given file with kubectl's options: no plugins, no Helm, and no
// files outside a kustomization's directory. limit bounds the size of all files that it reads, and of the
// result. Positions in the result refer to the source files, whose paths it also returns.
func Render(kustomization string, limit int) (rendered *document.File, sources []string, err error) {
	built, err := Build(disk{filesys.MakeFsOnDisk(), limit}, kustomization, limit, types.LoadRestrictionsRootOnly)
	if err != nil {
		return nil, nil, explain(err, filepath.Dir(kustomization))
	}
	for _, file := range built.Read {
		sources = append(sources, file.Name)
	}
	return Trace(kustomization, built.Text, built.Origins, func() []*document.File { return built.Read }), sources, nil
}

// Built is the result of a build. Its paths have no symbolic links.
type Built struct {
	Text []byte
	// Origins holds the file of each object, or "" if it is not known.
	Origins []string
	// Read holds the files of the build, in the order in which they were read.
	Read []*document.File
}

// Build runs kustomize on a file system.
func Build(from filesys.FileSystem, kustomization string, limit int, restrictions types.LoadRestrictions) (built Built, err error) {
	root, _, err := from.CleanedAbs(filepath.Dir(kustomization))
	if err != nil {
		return built, err
	}
	files := &recorder{FileSystem: from, top: root.Join(filepath.Base(kustomization)), left: limit, limit: limit}
	objects, err := build(files, root.String(), restrictions)
	if err := cmp.Or(files.failed, err); err != nil {
		return built, err
	}
	for _, object := range objects.Resources() {
		path := ""
		if origin, err := object.GetOrigin(); err == nil && origin != nil && origin.Repo == "" {
			path = root.Join(origin.Path + origin.ConfiguredIn)
		}
		built.Origins = append(built.Origins, path)
	}
	if files.addedOrigins {
		err = objects.RemoveOriginAnnotations()
	}
	text, marshalErr := objects.AsYaml()
	if len(text) > limit {
		err = fmt.Errorf("the rendered manifests: %w", &input.SizeError{Limit: limit})
	}
	built.Text, built.Read = text, files.read
	return built, errors.Join(err, marshalErr)
}

func build(files filesys.FileSystem, directory string, restrictions types.LoadRestrictions) (objects resmap.ResMap, err error) {
	building.Lock()
	defer building.Unlock()
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("kustomize cannot process these files: %v", reason)
		}
	}()
	options := krusty.MakeDefaultOptions()
	options.Reorder, options.LoadRestrictions = krusty.ReorderOptionUnspecified, restrictions
	return krusty.MakeKustomizer(options).Run(files, directory)
}

// disk reads files of a bounded size.
type disk struct {
	filesys.FileSystem
	limit int
}

func (d disk) ReadFile(path string) ([]byte, error) { return ReadFile(path, d.limit) }

// ReadFile reads a file as kustomize does, without decompressing it.
func ReadFile(path string, limit int) ([]byte, error) {
	file, err := input.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	defer func() { _ = file.Close() }()
	data, err := input.ReadBytes(file, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// explain adds the way out if the build needs an option that kubectl apply -k does not have.
func explain(err error, directory string) error {
	for _, need := range [][2]string{
		{"--enable-helm", "--enable-helm"},
		{"external plugins disabled", "--enable-alpha-plugins"},
		{"is not in or below", "--load-restrictor LoadRestrictionsNone"},
	} {
		if strings.Contains(err.Error(), need[0]) {
			return fmt.Errorf("%w; instead of -k, pipe in the output of kustomize build %s %s", err, need[1], directory)
		}
	}
	return err
}

// recorder is the file system of a build. It keeps the files that are read.
type recorder struct {
	filesys.FileSystem
	// top is the kustomization that is built. addedOrigins is true if it does not request origin
	// annotations itself.
	top          string
	addedOrigins bool
	read         []*document.File
	left, limit  int
	// failed is kept because kustomize retries an unreadable file as a directory, and reports that.
	failed error
}

func (r *recorder) ReadFile(path string) ([]byte, error) {
	data, err := r.FileSystem.ReadFile(path)
	if _, large := errors.AsType[*input.SizeError](err); large || len(data) > r.left {
		r.failed = fmt.Errorf("the files that it includes exceed the limit of %d MiB", r.limit>>20)
		return nil, r.failed
	}
	if err != nil {
		return nil, err
	}
	r.left -= len(data)
	source := document.NewFile(path, data)
	if err := document.CheckExpansion(source); err != nil {
		r.failed = err
		return nil, err
	}
	r.read = append(r.read, source)
	if path == r.top {
		return r.withOrigins(data), nil
	}
	return data, nil
}

// withOrigins makes kustomize annotate each object with its file. An invalid kustomization is left
// for kustomize to report.
func (r *recorder) withOrigins(data []byte) []byte {
	var k types.Kustomization
	if k.Unmarshal(data) != nil || k.CheckEmpty() != nil || slices.Contains(k.BuildMetadata, types.OriginAnnotations) {
		return data
	}
	var fields map[string]any
	if yaml.Unmarshal(data, &fields) != nil {
		return data
	}
	fields["buildMetadata"] = append(k.BuildMetadata, types.OriginAnnotations)
	changed, err := yaml.Marshal(fields)
	if err != nil {
		return data
	}
	r.addedOrigins = true
	return changed
}
