package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/agnivade/levenshtein"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addConventions adds --version, suggestions for misspelled flags, and an error for unknown help
// topics.
func addConventions(root *cobra.Command) {
	version := root.Flags().BoolP("version", "v", false, "print the version")
	help := root.HelpFunc()
	// cobra's version template would disable the linker's removal of unused methods.
	root.SetHelpFunc(func(command *cobra.Command, arguments []string) {
		if *version {
			_, _ = fmt.Fprintln(command.OutOrStdout(), readBuild())
			return
		}
		help(command, arguments)
	})
	root.SetFlagErrorFunc(suggestFlag)
	root.InitDefaultHelpCmd()
	if help, _, err := root.Find([]string{"help"}); err == nil {
		// By default, cobra's help command succeeds for an unknown topic.
		help.Args = func(_ *cobra.Command, topic []string) error {
			_, _, err := root.Find(topic)
			return err
		}
	}
}

// maxEditDistance is the largest edit distance at which a flag is suggested.
const maxEditDistance = 2

// suggestFlag adds the most similar flag to an unknown flag error.
func suggestFlag(command *cobra.Command, err error) error {
	missing, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	if missing.GetSpecifiedName() == "context" && command.Flags().Lookup("kube-context") != nil {
		return fmt.Errorf("%w; did you mean --kube-context?", err)
	}
	near, distance := "", maxEditDistance+1
	command.Flags().VisitAll(func(flag *pflag.Flag) {
		if away := levenshtein.ComputeDistance(missing.GetSpecifiedName(), flag.Name); away < distance && !flag.Hidden {
			near, distance = flag.Name, away
		}
	})
	if near == "" || len(missing.GetSpecifiedName()) <= maxEditDistance {
		return err
	}
	return fmt.Errorf("%w; did you mean --%s?", err, near)
}

// withFilenameFlag lets a command accept its file arguments through -f as well, like kubectl.
func withFilenameFlag(command *cobra.Command) *cobra.Command {
	var named []string
	command.Flags().StringArrayVarP(&named, "filename", "f", nil, "`FILE`, directory or - to read, like a positional argument (repeatable)")
	_ = command.MarkFlagFilename("filename")
	check, run := command.Args, command.RunE
	command.Args = func(command *cobra.Command, arguments []string) error {
		return check(command, slices.Concat(arguments, named))
	}
	command.RunE = func(command *cobra.Command, arguments []string) error {
		return run(command, slices.Concat(arguments, named))
	}
	return command
}
