package diagnosis

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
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
	text := bufio.NewReader(transform.NewReader(log, encoding.BOMOverride(transform.Nop)))
	// Only what has arrived is examined, because the log may be a live stream.
	if _, err := text.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if start, _ := text.Peek(text.Buffered()); isBinary(start) {
		return nil, errors.New("not a text log; unpack it first, or convert it to UTF-8. Only gzip is decompressed")
	}
	return text, nil
}

// archiveMagic holds the headers of zip, xz, zstd, bzip2, lz4, 7z and nested gzip files.
var archiveMagic = []string{"PK\x03\x04", "\xfd7zXZ", "\x28\xb5\x2f\xfd", "BZh", "\x04\x22\x4d\x18", "7z\xbc\xaf", "\x1f\x8b"}

// isBinary recognizes archives, and UTF-16 without a byte order mark. Other zero bytes are
// tolerated, because a log that was truncated in place starts with them.
func isBinary(start []byte) bool {
	if len(start) >= 4 && (start[0] == 0) != (start[1] == 0) && (start[0] == 0) == (start[2] == 0) && (start[1] == 0) == (start[3] == 0) {
		return true
	}
	return slices.ContainsFunc(archiveMagic, func(magic string) bool { return bytes.HasPrefix(start, []byte(magic)) })
}

// jsonEscapes undoes the optional escapes that JSON loggers apply to characters in signs.
var jsonEscapes = strings.NewReplacer(`\/`, "/", `\u003d`, "=", `\u003c`, "<", `\u003e`, ">", `\u0026`, "&", `\u0027`, "'")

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
