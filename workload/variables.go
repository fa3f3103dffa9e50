package workload

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// Variable returns an environment variable as the process sees it, including changes made by the
// container's command. ok is false if no visible source sets it.
func (p *Process) Variable(name string) (setting Setting, ok bool) {
	v, ok := p.environment.Get(name)
	if !ok || v.Unset {
		return Setting{}, false
	}
	return settingOf(&v), true
}

// Variables yields the explicitly set variables, in order.
func (p *Process) Variables() iter.Seq2[string, Setting] {
	return func(yield func(string, Setting) bool) {
		for v := range p.environment.All {
			if !v.Unset && !yield(v.Name, settingOf(&v)) {
				return
			}
		}
	}
}

func settingOf(v *script.Variable) Setting {
	return Setting{Value: v.Value, Known: v.Known, Place: v.Place, Source: script.FromEnv}
}

// setsVariable is like Sets for an environment variable.
func (p *Process) setsVariable(name string) mesh.Answer {
	switch v, ok := p.environment.Get(name); {
	case !ok && p.Bringer(name), ok && isOptional(&v):
		return mesh.Unknown
	case ok && !v.Unset && (!v.Known || v.Value != ""):
		return mesh.Yes
	default:
		return mesh.No
	}
}

// isOptional reports whether a variable refers to a key that cannot be read and may be missing.
func isOptional(v *script.Variable) bool {
	return !v.Known && (v.Place.Node.At("secretKeyRef", "optional").IsTrue() || v.Place.Node.At("configMapKeyRef", "optional").IsTrue())
}

// Bringer reports whether an unreadable envFrom source may set the named variable.
func (p *Process) Bringer(name string) bool { return p.environment.Bringer(name) != nil }

// Complete reports whether the whole config is known, so that a property that Property does not
// find is certainly unset.
func (p *Process) Complete() bool {
	switch p.Reading {
	case Read:
		return !p.underlain || p.file.complete
	case Unclear:
		return false
	default:
		return p.file.complete || p.writtenByImage()
	}
}

// Lines yields the properties from the command line in order, and then those from the config file
// sorted by name.
func (p *Process) Lines() iter.Seq2[string, Setting] {
	return func(yield func(string, Setting) bool) {
		for _, o := range p.overrides {
			if !yield(o.name, o.setting) {
				return
			}
		}
		if p.Reading == Read && !p.underlain || p.Reading == Unclear {
			return
		}
		for _, name := range slices.Sorted(maps.Keys(p.file.settings)) {
			if !yield(name, p.file.settings[name]) {
				return
			}
		}
	}
}

// Option is a JVM option, such as -Xmx1g.
type Option struct {
	Text string
	script.Place
}

// javaVariables lists the variables from which the JVM, kafka-run-class.sh and zkServer.sh read
// options, in the order in which they are applied.
var javaVariables = []string{
	"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS",
	"KAFKA_OPTS", "SERVER_JVMFLAGS", "JVMFLAGS", "_JAVA_OPTIONS",
}

// JavaOptions returns the visible JVM options of the process. Unresolved variable references are
// left as written.
func (p *Process) JavaOptions() []Option {
	var options []Option
	for _, name := range javaVariables {
		v, ok := p.environment.Get(name)
		if !ok || v.Unset {
			continue
		}
		text := v.Value
		if !v.Known {
			text = v.Shape
		}
		options = appendOptions(options, text, v.Place, v.Known)
	}
	if words := p.call.Words; len(words) > 1 && words[0].Text != "" {
		for _, w := range words[1:] {
			if !strings.HasPrefix(w.Text, "-") {
				break // the main class or config file
			}
			options = append(options, Option{w.Text, w.Place})
		}
	}
	return options
}

// HidesJavaOptions reports whether a variable with JVM options has an unknown value.
func (p *Process) HidesJavaOptions() bool {
	return slices.ContainsFunc(javaVariables, func(name string) bool {
		v, ok := p.environment.Get(name)
		return ok && !v.Unset && !v.Known
	})
}

// appendOptions splits text at whitespace. Offsets are recorded only if the text equals the value
// as written, that is, if the kubelet expands nothing in it.
func appendOptions(options []Option, text string, at script.Place, exact bool) []Option {
	written := at.Node != nil && exact && (at.Text != nil || script.Scalar(at.Node) == text)
	rest, offset := text, 0
	for {
		trimmed := strings.TrimLeft(rest, " \t\r\n")
		offset += len(rest) - len(trimmed)
		if trimmed == "" {
			return options
		}
		end := strings.IndexAny(trimmed, " \t\r\n")
		if end < 0 {
			end = len(trimmed)
		}
		place := at
		if written && at.Offset < 0 {
			place.Offset = offset
		}
		options = append(options, Option{trimmed[:end], place})
		rest, offset = trimmed[end:], offset+end
	}
}

// Words yields the items of the container's command and args.
func (p *Process) Words() iter.Seq2[string, script.Place] {
	return func(yield func(string, script.Place) bool) {
		for _, items := range [][]*document.Node{p.Container.Get("command").Items(), p.Container.Get("args").Items()} {
			for _, item := range items {
				if !yield(script.Scalar(item), script.At(item)) {
					return
				}
			}
		}
	}
}
