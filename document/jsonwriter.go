package document

import "github.com/go-json-experiment/json/jsontext"

// AppendJSON appends the tree as compact JSON.
func (n *Node) AppendJSON(dst []byte) []byte {
	switch n.Kind {
	case String:
		return appendQuoted(dst, n.Value)
	case Number, Bool:
		return append(dst, n.Value...)
	case Mapping:
		dst = append(dst, '{')
		for i, child := range n.Children {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendQuoted(dst, child.Key), ':')
			dst = child.AppendJSON(dst)
		}
		return append(dst, '}')
	case Sequence:
		dst = append(dst, '[')
		for i, child := range n.Children {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = child.AppendJSON(dst)
		}
		return append(dst, ']')
	default:
		return append(dst, "null"...)
	}
}

// appendQuoted appends a JSON string. Like encoding/json, it replaces invalid UTF-8 with U+FFFD.
func appendQuoted(dst []byte, text string) []byte {
	dst, _ = jsontext.AppendQuote(dst, text)
	return dst
}

// MarshalJSON implements json.Marshaler.
func (n *Node) MarshalJSON() ([]byte, error) { return n.AppendJSON(nil), nil }
