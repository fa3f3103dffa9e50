package document

import (
	"errors"
	"fmt"
)

// ReadText parses a YAML or JSON object that is embedded in a string, such as an annotation. It
// returns nil if the text is empty. Error positions are relative to the text.
func ReadText(text string) (*Node, error) {
	file := NewFile("", []byte(text))
	file.fragment = true
	var only *Document
	for doc, err := range Read(file) {
		if syntax, ok := errors.AsType[*SyntaxError](err); ok {
			return nil, fmt.Errorf("line %d, column %d: %s", syntax.Position.Line, syntax.Position.Column, syntax.Message)
		}
		if err != nil {
			return nil, err
		}
		if only != nil {
			return nil, errors.New("expected one YAML document, found several")
		}
		only = doc
	}
	if only == nil {
		return nil, nil
	}
	return only.Root, nil
}

// EditText edits a YAML or JSON object that is embedded in a string, such as an annotation.
// Unchanged keys keep their bytes, order and comments. It returns an error if the text is not
// exactly one object, or if the edit cannot be spliced in.
func EditText(text string, edit func(root *Node, e *Editor)) (string, error) {
	file := NewFile("", []byte(text))
	file.fragment = true
	var only *Document
	for doc, err := range Read(file) {
		if err != nil {
			return "", err
		}
		if only != nil {
			return "", &SyntaxError{file.Position(doc.Start), "expected one YAML document, found several"}
		}
		only = doc
	}
	if only == nil {
		return "", errors.New("the text contains no object")
	}
	edit(only.Root, NewEditor(only.Root))
	edited, err := Splice(only)
	if err != nil {
		return "", err
	}
	return text[:only.Start] + string(edited) + text[only.End:], nil
}
