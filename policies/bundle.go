package policies

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/bundle"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/rules/rulelint"
	"github.com/sluice-dev/sluice/verdict"
)

// Bundle is a set of custom rules.
type Bundle struct {
	// Path is the directory or OPA bundle that the rules were loaded from.
	Path    string
	set     *ruleSet
	queries map[facts.Subject]*query
	notes
}

// ruleID matches a valid rule ID.
var ruleID = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*/[a-z0-9]+(-[a-z0-9]+)*$`)

// maxBundle is the maximum unpacked size of a bundle in bytes.
const maxBundle = 64 << 20

// unsafeBuiltins are the Rego built-ins that custom rules cannot use, because they are
// nondeterministic or make a review depend on other servers.
var unsafeBuiltins = []string{"http.send", "net.lookup_ip_addr", "opa.runtime", "rand.intn", "uuid.rfc4122"}

// Load reads rules from a directory or an OPA bundle (.tar.gz), skipping hidden files and tests. A
// file is a rule if its METADATA sets custom.rule; other files are libraries. All rules are
// compiled, so Load reports any compile errors. Rules in conftest's style are an error if the bundle has
// no others.
func Load(path string) (*Bundle, error) {
	files, err := readFiles(path, isTestFile)
	if err != nil {
		return nil, err
	}
	modules := modulesOf(files)
	if !slices.ContainsFunc(modules, rulelint.Reports) {
		if err := errors.Join(rulelint.Heads(modules)...); err != nil {
			return nil, err
		}
	}
	b := &Bundle{Path: path, set: &ruleSet{}, queries: make(map[facts.Subject]*query), notes: notesOn(modules)}
	for i := range files.Modules {
		module := files.Modules[i].Parsed
		if !rulelint.NamesRule(module) {
			continue
		}
		rule, err := ruleOf(module)
		if err == nil {
			err = b.validate(&rule)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", module.Package.Location.File, err)
		}
		libraries := librariesFor(files.Modules, i)
		prepared, err := compile(module, compileOptions{libraries, files.Data, capabilities()})
		if err != nil {
			return nil, fmt.Errorf("rule %s: %w", rule.ID, err)
		}
		b.set.add(rule, outlineOf(module).restrictedTo(&rule), func() (*program, error) { return prepared, nil })
		b.set.libraries = append(b.set.libraries, libraries)
	}
	if len(b.set.rules) == 0 {
		return nil, fmt.Errorf("no rules found in %s: a rule is a .rego file whose METADATA sets custom.rule", path)
	}
	if err := b.prepare(); err != nil {
		return nil, err
	}
	return b, nil
}

// readFiles reads a directory or bundle, except hidden files and those for which skip returns true.
func readFiles(path string, skip func(name string) bool) (*bundle.Bundle, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("reading policies: %w", err)
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("reading policies: %w", err)
	}
	packed := !info.IsDir()
	from := bundle.NewTarballLoaderWithBaseURL(file, path)
	if !packed {
		from = bundle.NewDirectoryLoader(path)
	}
	from = from.WithFilter(func(name string, info fs.FileInfo, _ int) bool {
		base := filepath.Base(name)
		return isHidden(base) || packed && slices.ContainsFunc(strings.Split(name, "/"), isHidden) || !info.IsDir() && skip(base)
	}).WithFollowSymlinks(true)
	reader := bundle.NewCustomReader(decoding{from}).WithSkipBundleVerification(true).WithProcessAnnotations(true).
		WithRegoVersion(ast.RegoV1).WithFollowSymlinks(true).WithSizeLimitBytes(maxBundle)
	if !packed {
		reader = reader.WithBaseDir(path)
	}
	read, err := reader.Read()
	if err != nil && strings.Contains(err.Error(), "`contains` keyword is required") { // deny[msg] {...}, as in older conftest policies
		err = fmt.Errorf("%w\nRules use Rego v1; %s", err, rulelint.Form)
	}
	if err != nil {
		return nil, fmt.Errorf("reading policies from %s: %w", path, err)
	}
	return &read, nil
}

// decoding passes the files of a bundle through the input layer, for their encoding and byte order mark.
type decoding struct{ bundle.DirectoryLoader }

func (d decoding) NextFile() (*bundle.Descriptor, error) {
	file, err := d.DirectoryLoader.NextFile()
	if err != nil || !slices.Contains([]string{".rego", ".json", ".yaml", ".yml"}, filepath.Ext(file.Path())) {
		return file, err
	}
	defer func() { _ = file.Close() }()
	var data bytes.Buffer
	if _, err := file.Read(&data, maxBundle+1); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	content, err := input.Read(&data, maxBundle)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Path(), err)
	}
	return bundle.NewDescriptor(file.URL(), file.Path(), bytes.NewReader(input.Text(content.Data))), nil
}

// isHidden reports whether a file or directory should be skipped. A mounted ConfigMap has a second
// copy of its files in a hidden directory.
func isHidden(name string) bool {
	return strings.HasPrefix(name, ".") && name != "." && name != ".." && name != ".manifest"
}

// validate checks a custom rule's metadata and fills in defaults.
func (b *Bundle) validate(rule *Rule) error {
	switch _, taken := Lookup(rule.ID); {
	case !ruleID.MatchString(rule.ID):
		return fmt.Errorf("invalid custom.rule %q: use the form group/kebab-name", rule.ID)
	case taken:
		return fmt.Errorf("custom.rule %s is a built-in rule: choose another ID", rule.ID)
	case slices.ContainsFunc(b.set.rules, func(other Rule) bool { return other.ID == rule.ID }):
		return fmt.Errorf("duplicate rule %s", rule.ID)
	case len(rule.Subjects) == 0:
		return errors.New("custom.subjects is missing: list what the rule checks, such as [broker, controller]")
	}
	for _, subject := range rule.Subjects {
		if classOf(subject) == nil {
			return fmt.Errorf("custom.subjects: unknown subject %q; run sluice facts to see the subjects of a manifest", subject)
		}
	}
	if fact := unknownAbout(rule); fact != "" {
		return fmt.Errorf("custom.about: unknown fact %q; run sluice facts to see the facts of a manifest", fact)
	}
	if rule.Severity == "" {
		rule.Severity = verdict.Warning
	}
	if _, err := verdict.ParseSeverity(string(rule.Severity)); err != nil {
		return fmt.Errorf("custom.severity: %w", err)
	}
	if len(rule.Modes) == 0 {
		rule.Modes = slices.Clone(allModes)
	}
	rule.Since, rule.Proves = "", ""
	return rule.validateModes()
}

// librariesFor returns all modules except own, with their findings rules removed so that each rule
// is evaluated in isolation.
func librariesFor(all []bundle.ModuleFile, own int) []*ast.Module {
	var libraries []*ast.Module
	for i := range all {
		if i == own {
			continue
		}
		module := all[i].Parsed.Copy()
		module.Rules = slices.DeleteFunc(module.Rules, func(rule *ast.Rule) bool { return rule.Head.Name == "findings" })
		if len(module.Rules) > 0 {
			libraries = append(libraries, module)
		}
	}
	return libraries
}

// prepare builds a query for each subject and checks that the rules only use existing facts.
func (b *Bundle) prepare() error {
	for _, subject := range Subjects() {
		query := newQuery(subject, b.set)
		for i := range query.rules {
			if _, err := query.rules[i].compile(); err != nil {
				return fmt.Errorf("rule %s: %w", query.rules[i].ID, err)
			}
		}
		if len(query.rules) > 0 {
			b.queries[subject] = query
		}
	}
	return nil
}

// Rules returns the bundle's rules in file order.
func (b *Bundle) Rules() []Rule { return slices.Clone(b.set.rules) }

// capabilities returns the Rego features that custom rules can use.
var capabilities = sync.OnceValue(func() *ast.Capabilities {
	all := ast.CapabilitiesForThisVersion()
	all.Builtins = slices.DeleteFunc(slices.Clone(all.Builtins), func(f *ast.Builtin) bool { return slices.Contains(unsafeBuiltins, f.Name) })
	return all
})

// Use replaces the engine's custom bundles. The built-in rules always apply.
func (e *Engine) Use(bundles ...*Bundle) { e.custom.Store(&bundles) }

// Lookup returns the built-in or custom rule with the given ID.
func (e *Engine) Lookup(id string) (Rule, bool) {
	for _, b := range e.bundles() {
		for _, rule := range b.set.rules {
			if rule.ID == id {
				return rule, true
			}
		}
	}
	return Lookup(id)
}

func (e *Engine) bundles() []*Bundle {
	if teams := e.custom.Load(); teams != nil {
		return *teams
	}
	return nil
}

// evaluateCustom evaluates the rules of the custom bundles.
func (e *Engine) evaluateCustom(ctx context.Context, s facts.Instance) (findings []Finding, err error) {
	var failed []error
	for _, b := range e.bundles() {
		if query := b.queries[s.Named()]; query != nil {
			found, err := query.evaluate(ctx, s)
			findings, failed = append(findings, found...), append(failed, err)
		}
	}
	return findings, errors.Join(failed...)
}
