package diagnosis

import (
	"bufio"
	"errors"
	"io"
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

// Read streams a log, calls visit for each sign in each line, and returns the number of lines read.
// It stops at the first error from the reader or from visit. Memory use does not depend on the
// length of the log or its lines. The log may be gzip-compressed, and may be UTF-16 with a byte
// order mark.
func Read(log io.Reader, visit func(Line) error) (int, error) {
	log, err := decodeLog(log, maxDecompressed)
	if err != nil {
		return 0, err
	}
	lines := bufio.NewReaderSize(log, lineSize)
	count := 0
	for {
		text, rest, err := lines.ReadLine()
		if errors.Is(err, io.EOF) {
			return count, nil
		}
		if err != nil {
			return count, err
		}
		count++
		line := stripEscapes(string(text))
		for _, sign := range In(line) {
			if err := visit(Line{Number: count, Text: printable(line), Sign: sign}); err != nil {
				return count, err
			}
		}
		for rest && err == nil {
			_, rest, err = lines.ReadLine()
		}
	}
}
