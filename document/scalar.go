package document

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"sigs.k8s.io/yaml"
)

// resolver resolves scalars as kubectl does, by the YAML 1.1 rules in which yes is a boolean and
// 017 is fifteen. Anything other than an obvious string or decimal number is passed to kubectl's
// own parser.
type resolver struct {
	cache map[string]parseResult
}

type parseResult struct {
	entry *Node
	err   error
}

// maxKubectlParses limits the calls to kubectl's parser per document. Each takes about 10 µs.
const maxKubectlParses = 20_000

// plain resolves an unquoted, untagged scalar.
func (r *resolver) plain(text string) (Kind, string, error) {
	if text == "" {
		return Null, "", nil
	}
	switch c := text[0]; {
	case '0' <= c && c <= '9', c == '-', c == '+', c == '.':
		if isPlainInteger(text) {
			return Number, text, nil
		}
		if value, ok := decimal(text); ok {
			return Number, value, nil
		}
		if mayBeNumber(text) {
			return r.value(text, text)
		}
	case c == '~' || strings.IndexByte("yYnNtTfFoO", c) >= 0:
		if found, ok := lookUp(text); ok {
			return found.Kind, found.Value, nil
		}
	}
	return String, text, nil
}

// tagged resolves a scalar with an explicit tag, which overrides its quoting.
func (r *resolver) tagged(tag, text string) (Kind, string, error) {
	return r.value(withTag(tag, text), text)
}

func (r *resolver) value(source, text string) (Kind, string, error) {
	entry, err := r.parseCached("v: " + source)
	if err != nil {
		return Null, "", fmt.Errorf("kubectl cannot parse the value %s: put it in quotes if it is a string", text)
	}
	return entry.Kind, entry.Value, nil
}

// key resolves an unquoted or tagged key to the string that kubectl converts it to.
func (r *resolver) key(tag, text string) (string, error) {
	source := text
	if tag != "" {
		source = withTag(tag, text)
	} else {
		switch kind, value, err := r.plain(text); {
		case err == nil && (kind == String || kind == Bool):
			return value, nil
		case err == nil && kind == Number && isPlainInteger(text):
			return text, nil
		}
	}
	entry, err := r.parseCached(source + ": v")
	if err != nil {
		return "", fmt.Errorf("kubectl cannot parse the key %s: put it in quotes", strconv.Quote(text))
	}
	return entry.Key, nil
}

func withTag(tag, text string) string {
	if !strings.HasPrefix(tag, "!") {
		tag = "!<" + tag + ">"
	}
	return tag + " " + strconv.Quote(text)
}

// parseCached parses a single-entry mapping with kubectl's parser, caching the result for the
// document.
func (r *resolver) parseCached(document string) (*Node, error) {
	if known, ok := r.cache[document]; ok {
		return known.entry, known.err
	}
	if len(r.cache) == maxKubectlParses {
		return nil, errors.New("too many unusual scalars")
	}
	if r.cache == nil {
		r.cache = map[string]parseResult{}
	}
	entry, err := parseWithKubectl(document)
	r.cache[document] = parseResult{entry, err}
	return entry, err
}

func parseWithKubectl(document string) (*Node, error) {
	read, err := yaml.YAMLToJSON([]byte(document))
	if err != nil {
		return nil, err
	}
	root, err := ParseJSON(read)
	if err != nil {
		return nil, err
	}
	if len(root.Children) != 1 || len(root.Children[0].Children) > 0 {
		return nil, fmt.Errorf("%s is not a scalar", document)
	}
	return root.Children[0], nil
}

// reservedWords maps the words that are not strings in YAML 1.1 to their values in kubectl.
// resolver.plain lists their first letters.
var reservedWords = sync.OnceValue(func() map[string]*Node {
	words := map[string]*Node{}
	for _, base := range []string{"~", "y", "n", "yes", "no", "on", "off", "true", "false", "null"} {
		for _, text := range []string{base, strings.ToUpper(base), strings.ToUpper(base[:1]) + base[1:]} {
			if entry, err := parseWithKubectl("v: " + text); err == nil && entry.Kind != String {
				words[text] = entry
			}
		}
	}
	return words
})

var (
	wordTrue  = NewBool(true)
	wordFalse = NewBool(false)
)

func lookUp(text string) (found *Node, ok bool) {
	switch {
	case text == "true":
		return wordTrue, true
	case text == "false":
		return wordFalse, true
	case len(text) > len("false"):
		return nil, false
	}
	found, ok = reservedWords()[text]
	return found, ok
}

// isPlainInteger reports whether text is an integer with the same syntax in JSON and all YAML
// versions.
func isPlainInteger(text string) bool {
	digits := strings.TrimPrefix(text, "-")
	if digits == "" || len(digits) > 18 || digits[0] == '0' && len(text) > 1 {
		return false
	}
	for i := range len(digits) {
		if digits[i] < '0' || digits[i] > '9' {
			return false
		}
	}
	return true
}

// decimal converts a simple decimal fraction as kubectl does: to a float64, and then with
// encoding/json.
func decimal(text string) (literal string, ok bool) {
	whole, fraction, found := strings.Cut(text, ".")
	if !found || !isPlainInteger(whole) || fraction == "" || len(fraction) > 18 || strings.Trim(fraction, "0123456789") != "" {
		return "", false
	}
	value, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return "", false
	}
	encoded, err := json.Marshal(value)
	return string(encoded), err == nil
}

// mayBeNumber is a cheap test with no false negatives. It keeps quantities (500m), versions
// (3.7.0), addresses and dates away from the expensive parser.
func mayBeNumber(text string) bool {
	unsigned := strings.TrimLeft(text, "+-")
	if len(unsigned) == len(".inf") && unsigned[0] == '.' {
		return true // .inf and .nan
	}
	digits, dots := 0, 0
	for i := range len(text) {
		switch c := text[i]; {
		case '0' <= c && c <= '9':
			digits++
		case c == '_':
		case c == '.':
			if dots++; dots > 1 {
				return false
			}
		case c == '-' || c == '+':
			if i > 0 && text[i-1] != 'e' && text[i-1] != 'E' {
				return false
			}
		case strings.IndexByte("abcdefABCDEFxXoO", c) < 0:
			return false
		}
	}
	return digits > 0
}
