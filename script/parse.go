package script

import (
	"strings"

	"k8s.io/utils/lru"
	"mvdan.cc/sh/v3/syntax"
)

// maxScript limits the size of parsed scripts, in bytes, which bounds the parser's recursion on
// hostile input. Scripts in charts have up to 6,000.
const maxScript = 32 << 10

// maxBrackets limits the opening brackets in a script, because parse time is quadratic in their
// nesting. Scripts in charts have about a hundred.
const maxBrackets = 1000

// readScript interprets a script, and returns false if it cannot be parsed.
func (r *Reader) readScript(text *Source, at callContext) bool {
	if r.depth == maxShells {
		return false
	}
	r.depth++
	defer func() { r.depth-- }()
	file := r.parse(text.Text)
	if file == nil {
		return false
	}
	at.environment = at.environment.child()
	at.source = text
	s := &script{reader: r, at: at, source: text, owned: true, in: unknownInput}
	s.statements(file.Stmts)
	s.unusedFunctions()
	return true
}

// maxCachedScript is the size of the largest script that is cached across containers, in bytes. A
// chart runs the same scripts in every pod, and a parsed script takes up to a hundred times its
// size.
const maxCachedScript = 4 << 10

// scriptCache holds recently parsed scripts, which must not be modified.
var scriptCache = lru.New(16)

// parse parses a script, at most once per container. It returns nil if the text is not a valid
// script.
func (r *Reader) parse(text string) *syntax.File {
	if len(text) > maxScript || strings.Count(text, "(")+strings.Count(text, "{") > maxBrackets {
		return nil
	}
	if parsed, ok := r.parsed[text]; ok {
		return parsed
	}
	if known, ok := scriptCache.Get(text); ok {
		parsed, _ := known.(*syntax.File)
		return parsed
	}
	parsed, err := syntax.NewParser(syntax.Variant(syntax.LangBash)).Parse(strings.NewReader(text), "")
	if err != nil {
		parsed = nil
	}
	if len(text) <= maxCachedScript {
		scriptCache.Add(strings.Clone(text), parsed)
		return parsed
	}
	if r.parsed == nil {
		r.parsed = map[string]*syntax.File{}
	}
	r.parsed[text] = parsed
	return parsed
}
