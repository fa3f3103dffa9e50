package script

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// HiddenMark marks an unknown part of a line. It cannot occur in an object's text.
const HiddenMark = "\x00"

// maxLines limits the lines processed per container, because a script can double a file repeatedly.
// Real config files have a few hundred.
const maxLines = 20_000

// Content is the known content of a file or of a program's output.
type Content []Line

// Line is one line or, if Any is set, any number of unknown lines.
type Line struct {
	// Text is the line without its terminator, with HiddenMark for unknown parts.
	Text string
	Any  bool
	// Sure is true if the line is certainly present with this text.
	Sure bool
	// Place is where the line is written, and Source is how it gets into the file.
	Place  Place
	Source Provenance
}

// Anything returns entirely unknown content. place is the nearest known location.
func Anything(place Place) Content { return Content{{Any: true, Place: place}} }

// unknownInput is the standard input of a script. It must not be modified.
var unknownInput = Anything(Place{})

// ContentOf returns the lines of a ConfigMap entry. node is the reference to it in the object.
func ContentOf(text *ConfigText, node *document.Node) Content {
	if strings.Contains(text.Value, HiddenMark) {
		return Anything(At(node))
	}
	var lines Content
	offset := 0
	for whole := range strings.Lines(text.Value) {
		lines = append(lines, Line{
			Text: strings.TrimRight(whole, "\r\n"), Sure: true,
			Place: Place{Node: node, Text: text, Offset: offset}, Source: FromFile,
		})
		offset += len(whole)
	}
	return lines
}

// unsure returns a copy in which no line is Sure.
func (c Content) unsure() Content {
	c = slices.Clone(c)
	for i := range c {
		c[i].Sure = false
	}
	return c
}
