package cli

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/verdict"
)

// sources provides source excerpts for findings. It holds the file being reported on and caches the
// most recently used other file.
type sources struct {
	app        *app.App
	own, other *document.File
}

// of selects the file being reported on and returns the excerpt lookup.
func (s *sources) of(result *app.ReviewedInput) func(verdict.Location) (string, int) {
	s.own = cmp.Or(result.File, document.NewFile(result.Input.Name, nil))
	return s.line
}

// excerptRadius is the number of bytes taken on each side of a position. It exceeds what any report
// shows.
const excerptRadius = 1000

func (s *sources) line(at verdict.Location) (text string, column int) {
	file := s.own
	if at.File != file.Name || file.IsGenerated() {
		file = s.read(at.File)
	}
	excerpt, column := file.Excerpt(at.Line, at.Column, excerptRadius)
	return string(excerpt), column
}

// read returns another file. A file that cannot be read twice is treated as empty.
func (s *sources) read(name string) *document.File {
	if s.other == nil || s.other.Name != name {
		s.other = document.NewFile(name, nil)
		if in := (&app.Input{Name: name}); !in.ReadsOnce() {
			// The file was readable earlier. If it no longer is, omit the excerpt.
			if file, err := s.app.Read(context.Background(), in); err == nil {
				s.other = file
			}
		}
	}
	return s.other
}
