package diagnosis

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"

	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxDecompressed limits the decompressed size of a log, in bytes, to guard against gzip bombs. The
// kubelet rotates logs at 10 MiB.
const maxDecompressed = 1 << 30

// gzipMagic is the header of a gzip stream.
var gzipMagic = []byte{0x1f, 0x8b}

// decodeLog returns a log as UTF-8. It decompresses gzip, which the kubelet uses for rotated logs,
// and honors a byte order mark, because Windows PowerShell writes UTF-16.
func decodeLog(log io.Reader, maxBytes int64) (io.Reader, error) {
	packed := bufio.NewReader(log)
	log = packed
	if magic, _ := packed.Peek(len(gzipMagic)); bytes.Equal(magic, gzipMagic) {
		unpacked, err := gzip.NewReader(packed)
		if err != nil {
			return nil, fmt.Errorf("decompressing: %w", err)
		}
		log = &limitedGzipReader{unpacked, maxBytes}
	}
	return transform.NewReader(log, encoding.BOMOverride(transform.Nop)), nil
}

// limitedGzipReader returns an error once the decompressed data exceeds a limit.
type limitedGzipReader struct {
	from io.Reader
	left int64
}

func (b *limitedGzipReader) Read(into []byte) (int, error) {
	n, err := b.from.Read(into)
	b.left -= int64(n)
	switch {
	case b.left < 0:
		return n, errors.New("the decompressed log exceeds 1 GiB; decompress it and pass only the relevant part")
	case err != nil && !errors.Is(err, io.EOF):
		return n, fmt.Errorf("decompressing: %w", err)
	default:
		return n, err
	}
}

// escapeSequences matches terminal escape sequences for colors, titles and hyperlinks. grep and
// many loggers insert them in the middle of a message.
var escapeSequences = regexp.MustCompile(`\x1b(?:\[[0-?]*[\x20-/]*[\x40-\x7e]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[\x20-/]*[0-~])`)

// stripEscapes removes terminal escape sequences from a line.
func stripEscapes(line string) string {
	if strings.IndexByte(line, '\x1b') < 0 {
		return line
	}
	return escapeSequences.ReplaceAllLiteralString(line, "")
}

// printable removes control characters, so that the text is safe to print to a terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case unicode.IsControl(r):
			return -1
		default:
			return r
		}
	}, text)
}
