package kustomize

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
)

// pathTo returns the nodes from root to the one that an offset stands for: a scalar, or the
// collection whose key or first byte is there.
func pathTo(root *document.Node, offset int) []*document.Node {
	path := []*document.Node{root}
	for node := root; offset > node.Source.Start || node.Source.Key >= 0 && offset == node.Source.Start; {
		i := slices.IndexFunc(node.Children, func(child *document.Node) bool { return child.Source.Written && offset < child.Source.End })
		if i < 0 {
			break
		}
		node = node.Children[i]
		path = append(path, node)
	}
	return path
}

// follow walks a source tree along a path of a rendered one. It returns the last node that has a
// counterpart, and the length of the path to it.
func follow(source *document.Node, path []*document.Node) (found *document.Node, depth int) {
	for source != nil {
		found = source
		if depth++; depth == len(path) {
			break
		}
		if step := path[depth]; step.Parent().Kind == document.Mapping {
			source = source.Get(step.Key)
		} else {
			source = counterpart(source.Items(), step)
		}
	}
	return found, depth
}

// mergeKeys identify the items of the lists that patches merge or reorder.
var mergeKeys = []string{"mountPath", "containerPort", "name", "port"}

// counterpart returns the source item that a rendered one comes from, or nil.
func counterpart(items []*document.Node, item *document.Node) *document.Node {
	own := item.Index()
	if own < len(items) && document.Equal(items[own], item) {
		return items[own]
	}
	if i := slices.IndexFunc(items, func(other *document.Node) bool { return document.Equal(other, item) }); i >= 0 {
		return items[i]
	}
	for _, key := range mergeKeys {
		if value := item.Get(key); value != nil {
			if i := slices.IndexFunc(items, func(other *document.Node) bool { return document.Equal(other.Get(key), value) }); i >= 0 {
				return items[i]
			}
			return nil
		}
	}
	if len(items) == len(item.Parent().Children) {
		return items[own]
	}
	return nil
}
