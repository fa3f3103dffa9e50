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
	var causes map[string]Cause
	if err := load(&causes, "sluice-causes.yaml", "ambient-causes.yaml", "causes.yaml"); err != nil {
		return nil, err
	}
	var entries []lineEntry
	if err := load(&entries, "sluice-lines.yaml", "ambient-lines.yaml", "lines.yaml"); err != nil {
		return nil, err
	}
	var all []*Sign
	for i := range entries {
		entry := &entries[i]
		for _, name := range entry.Names {
			cause, ok := causes[name]
			if !ok {
				return nil, fmt.Errorf("unknown cause %s", name)
			}
			if err := cause.complete(); err != nil {
				return nil, fmt.Errorf("cause %s: %w", name, err)
			}
			entry.Causes = append(entry.Causes, cause)
		}
		for _, text := range entry.Lines {
			all = append(all, newSign(text, &entry.Meaning))
		}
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
