package identitychange

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/sluice-dev/sluice/internal/ops/revision/revisiontest"
)

const upgrade = "spec.containers[kafka].image: apache/kafka:4.3.1 -> apache/kafka:4.4.0"

var (
	onDelete = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	canary   = appsv1.StatefulSetUpdateStrategy{Type: appsv1.RollingUpdateStatefulSetStrategyType, RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(1))}}
)

// holdBack gives a StatefulSet a new image, which its pod 0 does not get.
func (w *world) holdBack(name string, strategy appsv1.StatefulSetUpdateStrategy) {
	set := &appsv1.StatefulSet{}
	w.get(name, set)
	set.Spec.UpdateStrategy, set.Spec.Template.Spec.Containers[0].Image = strategy, "apache/kafka:4.4.0"
	w.must(w.api.Update(w.t.Context(), set))
	revisiontest.Record(w.t, w.api, set)
	w.must(w.api.Status().Update(w.t.Context(), set))
	if strategy.RollingUpdate != nil {
		w.replace(name + "-1")
	}
}

func TestHeldBackTemplatesNeedConsent(t *testing.T) {
	t.Parallel()
	enabled := func(w *world) { w.must(w.run(Enable, never)) }
	for name, test := range map[string]struct {
		layout, set string
		prepare     func(*world)
		strategy    appsv1.StatefulSetUpdateStrategy
		command     command
		shows       string
	}{
		"enable":        {"namespace", "kafka", func(*world) {}, onDelete, Enable, "would give kafka-0, kafka-1 another template"},
		"controllers":   {"dedicated controllers", "quorum", func(*world) {}, onDelete, Enable, "would give quorum-0, quorum-1 another template"},
		"disable":       {"namespace", "kafka", enabled, onDelete, Disable, "its update strategy is OnDelete"},
		"rotate":        {"namespace", "kafka", enabled, onDelete, Rotate, "its update strategy is OnDelete"},
		"a canary":      {"shared namespace", "kafka", func(*world) {}, canary, Enable, "would give kafka-0 another template: the command sets"},
		"a resumed run": {"shared namespace", "kafka", func(w *world) { _ = w.run(Enable, 3) }, onDelete, Enable, "would give kafka-1 another template"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, layouts[test.layout].sets...)
			test.prepare(w)
			w.holdBack(test.set, test.strategy)
			before := w.writes
			contains(t, fmt.Sprint(w.run(test.command, never)), "--apply-template")
			if contains(t, w.out.String(), "Held-back templates", test.shows, upgrade); w.writes != before {
				t.Fatalf("%d writes without consent", w.writes-before)
			}
			plan := w.plan(test.command)
			encoded, err := json.Marshal(plan)
			w.must(err)
			contains(t, string(encoded), `"differences":[{"field":"spec.containers[kafka].image","change":"changed","from":"apache/kafka:4.3.1","to":"apache/kafka:4.4.0"}],"accepted":false`)
			plan.Templates.Accept()
			w.must(plan.Run(t.Context()))
		})
	}
}

func TestAnotherClustersTemplateNeedsNoConsent(t *testing.T) {
	w := newWorld(t, layouts["shared namespace"].sets...)
	w.holdBack("other", onDelete)
	w.must(w.run(Enable, never))
}

func TestAResumedCanaryNeedsConsentAgain(t *testing.T) {
	w := newWorld(t, layouts["shared namespace"].sets...)
	w.holdBack("kafka", canary)
	plan := w.plan(Enable)
	plan.Templates.Accept()
	if w.budget = 2; !errors.Is(plan.Run(t.Context()), errKilled) { // after it has set OnDelete
		t.Fatal("the command was not killed")
	}
	contains(t, fmt.Sprint(w.run(Enable, never)), "--apply-template")
	contains(t, w.out.String(), "would give kafka-0 another template", upgrade)
}

func TestATemplateThatAppearsAfterThePreflightStopsTheCommand(t *testing.T) {
	for layout, strategy := range map[string]appsv1.StatefulSetUpdateStrategy{"namespace": onDelete, "shared namespace": canary} {
		w := newWorld(t, layouts[layout].sets...)
		plan := w.plan(Enable)
		plan.Templates.Accept()
		w.holdBack("kafka", strategy)
		contains(t, fmt.Sprint(plan.Run(t.Context())), "has changed since the command began")
		set := &appsv1.StatefulSet{}
		if w.get("kafka", set); len(w.restarts) > 0 || set.Spec.UpdateStrategy.Type != strategy.Type {
			t.Errorf("%s: restarted %v, and left the strategy %s", layout, w.restarts, set.Spec.UpdateStrategy.Type)
		}
	}
}
