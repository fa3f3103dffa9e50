package document

import (
	"cmp"
	"hash/maphash"
	"slices"
)

// kept is a cached document and its start offset.
type kept struct {
	start int
	*Packed
}

// Keep caches an unmodified document, so that Read copies it instead of parsing it again. Keep must
// not be called concurrently with Read.
func (f *File) Keep(doc *Document) {
	if doc.within != nil {
		if f.lists == nil {
			f.lists = map[int]*items{}
		}
		f.lists[doc.within.start] = doc.within
	} else if at, found := f.search(doc.Start); !found {
		f.kept = slices.Insert(f.kept, at, kept{doc.Start, doc.Pack()})
	}
}

func (f *File) search(start int) (at int, found bool) {
	return slices.BinarySearchFunc(f.kept, start, func(k kept, start int) int { return cmp.Compare(k.start, start) })
}

// known returns the cached document that starts at an offset, or nil.
func (f *File) known(start int) *Packed {
	at, found := f.search(start)
	if !found {
		return nil
	}
	return f.kept[at].Packed
}

// KeepsItems reports whether List items are cached, which keeps the whole file in memory.
func (f *File) KeepsItems() bool { return len(f.lists) > 0 }

// Kept holds a file's cached documents without the file's text.
type Kept struct {
	documents []kept
	text      uint64
}

var seed = maphash.MakeSeed()

// Kept returns the cached documents, except for List items.
func (f *File) Kept() *Kept { return &Kept{slices.Clip(f.kept), maphash.Bytes(seed, f.Data)} }

// Resume restores the cache for a file that was read again, unless its content has changed.
func (f *File) Resume(read *Kept) {
	if read != nil && maphash.Bytes(seed, f.Data) == read.text {
		f.kept = read.documents
	}
}
