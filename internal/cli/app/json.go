package app

import (
	"bytes"
	"encoding/json"
	"io"
)

// Array streams a JSON array one item at a time, between Opening and Closing.
type Array struct {
	To               io.Writer
	Opening, Closing string
	items            int
}

// Add writes one item.
func (a *Array) Add(item any) error {
	var out bytes.Buffer
	if a.items++; a.items == 1 {
		out.WriteString(a.Opening)
	} else {
		out.WriteByte(',')
	}
	out.WriteByte('\n')
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(item); err != nil {
		return err
	}
	out.Truncate(out.Len() - 1)
	_, err := out.WriteTo(a.To)
	return err
}

// End closes the array. It writes an empty array if no item was added.
func (a *Array) End() error {
	opening := a.Opening
	if a.items > 0 {
		opening = "\n"
	}
	_, err := io.WriteString(a.To, opening+a.Closing)
	return err
}

// WriteJSON writes value as indented JSON without HTML escaping.
func WriteJSON(to io.Writer, value any) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}
