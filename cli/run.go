// Package cli is the command line: one file a command. It reads manifests from
// files, takes them through the pipeline and writes what came of them.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
)

// Run runs a command line, without the program's name, and returns the exit code.
// It touches nothing but what it is given and the files that the arguments name, so
// that tests can call it.
func Run(ctx context.Context, arguments []string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &app.App{Released: releasedVersion(), ImageTag: imageTag(readBuild().Version), Stdin: stdin, Stdout: &app.Screen{Writer: stdout}, Stderr: &app.Screen{Writer: stderr}, ContextRead: map[string]*document.File{}, Warned: map[string]bool{}}
	root := command(a)
	root.SetArgs(arguments)
	root.SetIn(stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	command, err := root.ExecuteContextC(ctx)
	return finish(ctx, a, command, err)
}

// finish says what is left to say about an error and turns it into an exit code.
func finish(ctx context.Context, a *app.App, command *cobra.Command, err error) int {
	asked, ok := errors.AsType[*app.ExitError](err)
	switch {
	case err == nil:
		return app.ExitOK
	case errors.Is(err, syscall.EPIPE):
		return app.ExitBrokenPipe
	case ctx.Err() != nil:
		return app.ExitInterrupted
	case ok && asked.Cause == nil:
		return asked.Code
	case ok:
		a.Complain(asked.Cause)
		return asked.Code
	default:
		// What commands return is wrapped by running; the rest is about usage.
		a.Complain(err)
		_, _ = fmt.Fprintf(a.Stderr, "See \"%s --help\".\n", command.CommandPath())
		return app.ExitUnusable
	}
}
