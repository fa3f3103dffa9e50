package diagnosis

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
)

// lineSize limits how much of a line is searched, in bytes. Kafka's longest lines, its config dump
// and the ACLs of a request, have their signs at the start.
const lineSize = 64 << 10

// Line is a log line that matches a sign.
type Line struct {
	// Number is the 1-based line number.
	Number int
	// Text is the first 64 KiB of the line, without terminal control sequences.
	Text string
	Sign *Sign
}

// Extent describes how much of a log was read.
type Extent struct {
	Lines int
	// Cut is the number of lines of which only the first 64 KiB were read, and FirstCut is the first.
	Cut, FirstCut int
}

// Doubt returns a warning if a log was empty or only partly examined, or nil.
func (e Extent) Doubt(name string) error {
	switch {
	case e.Lines == 0:
		return fmt.Errorf("%s: the log is empty; check whether the command that produced it failed", name)
	case e.Cut > 0:
		return fmt.Errorf("%s:%d: only the first 64 KiB of a line are read (longer lines: %d); if a line holds many entries, split it, for example with jq -c '.[]'", name, e.FirstCut, e.Cut)
	default:
		return nil
	}
}

// Read streams a log, calls visit for each sign in each line, and returns the number of lines read.
// It reads the log as [Scan] does.
func Read(log io.Reader, visit func(Line) error) (int, error) {
	extent, err := Scan(log, EachSign(visit))
	return extent.Lines, err
}

// EachSign returns a visitor for [Scan] that calls visit for each sign in a line.
func EachSign(visit func(Line) error) func(number int, text string) error {
	return func(number int, text string) error {
		plain := text
		if strings.IndexByte(text, '\\') >= 0 {
			plain = jsonEscapes.Replace(text)
		}
		for _, sign := range In(plain) {
			if err := visit(Line{Number: number, Text: printable(text), Sign: sign}); err != nil {
				return err
			}
		}
		return nil
	}
}

// Scan streams a log and calls visit for each line, without terminal escape sequences. It stops at
// the first error from the reader or from visit. Memory use does not depend on the length of the log
// or its lines. The log may be gzip-compressed, and may be UTF-16 with a byte order mark.
func Scan(log io.Reader, visit func(number int, text string) error) (extent Extent, err error) {
	if log, err = decodeLog(log, maxDecompressed); err != nil {
		return extent, err
	}
	lines := bufio.NewReaderSize(log, lineSize)
	for {
		text, err := lines.ReadSlice('\n')
		if len(text) > 0 {
			extent.Lines++
			if err := visit(extent.Lines, stripEscapes(strings.TrimSuffix(strings.TrimSuffix(string(text), "\n"), "\r"))); err != nil {
				return extent, err
			}
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			extent.Cut, extent.FirstCut = extent.Cut+1, cmp.Or(extent.FirstCut, extent.Lines)
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = lines.ReadSlice('\n')
		}
		if errors.Is(err, io.EOF) {
			return extent, nil
		}
		if err != nil {
			return extent, err
		}
	}
}
