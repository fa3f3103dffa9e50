package cli

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// Command returns the command tree, for generating docs/cli. Use Run to execute a command.
func Command() *cobra.Command {
	a := &app.App{Stdin: strings.NewReader(""), Stdout: &app.Screen{Writer: io.Discard}, Stderr: &app.Screen{Writer: io.Discard}}
	return rootCommand(a)
}
