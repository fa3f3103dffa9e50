package app

import (
	"context"
	"errors"
	"fmt"
	"syscall"

	"github.com/spf13/cobra"
)

// Exit codes shared by all commands.
const (
	ExitOK = 0
	// ExitFindings is a negative result: for example, check found something at or above --fail-on,
	// or inject could not write a change to a file.
	ExitFindings = 1
	// ExitUnusable means invalid usage or unreadable input.
	ExitUnusable = 2
	// ExitInterrupted is the shell's exit code for SIGINT.
	ExitInterrupted = 128 + int(syscall.SIGINT)
	// ExitBrokenPipe is the shell's exit code for SIGPIPE, when the reader closes the output early.
	ExitBrokenPipe = 128 + int(syscall.SIGPIPE)
)

// ExitError carries an exit code. A nil Cause means the problem has already been reported.
type ExitError struct {
	Code  int
	Cause error
}

// Exit returns an *ExitError with the given code. cause may be nil.
func Exit(code int, cause error) error { return &ExitError{code, cause} }

func (e *ExitError) Error() string {
	if e.Cause == nil {
		return fmt.Sprintf("exit code %d", e.Code)
	}
	return e.Cause.Error()
}

func (e *ExitError) Unwrap() error { return e.Cause }

// Running adapts run to cobra's RunE. It wraps errors in an *ExitError, so that they are not
// reported as usage errors.
func Running(run func(ctx context.Context, arguments []string) error) func(*cobra.Command, []string) error {
	return func(command *cobra.Command, arguments []string) error {
		err := run(command.Context(), arguments)
		if err == nil {
			return nil
		}
		if exitErr, ok := errors.AsType[*ExitError](err); ok {
			return exitErr
		}
		return Exit(ExitUnusable, err)
	}
}
