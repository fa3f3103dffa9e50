package policies

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/verdict"
)

func TestFixWritesOnlyMissingCompanions(t *testing.T) {
	w, doc := factstest.Recognised(t, factstest.QuorumOf(factstest.Kafka))
	missing := facts.Companion{Reason: verdict.CompanionBudget, Object: verdict.Object{Kind: "PodDisruptionBudget", Name: "kafka"}, Text: "kind: PodDisruptionBudget\n"}
	engine := engineOf(t, strings.Replace(always, `"message"`, `"fix": {"fact": "lacks_disruption_budget", "set": false}, "message"`, 1))

	findings, err := engine.Judge(t.Context(), w, factstest.Described(t, factstest.Surrounded), missing)
	if err != nil || len(findings) != 1 {
		t.Fatalf("%v, %v", findings, err)
	}
	edits, err := findings[0].Repair.Edits(doc)
	if err != nil || len(edits) != 1 || !strings.HasSuffix(edits[0].Text, "---\n"+missing.Text) || *findings[0].Repair.Creates() != missing.Object {
		t.Errorf("the fix is %v, %v", edits, err)
	}
	findings, err = engine.Judge(t.Context(), w, factstest.Described(t, factstest.Surrounded))
	if err != nil || len(findings) != 1 || findings[0].Repair != nil {
		t.Errorf("got %v, %v, want no fix", findings, err)
	}
}

func TestRulesCheckResourcesOnlyWithAvailableFacts(t *testing.T) {
	rules, err := builtIn()
	if err != nil {
		t.Fatal(err)
	}
	checking := 0
	for _, rule := range newQuery("broker", rules).rules {
		if rule.resources {
			checking++
		}
		if rule.resources && slices.Contains([]string{"mesh/app-before-proxy", "quorum/disruption-budget", "quorum/not-spread"}, rule.ID) {
			t.Errorf("%s checks resources for something that the operator adds", rule.ID)
		}
	}
	if checking < 15 {
		t.Errorf("only %d rules check resources", checking)
	}
}
