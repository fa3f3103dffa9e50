package surroundings

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// injectorValuesKey is the key of the Helm values in the istio-sidecar-injector ConfigMap of a
// revision.
const injectorValuesKey = "values"

// parseRewriting reports whether those values enable probe rewriting by default.
func parseRewriting(values string) bool {
	var read struct {
		SidecarInjectorWebhook struct {
			RewriteAppHTTPProbe *bool `json:"rewriteAppHTTPProbe"`
		} `json:"sidecarInjectorWebhook"`
	}
	err := json.Unmarshal([]byte(values), &read)
	rewrites := read.SidecarInjectorWebhook.RewriteAppHTTPProbe
	return err != nil || rewrites == nil || *rewrites
}

// InjectedProxyImage returns the sidecar image in the injector's values for a revision, or "" if they
// are not visible. istiod is the namespace of the control plane.
func InjectedProxyImage(ctx context.Context, state Surroundings, istiod, revision string) string {
	name := "istio-sidecar-injector" + strings.TrimPrefix(meshConfigMapOf(revision), meshConfigMap)
	config, _ := state.ConfigMap(ctx, istiod, name)
	values, err := document.ParseJSON([]byte(config.Data[injectorValuesKey].Value))
	if err != nil {
		return ""
	}
	global := values.Get("global")
	image, tag := cmp.Or(global.At("proxy", "image").Text(), "proxyv2"), scalar(global.Get("tag"))
	switch {
	case strings.Contains(image, "/"): // the injection template takes this as a full reference
		return image
	case tag == "":
		return ""
	default:
		return global.Get("hub").Text() + "/" + image + ":" + tag
	}
}
