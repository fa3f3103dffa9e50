package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
)

// inPlace writes the changes back to the input files.
type inPlace struct{}

func (inPlace) write(result *app.ReviewedInput) error {
	if len(result.Spliced) == 0 {
		return nil
	}
	return rewrite(result.File, result.Content())
}

func (inPlace) End() error { return nil }

// rewrite atomically replaces a file's content, keeping its encoding and permissions. For a
// symbolic link, it replaces the target.
func rewrite(file *document.File, text []byte) (err error) {
	name := file.Name
	content, err := file.Encode(text)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return app.Readable(name, err)
	}
	info, err := os.Stat(target)
	if err != nil {
		return app.Readable(name, err)
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s: cannot modify a file that is not a regular file", name)
	}
	fresh, err := os.CreateTemp(filepath.Dir(target), "."+filepath.Base(target)+".*")
	if err != nil {
		return app.Readable(name, err)
	}
	defer func() {
		if err != nil {
			_ = os.Remove(fresh.Name())
			err = fmt.Errorf("%s: %w; the file was not changed", name, err)
		}
	}()
	_, err = fresh.Write(content)
	err = errors.Join(err, fresh.Chmod(info.Mode()), keepOwner(fresh, info), fresh.Sync(), fresh.Close())
	if err != nil {
		return err
	}
	return os.Rename(fresh.Name(), target)
}
