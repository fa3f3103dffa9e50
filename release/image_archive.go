package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"

	"github.com/sluice-dev/sluice/release/image"
)

// repository is the chart's default image.repository.
const repository = "ghcr.io/sluice-dev/sluice"

const imageArchive = "sluice-image.tar"

// packImage writes the image as an OCI archive under the chart's default name, for kind load
// image-archive. kind runs ctr images import --all-platforms, which needs the blobs of every
// architecture, and only takes a full name from containerd's own annotation.
func (r *release) packImage(index v1.ImageIndex) error {
	directory, err := os.MkdirTemp("", "sluice-image-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(directory) }()
	path, err := layout.Write(directory, empty.Index)
	if err != nil {
		return err
	}
	err = path.AppendIndex(index, layout.WithAnnotations(map[string]string{
		"io.containerd.image.name": repository + ":" + r.about.Version, "org.opencontainers.image.ref.name": r.about.Version,
	}))
	if err != nil {
		return err
	}
	var files []image.File
	err = fs.WalkDir(os.DirFS(directory), ".", func(name string, found fs.DirEntry, err error) error {
		if err == nil && !found.IsDir() {
			files = append(files, image.File{Path: "/" + name, Source: filepath.Join(directory, name), Mode: 0o644})
		}
		return err
	})
	if err != nil {
		return err
	}
	out, err := os.Create(filepath.Join(r.out, imageArchive))
	if err != nil {
		return err
	}
	return errors.Join(image.WriteLayer(out, files...), out.Close())
}
