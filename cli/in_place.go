package cli

import (
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/atomicfile"
)

// inPlace writes the changes back to the input files.
type inPlace struct{}

func (inPlace) write(result *app.ReviewedInput) error {
	if len(result.Spliced) == 0 {
		return nil
	}
	if reason := result.Input.Uneditable(); reason != "" {
		return fmt.Errorf("%s: %s", result.Input.Name, reason)
	}
	return rewrite(result.File, result.Content())
}

func (inPlace) End() error { return nil }

// rewrite atomically replaces a file's content, keeping its encoding and permissions. For a
// symbolic link, it replaces the target.
func rewrite(file *document.File, text []byte) error {
	name := file.Name
	content, err := file.Encode(text)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if err := atomicfile.Write(name, content); err != nil {
		return fmt.Errorf("%w; the file was not changed", app.Readable(name, err))
	}
	return nil
}
