package input

import (
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
)

// compression is a format that holds a single file.
type compression struct {
	name, magic, extension string
	open                   func(io.Reader) (io.Reader, error)
}

// maxWindow bounds the memory that a zstd header can ask for. It is the limit of the zstd command.
const maxWindow = 128 << 20

var compressions = []compression{
	{"gzip", "\x1f\x8b", ".gz", func(from io.Reader) (io.Reader, error) { return gzip.NewReader(from) }},
	{"xz", "\xfd7zXZ\x00", ".xz", func(from io.Reader) (io.Reader, error) { return xz.NewReader(from) }},
	{"bzip2", "BZh", ".bz2", func(from io.Reader) (io.Reader, error) { return bzip2.NewReader(from), nil }},
	// Without concurrency, the decoder starts no goroutines and need not be closed.
	{"zstd", "\x28\xb5\x2f\xfd", ".zst", func(from io.Reader) (io.Reader, error) {
		return zstd.NewReader(from, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	}},
}

func compressionOf(start []byte) *compression {
	for i := range compressions {
		if bytes.HasPrefix(start, []byte(compressions[i].magic)) {
			return &compressions[i]
		}
	}
	return nil
}

// reader returns the decompressed data. Its errors name the format.
func (c *compression) reader(from io.Reader) (io.Reader, error) {
	plain, err := c.open(from)
	if err != nil {
		return nil, c.wrap(err)
	}
	return decompressor{plain, c}, nil
}

func (c *compression) wrap(err error) error {
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return fmt.Errorf("decompressing: the %s data is truncated or damaged: %w", c.name, err)
}

type decompressor struct {
	from   io.Reader
	format *compression
}

func (d decompressor) Read(into []byte) (int, error) {
	n, err := d.from.Read(into)
	if err != nil && !errors.Is(err, io.EOF) {
		err = d.format.wrap(err)
	}
	return n, err
}

// archive is a format that is recognized but not unpacked.
type archive struct {
	name, magic string
	offset      int
	extensions  []string
}

var tarArchive = archive{"tar", "ustar", 257, []string{".tar", ".tgz", ".txz", ".tbz2"}}

var archives = []archive{
	tarArchive,
	{"zip", "PK\x03\x04", 0, []string{".zip"}},
	{"zip", "PK\x05\x06", 0, nil},
	{"7z", "7z\xbc\xaf", 0, []string{".7z"}},
	{"rar", "Rar!\x1a", 0, []string{".rar"}},
	{"lz4", "\x04\x22\x4d\x18", 0, []string{".lz4"}},
	{"lzma", "\x5d\x00\x00", 0, []string{".lzma"}},
	{"Snappy", "\xff\x06\x00\x00sNaPpY", 0, nil},
}

func (a archive) starts(data []byte) bool {
	// A tar header pads its first field with zeros, which rules out text that happens to say "ustar".
	return len(data) > a.offset && bytes.HasPrefix(data[a.offset:], []byte(a.magic)) && (a.offset == 0 || bytes.IndexByte(data[:a.offset], 0) >= 0)
}

// checkPacked returns an error if data, which has been decompressed once, is still packed.
func checkPacked(data []byte) error {
	for _, format := range archives {
		if format.starts(data) {
			return fmt.Errorf("this is a %s archive; unpack it first", format.name)
		}
	}
	if format := compressionOf(data); format != nil {
		return fmt.Errorf("this is compressed twice, with %s inside; unpack it first", format.name)
	}
	return nil
}

// Packed reports whether a file name is that of an archive or a compressed file. inner is the name
// of the file inside, or "" for an archive.
func Packed(name string) (inner string, packed bool) {
	inner = name
	for _, format := range compressions {
		if rest, ok := strings.CutSuffix(name, format.extension); ok {
			inner, packed = rest, true
		}
	}
	for _, format := range archives {
		if slices.ContainsFunc(format.extensions, func(extension string) bool { return strings.HasSuffix(inner, extension) }) {
			return "", true
		}
	}
	return inner, packed
}
