package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A block is a fenced block of a page, without its indentation.
type block struct {
	language, text string
	line           int
	// after is the paragraph that follows it.
	after string
}

var fenced = regexp.MustCompile("(?ms)^( *)```(\\w*)\n(.*?\n) *```$")

func blocksOf(page string) (all []block) {
	for _, at := range fenced.FindAllStringSubmatchIndex(page, -1) {
		var text strings.Builder
		for line := range strings.Lines(page[at[6]:at[7]]) {
			text.WriteString(strings.TrimPrefix(line, page[at[2]:at[3]]))
		}
		after, _, _ := strings.Cut(strings.TrimSpace(page[at[1]:]), "\n\n")
		all = append(all, block{page[at[4]:at[5]], text.String(), strings.Count(page[:at[0]], "\n") + 1, after})
	}
	return all
}

// Started returns the only block of a page that contains text, for a test that runs it. The arguments must
// be string literals, because TestEveryConfigIsStartedOrMarked looks for the calls.
func Started(t testing.TB, page, text string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(Root, page))
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, one := range blocksOf(string(content)) {
		if strings.Contains(one.text, text) {
			found = append(found, one.text)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%s has %d blocks with %q; name a text that only one has", page, len(found), text)
	}
	return found[0]
}
