package policies

import (
	_ "embed"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/findings"
	"github.com/sluice-dev/sluice/verdict"
)

//go:embed testdata/released.txt
var releasedText string

// releasedRules returns the since of each released rule, and that of the latest release.
func releasedRules() (released map[string]string, latest string) {
	released = map[string]string{}
	for line := range strings.Lines(releasedText) {
		if id, since, _ := strings.Cut(strings.TrimSpace(line), " "); id != "" && id != "#" {
			released[id], latest = since, since
		}
	}
	return released, latest
}

// Without since, a user's default deny would apply to a new rule as soon as they upgrade.
func TestNewRulesHaveSinceAndAClass(t *testing.T) {
	released, latest := releasedRules()
	for _, rule := range Rules() {
		since, isReleased := released[rule.ID]
		switch {
		case isReleased && rule.Since != since:
			t.Errorf("%s was released with since %q, but has %q", rule.ID, since, rule.Since)
		case isReleased:
		case findings.CompareVersions(rule.Since, latest) <= 0:
			t.Errorf("%s is in no release: set since to the minor version after %s", rule.ID, latest)
		case !slices.Contains([]string{"outage", "open-access", provesRisk}, rule.Proves):
			t.Errorf("%s is in no release: set proves to outage, open-access or risk", rule.ID)
		case rule.Proves == provesRisk && rule.Severity == verdict.Error:
			t.Errorf("%s is an error, but proves neither an outage nor open access", rule.ID)
		case rule.Recent() != (rule.Proves == provesRisk):
			t.Errorf("%s proves %s, but Recent is %v", rule.ID, rule.Proves, rule.Recent())
		}
	}
}

func TestARuleInformsUntilTheNextMinorVersion(t *testing.T) {
	for since, want := range map[string]bool{"0.0": false, Release: true, "999.0": true} {
		if rule := (Rule{Since: since, Proves: provesRisk}); rule.Recent() != want {
			t.Errorf("since %s: Recent is %v", since, !want)
		}
	}
}
