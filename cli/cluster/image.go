package cluster

import (
	"errors"
	"fmt"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
)

// newBuild reports whether an installation exists that this version of the program did not write.
func (u *upgrade) newBuild() bool {
	if u.stored == nil {
		return u.installed.Name != ""
	}
	return u.stored.Build != u.release.Build
}

// checkImage stops an upgrade that would apply this chart to another version's image, and returns
// the values to install. It cannot inspect an image, so it decides by the source of the pin.
func (u *upgrade) checkImage(given map[string]any) (values map[string]any, warnings []error, err error) {
	tag, digest := stringAt(given, "image.tag"), stringAt(given, "image.digest")
	if !u.newBuild() || digest == "" && (tag == "" || tag == u.release.Build) {
		return given, nil, nil
	}
	key := "image.tag"
	fix := fmt.Sprintf("--set image.tag=NEW_TAG, or with an empty --set image.tag= to follow the program's version (%s)", u.release.Build)
	if digest != "" {
		key, fix = "image.digest", "--set image.digest=NEW_DIGEST, or with --set image.digest= --set image.tag=NEW_TAG"
	}
	pin, byFlag := stringAt(given, key), stringAt(u.flags, key) != ""
	if !byFlag && !u.fromFile {
		return nil, nil, fmt.Errorf("nothing was changed: %s is pinned to %s from an earlier installation, and that image may not run this chart; "+
			"select the image of this version with %s", key, pin, fix)
	}
	if pin != nodeidentity.ImageVersion(u.installed.Image) {
		return given, nil, nil
	}
	// Only a tag can have been pushed again, and only --set shows that the user chose it for this run.
	if u.installed.ImageTooOld && (digest != "" || !byFlag) {
		return nil, nil, fmt.Errorf("nothing was changed: %s is still %s, and the installed image %s is too old to run this chart; "+
			"select the image of this version with %s", key, pin, u.installed.Image, fix)
	}
	var advice string
	switch policy := stringAt(given, "image.pullPolicy"); {
	case digest != "":
		advice = "the webhook is not upgraded; select a new image with " + fix
	case policy == "" && u.installed.ImageTooOld:
		given = charts.Overlay(given, map[string]any{"image": map[string]any{"pullPolicy": "Always"}})
		advice = "the image that nodes have cached cannot run this chart, so image.pullPolicy is now Always; " +
			"push this version under that tag, or load it onto the nodes and use --set image.pullPolicy=IfNotPresent"
	case policy == "Always":
		advice = "Kafka pods may still get the plugin from an image that their node has cached; prefer --set image.tag=NEW_TAG"
	default:
		advice = "nodes keep the image that they have cached; use --set image.tag=NEW_TAG, or --set image.pullPolicy=Always if you pushed that tag again"
	}
	return given, []error{fmt.Errorf("%s is still %s: %s", key, pin, advice)}, nil
}

// podImageWarnings reports problems with the images that the webhook adds to pods. A stale pin is
// not an error, because pods keep the image that they already run.
func (u *upgrade) podImageWarnings(next charts.Installed) (warnings []error) {
	if !hasWebhook(next) {
		return nil
	}
	upgraded := u.newBuild() || u.installed.Image != "" && u.installed.Image != next.Image
	for _, setting := range []struct{ key, fix string }{
		{"settings.images.wait", "--set settings.images.wait= --set initOrdering.enabled=true"},
		{"settings.identity.image", "--set settings.identity.image="},
	} {
		pin := stringAt(next.Values, setting.key)
		if upgraded && pin != "" && pin == stringAt(u.installed.Values, setting.key) && nodeidentity.ImageVersion(pin) != nodeidentity.ImageVersion(next.Image) {
			warnings = append(warnings, fmt.Errorf("%s stays pinned to %s while the webhook runs %s; to follow upgrades, use %s", setting.key, pin, next.Image, setting.fix))
		}
	}
	webhookSecrets, _ := next.Values["imagePullSecrets"].([]any)
	if valueAt(next.Values, "initOrdering.enabled") == true && len(webhookSecrets) > 0 && valueAt(next.Values, "settings.images.pullSecrets") == nil {
		warnings = append(warnings, errors.New("init ordering adds the webhook's image to Kafka pods, which do not get imagePullSecrets; "+
			"unless they can pull it already, create a Secret in their namespaces and list it in settings.images.pullSecrets"))
	}
	return warnings
}
