// Package fieldtable finds the fields of an object that a model does not evaluate. A field is such a one unless
// the model's table says otherwise, so that a field from a later release is never taken to have no effect.
package fieldtable

import (
	"iter"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// Status is how a model treats a field.
type Status uint8

// The values of Status.
const (
	// Unlisted fields are not in the table. They are treated as Unmodeled.
	Unlisted Status = iota
	// Modeled fields are evaluated, with everything below them.
	Modeled
	// Irrelevant fields cannot change the model's result.
	Irrelevant
	// Unmodeled fields can, and are not evaluated.
	Unmodeled
	// Nested fields have a status for each field below them.
	Nested
)

// Table holds the status of each path.
type Table map[string]Status

// New returns the table for lists of paths, which are separated by spaces. Paths do not mention list indexes,
// and "*" stands for any key of a map. An entry "PATH=VALUE" applies only to that value.
func New(modeled, irrelevant, unmodeled string) Table {
	paths := Table{}
	for status, list := range map[Status]string{Modeled: modeled, Irrelevant: irrelevant, Unmodeled: unmodeled} {
		for path := range strings.FieldsSeq(list) {
			paths[path] = status
			field, _, _ := strings.Cut(path, "=")
			for at := strings.LastIndexByte(field, '.'); at > 0; at = strings.LastIndexByte(field[:at], '.') {
				paths[field[:at]] = Nested
			}
		}
	}
	return paths
}

// Unmodeled yields the fields below a node that are set and neither modeled nor irrelevant, with their paths.
func (t Table) Unmodeled(node *document.Node) iter.Seq2[*document.Node, string] {
	return func(yield func(*document.Node, string) bool) { t.search(node, "", yield) }
}

func (t Table) search(node *document.Node, prefix string, yield func(*document.Node, string) bool) (more bool) {
	for _, item := range node.Items() {
		if !t.search(item, prefix, yield) {
			return false
		}
	}
	for _, entry := range node.Entries() {
		path := prefix + entry.Key
		if t[prefix+"*"] != Unlisted {
			path = prefix + "*"
		}
		switch status := t[path]; {
		case status == Modeled, status == Irrelevant, entry.Kind == document.Null:
		case status == Nested:
			if !t.search(entry, path+".", yield) {
				return false
			}
		case t[path+"="+entry.Value] == Unlisted && !yield(entry, path):
			return false
		}
	}
	return true
}

// Prefixed puts a prefix before each entry of a list.
func Prefixed(prefix, list string) string {
	return " " + prefix + strings.Join(strings.Fields(list), " "+prefix) + " "
}

// Below puts a parent before each path of a list.
func Below(parent, list string) string { return Prefixed(parent+".", list) }
