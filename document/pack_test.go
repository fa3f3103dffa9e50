package document

import (
	"runtime"
	"testing"

	"pgregory.net/rapid"
)

// comparePacked checks that packing a document is lossless.
func comparePacked(t fataler, doc *Document) {
	t.Helper()
	apart, copied := doc.Pack().Copy(), doc.Pack().in(doc.File, doc.Start)
	want, got, moved := allNodes(doc.Root), allNodes(copied.Root), allNodes(apart.Root)
	if len(want) != len(got) {
		t.Fatalf("%d nodes, not %d", len(got), len(want))
	}
	for i, n := range got {
		if other := want[i]; n.Kind != other.Kind || n.Key != other.Key || n.Value != other.Value || n.Source != other.Source || n.Index() != other.Index() {
			t.Fatalf("%s is %+v, not %+v", n.Path(copied.Root), n, other)
		}
		if other := moved[i]; n.Key != other.Key || n.Value != other.Value || doc.Position(n) != apart.Position(other) {
			t.Fatalf("parsed separately, %s is %+v at %v, not %v", n.Path(copied.Root), other, apart.Position(other), doc.Position(n))
		}
	}
}

func TestADocumentIsPackedWithoutLoss(t *testing.T) {
	for _, text := range readSeeds {
		for doc, err := range Read(NewFile("f", []byte(text))) {
			if err == nil {
				comparePacked(t, doc)
			}
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		for doc, err := range Read(NewFile("f", []byte(shapes(t)))) {
			if err == nil { // some generated texts are not documents
				comparePacked(t, doc)
			}
		}
	})
}

func TestPackedDocumentIsShared(t *testing.T) {
	packed := readOne(t, "a: {b: 1}\n").Pack()
	first, copied := packed.Document(), packed.Copy()
	runtime.GC()
	if packed.Document() != first {
		t.Error("got two different documents")
	}
	NewEditor(copied.Root).Replace(copied.Root.At("a", "b"), NewNumber(2))
	if first.Root.At("a", "b").Value != "1" {
		t.Error("Copy returned the shared document")
	}
}
