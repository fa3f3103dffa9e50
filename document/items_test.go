package document

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
	kubectl "sigs.k8s.io/yaml"
)

// objectsOf reads a file with ReadObjects, and a second time from the cache if the first pass keeps
// its documents.
func objectsOf(text string, keep bool) ([]*Document, error) {
	file := NewFile("f", []byte(text))
	for {
		var all []*Document
		for doc, err := range ReadObjects(file, nil) {
			if err != nil {
				return nil, err
			}
			if all = append(all, doc); keep {
				file.Keep(doc)
			}
		}
		if !keep {
			return all, nil
		}
		keep = false
	}
}

func TestEachItemOfAListIsADocument(t *testing.T) {
	const head = "apiVersion: v1\nitems:\n"
	for name, test := range map[string]struct {
		text string
		want int
	}{
		"as kubectl writes it":    {head + "- {kind: A}\n- kind: B\n  a: |\n    - x\n\n    y\n# c\n- kind: C\nkind: List\nmetadata:\n  resourceVersion: \"\"\n", 3},
		"with the kind first":     {"kind: List\n" + head + "- kind: A\n- kind: B\n", 2},
		"in JSON":                 {`{"apiVersion":"v1","items":[{"kind":"A"}, {"kind":"B","a":["\u00e9"]}],"kind":"List"}` + "\n", 2},
		"two lists":               {head + "- kind: A\nkind: List\n---\n" + head + "- kind: B\n- kind: C\nkind: List\n", 3},
		"two in JSON":             {`{"kind":"List","items":[{"kind":"A"},{"kind":"B"}]} {"kind":"C"}`, 3},
		"with an anchor":          {head + "- kind: A\n  a: &a 1\n- kind: B\n  b: *a\nkind: List\n", 1},
		"a typed list":            {head + "- a: 1\n- a: 2\nkind: PodList\n", 1},
		"a typed list in JSON":    {`{"items":[{"a":1},{"a":2}],"kind":"PodList"}`, 1},
		"a list in a list":        {head + "- kind: A\n- kind: List\n  items: [{kind: B}]\nkind: List\n", 1},
		"a list in a JSON list":   {`{"kind":"List","items":[{"kind":"A"},{"kind":"List","items":[{"kind":"B"}]},{"kind":"C"}]}`, 1},
		"without items":           {"kind: List\nitems: []\n", 1},
		"items of something else": {`{"kind":"A","spec":{"items":[{"kind":"B"}]},"items":[1]}`, 1},
	} {
		t.Run(name, func(t *testing.T) {
			for _, keep := range []bool{false, true} {
				var want, got []*Node
				for doc, err := range Read(NewFile("f", []byte(test.text))) {
					if err != nil {
						t.Fatal(err)
					}
					if items := doc.Root.Get("items").Items(); test.want > 1 && len(items) > 0 {
						want = append(want, items...)
					} else {
						want = append(want, doc.Root)
					}
				}
				objects, err := objectsOf(test.text, keep)
				if err != nil {
					t.Fatal(err)
				}
				for _, doc := range objects {
					got = append(got, doc.Root)
				}
				if len(got) != test.want || len(want) != test.want {
					t.Fatalf("%d documents and %d, not %d", len(got), len(want), test.want)
				}
				for i := range got {
					wanted := allNodes(want[i])
					for j, n := range allNodes(got[i]) {
						if n.Source != wanted[j].Source || n.Key != wanted[j].Key || n.Value != wanted[j].Value {
							t.Errorf("%s is %+v, not %+v", n.Path(got[i]), n, wanted[j])
						}
					}
				}
			}
		})
	}
}

func TestListSizeIsBounded(t *testing.T) {
	list := &items{values: maxListNodes - 2}
	for _, takes := range []bool{true, false} {
		if doc := readOne(t, "a: 1\n"); list.add(doc) != takes || len(list.documents) != 1 {
			t.Errorf("%d documents", len(list.documents))
		}
	}
}

// TestItemsAreChangedOneByOne edits each item of a list separately, and parses the result with
// kubectl's parser.
func TestItemsAreChangedOneByOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var list strings.Builder
		list.WriteString("apiVersion: v1\nitems:\n")
		for range rapid.IntRange(1, 3).Draw(t, "items") {
			object := strings.TrimRight((&writer{t: t}).blockMapping(0, 2), "\n")
			list.WriteString("- " + strings.ReplaceAll(object, "\n", "\n  ") + "\n")
		}
		text := list.String() + "kind: List\n"
		objects, err := objectsOf(text, rapid.Bool().Draw(t, "keep"))
		if err != nil {
			return // some generated texts are invalid YAML
		}
		data, at := []byte(nil), 0
		var want []string
		for _, doc := range objects {
			if doc.Root.Get("items") != nil {
				return // an anchor, or a quirk of the text
			}
			before := doc.Root.AppendJSON(nil)
			e := NewEditor(doc.Root)
			editAtRandom(t, e)
			spliced, err := Splice(doc)
			if err != nil {
				spliced = doc.File.Data[doc.Start:doc.End]
				want = append(want, string(before))
			} else {
				want = append(want, string(doc.Root.AppendJSON(nil)))
			}
			data = append(append(data, text[at:doc.Start]...), spliced...)
			at = doc.End
		}
		data = append(data, text[at:]...)
		got, err := kubectl.YAMLToJSON(data)
		if err != nil {
			t.Fatalf("%v in\n%s", err, data)
		}
		wanted := `{"apiVersion":"v1","kind":"List","items":[` + strings.Join(want, ",") + "]}"
		is, failed := ParseJSON(got)
		should, err := ParseJSON([]byte(wanted))
		if failed != nil || err != nil || !Equal(is, should) {
			t.Fatalf("%s\nis read as %s\nnot       %s", data, got, wanted)
		}
	})
}
