//go:build unix

package atomicfile_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/sluice-dev/sluice/internal/files/atomicfile"
)

func TestWriteReplacesTheTargetOfALink(t *testing.T) {
	directory := t.TempDir()
	target, link := filepath.Join(directory, "target"), filepath.Join(directory, "link")
	if err := errors.Join(os.Symlink("target", link), atomicfile.Write(link, []byte("old")), os.Chmod(target, 0o400)); err != nil {
		t.Fatal(err)
	}
	reader, err := os.Open(target)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Close() }()
	if err := atomicfile.Write(link, []byte("new")); err != nil {
		t.Fatal(err)
	}
	seen := make([]byte, 3)
	if _, err := reader.Read(seen); err != nil || string(seen) != "old" {
		t.Errorf("an open reader sees %q, %v", seen, err)
	}
	if content, err := os.ReadFile(target); err != nil || string(content) != "new" {
		t.Errorf("the target has %q, %v", content, err)
	}
	if info, err := os.Stat(target); err != nil || info.Mode().Perm() != 0o400 {
		t.Errorf("the permissions were not kept: %v, %v", info, err)
	}
	if entries, err := os.ReadDir(directory); err != nil || len(entries) != 2 || entries[0].Type() != os.ModeSymlink {
		t.Errorf("the directory has %v, %v", entries, err)
	}
}

func TestWriteRejectsADevice(t *testing.T) {
	if err := atomicfile.Write(os.DevNull, nil); !errors.Is(err, atomicfile.ErrNotRegular) {
		t.Errorf("got %v", err)
	}
}
