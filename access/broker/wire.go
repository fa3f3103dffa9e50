package broker

import (
	"encoding/binary"
	"errors"
)

// writer encodes Kafka protocol primitives.
type writer struct{ bytes []byte }

func (w *writer) int8(v int8)   { w.bytes = append(w.bytes, byte(v)) }
func (w *writer) int16(v int16) { w.bytes = binary.BigEndian.AppendUint16(w.bytes, uint16(v)) }
func (w *writer) int32(v int32) { w.bytes = binary.BigEndian.AppendUint32(w.bytes, uint32(v)) }

func (w *writer) text(s string) {
	w.int16(int16(len(s)))
	w.bytes = append(w.bytes, s...)
}

// null writes a null string.
func (w *writer) null() { w.int16(-1) }

var errShort = errors.New("truncated response")

// reader decodes Kafka protocol primitives. After an error, all reads return zero values.
type reader struct {
	bytes []byte
	err   error
}

// take consumes the next n bytes.
func (r *reader) take(n int) []byte {
	if n < 0 || n > len(r.bytes) {
		r.bytes, r.err = nil, errShort
		return make([]byte, 8)[:max(0, min(n, 8))]
	}
	taken := r.bytes[:n]
	r.bytes = r.bytes[n:]
	return taken
}

func (r *reader) int8() int8   { return int8(r.take(1)[0]) }
func (r *reader) int16() int16 { return int16(binary.BigEndian.Uint16(r.take(2))) }
func (r *reader) int32() int32 { return int32(binary.BigEndian.Uint32(r.take(4))) }

func (r *reader) text() string {
	n := r.int16()
	if n < 0 {
		return ""
	}
	return string(r.take(int(n)))
}

// each calls read for each item of an array, stopping at the first error.
func (r *reader) each(read func()) {
	for n := r.int32(); n > 0 && r.err == nil; n-- {
		read()
	}
}
