package document

import (
	"bytes"

	"k8s.io/utils/lru"
)

// verify parses the spliced text and compares it with the tree.
func (s *splicer) verify() error {
	if s.verifyPart() {
		return nil // parsing the whole document would dominate the cost of a fix
	}
	spliced, _ := apply(s.data, s.edits, s.doc.Start, s.doc.End)
	var root *Node
	var err error
	if s.doc.json {
		root, err = parseJSON(spliced, maxListNodes)
	} else {
		root, err = readYAMLValue(&File{Data: spliced}, 0, len(spliced), &[]error{})
		root = s.doc.only(root)
	}
	if err != nil || root == nil {
		return s.fail(s.doc.Root, errReread)
	}
	if Equal(s.doc.Root, root) {
		return nil
	}
	if implyTypes(root); Equal(s.doc.Root, root) {
		return nil
	}
	wanted, got := difference(s.doc.Root, root)
	switch {
	case s.shared != nil:
		return s.fail(s.shared, errShared)
	case wanted.Source.Shared || got != nil && got.Source.Shared:
		return s.fail(wanted, errShared)
	default:
		return s.fail(wanted, errReread)
	}
}

// verifyPart parses only the smallest collection that contains all edits: between its brackets in
// JSON, and up to the next line in block YAML. The rest of the document is unaffected, unless an
// alias or merge key repeats the edited part. It returns false if the whole document must be
// parsed.
func (s *splicer) verifyPart() bool {
	if s.shared != nil || len(s.edits) == 0 {
		return false
	}
	part, end := s.doc.Root, 0
	for inner := part; inner != nil; {
		part, inner = inner, nil
		for _, child := range part.Children {
			if after, ok := s.holdsEdits(child); ok {
				inner, end = child, after
			}
		}
	}
	if part == s.doc.Root {
		return false
	}
	if s.doc.json {
		text, _ := apply(s.data, s.edits, part.Source.Start, end)
		root, err := parseJSON(text, maxListNodes)
		return err == nil && Equal(part, root)
	}
	if s.doc.repeats.overlaps(s.doc, part) {
		return false
	}
	before := s.data[s.lineStart(part.Source.Start):part.Source.Start]
	if len(bytes.Trim(before, " -")) > 0 {
		return false // something other than list dashes precedes it on its line
	}
	part, start, end := s.nearEdits(part, end)
	if start != part.Source.Start {
		before = nil
	}
	text, _ := apply(s.data, s.edits, start, end)
	text = append([]byte(spaces(len(before))), text...)
	root, err := readPart(text)
	return err == nil && root != nil && Equal(part, root)
}

// maxPart is the size of the largest cached part, in bytes.
const maxPart = 2 << 10

// parts caches parsed parts, which must not be modified. The manifests of one chart, and their
// fixes, often have identical ones.
var parts = lru.New(128)

// readPart parses part of a YAML document.
func readPart(text []byte) (*Node, error) {
	if known, ok := parts.Get(string(text)); ok {
		root, _ := known.(*Node)
		return root, nil
	}
	root, err := readYAMLValue(&File{Data: text}, 0, len(text), &[]error{})
	if err == nil && len(text) <= maxPart {
		parts.Add(string(text), root)
	}
	return root, err
}

// nearEdits narrows a block collection to the entries that contain or adjoin the edits, and returns
// their byte range. The others cannot be affected, because an entry ends where the next one starts.
func (s *splicer) nearEdits(part *Node, end int) (near *Node, from, to int) {
	first, last := s.edits[0].Start, s.edits[len(s.edits)-1].End
	from, to = part.Source.Start, end
	starts, ok := s.linesOf(part)
	if !ok {
		return part, from, to
	}
	// New entries have no source, and start at -1.
	low, high := 0, len(starts)
	for low+2 < high && starts[low] >= 0 && starts[low+1] >= 0 && starts[low+2] >= 0 && starts[low+2] <= first {
		low++
	}
	for high > low+1 && starts[high-1] > last && starts[high-2] >= last {
		high--
		to = starts[high]
	}
	if low > 0 {
		from = starts[low]
	}
	return &Node{Kind: part.Kind, Source: Source{Start: part.Source.Start}, Children: part.Children[low:high]}, from, to
}

// linesOf returns the line offset of each entry of a block collection, or -1 for a new entry. ok is
// false if the entries are reordered or share lines.
func (s *splicer) linesOf(part *Node) (starts []int, ok bool) {
	starts = make([]int, len(part.Children))
	before := -1
	for i, child := range part.Children {
		at := child.Source.Key
		if part.Kind == Sequence {
			at = child.Source.Start
		}
		if !child.Source.Written {
			starts[i] = -1
			continue
		}
		starts[i] = s.lineStart(at)
		if at < before || child.Source.merged || child.Source.Shared || part.Kind == Sequence && !bytes.HasPrefix(bytes.TrimLeft(s.data[starts[i]:at], " "), []byte("-")) {
			return nil, false
		}
		before = at
	}
	return starts, true
}

// holdsEdits reports whether all edits are inside a node and belong to it rather than to what
// follows. after is the node's end in JSON, and the start of the next line in block YAML.
func (s *splicer) holdsEdits(n *Node) (after int, ok bool) {
	source := &n.Source
	if !source.Written || source.Flow != s.doc.json || source.Replaced || len(n.Children) == 0 || s.edits[0].Start < source.Start {
		return 0, false
	}
	if s.doc.json {
		return source.End, s.edits[0].Start > source.Start && s.edits[len(s.edits)-1].End < source.End && isChanged(n)
	}
	if after = skipSpace(s.data, source.End); after < len(s.data) {
		after = s.lineStart(after)
	}
	return after, s.edits[len(s.edits)-1].End <= after && isChanged(n)
}

// difference returns the first node at which two trees differ, and its counterpart in the second
// tree, which may be nil.
func difference(wanted, got *Node) (a, b *Node) {
	if wanted.Kind != got.Kind || len(wanted.Children) != len(got.Children) {
		return wanted, got
	}
	others := keySet{mapping: got}
	for i, child := range wanted.Children {
		other := got.Children[i]
		if wanted.Kind == Mapping {
			other = others.find(child.Key)
		}
		if other == nil {
			return child, nil
		}
		if !Equal(child, other) {
			return difference(child, other)
		}
	}
	return wanted, got
}
