package document

import "slices"

// Editor returns an Editor for root, a node of the document. It saves the nodes that it changes, so
// that Pristine need not parse the document again.
func (d *Document) Editor(root *Node) *Editor {
	if d.saved == nil && !isChanged(d.Root) {
		d.saved = map[*Node]*Node{}
	}
	return &Editor{root: root, document: d}
}

// save copies a node and its ancestors before their first change. The copies form the original
// tree. Unchanged nodes are shared by both trees, with their parent pointers in the modified one.
func (d *Document) save(n *Node) *Node {
	if d == nil || d.saved == nil || n == nil || !n.Source.Written {
		return nil
	}
	if known := d.saved[n]; known != nil {
		return known
	}
	saved := n.shallowCopy()
	d.saved[n] = saved
	if holder := d.save(n.parent); holder != nil {
		if i := slices.Index(holder.Children, n); i >= 0 {
			saved.parent, holder.Children[i] = holder, saved
		}
	}
	return saved
}

// Pristine returns the document as it was parsed, without any edits. n is a node of the current
// tree, and the corresponding part of the result is a private copy that may be edited.
func (d *Document) Pristine(n *Node) (*Document, error) {
	written, err := d.written()
	if err != nil {
		return nil, err
	}
	pristine := *d
	pristine.Root, pristine.original = copyAround(written, n), written
	return &pristine, nil
}

// written returns the original tree, which must not be modified.
func (d *Document) written() (*Node, error) {
	switch {
	case d.original != nil:
		return d.original, nil
	case !isChanged(d.Root):
		return d.Root, nil
	case d.saved[d.Root] != nil:
		return d.saved[d.Root], nil
	case d.packed != nil:
		d.original = d.packed.in(d.File, d.Start).Root
		return d.original, nil
	case !d.json:
		return readYAMLValue(d.File, d.Start, d.End, &[]error{})
	}
	reader := newJSONReader(d.File, d.Start, d.File.Data[d.Start:d.End])
	defer reader.close()
	return reader.value(nil, 0)
}

// copyAround copies the subtree that corresponds to n, and its ancestors. All other nodes are
// shared with the original tree and keep their parents there.
func copyAround(root, n *Node) *Node {
	var within []*Node
	for ; n.parent != nil; n = n.parent {
		within = append(within, n)
	}
	if len(within) == 0 {
		return root.Copy()
	}
	around := root.shallowCopy()
	for holder := around; len(within) > 0; {
		step := within[len(within)-1]
		within = within[:len(within)-1]
		i := slices.IndexFunc(holder.Children, func(child *Node) bool { return samePlace(child, step) })
		if i < 0 {
			break // the node is not in the source
		}
		inner := holder.Children[i].shallowCopy()
		if len(within) == 0 {
			inner = holder.Children[i].Copy()
		}
		inner.parent, holder.Children[i] = holder, inner
		holder = inner
	}
	return around
}

// shallowCopy copies a node but not its children.
func (n *Node) shallowCopy() *Node {
	copied := *n
	copied.parent, copied.Children = nil, slices.Clone(n.Children)
	return &copied
}

// holds reports whether child belongs to the same tree as n, so that an Editor may have changed it.
// See copyAround.
func (n *Node) holds(child *Node) bool { return child.parent == n }

// Find returns the node at the same source location as n, which belongs to another tree of the same
// document. It returns nil if n has no source.
func (d *Document) Find(n *Node) *Node { return find(d.Root, n) }

func find(root, n *Node) *Node {
	if n.parent == nil {
		return root
	}
	holder := find(root, n.parent)
	if holder == nil || !n.Source.Written {
		return nil
	}
	for _, child := range holder.Children {
		if samePlace(child, n) {
			return child
		}
	}
	return nil
}

func samePlace(a, b *Node) bool {
	return a.Source.Written && b.Source.Written &&
		a.Source.Key == b.Source.Key && a.Source.Start == b.Source.Start && a.Source.after == b.Source.after
}
