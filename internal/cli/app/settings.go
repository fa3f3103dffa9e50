package app

import (
	"fmt"
	"io/fs"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/settings"
)

// loadSettings reads a settings file, or the settings that the webhook would get from a file of chart values.
func loadSettings(file string, names settings.Names) (settings.Settings, error) {
	data, err := settings.ReadFile(file)
	if err != nil {
		return settings.Settings{}, err
	}
	read, err := settings.Parse(data, file, names)
	var values map[string]any
	if err == nil || yaml.Unmarshal(input.Text(data), &values) != nil || !areChartValues(values) {
		return read, err
	}
	// These are the defaults of sluice install, from which the chart derives the controller's account.
	release := charts.Release{Name: "sluice", Namespace: "sluice-system"}
	text, err := charts.Render(release, values)
	if err != nil {
		return settings.Settings{}, fmt.Errorf("%s: %w", file, err)
	}
	installed, err := charts.ReadText(release, text, values)
	if err != nil {
		return settings.Settings{}, fmt.Errorf("%s: %w", file, err)
	}
	if read, err = settings.Parse([]byte(installed.Settings), file+" (rendered settings)", names); err != nil {
		return settings.Settings{}, err
	}
	return read.Effective(installed.Image), nil
}

// areChartValues tells values from invalid settings, so that an error is reported in the right terms.
// Both formats have the keys identity and initOrdering.
func areChartValues(values map[string]any) bool {
	var defaults map[string]any
	text, err := fs.ReadFile(charts.Sluice(), "values.yaml")
	if err != nil || yaml.Unmarshal(text, &defaults) != nil {
		return false
	}
	inSettings, _ := defaults["settings"].(map[string]any)
	for key := range values {
		_, ofChart := defaults[key]
		if _, ofSettings := inSettings[key]; ofChart && !ofSettings {
			return true
		}
	}
	return charts.Fit(values) == nil
}
