package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

type platform struct{ system, architecture string }

// platforms are those for which the CLI is released.
var platforms = []platform{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}}

// pack writes the files of a release besides the image, and the checksums of all of them.
func (r *release) pack(ctx context.Context) error {
	chart, err := r.packChart()
	if err != nil {
		return err
	}
	manifest, err := r.writeManifest(ctx)
	if err != nil {
		return err
	}
	jar, err := r.copyPlugIn()
	if err != nil {
		return err
	}
	files := []string{chart, manifest, jar}
	var downloads []download
	for _, each := range r.platforms {
		archive, err := r.packFor(ctx, each.system, each.architecture)
		if err != nil {
			return err
		}
		found, err := r.downloadOf(each, archive)
		if err != nil {
			return err
		}
		files, downloads = append(files, archive), append(downloads, found)
	}
	packages, err := r.writePackages(downloads)
	if err != nil {
		return err
	}
	for _, name := range []string{imageArchive, "image.digest", "go.version"} {
		files = append(files, filepath.Join(r.out, name))
	}
	for _, architecture := range r.architectures {
		files = append(files, r.sbomFile(architecture))
	}
	return r.writeChecksums(append(files, packages...))
}

func (r *release) copyPlugIn() (string, error) {
	content, err := os.ReadFile(r.plugIn)
	if err != nil {
		return "", err
	}
	file := filepath.Join(r.out, "sluice-principal.jar")
	return file, os.WriteFile(file, content, 0o644)
}

// writeChecksums writes SHA256SUMS. The release workflow signs it, and uploads the files that it lists.
func (r *release) writeChecksums(files []string) error {
	slices.Sort(files)
	var sums strings.Builder
	for _, file := range files {
		sum, err := checksum(file)
		if err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%s  %s\n", sum, filepath.Base(file))
	}
	return os.WriteFile(filepath.Join(r.out, "SHA256SUMS"), []byte(sums.String()), 0o644)
}

func checksum(file string) (string, error) {
	content, err := os.ReadFile(file)
	return fmt.Sprintf("%x", sha256.Sum256(content)), err
}

// packFor writes the archive for one platform and returns its path. It contains the binary twice,
// because kubectl finds a plugin by the name kubectl-sluice.
func (r *release) packFor(ctx context.Context, system, architecture string) (string, error) {
	suffix := ""
	if system == "windows" {
		suffix = ".exe"
	}
	name := fmt.Sprintf("sluice_%s_%s_%s", r.about.Version, system, architecture)
	program := filepath.Join(r.out, name+suffix)
	if err := build(ctx, r.root, ".", r.about.Version, system, architecture, program); err != nil {
		return "", err
	}
	archive := filepath.Join(r.out, name+".tar.gz")
	err := r.archive(archive, []entry{
		{program, "sluice" + suffix, 0o755}, {program, "kubectl-sluice" + suffix, 0o755},
		{filepath.Join(r.root, "LICENSE"), "LICENSE", 0o644}, {filepath.Join(r.root, "README.md"), "README.md", 0o644},
		{filepath.Join(r.root, "charts", "helm-plugin", "plugin.yaml"), "helm-plugin/plugin.yaml", 0o644},
	})
	if err != nil {
		return "", fmt.Errorf("%s: %w", archive, err)
	}
	return archive, os.Remove(program)
}

// entry is one file in an archive.
type entry struct {
	source, name string
	mode         int64
}

// archive packs the entries in order, with the revision's timestamp.
func (r *release) archive(file string, entries []entry) error {
	out, err := os.Create(file)
	if err != nil {
		return err
	}
	defer func() { _ = out.Close() }()
	packed := gzip.NewWriter(out)
	w := tar.NewWriter(packed)
	for _, each := range entries {
		content, err := os.ReadFile(each.source)
		if err != nil {
			return err
		}
		header := &tar.Header{Typeflag: tar.TypeReg, Name: each.name, Mode: each.mode, Size: int64(len(content)), ModTime: r.about.Created, Format: tar.FormatUSTAR}
		if err := w.WriteHeader(header); err != nil {
			return err
		}
		if _, err := w.Write(content); err != nil {
			return err
		}
	}
	if err := w.Close(); err != nil {
		return err
	}
	if err := packed.Close(); err != nil {
		return err
	}
	return out.Close()
}
