package document

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync"
	"weak"
)

// Packed is a compact encoding of an unmodified document. It takes a few bytes per value, where a
// tree takes 130. It is safe for concurrent use.
type Packed struct {
	// document is the Document without its tree. It refers to its File only for JSON and List
	// items, so that keeping one document does not keep the whole file in memory.
	document Document
	// name is the file name, text is the document's own text, and before is the number of lines
	// that precede it.
	name   string
	origin *Origin
	before int
	text   []byte
	nodes  []byte
	// values is the number of nodes.
	values int

	mutex sync.Mutex
	tree  weak.Pointer[Document]
}

// Pack returns the packed form of the document, which must not have been modified.
func (d *Document) Pack() *Packed {
	if d.packed == nil {
		p := packer{data: d.File.Data, start: d.Start, end: d.End, at: d.Start}
		p.node(d.Root)
		packed := &Packed{document: *d, values: p.values}
		packed.document.Root, packed.document.original, packed.document.repeats = nil, nil, nil
		if d.json || d.within != nil {
			packed.nodes = bytes.Clone(p.nodes)
		} else {
			packed.detachFromFile(p.nodes)
		}
		d.packed = packed
	}
	return d.packed
}

// detachFromFile copies the document's text, starting at the beginning of its first line.
func (p *Packed) detachFromFile(nodes []byte) {
	doc := &p.document
	from := bytes.LastIndexByte(doc.File.Data[:doc.Start], '\n') + 1
	own := slices.Concat(doc.File.Data[from:doc.End], nodes)
	p.name, p.origin, p.before = doc.File.Name, doc.File.origin, doc.File.position(from).Line-1
	p.text, p.nodes = own[:doc.End-from], own[doc.End-from:]
	doc.File, doc.Start, doc.End = nil, doc.Start-from, doc.End-from
}

// Document returns the document with a shared tree, which must not be modified.
func (p *Packed) Document() *Document {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if known := p.tree.Value(); known != nil {
		return known
	}
	doc := p.Copy()
	doc.original = doc.Root
	p.tree = weak.Make(doc)
	return doc
}

// Copy returns the document with a new tree.
func (p *Packed) Copy() *Document {
	file := p.document.File
	if file == nil {
		file = &File{Name: p.name, Data: p.text, before: p.before, origin: p.origin}
	}
	return p.in(file, p.document.Start)
}

// in returns the document with a new tree, positioned at offset start in file.
func (p *Packed) in(file *File, start int) *Document {
	doc := p.document
	doc.File, doc.Start, doc.End = file, start, start+doc.End-doc.Start
	u := unpacker{text: string(file.Data[start:doc.End]), start: start, at: start, nodes: p.nodes, slab: slabOf(p.values)}
	doc.Root, doc.packed, doc.repeats = u.node(nil), p, &repeats{}
	return &doc
}

// Flags in the first byte of a packed node, along with its kind.
const (
	packedKinds   = 1<<3 - 1
	packedWritten = 1 << (iota + 2)
	packedShared
	packedFlow
	packedMerged
	packedKeyed
)

// form is how a string is packed.
type form byte

const (
	// formNone is an empty string. formPlain appears verbatim in the file.
	formNone form = iota
	formPlain
	// formQuoted appears verbatim after an opening quote.
	formQuoted
	// formOther is stored in the packed data itself.
	formOther
)

// packer encodes nodes in source order. Offsets are delta-encoded, which keeps them short.
type packer struct {
	data       []byte
	start, end int
	at         int
	nodes      []byte
	values     int
}

func (p *packer) number(n int) { p.nodes = binary.AppendVarint(p.nodes, int64(n)) }

func (p *packer) place(offset int) {
	p.number(offset - p.at)
	p.at = offset
}

func (p *packer) node(n *Node) {
	p.values++
	source, first := &n.Source, byte(n.Kind)
	if source.Written {
		first |= packedWritten
	}
	if source.Shared {
		first |= packedShared
	}
	if source.Flow {
		first |= packedFlow
	}
	if source.merged {
		first |= packedMerged
	}
	if source.Key >= 0 {
		first |= packedKeyed
	}
	key, value := p.form(n.Key, source.Key), formNone
	if n.Value != "" {
		value = p.form(n.Value, source.Start)
	}
	p.nodes = append(p.nodes, first, byte(key)<<2|byte(value))
	if source.Key >= 0 {
		p.place(source.Key)
	}
	p.text(key, n.Key)
	p.place(source.Start)
	p.text(value, n.Value)
	p.place(source.End)
	p.number(source.after - source.End)
	if n.Kind == Mapping || n.Kind == Sequence {
		p.number(len(n.Children))
		p.at = source.Start
		for _, child := range n.Children {
			p.node(child)
		}
	}
}

// form returns the most compact form for a string at a source offset.
func (p *packer) form(text string, at int) form {
	is := func(at int) bool {
		return p.start <= at && at+len(text) <= p.end && string(p.data[at:at+len(text)]) == text
	}
	switch {
	case text == "":
		return formNone
	case is(at):
		return formPlain
	case at >= 0 && is(at+1):
		return formQuoted
	default:
		return formOther
	}
}

func (p *packer) text(as form, text string) {
	if as != formNone {
		p.number(len(text))
	}
	if as == formOther {
		p.nodes = append(p.nodes, text...)
	}
}

// unpacker decodes the output of a packer.
type unpacker struct {
	text  string
	start int
	at    int
	nodes []byte
	slab  slab
}

func (u *unpacker) number() int {
	n, size := binary.Varint(u.nodes)
	u.nodes = u.nodes[size:]
	return int(n)
}

func (u *unpacker) place() int {
	u.at += u.number()
	return u.at
}

func (u *unpacker) node(parent *Node) *Node {
	first, forms := u.nodes[0], u.nodes[1]
	u.nodes = u.nodes[2:]
	n := u.slab.node()
	n.parent, n.Kind = parent, Kind(first&packedKinds)
	source := &n.Source
	source.Written, source.Shared = first&packedWritten != 0, first&packedShared != 0
	source.Flow, source.merged = first&packedFlow != 0, first&packedMerged != 0
	if source.Key = -1; first&packedKeyed != 0 {
		source.Key = u.place()
	}
	n.Key = u.read(form(forms>>2), source.Key)
	source.Start = u.place()
	n.Value = u.read(form(forms&3), source.Start)
	source.End = u.place()
	source.after = source.End + u.number()
	if n.Kind == Mapping || n.Kind == Sequence {
		count := u.number()
		n.Children = u.slab.list(count)
		u.at = source.Start
		for range count {
			n.Children = append(n.Children, u.node(n))
		}
	}
	return n
}

func (u *unpacker) read(as form, at int) string {
	if as == formNone {
		return ""
	}
	size := u.number()
	switch as {
	case formPlain:
		return u.text[at-u.start:][:size]
	case formQuoted:
		return u.text[at-u.start+1:][:size]
	default:
		text := string(u.nodes[:size])
		u.nodes = u.nodes[size:]
		return text
	}
}
