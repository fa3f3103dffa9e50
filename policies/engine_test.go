package policies

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// engineOf builds an engine from the bodies of broker rules. The first is named mesh/rule-a, and
// "ID" in a body is replaced with the rule's ID.
func engineOf(t *testing.T, bodies ...string) *Engine {
	t.Helper()
	files := fstest.MapFS{}
	for i, body := range bodies {
		name := "rule-" + string(rune('a'+i))
		text := "package sluice.mesh\n\n# METADATA\n# title: A rule\n# custom: {rule: mesh/" + name +
			", severity: warning, subjects: [broker]}\n" + strings.ReplaceAll(body, "ID", "mesh/"+name)
		files["rules/mesh/"+name+".rego"] = &fstest.MapFile{Data: []byte(text)}
	}
	return newEngine(func() (*ruleSet, error) {
		rules, _, err := readRuleSet(fs.FS(files))
		return rules, err
	})
}

const (
	// always reports every broker.
	always = `findings contains {"rule": "ID", "fact": "hold", "message": "found"} if input.subject == "broker"`
	// endless runs longer than any test.
	endless = `findings contains {"rule": "ID", "fact": "hold", "message": "found"} if {
	some i in numbers.range(1, 100000)
	some j in numbers.range(1, 100000)
	i * j == input.quorum_size - 1
}`
)

func broker(t testing.TB) *workload.Workload {
	t.Helper()
	w, _ := factstest.Recognised(t, factstest.PodOf("", "containers: ["+factstest.Kafka+"]"))
	return w
}

func TestFindingSeverityDefaultsToRule(t *testing.T) {
	engine := engineOf(t, always, strings.Replace(always, `"message"`, `"severity": "info", "message"`, 1))
	findings, err := engine.Judge(t.Context(), broker(t), factstest.Modern)
	if err != nil {
		t.Fatal(err)
	}
	if len(findings) != 2 || findings[0].Severity != verdict.Warning || findings[1].Severity != verdict.Info {
		t.Errorf("got %+v", findings)
	}
}

func TestErrorsNameTheFailingRule(t *testing.T) {
	tests := []struct{ name, rule, mention string }{
		{"an unknown fact", `findings contains {"rule": "ID"} if input.colour == "blue"`, `rule mesh/rule-a: unknown fact "colour"`},
		{"a rule that does not compile", `findings contains {"rule": "ID"} if nothing.there == 1`, "rules/mesh/rule-a.rego"},
		{"invalid Rego", `findings contains`, "rules/mesh/rule-a.rego"},
		{"finding is not an object", `findings contains "text" if input.subject == "broker"`, `a finding must be an object, got "text"`},
		{"finding refers to an unknown fact", `findings contains {"rule": "ID", "fact": "colour"} if input.subject == "broker"`, "refers to an unknown fact"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			findings, err := engineOf(t, test.rule).Judge(t.Context(), broker(t), factstest.Modern)
			if err == nil || !strings.Contains(err.Error(), test.mention) || !strings.Contains(err.Error(), "container kafka") {
				t.Errorf("got the error %v, which should mention %q and the container", err, test.mention)
			}
			if len(findings) > 0 {
				t.Errorf("got unexpected findings: %+v", findings)
			}
		})
	}
}

func TestFailingProcessKeepsOtherFindings(t *testing.T) {
	w, _ := factstest.Recognised(t, factstest.PodOf("", `containers: [{name: odd, image: "apache/kafka:4.1.0"}, `+factstest.Kafka+`]`))
	w.Processes[0].Role = "registrar"
	findings, err := engineOf(t, always).Judge(t.Context(), w, factstest.Modern)
	if err == nil || !strings.Contains(err.Error(), "for container odd could not be evaluated: no rules exist for the subject \"registrar\"") {
		t.Errorf("got the error %v", err)
	}
	if len(findings) != 1 {
		t.Errorf("got the findings %+v", findings)
	}
}

func TestFailingRuleKeepsOtherFindings(t *testing.T) {
	const unknown = `findings contains {"rule": "ID"} if input.colour == "blue"`
	const broken = `findings contains {"rule": "ID"} if nothing.there == 1`
	engine := engineOf(t, unknown, always, endless, always, broken)
	query, err := engine.queries[facts.Subject(catalogue.Broker)]()
	if err != nil {
		t.Fatal(err)
	}
	query.rules[2].limit = time.Millisecond
	findings, err := engine.Judge(t.Context(), broker(t), factstest.Modern)
	if len(findings) != 2 || findings[0].Rule != "mesh/rule-b" || findings[1].Rule != "mesh/rule-d" {
		t.Errorf("got the findings %+v", findings)
	}
	for _, name := range []string{"rule mesh/rule-a: unknown fact", "rule mesh/rule-c: evaluation timed out", "rule mesh/rule-e: "} {
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("got the error %v, which should mention %q", err, name)
		}
	}
}

func TestEvaluationStopsOnCancel(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	gone := errors.New("the client disconnected")
	cancel(gone)
	if _, err := engineOf(t, endless).Judge(ctx, broker(t), factstest.Modern); !errors.Is(err, gone) {
		t.Errorf("got the error %v", err)
	}
}

func TestEvaluationTimesOut(t *testing.T) {
	query, err := engineOf(t, endless).queries[facts.Subject(catalogue.Broker)]()
	if err != nil {
		t.Fatal(err)
	}
	query.rules[0].limit = time.Millisecond
	if _, err := query.evaluate(t.Context(), observe(t.Context(), broker(t), factstest.Modern, nil)[0]); err == nil || !strings.Contains(err.Error(), "timed out") {
		t.Errorf("got the error %v", err)
	}
}

func TestEngineIsSafeForConcurrentUse(t *testing.T) {
	engine := New()
	w, _ := factstest.Recognised(t, factstest.PodOf("", "containers: ["+factstest.Kafka+"]"))
	want, err := New().Judge(t.Context(), w, factstest.Modern)
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() {
			for range 50 {
				if got, err := engine.Judge(t.Context(), w, factstest.Modern); err != nil || !slices.Equal(got, want) {
					t.Errorf("got %+v, %v", got, err)
					return
				}
			}
		})
	}
	group.Wait()
}

func TestLookupFindsEachRule(t *testing.T) {
	for _, rule := range Rules() {
		if found, ok := Lookup(rule.ID); !ok || found.Title != rule.Title {
			t.Errorf("%s: got %+v, %t", rule.ID, found, ok)
		}
	}
	if _, ok := Lookup("mesh/no-such-rule"); ok {
		t.Error("Lookup found a rule that does not exist")
	}
}

func BenchmarkJudge(b *testing.B) {
	for name, manifest := range map[string]string{
		"nothing-found": factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+"]"),
		"two-found":     factstest.PodOf("", "containers: ["+factstest.Kafka+"]"),
	} {
		b.Run(name, func(b *testing.B) {
			w, _ := factstest.Recognised(b, manifest)
			engine := New()
			if _, err := engine.Judge(b.Context(), w, factstest.Modern); err != nil {
				b.Fatal(err)
			}
			b.ReportAllocs()
			for b.Loop() {
				if _, err := engine.Judge(b.Context(), w, factstest.Modern); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkPrepare(b *testing.B) {
	for b.Loop() {
		rules, _, err := readRuleSet(ruleFiles)
		if err != nil {
			b.Fatal(err)
		}
		for _, rule := range newQuery(facts.Subject(catalogue.Broker), rules).rules {
			if _, err := rule.compile(); err != nil {
				b.Fatal(err)
			}
		}
	}
}
