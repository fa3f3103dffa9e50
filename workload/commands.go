package workload

import (
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// Command is a program invocation in a container.
type Command struct {
	Container *document.Node
	// Words holds the program name and its arguments.
	Words []script.Word
}

// Commands returns the invocations of the named programs, in any directory, in the command lines
// and inline scripts of an object's containers. It does not read scripts in ConfigMaps or images.
func Commands(root *document.Node, names ...string) []Command {
	spec := podOf(root).Get("spec")
	var all []Command
	for _, container := range slices.Concat(spec.Get("initContainers").Items(), spec.Get("containers").Items()) {
		if !Mentions(container, names...) {
			continue
		}
		for _, call := range script.ReadCommand(By(catalogue.BuiltIn()), podOf(root), container, nil).Calls {
			if slices.Contains(names, path.Base(call.Words[0].Text)) {
				all = append(all, Command{container, call.Words})
			}
		}
	}
	return all
}

// Mentions reports whether a container's command or args contain any of the texts.
func Mentions(container *document.Node, texts ...string) bool {
	for _, field := range []string{"command", "args"} {
		for _, word := range container.Get(field).Items() {
			if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(word.Text(), text) }) {
				return true
			}
		}
	}
	return false
}

// Containers returns the pod's init containers followed by its regular containers.
func (w *Workload) Containers() []*document.Node {
	return slices.Concat(w.Pod.At("spec", "initContainers").Items(), w.Pod.At("spec", "containers").Items())
}
