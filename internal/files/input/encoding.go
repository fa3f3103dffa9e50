package input

import (
	"bytes"
	"errors"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// Mark is the byte order mark in UTF-8, which Windows programs put in front of text.
const Mark = "\ufeff"

// TrimMark removes a leading byte order mark from UTF-8 text.
func TrimMark[T string | []byte](text T) T {
	if len(text) >= len(Mark) && string(text[:len(Mark)]) == Mark {
		return text[len(Mark):]
	}
	return text
}

// markedEncodings lists the encodings that are detected by a byte order mark. Anything else is
// UTF-8, as in kubectl.
var markedEncodings = []struct {
	mark string
	encoding.Encoding
}{
	{"\xff\xfe", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)},
	{"\xfe\xff", unicode.UTF16(unicode.BigEndian, unicode.UseBOM)},
}

func encodingOf(start []byte) encoding.Encoding {
	for _, known := range markedEncodings {
		if bytes.HasPrefix(start, []byte(known.mark)) {
			return known.Encoding
		}
	}
	return nil
}

// Encoding is the encoding that a text had before Decode. The zero value is UTF-8.
type Encoding struct {
	original encoding.Encoding
	// Lossy is true if decoding replaced invalid characters with U+FFFD.
	Lossy bool
}

// Text returns data in UTF-8, without a byte order mark.
func Text(data []byte) []byte {
	text, _ := Decode(data)
	return TrimMark(text)
}

// Decode converts data to UTF-8. UTF-8 is returned as it is, with any byte order mark and invalid
// bytes, so that a file can be edited in place.
func Decode(data []byte) ([]byte, Encoding) {
	from := Encoding{original: encodingOf(data)}
	if from.original == nil {
		return data, from
	}
	text, err := from.original.NewDecoder().Bytes(data)
	if err != nil {
		return data, Encoding{}
	}
	if bytes.ContainsRune(text, '\ufffd') {
		again, err := from.Encode(text)
		from.Lossy = err != nil || !bytes.Equal(again, data)
	}
	return text, from
}

// Encode reverses Decode. It returns an error if decoding lost data.
func (e Encoding) Encode(text []byte) ([]byte, error) {
	switch {
	case e.Lossy:
		return nil, errors.New("the file has invalid UTF-16 characters that would be lost: save it as UTF-8 first")
	case e.original == nil:
		return text, nil
	default:
		return e.original.NewEncoder().Bytes(text)
	}
}

// checkText returns an error if data starts like an archive, or like text in an encoding that Decode
// does not convert. Other zero bytes are tolerated, because a log that was truncated in place starts
// with them.
func checkText(start []byte) error {
	if err := checkPacked(start); err != nil || len(start) < 4 {
		return err
	}
	var zeros [4]bool
	for i := range zeros {
		zeros[i] = start[i] == 0
	}
	switch zeros {
	case [4]bool{false, false, true, true}, [4]bool{true, true, false, false}:
		if !bytes.Contains(start[:4], []byte{0xff, 0xfe}) && !bytes.Contains(start[:4], []byte{0xfe, 0xff}) {
			return nil
		}
		return errors.New("the text is in UTF-32; convert it to UTF-8")
	case [4]bool{false, true, true, true}:
		return errors.New("the text is in UTF-32; convert it to UTF-8")
	case [4]bool{false, true, false, true}, [4]bool{true, false, true, false}:
		return errors.New("the text is in UTF-16 without a byte order mark; convert it to UTF-8")
	default:
		return nil
	}
}
