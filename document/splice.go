package document

import (
	"cmp"
	"slices"
)

// SpliceError reports that a change to the tree could not be written to the document's source. The
// caller should leave the document unchanged.
type SpliceError struct {
	// Position is the position of the affected value.
	Position Position
	// Path is the value's path, as returned by Node.Path.
	Path    string
	Message string
}

// Error returns the position, the path and the message.
func (e *SpliceError) Error() string {
	if e.Path == "" {
		return e.Position.String() + ": " + e.Message
	}
	return e.Position.String() + ": " + e.Path + ": " + e.Message
}

const (
	errShared   = "the value is shared through a YAML alias: expand the alias, or make the change manually"
	errOnePair  = "the mapping is a single pair without braces in a flow sequence: add the braces first"
	errReread   = "cannot write the change in the file's style: make it manually"
	errNoPlace  = "cannot locate the value in the file: make the change manually"
	errStray    = "the change would lose a byte that is not valid UTF-8: save the file as UTF-8 first"
	errOverlaps = "two changes overlap in the file: make them manually"
)

// Splice returns the document's source, File.Data[Start:End], with the Editors' changes applied and
// all other bytes preserved. New content follows the surrounding style. The result is parsed again
// to verify that it equals the tree. If that fails, Splice returns a *SpliceError.
func Splice(doc *Document) ([]byte, error) {
	edits, err := Edits(doc)
	if err != nil {
		return nil, err
	}
	spliced, _ := apply(doc.File.Data, edits, doc.Start, doc.End)
	return spliced, nil
}

// Edit replaces File.Data[Start:End] with Text.
type Edit struct {
	Start, End int
	Text       string
}

// Edits returns the edits that Splice applies, in source order.
func Edits(doc *Document) ([]Edit, error) {
	if !isChanged(doc.Root) {
		return nil, nil
	}
	edits, err := splice(newSplicer(doc))
	if err != nil {
		// A block scalar may absorb a following comment, so retry with quoted strings.
		cautious := newSplicer(doc)
		cautious.quotesOnly = true
		if edits, again := splice(cautious); again == nil {
			return edits, nil
		}
		return nil, err
	}
	return edits, nil
}

func splice(s *splicer) ([]Edit, error) {
	if err := s.node(s.doc.Root); err != nil {
		return nil, err
	}
	if !sortEdits(s.edits, s.doc.Start, s.doc.End) {
		return nil, s.fail(s.doc.Root, errOverlaps)
	}
	for _, edit := range s.edits {
		if stray := edit.Start + invalidUTF8(s.data[edit.Start:edit.End]); stray < edit.End {
			return nil, &SpliceError{Position: s.doc.File.Position(stray), Message: errStray}
		}
	}
	return s.edits, s.verify()
}

// splicer collects the edits for one document.
type splicer struct {
	doc *Document
	// data is the file up to the end of the document.
	data    []byte
	newline string
	edits   []Edit
	// quotesOnly disables block scalars.
	quotesOnly bool
	// shared is the first changed node whose bytes belong to an anchor.
	shared *Node
	// last caches the last result of lineOf.
	last line
	// steps caches the results of search.
	steps map[stepKinds]int
	// written is the original tree, loaded on demand.
	written *Node
}

func newSplicer(doc *Document) *splicer {
	return &splicer{doc: doc, data: doc.File.Data[:doc.End], newline: newlineOf(doc.File.Data)}
}

func (s *splicer) insert(offset int, text string) { s.replaceBytes(offset, offset, text) }

func (s *splicer) replaceBytes(start, end int, text string) {
	s.edits = append(s.edits, Edit{start, end, text})
}

// isRemoved reports whether an earlier edit removes the byte at offset.
func (s *splicer) isRemoved(offset int) bool {
	return slices.ContainsFunc(s.edits, func(e Edit) bool { return e.Start <= offset && offset < e.End })
}

// sortEdits sorts edits, and reports whether they are within the range and do not overlap.
// Insertions at the same offset keep their order, inner collections first, and precede a
// replacement there.
func sortEdits(edits []Edit, start, end int) bool {
	slices.SortStableFunc(edits, func(a, b Edit) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End))
	})
	for _, e := range edits {
		if e.Start < start || e.End > end {
			return false
		}
		start = e.End
	}
	return true
}

// Apply applies edits, such as those of several fixes, to a whole file. ok is false if two of them
// overlap.
func Apply(data []byte, edits []Edit) (result []byte, ok bool) {
	return apply(data, edits, 0, len(data))
}

// apply returns data[start:end] with the edits applied. ok is false if they overlap or are out of
// range.
func apply(data []byte, edits []Edit, start, end int) (result []byte, ok bool) {
	if !sortEdits(edits, start, end) {
		return nil, false
	}
	offset := start
	for _, e := range edits {
		result = append(result, data[offset:e.Start]...)
		result = append(result, e.Text...)
		offset = e.End
	}
	return append(result, data[offset:end]...), true
}

func (s *splicer) fail(n *Node, message string) error {
	return &SpliceError{Position: s.doc.Position(n), Path: n.Path(s.doc.Root), Message: message}
}

// node collects the edits for a parsed node and its descendants.
func (s *splicer) node(n *Node) error {
	switch {
	case !isChanged(n):
		return nil
	case n.Source.Shared:
		s.shared = cmp.Or(s.shared, n)
		return nil
	case n.Source.Replaced:
		return s.replace(n)
	case n.Kind != Mapping && n.Kind != Sequence:
		return nil
	case len(n.Children) > 0 && s.isEmptyInSource(n) && !s.inFlow(n):
		return s.replace(n)
	case n.Source.cut:
		return s.cut(n)
	case n.Source.Flow:
		return s.flow(n)
	default:
		return s.block(n)
	}
}

// asWritten returns the original tree.
func (s *splicer) asWritten() (root *Node, err error) {
	if s.written == nil {
		s.written, err = s.doc.written()
	}
	return s.written, err
}

// inside collects the edits within children that keep their positions.
func (s *splicer) inside(n *Node, children []*Node) error {
	for _, child := range children {
		if !n.holds(child) {
			continue
		}
		if err := s.node(child); err != nil {
			return err
		}
	}
	return nil
}

// isChanged reports whether n is new, or an Editor changed it or a descendant.
func isChanged(n *Node) bool { return n.Source.touched || !n.Source.Written }

// isEmptyInSource reports whether a collection is written as {} or [].
func (s *splicer) isEmptyInSource(n *Node) bool {
	return n.Source.Flow && skipSpace(s.data, n.Source.Start+1) == n.Source.End-1
}

// inFlow reports whether n is inside a flow collection.
func (s *splicer) inFlow(n *Node) bool {
	return s.doc.json || n.parent != nil && n.parent.Source.Flow
}

// moved returns the source text of a moved node, from start to end, with its own edits applied.
func (s *splicer) moved(n *Node, start, end int) (string, error) {
	inner := *s
	inner.edits = nil
	if err := inner.node(n); err != nil {
		return "", err
	}
	s.shared, s.written = inner.shared, inner.written
	text, ok := apply(s.data, inner.edits, start, end)
	if !ok {
		return "", s.fail(n, errOverlaps)
	}
	return string(text), nil
}
