package workload

import (
	"strings"
	"testing"

	"github.com/magiconair/properties"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// settingsOf parses a text as if it came from a ConfigMap.
func settingsOf(text string) fileProperties {
	return readProperties(script.ContentOf(&script.ConfigText{Text: document.Text{Value: text}}, document.NewString("mount")))
}

func TestPropertiesParseAsInJava(t *testing.T) {
	for _, test := range []struct{ name, text, want string }{
		{"equals sign", "k=v", "v"},
		{"colon", "k : v", "v"},
		{"white space", "k \t v w ", "v w"},
		{"nothing", "k", ""},
		{"an empty value", "k=", ""},
		{"an equals sign in the value", "k=a=b:c", "a=b:c"},
		{"the last line wins", "k=1\nk=2", "2"},
		{"indented", "  \t k=v", "v"},
		{"on two lines", "k=a,\\\n    b", "a,b"},
		{"an escaped backslash at the end", "k=a\\\\\nb=c", `a\`},
		{"a comment that ends in a backslash", "# comment \\\nk=v", "v"},
		{"another comment", "! k=x\nk=v\n!k=y", "v"},
		{"an escape", `k=a\tb\u0041\:`, "a\tbA:"},
		{"an escaped name", `a\=b=1` + "\nk=v", "v"},
		{"CRLF line endings", "a=b\r\nk=v\r\n", "v"},
		{"a name on two lines", "k\\\n  = v", "v"},
		{"a continuation at the end of the file", "k=v\\", "v"},
		{"Latin-1", "k=\u00e4", "Ã¤"},
		{"a separator that is escaped", "k=a\\=b", "a=b"},
		{"a name with a dot", "a.k=1\nk=v", "v"},
	} {
		t.Run(test.name, func(t *testing.T) {
			setting, ok := settingsOf(test.text).settings["k"]
			if !ok || !setting.Known || setting.Value != test.want {
				t.Errorf("got %+v", setting)
			}
		})
	}
}

func TestMalformedPropertiesAreUnknown(t *testing.T) {
	read := settingsOf("a=1\nk=\\u12\nb=2")
	if read.complete || read.settings["a"].Known || !read.settings["b"].Known {
		t.Errorf("got %+v", read)
	}
}

// loader is the reference parser, with its ${...} expansion disabled.
var loader = properties.Loader{Encoding: properties.ISO_8859_1, DisableExpansion: true}

// FuzzProperties compares this package's parser with the reference.
func FuzzProperties(f *testing.F) {
	f.Add("a=b\n# c\\\nd : e\\\n  f\ng\nh=\\u0041\ni\\ j=k\n\\\n\nl=m\\\\\n")
	f.Add("broker.id=0\r\nlisteners=A://:1,\\\r\n B://:2")
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, script.HiddenMark) || strings.Contains(text, `u0000`) || strings.Contains(strings.ReplaceAll(text, "\r\n", ""), "\r") || strings.Contains(text, "\f") {
			return
		}
		whole, err := loader.LoadBytes([]byte(strings.ReplaceAll(text, "\r\n", "\n")))
		read := settingsOf(text)
		if strings.Contains(strings.ReplaceAll(text, "\r\n", "\n"), "\\\n") || strings.HasSuffix(text, "\\") {
			return // the reference keeps the line break in a continued name
		}
		if err != nil {
			return // unlike Java, the reference rejects an empty name, for example
		}
		compareProperties(t, whole, read)
	})
}

func compareProperties(t *testing.T, whole *properties.Properties, read fileProperties) {
	t.Helper()
	for _, name := range whole.Keys() {
		value, _ := whole.Get(name)
		setting, ok := read.settings[name]
		if !ok || setting.Known != !strings.Contains(value, "${") || setting.Known && setting.Value != strings.TrimSpace(value) {
			if name == ServersProperty || strings.HasPrefix(name, "server.") {
				continue
			}
			t.Errorf("%q is %q in the reference and %+v here", name, value, setting)
		}
	}
	if _, servers := read.settings[ServersProperty]; !servers && len(read.settings) != whole.Len() {
		t.Errorf("the reference parses %v, but this package parses %+v", whole.Keys(), read.settings)
	}
}
