package broker

import (
	"strings"

	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// Value is the value of a property.
type Value struct {
	// Text has no surrounding whitespace. It is empty or incomplete if the value is unknown.
	Text string
	// Set is true even for an empty value. Unknown is true if the value cannot be read, or if a source
	// that cannot be read may set it.
	Set, Unknown bool
	// Default is true if the value comes from Kafka or the image, and not from the manifest.
	Default bool
	// Place is zero if the property is not written anywhere.
	script.Place

	// shape is a partly known value, with references in place of the unknown parts.
	shape string
}

// ValueOf converts the setting of a property that is set.
func ValueOf(setting workload.Setting) Value {
	return Value{
		Text:    strings.TrimSpace(setting.Value),
		Set:     true,
		Unknown: !setting.Known,
		Default: setting.Source == script.FromDefault,
		Place:   setting.Place,
		shape:   setting.Shape,
	}
}

// Written returns as much of the value as is known, such as "CLIENTS://$(POD_IP):9092".
func (v Value) Written() string {
	if v.Text == "" && v.Unknown {
		return v.shape
	}
	return v.Text
}

// IsEmpty reports whether the property is known to be unset or empty.
func (v Value) IsEmpty() bool { return !v.Unknown && v.Text == "" }

// IsTrue reports whether Kafka parses the value as true.
func (v Value) IsTrue() bool { return strings.EqualFold(v.Text, "true") }

// List returns the entries of a comma-separated value, without empty ones.
func (v Value) List() []string { return split(v.Text, ",") }

// Resolved marks a value as unknown if it has a reference that a config provider or an operator replaces.
func (v Value) Resolved() Value {
	v.Unknown = v.Unknown || strings.Contains(v.Text, "${")
	return v
}

func split(text, separator string) (entries []string) {
	for entry := range strings.SplitSeq(text, separator) {
		if entry = strings.TrimSpace(entry); entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}
