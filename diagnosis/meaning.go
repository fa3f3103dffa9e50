package diagnosis

import (
	"embed"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/policies"
)

// Meaning is what a line of a log tells.
type Meaning struct {
	// Says is what has happened; empty where the one cause says it.
	Says string `yaml:"says"`
	// Normal says when a healthy server writes the line, too; empty when none does.
	Normal string `yaml:"normal"`
	// Causes are what may be behind it, the likeliest first; never none.
	Causes []Cause `yaml:"-"`
}

// Cause is what may be behind a line.
type Cause struct {
	Title string `yaml:"title"`
	// Rules are the IDs of those that find it in manifests; a cause may have none.
	Rules []string `yaml:"rules"`
	// Look is a command that decides whether it is this cause, and Shows what one sees if it is.
	Look  string `yaml:"look"`
	Shows string `yaml:"shows"`
	// Fix says what to do; empty where that depends on which of several rules it is.
	Fix string `yaml:"fix"`
}

// ofRule is the cause that a rule finds. By its own finding it can always be told.
func ofRule(rule *policies.Rule) Cause {
	return Cause{
		Title: rule.Title, Rules: []string{rule.ID}, Fix: rule.Fix,
		Look: "kubectl get pods,statefulsets,services -o yaml | sluice check --as-written -", Shows: rule.ID,
	}
}

//go:embed *.yaml
var files embed.FS

// lineEntry is a group of lines with one meaning, and the names of its causes.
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

// ambiguous returns the signs of lines that have several causes, in the order in which they count.
func ambiguous() ([]*Sign, error) {
	var causes map[string]Cause
	if err := load(&causes, "sluice-causes.yaml", "causes.yaml"); err != nil {
		return nil, err
	}
	var entries []lineEntry
	if err := load(&entries, "sluice-lines.yaml", "lines.yaml"); err != nil {
		return nil, err
	}
	var all []*Sign
	for i := range entries {
		entry := &entries[i]
		for _, name := range entry.Names {
			cause, ok := causes[name]
			if !ok {
				return nil, fmt.Errorf("there is no cause called %s", name)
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

// complete takes from the rules what the cause does not say itself.
func (c *Cause) complete() error {
	for _, id := range c.Rules {
		rule, ok := policies.Lookup(id)
		if !ok {
			return fmt.Errorf("there is no rule %s", id)
		}
		if len(c.Rules) > 1 {
			continue
		}
		own := ofRule(&rule)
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

// Rules returns the IDs of all rules that find one of the causes, each once.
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
