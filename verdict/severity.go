package verdict

import "fmt"

// Severity is the urgency of a finding.
type Severity string

// The severities, from least to most urgent.
const (
	Info    Severity = "info"
	Warning Severity = "warning"
	Error   Severity = "error"
)

// Severities returns all severities, least urgent first.
func Severities() []Severity { return []Severity{Info, Warning, Error} }

// ParseSeverity returns the severity with the given name, or an error if there is none.
func ParseSeverity(name string) (Severity, error) {
	for _, severity := range Severities() {
		if name == string(severity) {
			return severity, nil
		}
	}
	return "", fmt.Errorf("unknown severity %q: use info, warning or error", name)
}

// AtLeast reports whether s is at least as urgent as threshold.
func (s Severity) AtLeast(threshold Severity) bool { return s.rank() >= threshold.rank() }

// Compare returns a negative number, zero or a positive number if s is less urgent than, as urgent
// as or more urgent than other.
func (s Severity) Compare(other Severity) int { return s.rank() - other.rank() }

func (s Severity) rank() int {
	for i, severity := range Severities() {
		if s == severity {
			return i
		}
	}
	return -1
}
