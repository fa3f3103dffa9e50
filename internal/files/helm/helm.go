// Package helm renders a chart with Helm's own engine, as helm template does, and traces the result back
// to its source files.
package helm

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	valueutil "helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
)

// Release is the context that a chart is rendered in.
type Release struct {
	Name, Namespace string
	// Fields adds to or overrides the fields of .Release.
	Fields map[string]any
	// APIVersions are served in addition to those of Kubernetes itself.
	APIVersions []string
	// LookedUp, if set, is called with the kind of each object that a template looks up. None is found.
	LookedUp func(kind string)
}

// Manifest is one rendered object.
type Manifest struct {
	// Template is the path of its template, starting with the chart's name.
	Template string
	Text     string
}

// InstallOrder returns the kinds that are installed first. The others follow by name. As in Helm 3, that
// includes the webhook configurations, so nothing is sent to a webhook before all that it needs exists.
func InstallOrder() []string {
	return slices.DeleteFunc(slices.Clone(releaseutil.InstallOrder), func(kind string) bool { return strings.HasSuffix(kind, "WebhookConfiguration") })
}

// Render returns a chart's objects in Helm's install order, followed by its hooks other than tests. The
// values are not validated against the chart's schema, which may refer to one on the network.
func Render(c *chart.Chart, release Release, values map[string]any) ([]Manifest, error) {
	if err := chartutil.ProcessDependencies(c, values); err != nil {
		return nil, err
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.APIVersions = slices.Concat(capabilities.APIVersions, release.APIVersions)
	options := common.ReleaseOptions{Name: release.Name, Namespace: release.Namespace, Revision: 1, IsInstall: true}
	data, err := valueutil.ToRenderValuesWithSchemaValidation(c, values, options, capabilities, true)
	if err != nil {
		return nil, err
	}
	if fields, ok := data["Release"].(map[string]any); ok {
		maps.Copy(fields, release.Fields)
	}
	var renderer engine.Engine
	if release.LookedUp != nil {
		renderer.CustomTemplateFuncs = map[string]any{"lookup": func(_, kind, _, _ string) map[string]any {
			release.LookedUp(kind)
			return map[string]any{}
		}}
	}
	files, err := renderer.Render(c, data)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(files, func(name, _ string) bool { return path.Base(name) == "NOTES.txt" })
	hooks, objects, err := releaseutil.SortManifests(files, nil, InstallOrder())
	if err != nil {
		return nil, err
	}
	var all []Manifest
	for _, object := range objects {
		if object.Head.Kind != "" { // otherwise it has only comments
			all = append(all, Manifest{object.Name, object.Content})
		}
	}
	for _, hook := range hooks {
		if fmt.Sprint(hook.Events) != "[test]" {
			all = append(all, Manifest{hook.Path, hook.Manifest})
		}
	}
	return all, nil
}

// Join formats manifests as helm template prints them.
func Join(all []Manifest) []byte {
	var text []byte
	for _, one := range all {
		text = fmt.Appendf(text, "---\n# Source: %s\n%s\n", one.Template, strings.TrimSpace(one.Text))
	}
	return text
}
