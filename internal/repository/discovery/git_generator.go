package discovery

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// generateFromGit returns the parameters for each directory or file that a git generator selects.
func (d *discovery) generateFromGit(ctx context.Context, c *declaration, git *document.Node) (all []parameters, err error) {
	entries, wantsFiles := slices.Concat(git.Get("directories").Items(), git.Get("files").Items()), len(git.Get("files").Items()) > 0
	root, err := d.rootOfGenerator(c, git.Get("repoURL").Text(), entries)
	if err != nil {
		return nil, err
	}
	selected := func(below string, exclude bool) bool {
		return slices.ContainsFunc(entries, func(entry *document.Node) bool {
			pattern := path.Clean(entry.Get("path").Text())
			return entry.Get("exclude").IsTrue() == exclude && (matches(pattern, below, '/') || wantsFiles && matches(pattern, below))
		})
	}
	err = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		below, _ := filepath.Rel(root, name)
		switch below = filepath.ToSlash(below); {
		case err != nil || entry.IsDir() && name != root && strings.HasPrefix(entry.Name(), "."):
			return cmp.Or(err, fs.SkipDir)
		case name == root || entry.IsDir() == wantsFiles || !selected(below, false) || d.Excluded(d.display(name)):
		case selected(below, true):
			d.declarePath(c.in, name)
		default:
			var found parameters
			found, err = d.parametersOf(git, name, below, wantsFiles)
			all = append(all, found)
		}
		return err
	})
	if err != nil || git.Get("values") == nil {
		return all, err
	}
	filled, err := d.fill(ctx, c, git.Get("values"), all)
	for i, node := range filled {
		var values parameters
		decode(node, &values)
		all[i]["values"] = values
	}
	return all, err
}

// rootOfGenerator returns the root of a generator's repository, which it finds by the fixed start of a pattern.
func (d *discovery) rootOfGenerator(c *declaration, url string, entries []*document.Node) (string, error) {
	fixed := ""
	for _, entry := range entries {
		pattern := entry.Get("path").Text()
		fixed = path.Dir(pattern[:strings.IndexAny(pattern+"*", "*?[{")] + "x")
		if found := d.locate(c, url, fixed); found != "" {
			return filepath.Clean(strings.TrimSuffix(found, filepath.FromSlash("/"+fixed))), nil
		}
	}
	return "", fmt.Errorf("%s was not read", path.Join(sandbox.BareURL(url), fixed))
}

// parametersOf returns those of a selected directory or file, which is at below in the repository.
func (d *discovery) parametersOf(git *document.Node, name, below string, isFile bool) (parameters, error) {
	found := parameters{}
	if isFile {
		if !d.contains(name) {
			return nil, fmt.Errorf("%s: %w", below, sandbox.ErrOutside)
		}
		if err := yaml.Unmarshal(d.file(name).Data, &found); err != nil || found == nil {
			d.noteSyntax(name)
			return nil, fmt.Errorf("%s does not hold one set of parameters", below)
		}
		below = path.Dir(below)
	}
	about := parameters{"path": below, "basename": path.Base(below), "basenameNormalized": sandbox.Normalize(path.Base(below)), "segments": strings.Split(below, "/")}
	about["filename"], about["filenameNormalized"] = filepath.Base(name), sandbox.Normalize(filepath.Base(name))
	if prefix := git.Get("pathParamPrefix"); prefix != nil {
		found[prefix.Text()] = parameters{"path": about}
	} else {
		found["path"] = about
	}
	return found, nil
}
