package document

import (
	"cmp"
	"hash/maphash"
	"slices"
)

// kept is a document that was read, by where it starts.
type kept struct {
	start int
	*Packed
}

// Keep has Read copy a document that was read already, and not changed. Documents come in their order. It is not
// for concurrent use with Read.
func (f *File) Keep(doc *Document) {
	if doc.within != nil {
		if f.lists == nil {
			f.lists = map[int]*items{}
		}
		f.lists[doc.within.start] = doc.within
	} else if f.known(doc.Start) == nil { // a pipe is read once, and looked at again
		f.kept = append(f.kept, kept{doc.Start, doc.Pack()})
	}
}

// known returns the document that Keep was given of that place.
func (f *File) known(start int) *Packed {
	at, found := slices.BinarySearchFunc(f.kept, start, func(k kept, start int) int { return cmp.Compare(k.start, start) })
	if !found {
		return nil
	}
	return f.kept[at].Packed
}

// KeepsItems reports whether Keep was given items of a List, which hold on to the whole file.
func (f *File) KeepsItems() bool { return len(f.lists) > 0 }

// Kept is what Keep was given of a file, without its text.
type Kept struct {
	documents []kept
	text      uint64
}

var seed = maphash.MakeSeed()

// Kept returns what Keep was given, but for items of Lists.
func (f *File) Kept() *Kept { return &Kept{slices.Clip(f.kept), maphash.Bytes(seed, f.Data)} }

// Resume keeps the same for a file that was read again, unless it has changed.
func (f *File) Resume(read *Kept) {
	if read != nil && maphash.Bytes(seed, f.Data) == read.text {
		f.kept = read.documents
	}
}
