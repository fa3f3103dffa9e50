package facts

import "slices"

// Class is a set of subjects that share the same facts.
type Class struct {
	// Subjects are the subjects in the class.
	Subjects []Subject
	// Meaning describes the subjects for rule authors, as a noun phrase.
	Meaning string

	// Table lists the facts in documentation order. Resources names those that are also available
	// for pods described only by an operator's resource.
	Table     []Row
	Resources []string
}

// Definitions returns the definitions of the class's facts, in documentation order.
func (c *Class) Definitions() []Definition {
	definitions := make([]Definition, len(c.Table))
	for i := range c.Table {
		definitions[i] = c.Table[i].Definition
	}
	return definitions
}

// Row returns the table row for the named fact and whether it exists. It accepts a nil Class.
func (c *Class) Row(name string) (*Row, bool) {
	if c == nil {
		return nil, false
	}
	for i := range c.Table {
		if c.Table[i].Name == name {
			return &c.Table[i], true
		}
	}
	return nil, false
}

// ToldByResources reports whether the fact is available for processes that are described only by an
// operator's resource.
func (c *Class) ToldByResources(fact string) bool { return slices.Contains(c.Resources, fact) }
