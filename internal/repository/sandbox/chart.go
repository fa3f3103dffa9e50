package sandbox

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	valueutil "helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/files/helm"
)

// Chart is a Helm release.
type Chart struct {
	// Path is a directory or a packaged chart.
	Path string
	Name string
	// Namespace is given to the objects that have none, unless it is empty.
	Namespace string
	Values    map[string]any
}

// meshAPIs are served in the clusters that Sluice is for. Charts look for them before they add policies.
var meshAPIs = []string{
	"networking.istio.io/v1", "networking.istio.io/v1beta1", "networking.istio.io/v1alpha3", "security.istio.io/v1", "security.istio.io/v1beta1",
	"networking.k8s.io/v1/NetworkPolicy", "networking.k8s.io/v1/Ingress", "policy/v1/PodDisruptionBudget",
}

// maxDepth bounds dependencies on other directories, which may form a cycle.
const maxDepth = 8

// chartLoader loads a chart with its dependencies.
type chartLoader struct {
	*Job
	result *Result
	// paths holds where each chart was loaded from, and absent the stand-ins for those that were not.
	paths  map[string]string
	absent map[string]Omission
}

func (j *Job) helm(release *Chart, result *Result) (text []byte, origins []string, err error) {
	l := &chartLoader{j, result, map[string]string{}, map[string]Omission{}}
	c, err := l.load(release.Path, maxDepth)
	if err != nil {
		return nil, nil, err
	}
	if release.Values == nil {
		release.Values = map[string]any{}
	}
	context := helm.Release{Name: cmp.Or(release.Name, c.Name()), Namespace: cmp.Or(release.Namespace, "default"), APIVersions: meshAPIs}
	manifests, err := helm.Render(c, context, release.Values)
	if values, err := valueutil.CoalesceValues(c, release.Values); err == nil {
		l.noteAbsent(c, values, release.Namespace)
	}
	if err != nil {
		return nil, nil, err
	}
	for i := range manifests {
		if manifests[i].Text, err = withNamespace(manifests[i].Text, release.Namespace); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", manifests[i].Template, err)
		}
		origins = append(origins, l.source(c, release.Path, manifests[i].Template))
	}
	return helm.Join(manifests), origins, nil
}

// load reads a chart. A dependency that is not in its charts directory comes from its file:// path or a
// local copy, and is otherwise replaced with an empty chart.
func (l *chartLoader) load(path string, depth int) (*chart.Chart, error) {
	if depth == 0 {
		return nil, fmt.Errorf("%s: the chart depends on itself", path)
	}
	if err := l.inspect(path, depth); err != nil {
		return nil, err
	}
	c, err := loader.Load(path)
	if err != nil {
		return nil, err
	}
	for _, template := range c.Templates {
		if content, ok := l.Contents[filepath.Join(path, template.Name)]; ok {
			template.Data = content
		}
	}
	for _, dependency := range c.Metadata.Dependencies {
		if slices.ContainsFunc(c.Dependencies(), func(has *chart.Chart) bool { return has.Name() == dependency.Name }) {
			continue
		}
		local := CopyOf(l.Copies, dependency.Name)
		if relative, ok := strings.CutPrefix(dependency.Repository, "file://"); ok {
			local = filepath.Join(path, relative)
		}
		added := &chart.Chart{Metadata: &chart.Metadata{APIVersion: "v2", Name: dependency.Name, Version: "0.0.0"}}
		if local == "" {
			name := strings.TrimPrefix(strings.TrimSuffix(dependency.Repository, "/")+"/"+dependency.Name, "/")
			l.absent[cmp.Or(dependency.Alias, dependency.Name)] = Omission{File: filepath.Join(path, chartutil.ChartfileName), Name: name, Kind: RemoteChart}
		} else if added, err = l.load(local, depth-1); err != nil {
			return nil, err
		}
		for _, same := range c.Metadata.Dependencies {
			if same.Name == dependency.Name {
				same.Version, l.paths[cmp.Or(same.Alias, same.Name)] = added.Metadata.Version, local
			}
		}
		c.AddDependency(added)
	}
	return c, nil
}

// inspect records the files of a chart, and fails if one is outside the roots. Helm follows symbolic links.
func (l *chartLoader) inspect(path string, depth int) error {
	resolved, err := Resolve(l.Roots, path)
	if err != nil || depth == 0 {
		return cmp.Or(err, fmt.Errorf("%s: too many levels of symbolic links", path))
	}
	return filepath.WalkDir(resolved, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == ".git" && entry.IsDir():
			return fs.SkipDir
		case entry.Type()&fs.ModeSymlink != 0:
			return l.inspect(name, depth-1)
		case entry.Name() == chartutil.ChartfileName:
			l.result.Read = append(l.result.Read, name)
		}
		return nil
	})
}

// noteAbsent records the absent dependencies that the values leave enabled.
func (l *chartLoader) noteAbsent(c *chart.Chart, values map[string]any, namespace string) {
	for _, dependency := range c.Dependencies() {
		own, _ := values[dependency.Name()].(map[string]any)
		if omitted, ok := l.absent[dependency.Name()]; ok {
			omitted.Namespace = namespace
			omitted.Values, _ = yaml.Marshal(own)
			l.result.Omitted = append(l.result.Omitted, omitted)
		}
		l.noteAbsent(dependency, own, namespace)
	}
}

// source returns the file of a template such as shop/charts/kafka/templates/service.yaml. For a packaged
// chart, that is the nearest Chart.yaml or the package.
func (l *chartLoader) source(c *chart.Chart, directory, template string) string {
	_, below, _ := strings.Cut(template, "/")
	if rest, ok := strings.CutPrefix(below, "charts/"); ok {
		name, _, _ := strings.Cut(rest, "/")
		if at := slices.IndexFunc(c.Dependencies(), func(one *chart.Chart) bool { return one.Name() == name }); at >= 0 {
			if found := l.source(c.Dependencies()[at], cmp.Or(l.paths[name], filepath.Join(directory, "charts", name)), rest); found != "" {
				return found
			}
		}
	}
	for _, path := range []string{filepath.Join(directory, below), filepath.Join(directory, chartutil.ChartfileName), directory} {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// withNamespace gives an object a namespace if it has none, as the API server does on installation.
func withNamespace(text, namespace string) (string, error) {
	if namespace == "" {
		return text, nil
	}
	object, err := kyaml.Parse(text)
	if err != nil {
		return "", err
	}
	if object.GetNamespace() != "" || openapi.IsCertainlyClusterScoped(kyaml.TypeMeta{APIVersion: object.GetApiVersion(), Kind: object.GetKind()}) {
		return text, nil
	}
	if err := object.SetNamespace(namespace); err != nil {
		return "", err
	}
	var changed bytes.Buffer
	err = kyaml.NewEncoder(&changed).Encode(object.YNode())
	return changed.String(), err
}
