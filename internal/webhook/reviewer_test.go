package webhook

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

func TestReviewsUseTheCurrentSettings(t *testing.T) {
	directory := t.TempDir()
	if err := os.WriteFile(filepath.Join(directory, "rule.rego"), []byte(strings.NewReplacer("NAME", "own", "broker", "zookeeper").Replace(customRule)), 0o600); err != nil {
		t.Fatal(err)
	}
	team, err := policies.Load(directory)
	if err != nil {
		t.Fatal(err)
	}
	rules := pipeline.New(settings.Default(), surroundings.None{})
	rules.Use(team)
	var log bytes.Buffer
	reviewer := newPodReviewer(rules, mesh{}, settings.Default(), "own:1", slog.New(slog.NewTextHandler(&log, nil)))
	d := harnessFor(reviewer)
	if answer := send(t, d.MutateHandler(), podReview(t).String()); answer.Patch == nil {
		t.Error("the initial settings produce no patch")
	}
	shadow := settings.Default()
	shadow.Mode = settings.Shadow
	reviewer.applySettings(shadow)
	if answer := send(t, d.MutateHandler(), podReview(t).String()); len(answer.Warnings) == 0 || !strings.Contains(answer.Warnings[0], "shadow mode") {
		t.Errorf("warnings in shadow mode: %q", answer.Warnings)
	}
	if answer := send(t, d.ValidateHandler(), podReview(t).String()); !strings.Contains(answer.AuditAnnotations["findings"], "acme/own") {
		t.Errorf("the custom rules were lost: %+v", answer)
	}
	if log.Len() > 0 {
		t.Errorf("unexpected log: %s", &log)
	}

	elsewhere, err := settings.Parse([]byte(`{mesh: {rootNamespace: elsewhere}, distributions: [{name: ours, title: Ours, product: kafka, images: [{repository: team/ours}],
		starts: [{program: start-kafka.sh, anywhere: true}], serviceLinks: ignored}]}`), "settings.yaml", pipeline.Names())
	if err != nil {
		t.Fatal(err)
	}
	reviewer.applySettings(elsewhere)
	for _, want := range []string{"mesh.rootNamespace", "distributions"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log does not mention that changing %s needs a reinstall: %s", want, &log)
		}
	}
}

func TestZonelessWebhookWarnsAboutEmptyRacks(t *testing.T) {
	reviewer := newPodReviewer(pipeline.New(settings.Default(), surroundings.None{}), mesh{}, settings.Default(), "own:1", slog.New(slog.DiscardHandler))
	for _, zoneless := range []bool{false, true} {
		reviewer.zoneless = zoneless
		root, err := document.ParseJSON([]byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kafka-0","annotations":{"sluice.dev/rack":"enforce"}},
			"spec":{"containers":[{"name":"kafka","image":"confluentinc/cp-kafka:7.9.0"}]}}`))
		if err != nil {
			t.Fatal(err)
		}
		result, err := reviewer.Review(t.Context(), pipeline.Request{Root: root, SkipRules: true})
		if messages := slices.ContainsFunc(result.Verdict.Skips, func(skip verdict.Skip) bool { return skip.Reason == verdict.RackNoZone }); err != nil || messages != zoneless {
			t.Errorf("zoneless: %t, skip reported: %t, %v", zoneless, messages, err)
		}
	}
}
