package cli

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
)

// sources finds the lines that findings speak of: in the file that is reported on, or in
// another one, of which it reads the last again.
type sources struct {
	app        *app.App
	own, other *document.File
}

// of makes a file the one that is reported on.
func (s *sources) of(result *app.ReviewedInput) func(verdict.Location) (string, int) {
	s.own = cmp.Or(result.File, document.NewFile(result.Input.Name, nil))
	return s.line
}

// reach is how much of a line is taken to each side of a place, in bytes: more than a report
// shows of it.
const reach = 1000

func (s *sources) line(at verdict.Location) (text string, column int) {
	file := s.own
	if at.File != file.Name {
		file = s.read(at.File)
	}
	excerpt, column := file.Excerpt(at.Line, at.Column, reach)
	return string(excerpt), column
}

// read reads another file. One that cannot be read twice has no lines.
func (s *sources) read(name string) *document.File {
	if s.other == nil || s.other.Name != name {
		s.other = document.NewFile(name, nil)
		if in := (&app.Input{Name: name}); !in.ReadsOnce() {
			// What cannot be read now was read before: there is no excerpt of it.
			if file, err := s.app.Read(context.Background(), in); err == nil {
				s.other = file
			}
		}
	}
	return s.other
}
