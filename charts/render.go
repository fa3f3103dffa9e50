package charts

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	template "github.com/DataDog/datadog-agent/pkg/template/text"
	"sigs.k8s.io/yaml"
)

// Release describes the installation to render.
type Release struct {
	// Name and Namespace are the release name and its namespace.
	Name, Namespace string
	// Service is the value of the app.kubernetes.io/managed-by label.
	Service string
	// Program is the version of a released program, which is also its image tag. If it is empty,
	// the chart's appVersion is used.
	Program string
	// Build is the program's version as an image tag, released or not. If set, it is the default
	// for image.tag. Labels keep Program, from which the webhook learns the settings' version.
	Build string
	// Lacked lists the Optional kinds that the cluster does not serve.
	Lacked []Kind
	// OpenShift reports that the cluster serves the API group security.openshift.io.
	OpenShift bool
}

// chart holds the fields of Chart.yaml that the templates use.
type chart struct {
	Name, Version, AppVersion string
}

// Render returns the chart's objects as YAML documents, in Helm's install order. values override
// the chart's defaults as in Helm, and must match values.schema.json. Helm test hooks are omitted.
func Render(release Release, values ...map[string]any) ([]byte, error) {
	templates, data, err := load(release, values)
	if err != nil {
		return nil, err
	}
	var documents []document
	for _, name := range names(templates) {
		if path.Base(name)[0] == '_' || path.Dir(name) != "templates" {
			continue
		}
		var text strings.Builder
		err := templates.ExecuteTemplate(&text, name, data)
		if failure := templateError(""); errors.As(err, &failure) {
			return nil, fmt.Errorf("invalid chart values: %w", failure)
		}
		if err != nil {
			return nil, fmt.Errorf("rendering the chart: %w", err)
		}
		for each := range strings.SplitSeq(text.String(), "\n---\n") {
			if blank(each) {
				continue
			}
			var head struct{ Kind string }
			if err := yaml.Unmarshal([]byte(each), &head); err != nil {
				return nil, fmt.Errorf("rendering chart template %s: %w", name, err)
			}
			documents = append(documents, document{head.Kind, fmt.Sprintf("---\n# Source: sluice/%s\n%s\n", name, strings.TrimSpace(each))})
		}
	}
	slices.SortStableFunc(documents, document.compare)
	var out bytes.Buffer
	for _, each := range documents {
		out.WriteString(each.text)
	}
	return out.Bytes(), nil
}

// load returns the chart's templates and the data to render them with.
func load(release Release, values []map[string]any) (*template.Template, map[string]any, error) {
	files := Sluice()
	merged, err := merge(files, values)
	if err != nil {
		return nil, nil, err
	}
	var about chart
	if err := read(files, "Chart.yaml", &about); err != nil {
		return nil, nil, err
	}
	if release.Program != "" {
		about.AppVersion = release.Program
	}
	if image := mappingOf(merged["image"]); image != nil && empty(image["tag"]) {
		image["tag"] = cmp.Or(release.Build, about.AppVersion)
	}
	// A map, as in Helm, so that templates can read keys that only one of the two sets.
	info := map[string]any{"Name": release.Name, "Namespace": release.Namespace, "Service": release.Service, "Build": release.Build}
	templates, err := parse(files, release)
	return templates, map[string]any{"Release": info, "Chart": about, "Values": merged}, err
}

// document is one rendered object.
type document struct{ kind, text string }

// order is Helm's install order, with dependencies first. Unlisted kinds come last. That includes
// the webhook configurations, so nothing is sent to the webhook before it exists.
var order = []string{
	"NetworkPolicy", "PodDisruptionBudget", "ServiceAccount", "ConfigMap", "ClusterRole", "ClusterRoleBinding",
	"Role", "RoleBinding", "Service", "Deployment",
}

// compare orders documents by kind. Unlisted kinds are sorted by name.
func (d document) compare(other document) int {
	place := func(kind string) int {
		if i := slices.Index(order, kind); i >= 0 {
			return i
		}
		return len(order)
	}
	if c := cmp.Compare(place(d.kind), place(other.kind)); c != 0 || place(d.kind) < len(order) {
		return c
	}
	return cmp.Compare(d.kind, other.kind)
}

// blank reports whether a document contains only comments.
func blank(document string) bool {
	for line := range strings.Lines(document) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			return false
		}
	}
	return true
}

func names(templates *template.Template) []string {
	var list []string
	for _, each := range templates.Templates() {
		if strings.HasPrefix(each.Name(), "templates/") {
			list = append(list, each.Name())
		}
	}
	slices.Sort(list)
	return list
}

// methods rewrites Helm's method calls to functions, because this template engine cannot call
// methods.
var methods = strings.NewReplacer(".Files.Get ", "chartFile ", ".Capabilities.APIVersions.Has ", "served ")

// parse parses the templates. They may only use the Helm functions defined here.
func parse(files fs.FS, release Release) (*template.Template, error) {
	root, known := template.New("").Option("missingkey=zero"), map[string]map[string]any{}
	root.Funcs(template.FuncMap{
		"chartFile": func(name string) (string, error) {
			text, err := fs.ReadFile(files, name)
			return string(text), err
		},
		"served": func(name string) bool {
			if strings.HasPrefix(name, "security.openshift.io/") {
				return release.OpenShift
			}
			return !slices.ContainsFunc(release.Lacked, func(kind Kind) bool { return kind.APIVersion+"/"+kind.Name == name })
		},
		// As in helm template, there is no cluster to look at.
		"lookup": func(_, _, _, _ string) map[string]any { return nil },
		"include": func(name string, data any) (string, error) {
			var text strings.Builder
			err := root.ExecuteTemplate(&text, name, data)
			return text.String(), err
		},
		"toYaml": func(value any) (string, error) {
			text, err := yaml.Marshal(value)
			return strings.TrimSuffix(string(text), "\n"), err
		},
		"fromYaml": func(text string) (map[string]any, error) {
			if value, read := known[text]; read { // several templates read the same file
				return value, nil
			}
			var value map[string]any
			err := yaml.Unmarshal([]byte(text), &value)
			known[text] = value
			return value, err
		},
		"quote":  func(value any) string { return strconv.Quote(fmt.Sprint(value)) },
		"indent": indent,
		"nindent": func(spaces int, text string) string {
			return "\n" + indent(spaces, text)
		},
		"sha256sum": func(text string) string {
			sum := sha256.Sum256([]byte(text))
			return hex.EncodeToString(sum[:])
		},
		"omit": func(mapping map[string]any, keys ...string) map[string]any {
			rest := cloneMaps(mapping)
			for _, key := range keys {
				delete(rest, key)
			}
			return rest
		},
		"set": func(mapping map[string]any, key string, value any) map[string]any {
			mapping[key] = value
			return mapping
		},
		"base":       path.Base,
		"dict":       func() map[string]any { return map[string]any{} },
		"list":       func(values ...any) []any { return values },
		"replace":    func(old, with, text string) string { return strings.ReplaceAll(text, old, with) },
		"splitList":  func(separator, text string) []string { return strings.Split(text, separator) },
		"trimPrefix": func(prefix, text string) string { return strings.TrimPrefix(text, prefix) },
		"trimSuffix": func(suffix, text string) string { return strings.TrimSuffix(text, suffix) },
		"contains":   func(part, text string) bool { return strings.Contains(text, part) },
		"fail":       func(message string) (string, error) { return "", templateError(message) },
		"toJson": func(value any) (string, error) {
			text, err := json.Marshal(value)
			return string(text), err
		},
		"int": func(value any) (int, error) { return strconv.Atoi(fmt.Sprint(value)) },
	})
	found, err := fs.Glob(files, "templates/*")
	if err != nil {
		return nil, err
	}
	for _, name := range found {
		if slices.Contains([]string{"tests", "NOTES.txt", "_live.tpl", "_reused.tpl"}, path.Base(name)) {
			continue // only Helm uses these
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		if _, err := root.New(name).Parse(methods.Replace(string(text))); err != nil {
			return nil, fmt.Errorf("parsing the chart: %w", err)
		}
	}
	return root, nil
}

// templateError is the error from a template's fail function.
type templateError string

func (r templateError) Error() string { return string(r) }

func indent(spaces int, text string) string {
	margin := strings.Repeat(" ", spaces)
	return margin + strings.ReplaceAll(text, "\n", "\n"+margin)
}

// read parses a YAML file of the chart.
func read(files fs.FS, name string, into any) error {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	return yaml.Unmarshal(text, into)
}
