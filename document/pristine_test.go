package document

import (
	"fmt"
	"strings"
	"testing"
)

// TestAChangeCostsTheSameInALongList counts allocations, which would grow with the list if editing
// one item copied, parsed or walked all of it.
func TestAChangeCostsTheSameInALongList(t *testing.T) {
	for name, form := range map[string][3]string{
		"YAML": {"kind: List\nitems:\n", "- kind: Pod\n  spec:\n    hostPID: true\n    image: 'kafka-%d'\n    command: [run]\n", ""},
		"JSON": {`{"kind": "List", "items": [{}`, `, {"kind": "Pod", "spec": {"hostPID": true, "image": "kafka-%d", "command": ["run"]}}`, "]}"},
	} {
		t.Run(name, func(t *testing.T) {
			cost := func(objects int) float64 {
				var text strings.Builder
				text.WriteString(form[0])
				for i := range objects {
					fmt.Fprintf(&text, form[1], i)
				}
				doc := readOne(t, text.String()+form[2])
				admission := doc.Editor(doc.Root)
				for _, pod := range doc.Root.Get("items").Items() {
					admission.Set(pod, "changed", NewBool(true))
				}
				spec := doc.Root.Get("items").Items()[objects/2].Get("spec")
				return testing.AllocsPerRun(3, func() {
					admission.Append(spec.Get("command"), NewString("again"))
					pristine, err := doc.Pristine(spec)
					if err != nil {
						t.Fatal(err)
					}
					e, own := NewEditor(pristine.Root), pristine.Find(spec)
					e.Remove(own.Get("hostPID"))
					e.Replace(own.Get("image"), NewString("kafka"))
					if edits, err := Edits(pristine); err != nil || len(edits) != 2 {
						t.Fatalf("%v, %v", edits, err)
					}
				})
			}
			if short, long := cost(20), cost(2000); long > 2*short {
				t.Errorf("%.0f allocations in a list of 20 objects, %.0f in one of 2000", short, long)
			}
		})
	}
}

// TestVerifyParsesOnlyNearTheChange counts allocations to check that a splice is verified by
// parsing only the surrounding text.
func TestVerifyParsesOnlyNearTheChange(t *testing.T) {
	text := func(variables int) string {
		return "spec:\n  env:\n" + strings.Repeat("  - {name: a}\n", variables) + "  image: kafka\n"
	}
	cost := func(variables int) float64 {
		return testing.AllocsPerRun(3, func() {
			doc := readOne(t, text(variables))
			NewEditor(doc.Root).Append(doc.Root.At("spec", "env"), NewString("b"))
			if edits, err := Edits(doc); err != nil || len(edits) != 1 {
				t.Fatalf("%v, %v", edits, err)
			}
		})
	}
	const variables = 2000
	reading := testing.AllocsPerRun(3, func() { readOne(t, text(variables)) })
	if changing := cost(variables) - reading; changing > reading/4 {
		t.Errorf("%.0f allocations for a change, and %.0f to read all", changing, reading)
	}
}

func TestPristineHasTheWholeList(t *testing.T) {
	doc := readOne(t, "items: [{a: 1}, {b: 2}]\nkind: List\n")
	b := doc.Root.Get("items").Items()[1].Get("b")
	pristine, err := doc.Pristine(b)
	if err != nil || !Equal(pristine.Root, doc.Root) {
		t.Fatalf("%s, %v", pristine.Root.AppendJSON(nil), err)
	}
	NewEditor(pristine.Root).Replace(pristine.Find(b), NewNumber(3))
	if text, err := Splice(pristine); err != nil || string(text) != "items: [{a: 1}, {b: 3}]\nkind: List\n" {
		t.Errorf("%s, %v", text, err)
	}
	if b.Value != "2" {
		t.Error("the original has changed")
	}
}
