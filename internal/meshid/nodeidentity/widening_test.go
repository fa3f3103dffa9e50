package nodeidentity_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

const widens = "identity/anonymous-access-widens"

func TestAPhaseThatMakesAnonymousASuperUserIsReportedBeforeItIsApplied(t *testing.T) {
	guests := edits{"APPS://:9092,", "APPS://:9092,GUESTS://:9095,LOGIN://:9096,", "APPS:PLAINTEXT,", "APPS:PLAINTEXT,GUESTS:SSL,LOGIN:SASL_SSL,"}
	balancer := documenttest.Parse(t, "{apiVersion: v1, kind: Service, metadata: {name: out, namespace: data}, spec: {type: LoadBalancer, selector: {app: log}, ports: [{name: tcp, port: 9095}]}}")
	const all = "warning: ...on GUESTS (external, stays open), APPS (until it has mesh identity), QUORUM (until"
	for _, test := range []struct {
		name    string
		changes edits
		want    string
	}{
		{"plaintext", phase("plaintext"), all},
		{"moving", phase("moving"), all},
		{"moved", phase("moved"), ""},
		{"no phase", nil, ""},
		{"already a super user", phase("moving").and(edits{"User:admin", "User:ANONYMOUS"}), ""},
		{"no authorizer", phase("moving").and(edits{"KAFKA_AUTHORIZER_CLASS_NAME", "OTHER"}), ""},
		{"not requested", unasked.and(edits{"{team: data}, OWNER", "{sluice.dev/identity-phase: plaintext}, OWNER"}), ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			for _, asWritten := range []bool{false, true} {
				c := newCluster(t, test.changes.and(guests), balancer)
				expect(t, found(c.review(pipeline.Request{Root: c.statefulSet("log"), SkipMutators: asWritten}), widens), test.want)
			}
		})
	}
}

func TestAKoperatorPhaseThatWidensAccessIsReported(t *testing.T) {
	const kafka = `{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: log, namespace: data}, spec: {readOnlyConfig: "authorizer.class.name=a.B",
  brokers: [{id: 0, brokerConfig: {brokerAnnotations: {sluice.dev/identity-phase: PHASE}}}], listenersConfig: {sslSecrets: {create: true},
  internalListeners: [{name: apps, type: plaintext, containerPort: 9092}, {name: nodes, type: ssl, containerPort: 29092, usedForInnerBrokerCommunication: true}],
  externalListeners: [{name: out, type: ssl, sslClientAuth: none, containerPort: 9094}]}}}`
	const both = "warning: ...on out (external, stays open), apps (until it has mesh identity)"
	for phase, want := range map[string]string{"plaintext": both, "moving": both, "moved": ""} {
		for _, asWritten := range []bool{false, true} {
			request := pipeline.Request{Root: documenttest.Parse(t, strings.Replace(kafka, "PHASE", phase, 1)), SkipMutators: asWritten}
			expect(t, found(newCluster(t, nil).review(request), widens), want)
		}
	}
}

func TestAdmissionWarnsOfAWideningOnceAndDoesNotDenyIt(t *testing.T) {
	moving := newCluster(t, phase("moving"), newCluster(t, phase("moved")).pod("log-0"))
	result := moving.updateStatefulSet("log")
	if !slices.ContainsFunc(result.Verdict.Findings, func(f verdict.Finding) bool { return f.Rule == widens && f.Action == verdict.ActionWarn }) {
		t.Errorf("got %+v", result.Verdict.Findings)
	}
	expect(t, found(newCluster(t, phase("moving"), moving.pod("log-0")).updateStatefulSet("log"), widens), "")
}
