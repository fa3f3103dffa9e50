package webhook

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/sluice-dev/sluice/policies"
)

const customRule = `package acme

# METADATA
# title: NAME
# custom: {rule: acme/NAME, subjects: [broker]}
findings contains {"rule": "acme/NAME", "fact": "container", "message": "found"} if {
	input.subject == "broker"
}
`

// mount updates a directory as the kubelet does: it writes a hidden directory and swaps a symlink
// to it.
func mount(t *testing.T, directory, version, name, content string) {
	t.Helper()
	mounted := filepath.Join(directory, "..data_"+version)
	for _, err := range []error{
		os.Mkdir(mounted, 0o755),
		os.WriteFile(filepath.Join(mounted, name), []byte(content), 0o644),
		os.Symlink("..data_"+version, filepath.Join(directory, "..data_tmp")),
		os.Rename(filepath.Join(directory, "..data_tmp"), filepath.Join(directory, "..data")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestInvalidCustomRulesKeepTheLastValidOnes(t *testing.T) {
	directory := t.TempDir()
	mount(t, directory, "1", "rule.rego", strings.ReplaceAll(customRule, "NAME", "first"))
	if err := os.Symlink("..data/rule.rego", filepath.Join(directory, "rule.rego")); err != nil {
		t.Fatal(err)
	}
	used, reported := make(chan string, 10), make(chan string, 10)
	broken := NewMetrics().policiesBroken
	rules := newCustomRules([]string{directory}, broken, func(bundles ...*policies.Bundle) {
		var names strings.Builder
		for _, b := range bundles {
			for _, rule := range b.Rules() {
				names.WriteString(rule.ID)
			}
		}
		used <- names.String()
	}, func(message string) { reported <- message }, slog.New(slog.DiscardHandler))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- rules.Start(ctx) }()

	expect := func(from chan string, want string) {
		t.Helper()
		select {
		case got := <-from:
			if !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		case <-time.After(time.Minute):
			t.Fatalf("timed out, want %q", want)
		}
	}
	expect(used, "acme/first")
	mount(t, directory, "2", "rule.rego", "package acme\n\nfindings contains")
	expect(reported, "rego_parse_error")
	expect(used, "acme/first")
	if value := testutil.ToFloat64(broken); value != 1 {
		t.Errorf("the metric is %v while the mounted rules are broken", value)
	}
	mount(t, directory, "3", "rule.rego", strings.ReplaceAll(customRule, "NAME", "second"))
	expect(used, "acme/second")
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if value := testutil.ToFloat64(broken); value != 0 {
		t.Errorf("the metric is %v with valid rules", value)
	}
}

func TestAConftestRuleIsLoggedAndTheOthersStayInUse(t *testing.T) {
	directory := t.TempDir()
	rule := strings.ReplaceAll(customRule, "NAME", "first") + "\ndeny contains \"no\" if input.subject == \"broker\"\n"
	if err := os.WriteFile(filepath.Join(directory, "rule.rego"), []byte(rule), 0o644); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	var used []*policies.Bundle
	broken := NewMetrics().policiesBroken
	newCustomRules([]string{directory}, broken, func(bundles ...*policies.Bundle) { used = bundles },
		func(message string) { t.Error(message) }, slog.New(slog.NewTextHandler(&log, nil))).load()
	if len(used) != 1 || testutil.ToFloat64(broken) != 0 || !strings.Contains(log.String(), "never evaluates a rule named deny") {
		t.Errorf("%d bundles are in use, and the log is %s", len(used), &log)
	}
}
