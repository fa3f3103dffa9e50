package document

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// inUTF16 encodes text as UTF-16 with a byte order mark, in either byte order.
func inUTF16(t *testing.T, order unicode.Endianness, text string) []byte {
	t.Helper()
	data, err := unicode.UTF16(order, unicode.ExpectBOM).NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestAFileInUTF16IsReadAndKeepsItsEncoding(t *testing.T) {
	for text, place := range map[string]string{
		"# für 😀\r\na: ü\r\nb: 1\r\n":           "f:3:4",
		"{\"a\": \"ü\",\r\n\"😀\": 0, \"b\": 1}": "f:2:14",
	} {
		for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
			data := inUTF16(t, order, text)
			file := NewFile("f", data)
			doc := firstOf(t, file)
			if got := doc.Root.Get("a").Text(); got != "ü" {
				t.Errorf("a is %q", got)
			}
			if at := doc.Position(doc.Root.Get("b")).String(); at != place {
				t.Errorf("b is at %s, not %s", at, place)
			}
			if again, err := file.Encode(file.Data); err != nil || !bytes.Equal(again, data) {
				t.Errorf("%q became %q: %v", data, again, err)
			}
			if stray := file.Stray(); stray != nil {
				t.Error(stray)
			}
		}
	}
}

func TestInvalidUTF16IsNotRewritten(t *testing.T) {
	half := append(inUTF16(t, unicode.LittleEndian, "a: 1 # "), 0x3d, 0xd8)
	for _, data := range [][]byte{half, half[:len(half)-1]} {
		file := NewFile("f", data)
		if got := string(firstOf(t, file).Root.AppendJSON(nil)); got != `{"a":1}` {
			t.Errorf("read %s", got)
		}
		if _, err := file.Encode(file.Data); err == nil {
			t.Errorf("%q was encoded despite data loss", data)
		}
		if got := file.Stray(); got == nil || got.Error() != "f:1:8: invalid UTF-16 character: save the file as UTF-8" {
			t.Error(got)
		}
	}
	whole := NewFile("f", inUTF16(t, unicode.LittleEndian, "a: \ufffd"))
	if _, err := whole.Encode(whole.Data); err != nil {
		t.Error(err)
	}
}

func TestInvalidUTF8ParsesAsInKubectl(t *testing.T) {
	runReadCases(t, []readCase{
		{"in YAML", "# f\xfcr\na: \x93M\xfcller\x94\n---\nb: 2\n", []string{"{\"a\":\"\ufffdM\ufffdller\ufffd\"}", `{"b":2}`}},
		{"in JSON", "{\"a\": \"M\xfcller\", \"b\": \"\\n\xfc\"}", []string{"{\"a\":\"M\ufffdller\",\"b\":\"\\n\ufffd\"}"}},
		{"in a key", "{\xfc: [\x80, 'x']}", []string{"{\"\ufffd\":[\"\ufffd\",\"x\"]}"}},
		{"before a syntax error", "a: \x80\xfc # \x96\nb: {c: \x96\x96, d: @}\n", []string{"f.yaml:2:15: a value cannot begin with @: put it in quotes"}},
		{"before a control character", "a: \x80\xfc # \x96\nb: \x01\n", []string{"f.yaml:2:4: control characters are not allowed"}},
	})
}

func TestStrayReportsTheLikelyCharacter(t *testing.T) {
	for text, want := range map[string]string{
		"é: 1\n# f\xfcr":     "f:2:4: byte 0xfc is not valid UTF-8 (it is ü in Windows-1252): save the file as UTF-8",
		"\ufeffa: \x96 \xfc": "f:1:4: byte 0x96 is not valid UTF-8 (it is – in Windows-1252): save the file as UTF-8",
		"a: \x81":            "f:1:4: byte 0x81 is not valid UTF-8: save the file as UTF-8",
	} {
		if got := NewFile("f", []byte(text)).Stray(); got == nil || got.Error() != want {
			t.Errorf("%q: %v", text, got)
		}
	}
	if got := NewFile("f", []byte("é \ufffd")).Stray(); got != nil {
		t.Error(got)
	}
}

func TestSplicePreservesInvalidBytes(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"# f\xfcr\na: \x93x\x94 # \x96\nb: no # \x96 \xfc\nc: \x80\n", "# f\xfcr\na: \x93x\x94 # \x96\nb: new # \x96 \xfc\nc: \x80\nd: \"1\"\n"},
		{"{\"a\": \"\x93\", \"b\": \"no\"}", "{\"a\": \"\x93\", \"b\": \"new\", \"d\": \"1\"}"},
		{"a: 1\nb: f\xfcr\n", ""},
		{"a: 1\nb: [f, \x96]\n", ""},
	} {
		doc := firstOf(t, NewFile("f", []byte(test.text)))
		e := NewEditor(doc.Root)
		e.Replace(doc.Root.Get("b"), NewString("new"))
		if test.want != "" {
			e.Set(doc.Root, "d", NewString("1"))
		}
		got, err := Splice(doc)
		if string(got) != test.want || (err == nil) != (test.want != "") {
			t.Errorf("%q became %q: %v", test.text, got, err)
		}
		if err != nil && !strings.Contains(err.Error(), "not valid UTF-8") {
			t.Error(err)
		}
	}
}

func TestByteOrderMarkOnlyAtTheStart(t *testing.T) {
	for doc, err := range Read(NewFile("f", []byte("a: 1\n---\n\xff\xfe: 1\nb: {\xfe\xff: 2}\n"))) {
		if err != nil {
			t.Fatal(err)
		}
		NewEditor(doc.Root).Set(doc.Root, "c", NewString("new"))
		if _, err := Splice(doc); err != nil {
			t.Error(err)
		}
	}
}

func TestPositionsAmongStrayBytes(t *testing.T) {
	text := strings.Repeat("\x80\xfcé\xe2\x82-", chunkSize)
	file := NewFile("f", []byte(text))
	for i, column := 0, 1; i < len(text); column++ {
		size := 1
		if text[i] == "é"[0] {
			size = len("é")
		}
		if i%991 < 20 {
			if got := file.Position(i).Column; got != column {
				t.Fatalf("offset %d is in column %d, not %d", i, got, column)
			}
			if got := file.Offset(1, column); got != i {
				t.Fatalf("column %d is at %d, not %d", column, got, i)
			}
		}
		i += size
	}
}
