// Package strs turns lists and untrusted text into parts of messages. Every package may import it.
package strs

import (
	"fmt"
	"strings"
	"unicode"
)

// Of returns the text of each item, or nil if there are none.
func Of[T any](items []T, text func(T) string) []string {
	if len(items) == 0 {
		return nil
	}
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = text(item)
	}
	return all
}

// Join joins the text of each item.
func Join[T any](items []T, separator string, text func(T) string) string {
	return strings.Join(Of(items, text), separator)
}

// Abbreviate joins up to five names, and counts the others.
func Abbreviate(names []string) string {
	const shown = 5
	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}

// Printable replaces line breaks, and the characters that could control a terminal.
func Printable(text string, replacement rune) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return replacement
	}, text)
}

// Truncate shortens a text to a number of bytes, and then ends it in "...".
func Truncate(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return strings.ToValidUTF8(text[:size-len("...")], "") + "..."
}

// Count returns a number and a noun, such as "1 pod" or "2 pods".
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}
