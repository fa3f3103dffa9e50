package clientconfig

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// maxExpanded limits the total size of expansions per container, in bytes, because each reference
// can double a value. maxNesting limits placeholders that refer to placeholders.
const maxExpanded, maxNesting = 1 << 20, 5

// referenceForm matches what the kubelet expands.
var referenceForm = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// expandReferences sets the value of s to text with $(NAME) expanded as the kubelet does: from
// earlier variables, leaving other references as written. It returns the same without the values
// from Secrets.
func (c *container) expandReferences(s *setting, text string) (public string) {
	if !strings.Contains(text, "$") {
		s.value = text
		return text
	}
	expand := func(secrets bool) string {
		return referenceForm.ReplaceAllStringFunc(text, func(reference string) string {
			if reference == "$$" {
				return "$"
			}
			from := c.variables[reference[2:len(reference)-1]]
			if from == nil || from.unread != "" || from.secret && !secrets || !c.spend(from.value) {
				return reference
			}
			s.secret = s.secret || from.secret
			return from.value
		})
	}
	if s.value = expand(true); s.secret {
		return expand(false)
	}
	return s.value
}

// spend reports whether the limit allows one more expansion.
func (c *container) spend(value string) bool {
	c.expanded += len(value) + 1
	return c.expanded <= maxExpanded
}

// placeholderForm matches $(NAME), the shell's $NAME, and ${NAME} with an optional default that may
// hold one more placeholder.
var placeholderForm = regexp.MustCompile(`\$\([^)]*\)|\$\{(?:[^{}]|\{[^{}]*\})*\}|\$\w+`)

// resolve returns a setting's value with the placeholders that applications and shells expand. unread
// explains why it is unknown.
func (c *container) resolve(s *setting) (value, unread string) {
	if s.unread != "" {
		return "", s.unread
	}
	e := expansion{container: c, secrets: true, active: []*setting{s}}
	value = strings.TrimSpace(e.expand(s.value))
	if e.unread != "" && s.secret {
		return "", "has a placeholder in a value from a Secret; " + askDirectly
	}
	return value, e.unread
}

// expansion is the state of expanding the placeholders in one text.
type expansion struct {
	*container
	// secrets is whether values from Secrets may be used.
	secrets bool
	// active holds the settings that are being expanded.
	active []*setting
	unread string
}

// expand leaves the placeholders that it cannot resolve as written.
func (e *expansion) expand(text string) string {
	if !strings.Contains(text, "$") {
		return text
	}
	return placeholderForm.ReplaceAllStringFunc(text, func(written string) string {
		value, unread := e.placeholder(written)
		if unread == "" && !e.spend(value) {
			unread = "is too long once expanded; " + askDirectly
		}
		if unread != "" {
			e.unread = cmp.Or(e.unread, unread)
			return written
		}
		return value
	})
}

// configProviders are the usual names of Kafka's config providers, as in ${file:/path:key}.
var configProviders = []string{"configmaps", "dir", "directory", "file", "secrets", "vault"}

func (e *expansion) placeholder(written string) (value, unread string) {
	inner := strings.TrimPrefix(written[1:], "{")
	if inner != written[1:] {
		inner = inner[:len(inner)-1]
	}
	name, fallback, hasDefault := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(inner, "env:"), "?"), ":")
	reference := strings.HasPrefix(inner, "(")
	if reference {
		name = strings.Trim(inner, "()")
	}
	from, hidden := e.find(name), e.hidesVariable(name)
	switch {
	case from != nil && from.unread != "":
		return "", "uses " + name + ", which " + from.unread
	case from == nil && hidden != nil:
		return "", "uses " + name + ", which possibly " + hidden.missing("")
	case reference:
		return "", "uses " + written + ", which is not a variable that is defined before it; define it earlier in env, or " + askDirectly
	case slices.Contains(configProviders, name) && hasDefault:
		return "", "comes from config provider " + name + "; " + askDirectly
	case from != nil && (e.secrets || !from.secret) && len(e.active) < maxNesting:
		e.active = append(e.active, from)
		value = e.expand(from.value)
		if e.active = e.active[:len(e.active)-1]; from.secret && e.unread != "" {
			e.unread = "uses " + name + ", which has a placeholder in a value from a Secret; " + askDirectly
		}
		return value, ""
	case from == nil && hasDefault:
		return e.expand(strings.TrimLeft(fallback, "-=")), ""
	default:
		return "", "uses " + name + ", which the manifests do not set; " + askDirectly
	}
}

// find returns the variable or property that a placeholder names, or nil. Like Spring, it ignores
// case and punctuation.
func (e *expansion) find(name string) *setting {
	if e.byKey == nil {
		e.byKey = map[string]*setting{}
		for _, s := range e.settings {
			if before := e.byKey[s.key]; before == nil || before.source.rank() < s.source.rank() {
				e.byKey[s.key] = s
			}
		}
	}
	found := cmp.Or(e.variables[name], e.byKey[strings.Join(wordsOf(name), "")])
	if slices.Contains(e.active, found) {
		return nil // as in kafka.brokers: ${KAFKA_BROKERS:kafka:9092}
	}
	return found
}
