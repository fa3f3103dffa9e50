package audit

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// meshConfigMaps returns the ConfigMaps that may hold a mesh config.
func (c *Cluster) meshConfigMaps(ctx context.Context) ([]corev1.ConfigMap, error) {
	var list corev1.ConfigMapList
	if err := c.reader.List(ctx, &list, client.InNamespace(c.names.RootNamespace)); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list.Items, func(config corev1.ConfigMap) bool {
		_, holds := config.Data[surroundings.MeshConfigKey]
		return !holds || !surroundings.MeshConfigMap(config.Name)
	}), nil
}

// meshes derives the control planes from the istiod Deployments: the revision from their label, and
// the version from the image tag.
func (c *Cluster) meshes() []Mesh {
	list := []Mesh{}
	for i := range c.controlPlanes {
		mesh := Mesh{Revision: cmp.Or(c.controlPlanes[i].Labels["istio.io/rev"], "default"), Version: "unknown"}
		for _, container := range c.controlPlanes[i].Spec.Template.Spec.Containers {
			image, _, _ := strings.Cut(container.Image, "@")
			// A colon before the last slash belongs to the registry port.
			if at := strings.LastIndexByte(image, ':'); container.Name == "discovery" && at > strings.LastIndexByte(image, '/') {
				mesh.Version = image[at+1:]
			}
		}
		list = append(list, mesh)
	}
	slices.SortFunc(list, func(a, b Mesh) int { return cmp.Compare(a.Revision, b.Revision) })
	return list
}

// namespace describes a namespace's mesh membership and Sluice mode.
func (c *Cluster) namespace(ctx context.Context, name string, pods []Pod, s settings.Settings) Namespace {
	described := Namespace{Name: name, Mesh: c.namespaceMode(ctx, name), Mode: cmp.Or(c.namespaces[name].annotations[mutators.ModeAnnotation], string(s.Mode))}
	for i := range pods {
		if pods[i].Object.Namespace == name {
			described.Pods++
			described.PodModes = described.PodModes.plus(pods[i].Mesh)
		}
	}
	return described
}
