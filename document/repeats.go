package document

import (
	"bytes"
	"slices"
	"sync"
)

// repeats holds the byte ranges that a document's aliases refer to. It is computed once, because
// every edit of a long list consults it.
type repeats struct {
	once sync.Once
	// merges is true if there may be merge keys, which can repeat anything.
	merges bool
	spans  []span
}

// span is an inclusive byte range in the file.
type span struct{ start, end int }

// overlaps reports whether an alias refers to a range that overlaps part.
func (r *repeats) overlaps(doc *Document, part *Node) bool {
	r.once.Do(func() {
		text := doc.File.Data[doc.Start:doc.End]
		if r.merges = bytes.Contains(text, []byte("<<")); !r.merges && bytes.Contains(text, []byte("*")) {
			r.find(doc.Root)
		}
	})
	return r.merges || slices.ContainsFunc(r.spans, func(s span) bool { return s.start <= part.Source.End && part.Source.Start <= s.end })
}

func (r *repeats) find(n *Node) {
	if n.Source.Shared {
		if s := (span{n.Source.Start, n.Source.End}); !slices.Contains(r.spans[max(0, len(r.spans)-8):], s) {
			r.spans = append(r.spans, s)
		}
		return
	}
	for _, child := range n.Children {
		r.find(child)
	}
}
