package document

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestRemovedEntriesTakeTheirLinesWithThem(t *testing.T) {
	at := func(keys ...string) func(*Node) *Node { return func(root *Node) *Node { return root.At(keys...) } }
	item := func(key string, index int) func(*Node) *Node {
		return func(root *Node) *Node { return root.Get(key).Items()[index] }
	}
	for _, c := range []struct {
		name, before string
		which        func(*Node) *Node
		after        string
	}{
		{"a key", "a: 1\nb: 2 # gone\nc: 3\n", at("b"), "a: 1\nc: 3\n"},
		{"the first key", "a:\n  x: 1\n  w: 2\n", at("a", "x"), "a:\n  w: 2\n"},
		{"the last key without a line break", "a: 1\nb: 2", at("b"), "a: 1"},
		{"a key with lines below it", "a: 1\nb:\n  - x\n  - y\nc: |\n  z\n", at("b"), "a: 1\nc: |\n  z\n"},
		{"a multi-line string", "a: |\n  x\n\n  y\nb: 2\n", at("a"), "b: 2\n"},
		{"a comment above stays", "a: 1\n# on b\nb: 2\nc: 3\n", at("b"), "a: 1\n# on b\nc: 3\n"},
		{"the only key", "a:\n  x: 1\nb: 2\n", at("a", "x"), "a: {}\nb: 2\n"},
		{"the key after a dash", "a:\n  - x: 1\n    w: 2\n", func(root *Node) *Node { return root.Get("a").Items()[0].Get("x") }, "a:\n  - w: 2\n"},
		{"an item", "a:\n- x\n- y\n- z\n", item("a", 1), "a:\n- x\n- z\n"},
		{"the first item", "a:\n  - x: 1\n    w: 2\n  - z\n", item("a", 0), "a:\n  - z\n"},
		{"an item in brackets", "a: [x, y, z]\n", item("a", 1), "a: [x, z]\n"},
		{"the first in brackets", "a: [x, y, z]\n", item("a", 0), "a: [y, z]\n"},
		{"the last in brackets", "a: {x: 1, w: 2} # both\n", at("a", "w"), "a: {x: 1} # both\n"},
		{"in JSON", "{\n  \"a\": 1,\n  \"b\": 2\n}\n", at("b"), "{\n  \"a\": 1\n}"},
		{"with CRLF line endings", "a: 1\r\nb: 2\r\nc: 3\r\n", at("b"), "a: 1\r\nc: 3\r\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			doc := readOne(t, c.before)
			NewEditor(doc.Root).Remove(c.which(doc.Root))
			spliced, err := Splice(doc)
			if err != nil || string(spliced) != c.after {
				t.Errorf("became %q, %v, want %q", spliced, err, c.after)
			}
		})
	}
}

func TestOneRemovalKeepsAllOtherBytes(t *testing.T) {
	removed, rejected := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		data := []byte(shapes(t))
		for doc, err := range Read(NewFile("f", data)) {
			if err != nil || len(doc.Root.Children) == 0 {
				continue
			}
			before := doc.Root.AppendJSON(nil)
			e := NewEditor(doc.Root)
			e.Remove(rapid.SampledFrom(allNodes(doc.Root)[1:]).Draw(t, "node"))
			wanted := doc.Root.AppendJSON(nil)
			checkOperations(t, before, wanted, e)
			removed++
			spliced, err := Splice(doc)
			if err != nil {
				rejected++
				if !bytes.ContainsAny(data, "*&!?#") {
					t.Fatalf("rejected: %v\n%s\nto become %s", err, data, wanted)
				}
				continue
			}
			checkReading(t, doc, spliced, wanted)
			if doc.Root.Source.cut && !isSubsequence(spliced, data[doc.Start:doc.End]) {
				t.Fatalf("bytes changed:\n%s\nbecame\n%s", data[doc.Start:doc.End], spliced)
			}
		}
	})
	if removed == 0 || rejected > removed/4 {
		t.Errorf("%d of %d removals were rejected", rejected, removed)
	}
}

func TestPristineReturnsTheOriginal(t *testing.T) {
	for i, text := range []string{"a:\n  - x: 1\n  - w: 2\n", "a:\n  - x: 1\n  - w: 2\n", `{"a": [{"x": 1}, {"w": 2}]}`} {
		doc := readOne(t, text)
		e := NewEditor(doc.Root)
		if i == 0 {
			e = doc.Editor(doc.Root)
		}
		y := doc.Root.Get("a").Items()[1].Get("w")
		e.Insert(doc.Root.Get("a"), 0, NewMapping(NewNumber(0).WithKey("new")))
		e.Set(doc.Root, "b", NewBool(true))
		pristine, err := doc.Pristine(y)
		if err != nil || string(pristine.Root.AppendJSON(nil)) != `{"a":[{"x":1},{"w":2}]}` {
			t.Fatalf("%s: %s, %v", text, pristine.Root.AppendJSON(nil), err)
		}
		if found := pristine.Find(y); found == nil || found == y || found.Pointer(pristine.Root) != "/a/1/w" {
			t.Errorf("%s: found %+v", text, found)
		}
		if found := pristine.Find(doc.Root.Get("b")); found != nil {
			t.Errorf("%s: found a node that has no source", text)
		}
	}
}

func TestPristineUndoesEachChange(t *testing.T) {
	const text = "a: [{x: 1}, {w: [2, 3]}]\nb: {c: {d: 4}, e: 5}\nf: 6\n"
	doc, written := readOne(t, text), readOne(t, text).Root
	e := doc.Editor(doc.Root)
	a, b := doc.Root.Get("a"), doc.Root.Get("b")
	for i, change := range []func(){
		func() { e.MoveToFront(a.Items()[1]) },
		func() { e.Set(a.Items()[0], "y", NewNumber(0)) },
		func() { e.Remove(a.Items()[0].Get("w").Items()[0]) },
		func() { e.Remove(a.Items()[0].Get("w").Items()[0]) },
		func() { e.Replace(b.Get("c").Get("d"), NewBool(true)) },
		func() { e.Replace(b, NewString("b")) },
		func() { e.Append(a, NewNumber(0)) },
		func() { e.Remove(doc.Root.Get("f")) },
	} {
		change()
		pristine, err := doc.Pristine(a)
		if err != nil || !Equal(pristine.Root, written) {
			t.Fatalf("after change %d: %s, %v", i, pristine.Root.AppendJSON(nil), err)
		}
		NewEditor(pristine.Root).Set(pristine.Find(a).Items()[0], "x", NewNumber(7))
		spliced, err := Splice(pristine)
		if want := strings.Replace(text, "x: 1", "x: 7", 1); err != nil || string(spliced) != want {
			t.Fatalf("after change %d: %s, %v", i, spliced, err)
		}
	}
}

func readOne(t *testing.T, text string) *Document {
	t.Helper()
	for doc, err := range Read(NewFile("f", []byte(text))) {
		if err != nil {
			t.Fatal(err)
		}
		return doc
	}
	t.Fatal("no document")
	return nil
}
