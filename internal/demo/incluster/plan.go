// Package incluster implements sluice demo cluster. The demo brings its own webhook and controller,
// which serve only its namespace, so it works with any existing installation and never edits one.
package incluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/settings"
)

// Demo runs the demo in one cluster, or removes it.
type Demo struct {
	cluster   kube.Cluster
	config    *rest.Config
	client    client.Client
	installer *install.Installer
}

// New does not contact the cluster. installer finds the objects of installations.
func New(cluster kube.Cluster, installer *install.Installer) (*Demo, error) {
	config, err := cluster.Config()
	if err != nil {
		return nil, err
	}
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	c, err := kube.NewClient(config)
	return &Demo{cluster, config, c, installer}, err
}

// Plan is what the demo would do to a cluster that meets its prerequisites.
type Plan struct {
	// Summary describes it for the user's consent.
	Summary string
	// Values are the user's chart values, with the image of an existing installation if it fits.
	Values map[string]any

	previous, installation, workloads []*object
}

// Plan checks the prerequisites, and changes nothing. values are the user's chart values.
func (d *Demo) Plan(ctx context.Context, release charts.Release, values map[string]any) (*Plan, error) {
	if err := d.checkAdministrator(ctx); err != nil {
		return nil, err
	}
	release.Name, release.Namespace = Namespace, SystemNamespace
	existing, err := d.existingInstallation(ctx, release)
	if err != nil {
		return nil, err
	}
	p := &Plan{Values: values}
	istiod := cmp.Or(rootNamespaceIn(values), rootNamespaceIn(existing.Values), settings.Default().Mesh.RootNamespace)
	p.Values = charts.Overlay(p.Values, map[string]any{"settings": map[string]any{"mesh": map[string]any{"rootNamespace": istiod}}})
	in, err := d.findIstio(ctx, istiod)
	if err != nil {
		return nil, err
	}
	own, err := p.render(release, in)
	if err != nil {
		return nil, err
	}
	if values["image"] == nil && existing.Image != "" && existing.Version == own.Version {
		p.Values = charts.Overlay(p.Values, map[string]any{"image": existing.Values["image"]})
		if own, err = p.render(release, in); err != nil {
			return nil, err
		}
	}
	unfiltered, err := d.portsWithoutFilter(ctx, in)
	if err != nil {
		return nil, err
	}
	if p.workloads, err = workloads(in, unfiltered); err != nil {
		return nil, err
	}
	if err := d.checkNamesAreFree(ctx, p.installation); err != nil {
		return nil, err
	}
	if p.previous, err = d.created(ctx); err != nil {
		return nil, err
	}
	p.summarize(d.config.Host, in, existing.Name, own.Image)
	return p, nil
}

// render sets the installation's objects, and returns their description.
func (p *Plan) render(release charts.Release, in *istio) (_ charts.Installed, err error) {
	if p.installation, err = installation(release, p.Values, in); err != nil {
		return charts.Installed{}, err
	}
	objects := make([]map[string]any, len(p.installation))
	for i, o := range p.installation {
		objects[i] = o.DeepCopy().Object
	}
	return charts.Read(release, objects, nil)
}

func rootNamespaceIn(values map[string]any) string {
	name, _, _ := unstructured.NestedString(values, "settings", "mesh", "rootNamespace")
	return name
}

// existingInstallation returns the user's own installation. Its Name is empty if there is none.
func (d *Demo) existingInstallation(ctx context.Context, release charts.Release) (charts.Installed, error) {
	found, err := health.Locate(ctx, d.client, webhook.MutatingName)
	if err != nil || found == nil {
		return charts.Installed{}, err
	}
	objects, err := d.installer.Objects(ctx, found.Key.Name)
	if err != nil {
		return charts.Installed{}, err
	}
	release.Name, release.Namespace = found.Key.Name, found.Key.Namespace
	return charts.Read(release, objects, nil)
}

// portsWithoutFilter leaves out ports that a mesh-wide filter covers, because a second filter would
// add the identity to the PROXY header twice.
func (d *Demo) portsWithoutFilter(ctx context.Context, in *istio) (unfiltered []int, err error) {
	for _, port := range ports {
		filter := &object{}
		filter.SetGroupVersionKind(schema.GroupVersionKind{Group: "networking.istio.io", Version: "v1alpha3", Kind: "EnvoyFilter"})
		switch err := d.client.Get(ctx, client.ObjectKey{Namespace: in.rootNamespace, Name: identity.FilterName(port)}, filter); {
		case apierrors.IsNotFound(err):
			unfiltered = append(unfiltered, port)
		case meta.IsNoMatchError(err):
			return nil, fmt.Errorf("the cluster has Istio's injector, but not its CRDs; install them with istioctl or the chart istio/base: %w", err)
		case err != nil:
			return nil, err
		}
	}
	return unfiltered, nil
}

// checkNamesAreFree returns an error if one of the objects exists, and an earlier demo did not create it.
func (d *Demo) checkNamesAreFree(ctx context.Context, objects []*object) error {
	for _, wanted := range objects {
		live := &object{}
		live.SetGroupVersionKind(wanted.GroupVersionKind())
		err := d.client.Get(ctx, client.ObjectKeyFromObject(wanted), live)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("reading %s: %w", install.DisplayName(wanted), err)
		}
		if err == nil && !isOwn(live) {
			return fmt.Errorf("nothing was changed: %s exists, and the demo did not create it; remove it, or use another cluster", install.DisplayName(live))
		}
	}
	return nil
}

func (p *Plan) summarize(host string, in *istio, existing, image string) {
	var text strings.Builder
	version := cmp.Or(in.version, fmt.Sprintf("of an unknown version (the demo needs 1.%d)", identity.LeastIstio))
	fmt.Fprintf(&text, "The cluster at %s has Istio %s.\n\nThe demo will create:\n", host, version)
	fmt.Fprintf(&text, "  namespace %s, with one Kafka broker (512Mi) and two clients\n", Namespace)
	fmt.Fprintf(&text, "  namespace %s, with a webhook and a Roles controller that\n    serve only the demo, from the image %s\n", SystemNamespace, image)
	for _, o := range slices.DeleteFunc(slices.Clone(p.installation), isInsideDemo) {
		fmt.Fprintf(&text, "  %s\n", install.DisplayName(o))
	}
	text.WriteString("Both namespaces allow privileged pods, for Istio's init container.\n")
	if existing != "" {
		fmt.Fprintf(&text, "Your installation %s is not changed.\n", existing)
	}
	if len(p.previous) > 0 {
		text.WriteString("First it will remove the previous demo, with everything in both namespaces.\n")
	}
	p.Summary = text.String()
}

// isInsideDemo is true for the demo's namespaces and their objects.
func isInsideDemo(o *object) bool {
	return o.GetKind() == "Namespace" || o.GetNamespace() == Namespace || o.GetNamespace() == SystemNamespace
}
