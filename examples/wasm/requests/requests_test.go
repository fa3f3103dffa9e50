package requests

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

const deleteTopics = 20

func request(key uint16, body []byte) []byte {
	head := binary.BigEndian.AppendUint32(nil, uint32(keyBytes+len(body)))
	return append(binary.BigEndian.AppendUint16(head, key), body...)
}

// scan feeds a stream in chunks, and rejects DeleteTopics.
func scan(stream []byte, chunkSize int) (keys []int16, passed bool) {
	var scanner Scanner
	for chunk := range slices.Chunk(stream, chunkSize) {
		read := func(offset, length int) []byte { return chunk[offset : offset+length] }
		if !scanner.Scan(len(chunk), read, func(key int16) bool {
			keys = append(keys, key)
			return key != deleteTopics
		}) {
			return keys, false
		}
	}
	return keys, true
}

func TestKeysAreFoundWhereverTheStreamIsSplit(t *testing.T) {
	// The first request's records look like DeleteTopics.
	allowed := slices.Concat(request(0, bytes.Repeat(request(deleteTopics, nil), 5)), request(18, nil), request(3, []byte("abc")))
	for name, c := range map[string]struct {
		stream []byte
		keys   []int16
		passed bool
	}{
		"allowed":       {allowed, []int16{0, 18, 3}, true},
		"denied":        {slices.Concat(allowed, request(deleteTopics, nil), allowed), []int16{0, 18, 3, deleteTopics}, false},
		"too short":     {slices.Concat(allowed, []byte{0, 0, 0, 1, 0, 0}), []int16{0, 18, 3}, false},
		"negative size": {[]byte{0xFF, 0xFF, 0xFF, 0xFF, 0, 0}, nil, false},
	} {
		for size := 1; size <= len(c.stream); size++ {
			if keys, passed := scan(c.stream, size); passed != c.passed || !slices.Equal(keys, c.keys) {
				t.Errorf("%s, in chunks of %d: got %v, %t, want %v, %t", name, size, keys, passed, c.keys, c.passed)
			}
		}
	}
}

func TestUnreadableBytesDoNotPass(t *testing.T) {
	if new(Scanner).Scan(1, func(int, int) []byte { return nil }, func(int16) bool { return true }) {
		t.Error("they passed")
	}
}
