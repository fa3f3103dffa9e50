// Package script follows what a container runs: which programs it starts with which arguments and
// variables, and what its scripts leave in files. It knows shells and files; what a program of
// an image does it asks an interface.
package script

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/document"
)

// maxShells bounds how deeply shells may call shells in what is read.
const maxShells = 3

// maxCalls bounds the programs of one command line that are looked at.
const maxCalls = 256

// Reader follows a container's command line to the programs that it runs.
type Reader struct {
	images    Images
	Container *document.Node
	// image is that of the container; nil for one of which nothing is known.
	image Image
	// Environment is what the kubelet gives the container.
	Environment *Environment
	// Outside is where files come from that no script writes; nil is nowhere.
	Outside *Disk

	Calls []Call
	// Wrote is what the scripts wrote into files so far, in their order.
	Wrote []FileWrite
	// Unreadable is true when there is a script that is no shell script.
	Unreadable bool
	// parsed are the long scripts that were read; see shared for others.
	parsed map[string]*syntax.File
	// scripted is true when there is a script at all.
	scripted bool
	// sourced is true when a script reads another one that cannot be seen.
	sourced bool
	depth   int
	// lines counts the lines that were handled.
	lines int
}

// setup is what a command line finds when it runs.
type setup struct {
	environment *Environment
	source      *Source
	start       int
	certain     bool
	listed      bool
	ran         []string
	// doubts is how many branches it stands in, any of which may not be taken.
	doubts int
}

// ReadCommand follows what a container runs, whose image may be nil.
func ReadCommand(known Images, pod, container *document.Node, of Image) *Reader {
	r := &Reader{images: known, Container: container, image: of, Environment: ReadEnvironment(pod, container, nil)}
	r.follow(commandLine(container, of, r.Environment), setup{environment: r.Environment})
	return r
}

// LookFurther looks at what comes from outside of the object, and reports whether the
// container may run something else by that.
func (r *Reader) LookFurther(pod *document.Node, outside *Disk) bool {
	r.Outside = outside
	refers := RefersToConfigMaps(r.Container)
	if refers {
		r.Environment = ReadEnvironment(pod, r.Container, outside.See)
	}
	if !refers && !r.scripted && !r.RunsScript() {
		return false
	}
	r.Calls, r.Wrote, r.Unreadable, r.sourced, r.lines = nil, nil, false, false, 0
	r.follow(commandLine(r.Container, r.image, r.Environment), setup{environment: r.Environment})
	return true
}

// follow reads a command line, through wrappers and shells.
func (r *Reader) follow(words []Word, at setup) {
	for len(words) > 0 {
		program := path.Base(words[0].Text)
		if configures, makes := r.images.Configures(words[0].Text); configures {
			if makes {
				return // what follows it is no command
			}
			at.ran = append(slices.Clone(at.ran), words[0].Text)
			words = words[1:]
			continue
		}
		if known, ok := wrappers[program]; ok {
			words, at.environment = known.unwrap(words[1:], at.environment)
			continue
		}
		if program == "su" || program == "runuser" {
			if i := slices.IndexFunc(words, func(w Word) bool { return w.Text == "-c" }); i > 0 && i+1 < len(words) {
				r.script(words[i+1], nil, at)
			}
			return
		}
		if !slices.Contains(shells, program) {
			break
		}
		operands, isScript := shellOperands(words[1:])
		if isScript {
			if len(operands) > 0 {
				r.script(operands[0], operands[min(2, len(operands)):], at) // the second one is $0
			}
			return
		}
		words = operands // a file that the shell runs is the program
	}
	if len(words) == 0 {
		return
	}
	r.mountedScript(words[0], at)
	if len(r.Calls) < maxCalls {
		r.Calls = append(r.Calls, Call{
			Words: words, Environment: at.environment, Source: at.source,
			Start: at.start, Certain: at.certain, Listed: at.listed, Ran: at.ran, Wrote: slices.Clip(r.Wrote),
		})
	}
}

// script reads what a shell is given to run, with these arguments.
func (r *Reader) script(given Word, arguments []Word, at setup) {
	r.scripted = true
	script := Source{Text: given.Text, Place: given.Place, arguments: arguments}
	if node := given.Node; node != nil && given.Place.Text == nil && given.End == 0 {
		// The script is read as it is written. What the kubelet replaces looks like a
		// command substitution to a shell and is looked up there, so that places in
		// the script stay what they are.
		script.Text, script.exact = Scalar(node), true
		if strings.Contains(script.Text, "$$(") {
			script.Text, script.exact = strings.ReplaceAll(script.Text, "$$(", "$("), false
		}
	}
	if !r.readScript(&script, at) {
		r.Unreadable = true
	}
}

// mountedScript reads a program that is a shell script in a ConfigMap.
func (r *Reader) mountedScript(program Word, at setup) {
	script := r.findScript(program.Text)
	if script != nil {
		r.readScript(script, at)
	}
}

// findScript returns the shell script that a file of the container is, when it comes
// from a ConfigMap.
func (r *Reader) findScript(file string) *Source {
	if r.Outside == nil || !path.IsAbs(file) {
		return nil
	}
	found, ok := r.Outside.Locate(r.Container, path.Clean(file))
	if !ok {
		return nil
	}
	text, _ := r.Outside.text(found)
	if text == nil || !isShell(text.Value) {
		return nil
	}
	return &Source{Text: text.Value, Place: Place{Node: found.Mount, Text: text}, exact: true}
}

// Read returns what a file of the container holds by now.
func (r *Reader) Read(file string) Content {
	for _, w := range slices.Backward(r.Wrote) {
		if w.File == file {
			return w.Content
		}
		if rest, below := strings.CutPrefix(file, w.File+"/"); below && w.From != "" {
			if copied := r.Outside.read(r.Container, path.Join(w.From, rest)); len(copied) > 0 {
				return copied
			}
		}
	}
	return r.Outside.read(r.Container, file)
}

// write notes what a script leaves in a file.
func (r *Reader) write(w FileWrite) {
	if r.lines += len(w.Content); r.lines > maxLines {
		w.Content = Anything(Place{})
	}
	r.Wrote = append(r.Wrote, w)
}

// RunsScript reports whether a container runs a script that somebody brought along.
func (r *Reader) RunsScript() bool {
	return slices.ContainsFunc(r.Calls, func(c Call) bool { return isScriptFile(c.Words[0].Text) })
}

// Hides reports whether a container may start something in a script that was not seen.
func (r *Reader) Hides() bool { return r.sourced || r.RunsScript() }

// isScriptFile tells a script that somebody brought along from the tools of the
// images and of the system.
func isScriptFile(program string) bool {
	base, directory := path.Base(program), path.Dir(program)
	for _, tool := range []string{"kafka-", "connect-", "zookeeper-", "zk", "trogdor"} {
		if strings.HasPrefix(base, tool) {
			return false
		}
	}
	switch directory {
	case "/bin", "/usr/bin", "/sbin", "/usr/sbin":
		return false
	case ".":
		return strings.HasSuffix(base, ".sh")
	default:
		return true
	}
}
