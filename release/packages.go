package main

import (
	"bytes"
	"embed"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

// packageTemplates holds the manifests for package managers, each named after the file it renders.
//
//go:embed packages
var packageTemplates embed.FS

// download is the CLI's archive for one platform.
type download struct{ System, Architecture, URL, SHA256 string }

func (r *release) downloadOf(of platform, archive string) (download, error) {
	sum, err := checksum(archive)
	url := "https://github.com/sluice-dev/sluice/releases/download/" + r.about.Version + "/" + filepath.Base(archive)
	return download{of.system, of.architecture, url, sum}, err
}

// writePackages writes the krew manifest and the Homebrew formula, and returns their paths.
func (r *release) writePackages(downloads []download) (files []string, err error) {
	templates, err := template.ParseFS(packageTemplates, "packages/*")
	if err != nil {
		return nil, err
	}
	bySystem := map[string][]download{}
	for _, each := range downloads {
		bySystem[each.System] = append(bySystem[each.System], each)
	}
	data := map[string]any{"Tag": r.about.Version, "Version": strings.TrimPrefix(r.about.Version, "v"), "Downloads": downloads, "BySystem": bySystem}
	for _, name := range []string{"krew.yaml", "sluice.rb"} {
		var text bytes.Buffer
		if err := templates.ExecuteTemplate(&text, name+".tmpl", data); err != nil {
			return nil, err
		}
		file := filepath.Join(r.out, name)
		if err := os.WriteFile(file, text.Bytes(), 0o644); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}
