package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/install"
	"github.com/sluice-dev/sluice/webhook"
)

// installing is one run of install.
type installing struct {
	release charts.Release
	values  []string
	set     []string
	dryRun  bool
	// kubernetes is the version that a dry run writes for.
	kubernetes string
	cluster    webhook.Cluster
}

func installCommand(a *app.App) *cobra.Command {
	i := installing{release: charts.Release{Name: "sluice", Service: "sluice", Program: a.Released, Build: a.ImageTag}}
	command := &cobra.Command{
		Use:   "install",
		Short: "Install the webhook in a cluster, or print what would be",
		Long: `Install applies the objects of the Helm chart, which is part of this program, to a
cluster: a namespace, the server with its rights, and the webhook configurations. With
--dry-run it prints them and asks no cluster: they are for Kubernetes 1.36 then, unless
--kube-version says otherwise.

Installing again is an upgrade, and forgets nothing: the values that were given are stored in
the cluster, and --set adds to them. -f replaces them all. What changes is printed, and what
the new values leave out is removed. Before the first write it looks whether something is in
the way. --dry-run goes by its flags alone, since it asks no cluster.

The default image tag is the version of this program. If another version pinned image.tag or
image.digest, the upgrade stops until you select an image; see docs/upgrades.md.

Values are those of the chart; docs/values.md lists them.`,
		Example: `  # Print the objects, and apply them with kubectl
  sluice install --dry-run | kubectl apply -f -

  # Install in shadow mode: see what would change
  sluice install --set settings.mode=shadow

  # Do without servers: a policy makes the simple changes
  sluice install --set replicas=0

  # Upgrade to the version of this program, with the values that it has
  sluice install`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			return runInstall(ctx, a, &i)
		}),
	}
	flags := command.Flags()
	flags.BoolVar(&i.dryRun, "dry-run", false, "print the objects for the values of the flags, and ask no cluster")
	flags.StringVar(&i.kubernetes, "kube-version", "", "`VERSION` of Kubernetes that --dry-run writes for; without it 1.36")
	flags.StringVarP(&i.release.Namespace, "namespace", "n", "sluice-system", "`NAMESPACE` of the server")
	flags.StringVar(&i.release.Name, "name", i.release.Name, "`NAME` of the objects")
	flags.StringArrayVarP(&i.values, "values", "f", nil, "`FILE` with values of the chart, - for standard input; repeatable, the last one counts most")
	flags.StringArrayVar(&i.set, "set", nil, "one value, as `KEY=VALUE` such as settings.mode=shadow, read as YAML; repeatable")
	_ = command.MarkFlagFilename("values", "yaml", "yml", "json")
	Flags(command, &i.cluster)
	return command
}

func runInstall(ctx context.Context, a *app.App, i *installing) error {
	if err := errors.Join(checkName("--namespace", i.release.Namespace), checkName("--name", i.release.Name)); err != nil {
		return err
	}
	values, err := chartValues(a, i)
	if err != nil {
		return err
	}
	given := charts.Overlay(values...)
	if i.kubernetes != "" && !i.dryRun {
		return errors.New("--kube-version is for --dry-run; a cluster says itself what it has")
	}
	if i.dryRun {
		if i.release.Lacked, err = charts.LackedBy(i.kubernetes); err != nil {
			return fmt.Errorf("--kube-version: %w", err)
		}
		doubtImage(a, i.release, given)
		text, err := rendered(i.release, given)
		if err == nil {
			_, err = a.Stdout.Write(text)
		}
		return err
	}
	applying, err := installer(ctx, a, i.cluster)
	if err != nil {
		return err
	}
	if i.release.Lacked, err = lacked(applying); err != nil {
		return err
	}
	u := &upgrade{app: a, release: i.release, cluster: i.cluster, applying: applying, flags: values[len(values)-1], fromFile: len(i.values) > 0}
	if err := u.look(ctx, given); err != nil {
		return err
	}
	if !u.fromFile {
		before, err := u.given()
		if err != nil {
			return err
		}
		given = charts.Overlay(before, given)
	}
	doubtImage(a, i.release, given)
	return u.run(ctx, given)
}

// doubtImage says that there may be no image for a program that was not released, unless the
// values name one.
func doubtImage(a *app.App, release charts.Release, given map[string]any) {
	image, _ := given["image"].(map[string]any)
	if release.Program == "" && fmt.Sprint(given["replicas"]) != "0" && image["repository"] == nil && image["tag"] == nil && image["digest"] == nil {
		a.Warn(fmt.Errorf("this program was not released, so its image may not exist; "+
			"build it with make image PUSH=REGISTRY/sluice:%s and add --set image.repository=REGISTRY/sluice", release.Build))
	}
}

// rendered returns all objects of an installation: its namespace, what remembers its values,
// and the chart's.
func rendered(release charts.Release, given map[string]any) ([]byte, error) {
	objects, err := charts.Render(release, given)
	if err != nil {
		return nil, err
	}
	namespace, err := charts.Namespace(release, given)
	if err != nil {
		return nil, err
	}
	stored, err := charts.Store(release, given)
	return slices.Concat(namespace, stored, objects), err
}

// lacked asks a cluster for the kinds without which the chart can do.
func lacked(applying *install.Installer) (kinds []charts.Kind, err error) {
	for kind := range charts.Optional {
		known, err := applying.Knows(schema.FromAPIVersionAndKind(kind.APIVersion, kind.Name))
		if err != nil {
			return nil, err
		}
		if !known {
			kinds = append(kinds, kind)
		}
	}
	return kinds, nil
}

// checkName says what is wrong with the name that a flag gives.
func checkName(flag, name string) error {
	if wrong := validation.IsDNS1123Label(name); len(wrong) > 0 {
		return fmt.Errorf("%s %q: %s", flag, name, strings.Join(wrong, "; "))
	}
	return nil
}

// installer reaches a cluster to install or uninstall, and prints what becomes of each object.
func installer(ctx context.Context, a *app.App, cluster webhook.Cluster) (*install.Installer, error) {
	rendered, err := charts.Kinds()
	if err != nil {
		return nil, err
	}
	kinds := make([]schema.GroupVersionKind, len(rendered))
	for i, kind := range rendered {
		kinds[i] = schema.FromAPIVersionAndKind(kind.APIVersion, kind.Name)
	}
	return install.New(ctx, cluster, kinds, func(what string) error {
		_, err := fmt.Fprintln(a.Stdout, what)
		return err
	})
}

// chartValues reads the values that were given, lowest precedence first. The last are those of --set.
func chartValues(a *app.App, i *installing) ([]map[string]any, error) {
	var all []map[string]any
	for _, name := range i.values {
		text, err := readValues(a, name)
		if err != nil {
			return nil, err
		}
		var values map[string]any
		if err := yaml.Unmarshal(text, &values); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		all = append(all, values)
	}
	set := map[string]any{}
	for _, each := range i.set {
		key, text, ok := strings.Cut(each, "=")
		if !ok {
			return nil, fmt.Errorf("--set %s: write KEY=VALUE", each)
		}
		var value any
		if err := yaml.Unmarshal([]byte(text), &value); err != nil {
			return nil, fmt.Errorf("--set %s: %w", each, err)
		}
		if _, number := value.(float64); number && key == "image.tag" {
			value = text // a commit hash may look like a number
		}
		if err := charts.Set(set, key, value); err != nil {
			return nil, fmt.Errorf("--set %s: %w", each, err)
		}
	}
	return append(all, set), nil
}

// maxValues bounds a file with values, in bytes.
const maxValues = 1 << 20

func readValues(a *app.App, name string) ([]byte, error) {
	in := a.Stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, fmt.Errorf("reading values: %w", err)
		}
		defer func() { _ = file.Close() }() // it was only read
		in = file
	}
	text, err := io.ReadAll(io.LimitReader(in, maxValues+1))
	if err == nil && len(text) > maxValues {
		err = errors.New("they are larger than 1 MiB")
	}
	if err != nil {
		return nil, fmt.Errorf("reading values from %s: %w", name, err)
	}
	return text, nil
}

// valueAt returns the chart value at a dotted path, or nil.
func valueAt(values map[string]any, path string) any {
	var value any = values
	for key := range strings.SplitSeq(path, ".") {
		mapping, _ := value.(map[string]any)
		value = mapping[key]
	}
	return value
}

func stringAt(values map[string]any, path string) string {
	text, _ := valueAt(values, path).(string)
	return text
}
