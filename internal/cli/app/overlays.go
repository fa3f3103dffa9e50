package app

import (
	"path/filepath"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
)

// role is what an input is used for.
type role uint8

const (
	manifestRole role = iota
	// configRole is a patch, or another file that configures the build of a kustomization.
	configRole
	// contextRole is an object that describes the cluster, and is not checked.
	contextRole
)

// readQuietly returns an empty file for one that is unreadable. If it is an input, the review reports that.
func readQuietly(name string) *document.File {
	var data []byte
	if !(&Input{Name: name}).ReadsOnce() {
		data, _ = ReadFile(name)
	}
	return document.NewFile(name, data)
}

// markPatches finds the inputs that kustomizations use as something other than manifests, for the commands
// that read files as they are written.
func markPatches(inputs []*Input) {
	index, here := overlay.NewIndex(readQuietly), absolute(".")
	for _, in := range inputs {
		if in.IsStandard() || in.rendered {
			continue
		}
		path := filepath.Clean(in.Name)
		if !filepath.IsAbs(path) {
			path = filepath.Join(here, path)
		}
		if k := index.At(filepath.Dir(path)); k != nil && k.File == path && k.Transforms {
			in.overlay = k.File
		}
		for _, k := range index.Owners(path) {
			if k.Configures(path) {
				in.role, in.overlay = configRole, k.File
			}
		}
	}
}

// noteOverlays lists the kustomizations that have no effect on inputs which are read as they are written.
func (a *App) noteOverlays(inputs []*Input) {
	for _, in := range inputs {
		if name := relative(in.overlay); in.overlay != "" {
			a.Unread().Add("", unread.Item{File: name, Message: "the patches and other changes of this kustomization were not applied", Remedy: "render it with -k " + filepath.Dir(name)})
		}
	}
}

// relative returns a path relative to the working directory if it is below that.
func relative(path string) string {
	if below, err := filepath.Rel(absolute("."), path); err == nil && filepath.IsLocal(below) {
		return below
	}
	return path
}
