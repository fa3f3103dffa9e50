// Package script statically interprets a container's command: which programs it starts, with which
// arguments and environment, and which files its scripts write. It understands shells and common
// text tools. Image-specific programs are described through the Images interface.
package script

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/document"
)

// maxShells limits the nesting of shells.
const maxShells = 3

// maxCalls limits the calls recorded for one container.
const maxCalls = 256

// Reader interprets a container's command line and records the programs that it runs.
type Reader struct {
	images    Images
	Container *document.Node
	// image describes the container's image, or is nil if that is unknown.
	image Image
	// Environment is the environment that the kubelet gives the container.
	Environment *Environment
	// Outside provides the files that no script writes. If it is nil, they are unknown.
	Outside *Disk

	Calls []Call
	// Wrote lists the file writes so far, in order.
	Wrote []FileWrite
	// Unreadable is true if a script could not be parsed as a shell script.
	Unreadable bool
	// parsed caches the scripts that are too large for scriptCache.
	parsed map[string]*syntax.File
	// scripted is true if the command includes any script.
	scripted bool
	// sourced is true if a script sources a file that cannot be read.
	sourced bool
	depth   int
	// lines counts the lines processed so far.
	lines int
	// trace is set by TraceCommand, and receives the calls.
	trace *Trace
}

// callContext is the state in which a command line runs.
type callContext struct {
	environment *Environment
	source      *Source
	start       int
	certain     bool
	listed      bool
	ran         []string
	// conditionals is the number of enclosing branches that may not be taken.
	conditionals int
}

// ReadCommand interprets a container's command using only the object itself. image may be nil.
func ReadCommand(images Images, pod, container *document.Node, image Image) *Reader {
	r := &Reader{images: images, Container: container, image: image, Environment: ReadEnvironment(pod, container, nil)}
	r.follow(commandLine(container, image, r.Environment), callContext{environment: r.Environment})
	return r
}

// LookFurther interprets the command again with ConfigMaps and volumes available, and reports
// whether that may have changed the result.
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
	r.follow(commandLine(r.Container, r.image, r.Environment), callContext{environment: r.Environment})
	return true
}

// follow interprets a command line, looking through wrappers and shells.
func (r *Reader) follow(words []Word, at callContext) {
	for len(words) > 0 {
		program := path.Base(words[0].Text)
		if configures, makes := r.images.Configures(words[0].Text); configures {
			if makes {
				return // its arguments are not a command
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
				r.script(operands[0], operands[min(2, len(operands)):], at) // the second operand is $0
			}
			return
		}
		if len(operands) == 0 {
			r.trace.markDynamic() // the script comes from standard input
		}
		words = operands // the script file is the program
	}
	if len(words) == 0 {
		return
	}
	r.record(words, at)
}

// record notes a call, after the calls in the program itself if that is a mounted script.
func (r *Reader) record(words []Word, at callContext) {
	interpreted := r.mountedScript(words[0], at)
	if r.trace != nil {
		_, mounted := r.Outside.Locate(r.Container, words[0].Text)
		r.trace.add(words, at, interpreted, mounted)
	} else if len(r.Calls) < maxCalls {
		r.Calls = append(r.Calls, Call{
			Words: words, Environment: at.environment, Source: at.source,
			Start: at.start, Certain: at.certain, Listed: at.listed, Ran: at.ran, Wrote: slices.Clip(r.Wrote),
		})
	}
}

// script interprets the script passed to a shell, with the given arguments.
func (r *Reader) script(given Word, arguments []Word, at callContext) {
	r.scripted = true
	if !given.Known {
		r.trace.markDynamic()
	}
	script := Source{Text: given.Text, Place: given.Place, arguments: arguments}
	if node := given.Node; node != nil && given.Place.Text == nil && given.End == 0 {
		// Parse the text as written, so that offsets stay valid. The kubelet's $(NAME) parses as a
		// command substitution and is resolved there.
		script.Text, script.exact = Scalar(node), true
		if strings.Contains(script.Text, "$$(") {
			script.Text, script.exact = strings.ReplaceAll(script.Text, "$$(", "$("), false
		}
	}
	if !r.readScript(&script, at) {
		r.Unreadable = true
	}
}

// mountedScript interprets a program if it is a shell script from a ConfigMap, and reports whether
// it did.
func (r *Reader) mountedScript(program Word, at callContext) bool {
	script := r.findScript(program.Text)
	if script == nil || !r.readScript(script, at) {
		return false
	}
	r.trace.markRead(script)
	return true
}

// findScript returns the shell script that a ConfigMap provides at a container path, or nil.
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

// Read returns the current content of a file in the container.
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

// write records a file write.
func (r *Reader) write(w FileWrite) {
	if r.lines += len(w.Content); r.lines > maxLines {
		w.Content = Anything(Place{})
	}
	r.Wrote = append(r.Wrote, w)
}

// RunsScript reports whether the container runs a custom script file.
func (r *Reader) RunsScript() bool {
	return slices.ContainsFunc(r.Calls, func(c Call) bool { return isScriptFile(c.Words[0].Text) })
}

// Hides reports whether the container may start something from a script that was not read.
func (r *Reader) Hides() bool { return r.sourced || r.RunsScript() }

// isScriptFile reports whether a program is a custom script, rather than a Kafka, ZooKeeper or
// system tool.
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
