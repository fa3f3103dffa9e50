// Package app has the released names of what the commands share.
//
// Deprecated: Run commands with cli.Run.
package app

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// Address is an alias of its counterpart in the internal package.
type Address = app.Address

// App is an alias of its counterpart in the internal package.
type App = app.App

// AppliedWaiver is an alias of its counterpart in the internal package.
type AppliedWaiver = app.AppliedWaiver

// Array is an alias of its counterpart in the internal package.
type Array = app.Array

// Choice is an alias of its counterpart in the internal package.
type Choice = app.Choice

// ExitError is an alias of its counterpart in the internal package.
type ExitError = app.ExitError

// Input is an alias of its counterpart in the internal package.
type Input = app.Input

// Review is an alias of its counterpart in the internal package.
type Review = app.Review

// Reviewed is an alias of its counterpart in the internal package.
type Reviewed = app.ReviewedInput

// ReviewedInput is an alias of its counterpart in the internal package.
type ReviewedInput = app.ReviewedInput

// Screen is an alias of its counterpart in the internal package.
type Screen = app.Screen

// Seen is an alias of its counterpart in the internal package.
type Seen = app.SubjectFacts

// SubjectFacts is an alias of its counterpart in the internal package.
type SubjectFacts = app.SubjectFacts

// Tally is an alias of its counterpart in the internal package.
type Tally = app.Tally

// Waived is an alias of its counterpart in the internal package.
type Waived = app.AppliedWaiver

// The released constants.
const (
	ExitBrokenPipe  = app.ExitBrokenPipe
	ExitFindings    = app.ExitFindings
	ExitInterrupted = app.ExitInterrupted
	ExitOK          = app.ExitOK
	ExitUnusable    = app.ExitUnusable
	Never           = app.Never
	StandardInput   = app.StandardInput
)

// ManifestExtensions lists the file extensions that are read from a directory.
var ManifestExtensions = app.ManifestExtensions

// AtLeastOneFile calls its counterpart in the internal package.
func AtLeastOneFile(command *cobra.Command, arguments []string) error {
	return app.AtLeastOneFile(command, arguments)
}

// Choose calls its counterpart in the internal package.
func Choose(command *cobra.Command, value *string, flag, shorthand, usage string, words ...string) {
	app.Choose(command, value, flag, shorthand, usage, words...)
}

// Complete calls its counterpart in the internal package.
func Complete(command *cobra.Command, flag string, words ...string) {
	app.Complete(command, flag, words...)
}

// CompleteManifests calls its counterpart in the internal package.
func CompleteManifests(command *cobra.Command, arguments []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return app.CompleteManifests(command, arguments, prefix)
}

// Exit calls its counterpart in the internal package.
func Exit(code int, cause error) error {
	return app.Exit(code, cause)
}

// Interruptible calls its counterpart in the internal package.
func Interruptible[T any](ctx context.Context, read func() (T, error)) (T, error) {
	return app.Interruptible(ctx, read)
}

// IsWithin calls its counterpart in the internal package.
func IsWithin(path, other string) bool {
	return app.IsWithin(path, other)
}

// Kind calls its counterpart in the internal package.
func Kind(text string) string {
	return app.Kind(text)
}

// NewChoice calls its counterpart in the internal package.
func NewChoice(value *string, allowed ...string) *Choice {
	return app.NewChoice(value, allowed...)
}

// PacksManifests calls its counterpart in the internal package.
func PacksManifests(name string) bool {
	return app.PacksManifests(name)
}

// ReadFile calls its counterpart in the internal package.
func ReadFile(name string) ([]byte, error) {
	return app.ReadFile(name)
}

// Readable calls its counterpart in the internal package.
func Readable(name string, err error) error {
	return app.Readable(name, err)
}

// Running calls its counterpart in the internal package.
func Running(run func(ctx context.Context, arguments []string) error) func(*cobra.Command, []string) error {
	return app.Running(run)
}

// WriteJSON calls its counterpart in the internal package.
func WriteJSON(to io.Writer, value any) error {
	return app.WriteJSON(to, value)
}
