package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// outputFileFlag adds --output-file and its older names, -o and --output, to command.
func outputFileFlag(command *cobra.Command, file *string) {
	flags := command.Flags()
	flags.StringVar(file, "output-file", app.StandardInput, "`FILE` to create, which must not exist; - for standard output")
	flags.VarP(outputFileValue{flags.Lookup("output-file").Value}, "output", "o", "same as --output-file `FILE`; also accepts yaml=FILE")
	_ = command.MarkFlagFilename("output-file", app.ManifestExtensions...)
	_ = command.MarkFlagFilename("output", app.ManifestExtensions...)
}

// outputFileValue also takes the FORMAT=FILE of the other commands.
type outputFileValue struct{ pflag.Value }

func (o outputFileValue) Set(text string) error {
	if file, ok := strings.CutPrefix(text, "yaml="); ok && file != "" {
		text = file
	}
	return o.Value.Set(text)
}

// printHints explains uses of -o and --context that probably did not do what was meant.
// Hints go to standard error and do not affect the exit code.
func printHints(a *app.App, command *cobra.Command) {
	for _, hint := range append(outputHints(command), contextHints(command)...) {
		_, _ = fmt.Fprintf(a.Stderr, "%s %s\n", a.ErrorStyle().Doubt("hint:"), hint)
	}
}

// outputHints returns a hint if -o takes a file name but was given the name of a format.
func outputHints(command *cobra.Command) []string {
	flags := command.Flags()
	if flags.Lookup("output-file") == nil || !flags.Changed("output") {
		return nil
	}
	value := flags.Lookup("output").Value.String()
	if !slices.Contains(append(formatNames(), "yaml", "yml", "patch", "html", "dot", "name", "wide"), strings.ToLower(value)) {
		return nil
	}
	return []string{fmt.Sprintf("-o %s selects a file named %q, not a format; %s always writes YAML. "+
		"Omit -o to print it, or use --output-file FILE", value, value, command.CommandPath())}
}

// contextHints returns a hint for each --context value that was probably meant as a kubeconfig context:
// it names no file and has no manifest extension. Context names may contain dots and slashes.
func contextHints(command *cobra.Command) (hints []string) {
	flag := command.Flags().Lookup("context")
	if flag == nil {
		return nil
	}
	for _, name := range flag.Value.(*contextFlag).names {
		known := selectedCluster(command).Contexts()
		if !slices.Contains(known, name) && !slices.Contains(app.ManifestExtensions, strings.TrimPrefix(filepath.Ext(name), ".")) {
			hints = append(hints, fmt.Sprintf("--context %s is neither a file nor a kubeconfig context; the kubeconfig has %s", name, cmp.Or(strings.Join(known, ", "), "none")))
		}
	}
	return hints
}
