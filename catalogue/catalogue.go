// Package catalogue describes how images, charts and operators configure Kafka and ZooKeeper, and
// which behavior changed in which release. The entries are the YAML files in distributions/.
package catalogue

import (
	_ "embed"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/go-json-experiment/json"
	"go.yaml.in/yaml/v4"
)

// rows holds the files in distributions/ as JSON, which loads faster. It is written by make
// generate.
//
//go:embed distributions.json
//go:embed distributions.json
var rows []byte

// BuiltIn returns the embedded catalogue, which is parsed on first use. Tests ensure that it is
// valid.
func BuiltIn() *Catalogue { return builtIn() }

// Distributions returns all entries, sorted by name. They are shared and must not be modified.
func (c *Catalogue) Distributions() []*Distribution { return slices.Clone(c.distributions) }

// Row returns the named entry, or nil.
func (c *Catalogue) Row(name string) *Distribution {
	i := slices.IndexFunc(c.distributions, func(d *Distribution) bool { return d.Name == name })
	if i < 0 {
		return nil
	}
	return c.distributions[i]
}

var builtIn = sync.OnceValue(func() *Catalogue {
	loaded := &Catalogue{setters: map[string]*Setter{}}
	err := json.Unmarshal(rows, &loaded.distributions)
	for _, d := range loaded.distributions {
		err = errors.Join(err, d.prepare())
	}
	if err != nil {
		panic("catalogue: invalid embedded entries: " + err.Error())
	}
	loaded.index()
	return loaded
})

// prepare validates an entry and computes its derived fields.
func (d *Distribution) prepare() error {
	var problems entryErrors
	if d.Name == "" || d.Title == "" {
		problems.add("name and title are required")
	}
	if !slices.Contains(products, d.Product) {
		problems.add("product: %q is not one of %v", d.Product, products)
	}
	for i := range d.Images {
		if err := d.Images[i].prepare(); err != nil {
			problems.add("images[%d]: %w", i, err)
		}
	}
	d.Version.prepare(&problems)
	d.prepareStarts(&problems)
	d.prepareConfiguration(&problems)
	if d.Rewrite != nil {
		if err := d.Rewrite.prepare(); err != nil {
			problems.add("%w", err)
		}
	}
	if d.Owner != nil {
		if err := d.Owner.prepare(); err != nil {
			problems.add("%w", err)
		}
	}
	if d.Flag != nil && (!isVariableName(d.Flag.Variable) || !strings.HasPrefix(d.Flag.Override, "-")) {
		problems.add("flag: a variable name and an override option are required")
	}
	switch d.ServiceLinks {
	case LinksIgnored:
	case LinksBecomeSettings, LinksStopStart:
		if service, ok := strings.CutSuffix(d.LinkVariable, "_PORT"); !ok || service == "" {
			problems.add("linkVariable: %q is not a service link variable such as KAFKA_PORT", d.LinkVariable)
		}
	default:
		problems.add("serviceLinks: %q is not one of ignored, become-settings, stop-start", d.ServiceLinks)
	}
	if d.LinksUntil != "" && VersionNumber(d.LinksUntil+".0") == 0 {
		problems.add("linksUntil: %q is not a version such as 3.0", d.LinksUntil)
	}
	return errors.Join(problems...)
}

// entryErrors collects the validation errors of an entry.
type entryErrors []error

// add appends an error. An error about a field starts with the field's path and a colon.
func (c *entryErrors) add(format string, args ...any) { *c = append(*c, fmt.Errorf(format, args...)) }

func (v *Version) prepare(problems *entryErrors) {
	for _, text := range v.Tags {
		compiled, err := regexp.Compile(text)
		if err != nil || compiled.NumSubexp() < 1 {
			problems.add("version.tags: %q must be a regular expression with a capture group", text)
			continue
		}
		v.compiled = append(v.compiled, compiled)
	}
}

func (d *Distribution) prepareStarts(problems *entryErrors) {
	switch {
	case d.Product == AnyProduct:
		if len(d.Images)+len(d.Starts) > 0 {
			problems.add("product: an entry for any is matched only by annotation, and must not have images or starts")
		}
	case len(d.Starts) == 0:
		problems.add("starts: at least one is required")
	}
	for i := range d.Starts {
		start := &d.Starts[i]
		if (start.Program == "") == (start.Class == "") {
			problems.add("starts[%d]: exactly one of program and class is required", i)
		}
		start.weight = len(start.Labels)
		for _, given := range []bool{path.IsAbs(start.Program), len(start.Arguments) > 0, len(start.Files) > 0} {
			if given {
				start.weight++
			}
		}
		for option, property := range start.Options {
			if !strings.HasPrefix(option, "-") || strings.Contains(option, "=") || property == "" {
				problems.add("starts[%d].options: %q must be an option name that maps to a property", i, option)
			}
		}
		if len(d.Images) == 0 && !start.Anywhere {
			problems.add("starts[%d]: anywhere must be true in an entry without images", i)
		}
	}
}

func (d *Distribution) prepareConfiguration(problems *entryErrors) {
	for i := range d.Configuration {
		file := &d.Configuration[i]
		if file.Effect != Replaces && file.Effect != Underlies {
			problems.add("configuration[%d].effect: %q must be replaces or underlies", i, file.Effect)
		}
		if !path.IsAbs(file.Directory) || file.File == "" {
			problems.add("configuration[%d]: an absolute directory and a file are required", i)
		}
		if file.WrittenBy != "" && !slices.Contains(d.Configures, file.WrittenBy) {
			problems.add("configuration[%d].writtenBy: %q is not listed in configures", i, file.WrittenBy)
		}
		file.whole = path.Join(file.Directory, file.File)
	}
	for i, setter := range d.Setters {
		if setter.Program == "" || setter.FileVariable == "" {
			problems.add("setters[%d]: program and fileVariable are required", i)
		}
	}
	if d.Environment == nil {
		return
	}
	if security := d.Environment.Security; security != nil && security.Property == "" {
		problems.add("environment.security: property is required")
	}
	for i := range d.Environment.Sources {
		if err := d.Environment.Sources[i].prepare(); err != nil {
			problems.add("environment.sources[%d]: %w", i, err)
		}
	}
}

func (i *Image) prepare() error {
	repository, whole := strings.CutPrefix(i.Repository, "/")
	i.whole = whole
	for component := range strings.SplitSeq(repository, "/") {
		i.components = append(i.components, NewPattern(component))
	}
	for _, tag := range i.Tags {
		i.tags = append(i.tags, NewPattern(tag))
	}
	i.weight = len(i.components)
	for _, given := range []bool{i.whole, len(i.Tags) > 0, len(i.Variables) > 0, len(i.Mounts) > 0} {
		if given {
			i.weight++
		}
	}
	if i.substring() == "" {
		return fmt.Errorf("repository: the last component of %q must contain literal text", i.Repository)
	}
	return nil
}

// UnmarshalYAML accepts a property name or the full mapping.
func (v *Variable) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		v.Property = node.Value
		return nil
	}
	type plain Variable
	return node.Load((*plain)(v), yaml.WithKnownFields())
}

func (s *Source) prepare() error {
	given := 0
	for _, is := range []bool{s.Variables != nil, s.Switches != nil, s.Rule != nil, s.List != nil} {
		if is {
			given++
		}
	}
	if given != 1 {
		return errors.New("exactly one of variables, switches, rule and list is required")
	}
	s.byProperty = make(map[string][]string, len(s.Variables)+len(s.Switches))
	for name, toggle := range s.Switches {
		if toggle == nil || toggle.Property == "" || toggle.Value == "" {
			return fmt.Errorf("switches.%s: property and value are required", name)
		}
		s.byProperty[toggle.Property] = append(s.byProperty[toggle.Property], name)
	}
	for name, variable := range s.Variables {
		if variable == nil || variable.Property == "" || (variable.True == "") != (variable.False == "") {
			return fmt.Errorf("variables.%s: property is required, and true and false must be set together", name)
		}
		s.byProperty[variable.Property] = append(s.byProperty[variable.Property], name)
	}
	for _, names := range s.byProperty {
		slices.Sort(names)
	}
	if s.List != nil && (s.List.Variable == "" || s.List.Separator == "") {
		return errors.New("list: variable and separator are required")
	}
	if s.Rule != nil {
		return s.Rule.prepare()
	}
	return nil
}

func (r *Rule) prepare() error {
	if r.Prefix == "" {
		return errors.New("rule: prefix is required")
	}
	r.excluded = make(map[string]bool, len(r.Exclude))
	for _, name := range r.Exclude {
		r.excluded[name] = true
	}
	for _, pair := range slices.Concat(r.Replace, r.Respell) {
		if pair.From == "" || pair.To == "" {
			return errors.New("rule: a replacement needs both from and to")
		}
		r.rewords = r.rewords || strings.ContainsFunc(pair.To, unicode.IsLetter)
	}
	for _, pair := range r.Replace {
		r.reversed = append(r.reversed, Pair{From: pair.To, To: pair.From})
	}
	return nil
}
