package webhook

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/fsnotify/fsnotify"
)

// settleTime is the debounce interval for file changes. One volume update produces several events.
const settleTime = 500 * time.Millisecond

// watchFiles calls load whenever a watched path changes, until the context is canceled. watch must
// add directories rather than files, because the kubelet updates a volume by swapping a symlink.
func watchFiles(ctx context.Context, log *slog.Logger, load func(), watch func(*fsnotify.Watcher) error) error {
	watcher, err := fsnotify.NewWatcher()
	if err != nil {
		return err
	}
	defer func() { _ = watcher.Close() }()
	if err := watch(watcher); err != nil {
		return err
	}
	// Load once immediately, to pick up changes from before the watch started.
	settled := time.NewTimer(0)
	defer settled.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-settled.C:
			load()
		case err := <-watcher.Errors:
			log.Error("error watching mounted files", "error", err)
		case event := <-watcher.Events:
			if event.Has(fsnotify.Create) {
				// It may be a new directory. Ignore errors, since it may already be gone.
				_ = watchAll(watcher, event.Name)
			}
			settled.Reset(settleTime)
		}
	}
}

// watchAll watches a directory recursively, or the parent directory of a file.
func watchAll(watcher *fsnotify.Watcher, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return watcher.Add(filepath.Dir(path))
	}
	return filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil
		case err != nil:
			return err
		case entry.IsDir():
			return watcher.Add(name)
		default:
			return nil
		}
	})
}
