package document

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
)

// expansion limits alias expansion with the same formula as kubectl's parser: up to 400,000 values,
// and 99% of the values in small documents.
var expansion = loaderlimits.New()

// errRecursive ends the message for an anchor whose value has an alias of it.
const errRecursive = " contains itself"

// CheckExpansion returns an error if a file has aliases that are recursive or expand too far, also in
// YAML within its strings. It guards parsers that have no such limits, and ignores other errors.
func CheckExpansion(file *File) error {
	mayExpand := func(text []byte) bool { return bytes.IndexByte(text, '&') >= 0 && bytes.IndexByte(text, '*') >= 0 }
	if !mayExpand(file.Data) {
		return nil
	}
	var inStrings func(n *Node) error
	inStrings = func(n *Node) error {
		if len(n.Value) < len(file.Data) && mayExpand([]byte(n.Value)) {
			return CheckExpansion(&File{Name: file.Name, Data: []byte(n.Value), before: file.position(n.Source.Start).Line})
		}
		for _, child := range n.Children {
			if err := inStrings(child); err != nil {
				return err
			}
		}
		return nil
	}
	for doc, err := range Read(file) {
		if err == nil {
			err = inStrings(doc.Root)
		}
		if syntax, ok := errors.AsType[*SyntaxError](err); ok && (syntax.Message == errAliases || strings.HasSuffix(syntax.Message, errRecursive)) {
			return err
		}
	}
	return nil
}

// isPlainAnchor reports whether all YAML libraries parse an anchor alike: a simple word, followed
// by a space or line break and a non-empty value.
func (r *yamlReader) isPlainAnchor(start int, y *yaml.Node) bool {
	end := start + len("&") + len(y.Anchor)
	if end >= len(r.data) || r.data[start] != '&' || strings.IndexByte(" \n", r.data[end]) < 0 || y.Kind == yaml.ScalarNode && y.Value == "" {
		return false
	}
	return !strings.ContainsFunc(y.Anchor, func(c rune) bool {
		return (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && c != '-' && c != '_'
	})
}

// alias copies the tree of the anchor that y refers to.
func (r *yamlReader) alias(y *yaml.Node, parent *Node, start, depth int) (*Node, error) {
	target := r.anchors[y.Alias]
	if target == nil {
		return nil, r.fail(start, "the value of the anchor &"+y.Value+errRecursive)
	}
	n, err := r.share(target, parent, start, depth)
	if err != nil {
		return nil, err
	}
	n.Source.Key = -1
	n.Source.after = start + len("*") + len(y.Value)
	return n, nil
}

// share copies an anchor's tree, keeping its source positions. start is the offset of the
// reference, for errors.
func (r *yamlReader) share(n, parent *Node, start, depth int) (*Node, error) {
	if err := r.count(start, depth); err != nil {
		return nil, err
	}
	r.aliased++
	if expansion.CheckAlias(r.aliased, r.nodes) != nil {
		return nil, r.fail(start, errAliases)
	}
	shared := r.slab.node()
	*shared = *n
	shared.parent = parent
	shared.Source.Shared = true
	shared.Children = r.slab.list(len(n.Children))
	for _, child := range n.Children {
		copied, err := r.share(child, shared, start, depth+1)
		if err != nil {
			return nil, err
		}
		shared.Children = append(shared.Children, copied)
	}
	return shared, nil
}

func isMerge(key *yaml.Node) bool {
	return key.Kind == yaml.ScalarNode && key.Value == "<<" && (key.Style == 0 || key.Tag == "!!merge")
}

// merge adds the entries under a merge key, and returns the end offset of its value. As in kubectl,
// they override earlier entries, and among several merged mappings the first wins.
func (r *yamlReader) merge(n *Node, keys *keySet, y *yaml.Node, depth int) (after int, err error) {
	value, err := r.value(y, nil, depth+1)
	if err != nil {
		return 0, err
	}
	r.markAmbiguous(value.Source.Start)
	after = value.Source.after
	sources := []*Node{value}
	if value.Kind == Sequence && y.Kind == yaml.SequenceNode {
		sources = value.Children
	}
	for _, source := range slices.Backward(sources) {
		if source.Kind != Mapping {
			return 0, r.fail(value.Source.Start, "a merge key (<<) needs a mapping or a list of mappings")
		}
		for _, entry := range source.Children {
			child, err := r.share(entry, n, value.Source.Start, depth+1)
			if err != nil {
				return 0, err
			}
			child.Source.after, child.Source.merged = after, true
			keys.remove(child.Key)
			keys.add(child)
		}
	}
	return after, nil
}
