package document

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
)

// limits bounds the nesting while YAML is parsed; aliases are counted by yamlReader.
var limits = yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthValue(MaxDepth)))

// longKey is safely below 1024 characters, where kubectl's library sees no key any more.
const longKey = 1000

// byteOrderMark may stand in front of a document; it is no part of it.
const byteOrderMark = "\ufeff"

// readYAML reads the YAML document in file.Data[start:end]. It returns nil for one
// without content, as kubectl does for null.
func readYAML(file *File, start, end int) (*Document, error) {
	repeated := &[]error{}
	if file.fragment {
		repeated = nil
	}
	root, err := readYAMLValue(file, start, end, repeated)
	if err != nil || root == nil || root.Kind == Null {
		return nil, err
	}
	doc, err := newDocument(file, root, start, end)
	if doc != nil && repeated != nil {
		doc.Repeated = *repeated
	}
	return doc, err
}

// readYAMLValue reads a value. repeated takes the keys that stand twice in a mapping; nil makes
// them errors.
func readYAMLValue(file *File, start, end int, repeated *[]error) (*Node, error) {
	base := start
	if bytes.HasPrefix(file.Data[base:end], []byte(byteOrderMark)) {
		base += len(byteOrderMark)
		if bytes.HasPrefix(file.Data[base:end], []byte(byteOrderMark)) {
			return nil, &SyntaxError{file.Position(base), "a second byte order mark, which no editor shows: remove it"}
		}
	}
	text := file.Data[base:end]
	if skipSpace(text, 0) == len(text) {
		return nil, nil
	}
	if bytes.Count(text, []byte(","))+bytes.Count(text, []byte("\n")) > MaxNodes {
		// Every value takes one of them.
		return readList(file, base, end, repeated)
	}
	r := &yamlReader{
		file: file, data: file.Data[:end], base: base, place: newCursor(file.Data[:end], base),
		doubtful: -1, repeated: repeated,
	}
	r.noteDoubts(text)
	document, loader, err := r.load(text)
	if err != nil || document == nil {
		return nil, err
	}
	r.slab = slabOf(countValues(document))
	root, err := r.value(document, nil, 0)
	if err == nil {
		err = r.checkEnd(loader)
	}
	if err != nil {
		return nil, err
	}
	if r.doubtful >= 0 {
		return root, r.agree(root, readable(ended(text)))
	}
	return root, nil
}

// ended ends the last line, as kubectl does: a block scalar at the end of a file keeps its last line break.
func ended(text []byte) []byte {
	if text[len(text)-1] == '\n' {
		return text
	}
	return append(bytes.Clone(text), '\n')
}

// load parses the first document in text and returns its root, or nil if it is empty. The
// loader is positioned after that document.
func (r *yamlReader) load(text []byte) (*yaml.Node, *yaml.Loader, error) {
	loader, err := yaml.NewLoader(bytes.NewReader(readable(ended(text))), limits)
	if err != nil {
		return nil, nil, err
	}
	var document yaml.Node
	switch err := load(loader, &document); {
	case errors.Is(err, io.EOF):
		return nil, nil, nil
	case err != nil:
		return nil, nil, r.translate(err)
	case len(document.Content) != 1:
		return nil, nil, nil
	}
	return document.Content[0], loader, nil
}

// countValues counts the nodes that a tree of the library's becomes, without those of aliases.
func countValues(y *yaml.Node) int {
	count, step := 1, 1
	if y.Kind == yaml.MappingNode {
		step = 2
	}
	for i := step - 1; i < len(y.Content); i += step {
		count += countValues(y.Content[i])
	}
	return count
}

// load guards against input that makes the library panic.
func load(loader *yaml.Loader, document *yaml.Node) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the YAML library fails on this document: %v", p)
		}
	}()
	return loader.Load(document)
}

// checkEnd reports what follows the document: kubectl would take no notice of it.
func (r *yamlReader) checkEnd(loader *yaml.Loader) error {
	var document yaml.Node
	switch err := load(loader, &document); {
	case errors.Is(err, io.EOF):
		return nil
	case err != nil:
		return r.translate(err)
	}
	r.place = newCursor(r.data, r.base)
	return r.fail(r.place.find(document.Line, document.Column),
		`kubectl does not read what follows a line of "...": begin a new document with ---`)
}
