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
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// impact finds the connections that a change to the manifests would break. It traces them as can-connect
// does, before and after the change.
type impact struct {
	app    *app.App
	inputs []*app.Input
	extent graph.Extent
	// renders is true if the inputs are the files of a repository, whose environments are traced.
	renders bool
	// originals holds the earlier content of files that have already been overwritten.
	originals map[string][]byte
	// working holds the connections that are not known to fail before the change. It is nil until needed.
	working map[connectionKey]bool
}

type connectionKey struct {
	client      verdict.Object
	to          string
	environment string
}

// brokenConnection is a connection that fails after a change.
type brokenConnection struct {
	connectionKey
	because string
}

func (b brokenConnection) String() string {
	return fmt.Sprintf("it would cut %s off from %s: %s", b.client, b.to, b.because)
}

// newImpact remembers the inputs, without consuming them. It prints no warnings, which the command has.
func newImpact(a *app.App, inputs []*app.Input, extent graph.Extent) *impact {
	i := &impact{app: a.Quiet(), extent: extent, originals: map[string][]byte{}}
	i.app.Judges = false
	for _, in := range inputs {
		i.inputs = append(i.inputs, new(*in))
	}
	return i
}

// of returns the connections that break if files get new content. A name that is no input adds a file.
func (i *impact) of(ctx context.Context, contents map[string][]byte) (broken []brokenConnection, err error) {
	if i.working == nil {
		i.working = map[connectionKey]bool{}
		err = i.trace(ctx, i.originals, func(key connectionKey, c *graph.Connection) {
			if c.Answer != mesh.No {
				i.working[key] = true
			}
		})
	}
	if err != nil || len(i.working) == 0 {
		return nil, err
	}
	err = i.trace(ctx, contents, func(key connectionKey, c *graph.Connection) {
		if i.working[key] && c.Answer == mesh.No {
			broken = append(broken, brokenConnection{key, c.Because})
		}
	})
	return broken, err
}

func (i *impact) trace(ctx context.Context, contents map[string][]byte, visit func(connectionKey, *graph.Connection)) error {
	var inputs []*app.Input
	for _, in := range i.inputs {
		inputs = append(inputs, new(*in))
	}
	if !i.renders {
		return i.traceIn(ctx, "", inputs, contents, visit)
	}
	environments, err := i.app.AllEnvironments(ctx, inputs, contents)
	for _, environment := range environments {
		err = cmp.Or(err, i.traceIn(ctx, environment.Name, environment.Inputs(), contents, visit))
	}
	return err
}

func (i *impact) traceIn(ctx context.Context, environment string, inputs []*app.Input, contents map[string][]byte, visit func(connectionKey, *graph.Connection)) error {
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		at := slices.IndexFunc(inputs, func(in *app.Input) bool { return in.Name == name })
		if at < 0 && !i.renders {
			at, inputs = len(inputs), append(inputs, &app.Input{Name: name})
		}
		if at >= 0 {
			inputs[at].Kept = document.NewFile(name, contents[name])
		}
	}
	kept := make([]*document.File, len(inputs))
	for at, in := range inputs {
		kept[at] = in.Kept
	}
	review, _, err := i.app.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	for at, file := range kept {
		inputs[at].Kept = cmp.Or(file, inputs[at].Kept) // Prepare releases large files, to read them again later
	}
	network, _, err := review.Network(ctx, inputs, i.extent)
	if err != nil {
		return err
	}
	for _, member := range network.Members {
		all, _ := network.Connections(ctx, member) // settings that contradict the mesh leave a connection unknown
		for _, c := range all {
			if isProtected(c) {
				visit(connectionKey{member.Named(), c.To, environment}, c)
			}
		}
	}
	return ctx.Err()
}

// isProtected reports whether a connection is to Kafka or ZooKeeper, and one that should work. A policy is
// meant to keep other clients off the ports that an operator reserves for itself, and names them.
func isProtected(c *graph.Connection) bool {
	if c.Server == nil || len(c.Server.Ports) == 0 {
		return c.Protocol != links.OtherProtocol
	}
	return c.Rule != "" || !slices.ContainsFunc(c.Server.Ports, func(port links.ListeningPort) bool { return port.Number == c.Port && port.Reserved })
}

// harmful returns the changes that must be left out so that no connection breaks, each with one that it
// would break. contents returns the files that result from some of the changes, given by their indexes.
func (i *impact) harmful(ctx context.Context, count int, contents func(changes []int) map[string][]byte) (map[int]brokenConnection, error) {
	var accepted []int
	refused := map[int]brokenConnection{}
	// Changes are tried in halves, because nearly all are harmless.
	var try func(group []int) error
	try = func(group []int) error {
		with := slices.Sorted(slices.Values(slices.Concat(accepted, group)))
		broken, err := i.of(ctx, contents(with))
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
