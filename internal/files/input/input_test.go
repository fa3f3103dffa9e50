package input_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/sluice-dev/sluice/internal/files/input"
)

const (
	text  = "group.id=bücher\nacks=all\n"
	limit = 1 << 20
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func through[W io.WriteCloser](open func(io.Writer) W, data string) string {
	var out strings.Builder
	to := open(&out)
	must(io.WriteString(to, data))
	must(0, to.Close())
	return out.String()
}

func gzipped(data string) string { return through(gzip.NewWriter, data) }

func encoded(as encoding.Encoding) string { return must(as.NewEncoder().String(text)) }

func tarred(files ...string) string {
	var out strings.Builder
	to := tar.NewWriter(&out)
	must(0, to.WriteHeader(&tar.Header{Name: "logs/", Typeflag: tar.TypeDir}))
	for _, file := range files {
		must(0, to.WriteHeader(&tar.Header{Name: "logs/a.log", Size: int64(len(file))}))
		must(io.WriteString(to, file))
	}
	must(0, to.Close())
	return out.String()
}

func zipped(data string) string {
	var out strings.Builder
	to := zip.NewWriter(&out)
	must(io.WriteString(must(to.Create("a.log")), data))
	must(0, to.Close())
	return out.String()
}

func compressed() map[string]string {
	return map[string]string{
		"gzip": gzipped(text),
		"zstd": through(func(to io.Writer) *zstd.Encoder { return must(zstd.NewWriter(to)) }, text),
		"xz":   through(func(to io.Writer) *xz.Writer { return must(xz.NewWriter(to)) }, text),
		// Go has no bzip2 writer.
		"bzip2": string(must(hex.DecodeString("425a6839314159265359b5cde4f3000006598c0010000100023eecda000004080020002281a0627a4c85309a680d310286e1664fb00952878470de788f8bb9229c28485ae6f27980"))),
	}
}

// readers are the two ways to read an input, which must agree.
var readers = map[string]func(data string) (string, error){
	"Read": func(data string) (string, error) {
		content, err := input.Read(strings.NewReader(data), limit)
		return string(input.Text(content.Data)), err
	},
	"Stream": func(data string) (string, error) { return stream(iotest.OneByteReader(strings.NewReader(data))) },
}

func stream(from io.Reader) (string, error) {
	log, err := input.Stream(from, limit)
	if err != nil {
		return "", err
	}
	all, err := io.ReadAll(log)
	return string(all), err
}

func TestEveryFormGivesTheSameText(t *testing.T) {
	forms := compressed()
	forms["plain"], forms["UTF-8 with a mark"] = text, input.Mark+text
	forms["UTF-16LE"] = encoded(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))
	forms["UTF-16BE"] = encoded(unicode.UTF16(unicode.BigEndian, unicode.UseBOM))
	forms["UTF-16 in gzip"] = gzipped(forms["UTF-16LE"])
	forms["concatenated gzip"] = gzipped(text[:5]) + gzipped(text[5:])
	for form, data := range forms {
		for name, read := range readers {
			if got, err := read(data); err != nil || got != text {
				t.Errorf("%s of %s: %q, %v", name, form, got, err)
			}
		}
	}
}

func TestUnreadableInputIsAnError(t *testing.T) {
	bad := map[string]string{
		zipped(text):                          "zip archive; unpack it first",
		gzipped(zipped(text)):                 "zip archive",
		gzipped(gzipped(text)):                "compressed twice",
		gzipped(strings.Repeat("x", limit+1)): "exceeds",
		encoded(unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)): "UTF-16 without a byte order mark",
		encoded(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)):    "UTF-16 without a byte order mark",
		encoded(utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)):          "UTF-32",
		encoded(utf32.UTF32(utf32.BigEndian, utf32.UseBOM)):             "UTF-32",
	}
	for format, data := range compressed() {
		bad[data[:len(data)-6]] = "the " + format + " data is truncated or damaged"
	}
	for data, want := range bad {
		for name, read := range readers {
			if _, err := read(data); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", name, err, want)
			}
		}
	}
}

func TestOnlyLogsMayBeInATarArchive(t *testing.T) {
	archive := gzipped(tarred("no newline", gzipped(text), "", input.Mark+"last\n"))
	if got, err := stream(strings.NewReader(archive)); err != nil || got != "no newline\n"+text+"last\n" {
		t.Errorf("Stream: %q, %v", got, err)
	}
	if _, err := readers["Read"](archive); err == nil || !strings.Contains(err.Error(), "tar archive") {
		t.Errorf("Read: %v", err)
	}
	if _, err := stream(strings.NewReader(tarred(text, zipped(text)))); err == nil || !strings.Contains(err.Error(), `"logs/a.log" in the tar archive`) {
		t.Errorf("a zip file in the archive: %v", err)
	}
}

func TestStreamDoesNotWaitForMoreThanTheFirstLine(t *testing.T) {
	blocked := errors.New("this read would block")
	log, err := input.Stream(io.MultiReader(strings.NewReader("a\n"), iotest.ErrReader(blocked)), limit)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(log); string(got) != "a\n" || !errors.Is(err, blocked) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestEncodeRestoresTheBytes(t *testing.T) {
	data := []byte(encoded(unicode.UTF16(unicode.BigEndian, unicode.UseBOM)))
	decoded, from := input.Decode(data)
	if again, err := from.Encode(decoded); err != nil || !bytes.Equal(again, data) {
		t.Errorf("%q, %v", again, err)
	}
	if _, from := input.Decode(append(data, 0xd8, 0x00)); !from.Lossy {
		t.Error("half of a surrogate pair is not reported as a loss")
	}
}

func TestPackedNames(t *testing.T) {
	for name, want := range map[string]string{"a.yaml.gz": "a.yaml", "a.log.zst": "a.log", "a.tar.xz": "", "a.tgz": "", "a.zip": ""} {
		if inner, packed := input.Packed(name); !packed || inner != want {
			t.Errorf("%s: %q, %t", name, inner, packed)
		}
	}
	if _, packed := input.Packed("a.yaml"); packed {
		t.Error("a.yaml is not packed")
	}
}

func FuzzReadAndStreamAgree(f *testing.F) {
	for _, data := range compressed() {
		f.Add(data)
	}
	f.Add("\xff\xfea\x00\n\x00")
	f.Fuzz(func(t *testing.T, data string) {
		whole, err := readers["Read"](data)
		streamed, streamErr := stream(strings.NewReader(data))
		if err == nil && streamErr == nil && strings.TrimLeft(whole, input.Mark) != strings.TrimLeft(streamed, input.Mark) {
			t.Errorf("Read gives %q, and Stream %q", whole, streamed)
		}
	})
}
