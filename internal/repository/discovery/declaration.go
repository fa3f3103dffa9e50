package discovery

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

const (
	fluxGroups = "toolkit.fluxcd.io/"
	argoGroup  = "argoproj.io/"
)

// declaresParts reports whether a text may have a Flux Kustomization, an Application or an ApplicationSet.
func declaresParts(text []byte) bool {
	return bytes.Contains(text, []byte("kustomize."+fluxGroups+"v")) || bytes.Contains(text, []byte(argoGroup+"v")) && bytes.Contains(text, []byte("Application"))
}

// declaration is a Flux or Argo CD object that deploys something.
type declaration struct {
	object
	at document.Position
}

func (c *declaration) String() string { return c.kind() + " " + path.Join(c.namespace(), c.name()) }

type followedKey struct {
	root *Part
	name string
}

// follow returns the parts that the objects of a part declare.
func (d *discovery) follow(ctx context.Context, p *Part) (parts []*Part) {
	if p.inert {
		return nil
	}
	for _, found := range d.objects(p, func(text []byte) bool { return declaresParts(text) || bytes.Contains(text, []byte("helm."+fluxGroups)) }) {
		c := &declaration{found, found.doc.Position(found.Node)}
		group, _, _ := strings.Cut(c.Get("apiVersion").Text(), "/")
		key := followedKey{p.root, p.label + string(c.AppendJSON(nil))}
		if d.followed[key] || c.Get("spec") == nil {
			continue
		}
		if d.followed[key] = true; len(d.parts)+len(parts) > maxParts+len(d.Sources) {
			d.note(p, c.at, fmt.Sprintf("%s was not followed, because the input has more than %d applications", c, maxParts), "check fewer directories at a time", unread.Anything(""))
			break
		}
		switch kind := c.kind() + "." + group + "/"; {
		case p.asGiven && c.kind() != "HelmRelease": // the paths of a pipe or of -k are not known to be here
		case kind == "Kustomization.kustomize."+fluxGroups:
			parts = append(parts, d.fluxKustomization(c))
		case kind == "HelmRelease.helm."+fluxGroups:
			d.releases = append(d.releases, c)
		case kind == "Application."+argoGroup:
			parts = append(parts, d.application(c)...)
		case kind == "ApplicationSet."+argoGroup:
			parts = append(parts, d.applicationSet(ctx, c)...)
		}
	}
	return parts
}

// declared completes a part that a declaration deploys. hints are names that may tell its environment.
func (d *discovery) declared(p *Part, c *declaration, hints ...string) *Part {
	p.root, p.DeclaredBy, p.inline = c.in.root, c.String(), c.at.File
	p.label = cmp.Or(c.in.label, labelOfValues(p.values[min(1, len(p.values)):]...), d.labelOfPath(filepath.Dir(p.path), false), labelOfNames(append(hints, c.name())...))
	return p
}

// missing returns the part for a declaration whose source is not in the input.
func (d *discovery) missing(c *declaration, namespace string) *Part {
	return &Part{Name: c.at.File, Kind: Missing, Namespace: namespace, path: resolved(c.at.File), key: c.at.String()}
}

// notFound returns the part for a declaration with a path that is in another repository, or does not exist.
func (d *discovery) notFound(c *declaration, url, below, namespace string) *Part {
	p := d.missing(c, namespace)
	if url == "" || d.own[sandbox.BareURL(url)] {
		scope := unread.OfRemote(below, nil, namespace)
		if d.contains(cmp.Or(gitRoot(p.path), d.argumentOf(p.path))) {
			scope = unread.Scope{} // the whole repository was read, so nothing is deployed
		}
		d.note(p, c.at, fmt.Sprintf("%s deploys %s, which was not found", c, below), "correct the path, or check the root of the repository", scope)
		return p
	}
	name := path.Join(sandbox.BareURL(url), below)
	d.note(p, c.at, fmt.Sprintf("%s deploys %s, which was not read", c, name), "pass --local-copy "+sandbox.BareURL(url)+"=PATH", unread.OfRemote(name, nil, namespace))
	return p
}

var remoteURL = regexp.MustCompile(`(?m)^\s*url\s*=\s*(\S+)`)

// locate returns the directory that stands for a path in a repository, or "". A checkout need not know the
// URL that it is deployed from, so a repository counts as this one if it has the name of a remote or of the
// directory, or if there are no remotes and the path exists here.
func (d *discovery) locate(c *declaration, url, below string) string {
	if local := sandbox.CopyOf(d.job.Copies, url); local != "" {
		if path := filepath.Join(local, below); d.contains(path) {
			return path
		}
		return ""
	}
	from, name := filepath.Dir(resolved(c.at.File)), path.Base(sandbox.BareURL(url))
	top := gitRoot(from)
	remotes := remoteURL.FindAllSubmatch(d.file(filepath.Join(top, ".git", "config")).Data, -1)
	isOwn := url == "" || d.own[sandbox.BareURL(url)] || strings.HasSuffix(strings.ToLower(cmp.Or(top, d.argumentOf(from))), strings.ToLower(name)) ||
		slices.ContainsFunc(remotes, func(remote [][]byte) bool {
			return strings.EqualFold(path.Base(sandbox.BareURL(string(remote[1]))), name)
		})
	isRoot := path.Clean("/"+below) == "/"
	if d.own[sandbox.BareURL(url)] = isOwn; !isOwn && (isRoot || len(remotes) > 0 && path.Dir(strings.Trim(path.Clean(below), "/")) == ".") {
		return ""
	}
	if isRoot {
		return cmp.Or(top, d.argumentOf(from))
	}
	// Without Git, the root is the outermost directory in which the path exists.
	found := ""
	for root := cmp.Or(top, from); d.contains(root); root = filepath.Dir(root) {
		if path := filepath.Join(root, below); d.contains(path) {
			found, d.own[sandbox.BareURL(url)] = resolved(path), true
		}
		if root == top || root == filepath.Dir(root) {
			break
		}
	}
	return found
}

// build returns the build of a directory. Without a kustomization, that has the manifests that wanted selects
// by their relative path, and with nested, the kustomizations below.
func (d *discovery) build(directory string, nested bool, wanted func(below string) bool) *sandbox.Kustomization {
	if file := overlay.In(directory); file != "" {
		return &sandbox.Kustomization{File: file}
	}
	build := &sandbox.Kustomization{File: filepath.Join(directory, "kustomization.yaml")}
	_ = filepath.WalkDir(directory, func(path string, entry fs.DirEntry, err error) error {
		below, _ := filepath.Rel(directory, path)
		switch {
		case err != nil || path == directory:
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || d.Excluded(d.display(path))):
			return fs.SkipDir
		case entry.IsDir() && nested && overlay.In(path) != "":
			build.Edits.Resources = append(build.Edits.Resources, below)
			return fs.SkipDir
		case slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path)) && !overlay.IsKustomization(path) && wanted(filepath.ToSlash(below)) &&
			bytes.Contains(d.file(path).Data, []byte("apiVersion")):
			build.Edits.Resources = append(build.Edits.Resources, below)
		}
		return nil //nolint:nilerr // the walk of the arguments reports an unreadable directory
	})
	return build
}

// lookUp returns an object that a declaration refers to: from its own part, its environment, or all
// environments. Its Node is nil if there is none.
func (d *discovery) lookUp(c *declaration, kind, namespace, name string) (found object) {
	best := 0
	for _, p := range slices.Concat(d.parts, d.candidates) {
		rank := 1
		switch {
		case p == c.in:
			rank = 4
		case p.label != c.in.label && p.label != "", p.job != nil && p.root == nil:
			continue
		case p.label == c.in.label:
			rank = 2
		}
		if p.root == c.in.root {
			rank++
		}
		if rank <= best {
			continue
		}
		for _, one := range d.objects(p, func(text []byte) bool {
			return bytes.Contains(text, []byte(name)) && bytes.Contains(text, []byte(kind))
		}) {
			if one.kind() == kind && one.name() == name && (one.namespace() == namespace || one.namespace() == "" || namespace == "") {
				found, best = one, rank
			}
		}
	}
	return found
}

// decode converts a field to a Go value. A field of the wrong type counts as absent, since the API server
// would reject it.
func decode(node *document.Node, into any) {
	if node != nil {
		_ = json.Unmarshal(node.AppendJSON(nil), into)
	}
}
