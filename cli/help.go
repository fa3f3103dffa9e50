package cli

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
)

// defaultHelpWidth is the width of help text when standard output is not a terminal.
const defaultHelpWidth = 80

// printUsage prints the usage of a command in cobra's layout, but with flag descriptions wrapped
// at width columns, or defaultHelpWidth if width is 0. It avoids a usage template, which would
// disable the linker's removal of unused methods.
func printUsage(command *cobra.Command, width int) error {
	width = cmp.Or(width, defaultHelpWidth)
	var out strings.Builder
	out.WriteString("Usage:\n")
	if command.Runnable() {
		fmt.Fprintf(&out, "  %s\n", command.UseLine())
	}
	if command.HasAvailableSubCommands() {
		fmt.Fprintf(&out, "  %s [command]\n", command.CommandPath())
	}
	if command.HasExample() {
		fmt.Fprintf(&out, "\nExamples:\n%s\n", command.Example)
	}
	if command.HasAvailableSubCommands() {
		writeSubcommands(&out, command)
	}
	if command.HasAvailableLocalFlags() {
		fmt.Fprintf(&out, "\nFlags:\n%s", command.LocalFlags().FlagUsagesWrapped(width))
	}
	if command.HasAvailableInheritedFlags() {
		fmt.Fprintf(&out, "\nGlobal Flags:\n%s", command.InheritedFlags().FlagUsagesWrapped(width))
	}
	if command.HasAvailableSubCommands() {
		fmt.Fprintf(&out, "\nUse \"%s [command] --help\" for more information about a command.\n", command.CommandPath())
	}
	_, err := io.WriteString(command.OutOrStderr(), out.String())
	return err
}

// writeSubcommands lists the subcommands by group. The groups are nested under cobra's usual
// "Available Commands:" heading, because scripts look for it to discover commands.
func writeSubcommands(out *strings.Builder, parent *cobra.Command) {
	list := func(groupID string) {
		for _, command := range parent.Commands() {
			if command.GroupID == groupID && (command.IsAvailableCommand() || command.Name() == "help") {
				fmt.Fprintf(out, "  %-*s %s\n", command.NamePadding(), command.Name(), command.Short)
			}
		}
	}
	out.WriteString("\nAvailable Commands:\n")
	for _, group := range parent.Groups() {
		fmt.Fprintf(out, "\n %s\n", group.Title)
		list(group.ID)
	}
	if len(parent.Groups()) > 0 {
		out.WriteString("\n Other:\n")
	}
	list("")
}
