package cli

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// injection is one run of inject: its flags.
type injection struct {
	*app.App
	inPlace, diff, quiet bool
	output, report       string
	istio                string
}

func injectCommand(a *app.App) *cobra.Command {
	in := &injection{App: a}
	command := &cobra.Command{
		Use:   "inject FILE|DIR|-...",
		Short: "Write manifests as they would be admitted",
		Long: `Inject writes the manifests as Sluice's webhook would admit their pods: to standard
output, or into the files. What it does not change stays byte for byte as it was.
A report on standard error says what changed and what was left alone, and why.

A directory stands for the files below it with the extension yaml, yml or json; hidden
ones are left out, and links to directories are not followed. "-" is standard input.

Output (-o):
  yaml   the files in their own format, YAML or JSON, as one stream
  json   one List of all objects
  patch  an array of {"file", "object", "patch"}, each patch in RFC 6902

A broker that is to take the mesh's identity gets it in the cluster, once its proxy is
there. With --istio-version all of it is written into the files, so that such brokers
start without the webhook, too. The settings name identity.ports and identity.image.

Exit code: 0 all is written; 1 a change could not be written into its file, which
the report shows as sluice/not-spliced, or identity.trustDomain contradicts the mesh; 2
wrong usage, or input that could not be read. What could be read is written all the
same.`,
		Example: `  # Look first: a diff, and the reasons
  sluice inject --diff manifests/

  # Change the files
  sluice inject --in-place manifests/

  # Brokers with the mesh's identity, which need no webhook
  sluice inject --settings identity.yaml -n kafka --istio-version 1.29 kafka.yaml

  # In a pipe, with what the cluster says of its namespaces and its mesh
  kubectl get namespaces -o yaml > namespaces.yaml
  kubectl -n istio-system get configmap istio -o yaml > mesh.yaml
  helm template my-kafka ./chart |
    sluice inject --context namespaces.yaml --context mesh.yaml - | kubectl apply -f -`,
		Args:              in.arguments,
		ValidArgsFunction: app.CompleteManifests,
		RunE:              app.Running(in.run),
	}
	a.ReviewFlags(command)
	flags := command.Flags()
	flags.BoolVar(&in.inPlace, "in-place", false, "write the changes into the files")
	flags.BoolVar(&in.diff, "diff", false, "write a unified diff instead of the manifests")
	app.Choose(command, &in.output, "output", "o", "what to write: `yaml|json|patch`", "yaml", "json", "patch")
	app.Choose(command, &in.report, "report", "", "format of the report: `text|json`; json is as in check -o json, without findings", "text", "json")
	flags.StringVar(&in.istio, "istio-version", "", "`VERSION` of the mesh's proxies, such as 1.29, with which brokers get the whole identity of the mesh in the files")
	flags.BoolVarP(&in.quiet, "quiet", "q", false, "write no report")
	command.MarkFlagsMutuallyExclusive("in-place", "diff", "output")
	return command
}

var istioVersion = regexp.MustCompile(`^1\.\d{1,3}(\.\d{1,3})?$`)

func checkIstioVersion(version string) error {
	if version != "" && !istioVersion.MatchString(version) {
		return fmt.Errorf("--istio-version %q: write a version such as 1.29 or 1.29.1", version)
	}
	return nil
}

// arguments checks the arguments before anything runs.
func (in *injection) arguments(command *cobra.Command, arguments []string) error {
	if in.inPlace && slices.Contains(arguments, app.StandardInput) {
		return errors.New("--in-place cannot write into standard input")
	}
	if err := checkIstioVersion(in.istio); err != nil {
		return err
	}
	return app.AtLeastOneFile(command, arguments)
}

// sink writes what inject makes of the inputs.
type sink interface {
	write(*app.ReviewedInput) error
	// End is called once, after the last write.
	End() error
}

func (in *injection) sink(inputs []*app.Input) sink {
	switch {
	case in.inPlace:
		return inPlace{}
	case in.diff:
		return &diff{to: in.Stdout, style: in.OutputStyle()}
	case in.output == "json":
		return newListOutput(in.Stdout)
	case in.output == "patch":
		return newPatchOutput(in.Stdout)
	default:
		return &stream{to: in.Stdout, several: len(inputs) > 1}
	}
}

func (in *injection) reporter() report.Writer {
	switch {
	case in.quiet:
		return report.Nothing{}
	case in.report == "json":
		return report.NewJSON(in.Stderr)
	default:
		return report.NewChanges(in.Stderr, in.ErrorStyle())
	}
}

func (in *injection) run(ctx context.Context, arguments []string) error {
	inputs := in.Inputs(arguments)
	review, problems, err := in.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	review.Request.Namespace = in.Namespace
	review.Request.Istio, review.Request.SkipRules = in.istio, true
	review.Objects = in.output != "yaml"
	review.Splice = !review.Objects

	said := in.reporter()
	outcome := app.Tally{App: in.App, Hints: !in.quiet && in.report != "json"}
	outcome.Count(problems)
	to := in.sink(inputs)
	err = review.Run(ctx, inputs, func(result *app.ReviewedInput) error {
		outcome.Take(result)
		err := to.write(result)
		if err != nil && in.inPlace {
			// The other files can still be written. Nothing was changed in this one.
			outcome.Count([]error{err})
			return nil
		}
		if err != nil {
			return err
		}
		if result.Unspliced > 0 || contradictsMesh(result.Report) {
			outcome.Failed = true
		}
		return said.Write(result.Report)
	})
	if err != nil {
		return err
	}
	if err := to.End(); err != nil {
		return err
	}
	if err := said.Flush(); err != nil {
		return err
	}
	return outcome.Exit()
}

// contradictsMesh reports whether identity was skipped because the settings have the wrong trust domain.
func contradictsMesh(file report.File) bool {
	for i := range file.Objects {
		if slices.ContainsFunc(file.Objects[i].Verdict.Skips, func(skip verdict.Skip) bool { return skip.Reason == verdict.PrincipalTrustDomain }) {
			return true
		}
	}
	return false
}
