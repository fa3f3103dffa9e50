package audit

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// A user who enabled principal-builder must see in the plan why it is skipped.
func TestPlanListsSkippedRequests(t *testing.T) {
	plan := Plan{Left: []verdict.Skip{{
		Reason: verdict.PrincipalNoService, Message: "left CONTROLLER on port 9093 in plaintext", Object: verdict.Object{Kind: "StatefulSet", Namespace: "streams", Name: "kafka"},
	}}}
	var text strings.Builder
	if err := plan.WriteText(&text, report.NewStyle(false)); err != nil {
		t.Fatal(err)
	}
	if want := "StatefulSet streams/kafka: left CONTROLLER on port 9093 in plaintext [principal-builder/no-service]"; !strings.Contains(text.String(), want) {
		t.Errorf("the plan is\n%s", text.String())
	}
}

func TestPlanWarnsAboutTopicsDuringRackRollout(t *testing.T) {
	for reason, want := range map[verdict.Code]bool{verdict.RackSet: true, verdict.HoldSet: false} {
		plan := Plan{Steps: []Step{{Changes: []verdict.Change{{Reason: reason, Message: "x"}}}}}
		var text strings.Builder
		if err := plan.WriteText(&text, report.NewStyle(false)); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), "Do not create topics") != want {
			t.Errorf("with %s the plan is\n%s", reason, text.String())
		}
	}
}
