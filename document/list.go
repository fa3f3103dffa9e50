package document

import (
	"bytes"
	"strings"
)

// maxListNodes limits the values in a whole List, whose items may each have MaxNodes. A 64 MiB List
// from kubectl has fewer. As trees they take half a gigabyte.
const maxListNodes = 4_000_000

// readList parses a large List item by item, because the YAML library would need gigabytes for it.
// The List must be in kubectl's output format, with top-level keys and item dashes at the start of
// their lines.
func readList(file *File, start, end int, repeated *[]error) (*Node, error) {
	key, first, last := itemsOf(file.Data[:end], start)
	if key < 0 {
		return nil, &SyntaxError{file.Position(start), errTooMany(MaxNodes)}
	}
	root, err := readYAMLValue(file, start, key, repeated)
	if err != nil {
		return nil, err
	}
	if root == nil || root.Kind != Mapping {
		root = &Node{Kind: Mapping, Source: Source{Key: -1, Start: key, Written: true}}
	}
	items := &Node{Kind: Sequence, Key: "items", Source: Source{Key: key, Start: first, Written: true}}
	for at, count := first, 0; at < last; {
		next := itemEnd(file.Data[:last], at)
		item, err := readYAMLValue(file, at, next, repeated)
		if err != nil {
			return nil, err
		}
		if count += size(item); count > maxListNodes {
			return nil, &SyntaxError{file.Position(at), errTooMany(maxListNodes)}
		}
		items.appendChildren(item.Children)
		at = next
	}
	rest, err := readYAMLValue(file, last, end, repeated)
	if err != nil {
		return nil, err
	}
	root.appendChildren([]*Node{items})
	for _, child := range rest.Entries() {
		if known := root.Get(child.Key); known != nil {
			return nil, &SyntaxError{file.Position(child.Source.Key), "duplicate key " + child.Key + ", first defined on line " + lineOf(file, known.Source.Key)}
		}
	}
	root.appendChildren(rest.Entries())
	return root, nil
}

// appendChildren appends children that follow those of n in the source.
func (n *Node) appendChildren(children []*Node) {
	for _, child := range children {
		child.parent = n
		n.Source.End, n.Source.after = child.Source.End, child.Source.after
	}
	n.Children = append(n.Children, children...)
}

// size returns the number of nodes in a tree.
func size(n *Node) int {
	count := 1
	for _, child := range n.Children {
		count += size(child)
	}
	return count
}

// itemsOf returns the offsets of the "items:" line, of the first item, and of the end of the items.
// key is -1 if there is no such list.
func itemsOf(data []byte, start int) (key, first, last int) {
	const name = "items:"
	if key = lineWith(data, start, name); key < 0 {
		return -1, 0, 0
	}
	first = lineEnd(data, key) + 1
	if len(bytes.TrimSpace(data[key+len(name):first-1])) > 0 || !bytes.HasPrefix(data[min(first, len(data)):], []byte("- ")) {
		return -1, 0, 0
	}
	for last = first; last < len(data) && strings.IndexByte("- #\r\n", data[last]) >= 0; {
		last = min(lineEnd(data, last)+1, len(data))
	}
	if bytes.HasPrefix(data[last:], []byte("...")) {
		return -1, 0, 0
	}
	return key, first, last
}

// itemEnd returns the offset of the next item, or len(data).
func itemEnd(data []byte, start int) int {
	if i := bytes.Index(data[start:], []byte("\n- ")); i >= 0 {
		return start + i + 1
	}
	return len(data)
}
