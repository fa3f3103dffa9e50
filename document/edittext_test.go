package document

import "testing"

func TestEditTextPreservesUnchangedText(t *testing.T) {
	hold := func(root *Node, e *Editor) { e.Set(root, "hold", NewBool(true)) }
	for _, c := range []struct {
		name, text string
		edit       func(root *Node, e *Editor)
		want       string
	}{
		{"YAML", "# mine\nconcurrency: 2 # two\n", hold, "# mine\nconcurrency: 2 # two\nhold: true\n"},
		{"YAML without line break at the end", "a: 1", hold, "a: 1\nhold: true"},
		{"YAML after a separator", "---\na: 1\n", hold, "---\na: 1\nhold: true\n"},
		{"JSON", `{"a":1}`, hold, `{"a":1,"hold":true}`},
		{"JSON with spaces around it", " {\"a\": 1} \n", hold, " {\"a\": 1, \"hold\": true} \n"},
		{"JSON of several lines", "{\n  \"a\": 1\n}", hold, "{\n  \"a\": 1,\n  \"hold\": true\n}"},
		{"an empty object", "{}", hold, `{"hold": true}`},
		{"an existing key", "hold: false # why?\na: 1\n", hold, "hold: true # why?\na: 1\n"},
		{"a nested key", "proxyMetadata:\n  A: \"1\"\n", func(root *Node, e *Editor) {
			e.Set(e.Ensure(root, "proxyMetadata", Mapping), "B", NewString("true"))
		}, "proxyMetadata:\n  A: \"1\"\n  B: \"true\"\n"},
		{"nothing", "a:   1\n\n", func(*Node, *Editor) {}, "a:   1\n\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got, err := EditText(c.text, c.edit); err != nil || got != c.want {
				t.Errorf("%q (%v), want %q", got, err, c.want)
			}
		})
	}
}

func TestEditTextRejectsNonObjects(t *testing.T) {
	for text, want := range map[string]string{
		"":                    "the text contains no object",
		" # nothing\n":        "the text contains no object",
		"null":                "the text contains no object",
		"hello":               "line 1, column 1: expected an object, found a string",
		"[1]":                 "line 1, column 1: expected an object, found a list",
		"a: 1\n---\nb: 2\n":   "line 3, column 1: expected one YAML document, found several",
		"a: [":                "line 1, column 5: expected a value",
		"a: 1\na: 2\n":        "line 2, column 1: duplicate key a, first defined on line 1",
		"a: &a [1]\nhold: *a": "line 2, column 1: hold: the value is shared through a YAML alias: expand the alias, or make the change manually",
	} {
		got, err := EditText(text, func(root *Node, e *Editor) {
			if list := root.Get("hold"); list != nil {
				e.Append(list, NewNumber(2))
			}
		})
		if err == nil || err.Error() != want || got != "" {
			t.Errorf("%q: %q, %v, want %s", text, got, err, want)
		}
	}
}
