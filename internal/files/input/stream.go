package input

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/transform"
)

// Stream returns a log in UTF-8, without a byte order mark. It is like Read for an input of any
// length: limit applies only to data that was decompressed. The files of a tar archive follow each
// other.
func Stream(from io.Reader, limit int64) (io.Reader, error) {
	s := &streamer{left: limit, limit: limit}
	plain, start, err := s.decompress(from)
	if err != nil {
		return nil, err
	}
	if tarArchive.starts(start) {
		return &members{streamer: s, archive: tar.NewReader(plain), file: strings.NewReader("")}, nil
	}
	return decode(plain, start)
}

// streamer counts the decompressed bytes of one input.
type streamer struct{ left, limit int64 }

// decompress returns the plain data and its first bytes.
func (s *streamer) decompress(from io.Reader) (*bufio.Reader, []byte, error) {
	buffered, start, err := peek(from)
	format := compressionOf(start)
	if err != nil || format == nil {
		return buffered, start, err
	}
	plain, err := format.reader(buffered)
	if err != nil {
		return nil, nil, err
	}
	return peek(limited{plain, s})
}

// longestMagic is the number of bytes that tell the formats apart, except for tar.
const longestMagic = 10

// peek returns the first bytes of an input. It waits for no more than the first line, because the
// input may be a live stream.
func peek(from io.Reader) (*bufio.Reader, []byte, error) {
	buffered := bufio.NewReader(from)
	for size := 1; ; size++ {
		start, err := buffered.Peek(size)
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, nil, withoutPath(err)
		case errors.Is(err, io.EOF) || size == longestMagic || start[size-1] == '\n':
			start, _ = buffered.Peek(buffered.Buffered())
			return buffered, start, nil
		}
	}
}

func decode(plain *bufio.Reader, start []byte) (io.Reader, error) {
	if err := checkText(start); err != nil {
		return nil, err
	}
	if encoding := encodingOf(start); encoding != nil {
		return transform.NewReader(plain, encoding.NewDecoder()), nil
	}
	_, err := plain.Discard(len(start) - len(TrimMark(start)))
	return plain, err
}

// limited returns an error once the decompressed data exceeds the limit.
type limited struct {
	from io.Reader
	*streamer
}

func (l limited) Read(into []byte) (int, error) {
	n, err := l.from.Read(into)
	if l.left -= int64(n); l.left < 0 {
		return n, fmt.Errorf("the decompressed log exceeds %d MiB; decompress it and pass only the relevant part", l.limit>>20)
	}
	return n, err
}

// members reads the regular files of a tar archive, each decompressed and decoded.
type members struct {
	*streamer
	archive *tar.Reader
	file    io.Reader
	// unfinished is true if the last byte read was not a newline.
	unfinished bool
}

func (m *members) Read(into []byte) (int, error) {
	for {
		n, err := m.file.Read(into)
		if n > 0 {
			m.unfinished = into[n-1] != '\n'
		}
		switch {
		case !errors.Is(err, io.EOF):
			return n, err
		case n > 0:
			return n, nil
		case m.unfinished:
			m.file = strings.NewReader("\n")
		default:
			if err := m.next(); err != nil {
				return 0, err
			}
		}
	}
}

func (m *members) next() error {
	header, err := m.archive.Next()
	if err != nil {
		return err
	}
	plain, start, err := m.decompress(m.archive)
	var file io.Reader
	if err == nil {
		file, err = decode(plain, start)
	}
	if err != nil {
		return fmt.Errorf("%q in the tar archive: %w", header.Name, err)
	}
	m.file = file
	return nil
}
