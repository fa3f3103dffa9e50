package document

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"sigs.k8s.io/yaml"
)

// Sluice's YAML library, which provides positions, and kubectl's agree on ordinary input but differ
// in corner cases. Documents that may hit such a case are parsed with both and compared. They are
// rare, so the cost is small.

// findAmbiguities records the first place in text where the libraries may disagree.
func (r *yamlReader) findAmbiguities(text []byte) {
	for _, doubtful := range []string{`\/`, byteOrderMark, "\x7f", "\u2028", "\u2029"} {
		if i := bytes.Index(text, []byte(doubtful)); i >= 0 {
			r.markAmbiguous(r.base + i)
		}
	}
	for line := 0; line < len(text); line = lineEnd(text, line) + 1 {
		if bytes.HasPrefix(text[line:], []byte("...")) {
			r.markAmbiguous(r.base + line)
		}
	}
	for offset := 0; offset+1 < len(text); offset++ {
		i := bytes.IndexByte(text[offset:], 0xc2)
		if i < 0 {
			break
		}
		offset += i
		if c, _ := utf8.DecodeRune(text[offset:]); c < 0xa0 { // a control character
			r.markAmbiguous(r.base + offset)
		}
	}
	if bytes.IndexByte(text, '\t') >= 0 || bytes.IndexByte(text, '\r') >= 0 {
		r.findAmbiguousWhitespace(text)
	}
}

// findAmbiguousWhitespace looks for tabs in indentation and for bare \r line breaks.
func (r *yamlReader) findAmbiguousWhitespace(text []byte) {
	indentation := true
	for i, c := range text {
		switch {
		case c == '\n':
			indentation = true
		case c == '\t' && indentation, c == '\r' && i+1 < len(text) && text[i+1] != '\n':
			r.markAmbiguous(r.base + i)
			return
		case strings.IndexByte(" -?:\t\r", c) < 0:
			indentation = false
		}
	}
}

// findAmbiguousFlow checks a flow collection, in which YAML 1.2 changed the meaning of ? and :.
func (r *yamlReader) findAmbiguousFlow(start, end int) {
	text := r.data[start:end]
	for i, c := range text {
		switch {
		case c == '?' || c == '!':
			r.markAmbiguous(start + i)
		case c != ':' || i == 0 || i+1 == len(text):
		case strings.IndexByte(",]}", text[i+1]) >= 0,
			text[i-1] != '"' && (strings.IndexByte("[{:", text[i+1]) >= 0 || strings.IndexByte(",[{ \t\n", text[i-1]) >= 0):
			r.markAmbiguous(start + i)
		}
	}
}

func (r *yamlReader) markAmbiguous(offset int) {
	if r.ambiguousAt < 0 || offset < r.ambiguousAt {
		r.ambiguousAt = offset
	}
}

// compareWithKubectl parses text with kubectl's library, and returns an error if the result differs
// from root.
func (r *yamlReader) compareWithKubectl(root *Node, text []byte) error {
	answer, err := yaml.YAMLToJSON(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")))
	switch {
	case err != nil && r.data[r.ambiguousAt] == '\t':
		return r.fail(r.ambiguousAt, errTab)
	case err != nil:
		return r.fail(r.ambiguousAt, "kubectl cannot parse this document, probably because of this: "+explain(err.Error()))
	}
	theirs, err := ParseJSON(answer)
	if err != nil {
		return r.fail(r.ambiguousAt, "kubectl cannot parse this document: "+err.Error())
	}
	if Equal(root, theirs) {
		return nil
	}
	ours, theirs := difference(root, theirs)
	if theirs == nil {
		return r.fail(ours.Source.Key, "kubectl parses this key differently: put it in quotes")
	}
	return r.fail(ours.Source.Start, "kubectl parses this as "+abbreviate(string(theirs.AppendJSON(nil)))+": put it in quotes")
}

// abbreviate truncates text so that a message fits on one line.
func abbreviate(text string) string {
	const limit = 60
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "…"
	}
	return text
}
