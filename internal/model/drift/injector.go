// Package drift finds the pod fields that an operator sets and compares, and that something else
// changes afterwards. The operator then replaces the pod, and the new pod differs again.
package drift

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Patch is a change by Istio's injector that overwrites fields of a pod. Its value is the pod
// annotation that turns it off.
//
// Source: postProcessPod in pkg/kube/inject/webhook.go of istio/istio.
type Patch string

// The patches.
const (
	// Probes sends the kubelet's probes and HTTP hooks through the sidecar's agent.
	Probes Patch = "sidecar.istio.io/rewriteAppHTTPProbers"
	// Metrics points the prometheus.io annotations to the sidecar's merged metrics.
	Metrics Patch = "prometheus.istio.io/merge-metrics"
)

// Applies reports whether Istio makes the patch to a pod with these annotations, of which the first to
// have the key takes precedence. Istio ignores a value that is not a boolean.
func (p Patch) Applies(byDefault bool, annotations ...*document.Node) bool {
	if explicit, err := strconv.ParseBool(lookUp(string(p), annotations).Text()); err == nil {
		return explicit
	}
	return byDefault
}

func lookUp(key string, mappings []*document.Node) (found *document.Node) {
	for _, mapping := range mappings {
		found = cmp.Or(found, mapping.Get(key))
	}
	return found
}

// Conflict is a compared field that a patch overwrites.
type Conflict struct {
	Patch Patch
	// Field names the field for users.
	Field string
	// At is the field, or the setting that makes the operator generate it.
	At *document.Node
}

// defaults holds the mesh-wide settings of the patches. Both are on unless they are known to be off.
func defaults(ctx context.Context, state surroundings.Surroundings) (probes, metrics bool) {
	return state.RewritesProbes(), !state.Mesh(ctx).Config.Get("enablePrometheusMerge").IsFalse()
}

// ComparesProbes reports whether an operator replaces a pod if Istio rewrites its probes.
func ComparesProbes(owner *catalogue.Owner) bool {
	return owner != nil && owner.ComparesField(catalogue.FieldPath{"spec", "containers", "", "readinessProbe"})
}

// OfPod returns the conflicts in an operator's pod: those that happened if it has a sidecar, and
// otherwise those that an injection would cause.
func OfPod(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) (all []Conflict) {
	owner := w.MadeBy()
	if owner == nil {
		return nil
	}
	annotations, containers := w.Pod.At("metadata", "annotations"), w.Pod.At("spec", "containers").Items()
	injected := w.Sidecar.Container != nil && annotations.Get("sidecar.istio.io/status") != nil
	probes, metrics := defaults(ctx, state)
	if ComparesProbes(owner) {
		switch {
		case injected:
			all = handlers(containers, isRewritten)
		case Probes.Applies(probes, annotations):
			all = handlers(containers, isRewritable)
		}
	}
	if !owner.ComparesField(catalogue.FieldPath{"metadata", "annotations", scrapePrefix + "port"}) {
		return all
	}
	if injected {
		if key := overwrittenScrape(originalScrape(w.Sidecar.Container)); key != nil {
			all = append(all, scrapeConflict(key.Key, cmp.Or(annotations.Get(key.Key), annotations)))
		}
	} else if key := overwrittenScrape(annotations); key != nil && Metrics.Applies(metrics, annotations) {
		all = append(all, scrapeConflict(key.Key, key))
	}
	return all
}

// HandlerFields are the container fields that the Probes patch covers.
var HandlerFields = [][]string{{"startupProbe"}, {"readinessProbe"}, {"livenessProbe"}, {"lifecycle", "postStart"}, {"lifecycle", "preStop"}}

// handlers returns a conflict for each probe or hook that matches.
func handlers(containers []*document.Node, matches func(handler *document.Node) bool) (all []Conflict) {
	for _, container := range containers {
		name := container.Get("name").Text()
		for _, keys := range HandlerFields {
			if handler := container.At(keys...); name != mesh.SidecarName && matches(handler) {
				all = append(all, Conflict{Probes, "the " + keys[len(keys)-1] + " of container " + name, handler})
			}
		}
	}
	return all
}

func isRewritable(handler *document.Node) bool {
	return cmp.Or(handler.Get("tcpSocket"), handler.Get("httpGet"), handler.Get("grpc")) != nil
}

func isRewritten(handler *document.Node) bool {
	path := handler.At("httpGet", "path").Text()
	return strings.HasPrefix(path, "/app-health/") || strings.HasPrefix(path, "/app-lifecycle/")
}

const scrapePrefix = "prometheus.io/"

// overwrittenScrape returns the first annotation that the Metrics patch changes, or nil.
func overwrittenScrape(annotations ...*document.Node) *document.Node {
	port, path := lookUp(scrapePrefix+"port", annotations), lookUp(scrapePrefix+"path", annotations)
	scraped, err := strconv.ParseBool(lookUp(scrapePrefix+"scrape", annotations).Text())
	switch {
	case err == nil && !scraped, port.Text() == "15020":
		return nil
	case port != nil || path.Text() == "/stats/prometheus":
		return port
	default:
		return path
	}
}

// originalScrape returns the annotations from before the Metrics patch, which saves them in a variable
// of the sidecar.
func originalScrape(sidecar *document.Node) *document.Node {
	env := sidecar.Get("env").Items()
	at := slices.IndexFunc(env, func(entry *document.Node) bool { return entry.Get("name").Text() == "ISTIO_PROMETHEUS_ANNOTATIONS" })
	if at < 0 {
		return nil
	}
	saved, err := document.ParseJSON([]byte(env[at].Get("value").Text()))
	if err != nil {
		return nil
	}
	var original []*document.Node
	for _, entry := range saved.Entries() {
		if entry.Text() != "" {
			original = append(original, entry.As(scrapePrefix+entry.Key))
		}
	}
	return document.View(original...)
}

func scrapeConflict(key string, at *document.Node) Conflict {
	return Conflict{Metrics, "the annotation " + key, at}
}
