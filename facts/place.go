package facts

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Place is the location of a fact: the nearest existing node, and the keys that are missing below
// it.
type Place struct {
	Node    *document.Node
	Missing []string
	// Written is the position of a property's value if it is not a whole node, such as a line in a
	// config file.
	Written script.Place
	// Value is the property's value as the process reads it.
	Value string
	// Unset names a property that is not set anywhere. Node is then the container of Process.
	Unset   string
	Process *workload.Process
	// In is the object that contains Node, or nil if that is the subject's own object.
	In *Home
	// Companion is the missing object, for facts that report one.
	Companion *Companion
}

// Place returns the source position of the value, or of the nearest existing node.
func (p Place) Place() script.Place {
	if p.Written.Node != nil {
		return p.Written
	}
	return script.At(p.Node)
}

// Object returns the object that contains the place. own is the subject's object.
func (p Place) Object(own Home) Home {
	if p.In != nil {
		return *p.In
	}
	return own
}

// At returns the Place of a node.
func At(node *document.Node) Place { return Place{Node: node} }

// Nearest follows keys from node as far as they exist, and records the rest as missing.
func Nearest(node *document.Node, keys ...string) Place {
	for i, key := range keys {
		next := node.Get(key)
		if next == nil {
			return Place{Node: node, Missing: keys[i:]}
		}
		node = next
	}
	return Place{Node: node}
}

// Path returns the field path of the place within its object. root is the subject's object.
func (p Place) Path(root *document.Node) string {
	if p.In != nil {
		root = p.In.Root
	}
	return p.Node.PathBelow(root, p.Missing...)
}

// Named is like Path, but identifies list entries by name instead of by index.
func (p Place) Named(root *document.Node) string {
	if p.In != nil {
		root = p.In.Root
	}
	return p.Node.NamedPathBelow(root, p.Missing...)
}

// PlaceOf converts a script.Place to a Place.
func PlaceOf(at script.Place) Place { return Place{Node: at.Node, Written: at} }

// Companion is an object that a workload needs but that is missing. Package companions detects and
// generates it; rules only report it.
type Companion struct {
	// Reason identifies the object's purpose.
	Reason verdict.Code
	Object verdict.Object
	// Text is the object as a YAML document with a leading comment.
	Text string
	// Behind is the document to insert it after, or nil for the document under review.
	Behind *document.Document
	// Refused explains why the object cannot be generated. If it is set, Text is empty.
	Refused string
}
