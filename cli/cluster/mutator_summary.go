package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
)

// mutatorSummary lists the mutators of an installation, one line per state.
func mutatorSummary(installed charts.Installed) string {
	if !hasWebhook(installed) {
		return "mutators: no webhook runs; only the MutatingAdmissionPolicy changes pods\n"
	}
	const optIn settings.Mode = "opt-in"
	values := installed.Values
	canWait := valueAt(values, "initOrdering.enabled") == true || stringAt(values, "settings.images.wait") != ""
	byMode := map[settings.Mode][]string{}
	for _, name := range mutators.Names() {
		fallback := cmp.Or(settings.Mode(stringAt(values, "settings.mode")), settings.Default().Mode)
		if name == (mutators.PrincipalBuilder{}).Name() || slices.Contains(mutators.OfTemplatesAlone(), name) {
			fallback = optIn
		}
		mode := cmp.Or(settings.Mode(stringAt(values, "settings.mutators."+name)), fallback)
		if name == (mutators.InitOrdering{}).Name() && mode != settings.Off && !canWait {
			mode, name = settings.Off, name+" (not configured: use --set initOrdering.enabled=true)"
		}
		byMode[mode] = append(byMode[mode], name)
	}
	byMode[optIn] = append(byMode[optIn], mutators.Expose{}.Name()) // has no mode
	var summary strings.Builder
	for _, state := range []struct {
		mode  settings.Mode
		label string
	}{{settings.Enforce, "on"}, {settings.Shadow, "in shadow mode"}, {optIn, "enabled by annotation"}, {settings.Off, "off"}} {
		if names := byMode[state.mode]; len(names) > 0 {
			fmt.Fprintf(&summary, "mutators %s: %s\n", state.label, strings.Join(names, ", "))
		}
	}
	return summary.String()
}
