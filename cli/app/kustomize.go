package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kustomize"
	"github.com/sluice-dev/sluice/internal/overlay"
)

// KustomizeFlag adds -k to a command that takes manifests as arguments. Each kustomization becomes an
// argument at the place where its flag was given. Call it after setting Args and RunE.
func (a *App) KustomizeFlag(command *cobra.Command) {
	var names []string
	var places []int
	a.kustomizeFlag(command, func(name string, flags *pflag.FlagSet) {
		names, places = append(names, name), append(places, flags.NArg()+len(names))
	})
	with := func(next func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		return func(command *cobra.Command, arguments []string) error {
			for i, name := range names {
				arguments = slices.Insert(slices.Clone(arguments), min(places[i], len(arguments)), name)
			}
			return next(command, arguments)
		}
	}
	if command.RunE = with(command.RunE); command.Args != nil {
		command.Args = with(command.Args)
	}
}

// KustomizeFlagFor adds -k to a command that collects its manifests with another flag.
func (a *App) KustomizeFlagFor(command *cobra.Command, files *[]string) {
	a.kustomizeFlag(command, func(name string, _ *pflag.FlagSet) { *files = append(*files, name) })
}

func (a *App) kustomizeFlag(command *cobra.Command, add func(name string, flags *pflag.FlagSet)) {
	command.Flags().FuncP("kustomize", "k", "read the manifests that the kustomization in `DIR` renders, as kubectl -k does (repeatable)", func(directory string) error {
		info, err := os.Stat(directory)
		name := overlay.In(directory)
		switch {
		case err != nil:
			return Readable(directory, err)
		case !info.IsDir():
			return errors.New("not a directory; pass the one that contains kustomization.yaml")
		case name == "":
			return errors.New("the directory has no kustomization.yaml; pass plain manifests without -k")
		}
		a.kustomized = append(a.kustomized, name)
		add(name, command.Flags())
		return nil
	})
	_ = command.MarkFlagDirname("kustomize")
}

// Kustomizes reports whether -k was given.
func (a *App) Kustomizes() bool { return len(a.kustomized) > 0 }

// render builds the kustomization of an input. It is interruptible because kustomize may clone a
// remote base.
func render(ctx context.Context, name string) (*document.File, error) {
	file, err := Interruptible(ctx, func() (*document.File, error) { return kustomize.Render(name, maxFileSize) })
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return file, nil
}
