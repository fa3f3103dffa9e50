// Package surface checks that no released name is removed: commands, flags, codes, output fields,
// settings, chart values, annotations, metrics, plugin classes, and the manual's pages and anchors.
// It also lists the top-level Go names; test/api checks their signatures and members.
package surface

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/test/docs"
)

const released = "testdata/released.txt"

var update = flag.Bool("update", false, "add the current names to "+released+"; none is removed")

func TestReleasedNamesStillExist(t *testing.T) {
	current := surface(t)
	text, err := os.ReadFile(released)
	if err != nil {
		t.Fatal(err)
	}
	before := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, name := range before {
		if _, found := slices.BinarySearch(current, name); !found {
			t.Errorf("%s was released and no longer exists; keep it alongside its replacement", name)
		}
	}
	if *update {
		all := slices.Concat(before, current)
		slices.Sort(all)
		if err := os.WriteFile(released, []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestReferencePagesAreComplete(t *testing.T) {
	pages := docs.Files(t, `^docs/[^/]+\.md$`)
	pageOf := map[string]string{
		"annotation": "docs/annotations.md", "label": "docs/annotations.md", "metric": "docs/metrics.md", "property": "docs/plugin.md",
	}
	for _, entry := range surface(t) {
		kind, name, _ := strings.Cut(entry, " ")
		if page, ok := pageOf[kind]; ok && !strings.Contains(pages[page], "`"+name+"`") {
			t.Errorf("%s does not describe the %s %s", page, kind, name)
		}
	}
}
