package document

import "testing"

func TestAppendInsertsAfterADocument(t *testing.T) {
	const first, second, added = "kind: A\n", "kind: B\n", "# why\nkind: New\n"
	tests := []struct{ name, file, want string }{
		{"the last one", second, second + "---\n" + added},
		{"one in the middle", first + "---\n" + second, first + "---\n" + added + "---\n" + second},
		{"without a final newline", "kind: A", "kind: A\n---\n" + added},
		{"ending in a block scalar that keeps empty lines", "text: |+\n  a\n\n", "text: |+\n  a\n\n---\n" + added},
		{"CRLF line endings", "kind: A\r\n", "kind: A\r\n---\r\n# why\r\nkind: New\r\n"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			file := NewFile("a.yaml", []byte(test.file))
			doc := firstOf(t, file)
			edits, err := Append(doc, added)
			if err != nil {
				t.Fatal(err)
			}
			got, ok := apply(file.Data, edits, 0, len(file.Data))
			if !ok || string(got) != test.want {
				t.Fatalf("got %q, want %q", got, test.want)
			}
			if !Equal(firstOf(t, NewFile("a.yaml", got)).Root, doc.Root) {
				t.Error("the first document changed")
			}
		})
	}
}

func TestAppendRejectsJSON(t *testing.T) {
	doc := firstOf(t, NewFile("a.json", []byte(`{"kind": "A"}`)))
	if edits, err := Append(doc, "kind: New\n"); err == nil {
		t.Errorf("got %v", edits)
	}
}

func firstOf(t *testing.T, file *File) *Document {
	t.Helper()
	for doc, err := range Read(file) {
		if err != nil {
			t.Fatal(err)
		}
		return doc
	}
	t.Fatal("no document")
	return nil
}
