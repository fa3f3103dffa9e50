// Package facts defines facts, the scalar values that rules receive as input, along with their
// subjects and source locations. Package pods computes the facts about Kafka and ZooKeeper pods,
// and package objects computes all others.
package facts

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// Definition describes a fact. Rules always receive every fact of a subject as input.NAME; an
// absent value is "", false or 0.
type Definition struct {
	Name string
	// Kind is the type of the value.
	Kind Kind
	// Values lists the allowed values of an enumerated string. It is nil for free text.
	Values []string
	// Meaning documents the fact for rule authors.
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

// Row is an entry in a fact table. Its location is computed lazily, when a finding refers to the
// fact.
type Row struct {
	Definition
	Value func(Instance) any
	place func(Instance) Place
}

// Text returns a row for a string fact about subjects of type S. values lists the allowed values,
// or is nil for free text.
func Text[S Instance](name string, values []string, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindText, values, meaning}, value, at)
}

// Boolean returns a row for a boolean fact about subjects of type S.
func Boolean[S Instance](name, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindBoolean, nil, meaning}, value, at)
}

// Number returns a row for a numeric fact about subjects of type S.
func Number[S Instance](name, meaning string, value func(S) any, at func(S) Place) Row {
	return rowOf(Definition{name, KindNumber, nil, meaning}, value, at)
}

func rowOf[S Instance](definition Definition, value func(S) any, at func(S) Place) Row {
	return Row{definition, func(s Instance) any { return value(s.(S)) }, func(s Instance) Place { return at(s.(S)) }}
}

// Answers are the values of a yes-or-no fact that can be unknown.
var Answers = []string{string(mesh.Yes), string(mesh.No), string(mesh.Unknown)}

// IsOneOf reports whether text equals one of words, ignoring case.
func IsOneOf(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(text, word) })
}

// At returns the location of the fact for the given instance.
func (r *Row) At(s Instance) Place {
	if p, ok := s.(interface{ InResource(at Place) Place }); ok {
		return p.InResource(r.place(s))
	}
	return r.place(s)
}
