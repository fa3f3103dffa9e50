package document

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// NewFile returns a File for the raw bytes of an input, decoding UTF-16 if necessary.
func NewFile(name string, data []byte) *File {
	file := &File{Name: name}
	file.Data, file.encoding = input.Decode(data)
	return file
}

// Encode converts text, an edited version of Data, to the file's original encoding. It returns an
// error if decoding the file lost data.
func (f *File) Encode(text []byte) ([]byte, error) { return f.encoding.Encode(text) }

// replacement is the character that kubectl substitutes for undecodable input.
const replacement = string(utf8.RuneError)

// toValidUTF8 returns text as the cluster would receive it, with U+FFFD for each invalid byte.
func toValidUTF8(text []byte) []byte {
	if utf8.Valid(text) {
		return text
	}
	return bytes.Map(func(c rune) rune { return c }, text)
}

// isASCII reports whether text is all ASCII. It checks eight bytes at a time.
func isASCII(text []byte) bool {
	for ; len(text) >= 8; text = text[8:] {
		if binary.LittleEndian.Uint64(text)&0x8080808080808080 != 0 {
			return false
		}
	}
	return !slices.ContainsFunc(text, func(b byte) bool { return b >= utf8.RuneSelf })
}

// Stray returns an error with the position and likely encoding of the first undecodable byte, or
// nil. Manifests are parsed despite such bytes.
func (f *File) Stray() error {
	if f.encoding.Lossy {
		return &SyntaxError{f.Position(bytes.Index(f.Data, []byte(replacement))), "invalid UTF-16 character: save the file as UTF-8"}
	}
	offset := invalidUTF8(f.Data)
	if offset == len(f.Data) {
		return nil
	}
	message := fmt.Sprintf("byte 0x%x is not valid UTF-8", f.Data[offset])
	if likely := charmap.Windows1252.DecodeByte(f.Data[offset]); likely >= 0xa0 && likely != utf8.RuneError {
		message += fmt.Sprintf(" (it is %c in Windows-1252)", likely)
	}
	return &SyntaxError{f.Position(offset), message + ": save the file as UTF-8"}
}

// invalidUTF8 returns the offset of the first invalid byte, or len(text).
func invalidUTF8(text []byte) int {
	if utf8.Valid(text) {
		return len(text)
	}
	offset := 0
	for {
		c, size := utf8.DecodeRune(text[offset:])
		if c == utf8.RuneError && size <= 1 {
			return offset
		}
		offset += size
	}
}

// isCharStart reports whether a character starts at offset. An invalid byte counts as one
// character.
func isCharStart(text []byte, offset int) bool {
	if utf8.RuneStart(text[offset]) {
		return true
	}
	for start := offset - 1; start >= max(offset-utf8.UTFMax+1, 0); start-- {
		if utf8.RuneStart(text[start]) {
			_, size := utf8.DecodeRune(text[start:])
			return start+size <= offset
		}
	}
	return true
}
