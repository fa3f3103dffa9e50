package workload

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// Overlooked is a likely role for pods that Recognise does not accept, because the evidence is weak
// or is invisible to the webhook's match condition. Adding RoleAnnotation would make them
// recognized.
type Overlooked struct {
	Role catalogue.Role
	// By names the evidence: a variable, or a script in a ConfigMap.
	By string
}

// Overlooked looks for weaker evidence in an unrecognized object. It returns nil if nothing points
// to Kafka or ZooKeeper, and for objects with an owner, which users do not annotate directly.
func (c Recogniser) Overlooked(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) *Overlooked {
	pod := podOf(root)
	if pod == nil || len(root.At("metadata", "ownerReferences").Items()) > 0 || pod.At("metadata", "annotations", RoleAnnotation) != nil {
		return nil
	}
	for _, container := range applications(pod) {
		if started := c.startedByConfigMap(ctx, pod, container, cmp.Or(Identify(root).Namespace, namespace), state); started != nil {
			return started
		}
	}
	if !mayStartBeforeProxy(ctx, Outline(root, namespace), state) {
		return nil
	}
	for _, container := range applications(pod) {
		for _, entry := range container.Get("env").Items() {
			if name := entry.Get("name").Text(); isBootstrapVariable(name) {
				return &Overlooked{catalogue.Client, name}
			}
		}
	}
	return nil
}

// mayStartBeforeProxy reports whether the pod may have a sidecar that the application does not wait
// for. Declaring a role would fix that.
func mayStartBeforeProxy(ctx context.Context, w *Workload, state surroundings.Surroundings) bool {
	config, err := mesh.ReadProxyConfig(w.Pod)
	config.Inherit(mesh.ProxyDefaults(state.Mesh(ctx)))
	hold, _ := config.Hold()
	return err == nil && !hold && w.Sidecar.Expected() != mesh.NativeSidecar && w.InMesh(ctx, state).Answer != mesh.No
}

// startedByConfigMap finds a server that a container starts from a script in a ConfigMap.
func (c Recogniser) startedByConfigMap(ctx context.Context, pod, container *document.Node, namespace string, state surroundings.Surroundings) *Overlooked {
	if !hasExternalInputs(pod, container) {
		return nil
	}
	r := script.ReadCommand(c, pod, container, nil)
	outside := &script.Disk{Images: c, Pod: pod, See: script.NewSight(ctx, namespace, state)}
	defer outside.Close()
	if !r.Hides() || !r.LookFurther(pod, outside) {
		return nil
	}
	for _, f := range c.starts(nil, r.Calls, pod) {
		if source := f.call.Source; source != nil && source.Place.Text != nil {
			return &Overlooked{f.process(pod, container, &candidate{Reader: r}).Role, source.Place.Text.String()}
		}
	}
	return nil
}

// isBootstrapVariable reports whether a variable name is typical of a Kafka client's bootstrap
// servers.
func isBootstrapVariable(name string) bool {
	if strings.HasSuffix(name, "BOOTSTRAP_SERVERS") {
		return true
	}
	return strings.Contains(name, "KAFKA") && slices.ContainsFunc([]string{"_BROKERS", "_BROKER_LIST", "_BOOTSTRAP_SERVER"},
		func(ending string) bool { return strings.HasSuffix(name, ending) })
}
