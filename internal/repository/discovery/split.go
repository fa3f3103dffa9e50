package discovery

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
)

// splitter separates the parts that cannot be in one cluster.
type splitter struct {
	*discovery
	enabled  bool
	defined  map[*Part]map[string]*document.Node
	concerns map[*Part]bool
	// left is the number of environments that may still be added.
	left int
}

// markCopies finds the plain manifests with an object that Flux or Argo CD deploys from elsewhere, such as saved
// output of helm template.
func (s *splitter) markCopies() {
	declared := map[string]bool{}
	for _, p := range s.parts {
		if p.DeclaredBy != "" {
			for name := range s.definitions(p) {
				declared[name] = true
			}
		}
	}
	for _, p := range s.parts {
		if len(declared) > 0 && p.Kind == Manifests && p.DeclaredBy == "" && p.label == "" {
			for name := range s.definitions(p) {
				p.unlisted = p.unlisted || declared[name]
			}
		}
	}
}

// conflict is an object and the parts that define it, each with the name that tells it from the others.
type conflict struct {
	object  string
	parts   []*Part
	choices []string
}

// splitAll is like split, and gives a part that no choice has kept an environment of its own.
func (s *splitter) splitAll(e *Environment) []*Environment {
	all := s.split(e)
	if len(all) == 1 {
		return all
	}
	kept := map[*Part]bool{}
	for {
		for _, one := range all {
			for _, p := range one.Parts {
				kept[p] = true
			}
		}
		lost := slices.IndexFunc(e.Parts, func(p *Part) bool { return !kept[p] })
		if lost < 0 {
			return all
		}
		conflicts := s.conflicts(e.Parts)
		own := conflicts[slices.IndexFunc(conflicts, func(c conflict) bool { return slices.Contains(c.parts, e.Parts[lost]) })]
		chosen := e.choose(conflicts, own, own.choices[slices.Index(own.parts, e.Parts[lost])], e.Parts[lost])
		if all = append(all, s.split(chosen)...); !slices.ContainsFunc(all, func(one *Environment) bool { return slices.Contains(one.Parts, e.Parts[lost]) }) {
			all = append(all, chosen)
		}
	}
}

// split separates parts that define the same object. With shop/eu, shop/us, kafka/eu and kafka/us, that gives
// the environments eu and us.
func (s *splitter) split(e *Environment) (all []*Environment) {
	conflicts := s.conflicts(e.Parts)
	if len(conflicts) == 0 {
		return []*Environment{e}
	}
	choices := slices.Compact(slices.Sorted(slices.Values(conflicts[0].choices)))
	if len(choices)-1 > s.left {
		return []*Environment{e}
	}
	s.left -= len(choices) - 1
	for _, choice := range choices {
		all = append(all, s.split(e.choose(conflicts, conflicts[0], choice, conflicts[0].parts[slices.Index(conflicts[0].choices, choice)]))...)
	}
	return all
}

// choose returns the environment without the alternatives to a choice. It has the part that the choice is for.
func (e *Environment) choose(conflicts []conflict, first conflict, choice string, chosen *Part) *Environment {
	dropped := map[*Part]bool{}
	for _, c := range conflicts {
		for i, p := range c.parts {
			dropped[p] = dropped[p] || c.choices[i] != choice && p != chosen && slices.Contains(c.choices, choice)
		}
	}
	name := path.Join(e.Name, choice)
	if e.Name != "" && stageOf(choice) == e.Name {
		name = choice // prod-eu, not prod/prod-eu
	}
	overlap := fmt.Sprintf("%s and %s both define %s", first.parts[0].Name, first.parts[1].Name, first.object)
	undeclared := e.Undeclared || chosen.DeclaredBy == "" && chosen.label == "" && !chosen.asGiven &&
		slices.ContainsFunc(first.parts, func(p *Part) bool { return dropped[p] && p.DeclaredBy != "" })
	return &Environment{Name: name, Overlap: overlap, Undeclared: undeclared, Parts: slices.DeleteFunc(slices.Clone(e.Parts), func(p *Part) bool { return dropped[p] })}
}

// conflicts returns the objects that several parts define, if any of these has to do with Kafka or policies.
func (s *splitter) conflicts(parts []*Part) (all []conflict) {
	if !s.enabled || len(parts) < 2 {
		return nil
	}
	definers := map[string][]*Part{}
	for _, p := range parts {
		for name := range s.definitions(p) {
			definers[name] = append(definers[name], p)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(definers)) {
		group := definers[name]
		differs := func(p *Part) bool { return !document.Equal(s.defined[p][name], s.defined[group[0]][name]) }
		// Kustomizations with the same workload are alternatives, even if they differ only in what they add.
		rivals := len(group) > 1 && !strings.HasPrefix(name, "ConfigMap ") && !slices.ContainsFunc(group, func(p *Part) bool { return p.DeclaredBy != "" || p.Kind == Manifests })
		if (rivals || slices.ContainsFunc(group[1:], differs)) && slices.ContainsFunc(group, func(p *Part) bool { return s.concerns[p] || p.Kustomized }) &&
			!slices.ContainsFunc(all, func(c conflict) bool { return slices.Equal(c.parts, group) }) {
			all = append(all, conflict{name, group, s.choices(group)})
		}
	}
	return all
}

// sharedKinds are often defined by several parts of one cluster.
var sharedKinds = []string{"", "Namespace", "CustomResourceDefinition", "ServiceAccount", "Secret", "StorageClass", "Application", "AppProject", "Kustomization", "HelmRepository", "GitRepository"}

// definitions returns the objects of a part by name. Files that are named together are meant to be together.
func (s *splitter) definitions(p *Part) map[string]*document.Node {
	if known, ok := s.defined[p]; ok {
		return known
	}
	all := map[string]*document.Node{}
	if s.defined[p] = all; !p.Kustomized && (p.asGiven || p.Kind == Manifests && p.DeclaredBy == "" && s.argumentOf(p.path) == "") {
		return all
	}
	for _, one := range s.objects(p, nil) {
		if !slices.Contains(sharedKinds, one.kind()) && one.name() != "" {
			all[one.kind()+" "+path.Join(cmp.Or(one.namespace(), s.Namespace), one.name())] = one.Node
		}
	}
	s.concerns[p] = slices.ContainsFunc(s.files(p), func(file *document.File) bool { return unread.Concerns(file.Data) })
	return all
}

// choices names parts by the first element in which their paths differ, or else by their declarations or values.
func (s *splitter) choices(parts []*Part) []string {
	keys := make([][]string, len(parts))
	for i, p := range parts {
		keys[i] = append(strings.Split(filepath.ToSlash(p.path), "/"), path.Base(p.DeclaredBy[strings.IndexByte(p.DeclaredBy, ' ')+1:]), p.Namespace)
		if len(p.values) > 0 {
			keys[i] = append(keys[i], filepath.Base(p.values[len(p.values)-1]))
		}
	}
	names := make([]string, len(parts))
	for at := 0; ; at++ {
		ended := false
		for i, key := range keys {
			if ended = ended || at >= len(key); at < len(key) {
				names[i] = nameOfElement(key[at])
			}
		}
		for i := 0; ended && i < len(names); i++ {
			names[i] = strconv.Itoa(i + 1)
		}
		if slices.ContainsFunc(names, func(name string) bool { return name != names[0] }) {
			return names
		}
	}
}

func nameOfElement(element string) string {
	for _, extension := range []string{".yaml", ".yml", ".json"} {
		element = strings.TrimSuffix(element, extension)
	}
	if element == "kustomization" || element == "Chart" || element == "" {
		return "base"
	}
	if stage := stageOf(element); stage != "" && stageOf(element[strings.LastIndexAny(element, "-_.")+1:]) == stage {
		return stage // kafka-prod goes with orders-prod
	}
	return element
}
