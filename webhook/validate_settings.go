package webhook

import (
	"context"
	"net/http"
	"strings"

	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// versionLabel says for which version of Sluice settings are written.
const versionLabel = "app.kubernetes.io/version"

// SettingsHandler serves SettingsPath.
func (a *Admission) SettingsHandler() http.Handler {
	return &handler{Admission: a, path: SettingsPath, review: a.settings}
}

// mostSettings is how many bytes of settings are judged before they are admitted. YAML takes a
// hundred times its size in memory, and whoever reaches the port can send it.
const mostSettings = 64 << 10

// settings refuses settings that no server would use, while whoever writes them looks.
func (a *Admission) settings(_ context.Context, r *review) (Response, error) {
	if r.group != "" || r.kind != "ConfigMap" || r.subresource != "" || r.operation != create && r.operation != update {
		return Allowed(Unhandled, "not reviewed: "+clip(r.what())), nil
	}
	object, err := r.objectOf()
	if err != nil {
		return Response{}, err
	}
	// In an upgrade the settings come before the servers that know them.
	if of := object.At("metadata", "labels", versionLabel).Text(); of != "" && !policies.IsOfRelease(of) {
		return Allowed(Unchanged, "not reviewed: settings for Sluice "+clip(of)), nil
	}
	text := object.At("data", settings.ConfigMapKey)
	if text == nil {
		return Denied("data has no " + settings.ConfigMapKey + ", which the servers of Sluice read: write mode: enforce there for the defaults"), nil
	}
	if len(text.Text()) > mostSettings {
		return Allowed(Unchanged, "not reviewed: the settings are larger than 64 KiB"), nil
	}
	// One at a time, for the same reason. Who waited would keep a place from pods.
	if !a.reading.TryLock() {
		return Allowed(Unchanged, "not reviewed: others are being read"), nil
	}
	defer a.reading.Unlock()
	names := pipeline.Names()
	_, wrong := settings.Parse([]byte(text.Text()), settings.ConfigMapKey, names)
	if wrong == nil {
		return Allowed(Unchanged, "the servers can use the settings"), nil
	}
	// Rules of one's own may come with the same upgrade.
	names.Unread = true
	if _, err := settings.Parse([]byte(text.Text()), settings.ConfigMapKey, names); err == nil {
		var told warnings
		for line := range strings.SplitSeq(wrong.Error(), "\n") {
			told.add("settings", line, "")
		}
		return Allowed(Warned, "a rule is not known").WithWarnings(told.all()), nil
	}
	return Denied(cut("no server of Sluice would use these settings:\n  "+strings.ReplaceAll(wrong.Error(), "\n", "\n  "), maxRefusal)), nil
}
