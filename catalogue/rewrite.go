package catalogue

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"
)

// Rewrite describes how to add a line to a config file that an image script regenerates right
// before it starts the server. Sluice runs a copy of the script with one extra step.
type Rewrite struct {
	// Script is the path of the script, and Copy is the path for the patched copy.
	Script string `yaml:"script"`
	Copy   string `yaml:"copy"`
	// Before is the text in the script that starts the server. File is the config file as the
	// script refers to it, such as "$CONFIG_FILE".
	Before string `yaml:"before"`
	File   string `yaml:"file"`

	// made matches the step in a rewritten script.
	made *regexp.Regexp
}

// prepare rejects characters that are special in sed's s#…#…# command, or that become special when
// escaped.
func (r *Rewrite) prepare() error {
	switch {
	case r.File == "" || r.Script == "" || r.Before == "" || r.Copy == "":
		return errors.New("rewrite: script, copy, before and file are required")
	case strings.ContainsAny(r.Before+r.File, "#'&\\\n") || strings.ContainsAny(r.Before, "+?()|{}"):
		return fmt.Errorf("rewrite: %q and %q are used in a sed command and must not contain its special characters", r.Before, r.File)
	case path.Base(r.Script) != path.Base(r.Copy):
		return errors.New("rewrite: the copy must have the same file name as the script")
	}
	before, after, _ := strings.Cut(r.Step("SETTING"), "SETTING")
	r.made = regexp.MustCompile(regexp.QuoteMeta(before) + `([\w.-]+)=([\w.,:/@-]*)` + regexp.QuoteMeta(after))
	return nil
}

// Step returns the shell command that creates the patched copy of the script.
func (r *Rewrite) Step(setting string) string {
	return fmt.Sprintf(`sed 's#%s#echo %s >> %s \&\& &#' %s > %s`, regexp.QuoteMeta(r.Before), setting, r.File, r.Script, r.Copy)
}

// Made returns the submatch indexes of the step in a rewritten script, or nil. The groups are the
// property and its value.
func (r *Rewrite) Made(script string) []int { return r.made.FindStringSubmatchIndex(script) }
