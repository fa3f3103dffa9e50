package catalogue

import (
	"bytes"
	"maps"
	"strings"
)

// ListenerPrefix is the prefix of per-listener properties.
const ListenerPrefix = "listener.name."

// Property returns the property that the rule derives from a variable.
func (r *Rule) Property(variable string) (name string, ok bool) {
	var buffer [64]byte
	spelled, ok := r.appendProperty(buffer[:0], variable)
	return string(spelled), ok
}

// Takes reports whether the rule converts a variable into a property.
func (r *Rule) Takes(variable string) bool {
	return len(variable) > len(r.Prefix) && strings.HasPrefix(variable, r.Prefix) && !r.excluded[variable]
}

// MayBeListener reports whether a variable may become a per-listener property. Unless a replacement
// introduces letters, the variable's name must contain "listener".
func (r *Rule) MayBeListener(variable string) bool {
	return r.rewords || strings.Contains(variable, "LISTENER") || strings.Contains(variable, "listener")
}

func (r *Rule) appendProperty(dst []byte, variable string) (name []byte, ok bool) {
	if !r.Takes(variable) {
		return dst, false
	}
	dst = appendReplaced(dst, variable[len(r.Prefix):], r.Replace)
	if !r.KeepCase {
		for i, c := range dst {
			if 'A' <= c && c <= 'Z' {
				dst[i] = c + ('a' - 'A')
			}
		}
	}
	for i := range r.Respell {
		if pair := &r.Respell[i]; bytes.Contains(dst, []byte(pair.From)) {
			dst = bytes.ReplaceAll(dst, []byte(pair.From), []byte(pair.To))
		}
	}
	return dst, true
}

// spelling is a cached result of Rule.Variable.
type spelling struct {
	variable string
	ok       bool
}

// maxSpellings limits the cache, because a container may have thousands of variables. A full cache
// is cleared. Names longer than longProperty bytes, which exceeds any Kafka property, are not
// cached.
const (
	maxSpellings = 256
	longProperty = 128
)

// Variable returns the variable that the rule converts into a property. ok is false if there is
// none, such as for a name with uppercase letters under a lowercasing rule. Results are cached,
// since rules and mutators look up the same few dozen properties. Per-listener properties have
// arbitrary names and are not cached.
func (r *Rule) Variable(property string) (name string, ok bool) {
	known := r.spellings.Load()
	if known != nil {
		if s, found := (*known)[property]; found {
			return s.variable, s.ok
		}
	}
	name, ok = r.spell(property)
	if strings.HasPrefix(property, ListenerPrefix) || len(property) > longProperty {
		return name, ok
	}
	more := map[string]spelling{strings.Clone(property): {name, ok}}
	if known != nil && len(*known) < maxSpellings {
		maps.Copy(more, *known)
	}
	r.spellings.Store(&more) // a concurrent update may be lost, and is then recomputed
	return name, ok
}

func (r *Rule) spell(property string) (name string, ok bool) {
	unspelled := property
	for i := range r.Respell {
		if pair := &r.Respell[i]; strings.Contains(unspelled, pair.To) {
			unspelled = strings.ReplaceAll(unspelled, pair.To, pair.From)
		}
	}
	var buffer, back [128]byte
	spelled := append(buffer[:0], r.Prefix...)
	spelled = appendReplaced(spelled, unspelled, r.reversed)
	if !r.KeepCase {
		for i, c := range spelled {
			if 'a' <= c && c <= 'z' {
				spelled[i] = c - ('a' - 'A')
			}
		}
	}
	if !isVariableName(spelled) {
		return "", false
	}
	name = string(spelled)
	again, ok := r.appendProperty(back[:0], name)
	return name, ok && string(again) == property
}

// appendReplaced scans text from left to right, applying the first matching pair at each position.
func appendReplaced(dst []byte, text string, pairs []Pair) []byte {
next:
	for at := 0; at < len(text); {
		for i := range pairs {
			if pair := &pairs[i]; pair.From[0] == text[at] && strings.HasPrefix(text[at:], pair.From) {
				dst = append(dst, pair.To...)
				at += len(pair.From)
				continue next
			}
		}
		dst = append(dst, text[at])
		at++
	}
	return dst
}

// isVariableName reports whether name is a valid shell variable name. The images' scripts see no
// others.
func isVariableName[T string | []byte](name T) bool {
	for i := range len(name) {
		c := name[i]
		letter := c == '_' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
		if !letter && (i == 0 || c < '0' || c > '9') {
			return false
		}
	}
	return len(name) > 0
}

// IsYes parses a boolean as Bitnami's scripts do.
func IsYes(value string) bool {
	return value == "1" || strings.EqualFold(value, "yes") || strings.EqualFold(value, "true")
}

// VariablesOf returns the variables and switches that set a property.
func (s *Source) VariablesOf(property string) []string { return s.byProperty[property] }

// Read converts a variable's value to the property's value.
func (v *Variable) Read(value string) string {
	switch {
	case v.True == "":
		return value
	case IsYes(value):
		return "true"
	default:
		return "false"
	}
}

// Spell converts a property value to the variable's value.
func (v *Variable) Spell(value string) string {
	switch {
	case v.True == "":
		return value
	case strings.EqualFold(value, "true"):
		return v.True
	default:
		return v.False
	}
}

// Entries splits the list's value into its property=value entries.
func (l *List) Entries(value string) []string {
	if l.Separator == " " {
		return strings.Fields(value)
	}
	return strings.Split(value, l.Separator)
}

// SplitSetting splits a line of a Java properties file at the first "=" or ":".
func SplitSetting(line string) (name, value string, ok bool) {
	at := strings.IndexAny(line, "=:")
	if at <= 0 {
		return "", "", false
	}
	name = strings.TrimSpace(line[:at])
	if name == "" || name[0] == '#' || name[0] == '!' {
		return "", "", false
	}
	return name, strings.TrimSpace(line[at+1:]), true
}
