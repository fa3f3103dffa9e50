package audit

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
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

// A pod's summary shows neither that a list has changed nor that a setting was turned off.
func TestPlanReportsChangedFeatures(t *testing.T) {
	broker := func(variables string) *workload.Process {
		pod := documenttest.Parse(t, `{apiVersion: v1, kind: Pod, metadata: {name: log-0}, spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
			{name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}, `+variables+`]}]}}`)
		return workload.By(new(settings.Default()).Catalogue()).Recognise(t.Context(), pod, "data", surroundings.None{}).Processes[0]
	}
	running := broker(`{name: KAFKA_SLUICE_OLD_PRODUCERS, value: a/b}, {name: KAFKA_SLUICE_PARTITION_ACLS, value: "true"}`)
	var got []string
	for _, change := range propertyChanges(running, broker(`{name: KAFKA_SLUICE_OLD_PRODUCERS, value: "a/b,c/d"}`), verdict.Object{}) {
		got = append(got, change.Message)
	}
	if want := []string{"sluice.old.producers changes from a/b to a/b,c/d", "sluice.partition.acls changes from true to unset"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
