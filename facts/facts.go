// Package facts says what a fact is, of what, and where it is written. The facts themselves are in
// its two rooms: those of pods and of what surrounds them in pods, those of all else in objects.
package facts

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// Definition says what a fact is. Every fact of a subject is always there for a rule,
// as input.NAME: what is absent is "", false or 0.
type Definition struct {
	Name string
	// Kind is the type of the value.
	Kind Kind
	// Values are all values of a string that has few; nil for any text.
	Values []string
	// Meaning is for the authors of rules.
	Meaning string
}

// Kind is the type of a fact's value.
type Kind string

// The kinds. All are scalars, so that OPA can index them.
const (
	KindBoolean Kind = "boolean"
	KindNumber  Kind = "number"
	KindText    Kind = "string"
)

// Row is one row of a fact table. The place is only asked for once a rule speaks of the
// fact.
type Row struct {
	Definition
	Value func(Instance) any
	place func(Instance) Place
}

// Text is a row about a text of subjects of the type S: one of these values, or any for nil.
func Text[S Instance](name string, values []string, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindText, values, meaning}, value, at)
}

// Boolean is a row about what is true or false.
func Boolean[S Instance](name, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindBoolean, nil, meaning}, value, at)
}

// Number is a row about a number.
func Number[S Instance](name, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindNumber, nil, meaning}, value, at)
}

func rowOf[S Instance](definition Definition, value func(S) any, at func(S) Place) Row {
	return Row{definition, func(s Instance) any { return value(s.(S)) }, func(s Instance) Place { return at(s.(S)) }}
}

// Answers are the values of a fact that may not be known.
var Answers = []string{string(mesh.Yes), string(mesh.No), string(mesh.Unknown)}

// IsOneOf reports whether a text is one of these in any case.
func IsOneOf(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(text, word) })
}

// At returns where a fact of a subject is written.
func (r *Row) At(s Instance) Place {
	if p, ok := s.(interface{ InResource(at Place) Place }); ok {
		return p.InResource(r.place(s))
	}
	return r.place(s)
}
