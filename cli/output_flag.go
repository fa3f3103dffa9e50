package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// formatFlag extends the -o of a command that writes one format to FORMAT=FILE.
type formatFlag struct {
	pflag.Value
	file string
	set  bool
}

// Set lets the last of several formats win, unless that would drop a file.
func (f *formatFlag) Set(text string) error {
	name, file, toFile := strings.Cut(text, "=")
	switch {
	case toFile && file == "":
		return fmt.Errorf("missing file name after %s=", name)
	case f.set && (toFile || f.file != ""):
		return errors.New("this command writes one format; only sluice check writes several")
	}
	f.file, f.set = file, true
	return f.Value.Set(name)
}

// addOutputToFile lets the command's -o FORMAT name a file, which then gets its standard output.
func addOutputToFile(a *app.App, command *cobra.Command) {
	flag := command.Flags().Lookup("output")
	if flag == nil || command.RunE == nil {
		return
	}
	if _, isFormat := flag.Value.(*app.Choice); !isFormat {
		return
	}
	value, run := &formatFlag{Value: flag.Value}, command.RunE
	flag.Value, flag.Usage = value, flag.Usage+"; FORMAT=FILE writes it to a file"
	command.RunE = func(command *cobra.Command, arguments []string) error {
		if value.file == "" {
			return run(command, arguments)
		}
		to := &reportFile{output: output{format{name: value.String()}, value.file}}
		if err := to.checkTarget(filesRead(a.Inputs(inputNames(command, arguments, inputFlags...)))); err != nil {
			return app.Exit(app.ExitUnusable, err)
		}
		stdout := a.Stdout.Writer
		a.Stdout.Writer = &to.content
		err := run(command, arguments)
		a.Stdout.Writer = stdout
		exit, _ := errors.AsType[*app.ExitError](err)
		incomplete := err != nil && (exit == nil || exit.Code != app.ExitFindings) || command.Context().Err() != nil
		if err != nil && to.content.Len() == 0 {
			return err
		}
		if failed := saveReports(a, []*reportFile{to}, incomplete); failed != nil {
			return app.Exit(app.ExitUnusable, failed)
		}
		return err
	}
}

// inputFlags are the flags that name files to read.
var inputFlags = []string{"filename", "kustomize", "acls", "context-file", "settings", "command-config", "kubeconfig"}

// inputNames returns the arguments that name files or standard input, and the values of the given flags.
func inputNames(command *cobra.Command, arguments []string, flags ...string) (names []string) {
	for _, argument := range arguments {
		if _, err := os.Stat(argument); err == nil || argument == app.StandardInput {
			names = append(names, argument)
		}
	}
	for _, name := range flags {
		flag := command.Flags().Lookup(name)
		if flag == nil || !flag.Changed {
			continue
		}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			names = append(names, list.GetSlice()...)
		} else {
			names = append(names, flag.Value.String())
		}
	}
	return names
}

// filesRead returns the names of the inputs, and of the files that they are rendered from.
func filesRead(inputs []*app.Input) (names []string) {
	for _, in := range inputs {
		names = append(append(names, in.Name), in.Sources()...)
	}
	return names
}

// checkTarget fails before the run if the report would replace one of its inputs, or has no directory.
func (o output) checkTarget(inputs []string) error {
	if read := sameFile(inputs, o.file); read != "" {
		return fmt.Errorf("%s is an input of this run; write the %s report to another file", read, o.name)
	}
	if _, err := os.Stat(filepath.Dir(o.file)); err != nil {
		return o.failed(err)
	}
	return nil
}
