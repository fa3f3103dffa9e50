package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

const docs = ".."

func TestPagesAreUpToDate(t *testing.T) {
	generated, err := all(docs)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range generated {
		got, err := os.ReadFile(filepath.Join(docs, filepath.FromSlash(name)))
		if err != nil {
			t.Errorf("%v: run make generate", err)
			continue
		}
		if !bytes.Equal(got, want) {
			t.Errorf("docs/%s is stale: run make generate", name)
		}
	}
	for _, directory := range ownedDirectories {
		for _, name := range filesOf(t, directory) {
			if _, ok := generated[name]; !ok {
				t.Errorf("docs/%s describes something that no longer exists: run make generate", name)
			}
		}
	}
}

// filesOf returns the files in a subdirectory of docs/, as paths relative to docs/.
func filesOf(t *testing.T, directory string) (names []string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(docs, directory), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		name, err := filepath.Rel(docs, path)
		names = append(names, filepath.ToSlash(name))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
