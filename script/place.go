package script

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// Place is a source location: a node of the object, an offset in its value, or an offset in a
// ConfigMap entry that the node refers to.
type Place struct {
	// Node is the node in the object, or nil for something with no source, such as a default.
	Node *document.Node
	// Text is the ConfigMap entry, or nil if the location is in the object itself.
	Text *ConfigText
	// Offset is the byte offset in Text, or else in the value of Node. It is -1 for the whole text.
	Offset int
}

// ConfigText is one entry of a ConfigMap.
type ConfigText struct {
	document.Text
	// ConfigMap is the name of the ConfigMap, which is in the object's namespace.
	ConfigMap string
	Key       string
}

// At returns the Place of a node.
func At(node *document.Node) Place { return Place{Node: node, Offset: -1} }

// Position returns the file position of a place in one of the document's objects, which may be in
// another file. Objects from the API server have no position.
func (p Place) Position(doc *document.Document) document.Position {
	switch {
	case p.Text != nil && p.Offset < 0:
		return p.Text.Start()
	case p.Text != nil:
		return p.Text.Position(p.Offset)
	case doc == nil:
		return document.Position{}
	case p.Offset >= 0 && p.Node.Source.Written && !p.Node.Source.Replaced:
		text := doc.Text(p.Node)
		return text.Position(p.Offset)
	default:
		return doc.Position(p.Node)
	}
}

// Within describes a place in a ConfigMap, as in "line 3 of zoo.cfg in ConfigMap zookeeper". It
// returns "" for a place in the object itself.
func (p Place) Within() string {
	switch {
	case p.Text == nil:
		return ""
	case p.Offset < 0:
		return p.Text.String()
	default:
		line := 1 + strings.Count(p.Text.Value[:min(p.Offset, len(p.Text.Value))], "\n")
		return fmt.Sprintf("line %d of %s", line, p.Text)
	}
}

// String describes the entry, as in "zoo.cfg in ConfigMap zookeeper".
func (t *ConfigText) String() string { return t.Key + " in ConfigMap " + t.ConfigMap }

// Provenance is the mechanism that sets a property.
type Provenance string

// The values of Provenance.
const (
	FromEnv      Provenance = "env"
	FromArgument Provenance = "argument"
	// FromScript means that a shell script in the pod writes the line to the config file.
	FromScript Provenance = "script"
	// FromFile means that the line is in a mounted file.
	FromFile    Provenance = "file"
	FromDefault Provenance = "default"
)
