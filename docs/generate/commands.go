package main

import (
	"bytes"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/sluice-dev/sluice/cli"
)

// addCommands writes one page for each command.
func (p pages) addCommands() error {
	// POD_NAMESPACE is the default of a flag, and the pages must not depend on the environment.
	if err := os.Unsetenv("POD_NAMESPACE"); err != nil {
		return err
	}
	return p.addCommand(cli.Command())
}

func (p pages) addCommand(command *cobra.Command) error {
	if !command.IsAvailableCommand() && command.HasParent() {
		return nil
	}
	// The footer contains the current date.
	command.DisableAutoGenTag = true
	var text bytes.Buffer
	text.WriteString(notice)
	if err := doc.GenMarkdownCustom(command, &text, fileOf); err != nil {
		return err
	}
	p["cli/"+fileOf(command.CommandPath()+".md")] = text.Bytes()
	for _, child := range command.Commands() {
		if err := p.addCommand(child); err != nil {
			return err
		}
	}
	return nil
}

// fileOf returns the file name for a command path that is separated by spaces or underscores.
func fileOf(page string) string { return strings.NewReplacer(" ", "-", "_", "-").Replace(page) }
