package document

import (
	"bytes"

	"go.yaml.in/yaml/v4"
)

// yamlReader converts the YAML library's nodes to Nodes.
type yamlReader struct {
	file *File
	// data ends at the end of the document, and base is the document's start.
	data []byte
	base int

	place   cursor
	scalars resolver
	slab    slab
	nodes   int
	aliased int
	// anchors maps anchored nodes to their trees. An entry is nil while its tree is being built.
	anchors map[*yaml.Node]*Node
	// ambiguousAt is the first offset that kubectl may parse differently, or -1.
	ambiguousAt int
	// repeated collects duplicate keys, for which kubectl uses the last value. If it is nil, they
	// are errors.
	repeated *[]error
}

func (r *yamlReader) fail(offset int, message string) error {
	return &SyntaxError{r.file.Position(offset), message}
}

// count enforces MaxNodes and MaxDepth.
func (r *yamlReader) count(offset, depth int) error {
	if r.nodes++; r.nodes > MaxNodes {
		return r.fail(offset, errTooMany(MaxNodes))
	}
	if depth > MaxDepth {
		return r.fail(offset, errTooDeep)
	}
	return nil
}

func (r *yamlReader) value(y *yaml.Node, parent *Node, depth int) (*Node, error) {
	start := r.place.find(y.Line, y.Column)
	if err := r.count(start, depth); err != nil {
		return nil, err
	}
	if y.Kind == yaml.AliasNode {
		return r.alias(y, parent, start, depth)
	}
	if y.Anchor != "" {
		if r.anchors == nil {
			r.anchors = map[*yaml.Node]*Node{}
		}
		r.anchors[y] = nil
	}
	explicitTag := y.Style&yaml.TaggedStyle != 0 || y.Tag == "!"
	if y.Anchor != "" || explicitTag {
		if explicitTag || !r.isPlainAnchor(start, y) {
			r.markAmbiguous(start)
		}
		start = r.skipProperties(start, y)
	}
	n := r.slab.node()
	n.parent = parent
	n.Source = Source{Key: -1, Start: start, Written: true, Flow: y.Style&yaml.FlowStyle != 0}
	var err error
	switch y.Kind {
	case yaml.MappingNode:
		n.Kind = Mapping
		err = r.mapping(n, y, depth)
	case yaml.SequenceNode:
		n.Kind = Sequence
		err = r.sequence(n, y, depth)
	default:
		switch {
		case explicitTag:
			n.Kind, n.Value, err = r.scalars.tagged(y.Tag, y.Value)
		case y.Style == 0:
			n.Kind, n.Value, err = r.scalars.plain(y.Value)
		default:
			n.Kind, n.Value = String, y.Value
		}
		if err != nil {
			err = r.fail(start, err.Error())
		}
		r.scalarExtent(n, y)
	}
	n.Source.after = n.Source.End
	if n.Source.Flow && err == nil && (parent == nil || !parent.Source.Flow) {
		r.findAmbiguousFlow(n.Source.Start, n.Source.End)
	}
	if y.Anchor != "" {
		r.anchors[y] = n
	}
	return n, err
}

func (r *yamlReader) sequence(n *Node, y *yaml.Node, depth int) error {
	n.Children = r.slab.list(len(y.Content))
	after := n.Source.Start + 1
	for _, item := range y.Content {
		child, err := r.value(item, n, depth+1)
		if err != nil {
			return err
		}
		n.Children = append(n.Children, child)
		after = child.Source.after
	}
	r.containerExtent(n, after, '[', ']')
	return nil
}

func (r *yamlReader) mapping(n *Node, y *yaml.Node, depth int) error {
	n.Children = r.slab.list(len(y.Content) / 2)
	keys := keySet{mapping: n}
	after := n.Source.Start + 1
	for i := 0; i+1 < len(y.Content); i += 2 {
		keyStart := r.place.find(y.Content[i].Line, y.Content[i].Column)
		if i == 0 && !n.Source.Flow && (y.Anchor != "" || y.Style&yaml.TaggedStyle != 0) {
			n.Source.Start = keyStart
		}
		if isMerge(y.Content[i]) {
			merged, err := r.merge(n, &keys, y.Content[i+1], depth)
			if err != nil {
				return err
			}
			after = merged
			continue
		}
		key, err := r.key(y.Content[i], keyStart, depth)
		if err != nil {
			return err
		}
		if known := keys.find(key); known != nil {
			if !known.Source.merged { // overriding a merged key is not an error
				err := r.fail(keyStart, "duplicate key "+key+", first defined on line "+
					lineOf(r.file, known.Source.Key))
				if r.repeated == nil {
					return err
				}
				*r.repeated = append(*r.repeated, err)
			}
			keys.remove(key)
		}
		child, err := r.value(y.Content[i+1], n, depth+1)
		if err != nil {
			return err
		}
		child.Key, child.Source.Key = key, keyStart
		keys.add(child)
		after = child.Source.after
	}
	keys.close()
	r.containerExtent(n, after, '{', '}')
	return nil
}

// isLongKey reports whether kubectl's library may fail to recognize a key. It requires keys to be
// on one line, and limits their source length.
func (r *yamlReader) isLongKey(start int, y *yaml.Node) bool {
	var end int
	switch {
	case y.Style&yaml.DoubleQuotedStyle != 0:
		end = quotedEnd(r.data, start, y.Value, '"')
	case y.Style&yaml.SingleQuotedStyle != 0:
		end = quotedEnd(r.data, start, y.Value, '\'')
	case y.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		return true
	default:
		end = plainEnd(r.data, start, y.Value)
	}
	return end-start >= longKey || bytes.IndexByte(r.data[start:end], '\n') >= 0
}

// key returns the string that kubectl converts a key to.
func (r *yamlReader) key(y *yaml.Node, start, depth int) (string, error) {
	switch {
	case y.Kind == yaml.AliasNode:
		r.markAmbiguous(start)
		y = y.Alias
	case y.Anchor != "":
		r.markAmbiguous(start)
		if _, err := r.value(y, nil, depth+1); err != nil {
			return "", err
		}
	case y.Kind == yaml.ScalarNode && r.isLongKey(start, y):
		r.markAmbiguous(start)
	}
	if y.Kind != yaml.ScalarNode {
		if braces := r.template(start, start); braces >= 0 {
			return "", r.fail(braces, errTemplate)
		}
		return "", r.fail(start, "a key must be a string, not a list or a mapping")
	}
	explicitTag := y.Style&yaml.TaggedStyle != 0 || y.Tag == "!"
	if !explicitTag && y.Style != 0 {
		return y.Value, nil
	}
	tag := ""
	if explicitTag {
		tag = y.Tag
	}
	key, err := r.scalars.key(tag, y.Value)
	if err != nil {
		return "", r.fail(start, err.Error())
	}
	return key, nil
}
