package workload

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// plainSetting matches settings that need no quoting or escaping in a shell, sed or printf.
var plainSetting = regexp.MustCompile(`^[\w.-]+=[\w.,:/@-]*$`)

// fromRewrite returns a property that an earlier rewrite added to a copy of the start script.
func (p *Process) fromRewrite(name string) (Setting, bool) {
	rewrite := p.Distribution.Rewrite
	if rewrite == nil || p.call.Source == nil {
		return Setting{}, false
	}
	text := p.call.Source.Text
	found := rewrite.Made(text)
	if len(found) == 0 || text[found[2]:found[3]] != name {
		return Setting{}, false
	}
	return Setting{Value: text[found[4]:found[5]], Known: true, Place: p.call.Source.At(found[2]), Source: script.FromScript}, true
}

// writtenByImage reports whether the image's own script regenerates the config file at each start,
// solely from its options. A copy of the script may do anything.
func (p *Process) writtenByImage() bool {
	rewrite := p.Distribution.Rewrite
	return rewrite != nil && len(p.call.Words) > 0 && path.Clean(p.call.Words[0].Text) != rewrite.Copy
}

// orByScript returns a Route that adds a step to the start script, or the fallback if that is not
// possible.
func (p *Process) orByScript(property, value string, instead Route) Route {
	setting := property + "=" + value
	if current, set := p.Property(property); set && current.Source == script.FromScript || !plainSetting.MatchString(setting) {
		return instead
	}
	if rewrite := p.Distribution.Rewrite; rewrite != nil {
		if route, ok := p.routeByCopy(rewrite, setting); ok {
			return route
		}
		return instead
	}
	file := p.writtenFile()
	if file == "" || !insertable(&p.call) {
		return instead
	}
	return p.insertIntoScript(setting, p.call.Start, p.call.Start, lineBefore(&p.call, `printf '\n`+setting+`\n' >> `+file))
}

// writtenFile returns the config file if the container's script, or a program that it calls, is
// certain to create it. Only then is it safe to append a line: a preexisting file might be a mount,
// or grow with each restart.
func (p *Process) writtenFile() string {
	for _, w := range slices.Backward(p.call.Wrote) {
		switch {
		case !p.readsFile(w.File) || w.How == script.Added:
			continue
		case w.How == script.Changed || !plainSetting.MatchString("file="+w.File):
			return ""
		}
		return w.File
	}
	return ""
}

// insertable reports whether a step can be inserted before the call, which must be in an inline
// script and certain to run.
func insertable(c *script.Call) bool { return c.Source != nil && c.Source.Editable() && c.Certain }

// lineBefore formats a step to insert before the call. It gets its own line if the call starts one.
// Otherwise it is joined with &&, so that any condition on the call covers both.
func lineBefore(c *script.Call, step string) string {
	script := c.Source.Text
	line := script[strings.LastIndexByte(script[:c.Start], '\n')+1 : c.Start]
	if c.Listed && len(line) < c.Start && strings.TrimSpace(line) == "" {
		return step + "\n" + line
	}
	return step + " && "
}

// routeByCopy returns a Route that runs a patched copy of the image's script instead of the
// original.
func (p *Process) routeByCopy(rewrite *catalogue.Rewrite, setting string) (Route, bool) {
	program := p.call.Words[0]
	if path.Clean(program.Text) == rewrite.Copy || !p.canWrite(path.Dir(rewrite.Copy)) {
		return Route{}, false
	}
	script := rewrite.Step(setting) + " && exec bash " + rewrite.Copy
	if p.call.Source == nil {
		return p.wrapWords(program, setting, script+` "$@"`)
	}
	if !insertable(&p.call) || program.End == 0 {
		return Route{}, false
	}
	text := p.call.Source.Text
	last := p.call.Words[len(p.call.Words)-1]
	switch before := strings.TrimSpace(text[p.call.Start:program.Start]); {
	case before == "exec":
	case before != "":
		return Route{}, false
	case last.End == 0 || strings.TrimSpace(text[last.End:]) != "": // more commands follow, so do not exec
		script = rewrite.Step(setting) + " && bash " + rewrite.Copy
	}
	return p.insertIntoScript(setting, p.call.Start, program.End, script), true
}

// canWrite reports whether a directory is writable for any user. It assumes that this holds for an
// emptyDir, and for a world-writable directory such as /tmp on a writable root file system.
func (p *Process) canWrite(directory string) bool {
	found, ok := (&script.Disk{Pod: p.pod}).Locate(p.Container, directory)
	if !ok {
		return !p.Container.At("securityContext", "readOnlyRootFilesystem").IsTrue()
	}
	return found.Volume.Get("emptyDir") != nil && !found.Mount.Get("readOnly").IsTrue()
}

// insertIntoScript returns a Route that replaces a byte range of the call's script with text.
func (p *Process) insertIntoScript(setting string, start, end int, text string) Route {
	node, script := p.call.Source.Place.Node, p.call.Source.Text
	return Route{Kind: RouteScript, Value: setting, Replace: node, Text: script[:start] + literal(text) + script[end:], Script: true}
}

// wrapWords returns a Route that wraps a plain command line in sh -c with an extra step. program
// must be the first item of its list.
func (p *Process) wrapWords(program script.Word, setting, step string) (Route, bool) {
	list := program.Node.Parent()
	if list == nil || list.Kind != document.Sequence || program.Node.Index() != 0 {
		return Route{}, false
	}
	words := []string{"sh", "-c", literal(step)}
	for _, item := range list.Items() {
		words = append(words, script.Scalar(item))
	}
	return Route{Kind: RouteScript, Value: setting, Replace: list, Words: words, Script: true}, true
}
