// Package document provides the tree that Sluice uses for JSON and YAML. A tree is modified only
// through an Editor, and the changes are emitted as RFC 6902 operations or spliced into the source
// text.
package document

import "strconv"

// Kind is the JSON type of a Node.
type Kind uint8

// The values of Kind. The zero value is Null.
const (
	Null Kind = iota
	Bool
	Number
	String
	Mapping
	Sequence
)

// String returns the kind's name for error messages.
func (k Kind) String() string {
	return [...]string{"null", "boolean", "number", "string", "mapping", "sequence"}[k]
}

// Node is one value in a document.
type Node struct {
	// Kind determines which of the other fields are used.
	Kind Kind
	// Key is the node's key in its parent mapping, or empty.
	Key string
	// Value is a string's text, a number's JSON literal, or "true" or "false".
	Value string
	// Children holds a mapping's values in source order, or a sequence's items.
	Children []*Node
	// Source is the node's location. It is zero for a node that was not parsed.
	Source Source

	parent *Node
}

// Source is the location of a node in the bytes that it was parsed from.
type Source struct {
	// Key is the offset of the key, or -1 for sequence items and roots.
	Key int
	// Start and End are the half-open byte range of the value, excluding any anchor, tag, trailing
	// comment and line break. An empty YAML value has an empty range right after its key. An alias
	// has the range of the anchor's value.
	Start, End int
	// after is where the value ends among its siblings. It equals End, except that an alias ends
	// after its name and a merged value ends after the merge key's value.
	after int
	// Written is true if the node was parsed from a source.
	Written bool
	// Shared is true under a YAML alias or merge key. The bytes belong to the anchor, so editing
	// them would affect every reference.
	Shared bool
	// Flow is true for a mapping or sequence in flow style, as in JSON.
	Flow bool
	// Replaced is true once an Editor has replaced the node's value.
	Replaced bool
	// merged is true for an entry that comes from a merge key.
	merged bool
	// cut is true once an Editor has removed a child. touched is true once it has changed the node
	// or a descendant.
	cut, touched bool
	// was is the original kind of a replaced node.
	was Kind
}

// NewString returns a new string node.
func NewString(value string) *Node { return &Node{Kind: String, Value: value} }

// NewBool returns a new boolean node.
func NewBool(value bool) *Node { return &Node{Kind: Bool, Value: strconv.FormatBool(value)} }

// NewNumber returns a new integer node.
func NewNumber(value int64) *Node {
	return &Node{Kind: Number, Value: strconv.FormatInt(value, 10)}
}

// NewMapping returns a mapping of the given nodes, whose keys must already be set.
func NewMapping(children ...*Node) *Node {
	return adopt(&Node{Kind: Mapping, Children: children})
}

// NewSequence returns a sequence of the given nodes.
func NewSequence(children ...*Node) *Node {
	return adopt(&Node{Kind: Sequence, Children: children})
}

// WithKey sets the node's key and returns the node, for use in nested constructors.
func (n *Node) WithKey(key string) *Node {
	n.Key = key
	return n
}

// View returns a read-only mapping of existing nodes. Each keeps its parent and path in its
// original tree.
func View(children ...*Node) *Node { return &Node{Kind: Mapping, Children: children} }

// As returns a shallow copy of the node with another key, for use in a View.
func (n *Node) As(key string) *Node {
	alias := *n
	alias.Key = key
	return &alias
}

func adopt(n *Node) *Node {
	for _, child := range n.Children {
		child.parent = n
	}
	return n
}

// Parent returns the containing mapping or sequence, or nil for a root.
func (n *Node) Parent() *Node { return n.parent }

// Get returns the value of a key. It returns nil if n is nil, is not a mapping, or has no such key.
func (n *Node) Get(key string) *Node {
	if n == nil || n.Kind != Mapping {
		return nil
	}
	for _, child := range n.Children {
		if child.Key == key {
			return child
		}
	}
	return nil
}

// At follows a path of keys, and returns nil if any is missing.
func (n *Node) At(keys ...string) *Node {
	for _, key := range keys {
		n = n.Get(key)
	}
	return n
}

// Items returns the items of a sequence, or nil if n is nil or not a sequence.
func (n *Node) Items() []*Node {
	if n == nil || n.Kind != Sequence {
		return nil
	}
	return n.Children
}

// Entries returns the values of a mapping, or nil if n is nil or not a mapping.
func (n *Node) Entries() []*Node {
	if n == nil || n.Kind != Mapping {
		return nil
	}
	return n.Children
}

// Text returns the value of a string, or "" if n is nil or not a string.
func (n *Node) Text() string {
	if n == nil || n.Kind != String {
		return ""
	}
	return n.Value
}

// IsTrue reports whether n is the boolean true.
func (n *Node) IsTrue() bool { return n != nil && n.Kind == Bool && n.Value == "true" }

// IsFalse reports whether n is the boolean false.
func (n *Node) IsFalse() bool { return n != nil && n.Kind == Bool && n.Value == "false" }

// Int returns the value of an integer. ok is false for any other node.
func (n *Node) Int() (value int64, ok bool) {
	if n == nil || n.Kind != Number {
		return 0, false
	}
	value, err := strconv.ParseInt(n.Value, 10, 64)
	return value, err == nil
}

// Index returns the position of n among its siblings, or -1 for a root.
func (n *Node) Index() int {
	if n.parent != nil {
		for i, child := range n.parent.Children {
			if child == n {
				return i
			}
		}
	}
	return -1
}

// Equal reports whether two trees have the same values, ignoring the order of mapping keys. Two nil
// trees are equal.
func Equal(a, b *Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	if a.Kind != b.Kind || a.Value != b.Value || len(a.Children) != len(b.Children) {
		return false
	}
	others := keySet{mapping: b}
	for i, child := range a.Children {
		other := b.Children[i]
		if a.Kind == Mapping && other.Key != child.Key {
			other = others.find(child.Key)
		}
		if !Equal(child, other) {
			return false
		}
	}
	return true
}

// Copy returns a deep copy that keeps the source positions.
func (n *Node) Copy() *Node {
	slab := slabOf(n.count())
	return n.copyTo(&slab, nil)
}

func (n *Node) count() int {
	count := 1
	for _, child := range n.Children {
		count += child.count()
	}
	return count
}

func (n *Node) copyTo(slab *slab, parent *Node) *Node {
	copied := slab.node()
	*copied = *n
	copied.parent, copied.Children = parent, n.Children[:0:0]
	if len(n.Children) > 0 {
		copied.Children = slab.list(len(n.Children))
	}
	for _, child := range n.Children {
		copied.Children = append(copied.Children, child.copyTo(slab, copied))
	}
	return copied
}

// Clone returns a deep copy without source positions.
func (n *Node) Clone() *Node {
	clone := &Node{Kind: n.Kind, Key: n.Key, Value: n.Value}
	if n.Children != nil {
		clone.Children = make([]*Node, len(n.Children))
		for i, child := range n.Children {
			clone.Children[i] = child.Clone()
		}
	}
	return adopt(clone)
}

// IsBelow reports whether the node is root or one of its descendants.
func (n *Node) IsBelow(root *Node) bool {
	for n != nil && n != root {
		n = n.Parent()
	}
	return n != nil
}
