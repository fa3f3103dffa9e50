package charts

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/files/helm"
)

// Release describes the installation to render.
type Release struct {
	// Name and Namespace are the release name and its namespace.
	Name, Namespace string
	// Service is the value of the app.kubernetes.io/managed-by label.
	Service string
	// Program is the version of a released program, which is also its image tag. If it is empty,
	// the chart's appVersion is used.
	Program string
	// Build is the program's version as an image tag, released or not. If set, it is the default
	// for image.tag. Labels keep Program, from which the webhook learns the settings' version.
	Build string
	// Lacked lists the Optional kinds that the cluster does not serve.
	Lacked []Kind
	// OpenShift reports that the cluster serves the API group security.openshift.io.
	OpenShift bool
}

// Render returns the chart's objects as YAML documents, in Helm's install order. values override
// the chart's defaults as in Helm, and must match values.schema.json. Helm test hooks are omitted.
func Render(release Release, values ...map[string]any) ([]byte, error) {
	c, err := load()
	if err != nil {
		return nil, err
	}
	manifests, err := release.render(c, nil, values)
	return helm.Join(manifests), err
}

// render renders a chart that load returned. fields are added to .Release.
func (r Release) render(c *chart.Chart, fields map[string]any, values []map[string]any) ([]helm.Manifest, error) {
	merged, err := merge(Sluice(), values)
	if err != nil {
		return nil, err
	}
	c.Values = nil // merged has the defaults, apart from those that a null has removed
	c.Metadata.AppVersion = cmp.Or(r.Program, c.Metadata.AppVersion)
	if image := mappingOf(merged["image"]); image != nil && empty(image["tag"]) {
		image["tag"] = cmp.Or(r.Build, c.Metadata.AppVersion)
	}
	// sluice install looks at the cluster itself, so the templates must not take this for a first installation.
	context := helm.Release{Name: r.Name, Namespace: r.Namespace, Fields: map[string]any{"Service": r.Service, "Build": r.Build, "IsInstall": false}}
	mergeInto(context.Fields, fields)
	for kind := range Optional {
		if !slices.Contains(r.Lacked, kind) {
			context.APIVersions = append(context.APIVersions, kind.APIVersion+"/"+kind.Name)
		}
	}
	if r.OpenShift {
		context.APIVersions = append(context.APIVersions, "security.openshift.io/v1")
	}
	manifests, err := helm.Render(c, context, merged)
	if err == nil {
		return manifests, nil
	}
	if failure := templateFailure.FindStringSubmatch(err.Error()); failure != nil {
		return nil, fmt.Errorf("invalid chart values: %s", failure[1])
	}
	return nil, fmt.Errorf("rendering the chart: %w", err)
}

// templateFailure matches the error of a template's fail function.
var templateFailure = regexp.MustCompile(`(?s)^execution error at \([^)]*\): (.*)`)

// load returns the chart without its notes, which check a cluster that only Helm can look up.
func load() (*chart.Chart, error) {
	var all []*archive.BufferedFile
	err := fs.WalkDir(Sluice(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name == "templates/NOTES.txt" {
			return err
		}
		data, err := fs.ReadFile(Sluice(), name)
		all = append(all, &archive.BufferedFile{Name: name, Data: data})
		return err
	})
	if err != nil {
		return nil, err
	}
	return loader.LoadFiles(all)
}

// replaceTemplates leaves a chart with its named templates and one other.
func replaceTemplates(c *chart.Chart, text string) {
	c.Templates = slices.DeleteFunc(c.Templates, func(file *common.File) bool { return !strings.HasPrefix(path.Base(file.Name), "_") })
	c.Templates = append(c.Templates, &common.File{Name: "templates/only.yaml", Data: []byte(text)})
}

// read parses a YAML file of the chart.
func read(files fs.FS, name string, into any) error {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	return yaml.Unmarshal(text, into)
}
