package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/repository/discovery"
)

// EnvironmentFlags adds --env and --local-copy to a command that renders what its input deploys.
func (a *App) EnvironmentFlags(command *cobra.Command) {
	if command.Flags().Lookup("env") != nil {
		return
	}
	command.Flags().StringVar(&a.environment, "env", "", "use only the environment `NAME`; \"sluice environments\" lists them")
	command.Flags().Func("local-copy", "read a remote chart or base from `NAME=PATH`, where NAME is the chart's name or the start of the URL (repeatable)", func(value string) error {
		name, path, _ := strings.Cut(value, "=")
		if name == "" || path == "" {
			return errors.New("expected NAME=PATH, such as kafka=charts/kafka-32.4.3.tgz")
		}
		if _, err := os.Stat(path); err != nil {
			return Readable(path, err)
		}
		if a.copies == nil {
			a.copies = map[string]string{}
		}
		a.copies[name] = path
		return nil
	})
}

// Environment is a set of inputs that can be in one cluster together.
type Environment struct {
	*discovery.Environment
	// given holds the inputs that the arguments name or contain.
	given map[inputKey]*Input
	// only is true if nothing else reads them, so that they need not be copied.
	only bool
}

// Environments renders what the inputs deploy, and returns the environments that --env selects. contents
// replaces the content of files.
func (a *App) Environments(ctx context.Context, inputs []*Input, contents map[string][]byte) ([]*Environment, error) {
	found, given := a.discover(ctx, inputs, contents)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	var all []*Environment
	var names []string
	for _, one := range found {
		names = append(names, one.Name)
		if wanted := discovery.Canonical(a.environment); wanted == "" || one.Name == wanted || one.Name == a.environment || strings.HasPrefix(one.Name, wanted+"/") {
			all = append(all, &Environment{Environment: one, given: given})
		}
	}
	if len(all) == 0 {
		if names[0] == "" {
			return nil, fmt.Errorf("--env %s: the input has only one environment, which has no name; remove the flag", a.environment)
		}
		return nil, fmt.Errorf("--env %s: the input has only the environments %s", a.environment, strings.Join(names, ", "))
	}
	all[0].only = len(all) == 1
	return all, nil
}

func (a *App) discover(ctx context.Context, inputs []*Input, contents map[string][]byte) ([]*discovery.Environment, map[inputKey]*Input) {
	progress, end := a.showRendering()
	defer end()
	options := discovery.Options{
		Namespace: a.Namespace, Context: a.ContextFiles, Copies: a.copies, Contents: contents,
		Excluded: a.isExcluded, StandIn: strimzi.OperatorOfChart, Progress: progress.file,
	}
	given := map[inputKey]*Input{}
	for _, in := range inputs {
		given[inputKey{in.Name, in.rendered}] = in
		source := discovery.Source{Name: in.Name, Directory: in.directory, Kustomized: in.rendered}
		if source.Unseekable = in.Failed != nil || in.ReadsOnce(); source.Unseekable && in.Failed == nil {
			if in.Kept, in.Failed = a.peek(ctx, in); in.Failed == nil {
				source.Content = reopen(in.Kept)
			}
		}
		options.Sources = append(options.Sources, source)
	}
	cached := 0
	var reading sync.Mutex // positions are traced during the review, which is parallel
	options.Read = func(name string) *document.File {
		reading.Lock()
		defer reading.Unlock()
		in := given[inputKey{name: name}]
		if in == nil || !in.regular {
			return readQuietly(name)
		}
		file, err := a.peek(ctx, in)
		if err != nil {
			return document.NewFile(name, nil) // the review reports it
		}
		if in.Kept == nil && cached+len(file.Data) <= maxCachedSize {
			in.Kept, cached = file, cached+len(file.Data)
		}
		return reopen(file)
	}
	return discovery.Discover(ctx, options), given
}

// reopen returns a file with the same content, whose documents are parsed again. A review changes them.
func reopen(file *document.File) *document.File {
	if !file.IsGenerated() {
		return document.NewFile(file.Name, file.Data)
	}
	return document.NewGenerated(file.Name, file.Data, func(at document.Position) document.Position {
		return file.Position(file.Offset(at.Line, at.Column))
	})
}

// Deployed omits the environments that are not known to be deployed, unless there is only one.
func Deployed(all []*Environment) []*Environment {
	if len(all) == 1 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(one *Environment) bool { return one.Unlisted || one.Undeclared })
}

// Inputs returns new inputs for what the environment deploys.
func (e *Environment) Inputs() []*Input { return e.inputs(false) }

// Written is like Inputs, with the source manifests in the place of what is rendered from them. It returns nil
// if there are none.
func (e *Environment) Written() []*Input {
	if !slices.ContainsFunc(e.Parts, func(p *discovery.Part) bool { return len(p.Written) > 0 }) {
		return nil
	}
	return e.inputs(true)
}

func (e *Environment) inputs(written bool) (all []*Input) {
	seen := map[inputKey]bool{}
	addFiles := func(names []string, kustomized bool) {
		for _, name := range names {
			key := inputKey{name, kustomized}
			if seen[key] {
				continue
			}
			seen[key] = true
			in := *cmp.Or(e.given[key], &Input{Name: name, Found: true, regular: true, outside: true})
			if in.role, in.overlay = manifestRole, ""; in.Kept != nil && !e.only {
				in.Kept = reopen(in.Kept)
			}
			all = append(all, &in)
		}
	}
	for _, p := range e.Parts {
		addFiles(p.Files, p.Kustomized)
		if written {
			addFiles(p.Written, false)
		} else if p.Rendered != nil {
			all = append(all, &Input{Name: p.Rendered().Name, Found: true, rendered: true, derived: &derived{sources: p.Sources, generate: p.Rendered}})
		}
		for _, file := range p.StandIns {
			all = append(all, &Input{Name: file.Name, Found: true, rendered: true, role: contextRole, derived: &derived{generate: func() *document.File { return reopen(file) }}})
		}
	}
	for _, in := range all {
		in.environment = e.Environment
	}
	return all
}

// Use adds what the environments left unread to the run's list.
func (a *App) Use(all ...*Environment) {
	deployed := Deployed(all)
	a.Unread().SetEnvironments(len(deployed))
	for _, e := range all {
		for _, p := range e.Parts {
			if !slices.Contains(deployed, e) && (len(p.Unread) == 0 || slices.ContainsFunc(deployed, func(one *Environment) bool { return slices.Contains(one.Parts, p) })) {
				continue
			}
			a.Unread().Add(e.Name, p.Unread...)
			if p.Kind != discovery.Manifests || p.DeclaredBy != "" {
				a.Unread().Settle(slices.Concat(p.Files, p.Sources, []string{p.Name}))
			}
		}
	}
}

// DoubtCharts lists the charts that nothing installs, before a command writes policies or evaluates ACLs. Those
// depend on the release's name, namespace and values, which are only assumed.
func (a *App) DoubtCharts(e *Environment) {
	for _, p := range e.Parts {
		if p.Kind != discovery.Chart || p.DeclaredBy != "" || p.Rendered == nil {
			continue
		}
		file := p.Rendered()
		if scope := unread.OfText(file.Data, ""); scope.Workloads || scope.Access {
			a.Unread().Add(e.Name, unread.Item{
				File: file.Name, Message: "nothing in the input says how this chart is installed", Remedy: "pass the output of helm template " + p.Name + " instead",
				Scope: unread.Scope{Workloads: scope.Workloads, Access: scope.Access},
			})
		}
	}
}

// Deployment expands the arguments of a command that gives one answer. That is for the only environment, or the
// one of --env. Several environments are read as they are written, which the run's list then says.
func (a *App) Deployment(ctx context.Context, arguments []string) ([]*Input, error) {
	inputs := a.Inputs(arguments)
	all, err := a.Environments(ctx, inputs, nil)
	if err != nil {
		return nil, err
	}
	if all = Deployed(all); len(all) == 1 {
		a.Use(all...)
		a.DoubtCharts(all[0])
		return all[0].Inputs(), nil
	}
	var names []string
	scope := unread.Scope{Undecided: true}
	for _, e := range all {
		names = append(names, e.Name)
		for _, p := range e.Parts {
			if slices.ContainsFunc(all, func(other *Environment) bool { return !slices.Contains(other.Parts, p) }) {
				text := p.Text(readQuietly)
				scope.Workloads = scope.Workloads || unread.Concerns(text)
				scope.Access = scope.Access || p.Kind == discovery.Manifests && unread.OfText(text, "").Access
			}
		}
	}
	a.Unread().Add("", unread.Item{
		File: arguments[0], Message: "the environments " + strings.Join(names, ", ") + " were read together, and without rendering",
		Remedy: "select one with --env", Scope: scope,
	})
	return inputs, nil
}

// Overlap returns an error if two kustomizations of -k define the same object. They are alternatives then, and
// one could hide what the other lacks.
func (a *App) Overlap(ctx context.Context, inputs []*Input) error {
	rendered := slices.DeleteFunc(slices.Clone(inputs), func(in *Input) bool { return !in.rendered || in.environment != nil || in.Found })
	if len(rendered) < 2 {
		return nil
	}
	if all, _ := a.discover(ctx, rendered, nil); len(all) > 1 {
		return fmt.Errorf("%s, so they cannot be in one cluster; pass one at a time", all[0].Overlap)
	}
	return nil
}
