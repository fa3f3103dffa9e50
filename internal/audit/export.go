package audit

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/surroundings"
)

// Export is like ExportAllowed, but does not return the omissions.
func (c *Cluster) Export(ctx context.Context, to io.Writer) error {
	_, err := c.ExportAllowed(ctx, to)
	return err
}

// ExportAllowed writes the cluster state for offline checks as YAML documents for --context-file:
// namespaces with their labels, the mesh config, service account names, and the spec, creation time
// and Istio metadata of the other surroundings.ExportedKinds, with the addresses of load balancers.
// Nothing else leaves the cluster.
//
// Kinds that the user may not list are omitted, named in the first document and returned. After any
// other failure nothing is written, because a truncated export would pass for a complete one.
func (c *Cluster) ExportAllowed(ctx context.Context, to io.Writer) (omitted []error, err error) {
	var body bytes.Buffer
	if err := c.exportNamespaces(&body); err != nil {
		return nil, err
	}
	listed, forbidden := []string{}, []string{}
	for _, kind := range append([]surroundings.Kind{surroundings.MeshConfig}, surroundings.ExportedKinds()...) {
		resource := kind.Resource()
		if kind == surroundings.MeshConfig {
			resource, err = "configmaps in namespace "+c.names.RootNamespace, c.exportMeshConfigs(ctx, &body)
		} else {
			err = c.exportKind(ctx, &body, kind)
		}
		switch {
		case err == nil:
			listed = append(listed, kind.Qualified())
		case apierrors.IsForbidden(err):
			forbidden = append(forbidden, kind.Qualified())
			omitted = append(omitted, fmt.Errorf("the export omits %s, so results that depend on them are unknown; ask for permission to list them", resource))
		default:
			return nil, fmt.Errorf("reading %s: %w", resource, err)
		}
	}
	err = write(to, map[string]any{
		"apiVersion": surroundings.ContextExport.Group + "/v1", "kind": surroundings.ContextExport.Name,
		"metadata": map[string]any{"name": "cluster"}, "listed": listed, "forbidden": forbidden,
	})
	if err == nil {
		_, err = body.WriteTo(to)
	}
	return omitted, err
}

func (c *Cluster) exportNamespaces(to io.Writer) error {
	for _, name := range slices.Sorted(maps.Keys(c.namespaces)) {
		metadata := exportedMetadata(surroundings.NamespaceKind, name, c.namespaces[name].labels, c.namespaces[name].annotations)
		if err := write(to, map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) exportMeshConfigs(ctx context.Context, to io.Writer) error {
	configs, err := c.meshConfigMaps(ctx)
	for i := 0; i < len(configs) && err == nil; i++ {
		data := map[string]string{surroundings.MeshConfigKey: configs[i].Data[surroundings.MeshConfigKey]}
		if networks := strings.TrimSpace(configs[i].Data[surroundings.MeshNetworksKey]); networks != "" && networks != "networks: {}" {
			data[surroundings.MeshNetworksKey] = networks
		}
		err = write(to, map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": map[string]any{"name": configs[i].Name, "namespace": configs[i].Namespace},
			"data":     data,
		})
	}
	return err
}

// exportKind writes the objects of a kind, if the cluster serves it.
func (c *Cluster) exportKind(ctx context.Context, to io.Writer, kind surroundings.Kind) error {
	mapping, err := c.reader.RESTMapper().RESTMapping(schema.GroupKind{Group: kind.Group, Kind: kind.Name})
	if meta.IsNoMatchError(err) {
		return nil
	}
	if err != nil {
		return err
	}
	return c.each(ctx, mapping.GroupVersionKind, metav1.NamespaceAll, func(object *unstructured.Unstructured) error {
		metadata := exportedMetadata(kind, object.GetName(), object.GetLabels(), object.GetAnnotations())
		if namespace := object.GetNamespace(); namespace != "" {
			metadata["namespace"] = namespace
		}
		if created := object.GetCreationTimestamp(); kind == surroundings.ServiceAccount {
			metadata["uid"] = object.GetUID() // tells rules that the namespace's list is complete
		} else if !created.IsZero() {
			metadata["creationTimestamp"] = created // among conflicting rules, Istio uses the oldest
		}
		for _, path := range confidentialFields[kind] {
			unstructured.RemoveNestedField(object.Object, path...)
		}
		written := map[string]any{"apiVersion": mapping.GroupVersionKind.GroupVersion().String(), "kind": kind.Name, "metadata": metadata}
		for _, field := range []string{"spec", "specs"} { // Cilium's policies have either
			if value, ok := object.Object[field]; ok {
				written[field] = value
			}
		}
		if kind == surroundings.Service && surroundings.HasAddress(object.Object) {
			balancer, _, _ := unstructured.NestedFieldNoCopy(object.Object, "status", "loadBalancer")
			written["status"] = map[string]any{"loadBalancer": balancer}
		}
		return write(to, written)
	})
}

// confidentialFields can hold credentials, and are not exported.
var confidentialFields = map[surroundings.Kind][][]string{
	surroundings.TrafficExtension: {{"spec", "lua"}, {"spec", "wasm", "pluginConfig"}, {"spec", "wasm", "vmConfig"}},
	surroundings.WasmPlugin:       {{"spec", "pluginConfig"}, {"spec", "vmConfig"}},
}

// exportedMetadata returns the metadata of an object with the labels and annotations that have an effect.
func exportedMetadata(kind surroundings.Kind, name string, labels, annotations map[string]string) map[string]any {
	metadata := map[string]any{"name": name}
	if !kind.Selectable() {
		labels = relevant(labels)
	}
	for field, kept := range map[string]map[string]string{"labels": labels, "annotations": relevant(annotations)} {
		if len(kept) > 0 {
			metadata[field] = kept
		}
	}
	return metadata
}

// relevant returns the labels or annotations that Sluice or Istio read.
func relevant(all map[string]string) map[string]string {
	kept := map[string]string{}
	for key, value := range all {
		if surroundings.Matters(key) || key == restapi.Annotation {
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
