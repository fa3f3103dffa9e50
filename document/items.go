package document

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// items is a List whose items are separate documents, so that a cluster dump needs only one
// object's tree in memory at a time.
type items struct {
	// start and end delimit the list.
	start, end int
	documents  []*Packed
	// values is the total number of values in all items.
	values int
}

// anchors matches possible YAML anchors, which another item may refer to.
var anchors = regexp.MustCompile(`(?:^|[\s\[{,])&[^\s&]`)

// readItems parses a List in kubectl's output format. It returns nil for any other or malformed
// input, which the caller then parses as a whole to report errors.
func readItems(file *File, start, end int) *items {
	key, first, last := itemsOf(file.Data[:end], start)
	if key < 0 || anchors.Match(file.Data[start:end]) {
		return nil
	}
	list, kind := &items{start: start, end: end}, ""
	for _, part := range [][2]int{{start, key}, {last, end}} {
		around, err := readYAMLValue(file, part[0], part[1], nil)
		if err != nil || around != nil && (around.Kind != Mapping || around.Get("items") != nil || around.Get("kind") != nil && kind != "") {
			return nil
		}
		if kindNode := around.Get("kind"); kindNode != nil {
			kind = kindNode.Text()
		}
	}
	if kind != listKind {
		return nil
	}
	for at := first; at < last; {
		next := itemEnd(file.Data[:last], at)
		item, err := readYAMLValue(file, at, next, nil)
		if err != nil || len(item.Items()) != 1 || !list.add(&Document{File: file, Root: item.Items()[0], Start: at, End: next}) {
			return nil
		}
		at = next
	}
	return list
}

// listKind is the kind of a list whose items have their own apiVersion and kind.
const listKind = "List"

// add adds an item. It returns false if the item is not an object or is another list, or if the
// List gets too large.
func (l *items) add(item *Document) bool {
	if item.Root.Kind != Mapping || strings.HasSuffix(item.Root.Get("kind").Text(), listKind) {
		return false
	}
	item.Root.parent, item.repeats, item.within = nil, &repeats{}, l
	packed := item.Pack()
	if l.values += packed.values; l.values > maxListNodes {
		return false
	}
	l.documents = append(l.documents, packed)
	return true
}

// each yields the items, and returns false if the consumer stops early.
func (l *items) each(yield func(*Document, error) bool) bool {
	for _, item := range l.documents {
		if !yield(item.Copy(), nil) {
			return false
		}
	}
	return true
}

// only unwraps the single-item sequence that results from parsing a List item's text as YAML.
func (d *Document) only(root *Node) *Node {
	if d.within == nil || d.json || len(root.Items()) != 1 {
		return root
	}
	return root.Items()[0]
}

// reassemble turns the items back into the children of an ordinary sequence.
func (l *items) reassemble(holder *Node) (children []*Node) {
	for _, item := range l.documents {
		root := item.Copy().Root
		root.parent = holder
		children = append(children, root)
	}
	return children
}

// Objects yields the Kubernetes objects in a tree, in order: the root itself, or the items of a List
// or a typed list such as StatefulSetList. It yields nothing if the root is not a mapping.
func Objects(root *Node) iter.Seq[*Node] {
	return func(yield func(*Node) bool) { eachObject(root, yield) }
}

func eachObject(root *Node, yield func(*Node) bool) bool {
	if root == nil || root.Kind != Mapping {
		return true
	}
	items, list := root.ListItems()
	if !list {
		return yield(root)
	}
	for _, item := range items {
		if !eachObject(item, yield) {
			return false
		}
	}
	return true
}

// ListItems detects a list as apimachinery does: the kind ends in List and there is an items field.
// A custom kind with such a name but no list of items is an ordinary object.
func (n *Node) ListItems() (items []*Node, list bool) {
	if !strings.HasSuffix(n.Get("kind").Text(), listKind) {
		return nil, false
	}
	node := n.Get("items")
	return node.Items(), node != nil && (node.Kind == Sequence || node.Kind == Null)
}

// implyTypes gives the items of a typed list the apiVersion and kind that the API server leaves out.
// The new fields have no source, so they are written only if their item changes.
func implyTypes(list *Node) {
	items, _ := list.ListItems()
	kind := strings.TrimSuffix(list.Get("kind").Text(), listKind)
	for _, item := range items {
		if item.Kind == Mapping && kind != "" {
			item.imply("apiVersion", list.Get("apiVersion").Text())
			item.imply("kind", kind)
		}
		implyTypes(item)
	}
}

func (n *Node) imply(key, value string) {
	if n.Get(key) == nil {
		n.Children = append(slices.Clip(n.Children), &Node{Kind: String, Key: key, Value: value, Source: Source{Key: -1}, parent: n})
	}
}
