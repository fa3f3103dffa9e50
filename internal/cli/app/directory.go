package app

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/discovery"
)

// ManifestExtensions lists the file extensions that are read from a directory.
var ManifestExtensions = []string{"yaml", "yml", "json"}

// Inputs expands arguments into files. A directory expands recursively to its manifests, sorted by
// name, and duplicates are dropped. An unreadable path still yields an Input, which fails when it
// is read.
func (a *App) Inputs(arguments []string) []*Input {
	var all []*Input
	seen := map[inputKey]*Input{}
	var skipped []string
	count := 0
	add := func(in *Input) {
		switch key := (inputKey{filepath.Clean(in.Name), in.rendered}); {
		case seen[key] == nil:
			seen[key], all = in, append(all, in)
		case seen[key].Found && (!in.Found || IsWithin(in.directory, seen[key].directory)):
			*seen[key] = *in // the argument that is closest to a file decides how it is read
		}
		count++
	}
	for _, argument := range arguments {
		info, err := os.Stat(argument)
		if argument == StandardInput || err != nil || !info.IsDir() {
			add(&Input{Name: argument, rendered: slices.Contains(a.kustomized, argument)})
			continue
		}
		before := count
		if !slices.Contains(a.directories, argument) {
			a.directories = append(a.directories, argument)
		}
		a.walk(argument, argument, add, func(path string, entry fs.DirEntry) {
			if mayHoldManifests(path, entry) {
				skipped = append(skipped, path)
			}
		})
		if count == before {
			add(&Input{Name: argument, Failed: a.emptyDirectoryError(argument)})
		}
	}
	a.noteSkipped(slices.DeleteFunc(skipped, func(path string) bool {
		return slices.ContainsFunc(arguments, func(argument string) bool { return filepath.Clean(argument) == path })
	}))
	markPatches(all)
	return all
}

// hiddenManifests are the hidden directories in which projects keep manifests.
var hiddenManifests = []string{".k8s", ".kubernetes", ".helm", ".deploy", ".manifests", ".kustomize", ".argocd", ".flux"}

// mayHoldManifests selects the skipped entries of a directory that are listed.
func mayHoldManifests(path string, entry fs.DirEntry) bool {
	return entry.IsDir() || unread.ToolOf(path) != "" || PacksManifests(entry.Name()) || linksToDirectory(path, entry)
}

// PacksManifests reports whether a file name is that of an archive or a compressed manifest.
func PacksManifests(name string) bool {
	inner, packed := input.Packed(name)
	return packed && (inner == "" || isManifest(inner))
}

// noteSkipped lists archives, compressed manifests, hidden directories, links to directories and the files of other tools.
// The package of a chart's dependency is read with that chart.
func (a *App) noteSkipped(paths []string) {
	for _, path := range paths {
		if _, err := os.Stat(filepath.Join(path, "..", "..", "Chart.yaml")); err == nil && filepath.Base(filepath.Dir(path)) == "charts" {
			continue
		}
		if unread.ToolOf(path) != "" {
			if item, ok := unread.OfProgram(path, readQuietly(path).Data); ok {
				a.Unread().Add("", item)
			}
			continue
		}
		item := unread.Item{File: path, Message: "an archive or compressed file in a directory is not read", Remedy: "unpack or name it, or skip it with --exclude", Skipped: true}
		if inner, packed := input.Packed(path); strings.HasPrefix(filepath.Base(path), ".") {
			item.Message, item.Remedy, item.Scope = "a hidden directory is not read", "name it too, or skip it with --exclude", unread.Anything("")
		} else if !packed {
			item.Message, item.Remedy, item.Scope = "a link to a directory is not followed", "name it too, or skip it with --exclude", unread.Anything("")
			if target, err := filepath.EvalSymlinks(path); err != nil || slices.ContainsFunc(a.directories, func(top string) bool { return IsWithin(target, top) }) {
				item.Scope = unread.Scope{Certain: true} // its files are read under their own names
			}
		} else if inner != "" {
			item.Scope = unread.OfText(readQuietly(path).Data, a.Namespace)
		} else if item.Scope = unread.Anything(""); filepath.Ext(path) == ".tgz" {
			item.Policies = false // a chart package, which is rendered if something installs it
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(a.copies)), func(local string) bool { return absolute(local) == absolute(path) }) {
			a.Unread().Add("", item)
		}
	}
}

// FilesBelow returns the regular files with a wanted name in the directories among arguments, and
// the symbolic links to directories, which are not followed.
func (a *App) FilesBelow(arguments []string, wanted func(name string) bool) (files, links []string) {
	for _, argument := range arguments {
		a.walk(argument, argument, func(*Input) {}, func(path string, entry fs.DirEntry) {
			if linksToDirectory(path, entry) {
				links = append(links, path)
			} else if wanted(entry.Name()) && !(&Input{Name: path}).ReadsOnce() {
				files = append(files, path)
			}
		})
	}
	return files, links
}

// emptyDirectoryError returns the error for a directory without manifests.
func (a *App) emptyDirectoryError(directory string) error {
	left := ""
	if len(a.excluded) > 0 {
		left = " after applying --exclude"
	}
	return fmt.Errorf("%s: no .yaml, .yml or .json files found in this directory%s", directory, left)
}

// walk calls found for each manifest under directory, which is top or a descendant of it, and other
// for the remaining files. It skips hidden and excluded entries. It follows symbolic links to files
// but not to directories, which could form a cycle or leave the tree.
func (a *App) walk(top, directory string, found func(*Input), other func(path string, entry fs.DirEntry)) {
	entries, err := os.ReadDir(directory)
	if err != nil {
		found(&Input{Name: directory, Failed: Readable(directory, err)})
	}
	for _, entry := range entries {
		path := filepath.Join(directory, entry.Name())
		switch {
		case a.excluded.match(top, path):
		case entry.IsDir() && slices.Contains(hiddenManifests, entry.Name()):
			other(path, entry)
		case strings.HasPrefix(entry.Name(), "."):
		case entry.IsDir():
			a.walk(top, path, found, other)
		case (isManifest(entry.Name()) || overlay.IsKustomization(path)) && !linksToDirectory(path, entry):
			found(&Input{Name: path, Found: true, directory: top, regular: entry.Type().IsRegular()})
		default:
			other(path, entry)
		}
	}
}

func isManifest(name string) bool {
	return slices.Contains(ManifestExtensions, strings.TrimPrefix(filepath.Ext(name), "."))
}

func linksToDirectory(path string, entry fs.DirEntry) bool {
	if entry.Type()&fs.ModeSymlink == 0 {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// IsForeign reports whether an unparsable file can be skipped because it is not a manifest, such as
// a playbook or editor settings: it was found in a directory, nothing deploys it, and it does not contain "apiVersion".
// Malformed YAML is an error all the same, unless it is a template.
func (in *Input) IsForeign(file *document.File) bool {
	return in.Found && !in.IsListed() && !bytes.Contains(file.Data, []byte("apiVersion")) &&
		(input.IsYAML(file.Data) || !overlay.IsKustomization(in.Name) && (isTemplate(file) || filepath.Ext(in.Name) == ".json" && !conflictMarker.Match(file.Data)))
}

// IsListed reports whether a kustomization, Flux or Argo CD deploys the file.
func (in *Input) IsListed() bool {
	return in.part != nil && (in.part.Kind == discovery.Kustomization || in.part.Kind == discovery.Manifests && in.part.DeclaredBy != "")
}

var (
	templateAction = regexp.MustCompile(`(?s)\{\{.*\}\}|\{%.*%\}`)
	conflictMarker = regexp.MustCompile(`(?m)^(<<<<<<<|>>>>>>>)`)
)

func isTemplate(file *document.File) bool {
	return templateAction.Match(file.Data) && !conflictMarker.Match(file.Data)
}

// Chart returns the Helm chart directory if the input is a chart template found in a directory, or
// "" otherwise.
func (in *Input) Chart() string {
	const templates = "templates"
	if !in.Found {
		return ""
	}
	for at := filepath.Dir(in.Name); filepath.Dir(at) != at; at = filepath.Dir(at) {
		if filepath.Base(at) != templates {
			continue
		}
		if _, err := os.Stat(filepath.Join(filepath.Dir(at), "Chart.yaml")); err == nil {
			return filepath.Dir(at)
		}
	}
	return ""
}

// patterns is the flag value of --exclude.
type patterns []*glob.Pattern

// ExcludeFlag adds --exclude to command.
func (a *App) ExcludeFlag(command *cobra.Command) {
	command.Flags().Var(&a.excluded, "exclude",
		"skip directory entries that match `GLOB`: a name such as node_modules or a path such as charts/*/templates; ** matches across directories (repeatable)")
}

// match reports whether a path under the argument top is excluded. A pattern may match the base
// name, the full path, or the path relative to top.
func (p *patterns) match(top, path string) bool {
	if len(*p) == 0 {
		return false
	}
	below := strings.TrimPrefix(path, filepath.Clean(top)+string(filepath.Separator))
	names := []string{filepath.Base(path), filepath.ToSlash(path), filepath.ToSlash(below)}
	return slices.ContainsFunc(*p, func(one *glob.Pattern) bool { return slices.ContainsFunc(names, one.Match) })
}

// matchWhole reports whether a pattern matches all of a name.
func (p *patterns) matchWhole(name string) bool {
	return slices.ContainsFunc(*p, func(one *glob.Pattern) bool { return one.Match(name) })
}

// isExcluded reports whether --exclude covers a file in a directory argument, or a directory that it is in.
func (a *App) isExcluded(name string) bool {
	return len(a.excluded) > 0 && slices.ContainsFunc(a.directories, func(top string) bool {
		for path := name; IsWithin(path, top) && !IsWithin(top, path); path = filepath.Dir(path) {
			if a.excluded.match(top, path) {
				return true
			}
		}
		return false
	})
}

func (p *patterns) Set(text string) error {
	text = strings.TrimSuffix(strings.TrimPrefix(filepath.ToSlash(text), "./"), "/")
	if text == "" {
		return errors.New("the pattern is empty")
	}
	compiled, err := glob.Compile(text, '/')
	if err != nil {
		return fmt.Errorf("invalid glob pattern: %w", err)
	}
	*p = append(*p, compiled)
	return nil
}

func (p *patterns) String() string {
	texts := make([]string, len(*p))
	for i, one := range *p {
		texts[i] = one.String()
	}
	return strings.Join(texts, ",")
}

func (p *patterns) Type() string { return "glob" }

// IsWithin reports whether a path is another one, or below it.
func IsWithin(path, other string) bool {
	return input.IsWithin(absolute(path), absolute(other))
}
