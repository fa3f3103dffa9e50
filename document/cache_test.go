package document

import "testing"

func TestAFileThatIsReadAgainKeepsItsDocuments(t *testing.T) {
	const text = "# first\na: {b: 1}\n---\nc: [2]\n---\nd: \"3\"\n"
	first := NewFile("f", []byte(text))
	for doc, err := range Read(first) {
		if err != nil {
			t.Fatal(err)
		}
		if doc.Root.Get("c") == nil {
			first.Keep(doc)
		}
	}
	for _, test := range []struct {
		name, text string
		kept       int
	}{
		{"the same text", text, 2},
		{"another text", "e: 4\n" + text, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			again, whole := NewFile("f", []byte(test.text)), NewFile("f", []byte(test.text))
			again.Resume(first.Kept())
			if len(again.kept) != test.kept {
				t.Errorf("keeps %d documents, not %d", len(again.kept), test.kept)
			}
			var want []*Document
			for doc := range Read(whole) {
				want = append(want, doc)
			}
			for doc, err := range Read(again) {
				if err != nil || !Equal(doc.Root, want[0].Root) || doc.Start != want[0].Start || doc.End != want[0].End || doc.File != again ||
					doc.Position(doc.Root.Children[0]) != want[0].Position(want[0].Root.Children[0]) {
					t.Errorf("%+v, %v, not %+v", doc, err, want[0])
				}
				want = want[1:]
			}
			if len(want) > 0 {
				t.Errorf("%d documents are missing", len(want))
			}
		})
	}
}

func TestPackedDocumentDoesNotRetainItsFile(t *testing.T) {
	file := NewFile("f", []byte("a: 1\n---\nb: 2\n"))
	for doc, err := range Read(file) {
		if packed := doc.Pack(); err != nil || packed.document.File != nil || string(packed.text) != "a: 1\n" && string(packed.text) != "b: 2\n" {
			t.Errorf("keeps %q of %v, %v", packed.text, packed.document.File, err)
		}
	}
}
