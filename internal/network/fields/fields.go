// Package fields finds the fields of an object that can affect a connection and that the connection
// model does not evaluate. A field is such a one unless the table says otherwise, so a field that a
// later release of Istio or Kubernetes adds makes the answer unknown.
package fields

import (
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Status is how the connection model treats a field.
type Status uint8

// The values of Status.
const (
	// Unlisted fields are not in the table. They are treated as Unmodeled.
	Unlisted Status = iota
	// Modeled fields are evaluated, with everything below them.
	Modeled
	// Irrelevant fields cannot decide whether a connection is established.
	Irrelevant
	// Unmodeled fields can, and are not evaluated.
	Unmodeled
	// Nested fields have a status for each field below them.
	Nested
)

// row classifies the fields of one kind. Each list has paths below spec, separated by spaces. Paths
// do not mention list indexes, and "*" stands for any key of a map. An entry "PATH=VALUE" applies
// only to that value.
type row struct{ modeled, irrelevant, unmodeled string }

// Pod stands for pods and pod templates.
var Pod = surroundings.Kind{Name: "Pod"}

var statuses = sync.OnceValue(func() map[surroundings.Kind]map[string]Status {
	all := map[surroundings.Kind]map[string]Status{}
	for _, table := range tables {
		for kind, r := range table {
			all[kind] = r.statuses()
		}
	}
	return all
})

func (r row) statuses() map[string]Status {
	paths := map[string]Status{}
	for status, list := range map[Status]string{Modeled: r.modeled, Irrelevant: r.irrelevant, Unmodeled: r.unmodeled} {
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

// Paths returns the table's entries for a kind. The result must not be modified.
func Paths(kind surroundings.Kind) map[string]Status { return statuses()[kind] }

// FirstUnmodeled returns the first field below spec that is set and neither modeled nor irrelevant,
// and its path. It returns nil if there is none, or if the table does not have the kind.
func FirstUnmodeled(kind surroundings.Kind, spec *document.Node) (field *document.Node, path string) {
	if paths := Paths(kind); paths != nil {
		return search(paths, spec, "")
	}
	return nil, ""
}

func search(paths map[string]Status, node *document.Node, prefix string) (field *document.Node, path string) {
	for _, item := range node.Items() {
		if field, path = search(paths, item, prefix); field != nil {
			return field, path
		}
	}
	for _, entry := range node.Entries() {
		path = prefix + entry.Key
		if paths[prefix+"*"] != Unlisted {
			path = prefix + "*"
		}
		switch status := paths[path]; {
		case status == Modeled, status == Irrelevant, entry.Kind == document.Null:
		case status == Nested:
			if field, path = search(paths, entry, path+"."); field != nil {
				return field, path
			}
		case paths[path+"="+entry.Value] == Unlisted:
			return entry, path
		}
	}
	return nil, ""
}

// FirstUnmodeledAnnotation returns the first of Istio's annotations that is neither modeled nor
// irrelevant, or nil.
func FirstUnmodeledAnnotation(annotations *document.Node) *document.Node {
	for _, annotation := range annotations.Entries() {
		prefix, _, _ := strings.Cut(annotation.Key, "/")
		if prefix != "istio.io" && !strings.HasSuffix(prefix, ".istio.io") {
			continue
		}
		if status := AnnotationStatus(annotation.Key); status != Modeled && status != Irrelevant {
			return annotation
		}
	}
	return nil
}

var annotationStatuses = sync.OnceValue(annotations.statuses)

// AnnotationStatus returns the status of one of Istio's annotations.
func AnnotationStatus(name string) Status { return annotationStatuses()[name] }

// prefixed puts a prefix before each entry of a list.
func prefixed(prefix, list string) string {
	return prefix + strings.Join(strings.Fields(list), " "+prefix) + " "
}

func below(parent, list string) string { return prefixed(parent+".", list) }

func inTrafficPolicy(list string) string {
	return below("trafficPolicy", list) + below("trafficPolicy.portLevelSettings", list)
}

func inRoutes(list string) string { return below("tcp", list) + below("tls", list) }
