package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
)

// broken returns a clause for each connection that works, or may work, before a change and fails after it.
func broken(ctx context.Context, before, after *system.System) (all []string, err error) {
	changes, err := system.Compare(before, after).Connections(ctx)
	for _, change := range changes {
		if change.Breaks() {
			all = append(all, fmt.Sprintf("it would cut %s off from %s: %s", change.Client, change.To, change.Because))
		}
	}
	return all, err
}

// impact finds the connections that new contents of files would break. It loads them, because a file may be
// a base or a template of the objects.
type impact struct {
	app    *app.App
	inputs []*app.Input
	extent graph.Extent
	// renders is true if the inputs are the files of a repository, whose environments are compared.
	renders bool
	// originals holds the earlier content of files that have already been overwritten.
	originals map[string][]byte
	// before holds the system of each environment. It is nil until needed.
	before map[string]*system.System
}

// newImpact remembers the inputs, without consuming them. It prints no warnings, which the command has.
func newImpact(a *app.App, inputs []*app.Input, extent graph.Extent) *impact {
	i := &impact{app: a.Quiet(), inputs: copyInputs(inputs), extent: extent, originals: map[string][]byte{}}
	i.app.Judges = false
	return i
}

func copyInputs(inputs []*app.Input) (all []*app.Input) {
	for _, in := range inputs {
		all = append(all, new(*in))
	}
	return all
}

// of returns the connections that break if files get new content.
func (i *impact) of(ctx context.Context, contents map[string][]byte) (all []string, err error) {
	if i.before == nil {
		i.before = map[string]*system.System{}
		if err := i.load(ctx, i.originals, func(name string, loaded *system.System) error {
			i.before[name] = loaded
			return nil
		}); err != nil {
			return nil, err
		}
	}
	err = i.load(ctx, contents, func(name string, after *system.System) error {
		if i.before[name] == nil {
			return nil
		}
		more, err := broken(ctx, i.before[name], after)
		all = append(all, more...)
		return err
	})
	return all, err
}

// load visits the system of each environment, with other contents for some files.
func (i *impact) load(ctx context.Context, contents map[string][]byte, visit func(environment string, loaded *system.System) error) error {
	if !i.renders {
		return i.loadOne(ctx, "", copyInputs(i.inputs), contents, visit)
	}
	environments, err := i.app.AllEnvironments(ctx, copyInputs(i.inputs), contents)
	for _, environment := range environments {
		err = cmp.Or(err, i.loadOne(ctx, environment.Name, environment.Inputs(), contents, visit))
	}
	return err
}

func (i *impact) loadOne(ctx context.Context, environment string, inputs []*app.Input, contents map[string][]byte, visit func(string, *system.System) error) error {
	kept := make([]*document.File, len(inputs))
	for at, in := range inputs {
		if content, changed := contents[in.Name]; changed {
			in.Kept = document.NewFile(in.Name, content)
		}
		kept[at] = in.Kept
	}
	review, _, err := i.app.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	for at, file := range kept {
		inputs[at].Kept = cmp.Or(file, inputs[at].Kept) // Prepare releases large files, to read them again later
	}
	return visit(environment, review.Load(ctx, inputs, i.extent))
}

// harmful returns the changes that must be left out so that no connection breaks, each with one that it
// would break. breaks returns what some of the changes break, given by their indexes.
func harmful(count int, breaks func(changes []int) ([]string, error)) (map[int]string, error) {
	var accepted []int
	refused := map[int]string{}
	// Changes are tried in halves, because nearly all are harmless.
	var try func(group []int) error
	try = func(group []int) error {
		with := slices.Sorted(slices.Values(slices.Concat(accepted, group)))
		broken, err := breaks(with)
		switch half := len(group) / 2; {
		case err != nil:
			return err
		case len(broken) == 0:
			accepted = with
		case half == 0:
			refused[group[0]] = broken[0]
		default:
			return errors.Join(try(group[:half]), try(group[half:]))
		}
		return nil
	}
	all := make([]int, count)
	for n := range all {
		all[n] = n
	}
	if count == 0 {
		return nil, nil
	}
	if err := try(all); err != nil {
		return nil, err
	}
	// A change may only be safe with a later one, as STRICT mTLS is with a DestinationRule.
	for _, n := range slices.Sorted(maps.Keys(refused)) {
		if len(accepted) > 0 && accepted[len(accepted)-1] > n {
			delete(refused, n)
			if err := try([]int{n}); err != nil {
				return nil, err
			}
		}
	}
	return refused, nil
}
