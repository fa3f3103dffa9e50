package cluster

import (
	"fmt"
	"regexp"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/findings"
)

const denyUpTo = "settings.actions.denyUpTo"

var (
	// broadDeny matches a deny for a group or as a default, in the YAML of settings.actions.
	broadDeny    = regexp.MustCompile(`(?m)^ *[a-z0-9-]+: deny$`)
	minorVersion = regexp.MustCompile(findings.VersionPattern)
)

// denyScope returns the values with denyUpTo, unless they set it. A first installation gets this
// version, and an upgrade keeps the rules that a broad deny covers. The chart's sluice.live.denyUpTo
// does this for Helm.
func (u *upgrade) denyScope(given map[string]any) map[string]any {
	live := stringAt(u.installed.Values, denyUpTo)
	flags, _ := valueAt(u.flags, "settings.actions").(map[string]any)
	_, removed := flags["denyUpTo"]
	switch {
	case valueAt(given, denyUpTo) != nil:
		return given
	case u.installed.Name == "" && u.stored == nil:
		return withDenyUpTo(given, findings.MinorVersion)
	case u.installed.ImageTooOld && deniesBroadly(given):
		return withDenyUpTo(given, findings.FirstVersion)
	case live == findings.FirstVersion, minorVersion.MatchString(live) && !removed: // without 0.0, more would be denied
		return withDenyUpTo(given, live)
	}
	return given
}

// renderedDenyScope is denyScope without a cluster. The output may be applied over an earlier
// release, so it only gets this version if no deny depends on it yet.
func renderedDenyScope(a *app.App, given map[string]any) map[string]any {
	switch {
	case valueAt(given, denyUpTo) != nil:
		return given
	case deniesBroadly(given):
		a.Warn(fmt.Errorf("a deny for a group or as the default only covers the rules of Sluice %s; for a first installation, add --set-string %s=%s",
			findings.UnsetVersion, denyUpTo, findings.MinorVersion))
		return given
	}
	return withDenyUpTo(given, findings.MinorVersion)
}

func deniesBroadly(given map[string]any) bool {
	actions, err := yaml.Marshal(valueAt(given, "settings.actions"))
	return err != nil || broadDeny.Match(actions)
}

// withDenyUpTo leaves settings of the wrong type as they are, for the chart's schema to report.
func withDenyUpTo(given map[string]any, version string) map[string]any {
	for _, path := range []string{"settings", "settings.actions"} {
		value := valueAt(given, path)
		if _, ok := value.(map[string]any); value != nil && !ok {
			return given
		}
	}
	return charts.Overlay(given, map[string]any{"settings": map[string]any{"actions": map[string]any{"denyUpTo": version}}})
}
