package apiserver

import (
	"strings"
	"testing"
)

const denyByDefault = " --set settings.actions.default=deny"

// wantDenyScope checks that only an upgrade from the first release limits a broad deny to its rules.
func (r *oldRelease) wantDenyScope(t *testing.T) {
	t.Helper()
	if settings := settingsOf(t).Data["settings.yaml"]; strings.Contains(settings, `denyUpTo: "0.0"`) != r.tooOld {
		t.Errorf("the settings are:\n%s", settings)
	}
}

func (r *oldRelease) keepDenyScopeWithInstall(t *testing.T) {
	user := newUpgrading(t)
	shell(t, r.program+" install"+pinnedToDev+denyByDefault)
	user.install(t, "--set", "image.tag=v2")
	r.wantDenyScope(t)
	user.install(t, "--set", "settings.actions.denyUpTo=0.2")
	wantText(t, settingsOf(t).Data["settings.yaml"], `denyUpTo: "0.2"`)
}

func (r *oldRelease) keepDenyScopeWithHelm(t *testing.T) {
	newUpgrading(t)
	const upgrade = "helm upgrade sluice charts/sluice -n sluice-system --reuse-values --set "
	shell(t, "helm install sluice "+r.chart+" -n sluice-system --create-namespace"+pinnedToDev+denyByDefault)
	for _, tag := range []string{"v2", "v3"} {
		shell(t, upgrade+"image.tag="+tag)
		r.wantDenyScope(t)
	}
	shell(t, upgrade+"settings.actions.denyUpTo=0.2")
	wantText(t, settingsOf(t).Data["settings.yaml"], `denyUpTo: "0.2"`)
}
