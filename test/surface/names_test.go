package surface

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/test/docs"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// names collects entries of the form "KIND NAME".
type names []string

func (n *names) add(kind, name string) { *n = append(*n, kind+" "+name) }

// surface returns the current names, sorted.
func surface(t *testing.T) []string {
	t.Helper()
	n := &names{}
	n.addCommand(cli.Command())
	n.addRules()
	n.addAnnotations()
	for _, output := range []any{audit.Report{}, audit.Plan{}, verdict.Verdict{}} {
		n.addFields(reflect.TypeOf(output), reflect.TypeOf(output).String())
	}
	n.addConfiguration(t)
	n.addSourceMatches(t)
	n.addGoNames(t)
	n.addPages(t)
	slices.Sort(*n)
	return slices.Compact(*n)
}

func (n *names) addCommand(command *cobra.Command) {
	if !command.IsAvailableCommand() && command.HasParent() {
		return
	}
	n.add("command", command.CommandPath())
	command.NonInheritedFlags().VisitAll(func(flag *pflag.Flag) {
		name := command.CommandPath() + " --" + flag.Name
		n.add("flag", name)
		if flag.Shorthand != "" {
			n.add("flag", command.CommandPath()+" -"+flag.Shorthand)
		}
		if choices := flag.Value.Type(); strings.Contains(choices, "|") {
			for choice := range strings.SplitSeq(choices, "|") {
				n.add("choice", name+"="+choice)
			}
		}
	})
	for _, child := range command.Commands() {
		n.addCommand(child)
	}
}

func (n *names) addRules() {
	for _, reason := range verdict.Reasons() {
		n.add("code", string(reason.Code))
	}
	for _, rule := range policies.Rules() {
		n.add("rule", rule.ID)
	}
	for _, class := range policies.Classes() {
		for _, subject := range class.Subjects {
			for _, fact := range class.Definitions() {
				n.add("fact", string(subject)+"."+fact.Name)
			}
		}
	}
}

func (n *names) addAnnotations() {
	for _, mutator := range mutators.Names() {
		n.add("mutator", mutator)
		n.add("annotation", mutators.Annotation(mutator))
	}
	for _, annotation := range []string{
		mutators.ModeAnnotation, mutators.SummaryAnnotation, mutators.PolicyAnnotation, mutators.PhaseAnnotation,
		mutators.IdentityAnnotation, mutators.PlugInNeededAnnotation, mutators.SettingsAnnotation,
		workload.RoleAnnotation, workload.ContainerAnnotation, workload.WaitForAnnotation,
	} {
		n.add("annotation", annotation)
	}
	n.add("label", identity.LabelPrefix+"PORT")
}

// addFields adds the JSON paths of a type.
func (n *names) addFields(kind reflect.Type, prefix string) {
	if slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, kind.Kind()) {
		n.addFields(kind.Elem(), prefix)
		return
	}
	if kind.Kind() != reflect.Struct {
		return
	}
	for field := range kind.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case name == "-" || !field.IsExported():
		case name == "" && field.Anonymous:
			n.addFields(field.Type, prefix)
		case name != "":
			n.add("field", prefix+"."+name)
			n.addFields(field.Type, prefix+"."+name)
		}
	}
}

// addConfiguration adds the chart's values and the keys and enumerated values of the settings.
func (n *names) addConfiguration(t *testing.T) {
	t.Helper()
	text, err := fs.ReadFile(charts.Sluice(), "values.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var values map[string]any
	if err := yaml.Unmarshal(text, &values); err != nil {
		t.Fatal(err)
	}
	n.addValues(values, "")
	for kind, file := range map[string]string{"setting": "docs/settings.schema.json", "value": "charts/sluice/values.schema.json"} {
		var root any
		if err := json.Unmarshal([]byte(docs.Files(t, "^"+file+"$")[file]), &root); err != nil {
			t.Fatal(err)
		}
		n.addSchema(kind, root, "")
	}
}

func (n *names) addValues(values map[string]any, prefix string) {
	for key, value := range values {
		n.add("value", prefix+key)
		if nested, ok := value.(map[string]any); ok {
			n.addValues(nested, prefix+key+".")
		}
	}
}

func (n *names) addSchema(kind string, node any, prefix string) {
	schema, ok := node.(map[string]any)
	if !ok {
		return
	}
	properties, _ := schema["properties"].(map[string]any)
	for key, property := range properties {
		name := strings.TrimPrefix(prefix+"."+key, ".")
		n.add(kind, name)
		n.addSchema(kind, property, name)
	}
	choices, _ := schema["enum"].([]any)
	for _, choice := range choices {
		if text, ok := choice.(string); ok {
			n.add(kind, prefix+"="+text)
		}
	}
	n.addSchema(kind, schema["additionalProperties"], prefix+".*")
	n.addSchema(kind, schema["items"], prefix+"[]")
}

// sourcePatterns finds the names that no Go API lists. The first group of text is the name.
var sourcePatterns = []struct{ kind, files, text string }{
	{"action-input", `^action\.yml$`, `(?m)^  ([a-z-]+):\n    description:`},
	{"alert", `^charts/sluice/files/alerts.*\.yaml$`, `- alert: (\w+)`},
	{"annotation", `\.go$|^charts/sluice/`, `((?:kafka\.)?sluice\.dev/[a-z][a-z-]+[a-z])\b`},
	{"class", `^principal/src/main/`, `(?m)^public (?:final )?class (\w+)`},
	{"hook", `^\.pre-commit-hooks\.yaml$`, `(?m)^- id: (\S+)`},
	// The output types of most commands are unexported, so their fields are listed without a path.
	{"json-field", `^(cli|report|access|catalogue|policies|diagnosis|waivers|internal/system/aclquery|internal/acl/teamstatus)/.*\.go$`, "`json:\"(\\w+)"},
	{"metric", `^(internal/webhook|certs)/.*\.go$`, `"(sluice_[a-z_]+)"`},
	{"metric", `^principal/jmx-exporter\.yaml$`, `name: (\w+)`},
	{"property", `^docs/.*\.md$`, "(?m)^\\| `(sluice\\.(?:identity|clients)\\.[a-z.]+)`"}, // tables generated from the plugin
	{"sluice-wait-flag", `^wait/sluice-wait/main\.go$`, `Var\(&\w+\.\w+, "([a-z-]+)"`},
}

func (n *names) addSourceMatches(t *testing.T) {
	t.Helper()
	for _, pattern := range sourcePatterns {
		read := docs.Sources
		if strings.HasPrefix(pattern.files, "^docs/") {
			read = docs.Files
		}
		text := regexp.MustCompile(pattern.text)
		for _, content := range read(t, pattern.files) {
			for _, match := range text.FindAllStringSubmatch(content, -1) {
				n.add(pattern.kind, match[1])
			}
		}
	}
}

// addGoNames adds the exported names of the importable packages.
func (n *names) addGoNames(t *testing.T) {
	t.Helper()
	for name, source := range docs.Sources(t, `\.go$`) {
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if file.Name.Name == "main" || strings.HasPrefix(name, "internal/") {
			continue
		}
		for _, identifier := range topLevelNames(file) {
			if identifier.IsExported() {
				n.add("go", path.Dir(name)+"."+identifier.Name)
			}
		}
		for _, member := range members(file) {
			n.add("go-member", path.Dir(name)+"."+member)
		}
	}
}

// members returns the exported methods and fields of a file's exported types, as TYPE.NAME. It leaves
// out fields with a tag, which are settings or output fields.
func members(file *ast.File) (all []string) {
	add := func(owner *ast.Ident, names ...*ast.Ident) {
		for _, name := range names {
			if owner.IsExported() && name.IsExported() {
				all = append(all, owner.Name+"."+name.Name)
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv != nil {
				add(receiverType(node), node.Name)
			}
		case *ast.TypeSpec:
			for _, field := range fieldsOf(node.Type) {
				if field.Tag == nil {
					add(node.Name, field.Names...)
				}
			}
		default:
			return true
		}
		return false
	})
	return all
}

func receiverType(method *ast.FuncDecl) *ast.Ident {
	for node := range ast.Preorder(method.Recv.List[0].Type) {
		if name, ok := node.(*ast.Ident); ok {
			return name
		}
	}
	return nil
}

func fieldsOf(definition ast.Expr) []*ast.Field {
	switch definition := definition.(type) {
	case *ast.StructType:
		return definition.Fields.List
	case *ast.InterfaceType:
		return definition.Methods.List
	}
	return nil
}

func topLevelNames(file *ast.File) (identifiers []*ast.Ident) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv == nil {
				identifiers = append(identifiers, node.Name)
			}
		case *ast.TypeSpec:
			identifiers = append(identifiers, node.Name)
		case *ast.ValueSpec:
			identifiers = append(identifiers, node.Names...)
		default:
			return true
		}
		return false
	})
	return identifiers
}

// addPages adds the pages of rules and reasons, whose URLs reports derive from a code, and the
// links to the manual that the product prints. All other pages and headings may be renamed.
func (n *names) addPages(t *testing.T) {
	t.Helper()
	for name := range docs.Files(t, `^docs/(rules|reasons)/.*\.md$`) {
		n.add("page", name)
	}
	for link := range docs.PrintedLinks(t) {
		n.add("link", link)
	}
}
