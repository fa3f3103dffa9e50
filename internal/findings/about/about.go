// Package about describes what a finding is about, in terms that survive unrelated edits: names
// and values, but no list indexes, counts or API versions. Baselines identify findings by it.
package about

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// Item is one thing that a finding is about, such as one operation of an ACL or one blocked
// connection. Its keys are mostly the names of facts. An empty value is the same as a missing key.
type Item map[string]string

// The keys of a blocked connection.
const (
	Client          = "client"
	ClientKind      = "client_kind"
	ClientNamespace = "client_namespace"
	Cause           = "cause"
)

// The keys that limit a grant. Without them, it is for all Kafka clusters or pods.
const (
	OnlyCluster = "only_cluster"
	OnlyPod     = "only_pod"
)

// Lister is a subject with facts that hold only the first of several values, or a summary of them.
type Lister interface {
	// Occurrences returns all that such a fact stands for. It returns nil for any other fact.
	Occurrences(fact string) []Item
}

// Text converts the value of a fact. It returns "" for false and 0, which mean that it is absent.
func Text(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	if value == false || value == 0 {
		return ""
	}
	return fmt.Sprint(value)
}

// Message returns a message without the list indexes and the API version that it may mention.
func Message(message, apiVersion string) string {
	if strings.Contains(apiVersion, "/") {
		message = strings.ReplaceAll(message, apiVersion, "")
	}
	return listIndex().ReplaceAllString(message, "[]")
}

var listIndex = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\[\d+\]`) })

// Skip identifies a mutator's skip by its reason code and the ports in its message, whatever the wording.
func Skip(reason verdict.Code, message string) string {
	parts := []string{string(cmp.Or(reason, "skipped"))}
	for _, found := range portForm().FindAllStringSubmatch(message, -1) {
		parts = append(parts, found[1])
	}
	slices.Sort(parts[1:])
	return strings.Join(slices.Compact(parts), " ")
}

// portForm matches "port 9092" and a listener such as CLIENTS:9092.
var portForm = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?:\bports? |\b[A-Z][A-Z0-9_]*:)(\d+)\b`) })

// Values returns an Item for each value of a fact.
func Values(fact string, values []string) []Item {
	return Each(fact, values, func(value string) string { return value })
}

// Each is like Values for a list of another type.
func Each[T any](fact string, list []T, value func(T) string) (all []Item) {
	for _, one := range list {
		all = append(all, Item{fact: value(one)})
	}
	return all
}

// Combine returns each of items extended by each of more.
func Combine(items, more []Item) []Item {
	all := make([]Item, 0, len(items)*len(more))
	for _, item := range items {
		for _, other := range more {
			both := maps.Clone(item)
			maps.Copy(both, other)
			all = append(all, both)
		}
	}
	return all
}

// AndEach returns an empty Item, for a problem that exists by itself, and those that it affects.
func AndEach(affected []Item) []Item { return append([]Item{{}}, affected...) }

// Key returns the Item as a JSON object with sorted keys, which is equal for equal Items.
func (i Item) Key() string {
	text := append(make([]byte, 0, 128), '{')
	for _, key := range slices.Sorted(maps.Keys(i)) {
		if i[key] == "" {
			continue
		}
		if len(text) > 1 {
			text = append(text, ',')
		}
		// The only error is for invalid UTF-8, which is replaced as it is in reports.
		text, _ = jsontext.AppendQuote(text, key)
		text, _ = jsontext.AppendQuote(append(text, ':'), i[key])
	}
	return string(append(text, '}'))
}

// Encode returns the distinct items in a fixed order.
func Encode(items []Item) verdict.About {
	keys := strs.Of(items, func(item Item) string { return item.Key() })
	slices.Sort(keys)
	return verdict.About("[" + strings.Join(slices.Compact(keys), ",") + "]")
}

// Decode is the inverse of Encode.
func Decode(text verdict.About) (items []Item, err error) {
	err = json.Unmarshal([]byte(text), &items)
	return items, err
}
