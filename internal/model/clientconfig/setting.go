package clientconfig

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/script"
)

// setting is an environment variable, a flag or a property.
type setting struct {
	name string
	// words are the lowercase words of the name, and key is their concatenation.
	words []string
	key   string

	value string
	// unread is set if the value is unknown. It is a predicate with a remedy, such as "comes from
	// Secret kafka; add it".
	unread string
	// secret is true if the value comes from a Secret.
	secret bool
	source *source
	place  script.Place
}

func newSetting(name, value string, from *source, place script.Place) *setting {
	words := wordsOf(name)
	return &setting{name: name, words: words, key: strings.Join(words, ""), value: value, source: from, place: place}
}

// source is the environment, a command line, or one document of a file.
type source struct {
	// file is the file's base name, or empty.
	file    string
	command bool
	// profile is the Spring or Quarkus profile in which the settings apply, or empty for all.
	profile string
	// conditional is true if it is unknown whether the settings apply.
	conditional bool
	// expands is true if a variable may add flags to a command line.
	expands bool
}

// environment is the source of all variables.
var environment = &source{}

// profileRank is the rank of an active profile.
const profileRank = 1

// rank orders sources by precedence, as Spring and Quarkus do.
func (s *source) rank() int {
	switch {
	case s.command && s.file == "":
		return 3
	case s.file == "":
		return 2
	case s.profile != "" && !s.conditional:
		return profileRank
	default:
		return 0
	}
}

// isApplication reports whether the source is a file of Spring or Quarkus, which variables override.
func (s *source) isApplication() bool { return strings.HasPrefix(s.file, "application") }

// compounds are the words that are also written as one, because a variable cannot have a hyphen.
var compounds = map[string][]string{
	"bootstrapservers": {"bootstrap", "servers"}, "brokerlist": {"broker", "list"}, "securityprotocol": {"security", "protocol"},
	"saslmechanism": {"sasl", "mechanism"}, "keystore": {"key", "store"}, "keystorelocation": {"key", "store", "location"},
	"hostname": {"host"}, "zknodes": {"zk", "nodes"},
}

// wordsOf splits a name at punctuation and in camel case.
func wordsOf(name string) []string {
	words := make([]string, 0, 4)
	start := 0
	for i := 0; i <= len(name); i++ {
		inWord := i < len(name) && (isUpper(name[i]) || isLower(name[i]) || isDigit(name[i]))
		if inWord && (i == start || !isUpper(name[i]) || !isLower(name[i-1])) {
			continue
		}
		if word := strings.ToLower(name[start:i]); compounds[word] != nil {
			words = append(words, compounds[word]...)
		} else if word != "" {
			words = append(words, word)
		}
		if start = i; !inWord {
			start++
		}
	}
	return words
}

func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }
func isLower(c byte) bool { return 'a' <= c && c <= 'z' }
func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isNumber(word string) bool { return strings.Trim(word, "0123456789") == "" }

// wordSet is a set of words.
type wordSet map[string]bool

func setOf(words string) wordSet {
	set := wordSet{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
	}
	return set
}

func (s wordSet) has(word string) bool { return s[word] }

// removeFrom returns the words that are not in the set.
func (s wordSet) removeFrom(words []string) []string {
	return slices.DeleteFunc(slices.Clone(words), s.has)
}

// cutSuffix returns the words before the first of the suffixes that they end in.
func cutSuffix(words []string, suffixes ...[]string) (before []string, ok bool) {
	for _, suffix := range suffixes {
		if at := len(words) - len(suffix); at >= 0 && slices.Equal(words[at:], suffix) {
			return words[:at], true
		}
	}
	return words, false
}
