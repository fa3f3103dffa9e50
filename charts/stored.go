package charts

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"
)

// storedFormat is the format version of the values ConfigMap.
const storedFormat = "1"

// storedTemplate is the ConfigMap that stores the user's values. It is not part of the chart,
// because Helm stores values itself.
const storedTemplate = `---
# The user-supplied values. The next sluice install merges new values into them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Stored }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
data:
  format: "` + storedFormat + `"
  build: {{ .Release.Build | quote }}
  tag: {{ .Values.image.tag | quote }}
  values.yaml: |
    {{- .Release.Given | nindent 4 }}
  settings.yaml: |
    {{- include "sluice.configuredSettings" . | nindent 4 }}
`

// StoredName returns the name of a release's values ConfigMap.
func StoredName(release Release) string { return release.Name + "-values" }

// Store returns the values ConfigMap as a YAML document.
func Store(release Release, given map[string]any) ([]byte, error) {
	c, err := load()
	if err != nil {
		return nil, err
	}
	replaceTemplates(c, storedTemplate)
	text, err := yaml.Marshal(given)
	if err != nil {
		return nil, err
	}
	fields := map[string]any{"Stored": StoredName(release), "Given": strings.TrimSuffix(string(text), "\n")}
	manifests, err := release.render(c, fields, []map[string]any{given})
	if err != nil {
		return nil, err
	}
	return []byte("---\n" + strings.TrimSpace(manifests[0].Text) + "\n"), nil
}

// Stored is the content of the values ConfigMap.
type Stored struct {
	// Given holds the user-supplied values.
	Given map[string]any
	// Settings holds the resulting settings, including the chart's defaults.
	Settings map[string]any
	// Build is the Release.Build that stored them; empty if that program did not record it.
	Build string
}

// ReadStored parses the data of a ConfigMap written by Store.
func ReadStored(data map[string]string) (*Stored, error) {
	if format := data["format"]; format != storedFormat {
		return nil, fmt.Errorf("unsupported format %q, expected %s; use the version of sluice that wrote it, or a later one", format, storedFormat)
	}
	stored := &Stored{Build: data["build"]}
	if err := yaml.Unmarshal([]byte(data["values.yaml"]), &stored.Given); err != nil {
		return nil, fmt.Errorf("values.yaml: %w", err)
	}
	if err := yaml.Unmarshal([]byte(data["settings.yaml"]), &stored.Settings); err != nil {
		return nil, fmt.Errorf("settings.yaml: %w", err)
	}
	if stored.Given == nil {
		stored.Given = map[string]any{}
	}
	return stored, nil
}

// Edit returns the stored values, updated with the edits made to the live settings since the
// install. A removed setting reverts to its default.
func (s *Stored) Edit(settings map[string]any) map[string]any {
	given := cloneMaps(s.Given)
	edits, ok := difference(s.Settings, settings, true).(map[string]any)
	if !ok {
		return given
	}
	before, _ := given["settings"].(map[string]any)
	if before == nil {
		before = map[string]any{}
	}
	mergeInto(before, edits)
	given["settings"] = before
	return given
}

// Overlay merges values recursively, with later ones taking precedence. It preserves nulls, which
// remove a default when the chart is rendered.
func Overlay(values ...map[string]any) map[string]any {
	all := map[string]any{}
	for _, each := range values {
		overlay(all, cloneMaps(each))
	}
	return all
}

func overlay(below, over map[string]any) {
	for key, value := range over {
		beneath, ok := below[key].(map[string]any)
		if mapping, both := value.(map[string]any); ok && both {
			overlay(beneath, mapping)
		} else {
			below[key] = value
		}
	}
}
