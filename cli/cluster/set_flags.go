package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	yamlstream "go.yaml.in/yaml/v4"
	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

// setFlags holds the arguments of --set and its variants.
type setFlags struct{ json, typed, text, file, literal []string }

func (s *setFlags) register(flags *pflag.FlagSet) {
	flags.StringArrayVar(&s.typed, "set", nil, "set chart values as `KEY=VALUE`, such as settings.mode=shadow,replicas=3 (repeatable)")
	flags.StringArrayVar(&s.text, "set-string", nil, "like --set, but each `KEY=VALUE` sets a string")
	flags.StringArrayVar(&s.json, "set-json", nil, "set chart values as `KEY=JSON`, or from a JSON object (repeatable)")
	flags.StringArrayVar(&s.file, "set-file", nil, "set chart values to the content of files, as `KEY=FILE` (repeatable)")
	flags.StringArrayVar(&s.literal, "set-literal", nil, "set one string as `KEY=VALUE`, without escapes (repeatable)")
}

// apply returns the values of the files with the flags applied, and the values of the flags alone.
func (s *setFlags) apply(a *app.App, files map[string]any) (given, set map[string]any, err error) {
	contents := map[string]string{} // standard input can only be read once
	read := func(name []rune) (any, error) {
		if _, ok := contents[string(name)]; !ok {
			text, err := readValues(a, string(name))
			if err != nil {
				return nil, err
			}
			contents[string(name)] = string(text)
		}
		return contents[string(name)], nil
	}
	if given, err = s.applyTo(files, read, a.Warn); err != nil {
		return nil, nil, err
	}
	set, err = s.applyTo(map[string]any{}, read, func(error) {})
	return given, set, err
}

// applyTo applies the flags in Helm's order. As in Helm, an index edits a list from the files.
func (s *setFlags) applyTo(files map[string]any, read strvals.RunesValueReader, warn func(error)) (map[string]any, error) {
	values, err := normalized(files)
	if err != nil {
		return nil, err
	}
	for _, flag := range []struct {
		name      string
		arguments []string
		parse     func(string, map[string]any) error
	}{
		{"--set-json", s.json, setJSON},
		{"--set", s.typed, func(argument string, into map[string]any) error { return setTyped(argument, into, files, warn) }},
		{"--set-string", s.text, strvals.ParseIntoString},
		{"--set-file", s.file, func(argument string, into map[string]any) error { return strvals.ParseIntoFile(argument, into, read) }},
		{"--set-literal", s.literal, strvals.ParseLiteralInto},
	} {
		for _, argument := range flag.arguments {
			if err := flag.parse(argument, values); err != nil {
				return nil, fmt.Errorf("%s %s: %w", flag.name, argument, err)
			}
		}
	}
	return normalized(values)
}

// normalized returns a deep copy in which all numbers are float64, as in values from a file.
func normalized(values map[string]any) (clone map[string]any, err error) {
	text, err := json.Marshal(values)
	if err == nil {
		err = json.Unmarshal(text, &clone)
	}
	return clone, err
}

func setJSON(argument string, into map[string]any) error {
	if !strings.HasPrefix(strings.TrimSpace(argument), "{") {
		return strvals.ParseJSON(argument, into)
	}
	var object map[string]any
	if err := json.Unmarshal([]byte(argument), &object); err != nil {
		return err
	}
	maps.Copy(into, charts.Overlay(into, object))
	return nil
}

// yamlSyntax matches a value that is meant as YAML: empty, null, quoted, a list or a map.
var yamlSyntax = regexp.MustCompile(`(?s)^\s*(~?$|["'\[]|\{\s*\}|\{.*(:\s|":))`)

// setTyped applies one --set argument, which has Helm's syntax or is one key with a YAML value. If
// it can be read both ways, a second key of the chart decides, then the schema, and then the look of
// the value.
func setTyped(argument string, into, files map[string]any, warn func(error)) error {
	key, text, ok := strings.Cut(argument, "=")
	if !ok && argument != "" {
		return errors.New("expected KEY=VALUE")
	}
	asHelm, asYAML := map[string]any{}, map[string]any{}
	helmErr := setAsHelm(argument, asHelm)
	if argument == "" || strings.ContainsAny(key, `[\,`) {
		return setAsHelm(argument, into)
	}
	value, yamlErr := yamlValue(key, text)
	if err := charts.Set(asYAML, key, value); err != nil {
		return err
	}
	looksLikeYAML := yamlErr == nil && yamlSyntax.MatchString(text)
	if !looksLikeYAML && setsAnotherValue(text) {
		return setAsHelm(argument, into)
	}
	helmFits, yamlFits := helmErr == nil && charts.Fit(asHelm) == nil, yamlErr == nil && charts.Fit(asYAML) == nil
	// Helm drops every backslash, but a single value only needs one before a comma.
	keepsBackslash := value == text && strings.Contains(text, `\`) && !strings.Contains(text, `\,`)
	useYAML := looksLikeYAML || keepsBackslash
	if helmFits != yamlFits {
		useYAML = yamlFits
	}
	if !useYAML {
		// Helm's parser cannot descend into a key that an earlier flag removed.
		if err := setAsHelm(argument, into); err == nil || helmErr != nil || !yamlFits || strings.Contains(text, ",") {
			return err
		}
	}
	if value == text && helmErr == nil && strings.Contains(text, ",") {
		warn(fmt.Errorf("--set %s: the text after the comma is not a valid chart value, so it is part of %s; if you mean that, use --set-literal", argument, key))
	} else if keepsBackslash {
		warn(fmt.Errorf("--set %s: the backslash is kept, but Helm would drop it; --set-literal keeps it in both", argument))
	}
	return charts.Set(into, key, valueAt(charts.Overlay(files, asYAML), key))
}

// nextKey matches a comma and the top-level key of an assignment after it.
var nextKey = regexp.MustCompile(`,\s*(\w+)[.=\[]`)

// setsAnotherValue reports whether an unescaped comma in the text is followed by a key of the chart.
func setsAnotherValue(text string) bool {
	var schema struct {
		Properties map[string]json.RawMessage `json:"properties"`
	}
	written, err := fs.ReadFile(charts.Sluice(), "values.schema.json")
	if err != nil || json.Unmarshal(written, &schema) != nil {
		return false // rendering reports a broken chart
	}
	return slices.ContainsFunc(nextKey.FindAllStringSubmatch(strings.ReplaceAll(text, `\,`, ""), -1), func(match []string) bool {
		return schema.Properties[match[1]] != nil
	})
}

func setAsHelm(argument string, into map[string]any) error {
	err := strvals.ParseInto(argument, into)
	if number, ok := valueAt(into, "image.tag").(int64); ok {
		return errors.Join(err, charts.Set(into, "image.tag", strconv.FormatInt(number, 10))) // a commit hash may look like a number
	}
	return err
}

// yamlValue parses the whole text as one YAML value.
func yamlValue(key, text string) (value any, err error) {
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		return nil, err
	}
	// Unmarshal ignores whatever follows a list, a map or a quoted string.
	decoder := yamlstream.NewDecoder(strings.NewReader(text))
	if err = decoder.Decode(&yamlstream.Node{}); err == nil {
		err = decoder.Decode(&yamlstream.Node{})
	}
	if !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected text after the YAML value")
	}
	if _, number := value.(float64); number && key == "image.tag" {
		return text, nil
	}
	return value, nil
}
