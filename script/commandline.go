package script

import "github.com/sluice-dev/sluice/document"

// Word is one word of a command line.
type Word struct {
	// Text is what the program gets. What cannot be known stands in it as it is
	// written: "${KAFKA_HOME}/bin/kafka-server-start.sh".
	Text  string
	Known bool
	// Place is where the word is written; nowhere for what the image declares.
	Place
	// Start and end delimit the word in the script that holds it; end is 0 for a word
	// that is no piece of a script, or not one piece.
	Start, End int
}

// Call is one program that a container runs, with its arguments.
type Call struct {
	Words []Word
	// Environment is what the program gets.
	Environment *Environment
	// Source is the script in which the call stands; nil when it stands in none. Start is
	// where its statement begins there. Certain is true when it runs in any case, and as
	// itself: not in the background, say. Listed is true when nothing but its success
	// depends on its statement.
	Source          *Source
	Start           int
	Certain, Listed bool
	// Ran are the programs that ran before in the same script, or that run the call.
	Ran []string
	// Wrote is what the scripts wrote into files before.
	Wrote []FileWrite
}

// FileWrite is what a script leaves in a file.
type FileWrite struct {
	File    string
	Content Content
	// From is the directory of which the file, a directory too, is a copy.
	From string
	How  WriteMode
}

// WriteMode is how a script comes to leave something in a file.
type WriteMode uint8

const (
	// Changed means: in some other way, or perhaps not at all.
	Changed WriteMode = iota
	// Made means that the script has certainly made the file anew.
	Made
	// Added means that the script has added to what was there.
	Added
	// Generated means that a program of the image has made it of the variables.
	Generated
)

// Source is the text of a shell script, and where it is written.
type Source struct {
	Text string
	// Place is the string that holds the script, or the text of a ConfigMap.
	Place Place
	// exact is true when an offset in Text is the same in Place.
	exact bool
	// arguments are what "$@" stands for in it.
	arguments []Word
}

// At returns the place of an offset in the script.
func (s *Source) At(offset int) Place {
	place := s.Place
	if s.exact {
		place.Offset = offset
	}
	return place
}

// Editable reports whether words can be put into the script where it is written.
func (s *Source) Editable() bool { return s.exact && s.Place.Text == nil }

// commandLine returns what a container runs. The API server reads an empty command or
// args as none; a command replaces both halves of what the image declares.
func commandLine(container *document.Node, of Image, env *Environment) []Word {
	var entrypoint, declared []string
	if of != nil {
		entrypoint, declared = of.Declares()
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
