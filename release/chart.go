package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// packChart writes the Helm chart archive, with this version as its default image tag, and returns
// its path. It is a reproducible equivalent of helm package.
func (r *release) packChart() (string, error) {
	source := filepath.Join(r.root, "charts", "sluice")
	about, err := os.ReadFile(filepath.Join(source, "Chart.yaml"))
	if err != nil {
		return "", err
	}
	version := strings.TrimPrefix(r.about.Version, "v")
	about = chartVersion.ReplaceAll(about, []byte("version: "+version))
	about = appVersion.ReplaceAll(about, []byte(fmt.Sprintf("appVersion: %q", r.about.Version)))
	fitting := filepath.Join(r.out, "Chart.yaml")
	if err := os.WriteFile(fitting, about, 0o644); err != nil {
		return "", err
	}
	defer func() { _ = os.Remove(fitting) }() // already in the archive
	entries := []entry{{fitting, "sluice/Chart.yaml", 0o644}}
	err = filepath.WalkDir(source, func(file string, found fs.DirEntry, err error) error {
		if err != nil || found.IsDir() || found.Name() == "Chart.yaml" {
			return err
		}
		name, err := filepath.Rel(source, file)
		entries = append(entries, entry{file, "sluice/" + filepath.ToSlash(name), 0o644})
		return err
	})
	if err != nil {
		return "", err
	}
	archive := filepath.Join(r.out, "sluice-"+version+".tgz")
	if err := r.archive(archive, entries); err != nil {
		return "", fmt.Errorf("%s: %w", archive, err)
	}
	return archive, nil
}
