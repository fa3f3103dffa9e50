package rights

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/files/overlay"
)

// readFiles adds the ACLs of the listings among the named files to all, and returns the manifests.
func (r *aclOptions) readFiles(ctx context.Context, names []string, all *aclSet) (manifests []*app.Input, problems []error) {
	files := map[string]*document.File{}
	all.inventory.tree.Files = files
	for _, in := range r.Inputs(names) {
		file, err := r.Read(ctx, in)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		r.Doubt(file, false)
		if in.IsRendered() {
			in.Kept, manifests, all.declared = file, append(manifests, in), true
			continue
		}
		files[filepath.Clean(in.Name)] = file
		text := string(file.Data)
		switch isManifest := strings.Contains(text, "apiVersion"); {
		case overlay.IsKustomization(in.Name), !in.IsManifest() && in.Found: // the tree accounts for these
		case access.IsList(text), !isManifest && !in.Found:
			listed, err := access.ReadList(in.Name, text)
			problems = append(problems, err)
			all.addListing(in.Name, listed)
			continue
		case isManifest:
			// Treat the file as named explicitly, so that a parse error is never skipped.
			manifests = append(manifests, &app.Input{Name: in.Name, Kept: file})
		default:
			all.noteSkipped(in.Name, text)
		}
		all.declared = true
	}
	others, links := r.FilesBelow(names, mayDefineACLs)
	for _, link := range links {
		if !slices.ContainsFunc(names, func(name string) bool { return filepath.Clean(name) == link }) {
			all.doubts = append(all.doubts, fmt.Errorf("%s: a link to a directory is not followed; name it too, or skip it with --exclude", link))
		}
	}
	packed, _ := r.FilesBelow(names, app.PacksManifests)
	for _, name := range packed {
		if files[filepath.Clean(name)] == nil {
			why := fmt.Errorf("%s: an archive or compressed manifest in a directory is not read; unpack it, or skip it with --exclude", name)
			all.uncertain = append(all.uncertain, aclsource.Uncertain{ACLs: anyACLs(), Why: why})
		}
	}
	for _, name := range others {
		if files[filepath.Clean(name)] == nil {
			problems = append(problems, r.readBeside(ctx, name, all))
		}
	}
	return manifests, problems
}

// anyACLs returns the ACLs that allow and deny the most, to stand for those in a file that is not read.
func anyACLs() (all []access.Binding) {
	for resource := range access.Resources() {
		for _, deny := range []bool{false, true} {
			pattern := access.Pattern{Resource: resource, Name: access.Anything}
			all = append(all, access.Binding{Pattern: pattern, Principal: access.Everybody, Host: access.Anywhere, Operation: access.All, Deny: deny})
		}
	}
	return all
}

// mayDefineACLs selects the files other than manifests that are looked at in a directory, also if they
// are compressed.
func mayDefineACLs(name string) bool {
	name, _ = input.Packed(name)
	return strings.Contains(strings.ToLower(name), "acl") && filepath.Ext(name) == "" ||
		slices.Contains([]string{".txt", ".csv", ".tsv", ".acl", ".acls", ".list", ".sh", ".tf", ".tpl", ".tmpl", ".gotmpl", ".template", ".j2"}, filepath.Ext(name))
}

// readBeside looks at such a file. A listing in it may be an old copy, so it counts only if it is named.
func (r *aclOptions) readBeside(ctx context.Context, name string, all *aclSet) error {
	file, err := r.Read(ctx, &app.Input{Name: name})
	if err != nil {
		return fmt.Errorf("%w; skip it with --exclude", err)
	}
	switch text := string(file.Data); {
	case access.IsList(text):
		listed, err := access.ReadList(name, text)
		if err != nil {
			return errors.Join(err, fmt.Errorf("%s: skip it with --exclude if it does not list ACLs that are in force", name))
		}
		why := fmt.Errorf("%s: this ACL listing was found in a directory; name it too if its ACLs are in force, or skip it with --exclude", name)
		all.uncertain = append(all.uncertain, aclsource.Uncertain{ACLs: listed, Why: why})
	default:
		all.noteSkipped(name, text)
	}
	return nil
}

// noteSkipped records a doubt if a file that is not read appears to define ACLs.
func (g *aclSet) noteSkipped(name, text string) {
	if aclsource.MayDefineACLs(text) {
		g.doubts = append(g.doubts, fmt.Errorf("%s: this file appears to define ACLs in a form that Sluice does not read; skip it with --exclude if they are not in force", name))
	}
	g.inventory.noteSettings(text)
}

// addListing adds the ACLs of a listing, and notes the principals that stand for others.
func (g *aclSet) addListing(name string, listed []access.Binding) {
	g.bindings = append(g.bindings, listed...)
	for _, deny := range []bool{true, false} {
		i := slices.IndexFunc(listed, func(b access.Binding) bool {
			kind, _, _ := strings.Cut(b.Principal, ":")
			return b.Deny == deny && slices.Contains([]string{"RedpandaRole", "Group", "UserV2"}, kind)
		})
		if i < 0 {
			continue
		}
		err := fmt.Errorf("%s: the ACLs of %s may also apply to its members, which the listing does not show", name, listed[i].Principal)
		if deny {
			g.doubts = append(g.doubts, err)
		} else {
			g.warnings = append(g.warnings, err)
		}
	}
}
