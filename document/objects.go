package document

import (
	"iter"
	"slices"
	"strings"
)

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
