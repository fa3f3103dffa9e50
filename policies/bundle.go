package policies

import (
	"context"
	"errors"
	"fmt"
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
	"github.com/sluice-dev/sluice/verdict"
)

// Bundle is a set of rules beside those of Sluice: a team's own.
type Bundle struct {
	// Path is where it was read: a directory or an OPA bundle.
	Path    string
	book    *book
	queries map[facts.Subject]*query
}

// ruleID is the form of the ID of a rule, as settings name it.
var ruleID = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*/[a-z0-9]+(-[a-z0-9]+)*$`)

// maxBundle bounds a bundle, unpacked, in bytes.
const maxBundle = 64 << 20

// unsafeBuiltins are functions of Rego by which a verdict would depend on more than the
// object and what surrounds it, and a review on other servers.
var unsafeBuiltins = []string{"http.send", "net.lookup_ip_addr", "opa.runtime", "rand.intn", "uuid.rfc4122"}

// Load reads rules from a directory, in which hidden files and tests are left out, or from an
// OPA bundle (.tar.gz). Files with METADATA that names a rule are rules; others are what
// rules import or share in their package. Everything is compiled, so that an error says
// beforehand what does not work.
func Load(path string) (*Bundle, error) {
	files, err := readFiles(path, func(name string) bool { return strings.HasSuffix(name, "_test.rego") })
	if err != nil {
		return nil, err
	}
	b := &Bundle{Path: path, book: &book{}, queries: make(map[facts.Subject]*query)}
	for i := range files.Modules {
		module := files.Modules[i].Parsed
		if !slices.ContainsFunc(module.Annotations, namesRule) {
			continue
		}
		rule, err := ruleOf(module)
		if err == nil {
			err = b.accept(&rule)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", module.Package.Location.File, err)
		}
		libraries := librariesFor(files.Modules, i)
		prepared, err := compile(module, shared{libraries, files.Data, capabilities()})
		if err != nil {
			return nil, fmt.Errorf("rule %s: %w", rule.ID, err)
		}
		b.book.add(rule, outlineOf(module), func() (*program, error) { return prepared, nil })
		b.book.libraries = append(b.book.libraries, libraries)
	}
	if len(b.book.rules) == 0 {
		return nil, fmt.Errorf("%s holds no rule: a rule is a .rego file whose METADATA has custom.rule", path)
	}
	if err := b.prepare(); err != nil {
		return nil, err
	}
	return b, nil
}

// readFiles reads a directory or a bundle without hidden files and those that are skipped.
func readFiles(path string, skip func(name string) bool) (*bundle.Bundle, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("the policies: %w", err)
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("the policies: %w", err)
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
	reader := bundle.NewCustomReader(from).WithSkipBundleVerification(true).WithProcessAnnotations(true).
		WithRegoVersion(ast.RegoV1).WithFollowSymlinks(true).WithSizeLimitBytes(maxBundle)
	if !packed {
		reader = reader.WithBaseDir(path)
	}
	read, err := reader.Read()
	if err != nil {
		return nil, fmt.Errorf("the policies %s: %w", path, err)
	}
	return &read, nil
}

// isHidden reports whether a file or directory is left out. A mounted ConfigMap has its files
// twice, once below a hidden directory.
func isHidden(name string) bool {
	return strings.HasPrefix(name, ".") && name != "." && name != ".." && name != ".manifest"
}

func namesRule(annotations *ast.Annotations) bool { return annotations.Custom["rule"] != nil }

// accept checks what the page of a team's rule has to say, and adds what may be left out.
func (b *Bundle) accept(rule *Rule) error {
	switch _, taken := Lookup(rule.ID); {
	case !ruleID.MatchString(rule.ID):
		return fmt.Errorf("custom.rule is %q: write group/kebab-name", rule.ID)
	case taken:
		return fmt.Errorf("custom.rule is %s, which is a rule of Sluice: choose another name", rule.ID)
	case slices.ContainsFunc(b.book.rules, func(other Rule) bool { return other.ID == rule.ID }):
		return fmt.Errorf("there are two rules called %s", rule.ID)
	case len(rule.Subjects) == 0:
		return errors.New("custom.subjects is missing: it says what the rule judges, as in [broker, controller]")
	}
	for _, subject := range rule.Subjects {
		if classOf(subject) == nil {
			return fmt.Errorf("custom.subjects: nothing is called %q; sluice facts shows what there is", subject)
		}
	}
	if rule.Severity == "" {
		rule.Severity = verdict.Warning
	}
	if _, err := verdict.ParseSeverity(string(rule.Severity)); err != nil {
		return fmt.Errorf("custom.severity: %w", err)
	}
	rule.Since = ""
	return nil
}

// librariesFor returns what the code of a rule may use: all other files without what they
// find, so that each rule is evaluated by itself.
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

// prepare finds out which facts the rules need.
func (b *Bundle) prepare() error {
	for _, subject := range Subjects() {
		query := newQuery(subject, b.book)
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

// Rules returns the rules of the bundle, in the order of their files.
func (b *Bundle) Rules() []Rule { return slices.Clone(b.book.rules) }

// capabilities are what a team's rules may use of Rego.
var capabilities = sync.OnceValue(func() *ast.Capabilities {
	all := ast.CapabilitiesForThisVersion()
	all.Builtins = slices.DeleteFunc(slices.Clone(all.Builtins), func(f *ast.Builtin) bool { return slices.Contains(unsafeBuiltins, f.Name) })
	return all
})

// Use takes the rules of bundles in addition to Sluice's own, in the place of those that
// were used before.
func (e *Engine) Use(bundles ...*Bundle) { e.teams.Store(&bundles) }

// Lookup returns the rule of that ID, of Sluice or of a bundle in use.
func (e *Engine) Lookup(id string) (Rule, bool) {
	for _, b := range e.bundles() {
		for _, rule := range b.book.rules {
			if rule.ID == id {
				return rule, true
			}
		}
	}
	return Lookup(id)
}

func (e *Engine) bundles() []*Bundle {
	if teams := e.teams.Load(); teams != nil {
		return *teams
	}
	return nil
}

// judgeTeams applies the rules of the bundles in use.
func (e *Engine) judgeTeams(ctx context.Context, s facts.Instance) (findings []Finding, err error) {
	var failed []error
	for _, b := range e.bundles() {
		if query := b.queries[s.Named()]; query != nil {
			found, err := query.evaluate(ctx, s)
			findings, failed = append(findings, found...), append(failed, err)
		}
	}
	return findings, errors.Join(failed...)
}
