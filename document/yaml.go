package document

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v4"

	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// limits bounds the nesting depth during parsing. yamlReader limits aliases.
var limits = yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthValue(MaxDepth)))

// longKey is safely below the 1024 characters at which kubectl's library stops recognizing a key.
const longKey = 1000

// byteOrderMark may precede a document, and is not part of it.
const byteOrderMark = input.Mark

// readYAML parses the YAML document in file.Data[start:end]. It returns nil for an empty or null
// document, which kubectl ignores too.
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

// readYAMLValue parses one value. Duplicate keys are appended to repeated, or are errors if it is
// nil.
func readYAMLValue(file *File, start, end int, repeated *[]error) (*Node, error) {
	base := start
	if bytes.HasPrefix(file.Data[base:end], []byte(byteOrderMark)) {
		base += len(byteOrderMark)
		if bytes.HasPrefix(file.Data[base:end], []byte(byteOrderMark)) {
			return nil, &SyntaxError{file.Position(base), "duplicate byte order mark, which editors do not show: remove it"}
		}
	}
	text := file.Data[base:end]
	if skipSpace(text, 0) == len(text) && !newCursor(text, 0).oldBreaks { // those end a comment too
		return nil, nil
	}
	if bytes.Count(text, []byte(","))+bytes.Count(text, []byte("\n")) > MaxNodes {
		// Each value needs a comma or a newline, so the document may exceed MaxNodes.
		return readList(file, base, end, repeated)
	}
	r := &yamlReader{
		file: file, data: file.Data[:end], base: base, place: newCursor(file.Data[:end], base),
		ambiguousAt: -1, repeated: repeated,
	}
	r.findAmbiguities(text)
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
	if r.ambiguousAt >= 0 {
		return root, r.compareWithKubectl(root, toValidUTF8(withFinalNewline(text)))
	}
	return root, nil
}

// withFinalNewline terminates the last line as kubectl does, so that a block scalar at the end of a
// file keeps its final line break.
func withFinalNewline(text []byte) []byte {
	if text[len(text)-1] == '\n' {
		return text
	}
	return append(bytes.Clone(text), '\n')
}

// load parses the first document in text and returns its root, or nil if it is empty. The
// loader is positioned after that document.
func (r *yamlReader) load(text []byte) (*yaml.Node, *yaml.Loader, error) {
	loader, err := yaml.NewLoader(bytes.NewReader(toValidUTF8(withFinalNewline(text))), limits)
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

// countValues returns the number of Nodes needed for a library tree, not counting alias expansions.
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

// load recovers from panics in the YAML library.
func load(loader *yaml.Loader, document *yaml.Node) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the YAML parser failed on this document: %v", p)
		}
	}()
	return loader.Load(document)
}

// checkEnd reports content after the end of the document, which kubectl would silently ignore.
func (r *yamlReader) checkEnd(loader *yaml.Loader) error {
	var document yaml.Node
	switch err := load(loader, &document); {
	case errors.Is(err, io.EOF):
		return nil
	case err != nil:
		return r.translate(err)
	}
	if r.place = newCursor(r.data, r.base); r.place.oldBreaks {
		return r.fail(r.base, "kubectl reads only the first document, because the lines end with a lone carriage return: convert the line endings")
	}
	return r.fail(r.place.find(document.Line, document.Column),
		`kubectl ignores everything after a "..." line: start a new document with ---`)
}
