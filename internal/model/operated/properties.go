package operated

import (
	"maps"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// Properties parses a field of a resource that sets properties: a mapping, a list of lines or a string.
func Properties(field *document.Node) map[string]workload.Setting {
	settings := map[string]workload.Setting{}
	for _, entry := range field.Entries() {
		if value := script.Scalar(entry); value != "" {
			settings[entry.Key] = Setting(entry, value)
		}
	}
	var lines script.Content
	for _, item := range field.Items() {
		lines = append(lines, script.Line{Text: item.Text(), Sure: true, Place: script.Place{Node: item}, Source: script.FromFile})
	}
	offset := 0
	for text := range strings.Lines(field.Text()) {
		lines = append(lines, script.Line{Text: strings.TrimRight(text, "\r\n"), Sure: true, Place: script.Place{Node: field, Offset: offset}, Source: script.FromFile})
		offset += len(text)
	}
	maps.Copy(settings, workload.ReadSettings(lines))
	return settings
}

// Setting returns the value that a field of a resource gives a property.
func Setting(field *document.Node, value string) workload.Setting {
	return workload.Setting{Value: value, Known: !strings.Contains(value, "${"), Place: script.At(field), Source: script.FromFile}
}

// VersionOf returns the Kafka version that the tag of a distribution's image shows, or "".
func VersionOf(distribution string, image *document.Node) string {
	return catalogue.BuiltIn().Row(distribution).Version.Of(catalogue.ParseReference(image.Text()).Tag)
}
