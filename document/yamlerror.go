package document

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

const (
	errTooDeep   = "nested too deeply"
	errTab       = "tabs are not allowed for indentation: use spaces"
	errAliases   = "the aliases in this document expand to too many values"
	errDirective = "kubectl does not support %YAML directives: remove the line"
	errTemplate  = "this looks like an unrendered template: render it first, for example with helm template"
)

// errTooMany returns the message for an oversized document, with advice for cluster dumps.
func errTooMany(limit int) string {
	return fmt.Sprintf("more than %d values in one document: split it, or export less at a time, for example with kubectl get -n NAMESPACE", limit)
}

// explanations replaces the YAML library's grammar-oriented messages with actionable ones. The
// first entry whose library text occurs in the message wins.
var explanations = []struct{ library, ours string }{
	{"mapping values are not allowed", `unexpected ": ": quote the value, or check the indentation`},
	{"block sequence entries are not allowed", "unexpected list item: start the list on its own line"},
	{"did not find expected key", "expected a key: check the indentation and quotes on this line and the lines above"},
	{"did not find expected '-' indicator", `expected a list item ("- "): check the indentation`},
	{"did not find expected ',' or ']'", `expected "," or "]"`},
	{"did not find expected ',' or '}'", `expected "," or "}"`},
	{"did not find expected node content", "expected a value"},
	{"did not find expected <document start>", "unexpected content after the document's value"},
	{"could not find expected ':'", `expected ":" after the key`},
	{"found unknown escape character", `unknown escape sequence in double quotes: write \\ for a backslash, or use single quotes`},
	{"found a tab character", errTab},
	{"excessive aliasing", errAliases},
	{"exceeded max depth", errTooDeep},
	{"control characters are not allowed", "control characters are not allowed"},
	{"found unexpected document indicator", "the quotes are not closed before the end of the document"},
	{"incompatible YAML document", errDirective},
	{"found unknown directive name", "a line cannot begin with %: put the text in quotes"},
}

// translate converts a library error to a SyntaxError with a readable message.
func (r *yamlReader) translate(err error) error {
	failure, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return r.fail(r.base, err.Error())
	}
	if failure.Mark.Line == 0 {
		// The error is from decoding the input, so it has only a byte index.
		return r.fail(r.fileOffset(failure.Mark.Index), r.explain(failure, r.base))
	}
	if start := skipSpace(r.data, r.base); bytes.HasPrefix(r.data[start:], []byte("%YAML ")) {
		return r.fail(start, errDirective)
	}
	place := newCursor(r.data, r.base)
	offset := place.find(failure.Mark.Line, failure.Mark.Column)
	context := offset
	if failure.ContextMark.Line > 0 {
		context = place.find(failure.ContextMark.Line, failure.ContextMark.Column)
	}
	if braces := r.template(context, offset); braces >= 0 {
		return r.fail(braces, errTemplate)
	}
	if odd, message := r.invisible(context, offset); odd >= 0 {
		return r.fail(odd, message)
	}
	if strings.Contains(failure.ContextMsg, "quoted scalar") && strings.Contains(failure.Message, "unexpected") {
		return r.fail(context, "unterminated quoted string")
	}
	return r.fail(offset, r.explain(failure, offset))
}

// fileOffset converts an offset in the library's input, where each invalid byte became a three-byte
// U+FFFD, to an offset in the file.
func (r *yamlReader) fileOffset(index int) int {
	offset := r.base
	for index > 0 && offset < len(r.data) {
		c, size := utf8.DecodeRune(r.data[offset:])
		offset += size
		index -= utf8.RuneLen(c)
	}
	return offset
}

func (r *yamlReader) explain(failure *yaml.LoadError, offset int) string {
	if offset < len(r.data) && strings.Contains(failure.Message, "cannot start any token") {
		if r.data[offset] == '\t' {
			return errTab
		}
		return "a value cannot begin with " + string(r.data[offset]) + ": put it in quotes"
	}
	if name, ok := strings.CutPrefix(failure.Message, "unknown anchor '"); ok {
		name = strings.TrimSuffix(name, "' referenced")
		return "the alias *" + name + " has no anchor &" + name + " above it in this document"
	}
	return explain(failure.Message)
}

func explain(message string) string {
	for _, e := range explanations {
		if strings.Contains(message, e.library) {
			return e.ours
		}
	}
	return strings.TrimPrefix(message, "yaml: ")
}

// template returns the offset of an unrendered template's "{{", or -1. It looks at the start of
// lines and values in data[start:end] and the line above, and anywhere on the line of end.
func (r *yamlReader) template(start, end int) int {
	above := max(r.lineStart(start)-1, r.base)
	for offset := r.lineStart(above); offset <= end && offset < len(r.data); {
		next := lineEnd(r.data, offset)
		before, _, found := bytes.Cut(r.data[offset:next], []byte("{{"))
		text := bytes.TrimSpace(before)
		if found && (len(text) == 0 || strings.IndexByte(":-,[", text[len(text)-1]) >= 0 || next >= end) {
			return offset + len(before)
		}
		offset = next + 1
	}
	return -1
}

// invisibles look like a space or like nothing, but are content to YAML.
var invisibles = []struct{ character, message string }{
	{byteOrderMark, "invisible byte order mark inside a document: remove it, or start a new document with ---"},
	{"\u00a0", "no-break space (U+00A0) instead of a regular space: replace or remove it"},
	{"\u200b", "invisible zero-width space (U+200B): remove it"},
}

// invisible finds one of the invisibles where whitespace is expected, in the lines of
// data[start:end] or the line above. It returns -1 if there is none.
func (r *yamlReader) invisible(start, end int) (offset int, message string) {
	above := max(r.lineStart(start)-1, r.base)
	for offset := r.lineStart(above); offset <= end && offset < len(r.data); offset = lineEnd(r.data, offset) + 1 {
		line := r.data[offset:lineEnd(r.data, offset)]
		for _, odd := range invisibles {
			before, _, found := bytes.Cut(line, []byte(odd.character))
			text := bytes.TrimSpace(before)
			if found && (odd.character == byteOrderMark || len(text) == 0 || strings.IndexByte(":-", text[len(text)-1]) >= 0) {
				return offset + len(before), odd.message
			}
		}
	}
	return -1, ""
}

func (r *yamlReader) lineStart(offset int) int {
	return max(bytes.LastIndexByte(r.data[:min(offset, len(r.data))], '\n')+1, r.base)
}

func lineOf(file *File, offset int) string { return strconv.Itoa(file.Position(offset).Line) }
