package incluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// istio is the control plane that will inject the demo's sidecars.
type istio struct {
	revision string
	// isDefault is true if the label istio-injection selects the revision.
	isDefault bool
	// version is empty if the tag of the proxy image shows none.
	version                    string
	trustDomain, rootNamespace string
}

// checkAdministrator fails early, so that a missing permission leaves nothing half installed.
func (d *Demo) checkAdministrator(ctx context.Context) error {
	review := &object{Object: map[string]any{
		"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
		"spec": map[string]any{"resourceAttributes": map[string]any{"verb": "*", "group": "*", "resource": "*"}},
	}}
	if err := d.client.Create(ctx, review); err != nil {
		return fmt.Errorf("checking your permissions: %w", err)
	}
	if allowed, _, _ := unstructured.NestedBool(review.Object, "status", "allowed"); !allowed {
		return errors.New("the demo creates namespaces, ClusterRoles and a webhook, so it needs the role cluster-admin; use a cluster of your own, such as kind")
	}
	return nil
}

// findIstio returns the control plane whose istiod runs in the given namespace.
func (d *Demo) findIstio(ctx context.Context, istiod string) (*istio, error) {
	var webhooks admissionregistrationv1.MutatingWebhookConfigurationList
	if err := d.client.List(ctx, &webhooks); err != nil {
		return nil, fmt.Errorf("looking for Istio's injector: %w", err)
	}
	found := chooseInjector(webhooks.Items)
	if found == nil {
		return nil, fmt.Errorf("the cluster at %s has no Istio sidecar injector; install Istio 1.%d or later, for example with: istioctl install --set profile=minimal", d.config.Host, identity.LeastIstio)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	state, err := audit.ReadState(ctx, d.config, audit.Names{MutatingConfiguration: webhook.MutatingName, ValidatingConfiguration: webhook.ValidatingName, RootNamespace: istiod})
	if err != nil {
		return nil, err
	}
	config := state.MeshOf(ctx, found.revision)
	if config.TrustDomain == "" {
		return nil, fmt.Errorf("namespace %s has no mesh config for the Istio revision %s; name istiod's namespace with --set settings.mesh.rootNamespace=NAME", istiod, found.revision)
	}
	// It becomes part of a manifest.
	if problems := validation.IsDNS1123Subdomain(strings.ReplaceAll(config.TrustDomain, "_", "-")); len(problems) > 0 {
		return nil, fmt.Errorf("the trust domain %q in the mesh config is not valid in a SPIFFE ID", config.TrustDomain)
	}
	found.trustDomain, found.rootNamespace = config.TrustDomain, cmp.Or(config.RootNamespace, istiod)
	image := document.NewString(surroundings.InjectedProxyImage(ctx, state, istiod, found.revision))
	image.Key = "image"
	found.version = mesh.Sidecar{Container: document.NewMapping(image)}.Version()
	if found.version != "" && catalogue.VersionNumber(found.version) < catalogue.VersionNumber(fmt.Sprintf("1.%d.0", identity.LeastIstio)) {
		return nil, fmt.Errorf("the cluster has Istio %s, and mesh identity needs 1.%d or later; upgrade Istio, or run sluice demo without a cluster", found.version, identity.LeastIstio)
	}
	return found, nil
}

// chooseInjector returns the default revision or, without one, the last by name, which is usually
// the newest. It returns nil if no revision injects sidecars.
func chooseInjector(configurations []admissionregistrationv1.MutatingWebhookConfiguration) (chosen *istio) {
	for i := range configurations {
		selects := func(namespace labels.Set) bool {
			return slices.ContainsFunc(configurations[i].Webhooks, func(hook admissionregistrationv1.MutatingWebhook) bool {
				namespaces, err := metav1.LabelSelectorAsSelector(cmp.Or(hook.NamespaceSelector, &metav1.LabelSelector{}))
				pods, podErr := metav1.LabelSelectorAsSelector(cmp.Or(hook.ObjectSelector, &metav1.LabelSelector{}))
				return strings.HasSuffix(hook.Name, "sidecar-injector.istio.io") && err == nil && podErr == nil && namespaces.Matches(namespace) && pods.Matches(labels.Set{})
			})
		}
		revision := cmp.Or(configurations[i].Labels[mesh.RevisionLabel], "default")
		if selects(labels.Set{mesh.InjectionLabel: "enabled"}) {
			return &istio{revision: revision, isDefault: true}
		}
		if selects(labels.Set{mesh.RevisionLabel: revision}) && (chosen == nil || revision > chosen.revision) {
			chosen = &istio{revision: revision}
		}
	}
	return chosen
}
