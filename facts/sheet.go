package facts

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Fact is one fact of one subject.
type Fact struct {
	Name string
	// Value is a bool, an int or a string.
	Value any
	// Place is where the fact is written, or its nearest ancestor that is there.
	Place script.Place
	// Path is the place of the fact below the root of In, whether it is there or missing.
	Path string
	// In is the object in which the fact is written. Its Document is nil for the one that
	// was looked at, and for those of a cluster.
	In surroundings.Object
}

// Sheet is all that rules can know of one subject.
type Sheet struct {
	Subject Subject
	// Object is what the subject is, or is a part of.
	Object verdict.Object
	// Facts are the facts of the subject's class, in the order of its Definitions: all of
	// them, or those that an operator's resource tells of its pods.
	Facts []Fact
	// Root is that object itself, which rules see as input.object.
	Root *document.Node
}

// SheetOf takes all facts of a subject of a class.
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

// IsDescribed reports whether a subject is a process of a pod of which only an operator's resource
// tells.
func IsDescribed(s Instance) bool {
	described, ok := s.(interface{ IsDescribed() bool })
	return ok && described.IsDescribed()
}
