// Package atomicfile writes files so that a reader sees either the old or the new content, even if
// the writer is interrupted or the disk fills up.
package atomicfile

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// ErrNotRegular is returned for a name that is a directory, device or pipe.
var ErrNotRegular = errors.New("cannot modify a file that is not a regular file")

// Write replaces the content of a file, or creates it. An existing file keeps its permissions, and a
// symbolic link keeps pointing to it.
func Write(name string, content []byte) error {
	mode := fs.FileMode(0o600) // until the permissions are copied
	old, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		old, mode = nil, 0o666
	case err != nil:
		return err
	case !old.Mode().IsRegular():
		return ErrNotRegular
	}
	target := resolve(name)
	// The leading dot hides the file from a run that walks this directory.
	fresh, err := os.OpenFile(filepath.Join(filepath.Dir(target), "."+filepath.Base(target)+"."+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(fresh.Name()) }()
	_, err = fresh.Write(content)
	if old != nil {
		err = errors.Join(err, keepOwner(fresh, old), fresh.Chmod(old.Mode()))
	}
	if err := errors.Join(err, fresh.Sync(), fresh.Close()); err != nil {
		return err
	}
	return os.Rename(fresh.Name(), target)
}

// maxLinks is the number of symbolic links that Linux follows.
const maxLinks = 40

// resolve follows symbolic links, also to a file that does not exist yet.
func resolve(name string) string {
	for range maxLinks {
		if directory, err := filepath.EvalSymlinks(filepath.Dir(name)); err == nil {
			name = filepath.Join(directory, filepath.Base(name))
		}
		link, err := os.Readlink(name)
		if err != nil {
			break
		}
		if !filepath.IsAbs(link) {
			link = filepath.Join(filepath.Dir(name), link)
		}
		name = link
	}
	return name
}
