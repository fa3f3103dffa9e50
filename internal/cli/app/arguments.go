package app

import (
	"errors"

	"github.com/spf13/cobra"
)

// AtLeastOneFile is a cobra.PositionalArgs that requires a file argument. Standard input is never
// the default, because a command waiting on a terminal appears to hang.
func AtLeastOneFile(_ *cobra.Command, arguments []string) error {
	if len(arguments) == 0 {
		return errors.New("specify at least one file or directory, or - for standard input")
	}
	return nil
}

// CompleteManifests provides shell completion for manifest files and directories.
func CompleteManifests(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return ManifestExtensions, cobra.ShellCompDirectiveFilterFileExt
}
