package charts

import (
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

// found are the objects of an installation.
type found struct {
	release Release
	objects []object
	// known are the values that are known, and the defaults below them.
	known map[string]any
	// name is that of most objects.
	name                            string
	deployment, container, settings object
	labels                          map[string]any
}

func (f *found) prepare() {
	f.name = f.release.Name
	if each, ok := f.known["fullnameOverride"].(string); ok && each != "" {
		f.name = each
	}
	if f.deployment = f.one("Deployment", f.name); f.deployment == nil {
		// There is one Deployment, whatever it is called.
		if f.deployment = f.one("Deployment", ""); f.deployment != nil {
			f.name, _ = f.deployment.at("metadata", "name").(string)
		}
	}
	containers, _ := f.deployment.at("spec", "template", "spec", "containers").([]any)
	for _, each := range containers {
		if container, ok := each.(map[string]any); ok && container["name"] == "sluice" {
			f.container = container
		}
	}
	f.settings = f.one("ConfigMap", f.name)
	f.labels = f.common()
}

// one returns the object of that kind and name, the first one without a name, or nil.
func (f *found) one(kind, name string) object {
	for _, each := range f.objects {
		if each["kind"] == kind && (name == "" || each.at("metadata", "name") == name) {
			return each
		}
	}
	return nil
}

// common are the labels that all objects have, but for those that every installation has.
func (f *found) common() map[string]any {
	var all map[string]any
	for _, each := range f.objects {
		labels, _ := each.at("metadata", "labels").(map[string]any)
		// A filter may be left of an earlier installation; policies of the mesh's identity are of none.
		if labels["app.kubernetes.io/instance"] == nil || each["kind"] == "EnvoyFilter" {
			continue
		}
		if all == nil {
			all = without(labels, nil)
		}
		for name, value := range all {
			if labels[name] != value {
				delete(all, name)
			}
		}
	}
	return all
}

// without returns a mapping without the labels of every installation, and without others.
func without(mapping, others map[string]any) map[string]any {
	left := map[string]any{}
	for name, value := range mapping {
		switch _, other := others[name]; {
		case other, strings.HasPrefix(name, "kubectl.kubernetes.io/"), strings.HasPrefix(name, "meta.helm.sh/"):
		case name == "app.kubernetes.io/name", name == "app.kubernetes.io/instance", name == "app.kubernetes.io/version",
			name == "app.kubernetes.io/managed-by", name == "app.kubernetes.io/part-of":
		default:
			left[name] = value
		}
	}
	return left
}

// ours takes out of a mapping of an object what only others have added: applying leaves that
// alone. Who has written the label of the installation has written the object.
func (f *found) ours(of object, value string, mapping map[string]any, path ...string) map[string]any {
	var written []any
	entries, _ := of.at("metadata", "managedFields").([]any)
	for _, entry := range entries {
		if fields := at(entry, "fieldsV1"); at(fields, "f:metadata", "f:labels", "f:app.kubernetes.io/instance") != nil {
			written = append(written, at(fields, path...))
		}
	}
	known := at(f.known, strings.Split(value, ".")...)
	left := map[string]any{}
	for name, each := range mapping {
		is := len(written) == 0 || at(known, name) != nil
		for _, fields := range written {
			is = is || at(fields, "f:"+name) != nil
		}
		if is {
			left[name] = each
		}
	}
	return left
}

// flag returns the value of an argument of the server, and nil where it has none.
func (f *found) flag(name string) any {
	if all := f.flags(name); len(all) > 0 {
		return all[0]
	}
	return nil
}

func (f *found) flags(name string) []any {
	all := []any{}
	arguments, _ := f.container["args"].([]any)
	for _, each := range arguments {
		if text, ok := each.(string); ok && strings.HasPrefix(text, name+"=") {
			all = append(all, strings.TrimPrefix(text, name+"="))
		}
	}
	return all
}

// text returns the settings without the image that the chart added, or nil if they are unreadable.
func (f *found) text() any {
	text, ok := f.settings.at("data", "settings.yaml").(string)
	var settings map[string]any
	if !ok || yaml.Unmarshal([]byte(text), &settings) != nil || settings == nil {
		return nil
	}
	if image, ok := f.chartWaitImage(); ok && at(settings, "images", "wait") == image {
		delete(mappingOf(settings["images"]), "wait")
	}
	return settings
}

// chartWaitImage returns the image that initOrdering.enabled added to the settings, and whether that value is set.
func (f *found) chartWaitImage() (image string, enabled bool) {
	image, enabled = f.settings.at("metadata", "annotations", "sluice.dev/chart-wait-image").(string)
	return image, enabled
}

// unless returns a text, which is empty where it is missing or what it is anyway; nil if there
// is no Deployment that would have it.
func (f *found) unless(value any, anyway string) any {
	if f.deployment == nil {
		return nil
	}
	if text, ok := value.(string); ok && text != anyway {
		return text
	}
	return ""
}

// image is where the servers' image is, in the parts that the values have.
type image struct{ repository, tag, digest any }

func (f *found) image() image {
	text, ok := f.container.at("image").(string)
	if !ok {
		return image{}
	}
	repository, digest, _ := strings.Cut(text, "@")
	tag := ""
	if colon := strings.LastIndex(repository, ":"); colon > strings.LastIndex(repository, "/") {
		repository, tag = repository[:colon], repository[colon+1:]
	}
	// An upgrade of the program brings its own image.
	if tag == f.deployment.at("metadata", "labels", "app.kubernetes.io/version") {
		tag = ""
	}
	return image{repository, tag, digest}
}

func flagged(name string) func(*found) any {
	return func(f *found) any { return f.flag(name) }
}

func port(flag string) func(*found) any {
	return func(f *found) any {
		text, _ := f.flag(flag).(string)
		number, err := strconv.Atoi(strings.TrimPrefix(text, ":"))
		if err != nil {
			return nil
		}
		return float64(number)
	}
}

// webhook is the mutating one.
func (f *found) webhook() object {
	webhooks := listOf(f.one("MutatingWebhookConfiguration", "").at("webhooks"))
	if len(webhooks) == 0 {
		return nil
	}
	return mappingOf(webhooks[0])
}

// protects says whether there are objects of that kind for the mesh's identity, and nil where
// no port would have one.
func (f *found) protects(kind string) any {
	if len(listOf(at(f.text(), "identity", "ports"))) == 0 {
		return nil
	}
	for _, each := range f.objects {
		name, _ := each.at("metadata", "name").(string)
		if each["kind"] == kind && strings.HasPrefix(name, "sluice-identity-") {
			return true
		}
	}
	return false
}

func (f *found) sidecar() bool {
	return f.deployment.at("spec", "template", "metadata", "labels", "sidecar.istio.io/inject") == "true"
}

// labelled returns the labels that only one object has.
func (f *found) labelled(kind, name, value string) any {
	one := f.one(kind, name)
	if one == nil {
		return nil
	}
	return f.ours(one, value, without(mappingOf(one.at("metadata", "labels")), f.labels), "f:metadata", "f:labels")
}

// pod returns a list of the pods' specification, which is empty where there is none.
func (f *found) pod(field string, read func(any) any) any {
	if f.deployment == nil {
		return nil
	}
	return mapped(listOf(f.deployment.at("spec", "template", "spec", field)), read)
}

func (f *found) podMapping(field string) any {
	if f.deployment == nil {
		return nil
	}
	if mapping := mappingOf(f.deployment.at("spec", "template", "spec", field)); mapping != nil {
		return mapping
	}
	return map[string]any{}
}
