package image

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// File is an entry in a layer: a copy of Source, the bytes in Content, or a directory if both are
// empty.
type File struct {
	// Path is the absolute path in the image.
	Path    string
	Source  string
	Content []byte
	Mode    int64
	// Owner is both the UID and the GID.
	Owner int
}

// WriteLayer writes the files as a tar archive without timestamps, so the output is reproducible.
func WriteLayer(to io.Writer, files ...File) error {
	w := tar.NewWriter(to)
	for _, f := range files {
		if err := f.write(w); err != nil {
			return fmt.Errorf("%s: %w", f.Path, err)
		}
	}
	return w.Close()
}

func (f File) write(w *tar.Writer) error {
	header := &tar.Header{
		Typeflag: tar.TypeReg, Name: f.Path[1:], Mode: f.Mode, Uid: f.Owner, Gid: f.Owner, Size: int64(len(f.Content)),
	}
	if f.Source == "" {
		if f.Content == nil {
			header.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(header); err != nil {
			return err
		}
		_, err := w.Write(f.Content)
		return err
	}
	in, err := os.Open(f.Source)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // read-only
	info, err := in.Stat()
	if err != nil {
		return err
	}
	header.Size = info.Size()
	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err = io.Copy(w, in)
	return err
}

// WriteFile writes files as a tar to path.
func WriteFile(path string, files ...File) error {
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(WriteLayer(out, files...), out.Close())
}

// Stack builds an amd64 image from uncompressed tar files and a config. It is for images that are
// never pushed.
func Stack(config v1.Config, layers ...string) (v1.Image, error) {
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{Architecture: "amd64", OS: "linux", Config: config})
	if err != nil {
		return nil, err
	}
	for _, path := range layers {
		layer, err := openLayer(path)
		if err != nil {
			return nil, err
		}
		if image, err = mutate.AppendLayers(image, layer); err != nil {
			return nil, err
		}
	}
	return image, nil
}

// openLayer reads a tar file once to compute its digest.
func openLayer(path string) (*uncompressed, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = in.Close() }() // read-only
	sum := sha256.New()
	size, err := io.Copy(sum, in)
	if err != nil {
		return nil, err
	}
	return &uncompressed{path, v1.Hash{Algorithm: "sha256", Hex: hex.EncodeToString(sum.Sum(nil))}, size}, nil
}

// uncompressed is a plain tar layer. Compressing a local image would only cost time.
type uncompressed struct {
	path string
	hash v1.Hash
	size int64
}

func (l *uncompressed) Digest() (v1.Hash, error)             { return l.hash, nil }
func (l *uncompressed) DiffID() (v1.Hash, error)             { return l.hash, nil }
func (l *uncompressed) Compressed() (io.ReadCloser, error)   { return os.Open(l.path) }
func (l *uncompressed) Uncompressed() (io.ReadCloser, error) { return os.Open(l.path) }
func (l *uncompressed) Size() (int64, error)                 { return l.size, nil }
func (l *uncompressed) MediaType() (types.MediaType, error) {
	return types.DockerUncompressedLayer, nil
}
