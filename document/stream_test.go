package document

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// readAll formats each document as JSON, and each error as the user sees it.
func readAll(text string) []string {
	var results []string
	for doc, err := range Read(NewFile("f.yaml", []byte(text))) {
		if err != nil {
			results = append(results, err.Error())
			continue
		}
		results = append(results, string(doc.Root.AppendJSON(nil)))
	}
	return results
}

type readCase struct {
	name, input string
	want        []string
}

func runReadCases(t *testing.T, cases []readCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := readAll(c.input)
			if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", c.want) {
				t.Errorf("got\n  %s\nwant\n  %s", strings.Join(got, "\n  "), strings.Join(c.want, "\n  "))
			}
		})
	}
}

func TestAStreamIsSplitAsKubectlDoes(t *testing.T) {
	runReadCases(t, []readCase{
		{"nothing", "", nil},
		{"only white space", " \n\t\n", nil},
		{"only comments and separators", "# a\n---\n# b\n---\n\n---", nil},
		{"null is empty", "---\nnull\n---\n~\n", nil},
		{"one document", "a: 1\n", []string{`{"a":1}`}},
		{"leading separator", "---\na: 1\n", []string{`{"a":1}`}},
		{"separator at the end", "a: 1\n---\n", []string{`{"a":1}`}},
		{"separator without line break", "a: 1\n---", []string{`{"a":1}`}},
		{"several", "a: 1\n---\nb: 2\n---\nc: 3", []string{`{"a":1}`, `{"b":2}`, `{"c":3}`}},
		{"comment after the separator", "--- # one\na: 1\n---# two\nb: 2\n", []string{`{"a":1}`, `{"b":2}`}},
		{"spaces after the separator", "---   \na: 1\n---\t\r\nb: 2\n", []string{`{"a":1}`, `{"b":2}`}},
		{"an indented separator is content", "a: |\n  x\n  ---\n  y\n", []string{`{"a":"x\n---\ny\n"}`}},
		{"content after the separator", "a: 1\n--- b: 2\nc: 3\n---\nd: 4\n",
			[]string{`{"a":1}`, "f.yaml:2:5: only a comment may follow --- on its line", `{"d":4}`}},
		{"four dashes", "a: 1\n----\n---\nd: 4\n",
			[]string{`{"a":1}`, "f.yaml:2:4: only a comment may follow --- on its line", `{"d":4}`}},
		{"end marker", "a: 1\n...\n---\nb: 2\n...\n", []string{`{"a":1}`, `{"b":2}`}},
		{"comment after the end marker", "a: 1\n... # end\n# more\n", []string{`{"a":1}`}},
		{"content after the end marker", "a: 1\n...\nb: 2\n---\nc: 3\n",
			[]string{`f.yaml:3:1: kubectl ignores everything after a "..." line: start a new document with ---`, `{"c":3}`}},
		{"directive", "%YAML 1.2\n---\na: 1\n",
			[]string{"f.yaml:1:1: kubectl does not support %YAML directives: remove the line", `{"a":1}`}},
		{"a broken document between two", "a: 1\n---\nb: [\n---\nc: 3\n",
			[]string{`{"a":1}`, "f.yaml:4:1: expected a value", `{"c":3}`}},
		{"Windows line ends", "a: 1\r\nb: |\r\n  x\r\n  y\r\n---\r\nc: 3\r\n", []string{`{"a":1,"b":"x\ny\n"}`, `{"c":3}`}},
		{"byte order mark", "\ufeffa: 1\n---\n\ufeffb: 2\n", []string{`{"a":1}`, `{"b":2}`}},
		{"byte order mark and separator", "\ufeff---\na: 1\n", []string{`{"a":1}`}},
		{"a final newline is added", "a: |\n  x", []string{`{"a":"x\n"}`}},
		{"a final newline is added with CR line endings", "a: 1\rb: |\r  x", []string{`{"a":1,"b":"x\n"}`}},
	})
}

func TestStreamStartingWithABraceIsTriedAsJSON(t *testing.T) {
	runReadCases(t, []readCase{
		{"one object", "\n {\"a\": 1}\n", []string{`{"a":1}`}},
		{"objects in a row", `{"a":1}{"b":2} {"c":3}`, []string{`{"a":1}`, `{"b":2}`, `{"c":3}`}},
		{"numbers stay as they are written", `{"a":1.0,"b":1e3,"c":12345678901234567890}`, []string{`{"a":1.0,"b":1e3,"c":12345678901234567890}`}},
		{"then YAML", "{\"a\":1}\n---\nb: 2\n", []string{`{"a":1}`, `{"b":2}`}},
		{"then JSON after a separator", "{\"a\":1}\n---\n{\"b\":2}\n", []string{`{"a":1}`, `{"b":2}`}},
		{"many, then YAML", "{\"a\":1}{\"b\":2}\n---\nc: 3\n", []string{`{"a":1}`, `{"b":2}`, `{"c":3}`}},
		{"YAML in braces", "{a: 1, b: [x, z]}\n", []string{`{"a":1,"b":["x","z"]}`}},
		{"comma at the end, as YAML allows", `{"a": 1,}`, []string{`{"a":1}`}},
		{"comment, as YAML allows", "{\"a\": 1, # c\n \"b\": 2}", []string{`{"a":1,"b":2}`}},
		{"a comma is missing", "{\n  \"a\": 1\n  \"b\": 2\n}\n---\nc: 3\n",
			[]string{"f.yaml:3:3: expected \",\" or \"}\"", `{"c":3}`}},
		{"truncated", `{"a": {"b": 1}`, []string{"f.yaml:1:15: unexpected end of JSON input"}},
		{"an invalid literal", `{"a": tru}`, []string{`{"a":"tru"}`}},
		{"broken after two objects", "{\"a\":1}{\"b\":2}{c: 3}\n---\nd: 4\n",
			[]string{`{"a":1}`, `{"b":2}`, "f.yaml:1:16: expected a key or a value", `{"d":4}`}},
		{"duplicate key", "{\"a\": 1,\n \"a\": 2}", []string{"f.yaml:2:2: duplicate key a"}},
		{"a list after an object", `{"a":1}[2]`, []string{`{"a":1}`, "f.yaml:1:8: expected an object with apiVersion and kind, found a list"}},
	})
}

func TestLastDuplicateKeyWins(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"a: 1\nb: 2\na: 3\n", "f.yaml:3:1: duplicate key a, first defined on line 1"},
		{"x: &x 1\na: *x\na: {b: 1, b: 2}\n", "f.yaml:3:1: duplicate key a, first defined on line 2\nf.yaml:3:11: duplicate key b, first defined on line 3"},
		{"true: 1\nyes: 2\n", "f.yaml:2:1: duplicate key true, first defined on line 1"},
		{bigMapping(100) + "k7: again\n", "f.yaml:101:1: duplicate key k7, first defined on line 8"},
		{"x: &x {a: 1}\n<<: *x\na: 2\n", ""},
	} {
		sameAsKubectl(t, c.text)
		doc := firstOf(t, NewFile("f.yaml", []byte(c.text)))
		if err := errors.Join(doc.Repeated...); fmt.Sprint(err) != cmp.Or(c.want, "<nil>") {
			t.Errorf("%q: %v", c.text, err)
		}
	}
}

func TestSplicePreservesDuplicateKeys(t *testing.T) {
	text := "spec:\n  a: 1\n  # first\nspec:\n  a: 2\n  b: 3\n  a: 4\n"
	doc := firstOf(t, NewFile("f.yaml", []byte(text)))
	spec := doc.Root.Get("spec")
	NewEditor(doc.Root).Set(spec, "c", NewString("new"))
	got, err := Splice(doc)
	if want := text + "  c: new\n"; err != nil || string(got) != want {
		t.Errorf("%v\n%s", err, got)
	}
}

func TestYAMLErrorsHavePositions(t *testing.T) {
	template := ": this looks like an unrendered template: render it first, for example with helm template"
	runReadCases(t, []readCase{
		{"tab before a key", "a:\n\tb: 1\n", []string{"f.yaml:2:1: tabs are not allowed for indentation: use spaces"}},
		{"tab in a block scalar", "a: |\n\tb\n", []string{"f.yaml:2:1: tabs are not allowed for indentation: use spaces"}},
		{"tab after a dash", "a:\n-\tb: 1\n", []string{"f.yaml:2:2: tabs are not allowed for indentation: use spaces"}},
		{"tab that only YAML 1.2 allows", "a:\n- \tb\n", []string{"f.yaml:2:3: tabs are not allowed for indentation: use spaces"}},
		{"template as a value", "a: b\nname: {{ .Values.name }}\n", []string{"f.yaml:2:7" + template}},
		{"template in a value", "name: {{ .Values.name }}-kafka\n", []string{"f.yaml:1:7" + template}},
		{"template as a line", "metadata:\n  labels:\n    {{- include \"labels\" . | nindent 4 }}\n", []string{"f.yaml:3:5" + template}},
		{"template around lines", "{{- if .Values.enabled }}\na: 1\n{{- end }}\n", []string{"f.yaml:1:1" + template}},
		{"template with quotes in quotes", "name: {{ template \"a\" . }}\nlabels:\n  app: \"{{ template \"b\" . }}\"\n", []string{"f.yaml:3:9" + template}},
		{"template that sets a variable", "{{ $a := .Values }}\na: b\n", []string{"f.yaml:1:1" + template}},
		{"an unrelated template is not reported", "a: |\n  {{ x }}\nb: c\nd: e: f\n", []string{`f.yaml:4:5: unexpected ": ": quote the value, or check the indentation`}},
		{"a template in quotes is text", "a: \"{{ x }}\"\n", []string{`{"a":"{{ x }}"}`}},
		{"a list", "- a\n- b\n", []string{"f.yaml:1:1: expected an object with apiVersion and kind, found a list"}},
		{"a scalar", "\n\nhello\n", []string{"f.yaml:3:1: expected an object with apiVersion and kind, found a string"}},
		{"a number", "42\n", []string{"f.yaml:1:1: expected an object with apiVersion and kind, found a number"}},
		{"unknown alias", "a: *b\n", []string{"f.yaml:1:4: the alias *b has no anchor &b above it in this document"}},
		{"an anchor of another document", "a: &b 1\n---\nc: *b\n", []string{`{"a":1}`, "f.yaml:3:4: the alias *b has no anchor &b above it in this document"}},
		{"an anchor that contains itself", "a: &b [1, *b]\n", []string{"f.yaml:1:11: the value of the anchor &b contains itself"}},
		{"merge of a scalar", "a:\n  <<: 1\n", []string{"f.yaml:2:7: a merge key (<<) needs a mapping or a list of mappings"}},
		{"a list as a key", "? [a]\n: b\n", []string{"f.yaml:1:3: a key must be a string, not a list or a mapping"}},
		{"null as a key", "~: a\n", []string{`f.yaml:1:1: kubectl cannot parse the key "~": put it in quotes`}},
		{"infinity", "a: .inf\n", []string{"f.yaml:1:4: kubectl cannot parse the value .inf: put it in quotes if it is a string"}},
		{"a tag that does not match its value", "a: !!int b\n", []string{"f.yaml:1:10: kubectl cannot parse the value b: put it in quotes if it is a string"}},
		{"open quotes", "a: 1\nb: \"c\nd: e\n", []string{"f.yaml:2:4: unterminated quoted string"}},
		{"open brackets", "a: [b, c\nd: e\n", []string{"f.yaml:2:2: expected \",\" or \"]\""}},
		{"two colons", "a: b: c\n", []string{`f.yaml:1:5: unexpected ": ": quote the value, or check the indentation`}},
		{"a misindented key", "a:\n  b: 1\n c: 2\n", []string{"f.yaml:3:2: expected a key: check the indentation and quotes on this line and the lines above"}},
		{"a misindented item", "a:\n  - b\n c: d\n", []string{"f.yaml:3:2: expected a key: check the indentation and quotes on this line and the lines above"}},
		{"a list that becomes a mapping", "a:\n- b\n- c\n  d: e\n", []string{`f.yaml:4:4: unexpected ": ": quote the value, or check the indentation`}},
		{"a list in the line of its key", "a: - b\n", []string{"f.yaml:1:4: unexpected list item: start the list on its own line"}},
		{"a value with @", "a: @b\n", []string{"f.yaml:1:4: a value cannot begin with @: put it in quotes"}},
		{"a backslash", `a: "\d"`, []string{`f.yaml:1:5: unknown escape sequence in double quotes: write \\ for a backslash, or use single quotes`}},
		{"an escape that only YAML 1.2 knows", `a: "b\/c"`, []string{`f.yaml:1:6: kubectl cannot parse this document, probably because of this: unknown escape sequence in double quotes: write \\ for a backslash, or use single quotes`}},
		{"braces that kubectl reads differently", "a: {1:}\n", []string{"f.yaml:1:5: kubectl parses this key differently: put it in quotes"}},
		{"brackets that kubectl reads differently", "a: [1:]\n", []string{`f.yaml:1:5: kubectl parses this as "1:": put it in quotes`}},
		{"content after the value", "{a: 1} b\n", []string{"f.yaml:1:8: unexpected content after the document's value"}},
		{"control character", "a: 1\nb: \x01\n", []string{"f.yaml:2:4: control characters are not allowed"}},
		{"a directive of YAML 1.1", "# c\n%YAML 1.1\n---\na: 1\n", []string{"f.yaml:2:1: kubectl does not support %YAML directives: remove the line", `{"a":1}`}},
		{"a no-break space as a blank line", "a: 1\n\u00a0\nb: 2\n", []string{"f.yaml:2:1: no-break space (U+00A0) instead of a regular space: replace or remove it"}},
		{"a no-break space that indents", "a:\n  b: 1\n \u00a0c: 2\n", []string{"f.yaml:3:2: no-break space (U+00A0) instead of a regular space: replace or remove it"}},
		{"a no-break space in a string is not reported", "a: b\u00a0c\nd: e: f\n", []string{`f.yaml:2:5: unexpected ": ": quote the value, or check the indentation`}},
		{"two files with byte order marks in one", "\ufeff# c\na: 1\n\ufeff# c\na: 1\n", []string{"f.yaml:3:1: invisible byte order mark inside a document: remove it, or start a new document with ---"}},
		{"columns count characters", "a: {é: ü, ö: @}\n", []string{"f.yaml:1:14: a value cannot begin with @: put it in quotes"}},
	})
}

func TestScalarsResolveAsInKubectl(t *testing.T) {
	runReadCases(t, []readCase{
		{"booleans of YAML 1.1", "a: [yes, No, ON, off, y, N, true, False, TRUE, tRue, yesterday]\n",
			[]string{`{"a":[true,false,true,false,true,false,true,false,true,"tRue","yesterday"]}`}},
		{"in quotes", "a: ['yes', \"no\"]\nb: |-\n  on\n", []string{`{"a":["yes","no"],"b":"on"}`}},
		{"nulls", "a: ~\nb: null\nc: Null\nd:\ne: \"\"\nf: [null, ~]\n", []string{`{"a":null,"b":null,"c":null,"d":null,"e":"","f":[null,null]}`}},
		{"integers", "a: [0, 1, -1, +1, 017, 0x1F, 0b11, 0o17, 1_000, 00, -0, 08]\n",
			[]string{`{"a":[0,1,-1,1,15,31,3,15,1000,0,0,8]}`}},
		{"floats", "a: [1.5, 1.0, 1e3, .5, 5., 1e21, -.5]\n", []string{`{"a":[1.5,1,1000,0.5,5,1e+21,-0.5]}`}},
		{"large integers", "a: [9223372036854775807, 9223372036854775808, 18446744073709551616]\n",
			[]string{`{"a":[9223372036854775807,9223372036854775808,18446744073709552000]}`}},
		{"strings that begin like numbers", "a: [500m, 3.7.0, 2024-01-01, 10.0.0.1, 1:30, 12abc, 1e, \"-\", 2024-01-01T00:00:00Z, 0x, 1e400]\n",
			[]string{`{"a":["500m","3.7.0","2024-01-01","10.0.0.1","1:30","12abc","1e","-","2024-01-01T00:00:00Z","0x","1e400"]}`}},
		{"keys", "yes: 1\n017: 2\n1.50: 3\n2024-01-01: 4\n'no': 5\n12: 6\n",
			[]string{`{"true":1,"15":2,"1.5":3,"2024-01-01":4,"no":5,"12":6}`}},
		{"tags", "a: !!str 5\nb: !!int \"5\"\nc: !!binary aGk=\nd: !mine x\ne: ! 5\nf: !!float 5\n",
			[]string{`{"a":"5","b":5,"c":"hi","d":"x","e":"5","f":5}`}},
	})
}

func TestAliasesAndMergeKeysAreResolvedAsKubectlDoes(t *testing.T) {
	runReadCases(t, []readCase{
		{"alias", "a: &x {b: 1}\nc: *x\nd: [*x, *x]\n", []string{`{"a":{"b":1},"c":{"b":1},"d":[{"b":1},{"b":1}]}`}},
		{"alias of a scalar and as a key", "a: &x b\n*x : *x\n", []string{`{"a":"b","b":"b"}`}},
		{"anchor on an empty value", "a: &x\nb: *x\n", []string{`{"a":null,"b":null}`}},
		{"a duplicate anchor", "a: &x 1\nb: &x 2\nc: *x\n", []string{`{"a":1,"b":2,"c":2}`}},
		{"merge, then override", "a: &x {b: 1, c: 2}\nd:\n  <<: *x\n  c: 3\n", []string{`{"a":{"b":1,"c":2},"d":{"b":1,"c":3}}`}},
		{"a merge overrides earlier keys", "a: &x {b: 1}\nd:\n  b: 3\n  <<: *x\n", []string{`{"a":{"b":1},"d":{"b":1}}`}},
		{"of several mappings the first wins", "a: &x {b: 1}\nc: &y {b: 2, d: 3}\ne:\n  <<: [*x, *y]\n", []string{`{"a":{"b":1},"c":{"b":2,"d":3},"e":{"d":3,"b":1}}`}},
		{"merge of an inline mapping", "a:\n  <<: {b: 1}\n  c: 2\n", []string{`{"a":{"b":1,"c":2}}`}},
		{"a merge key in quotes is a key", "a:\n  '<<': 1\n", []string{`{"a":{"<<":1}}`}},
	})
}

func bigMapping(keys int) string {
	var b strings.Builder
	for i := range keys {
		fmt.Fprintf(&b, "k%d: %d\n", i, i)
	}
	return b.String()
}

func TestHostileInputIsRejected(t *testing.T) {
	deep := strings.Repeat("[", 100_000)
	for _, c := range []struct{ name, input, want string }{
		{"deep brackets", "a: " + deep, "nested too deeply"},
		{"deep JSON", `{"a":` + deep, "nested too deeply"},
		{"just too deep", "a: " + strings.Repeat("[", MaxDepth+1) + strings.Repeat("]", MaxDepth+1), "nested too deeply"},
		{"deep indentation", deepMapping(MaxDepth + 10), "nested too deeply"},
		{"a billion laughs", laughs("[", "]", 9), "expand to too many values"},
		{"laughs by merging", laughs("{<<: [", "]}", 9), "expand to too many values"},
		{"many aliases of a large list", "a: &a [" + strings.Repeat("x,", 5000) + "]\nb: [" + strings.Repeat("*a,", 5000) + "]\n", "expand to too many values"},
		{"too many values", "a: [" + strings.Repeat("1,", MaxNodes) + "]\n", "more than 1000000 values in one document: split it"},
		{"too many values of JSON", `{"a":{"b":[` + strings.Repeat("1,", MaxNodes) + "1]}}", "more than 1000000 values in one document: split it"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := readAll(c.input + "\n---\nok: true\n")
			if len(got) != 2 || !strings.Contains(got[0], c.want) || got[1] != `{"ok":true}` {
				t.Errorf("got %.300q, want an error with %q and then the next document", got, c.want)
			}
		})
	}
}

// Each of these inputs takes quadratic time in a naive parser.
func TestOddLargeInputIsReadInLinearTime(t *testing.T) {
	if testing.Short() {
		t.Skip("slow under the race detector, and not concurrent")
	}
	const size = 1 << 20
	fill := func(pattern string) string { return strings.Repeat(pattern, size/len(pattern)) }
	keys := bigMapping(50_000)
	indented := "  " + strings.ReplaceAll(strings.TrimSuffix(keys, "\n"), "\n", "\n  ") + "\n"
	for _, c := range []struct {
		name, input string
		want        int // documents
	}{
		{"one line of brackets", "a: [" + fill("[], ") + "]\n", 1},
		{"one line of tabs", "a: \"" + fill("\t") + "\"\n", 1},
		{"carriage returns", "a: '" + fill("x\r") + "'\n", 1},
		{"line breaks of YAML 1.1", "a: '" + fill("\u0085") + "'\n", 1},
		{"tags", "a: [" + fill("!mine x, ") + "]\n", 1},
		{"anchors", "a: [" + fill("&a x, ") + "]\n", 1},
		{"floats", "a: [" + fill("1.5, ") + "]\n", 1},
		{"many keys that both libraries compare", keys + "z: &z 1\n", 1},
		{"many keys overridden by a merge", "a: &a\n" + indented + "b:\n" + indented + "  <<: *a\n", 1},
		{"a long block scalar", "a: |+\n" + fill("  x\n\n"), 1},
		{"a long folded scalar", "a: >\n" + fill("  x\n"), 1},
		{"comments", fill("# x\n") + "a: 1\n" + fill("# x\n"), 1},
		{"separators", fill("---\n"), 0},
		{"many objects of JSON", fill(`{"a":1}`), size / len(`{"a":1}`)},
	} {
		t.Run(c.name, func(t *testing.T) {
			documents := 0
			for _, err := range Read(NewFile("f", []byte(c.input))) {
				if err != nil {
					t.Fatal(err)
				}
				documents++
			}
			if documents != c.want {
				t.Errorf("read %d documents, want %d", documents, c.want)
			}
		})
	}
}

func deepMapping(depth int) string {
	var b strings.Builder
	for i := range depth {
		b.WriteString(strings.Repeat(" ", i) + "a:\n")
	}
	return b.String()
}

func laughs(opening, closing string, levels int) string {
	var b strings.Builder
	b.WriteString("l0: &l0 {a0: 1, b0: 2, c0: 3}\n")
	for i := 1; i <= levels; i++ {
		alias := fmt.Sprintf("*l%d", i-1)
		fmt.Fprintf(&b, "l%d: &l%d %s%s%s\n", i, i, opening, strings.Repeat(alias+", ", 9)+alias, closing)
	}
	return b.String()
}

func TestALargeFileIsReadInOneLineOrInMany(t *testing.T) {
	if testing.Short() {
		t.Skip("slow under the race detector, and not concurrent")
	}
	entry := `{name: "é", value: 'x'}`
	long := "a: [" + strings.Repeat(entry+", ", 100_000) + entry + "]\n"
	many := "a:\n" + strings.Repeat("- "+entry+"\n", 100_001)
	for _, text := range []string{long, many, strings.ReplaceAll(many, "\n", "\r\n")} {
		for doc, err := range Read(NewFile("f", []byte(text))) {
			if err != nil {
				t.Fatal(err)
			}
			items := doc.Root.Get("a").Items()
			last := items[len(items)-1]
			if len(items) != 100_001 || text[last.Source.Start:last.Source.End] != entry {
				t.Errorf("read %d items, the last at %q", len(items), text[last.Source.Start:last.Source.End])
			}
		}
	}
}

func TestTheConsumerMayStopAtAnyDocument(t *testing.T) {
	for _, text := range []string{"a: 1\n---\nb: [\n---\nc: 1\n", `{"a":1}{"b":2}`, "{\"a\":1}\n---\nb: 1\n---\nc: 1", "{a: 1}\n---\n--- x\n"} {
		total := len(readAll(text))
		for stop := 1; stop <= total; stop++ {
			seen := 0
			for range Read(NewFile("", []byte(text))) {
				if seen++; seen == stop {
					break
				}
			}
			if seen != stop {
				t.Errorf("%q: stopped at %d instead of %d", text, seen, stop)
			}
		}
	}
}

func TestDocumentRanges(t *testing.T) {
	text := "a: 1\n--- # two\nb: 2\n---\n\n---\nc: 3"
	var got []string
	for doc, err := range Read(NewFile("", []byte(text))) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, text[doc.Start:doc.End])
	}
	if want := `["a: 1\n" "b: 2\n" "c: 3"]`; fmt.Sprintf("%q", got) != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestUnwantedDocumentsAreNotParsed(t *testing.T) {
	file := NewFile("f.yaml", []byte("a: 1\n---\nb: [\n---\na: 2\n"))
	var got []string
	for doc, err := range ReadObjects(file, func(text []byte) bool { return strings.HasPrefix(string(text), "a:") }) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s at line %d", doc.Root.AppendJSON(nil), doc.Position(doc.Root).Line))
	}
	if want := `["{\"a\":1} at line 1" "{\"a\":2} at line 5"]`; fmt.Sprintf("%q", got) != want {
		t.Errorf("got %q", got)
	}
}
