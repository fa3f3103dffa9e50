package app

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/sluice-dev/sluice/document"
)

// maxFileSize is the size limit for one input, in bytes. It fits a dump of a whole cluster but
// rejects most accidental arguments, such as disk images.
const maxFileSize = 64 << 20

// Limits, in bytes, on the inputs cached between collecting cluster state and the review. Files
// beyond the limit are read twice. Lists have a higher limit because they would also be parsed
// twice.
const (
	maxCachedSize     = 2 << 20
	maxCachedListSize = 64 << 20
)

// StandardInput is the argument that selects standard input, and its name in messages.
const StandardInput = "-"

// Input is one file to read.
type Input struct {
	Name string
	// Failed is set if the file is already known to be unreadable.
	Failed error
	// Kept caches the file if it has already been read.
	Kept *document.File
	// known holds the parse results retained for a file that will be read again.
	known *document.Kept
	// Found is true if the file was found in a directory rather than named as an argument.
	Found bool
	// regular is true if the file is known to be a regular file, which can be read again.
	regular bool
}

// Read returns the content of an input. A cached file is returned once and then released.
func (a *App) Read(ctx context.Context, in *Input) (*document.File, error) {
	if kept := in.Kept; kept != nil {
		in.Kept = nil
		return kept, nil
	}
	data, err := a.readData(ctx, in)
	if err != nil {
		return nil, err
	}
	file := document.NewFile(in.Name, data)
	file.Resume(in.known)
	return file, nil
}

// Doubt warns, once per file, about invalid characters in it and, if required is true, about an
// empty file.
func (a *App) Doubt(file *document.File, required bool) {
	if a.Warned[file.Name] {
		return
	}
	a.Warned[file.Name] = true
	if stray := file.Stray(); stray != nil {
		a.Warn(fmt.Errorf("%w; otherwise the cluster receives U+FFFD instead", stray))
	}
	if required && len(bytes.TrimSpace(file.Data)) == 0 {
		a.Warn(fmt.Errorf("%s: the input is empty; check whether the command that produced it failed", file.Name))
	}
}

func (a *App) readData(ctx context.Context, in *Input) ([]byte, error) {
	switch {
	case in.Failed != nil:
		return nil, in.Failed
	case in.IsStandard():
		return Interruptible(ctx, func() ([]byte, error) { return readAll(in.Name, a.Stdin) })
	case in.ReadsOnce():
		return Interruptible(ctx, func() ([]byte, error) { return ReadFile(in.Name) })
	default:
		return ReadFile(in.Name)
	}
}

// readContext reads a context file. It caches files that can be read only once, because
// check --fix loads the cluster state several times.
func (a *App) readContext(ctx context.Context, in *Input) (*document.File, error) {
	if file, ok := a.ContextRead[in.Name]; ok {
		return file, nil
	}
	once := in.ReadsOnce()
	file, err := a.Read(ctx, in)
	if err == nil && once {
		a.ContextRead[in.Name] = file
	}
	return file, err
}

// Interruptible runs read and returns early if ctx is done, since a terminal or pipe may block
// forever. An abandoned read continues until the program exits.
func Interruptible[T any](ctx context.Context, read func() (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		value, err := read()
		done <- result{value, err}
	}()
	select {
	case read := <-done:
		return read.value, read.err
	case <-ctx.Done():
		var none T
		return none, ctx.Err()
	}
}

// ReadFile reads a file of at most 64 MiB.
func ReadFile(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, Readable(name, err)
	}
	defer func() { _ = file.Close() }()
	return readAll(name, file)
}

// IsStandard reports whether the input is standard input.
func (in *Input) IsStandard() bool { return in.Name == StandardInput }

// ReadsOnce reports whether the input can be read only once, like standard input or a pipe.
func (in *Input) ReadsOnce() bool {
	if in.regular {
		return false
	}
	if in.IsStandard() {
		return true
	}
	info, err := os.Stat(in.Name)
	return err == nil && !info.Mode().IsRegular()
}

func readAll(name string, from io.Reader) ([]byte, error) {
	var data bytes.Buffer
	if file, ok := from.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			data.Grow(int(min(info.Size(), maxFileSize)) + bytes.MinRead)
		}
	}
	if _, err := data.ReadFrom(io.LimitReader(from, maxFileSize+1)); err != nil {
		return nil, Readable(name, err)
	}
	if data.Len() > maxFileSize {
		return nil, fmt.Errorf("%s: file exceeds the limit of %d MiB; split it into smaller files", name, maxFileSize>>20)
	}
	return data.Bytes(), nil
}

// Readable prefixes err with the file name and drops the name of the failed system call:
// "manifest.yaml: no such file or directory".
func Readable(name string, err error) error {
	if name == "" {
		return errors.New("empty file name; check for an unset shell variable")
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err
	}
	return fmt.Errorf("%s: %w", name, err)
}
