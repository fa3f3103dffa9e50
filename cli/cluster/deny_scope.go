package cluster

import (
	"regexp"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/findings"
)

// broadDeny matches a deny for a group or as a default, in the YAML of settings.actions.
var broadDeny = regexp.MustCompile(`(?m)^ *[a-z0-9-]+: deny$`)

// keepDenyScope returns values with which a broad deny covers no rule that the first release lacked,
// if that release is installed or an earlier upgrade from it did the same. The chart's
// sluice.live.denyUpTo does this for Helm.
func (u *upgrade) keepDenyScope(given map[string]any) map[string]any {
	const path = "settings.actions.denyUpTo"
	actions, err := yaml.Marshal(valueAt(given, "settings.actions"))
	if err != nil || !broadDeny.Match(actions) || valueAt(given, path) != nil ||
		!u.installed.ImageTooOld && valueAt(u.installed.Values, path) != findings.FirstVersion {
		return given
	}
	return charts.Overlay(given, map[string]any{"settings": map[string]any{"actions": map[string]any{"denyUpTo": findings.FirstVersion}}})
}
