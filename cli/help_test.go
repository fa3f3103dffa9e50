package cli

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// allCommands returns a command and all its available descendants.
func allCommands(command *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{command}
	for _, child := range command.Commands() {
		if child.IsAvailableCommand() {
			all = append(all, allCommands(child)...)
		}
	}
	return all
}

func TestHelpIsCompleteAndFitsDefaultWidth(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "")
	for _, command := range allCommands(Command()) {
		t.Run(command.CommandPath(), func(t *testing.T) {
			if command.Short == "" || command.Long == "" || !strings.Contains(command.Example, "sluice") {
				t.Error("a command needs Short, Long and Example")
			}
			var stdout, stderr bytes.Buffer
			arguments := strings.Fields(command.CommandPath() + " --help")[1:]
			if code := Run(t.Context(), arguments, nil, &stdout, &stderr); code != 0 || stderr.Len() > 0 {
				t.Fatalf("exit code %d: %s", code, stderr.String())
			}
			for line := range strings.SplitSeq(stdout.String(), "\n") {
				if width := utf8.RuneCountInString(line); width > defaultHelpWidth {
					t.Errorf("line has %d columns: %s", width, line)
				}
			}
		})
	}
}

func TestEveryCommandHasGroup(t *testing.T) {
	for _, command := range Command().Commands() {
		if command.IsAvailableCommand() && command.GroupID == "" && command.Name() != "version" {
			t.Errorf("%s is missing from commandGroups", command.Name())
		}
	}
}

func TestFlagHelpUsesTerminalWidth(t *testing.T) {
	for _, width := range []int{60, 120} {
		command, _, err := Command().Find([]string{"check"})
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		command.SetOut(&out)
		if err := printUsage(command, width); err != nil {
			t.Fatal(err)
		}
		_, flags, _ := strings.Cut(out.String(), "\nFlags:\n")
		longest := 0
		for line := range strings.SplitSeq(flags, "\n") {
			longest = max(longest, len(line))
		}
		if longest > width || longest < width-20 {
			t.Errorf("at width %d, the longest line has %d columns:\n%s", width, longest, flags)
		}
	}
}
