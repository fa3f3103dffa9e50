package document

import (
	"strings"
	"testing"
)

func TestItemwiseParsingMatchesWholeParsing(t *testing.T) {
	for _, text := range []string{
		"apiVersion: v1\nitems:\n- a: 1\n  b: |\n    x\n\n    - y\n- c:\n  - d\n  - e: f\n# g\n-   h: &i {j: k}\n    l: *i\nkind: List\nmetadata:\n  resourceVersion: \"\"\n",
		"items:\r\n- a: 1\r\n\r\n- b: 2",
		"kind: List\nitems:\n- - a\n  - b\n- c\n- \n",
	} {
		file := NewFile("f", []byte(text))
		want, err := readYAMLValue(file, 0, len(text), nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := readList(file, 0, len(text), nil)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		wanted := allNodes(want)
		for i, n := range allNodes(got) {
			if other := wanted[i]; n.Source != other.Source || n.Key != other.Key || n.Value != other.Value || n.Kind != other.Kind {
				t.Errorf("%q: %s is %+v, not %+v", text, n.Path(got), n, other)
			}
		}
		if !Equal(got, want) {
			t.Errorf("%q is read as %s", text, got.AppendJSON(nil))
		}
	}
}

func TestErrorsInALargeListAreReported(t *testing.T) {
	for text, want := range map[string]string{
		"items:\n- a: 1\n- a: @\n":                    "f:3:6: a value cannot begin with @: put it in quotes",
		"kind: List\nitems:\n- a: 1\nkind: List\n":    "f:4:1: duplicate key kind, first defined on line 1",
		"items:\n- a: 1\nb: {\n":                      "f:4:1: ",
		"items: [1]\n":                                "f:1:1: more than 1000000 values in one document: split it, or export less at a time, for example with kubectl get -n NAMESPACE",
		"items:\n  - a\n":                             "f:1:1: more than 1000000 values",
		"items:\n- a\n...\nb: 1\n":                    "f:1:1: more than 1000000 values",
		"a: 1\n":                                      "f:1:1: more than 1000000 values",
		"items:\n- a: &b 1\n- c: *b\nkind: PodList\n": "f:3:6: the alias *b has no anchor &b above it in this document",
	} {
		if _, err := readList(NewFile("f", []byte(text)), 0, len(text), nil); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestALargeListIsReadAndChanged(t *testing.T) {
	if testing.Short() {
		t.Skip("slow under the race detector, and not concurrent")
	}
	many := "[" + strings.Repeat("1,", MaxNodes/2+1) + "1]"
	for _, text := range []string{
		"items:\n- a: " + many + "\n  b: 2\n- a: " + many + "\n  b: 3\nkind: List\n",
		`{"items":[{"a":` + many + `,"b":2},{"a":` + many + `,"b":3}]}`,
	} {
		doc := firstOf(t, NewFile("f", []byte(text)))
		items := doc.Root.Get("items").Items()
		if len(items) != 2 || items[1].Get("b").Value != "3" {
			t.Fatalf("%d items", len(items))
		}
		NewEditor(doc.Root).Replace(items[1].Get("b"), NewNumber(4))
		if got, err := Splice(doc); err != nil || string(got) != strings.Replace(text, "3", "4", 1) {
			t.Error(err)
		}
	}
}
