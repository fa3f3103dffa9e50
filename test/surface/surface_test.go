// Package surface checks that no released name is removed: commands, flags, codes, output fields,
// settings, chart values, annotations, metrics, plugin classes, and printed links to the manual.
// It also checks that no Go name is added outside internal/; test/api checks the signatures.
package surface

import (
	"flag"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/test/docs"
)

const released = "testdata/released.txt"

var update = flag.Bool("update", false, "add the current names to "+released+"; none is removed")

func releasedNames(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(released)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func TestReleasedNamesStillExist(t *testing.T) {
	before, current := releasedNames(t), surface(t)
	pages := docs.Files(t, `\.md$`)
	for _, name := range before {
		// The product may stop printing a link, but installed versions still do.
		if link, ok := strings.CutPrefix(name, "link "); ok {
			if err := docs.Resolve(pages, link); err != nil {
				t.Errorf("a released version prints a link to %v; keep an anchor or a page that points to the new place", err)
			}
			continue
		}
		// A type may become an alias and keep its members, which only test/api can see.
		if _, found := slices.BinarySearch(current, name); !found && !strings.HasPrefix(name, "go-member ") {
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

// An exported name has to be supported for good, so the public packages gain none.
func TestNewGoNamesAreInternal(t *testing.T) {
	before := releasedNames(t)
	for _, entry := range surface(t) {
		kind, name, _ := strings.Cut(entry, " ")
		if _, found := slices.BinarySearch(before, entry); !found && (kind == "go" || kind == "go-member") {
			t.Errorf("%s is a new exported name; unexport it, or move it to a package in internal/", name)
		}
	}
}

func TestMembersAreMethodsAndUntaggedFields(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "", `package p
type Set[T any] struct { Size, hidden int; Name string "json:\"name\"" }
type Reader interface { Read() }
type private struct { Field int }
func (s *Set[T]) Add() { type Local struct { Field int } }
func (s Set[T]) grow() {}
func (private) Method() {}`, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := members(file), []string{"Set.Size", "Reader.Read", "Set.Add"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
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
