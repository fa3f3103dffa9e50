package audit

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// With the update strategy OnDelete, the running pods do not have their template's phase yet.
func TestPlanReportsPhaseThatWidensAccess(t *testing.T) {
	const spec = `spec: {serviceAccountName: log, containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"},
		{name: KAFKA_AUTHORIZER_CLASS_NAME, value: a.B}, {name: KAFKA_SUPER_USERS, value: "User:admin"}]}]}`
	s, state := settings.Default(), surroundings.None{}
	p := &planner{settings: s, state: state, review: pipeline.New(s, state), catalogue: workload.By(s.Catalogue()), plan: &Plan{}}
	set := documenttest.Parse(t, `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: log, namespace: data}, spec: {template: {
		metadata: {annotations: {sluice.dev/principal-builder: enforce, sluice.dev/identity-phase: plaintext}}, `+spec+`}}}`)
	result, err := p.review.Review(t.Context(), pipeline.Request{Root: set, SkipRules: true, Predict: true})
	if err != nil {
		t.Fatal(err)
	}
	for users, want := range map[string]bool{"User:admin": true, "User:ANONYMOUS": false} {
		template := &podTemplate{changes: result.Verdict.Changes, next: p.catalogue.Recognise(t.Context(), set, "", state), missing: map[verdict.Code]bool{}}
		pod := documenttest.Parse(t, "{apiVersion: v1, kind: Pod, metadata: {name: log-0, namespace: data}, "+strings.Replace(spec, "User:admin", users, 1)+"}")
		if err := p.compare(t.Context(), template, p.catalogue.Recognise(t.Context(), pod, "", state)); err != nil {
			t.Fatal(err)
		}
		changes := template.finish().Changes
		if got := slices.ContainsFunc(changes, func(change verdict.Change) bool {
			return strings.Contains(change.Message, "access widens: User:ANONYMOUS becomes a super user on PLAINTEXT")
		}); got != want {
			t.Errorf("a pod with the super user %s: %+v", users, changes)
		}
	}
}
