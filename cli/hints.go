package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
)

// outputFileFlag adds --output-file and its older names, -o and --output, to command.
func outputFileFlag(command *cobra.Command, file *string) {
	flags := command.Flags()
	flags.StringVar(file, "output-file", app.StandardInput, "`FILE` to create, which must not exist; - for standard output")
	flags.StringVarP(file, "output", "o", app.StandardInput, "same as --output-file `FILE`; not an output format")
	_ = command.MarkFlagFilename("output-file", app.ManifestExtensions...)
	_ = command.MarkFlagFilename("output", app.ManifestExtensions...)
}

// printHints explains uses of -o and --context that follow kubectl's meaning of these flags
// rather than Sluice's. Hints go to standard error and do not affect the exit code.
func printHints(a *app.App, command *cobra.Command) {
	for _, hint := range append(outputHints(command), contextHints(command, a.ContextFiles)...) {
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

// contextHints returns a hint for each --context value that is probably a kubeconfig context:
// it names no file and has no manifest extension. Context names may contain dots and slashes.
func contextHints(command *cobra.Command, values []string) (hints []string) {
	if !command.Flags().Changed("context") {
		return nil
	}
	for _, value := range values {
		if value == "" || value == app.StandardInput || slices.Contains(app.ManifestExtensions, strings.TrimPrefix(filepath.Ext(value), ".")) {
			continue
		}
		if _, err := os.Stat(value); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		advice := "To select a kubeconfig context, use --kube-context " + value
		if command.Flags().Lookup("kube-context") == nil {
			advice = fmt.Sprintf("%s does not connect to a cluster. Run \"sluice context export --kube-context %s > cluster.yaml\", "+
				"then pass --context-file cluster.yaml", command.CommandPath(), value)
		}
		hints = append(hints, "--context takes a file, not a kubeconfig context. "+advice)
	}
	return hints
}
