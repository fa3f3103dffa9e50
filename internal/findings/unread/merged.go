package unread

import (
	"errors"

	"github.com/sluice-dev/sluice/document"
)

// OfRepeated returns an item for a document with a top-level key twice. That is what two objects without a
// separator look like, of which only the last would be read.
func OfRepeated(doc *document.Document, namespace string) (item Item, ok bool) {
	for _, err := range doc.Repeated {
		if repeated, isSyntax := errors.AsType[*document.SyntaxError](err); isSyntax && repeated.Position.Column == 1 {
			scope := OfText(doc.File.Data[doc.Start:doc.End], namespace)
			return At(repeated.Position, repeated.Message+", so the first one was not read", "separate the objects with ---, or remove one of the keys", scope), true
		}
	}
	return Item{}, false
}
