package webhook

import (
	"context"
	"net/http"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// versionLabel holds the Sluice version that the settings were written for.
const versionLabel = "app.kubernetes.io/version"

// SettingsHandler returns the handler for SettingsPath.
func (a *Admission) SettingsHandler() http.Handler {
	return &handler{Admission: a, path: SettingsPath, review: a.settings}
}

// maxValidatedSettings is the size of the largest settings that are validated at admission, in
// bytes. Parsed YAML takes a hundred times its size in memory, and any client that can reach the
// port can send it.
const maxValidatedSettings = 64 << 10

// settings denies an invalid settings ConfigMap, so that its author sees the error immediately.
func (a *Admission) settings(_ context.Context, r *review) (Response, error) {
	if r.group != "" || r.kind != "ConfigMap" || r.subresource != "" || r.operation != create && r.operation != update {
		return Allowed(Unhandled, "not reviewed: "+clip(r.describe())), nil
	}
	object, err := r.objectOf()
	if err != nil {
		return Response{}, err
	}
	// During an upgrade, the new settings arrive before the replicas that understand them.
	if of := object.At("metadata", "labels", versionLabel).Text(); of != "" && !policies.IsOfRelease(of) {
		return Allowed(Unchanged, "not reviewed: the settings are for Sluice "+clip(of)), nil
	}
	text := object.At("data", settings.ConfigMapKey)
	if text == nil {
		return Denied("data has no key " + settings.ConfigMapKey + ", which the Sluice webhook reads; set it to mode: enforce to use the defaults"), nil
	}
	if len(text.Text()) > maxValidatedSettings {
		return Allowed(Unchanged, "not reviewed: the settings are larger than 64 KiB"), nil
	}
	// Parse one at a time to bound memory. Waiting for the lock would hold a slot that pods need.
	if !a.parsingSettings.TryLock() {
		return Allowed(Unchanged, "not reviewed: other settings are being validated"), nil
	}
	defer a.parsingSettings.Unlock()
	names := pipeline.Names()
	_, parseErr := settings.Parse([]byte(text.Text()), settings.ConfigMapKey, names)
	if parseErr == nil {
		return Allowed(Unchanged, "the settings are valid"), nil
	}
	// Custom rules may arrive in the same upgrade, so unknown rules only produce warnings.
	names.Unread = true
	if _, err := settings.Parse([]byte(text.Text()), settings.ConfigMapKey, names); err == nil {
		var reported warnings
		for line := range strings.SplitSeq(parseErr.Error(), "\n") {
			reported.add("settings", line, "")
		}
		return Allowed(Warned, "the settings refer to an unknown rule").WithWarnings(reported.all()), nil
	}
	return Denied(strs.Truncate("invalid Sluice settings:\n  "+strings.ReplaceAll(parseErr.Error(), "\n", "\n  "), maxDenial)), nil
}
