package facts

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Fact is the value and location of one fact for one subject.
type Fact struct {
	Name string
	// Value is a bool, an int or a string.
	Value any
	// Place is the source position of the fact, or of its nearest existing ancestor.
	Place script.Place
	// Path is the fact's field path within In, even if the field is unset.
	Path string
	// In is the object that contains the fact. Its Document is nil for the object under review and
	// for objects read from a cluster.
	In surroundings.Object
}

// Sheet holds all input that rules receive for one subject.
type Sheet struct {
	Subject Subject
	// Object is the object that is or contains the subject.
	Object verdict.Object
	// Facts are the facts of the subject's class, in the order of its Definitions. For a pod
	// described only by an operator's resource, only the available facts are included.
	Facts []Fact
	// Root is the object's content, which rules receive as input.object.
	Root *document.Node
}

// SheetOf computes all facts for an instance of a class.
func SheetOf(class *Class, s Instance) Sheet {
	in := s.Within()
	sheet := Sheet{s.Named(), in.Name, make([]Fact, 0, len(class.Table)), in.Root}
	for _, row := range class.Table {
		if IsDescribed(s) && !class.ToldByResources(row.Name) {
			continue
		}
		at := row.At(s)
		sheet.Facts = append(sheet.Facts, Fact{row.Name, row.Value(s), at.Place(), at.Path(in.Root), at.Object(in).Object})
	}
	return sheet
}

// IsDescribed reports whether s is a process in a pod that is described only by an operator's
// resource.
func IsDescribed(s Instance) bool {
	described, ok := s.(interface{ IsDescribed() bool })
	return ok && described.IsDescribed()
}
