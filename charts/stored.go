package charts

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"
)

// storedFormat is the version of what a stored ConfigMap holds.
const storedFormat = "1"

// storedTemplate is the ConfigMap with the values that a person gave. Helm keeps them itself,
// so that it is not part of the chart.
const storedTemplate = `---
# The values that were given: sluice install lays others over them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Stored }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
data:
  format: "` + storedFormat + `"
  build: {{ .Release.Build | quote }}
  tag: {{ .Values.image.tag | quote }}
  values.yaml: |
    {{- toYaml .Given | nindent 4 }}
  settings.yaml: |
    {{- include "sluice.configuredSettings" . | nindent 4 }}
`

// StoredName is the name of the ConfigMap with the values of a release.
func StoredName(release Release) string { return release.Name + "-values" }

// Store returns a ConfigMap that remembers values as a YAML document.
func Store(release Release, given map[string]any) ([]byte, error) {
	templates, data, err := load(release, []map[string]any{given})
	if err != nil {
		return nil, err
	}
	stored, err := templates.New("stored").Parse(storedTemplate)
	if err != nil {
		return nil, err
	}
	data["Stored"], data["Given"] = StoredName(release), given
	var text strings.Builder
	if err := stored.Execute(&text, data); err != nil {
		return nil, err
	}
	return []byte(text.String()), nil
}

// Stored are values that were remembered.
type Stored struct {
	// Given are those that a person gave.
	Given map[string]any
	// Settings are those that came of them, the chart's defaults included.
	Settings map[string]any
	// Build is the Release.Build that stored them; empty if that program did not record it.
	Build string
}

// ReadStored reads the data of a ConfigMap that Store has made.
func ReadStored(data map[string]string) (*Stored, error) {
	if format := data["format"]; format != storedFormat {
		return nil, fmt.Errorf("the format is %q, and this program reads %s; use the version of sluice that wrote it, or a later one", format, storedFormat)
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

// Edit returns the values with what somebody has changed in the settings since they were
// installed. A setting that is gone has its default again.
func (s *Stored) Edit(settings map[string]any) map[string]any {
	given := copied(s.Given)
	edits, ok := difference(s.Settings, settings, true).(map[string]any)
	if !ok {
		return given
	}
	before, _ := given["settings"].(map[string]any)
	if before == nil {
		before = map[string]any{}
	}
	lay(before, edits)
	given["settings"] = before
	return given
}

// Overlay lays values over others, mapping by mapping, as the chart does, and keeps each null,
// which takes a default away.
func Overlay(values ...map[string]any) map[string]any {
	all := map[string]any{}
	for _, each := range values {
		overlay(all, copied(each))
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
