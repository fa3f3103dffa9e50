package discovery

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/findings/unread"
)

// splitter separates the parts that are alternatives to each other.
type splitter struct {
	*grouping
	defined map[*Part]definitions
	// pairs caches the results of areAlternatives.
	pairs map[[2]*Part]bool
	// left is the number of environments that may still be added.
	left int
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
	kept, conflicts := map[*Part]bool{}, s.conflicts(e.Parts)
	keep := func(more []*Environment) {
		for _, one := range more {
			for _, p := range one.Parts {
				kept[p] = true
			}
		}
	}
	keep(all)
	for _, c := range conflicts {
		for i, p := range c.parts {
			if !kept[p] {
				more := s.split(e.choose(conflicts, c, i))
				keep(more)
				all = append(all, more...)
			}
		}
	}
	return all
}

// split separates alternatives. With the overlays shop/eu, shop/us, kafka/eu and kafka/us, that gives the
// environments eu and us.
func (s *splitter) split(e *Environment) (all []*Environment) {
	conflicts := s.conflicts(e.Parts)
	if len(conflicts) == 0 {
		return []*Environment{e}
	}
	first := conflicts[0]
	choices := slices.Compact(slices.Sorted(slices.Values(first.choices)))
	if len(choices)-1 > s.left {
		e.Unread = append(slices.Clip(e.Unread), unread.Item{
			File: first.parts[0].Name, Message: fmt.Sprintf("its alternatives were read with it, because the input has more than %d environments", maxEnvironments),
			Remedy: "check fewer directories at a time", Scope: unread.Anything(""),
		})
		return []*Environment{e}
	}
	s.left -= len(choices) - 1
	for _, choice := range choices {
		all = append(all, s.split(e.choose(conflicts, first, slices.Index(first.choices, choice)))...)
	}
	return all
}

// choose returns the environment with one part of a conflict, and without the alternatives to that choice.
func (e *Environment) choose(conflicts []conflict, first conflict, index int) *Environment {
	chosen, choice := first.parts[index], first.choices[index]
	dropped := map[*Part]bool{}
	for _, c := range conflicts {
		for i, p := range c.parts {
			dropped[p] = dropped[p] || c.choices[i] != choice && p != chosen && slices.Contains(c.choices, choice)
		}
	}
	for i, rival := range first.parts {
		for _, p := range e.Parts {
			dropped[p] = dropped[p] || first.choices[i] != choice && p != chosen && goesWith(p, rival, first.choices[i]) && !goesWith(p, chosen, choice)
		}
	}
	chosenOne := *e
	if e.Name == "" || !chosen.isManaged() || slices.ContainsFunc(first.parts, func(p *Part) bool { return dropped[p] && p.isManaged() }) {
		chosenOne.Name, chosenOne.Aliases = path.Join(e.Name, choice), nil // otherwise it is still the cluster
	}
	chosenOne.Overlap = fmt.Sprintf("%s and %s both define %s", first.parts[0].Name, first.parts[1].Name, first.object)
	chosenOne.Undeclared = e.Undeclared || !chosen.isManaged() && !chosen.asGiven && slices.ContainsFunc(first.parts, func(p *Part) bool { return dropped[p] && p.isManaged() })
	chosenOne.Parts = slices.DeleteFunc(slices.Clone(e.Parts), func(p *Part) bool {
		for one := range p.lineage {
			if dropped[one] {
				return true
			}
		}
		return false
	})
	return &chosenOne
}

// goesWith reports whether a part belongs to the same choice as an alternative, although it has no rival itself: it
// comes from the directory overlays/eu of the alternative, or from that of another application.
func goesWith(p, alternative *Part, choice string) bool {
	for _, own := range []string{alternative.path, alternative.root.path} {
		for directory := filepath.Dir(own); directory != filepath.Dir(directory); directory = filepath.Dir(directory) {
			if filepath.Base(directory) == choice {
				suffix := filepath.Join(filepath.Base(filepath.Dir(directory)), choice)
				return input.IsWithin(p.root.path, directory) || p.Kind == Kustomization && strings.HasSuffix(filepath.Dir(p.path), string(filepath.Separator)+suffix)
			}
		}
	}
	return false
}

// conflicts returns the sets of parts that are alternatives, starting with those that declare others.
func (s *splitter) conflicts(parts []*Part) (all []conflict) {
	definers := map[string][]*Part{}
	for _, p := range s.withCommonBase(parts) {
		for name := range s.definitions(p).objects {
			definers[name] = append(definers[name], p)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(definers)) {
		for rest := definers[name]; len(rest) > 1; {
			group := []*Part{rest[0]}
			rest = slices.DeleteFunc(slices.Clone(rest[1:]), func(p *Part) bool {
				joins := s.areAlternatives(group[0], p) || len(group) > 1 && s.areAlternatives(group[1], p)
				if joins {
					group = append(group, p)
				}
				return joins
			})
			if len(group) > 1 && !slices.ContainsFunc(all, func(c conflict) bool { return slices.Equal(c.parts, group) }) {
				all = append(all, conflict{name, group, choices(group)})
			}
		}
	}
	depth := func(c conflict) int { return len(slices.Collect(c.parts[0].lineage)) }
	slices.SortStableFunc(all, func(a, b conflict) int { return depth(a) - depth(b) })
	return all
}

// choices names parts by the first element in which their paths differ, or else by their declarations or values.
func choices(parts []*Part) []string {
	keys := make([][]string, len(parts))
	for i, p := range parts {
		keys[i] = append(strings.Split(filepath.ToSlash(p.path), "/"), path.Base(p.DeclaredBy[strings.IndexByte(p.DeclaredBy, ' ')+1:]), p.Namespace)
		if len(p.values) > 0 {
			keys[i] = append(keys[i], valuesName(p.values[len(p.values)-1]))
		}
		keys[i] = append(keys[i], strings.Split(filepath.ToSlash(p.root.path), "/")...)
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
	if last := stages[strings.ToLower(element[strings.LastIndexAny(element, "-_.")+1:])]; last != "" {
		return stageIn(element) // kafka-prod goes with orders-prod
	}
	return element
}
