package nodeidentity_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// adding returns the edit that adds an object to the cluster.
func adding(object string) edits {
	const last = `"tag": "1.31.0"}}'}`
	return edits{last, last + "\n---\n" + object}
}

func filterFor(port, labels string) edits {
	return adding("{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: sluice-identity-" + port + ", namespace: istio-system, labels: {" + labels + "}}, " +
		"spec: {workloadSelector: {labels: {sluice.dev/identity-" + port + ": mesh}}}}")
}

var (
	metricsOnly = adding("{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: scrape, namespace: data}, spec: {ingress: [{port: {number: 7071, protocol: HTTP}}]}}")
	istiod      = adding("{apiVersion: v1, kind: Service, metadata: {name: istiod, namespace: istio-system}, spec: {ports: [{port: 15012}]}}")
	remote      = adding("{apiVersion: v1, kind: Namespace, metadata: {name: istio-system, annotations: {topology.istio.io/controlPlaneClusters: west}}}")
)

func TestANodeThatCannotGetTheHeaderIsDeniedAndItsSiblingsAreReported(t *testing.T) {
	for cause, change := range map[string]edits{
		"Sidecar data/scrape...sidecar-ingress": metricsOnly,
		"istio.io/rev: old...filter-ignored":    filterFor("9092", "istio.io/rev: old").and(istiod),
	} {
		running := newCluster(t, nil).pod("log-0")
		c := newCluster(t, change, running)
		expect(t, c.createPod("log-1").IdentityLoss, "would lose..."+cause)
		// Without the request, the pod stands for one that is configured manually.
		for _, c := range []*cluster{c, newCluster(t, change.and(unasked), running)} {
			result := c.review(pipeline.Request{Root: running, SkipMutators: true})
			expect(t, found(result, skipped), "error..."+cause)
			expect(t, result.IdentityLoss, "")
		}
	}
}

func TestDoubtAboutTheHeaderWarnsAndTakesNothingAway(t *testing.T) {
	for cause, change := range map[string]edits{
		"no pod or Deployment of istiod": metricsOnly.and(istiod),
		"may be a revision or a tag":     filterFor("9092", "istio.io/rev: old"),
		"only from the primary":          remote.and(filterFor("9092", "")).and(filterFor("9093", "")),
	} {
		// A single node has no sibling that shows that identity works.
		c := newCluster(t, change.and(phase("moved")))
		if ports := nodeidentity.Ports(c.pod("log-0")); len(ports) != 2 {
			t.Errorf("%s: the pod has identity on %v", cause, ports)
		}
		for _, result := range []pipeline.Result{c.createPod("log-0"), c.updateStatefulSet("log")} {
			expect(t, result.IdentityLoss, "")
			expect(t, found(result, skipped), "warning...is unknown..."+cause)
		}
		// A manifest is only converted if running pods have identity already.
		expect(t, found(c.review(pipeline.Request{Root: c.statefulSet("log"), Istio: "1.31"}), skipped)+
			found(c.review(pipeline.Request{Root: c.statefulSet("log"), Istio: "1.31"}), pipeline.IdentityLossRule), cause+"...header-unknown")
		c = newCluster(t, change, newCluster(t, nil).pod("log-0"))
		expect(t, found(c.review(pipeline.Request{Root: c.statefulSet("log"), Istio: "1.31"}), skipped), "warning...is unknown")
	}
}

func TestARemoteClusterWithoutFiltersGetsNoIdentity(t *testing.T) {
	c := newCluster(t, remote)
	c.around = surroundingstest.Whole{Files: c.around.(*surroundings.Files)}
	expect(t, found(c.createPod("log-0"), skipped), "error...only from the primary...header-unknown")
}

func TestUnreadSidecarsDenyNothing(t *testing.T) {
	c := newCluster(t, nil, newCluster(t, nil).pod("log-0"))
	c.around = surroundings.WithGaps(c.around, map[surroundings.Kind]surroundings.Gap{surroundings.Sidecar: {Message: "reading Sidecar objects is forbidden"}})
	result := c.createPod("log-1")
	expect(t, result.IdentityLoss, "")
	expect(t, found(result, skipped), "info...is forbidden")
}

func TestASidecarIsReportedAtAnOperatorsResource(t *testing.T) {
	const resource = `{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: bus, namespace: data}, spec: {kafka: {listeners: [{name: apps, port: 9092, type: internal, tls: true,
  authentication: {type: custom, listenerConfig: {ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory}}}]}}}`
	c := newCluster(t, metricsOnly.and(unasked))
	expect(t, found(c.review(pipeline.Request{Root: documenttest.Parse(t, resource)}), skipped), "error...port 9092 rejects every connection...Sidecar data/scrape")
}
