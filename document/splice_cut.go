package document

import (
	"bytes"
	"slices"
)

// cut deletes the entries that an Editor removed. The collection must have no other structural
// changes.
func (s *splicer) cut(n *Node) error {
	root, err := s.asWritten()
	if err != nil {
		return err
	}
	was := find(root, n)
	if was == nil {
		return s.fail(n, errNoPlace)
	}
	leading := true // all entries so far were removed
	for i, entry := range was.Children {
		if slices.ContainsFunc(n.Children, func(left *Node) bool { return samePlace(left, entry) }) {
			leading = false
			continue
		}
		start, end, ok := s.extentOf(was, i, leading)
		if !ok || entry.Source.merged {
			return s.fail(n, errNoPlace)
		}
		s.replaceBytes(start, end, "")
	}
	return s.inside(n, n.Children)
}

// extentOf returns the byte range to delete with an entry: its whole lines, or the entry with its
// preceding separator. A leading entry takes the following separator instead.
func (s *splicer) extentOf(holder *Node, i int, leading bool) (start, end int, ok bool) {
	entry := holder.Children[i]
	if start = s.startOf(holder, entry); start < 0 {
		return 0, 0, false
	}
	if !holder.Source.Flow && s.isFirst(start) {
		start, end = s.lineStart(start), lineEnd(s.data, entry.Source.after)
		if end < len(s.data) {
			return start, end + 1, true
		}
		return s.lineEnd(max(start-1, 0)), end, true
	}
	if !leading {
		before := holder.Children[i-1]
		return before.Source.after, entry.Source.after, holder.Source.Flow
	}
	if i+1 == len(holder.Children) {
		return 0, 0, false
	}
	end = s.startOf(holder, holder.Children[i+1])
	return start, end, end > start && bytes.IndexByte(s.data[entry.Source.after:end], '#') < 0
}

// startOf returns the offset of an entry's key or dash, or -1.
func (s *splicer) startOf(holder, entry *Node) int {
	switch {
	case holder.Kind == Mapping:
		return entry.Source.Key
	case holder.Source.Flow:
		return entry.Source.Start
	default:
		return s.dash(holder, entry)
	}
}
