package diagnosis

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
)

// signIndex finds the signs in a line in one pass, however many signs there are. Each sign is filed
// under a fixed-size piece of its text, and is only tried on lines that contain that piece.
type signIndex struct {
	signs []*Sign
	// longest holds the longest part of each sign, whose middle is its piece.
	longest []string
	// slots maps the hash of a piece to its position in filed, plus one.
	slots [1 << slotBits]uint16
	filed [][]int
	// short are the signs without a piece of that size, which are tried on every line.
	short []int
}

const (
	pieceSize = 8
	slotBits  = 14
)

func slotOf(piece uint64) uint64 { return piece * 0x9e3779b97f4a7c15 >> (64 - slotBits) }

func pieceAt(part string) int { return (len(part) - pieceSize) / 2 }

func newSignIndex(signs []*Sign) *signIndex {
	index := &signIndex{signs: signs, longest: make([]string, len(signs))}
	for i, sign := range signs {
		part := slices.MaxFunc(sign.parts, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
		if len(part) < pieceSize {
			index.short = append(index.short, i)
			continue
		}
		// The ends of a part tend to be words that many lines have.
		index.longest[i] = part
		slot := &index.slots[slotOf(binary.BigEndian.Uint64([]byte(part[pieceAt(part):])))]
		if *slot == 0 {
			index.filed = append(index.filed, nil)
			*slot = uint16(len(index.filed))
		}
		index.filed[*slot-1] = append(index.filed[*slot-1], i)
	}
	return index
}

// matches returns the positions of the signs that match a line, in ascending order.
func (x *signIndex) matches(line string) (found []int) {
	tried := append(make([]int, 0, 32), x.short...)
	var piece uint64
	for at := range len(line) {
		piece = piece<<8 | uint64(line[at])
		if slot := x.slots[slotOf(piece)]; slot != 0 {
			for _, i := range x.filed[slot-1] {
				start := at + 1 - pieceSize - pieceAt(x.longest[i])
				if start >= 0 && strings.HasPrefix(line[start:], x.longest[i]) && !slices.Contains(tried, i) {
					tried = append(tried, i)
				}
			}
		}
	}
	for _, i := range tried {
		if x.signs[i].In(line) {
			found = append(found, i)
		}
	}
	slices.Sort(found)
	return found
}
