package pipeline_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// The brokers in a template use plaintext until their pods get a sidecar, and then get mesh
// identity.
func TestPendingMeshIdentityIsNotReportedMissing(t *testing.T) {
	const context = `{apiVersion: v1, kind: Namespace, metadata: {name: payments, labels: {istio-injection: enabled}}}
---
{apiVersion: v1, kind: Service, metadata: {name: kafka, namespace: payments}, spec: {clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}`
	const set = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kafka, namespace: payments}, spec: {serviceName: kafka, template: {
  metadata: {labels: {app: kafka}, annotations: {sluice.dev/principal-builder: MODE}},
  spec: {serviceAccountName: kafka, containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
    {name: KAFKA_NODE_ID, value: "1"}, {name: KAFKA_PROCESS_ROLES, value: "broker,controller"},
    {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093"},
    {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"},
    {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS},
    {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@kafka-0.kafka:9093,2@kafka-1.kafka:9093,3@kafka-2.kafka:9093"},
    {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}]}]}}}}`
	config := settings.Default()
	config.Identity.Ports = []int{9092, 9093}
	for mode, found := range map[string]bool{"enforce": false, "off": true} {
		state := surroundings.NewFiles(config.Mesh.RootNamespace, "")
		for doc, err := range document.Read(document.NewFile("context.yaml", []byte(context))) {
			if err != nil {
				t.Fatal(err)
			}
			if err := state.AddContext(doc); err != nil {
				t.Fatal(err)
			}
		}
		for doc, err := range document.Read(document.NewFile("kafka.yaml", []byte(strings.Replace(set, "MODE", mode, 1)))) {
			if err != nil {
				t.Fatal(err)
			}
			result, err := pipeline.New(config, state).Review(t.Context(), pipeline.Request{Root: doc.Root, Document: doc})
			if err != nil {
				t.Fatal(err)
			}
			if got := slices.ContainsFunc(result.Verdict.Findings, func(f verdict.Finding) bool { return f.Rule == "identity/nodes-without-identity" }); got != found {
				t.Errorf("principal-builder %s: found %t, skips %v", mode, got, result.Verdict.Skips)
			}
		}
	}
}
