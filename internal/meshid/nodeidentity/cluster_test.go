package nodeidentity_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// healthy is a cluster with mesh identity: settings, pod template, sidecar and the objects around them.
const healthy = `{identity: {ports: [9092, 9093], image: "sluice:1"}}
===
metadata: {labels: {app: log}, annotations: {team: data}, OWNER}, spec: {serviceAccountName: log, SIDECAR containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
  {name: KAFKA_PROCESS_ROLES, value: "broker,controller"},
  {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"},
  {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"},
  {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM},
  {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS},
  {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@log-0.log.data.svc:9093"},
  {name: KAFKA_SUPER_USERS, value: "User:admin"},
  {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}]}]}
===
` + sidecar + `
===
apiVersion: v1
kind: Namespace
metadata: {name: data, labels: {istio-injection: enabled}, annotations: {sluice.dev/principal-builder: enforce}}
---
apiVersion: v1
kind: Service
metadata: {name: log, namespace: data}
spec: {clusterIP: None, selector: {app: log}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: istio, namespace: istio-system}
data: {mesh: "trustDomain: east.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: istio-sidecar-injector, namespace: istio-system}
data: {values: '{"global": {"hub": "istio", "tag": "1.31.0"}}'}
`

const sidecar = `initContainers: [{name: istio-proxy, image: "istio/proxyv2:1.31.0", restartPolicy: Always}],`

// edits are pairs of old and new text.
type edits []string

var (
	ambient  = edits{"istio-injection: enabled", "istio.io/dataplane-mode: ambient", sidecar, " "}
	probe    = edits{"name: kafka,", "name: kafka, livenessProbe: {exec: {command: [kafka-topics.sh]}},"}
	excluded = annotated(`traffic.sidecar.istio.io/excludeInboundPorts: "9093"`)
	unasked  = edits{"sluice.dev/principal-builder: enforce", "team: data"}
)

func annotated(annotation string) edits { return edits{"team: data", "team: data, " + annotation} }
func phase(name string) edits           { return annotated("sluice.dev/identity-phase: " + name) }
func (e edits) and(more edits) edits    { return slices.Concat(e, more) }

type cluster struct {
	t                 *testing.T
	settings          settings.Settings
	template, sidecar string
	around            surroundings.Surroundings
}

func newCluster(t *testing.T, changes edits, others ...*document.Node) *cluster {
	t.Helper()
	text := healthy
	for pair := range slices.Chunk(changes, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("nothing to replace: %s", pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	parts := strings.Split(text, "\n===\n")
	s, err := settings.Parse([]byte(parts[0]), "settings", pipeline.Names())
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range others {
		parts = append(parts, string(other.AppendJSON(nil)))
	}
	return &cluster{t, s, parts[1], parts[2], surroundingstest.Files(t, parts[3:]...)}
}

func (c *cluster) review(request pipeline.Request) pipeline.Result {
	c.t.Helper()
	result, err := pipeline.New(c.settings, c.around).Review(c.t.Context(), request)
	if err != nil {
		c.t.Fatal(err)
	}
	return result
}

// pod returns a pod of a StatefulSet as it leaves the mutating webhooks.
func (c *cluster) pod(name string) *document.Node {
	owner, _, _ := strings.Cut(name, "-")
	root := documenttest.Parse(c.t, "{apiVersion: v1, kind: Pod, "+strings.NewReplacer("SIDECAR", c.sidecar,
		"OWNER", "name: "+name+", namespace: data, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: "+owner+", controller: true}]").Replace(c.template)+"}")
	c.review(pipeline.Request{Root: root, SkipRules: true, Summarise: true})
	return root
}

func (c *cluster) statefulSet(name string) *document.Node {
	return documenttest.Parse(c.t, "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: "+name+", namespace: data}, spec: {serviceName: log, template: {"+
		strings.NewReplacer("SIDECAR", "", ", OWNER", "").Replace(c.template)+"}}}")
}

func (c *cluster) createPod(name string) pipeline.Result {
	return c.review(pipeline.Request{Root: c.pod(name), SkipMutators: true, Creating: true})
}

func (c *cluster) updateStatefulSet(name string) pipeline.Result {
	return c.review(pipeline.Request{Root: c.statefulSet(name)})
}

// found returns the first finding of a rule as "severity: message", or "".
func found(result pipeline.Result, rule string) string {
	for _, finding := range result.Verdict.Findings {
		if finding.Rule == rule {
			return string(finding.Severity) + ": " + finding.Message
		}
	}
	return ""
}

// expect checks that got matches want, in which "..." stands for any text. An empty want expects nothing.
func expect(t *testing.T, got, want string) {
	t.Helper()
	rest, ok := got, (got == "") == (want == "")
	for part := range strings.SplitSeq(want, "...") {
		if ok {
			_, rest, ok = strings.Cut(rest, part)
		}
	}
	if !ok {
		t.Errorf("got %q, want %q", got, want)
	}
}

// forbiddenPods fails every list of pods, and counts them.
type forbiddenPods struct {
	surroundings.Surroundings
	lists int
}

func (f *forbiddenPods) PodsWith(context.Context, string, []string) ([]surroundings.Object, bool) {
	f.lists++
	return nil, false
}
