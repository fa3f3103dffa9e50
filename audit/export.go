package audit

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/surroundings"
)

// Export writes the cluster state for offline checks as YAML documents for --context-file: the
// relevant labels and annotations of namespaces, the mesh config, service account names, and the
// name and spec of the kinds that Sluice watches, AuthorizationPolicies and Istio's routing kinds.
// Nothing else leaves the cluster.
func (c *Cluster) Export(ctx context.Context, to io.Writer) error {
	for _, name := range slices.Sorted(maps.Keys(c.namespaces)) {
		namespace := c.namespaces[name]
		err := write(to, map[string]any{
			"apiVersion": "v1", "kind": "Namespace",
			"metadata": map[string]any{"name": name, "labels": relevant(namespace.labels), "annotations": relevant(namespace.annotations)},
		})
		if err != nil {
			return err
		}
	}
	configs, err := c.meshConfigMaps(ctx)
	if err != nil {
		return fmt.Errorf("reading the mesh configuration: %w", err)
	}
	for i := range configs {
		err := write(to, map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": map[string]any{"name": configs[i].Name, "namespace": configs[i].Namespace},
			"data":     map[string]string{surroundings.MeshConfigKey: configs[i].Data[surroundings.MeshConfigKey]},
		})
		if err != nil {
			return err
		}
	}
	return c.exportObjects(ctx, to)
}

// exportObjects writes everything except namespaces and the mesh config.
func (c *Cluster) exportObjects(ctx context.Context, to io.Writer) error {
	policies := schema.GroupResource{Group: surroundings.AuthorizationPolicy.Group, Resource: "authorizationpolicies"}
	all := append(surroundings.Watched(), policies, schema.GroupResource{Resource: "serviceaccounts"})
	for _, resource := range append(all, routingResources...) {
		if resource.Resource == "namespaces" {
			continue
		}
		kind, err := c.reader.RESTMapper().KindFor(resource.WithVersion(""))
		if meta.IsNoMatchError(err) {
			continue // Istio's CRDs are not installed
		}
		if err != nil {
			return fmt.Errorf("reading %s: %w", resource, err)
		}
		err = c.each(ctx, kind, metav1.NamespaceAll, func(object *unstructured.Unstructured) error {
			metadata := map[string]any{"name": object.GetName(), "namespace": object.GetNamespace()}
			written := map[string]any{"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, "metadata": metadata}
			if kind.Kind == surroundings.ServiceAccount.Name {
				metadata["uid"] = object.GetUID() // tells rules that the namespace's list is complete
			} else {
				written["spec"] = object.Object["spec"]
			}
			return write(to, written)
		})
		if apierrors.IsForbidden(err) && slices.Contains(routingResources, resource) {
			_, err = fmt.Fprintf(to, "---\n# %s omitted: no permission to list them\n", resource)
		}
		if err != nil {
			return fmt.Errorf("reading %s: %w", resource, err)
		}
	}
	return nil
}

// routingResources are Istio's routing kinds. Only can-connect needs them, so an export omits those
// that the user may not list.
var routingResources = []schema.GroupResource{
	{Group: surroundings.Sidecar.Group, Resource: "sidecars"},
	{Group: surroundings.ServiceEntry.Group, Resource: "serviceentries"},
	{Group: surroundings.Gateway.Group, Resource: "gateways"},
	{Group: surroundings.VirtualService.Group, Resource: "virtualservices"},
}

// relevant returns the labels or annotations that Sluice or Istio read.
func relevant(all map[string]string) map[string]string {
	kept := map[string]string{}
	for key, value := range all {
		if surroundings.Matters(key) {
			kept[key] = value
		}
	}
	return kept
}

func write(to io.Writer, object any) error {
	// Going through JSON sorts the keys, which keeps exports comparable.
	text, err := json.Marshal(object)
	if err != nil {
		return err
	}
	if text, err = yaml.JSONToYAML(text); err != nil {
		return err
	}
	_, err = fmt.Fprintf(to, "---\n%s", text)
	return err
}
