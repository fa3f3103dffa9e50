package document

// group is a run of children to insert after a child that keeps its position, or at the front if
// behind is nil.
type group struct {
	behind  *Node
	members []*Node
}

// arrange separates the children that keep their positions from new and moved ones. In a sequence,
// the item that is first in the source always stays. In a mapping, order is irrelevant and new keys
// go last.
func arrange(n *Node) (staying []*Node, groups []group) {
	var last *Node
	var members []*Node
	flush := func() {
		if len(members) > 0 {
			groups = append(groups, group{last, members})
		}
		members = nil
	}
	first := firstWritten(n)
	for i, child := range n.Children {
		if n.Kind == Mapping && child.Source.Written && (last == nil || child.Source.after > last.Source.after) {
			last = child
		}
		switch {
		case isNew(child), n.Kind == Sequence && (i < first || last != nil && child.Source.after < last.Source.after):
			members = append(members, child)
			continue
		case n.Kind == Sequence:
			flush()
			last = child
		}
		staying = append(staying, child)
	}
	flush()
	return staying, groups
}

// isNew reports whether a child must be written as a new entry: it has no source, or it comes from
// a merge key and was changed. An explicit key at the end of the mapping overrides the merged one.
func isNew(child *Node) bool {
	return !child.Source.Written || child.Source.merged && isChanged(child)
}

// checkOverride rejects a change to a merged entry whose key may not be a string in its source
// mapping. Quoted, it would be a different YAML key. The two would only collide on conversion to
// JSON, where either may win.
func (s *splicer) checkOverride(child *Node) error {
	if child.Source.merged && isNew(child) && quote(child.Key) != child.Key {
		return s.fail(child, "the key comes from a merge key (<<) and may not be a string there: expand the merge, or make the change manually")
	}
	return nil
}

// firstWritten returns the index of the child that comes first in the source.
func firstWritten(n *Node) int {
	first := -1
	for i, child := range n.Children {
		if child.Source.Written && (first < 0 || child.Source.after < n.Children[first].Source.after) {
			first = i
		}
	}
	return first
}
