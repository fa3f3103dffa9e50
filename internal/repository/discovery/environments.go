package discovery

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// Environment is a set of parts that can be in one cluster together.
type Environment struct {
	// Name is empty if there is no other environment, and nothing names this one.
	Name  string
	Parts []*Part
	// Unlisted is true for the environment that adds the manifests which kustomizations, Flux or Argo CD leave
	// out. They are worth checking, but are not known to be deployed.
	Unlisted bool
	// Undeclared is true if a kustomization or chart that nothing installs takes the place of what Flux or
	// Argo CD deploys.
	Undeclared bool
	// Overlap says why it is separate from another environment, if that is because of an object in both.
	Overlap string
}

// Renders reports whether an object is a HelmRelease or Application whose chart has been rendered.
func (e *Environment) Renders(root *document.Node) bool {
	c := declaration{object: object{Node: root}}
	return (c.kind() == "HelmRelease" || c.kind() == "Application") &&
		slices.ContainsFunc(e.Parts, func(p *Part) bool { return p.Kind == Chart && p.Rendered != nil && p.DeclaredBy == c.String() })
}

// maxEnvironments bounds the splitting of environments. Beyond it, an object with two definitions is unknown.
const maxEnvironments = 256

// markLeftOut finds the Flux Kustomizations and Applications that are switched off, and what they declare:
// another declaration deploys their directory through a kustomization that does not list them.
func (d *discovery) markLeftOut() {
	for _, p := range d.parts {
		if root := p.root; root.Kind == Manifests && root.declares && root.DeclaredBy == "" && d.argumentOf(root.path) != "" {
			k := d.index.At(filepath.Dir(root.path))
			p.unlisted = p.unlisted || k != nil && slices.ContainsFunc(d.users[k.File], func(user *Part) bool { return user.DeclaredBy != "" && user.root != root })
		}
	}
}

// environments groups the parts by their labels, and then separates those that define the same object.
func (d *discovery) environments() (all []*Environment) {
	var labels []string
	var listed, unlisted []*Part
	s := &splitter{discovery: d, defined: map[*Part]map[string]*document.Node{}, concerns: map[*Part]bool{}}
	d.markLeftOut()
	s.markCopies()
	for _, p := range d.parts {
		if p.unlisted {
			unlisted = append(unlisted, p)
			continue
		}
		if listed = append(listed, p); p.label != "" && p.Kind != Missing && !slices.Contains(labels, p.label) {
			labels = append(labels, p.label)
		}
	}
	slices.Sort(labels)
	if len(labels) == 0 {
		labels = []string{""}
	}
	s.left = maxEnvironments - len(labels)
	// Plain directories are not parsed for this, unless a name suggests that they are alternatives.
	s.enabled = slices.ContainsFunc(listed, func(p *Part) bool {
		return p.Kind != Manifests || p.DeclaredBy != "" || labelOfNames(strings.TrimSuffix(p.Name, filepath.Ext(p.Name))) != ""
	})
	for _, label := range labels {
		parts := slices.DeleteFunc(slices.Clone(listed), func(p *Part) bool { return p.label != label && slices.Contains(labels, p.label) && p.label != "" })
		all = append(all, s.splitAll(&Environment{Name: label, Parts: parts})...)
	}
	if len(unlisted) > 0 {
		first := all[max(0, slices.IndexFunc(all, func(one *Environment) bool { return !one.Undeclared }))]
		all = append(all, &Environment{Name: "unlisted", Parts: slices.Concat(first.Parts, unlisted), Unlisted: true})
	}
	seen := map[string]int{}
	for _, one := range all {
		if len(all) > 1 {
			one.Name = cmp.Or(one.Name, "default")
		}
		if seen[one.Name]++; seen[one.Name] > 1 {
			one.Name += fmt.Sprintf("-%d", seen[one.Name])
		}
	}
	return all
}
