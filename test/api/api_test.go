// Package api checks with apidiff that the exported Go API is compatible with the releases.
package api

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

func TestCompatibleWithReleases(t *testing.T) {
	current := load(t, root)
	for _, commit := range []string{"5e3bb6e", "7d3f8612", "78f4d595"} {
		t.Run(commit, func(t *testing.T) {
			for _, change := range incompatibilities(release(t, commit), current) {
				t.Errorf("%s\nKeep the old name in the package's deprecated.go.", change)
			}
		})
	}
}

// Some names of 976e3f8 cannot be restored, because of an import cycle or because 5e3bb6e gave
// them another meaning. The upgrade guide must list each of them.
func TestBreaksSinceFirstReleaseAreDocumented(t *testing.T) {
	guide, err := os.ReadFile(filepath.Join(root, "docs", "upgrades.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, change := range incompatibilities(release(t, "976e3f8"), load(t, root)) {
		if name := qualifiedName(change); !strings.Contains(string(guide), "`"+name+"`") {
			t.Errorf("%s\nRestore it in deprecated.go, or list `%s` in docs/upgrades.md.", change, name)
		}
	}
}

var reportedName = regexp.MustCompile(`^(\S+): (?:.*, method set of \*?(\w+)|([^:]+))`)

// qualifiedName returns the subject of a change as PACKAGE.NAME or PACKAGE.TYPE.MEMBER. For a
// promoted method it returns the type that gained or lost it.
func qualifiedName(change string) string {
	match := reportedName.FindStringSubmatch(change)
	name := strings.NewReplacer("(*", "", ")", "").Replace(match[2] + match[3])
	if strings.Contains(name, "/") { // a method of an interface embedded from another package
		return path.Base(name)
	}
	return path.Base(match[1]) + "." + name
}

// release loads a commit from the git history. Without the history, as in a source archive, the
// test is skipped, and only test/surface checks that the top-level names still exist.
func release(t *testing.T, commit string) module {
	t.Helper()
	if err := exec.CommandContext(t.Context(), "git", "-C", root, "cat-file", "-e", commit).Run(); err != nil {
		t.Skipf("API compatibility is unknown: this checkout has no commit %s (%v); run git fetch --unshallow", commit, err)
	}
	dir := t.TempDir()
	archive := filepath.Join(t.TempDir(), "release.tar")
	for _, command := range [][]string{{"git", "-C", root, "archive", "--output", archive, commit}, {"tar", "-xf", archive, "-C", dir}} {
		if output, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("extracting release %s: %v: %s", commit, err, output)
		}
	}
	return load(t, dir)
}

func TestAliasesAreCompatibleAndRealChangesAreNot(t *testing.T) {
	old := writeModule(t, map[string]string{
		"a": "type Door struct{ Port int }\ntype Box struct{ Size, Lost int }\nfunc Gone() {}",
		"b": "import \"m/a\"\nfunc Open(a.Door, ...a.Door) a.Box { panic(0) }\nfunc Changed(a.Door) {}",
	})
	current := writeModule(t, map[string]string{
		"a":          "import \"m/internal/c\"\ntype Listener struct{ Port int }\ntype Door = Listener\ntype Box = c.Box",
		"b":          "import \"m/a\"\nfunc Open(a.Listener, ...a.Listener) a.Box { panic(0) }\nfunc Changed(a.Box) {}",
		"internal/c": "type Box struct{ Size int }",
	})
	var got []string
	for _, change := range incompatibilities(old, current) {
		got = append(got, qualifiedName(change))
	}
	if want := []string{"a.Box.Lost", "a.Gone", "b.Changed"}; !slices.Equal(got, want) {
		t.Errorf("incompatible: %q, want %q", got, want)
	}
}

func TestAnInternalPackageMayChangeItsDomain(t *testing.T) {
	const types = "type Rule struct{}\ntype Other struct{}"
	old := writeModule(t, map[string]string{
		"a":          "import \"m/internal/c\"\nfunc Moved(c.Rule) {}\nfunc Changed(c.Rule) {}",
		"internal/c": types,
	})
	current := writeModule(t, map[string]string{
		"a":              "import \"m/internal/acl/c\"\nfunc Moved(c.Rule) {}\nfunc Changed(c.Other) {}",
		"internal/acl/c": types,
	})
	if got := incompatibilities(old, current); len(got) != 1 || qualifiedName(got[0]) != "a.Changed" {
		t.Errorf("incompatible: %q, want only a.Changed", got)
	}
}

// writeModule loads a module named m whose packages have the given declarations.
func writeModule(t *testing.T, declarations map[string]string) module {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{"go.mod": "module m\ngo 1.26\n"}
	for name, source := range declarations {
		files[name+"/source.go"] = "package " + path.Base(name) + "\n" + source + "\n"
	}
	for name, content := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return load(t, dir)
}
