// Package requests finds the API keys in the bytes that a Kafka client sends.
package requests

import "encoding/binary"

// A request starts with its size, which does not count itself, and its API key.
const sizeBytes, keyBytes = 4, 2

// A Scanner follows the requests of one connection. It reads only the first six bytes of each, so
// records are never copied into the module.
type Scanner struct {
	head [sizeBytes + keyBytes]byte
	// filled is how much of head has arrived, and rest is how much of the last request has not.
	filled, rest int
}

// Scan passes over the connection's next size bytes, which read returns on demand. It returns false
// if allow rejects an API key, or if the bytes are not Kafka requests. Close the connection then.
func (s *Scanner) Scan(size int, read func(offset, length int) []byte, allow func(key int16) bool) bool {
	for offset := 0; ; {
		skipped := min(s.rest, size-offset)
		s.rest -= skipped
		if offset += skipped; offset == size {
			return true
		}
		copied := copy(s.head[s.filled:], read(offset, min(len(s.head)-s.filled, size-offset)))
		if copied == 0 {
			return false
		}
		offset += copied
		if s.filled += copied; s.filled < len(s.head) {
			continue
		}
		length, key := int32(binary.BigEndian.Uint32(s.head[:])), int16(binary.BigEndian.Uint16(s.head[sizeBytes:]))
		if length < keyBytes || !allow(key) {
			return false
		}
		s.filled, s.rest = 0, int(length)-keyBytes
	}
}
