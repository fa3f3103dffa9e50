// Command record writes the output of every command that needs no cluster, for each fixture, example
// and further input. Recordings of two builds differ only where an answer changed; see make compare.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// commands are the recorded command lines. INPUT stands for the manifests, SETTINGS for their settings
// flag and CONTEXT for their context flag.
var commands = map[string]string{
	"check":            "check -o json SETTINGS CONTEXT INPUT",
	"check-complete":   "check -o json --complete SETTINGS CONTEXT INPUT",
	"check-as-written": "check -o json --as-written SETTINGS CONTEXT INPUT",
	"facts":            "facts -o json --complete SETTINGS CONTEXT INPUT",
	"inject":           "inject -o patch --report json SETTINGS CONTEXT INPUT",
	"companions":       "companions --all-clients SETTINGS CONTEXT INPUT",
	"waivers":          "waivers -o json SETTINGS CONTEXT INPUT",
	"can-connect":      "can-connect -o json SETTINGS CONTEXT -f INPUT",
	"principal":        "principal -o json SETTINGS CONTEXT INPUT",
	"who-can":          "who-can --all -o json SETTINGS --acls INPUT",
	"can-i":            "can-i -o json write topic orders --principal User:ANONYMOUS SETTINGS --acls INPUT",
	"acl-convert":      "acl convert INPUT",
}

var ownInputs = []string{"test/fixtures", "test/edits/deployments", "examples"}

func main() {
	sluice := flag.String("sluice", "bin/sluice", "the program to run")
	out := flag.String("out", "bin/recording", "the directory to create")
	flag.Parse()
	if err := record(context.Background(), *sluice, *out, slices.Concat(ownInputs, flag.Args())); err != nil {
		fmt.Fprintln(os.Stderr, "record:", err)
		os.Exit(1)
	}
}

func record(ctx context.Context, sluice, out string, roots []string) error {
	inputs, err := findInputs(roots)
	if err != nil {
		return err
	}
	// An existing directory could hold the outputs of another build.
	if err := os.Mkdir(out, 0o750); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.NumCPU())
	for _, input := range inputs {
		for name, line := range commands {
			group.Go(func() error {
				output, err := run(ctx, sluice, arguments(line, input))
				if err != nil {
					return err
				}
				file := strings.ReplaceAll(strings.TrimLeft(filepath.ToSlash(input), "./"), "/", "_") + "." + name
				return os.WriteFile(filepath.Join(out, file), output, 0o600)
			})
		}
	}
	return group.Wait()
}

// findInputs returns each manifest file, and each directory that has several.
func findInputs(roots []string) ([]string, error) {
	var inputs []string
	count := map[string]int{}
	for _, root := range roots {
		err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".yaml" || slices.Contains([]string{"output.yaml", "settings.yaml", "context.yaml", "cases.yaml"}, entry.Name()) {
				return err
			}
			inputs = append(inputs, path)
			if count[filepath.Dir(path)]++; count[filepath.Dir(path)] == 2 {
				inputs = append(inputs, filepath.Dir(path))
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return inputs, nil
}

func arguments(line, input string) (all []string) {
	directory := input
	if filepath.Ext(input) == ".yaml" {
		directory = filepath.Dir(input)
	}
	ifExists := func(flag, name string) []string {
		file := filepath.Join(directory, name)
		if _, err := os.Stat(file); err != nil {
			return nil
		}
		return []string{flag, file}
	}
	for word := range strings.FieldsSeq(line) {
		switch word {
		case "INPUT":
			all = append(all, input)
		case "SETTINGS":
			all = append(all, ifExists("--settings", "settings.yaml")...)
		case "CONTEXT":
			all = append(all, ifExists("--context-file", "context.yaml")...)
		default:
			all = append(all, word)
		}
	}
	return all
}

// run returns a transcript of the command. A command that fails is recorded like any other.
func run(ctx context.Context, sluice string, arguments []string) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	command := exec.CommandContext(ctx, sluice, arguments...)
	command.Env = append(os.Environ(), "KUBECONFIG="+os.DevNull)
	command.Stdout = &stdout
	command.Stderr = &stderr
	if err := command.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		return nil, err
	}
	return fmt.Appendf(nil, "$ sluice %s\nexit code %d\n%s%s", strings.Join(arguments, " "), command.ProcessState.ExitCode(), &stdout, &stderr), nil
}
