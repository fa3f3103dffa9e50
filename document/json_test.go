package document

import (
	"errors"
	"strings"
	"testing"
)

func TestParseJSONRecordsPositions(t *testing.T) {
	text := " {\"a\" : [1, \"x\\n\", {\"é\":null}] ,\n\t\"b\":true}\n"
	root := parse(t, text)
	for _, c := range []struct {
		node       *Node
		key, value string
	}{
		{root, "", strings.TrimSpace(text)},
		{root.Get("a"), `"a"`, `[1, "x\n", {"é":null}]`},
		{root.Get("a").Items()[1], "", `"x\n"`},
		{root.Get("a").Items()[2].Get("é"), `"é"`, "null"},
		{root.Get("b"), `"b"`, "true"},
	} {
		source := c.node.Source
		if got := text[source.Start:source.End]; got != c.value || !source.Written {
			t.Errorf("%s is %q, want %q", c.node.Path(root), got, c.value)
		}
		if c.key == "" && source.Key != -1 || c.key != "" && !strings.HasPrefix(text[source.Key:], c.key) {
			t.Errorf("the key of %s is at %d", c.node.Path(root), source.Key)
		}
	}
	if got := root.Get("a").Items()[1].Text(); got != "x\n" {
		t.Errorf("the text is %q", got)
	}
}

func TestParseJSONErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "line 1, column 1: unexpected end of JSON input",
		"  ":                            "line 1, column 3: unexpected end of JSON input",
		`{"a":`:                         "line 1, column 6: unexpected end of JSON input",
		`{"a":"x`:                       "line 1, column 8: unexpected end of JSON input",
		"{\n\"a\":1,\n}":                "line 2, column 6: unexpected comma: a value is missing before or after it",
		"[1,,2]":                        "line 1, column 4: unexpected comma: a value is missing before or after it",
		`{"a":1}}`:                      "line 1, column 8: unexpected content after the JSON value",
		`{"a":1} {}`:                    "line 1, column 9: unexpected content after the JSON value",
		`{"a":{"b":1,"b":2}}`:           "line 1, column 13: duplicate key b",
		`{a:1}`:                         "line 1, column 2: expected a key or a value",
		`{"a" 1}`:                       "line 1, column 6: expected \":\" after the key",
		`{"a":1 "b":2}`:                 "line 1, column 8: expected \",\" or \"}\"",
		`[1 2]`:                         "line 1, column 4: expected \",\" or \"]\"",
		`["é",tru]`:                     "line 1, column 9: expected true, false or null; strings need double quotes",
		`["\d"]`:                        "line 1, column 3: invalid escape sequence `\\d` in string",
		"[\"\xff\"]":                    "line 1, column 3: invalid UTF-8",
		"\ufeff{}":                      "line 1, column 1: expected a key or a value",
		"nul":                           "line 1, column 4: unexpected end of JSON input",
		strings.Repeat("[", MaxDepth+2): "line 1, column 514: nested too deeply",
	} {
		_, err := ParseJSON([]byte(text))
		if _, ok := errors.AsType[*SyntaxError](err); !ok || err.Error() != want {
			t.Errorf("%.20q: %v, want %s", text, err, want)
		}
	}
}

func TestParseJSONDoesNotHoldOnToItsInput(t *testing.T) {
	data := []byte(`{"key":"value"}`)
	root, err := ParseJSON(data)
	if err != nil {
		t.Fatal(err)
	}
	for i := range data {
		data[i] = '!'
	}
	if got := root.Get("key").Text(); got != "value" {
		t.Errorf("the value became %q", got)
	}
}
