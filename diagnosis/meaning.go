package diagnosis

import (
	"embed"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/policies"
)

// Meaning is the interpretation of a log line.
type Meaning struct {
	// Says describes what happened. It is empty if the causes explain that on their own.
	Says string `yaml:"says"`
	// Normal describes when a healthy server logs the line too. It is empty if that never happens.
	Normal string `yaml:"normal"`
	// Causes lists the possible causes, most likely first. It is never empty.
	Causes []Cause `yaml:"-"`
}

// Cause is a possible cause of a log line.
type Cause struct {
	Title string `yaml:"title"`
	// Rules lists the IDs of the rules that detect the cause in manifests. It may be empty.
	Rules []string `yaml:"rules"`
	// Look is a command that confirms the cause, and Shows is its expected output in that case.
	Look  string `yaml:"look"`
	Shows string `yaml:"shows"`
	// Fix describes the remedy. It is empty if that depends on which of several rules applies.
	Fix string `yaml:"fix"`
}

// ruleCause returns the cause that a rule detects. Running sluice check confirms it.
func ruleCause(rule *policies.Rule) Cause {
	return Cause{
		Title: rule.Title, Rules: []string{rule.ID}, Fix: rule.Fix,
		Look: "kubectl get pods,statefulsets,services -o yaml | sluice check --as-written -", Shows: rule.ID,
	}
}

//go:embed *.yaml
var files embed.FS

// lineEntry is a group of line patterns with a shared meaning and the names of its causes.
type lineEntry struct {
	Lines   []string `yaml:"lines"`
	Meaning `yaml:",inline"`
	Names   []string `yaml:"causes"`
	// When ranks the causes by the rest of the line. The first clue that matches wins.
	When []clueEntry `yaml:"when"`
}

// causeTable has the causes by name.
type causeTable map[string]Cause

func (t causeTable) named(names []string) (causes []Cause, err error) {
	for _, name := range names {
		cause, ok := t[name]
		if !ok {
			return nil, fmt.Errorf("unknown cause %s", name)
		}
		if err := cause.complete(); err != nil {
			return nil, fmt.Errorf("cause %s: %w", name, err)
		}
		causes = append(causes, cause)
	}
	return causes, nil
}

// load decodes embedded files as one document, so that lists keep their order and a duplicate key
// is an error.
func load(into any, names ...string) error {
	var joined []byte
	for _, name := range names {
		text, err := files.ReadFile(name)
		if err != nil {
			return err
		}
		joined = append(joined, text...)
	}
	if err := yaml.Load(joined, into, yaml.WithKnownFields()); err != nil {
		return fmt.Errorf("%v: %w", names, err)
	}
	return nil
}

// ambiguousSigns loads the signs that have several possible causes, in order of precedence.
func ambiguousSigns() ([]*Sign, error) {
	var causes causeTable
	if err := load(&causes, "sluice-causes.yaml", "ambient-causes.yaml", "client-causes.yaml", "causes.yaml"); err != nil {
		return nil, err
	}
	var entries []lineEntry
	if err := load(&entries, "sluice-lines.yaml", "ambient-lines.yaml", "lines.yaml", "client-lines.yaml", "server-lines.yaml"); err != nil {
		return nil, err
	}
	var all []*Sign
	for i := range entries {
		own, err := entries[i].signs(causes)
		if err != nil {
			return nil, err
		}
		all = append(all, own...)
	}
	return all, nil
}

func (e *lineEntry) signs(causes causeTable) (all []*Sign, err error) {
	if e.Causes, err = causes.named(e.Names); err != nil {
		return nil, err
	}
	clues := make([]clue, len(e.When))
	for i := range e.When {
		if clues[i], err = newClue(e, &e.When[i], causes); err != nil {
			return nil, err
		}
	}
	for _, text := range e.Lines {
		sign := newSign(text, &e.Meaning)
		sign.clues = clues
		for i := range clues {
			sign.variants = append(sign.variants, newSign(text, clues[i].meaning))
		}
		all = append(all, sign)
	}
	return all, nil
}

// complete fills in the cause's missing fields from its rule, if it has exactly one.
func (c *Cause) complete() error {
	for _, id := range c.Rules {
		rule, ok := policies.Lookup(id)
		if !ok {
			return fmt.Errorf("unknown rule %s", id)
		}
		if len(c.Rules) > 1 {
			continue
		}
		own := ruleCause(&rule)
		if c.Title == "" {
			c.Title = own.Title
		}
		if c.Look == "" {
			c.Look, c.Shows = own.Look, own.Shows
		}
		c.Fix = own.Fix
	}
	return nil
}

// Rules returns the deduplicated IDs of the rules that detect any of the causes.
func (m *Meaning) Rules() []string {
	all := []string{}
	for i := range m.Causes {
		for _, id := range m.Causes[i].Rules {
			if !slices.Contains(all, id) {
				all = append(all, id)
			}
		}
	}
	return all
}
