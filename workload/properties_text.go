package workload

import (
	"strings"

	"github.com/sluice-dev/sluice/script"
)

// WithProperty returns the text of a properties file with a property set to value, replacing its
// line or appending one. An empty value removes the property.
func WithProperty(text, name, value string) string {
	var lines script.Content
	for line := range strings.Lines(text) {
		lines = append(lines, script.Line{Text: strings.TrimRight(line, "\r\n"), Sure: true})
	}
	var kept []string
	written := value == ""
	for len(lines) > 0 {
		count := logicalLine(lines)
		found, _, ok := readProperty(lines[:count])
		switch {
		case !ok || found != name:
			for _, line := range lines[:count] {
				kept = append(kept, line.Text)
			}
		case !written:
			kept, written = append(kept, name+"="+value), true
		}
		lines = lines[count:]
	}
	if !written {
		if len(kept) > 0 && continues(kept[len(kept)-1]) {
			kept = append(kept, "") // end the pending line continuation
		}
		kept = append(kept, name+"="+value)
	}
	end := ""
	if len(kept) > 0 && (text == "" || strings.HasSuffix(text, "\n")) {
		end = "\n"
	}
	return strings.Join(kept, "\n") + end
}
