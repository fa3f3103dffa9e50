package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// Root is the repository's root, relative to a package directly below test/.
const Root = "../.."

// Files returns the content of the repository's files whose slash-separated path matches pattern,
// by path. It skips build output and hidden directories, and fails the test if nothing matches.
func Files(t testing.TB, pattern string) map[string]string {
	t.Helper()
	wanted := regexp.MustCompile(pattern)
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(Root), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (entry.Name()[0] == '.' || slices.Contains([]string{"bin", "dist", "principal/target"}, path)):
			return fs.SkipDir
		case entry.Type().IsRegular() && wanted.MatchString(path):
			content, err := os.ReadFile(filepath.Join(Root, path))
			files[path] = string(content)
			return err
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("reading the files that match %s: found %d, error %v", pattern, len(files), err)
	}
	return files
}

var testFile = regexp.MustCompile(`^(test|release|docs)/|/(test|testdata)/|_test\.(go|rego)$`)

// Sources is like [Files], but returns only files that are part of the product.
func Sources(t testing.TB, pattern string) map[string]string {
	t.Helper()
	files := Files(t, pattern)
	for path := range files {
		if testFile.MatchString(path) {
			delete(files, path)
		}
	}
	return files
}
