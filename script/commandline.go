package script

import "github.com/sluice-dev/sluice/document"

// Word is one word of a command line.
type Word struct {
	// Text is the argument that the program receives. Unknown parts appear as written, as in
	// "${KAFKA_HOME}/bin/kafka-server-start.sh".
	Text  string
	Known bool
	// Place is where the word is written. It is zero for the image's entrypoint and command.
	Place
	// Start and End are the word's byte range in its script. End is 0 if the word is not one
	// contiguous part of a script.
	Start, End int
}

// Call is one program invocation in a container.
type Call struct {
	Words []Word
	// Environment is the program's environment.
	Environment *Environment
	// Source is the script that contains the call, or nil, and Start is the offset of its
	// statement. Certain is true if it runs unconditionally and in the foreground. Listed is true
	// if it is a top-level statement of a list, so that only its exit status matters to other
	// statements.
	Source          *Source
	Start           int
	Certain, Listed bool
	// Conditional is true if the call may be skipped although the script succeeds. Only a Trace sets it.
	Conditional bool
	// Ran lists the config-generating programs that ran earlier in the script or that wrap the
	// call.
	Ran []string
	// Wrote lists the file writes that precede the call.
	Wrote []FileWrite
}

// FileWrite is the content of a file after a script has written to it.
type FileWrite struct {
	File    string
	Content Content
	// From is set if File is a directory that was copied, and names the source directory.
	From string
	How  WriteMode
}

// WriteMode is how a script wrote a file.
type WriteMode uint8

const (
	// Changed means that the file was modified in another way, or only possibly.
	Changed WriteMode = iota
	// Made means that the script certainly created or truncated the file.
	Made
	// Added means that the script appended to the file.
	Added
	// Generated means that a program in the image generated the file from the environment.
	Generated
)

// Source is the text of a shell script and its location.
type Source struct {
	Text string
	// Place is the string or ConfigMap entry that holds the script.
	Place Place
	// exact is true if offsets in Text are also valid in Place.
	exact bool
	// arguments is the value of "$@".
	arguments []Word
}

// At returns the location of an offset in the script.
func (s *Source) At(offset int) Place {
	place := s.Place
	if s.exact {
		place.Offset = offset
	}
	return place
}

// Editable reports whether the script can be edited in place.
func (s *Source) Editable() bool { return s.exact && s.Place.Text == nil }

// commandLine returns a container's effective command line. An empty command or args counts as
// unset, and a command overrides both the image's ENTRYPOINT and its CMD.
func commandLine(container *document.Node, image Image, env *Environment) []Word {
	var entrypoint, declared []string
	if image != nil {
		entrypoint, declared = image.Declares()
	}
	command, args := container.Get("command").Items(), container.Get("args").Items()
	words := make([]Word, 0, len(command)+len(args)+2)
	declare := func(texts []string) {
		for _, text := range texts {
			words = append(words, Word{Text: text, Known: true})
		}
	}
	write := func(nodes []*document.Node) {
		for _, node := range nodes {
			text, known := env.expand(Scalar(node))
			if !known {
				text = Scalar(node)
			}
			words = append(words, Word{Text: text, Known: known, Place: At(node)})
		}
	}
	if write(command); len(command) == 0 {
		declare(entrypoint)
	}
	if write(args); len(command)+len(args) == 0 {
		declare(declared)
	}
	return words
}
