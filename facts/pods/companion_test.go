package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
)

func TestMissingCompanionFacts(t *testing.T) {
	w, _ := factstest.Recognised(t, factstest.QuorumOf(factstest.Kafka))
	state := factstest.Described(t, factstest.Surrounded)
	missing := []facts.Companion{
		{Reason: verdict.CompanionClients, Object: verdict.Object{Name: "kafka-clients"}},
		{Reason: verdict.CompanionDestinationRule, Object: verdict.Object{Name: "kafka-headless"}},
	}
	for _, sheet := range policies.Facts(t.Context(), w, state, missing...) {
		for _, fact := range sheet.Facts {
			if !strings.HasPrefix(fact.Name, "lacks_") {
				continue
			}
			want := fact.Name == "lacks_client_policy" || fact.Name == "lacks_destination_rule" && sheet.Object.Name == "kafka-headless"
			if fact.Value != want {
				t.Errorf("%s of %s is %v", fact.Name, sheet.Object, fact.Value)
			}
		}
	}
	for _, sheet := range policies.Facts(t.Context(), w, state) {
		for _, fact := range sheet.Facts {
			if strings.HasPrefix(fact.Name, "lacks_") && fact.Value != false {
				t.Errorf("%s of %s is %v without any missing companions", fact.Name, sheet.Object, fact.Value)
			}
		}
	}
}
