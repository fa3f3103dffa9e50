package aclsource

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/script"
)

// This file finds the signs that a container changes ACLs in a way that its trace does not show.

const toolName = "kafka-acls"

var (
	changeOption = regexp.MustCompile(`-(add|remove)\b`)
	// otherTools matches the commands and admin client calls of other programs that change ACLs.
	otherTools = regexp.MustCompile(`\.AclCommand\b|\bacls? +(create|delete|add|remove)\b|\b(create|delete)_acls\b|\b([cC]reate|[dD]elete)(Acls|ACLs)\b|\bjikkou +(apply|create|update|delete)\b|\bjulie-ops-cli\b`)
	aclWord    = regexp.MustCompile(`(?i)(^|[^a-z])acls?($|[^a-z])`)
	comment    = regexp.MustCompile(`(?m)^\s*#.*$`)
)

func isTool(program string) bool { return slices.Contains(catalogue.ACLTools, path.Base(program)) }

// MayChangeACLs reports whether a text has a command that adds or removes ACLs.
func MayChangeACLs(text string) bool {
	if !strings.Contains(text, "cl") && !strings.Contains(text, "CL") && !strings.Contains(text, "jikkou") {
		return false
	}
	text = comment.ReplaceAllString(text, "")
	return strings.Contains(text, toolName) && changeOption.MatchString(text) || otherTools.MatchString(text) && kafkaTool.MatchString(text)
}

// foreignACLs matches the ACLs of Terraform, JulieOps, kafka-gitops, Helm values and embedded manifests.
var foreignACLs = regexp.MustCompile(`(?m)^\s*resource\s+"\w*kafka\w*_acl"|^[\s-]*principal:\s*["']?User:|^\s*(acls|topicGrants):\s*(\n\s*(-|\{[{%])|\[\s*\{)|^KafkaPrincipal,`)

// MayDefineACLs reports whether a text that is not read has ACLs, or commands that change them.
func MayDefineACLs(text string) bool {
	return MayChangeACLs(text) || aboutKafka.MatchString(text) && foreignACLs.MatchString(text)
}

var aboutKafka = regexp.MustCompile(`(?i)kafka|topic`)

// kafkaTool keeps the ACL commands of Redis, Consul and cloud providers apart.
var kafkaTool = regexp.MustCompile(`(?i)kafka|\brpk\b|jikkou|julie-ops`)

// account checks that the trace of a container explains all that it can see about ACLs.
func (p *podReader) account(container *document.Node, trace *script.Trace) {
	texts := textsOf(container, trace)
	mentions := 0
	for _, text := range texts {
		if strings.Contains(text, toolName) {
			mentions += strings.Count(comment.ReplaceAllString(text, ""), toolName)
		}
	}
	for _, text := range trace.Scripts {
		p.ConfigMaps = append(p.ConfigMaps, text.ConfigMap)
	}
	opaque := trace.Dynamic || p.runsOwnScript(container, trace)
	switch whole := strings.Join(texts, "\n"); {
	case trace.Incomplete && (mentions > 0 || MayChangeACLs(whole)):
		p.failAt(script.At(container), errors.New("a script of this container mentions ACL commands, but is too long or cannot be parsed"))
	case opaque && mentions > directCalls(trace) && changeOption.MatchString(whole):
		p.failAt(script.At(container), errors.New("this container may run kafka-acls through eval, a variable or a script that it writes"))
	case MayChangeACLs(joined(container.Get("lifecycle"))):
		p.failAt(script.At(container.Get("lifecycle")), errors.New("this lifecycle hook changes ACLs"))
	}
	p.findIndirectCalls(container, trace)
	p.findUnreadScripts(container, trace)
}

// textsOf returns the command line of a container, its variables and the scripts that were read.
func textsOf(container *document.Node, trace *script.Trace) []string {
	texts := []string{joined(container.Get("command")), joined(container.Get("args"))}
	for variable := range trace.Environment.All {
		texts = append(texts, variable.Value)
	}
	seen := map[*script.ConfigText]bool{}
	for _, text := range trace.Scripts {
		if !seen[text] {
			seen[text], texts = true, append(texts, text.Value)
		}
	}
	return texts
}

// joined returns all strings within a node.
func joined(node *document.Node) string {
	if node == nil {
		return ""
	}
	texts := []string{node.Text()}
	for _, child := range node.Children {
		texts = append(texts, joined(child))
	}
	return strings.Join(texts, " ")
}

// directCalls counts the places where the name of the tool is written as the program of a call.
func directCalls(trace *script.Trace) int {
	places := map[script.Place]bool{}
	for _, call := range trace.Calls {
		program := call.Words[0]
		if isTool(program.Text) && (call.Source == nil || program.End > 0 && program.End <= len(call.Source.Text) && strings.Contains(call.Source.Text[program.Start:program.End], toolName)) {
			places[program.Place] = true
		}
	}
	return len(places)
}

// runsOwnScript reports whether a container runs a script that was not read and is not part of its image.
func (p *podReader) runsOwnScript(container *document.Node, trace *script.Trace) bool {
	return slices.ContainsFunc(trace.Skipped, func(file string) bool {
		_, mounted := p.disk.Locate(container, file)
		return mounted || !path.IsAbs(file) || strings.ContainsAny(file, "$`") || slices.Contains(trace.Written, path.Clean(file))
	})
}

// findIndirectCalls rejects other tools, and kafka-acls as the argument of a program such as xargs or kubectl.
func (p *podReader) findIndirectCalls(container *document.Node, trace *script.Trace) {
	for _, call := range trace.Calls {
		program := path.Base(call.Words[0].Text)
		if isTool(program) || len(call.Words) > 1 && onlyReads(call.Words) || slices.Contains([]string{"which", "type", "whereis"}, program) {
			continue
		}
		texts := strs.Of(call.Words, func(word script.Word) string { return word.Text })
		line := strings.Join(texts, " ")
		if container.Get("command") == nil && call.Source == nil { // the arguments go to the image's entrypoint
			line = path.Base(strings.Split(container.Get("image").Text(), ":")[0]) + " " + line
		}
		if MayChangeACLs(line) || slices.ContainsFunc(texts, isTool) || slices.ContainsFunc(texts, isPrincipalOption) {
			p.failAt(call.Words[0].Place, fmt.Errorf("this call of %s changes ACLs, and only direct calls of kafka-acls are read", program))
		}
	}
}

func isPrincipalOption(text string) bool {
	return strings.HasPrefix(text, "--allow-principal") || strings.HasPrefix(text, "--deny-principal")
}

// findUnreadScripts looks at the mounted ConfigMaps that the trace did not read, and at the scripts
// that it could not find.
func (p *podReader) findUnreadScripts(container *document.Node, trace *script.Trace) {
	for _, mount := range container.Get("volumeMounts").Items() {
		for _, text := range p.mountedTexts(mount) {
			if !MayChangeACLs(text.Value) || slices.Contains(trace.Scripts, text) {
				continue
			}
			err := fmt.Errorf("%s changes ACLs, and it is unknown whether or how container %s runs it", text, container.Get("name").Text())
			p.ConfigMaps = append(p.ConfigMaps, text.ConfigMap)
			if trace.Dynamic || trace.Incomplete || len(trace.Skipped) > 0 || isArgument(trace, text.Key) {
				p.failAt(script.At(mount), err)
			} else if len(trace.Scripts) == 0 {
				p.Doubts = append(p.Doubts, err)
			}
		}
	}
	if len(trace.Skipped) == 0 && !isJob(p.w) {
		return
	}
	kafka := kafkaVendor.MatchString(p.w.Object.Name + " " + joined(container))
	for _, file := range trace.Skipped {
		mounted, onVolume := p.disk.Locate(container, file)
		name := strings.Join([]string{p.w.Object.Name, container.Get("name").Text(), file, mounted.String()}, " ")
		switch {
		case !kafka || !onVolume && !aclWord.MatchString(path.Base(file)):
		case aclWord.MatchString(name):
			p.failAt(script.At(container), fmt.Errorf("the script %s may change ACLs, but is not in a ConfigMap of the input", file))
		case isJob(p.w):
			p.Doubts = append(p.Doubts, fmt.Errorf("its script %s cannot be read, and may change ACLs; add its ConfigMap", file))
		}
	}
	if kafka && p.changed == 0 && isJob(p.w) && aclWord.MatchString(p.w.Object.Name) && !slices.ContainsFunc(trace.Calls, func(call script.Call) bool { return isTool(call.Words[0].Text) }) &&
		container.Parent().Key == "containers" {
		p.Doubts = append(p.Doubts, errors.New("its name suggests that it changes ACLs, but no kafka-acls command is visible"))
	}
}

// isArgument reports whether a file name is the argument of a call.
func isArgument(trace *script.Trace, file string) bool {
	return slices.ContainsFunc(trace.Calls, func(call script.Call) bool {
		return slices.ContainsFunc(call.Words, func(word script.Word) bool { return path.Base(word.Text) == file })
	})
}

// mountedTexts returns the entries of the ConfigMaps behind a volume mount.
func (p *podReader) mountedTexts(mount *document.Node) (texts []*script.ConfigText) {
	volume := script.VolumeOf(p.w.Pod, mount)
	for _, source := range append([]*document.Node{volume}, volume.At("projected", "sources").Items()...) {
		entries := p.disk.See.ConfigMap(source.At("configMap", "name").Text()).Texts
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			texts = append(texts, entries[key])
		}
	}
	return texts
}
