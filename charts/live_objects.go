package charts

import (
	"fmt"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

// liveObjects holds the objects of an installation, from which its values are inferred.
type liveObjects struct {
	release Release
	objects []object
	// known holds the known user values merged over the chart's defaults.
	known map[string]any
	// name is the name that most of the objects share.
	name                            string
	deployment, container, settings object
	labels                          map[string]any
	// byReviewer is true if there is no webhook, and deployment and container are the reviewer's.
	byReviewer bool
}

func (f *liveObjects) prepare() {
	f.name = f.release.Name
	if each, ok := f.known["fullnameOverride"].(string); ok && each != "" {
		f.name = each
	}
	if f.deployment = f.one("Deployment", f.name); f.deployment == nil {
		// An installation has only one webhook Deployment, whatever its name.
		if f.deployment = f.one("Deployment", ""); f.deployment != nil {
			f.name, _ = f.deployment.at("metadata", "name").(string)
		}
	}
	if f.container = containerOf(f.deployment, "sluice"); f.deployment == nil {
		f.useReviewer()
	}
	f.settings = f.one("ConfigMap", f.name)
	f.labels = f.common()
}

// one returns the object with that kind and name, or nil. An empty name matches the first object of
// the kind that is neither the controller's nor the reviewer's.
func (f *liveObjects) one(kind, name string) object {
	for _, each := range f.objects {
		own, _ := each.at("metadata", "name").(string)
		if each["kind"] == kind && (name == "" && !strings.HasSuffix(own, controllerSuffix) && !ofReviewer(each) || own == name) {
			return each
		}
	}
	return nil
}

// common returns the labels that all objects share, excluding the chart's standard labels.
func (f *liveObjects) common() map[string]any {
	var all map[string]any
	for _, each := range f.objects {
		labels, _ := each.at("metadata", "labels").(map[string]any)
		// A filter may remain from an earlier installation, and the mesh identity policies belong
		// to none.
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

// without returns a copy of mapping without the chart's standard labels, kubectl and Helm metadata,
// and the keys of others.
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

// ours removes the entries of an object's map that only other field managers added, since apply
// preserves those. The manager that owns the instance label counts as the installer.
func (f *liveObjects) ours(of object, value string, mapping map[string]any, path ...string) map[string]any {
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

// resources returns the resources of a Deployment's container, or nil. value is their path in the
// chart's values.
func (f *liveObjects) resources(deployment, container object, value string) any {
	resources := mappingOf(container.at("resources"))
	if resources == nil {
		return nil
	}
	read := map[string]any{}
	for name, quantities := range resources {
		if mapping, ok := quantities.(map[string]any); ok {
			read[name] = canonical(f.ours(deployment, value+"."+name, mapping,
				"f:spec", "f:template", "f:spec", "f:containers", fmt.Sprintf(`k:{"name":%q}`, container["name"]), "f:resources", "f:"+name))
		} else {
			read[name] = quantities
		}
	}
	return read
}

// flag returns the value of a webhook argument, or nil if it is not set.
func (f *liveObjects) flag(name string) any {
	if all := f.flags(name); len(all) > 0 {
		return all[0]
	}
	return nil
}

func (f *liveObjects) flags(name string) []any {
	all := []any{}
	arguments, _ := f.container["args"].([]any)
	for _, each := range arguments {
		if text, ok := each.(string); ok && strings.HasPrefix(text, name+"=") {
			all = append(all, strings.TrimPrefix(text, name+"="))
		}
	}
	return all
}

// parsedSettings returns the settings without the image that the chart added, or nil if they are
// unreadable.
func (f *liveObjects) parsedSettings() any {
	text, ok := f.settings.at("data", "settings.yaml").(string)
	var settings map[string]any
	if !ok || yaml.Unmarshal([]byte(text), &settings) != nil || settings == nil {
		return nil
	}
	if image, ok := f.chartWaitImage(); ok && at(settings, "images", "wait") == image {
		delete(mappingOf(settings["images"]), "wait")
	}
	// The chart derives these from rbacSync and reviewer.
	delete(settings, "roles")
	delete(settings, "reviewChanges")
	return settings
}

// chartWaitImage returns the image that initOrdering.enabled added to the settings, and whether that value is set.
func (f *liveObjects) chartWaitImage() (image string, enabled bool) {
	image, enabled = f.settings.at("metadata", "annotations", "sluice.dev/chart-wait-image").(string)
	return image, enabled
}

// unless returns a string value, or "" if it is missing or equals fallback. It returns nil if there
// is no Deployment.
func (f *liveObjects) unless(value any, fallback string) any {
	if f.deployment == nil {
		return nil
	}
	if text, ok := value.(string); ok && text != fallback {
		return text
	}
	return ""
}

// image is the webhook's image, split as in the chart's values.
type image struct{ repository, tag, digest any }

func (f *liveObjects) image() image {
	text, ok := f.container.at("image").(string)
	if !ok {
		return image{}
	}
	repository, digest, _ := strings.Cut(text, "@")
	tag := ""
	if colon := strings.LastIndex(repository, ":"); colon > strings.LastIndex(repository, "/") {
		repository, tag = repository[:colon], repository[colon+1:]
	}
	// The default tag is not pinned, so that an upgrade brings its own image.
	if tag == f.deployment.at("metadata", "labels", "app.kubernetes.io/version") {
		tag = ""
	}
	return image{repository, tag, digest}
}

func flagValue(name string) func(*liveObjects) any {
	return func(f *liveObjects) any { return f.flag(name) }
}

func port(flag string) func(*liveObjects) any {
	return func(f *liveObjects) any {
		text, _ := f.flag(flag).(string)
		number, err := strconv.Atoi(strings.TrimPrefix(text, ":"))
		if err != nil {
			return nil
		}
		if f.byReviewer && f.deployment.at("spec", "template", "spec", "hostNetwork") == true {
			number -= reviewerPortOffset
		}
		return float64(number)
	}
}

// webhook returns the first mutating webhook, or nil.
func (f *liveObjects) webhook() object {
	return firstWebhook(f.one("MutatingWebhookConfiguration", ""))
}

// namespaceExpressions returns the requirements of the namespaceSelector that all webhooks share.
func (f *liveObjects) namespaceExpressions() []any {
	webhook := f.webhook()
	if webhook == nil {
		webhook = f.reviewerWebhook()
	}
	return listOf(webhook.at("namespaceSelector", "matchExpressions"))
}

// configurationName returns the name of the pod webhook's configuration of a kind, which the reviewer has in a flag.
func configurationName(kind, flag string) func(*liveObjects) any {
	return func(f *liveObjects) any {
		if f.byReviewer {
			return f.flag(flag)
		}
		return f.one(kind, "").at("metadata", "name")
	}
}

func firstWebhook(configuration object) object {
	webhooks := listOf(configuration.at("webhooks"))
	if len(webhooks) == 0 {
		return nil
	}
	return mappingOf(webhooks[0])
}

// hasIdentityObject reports whether a mesh identity object of that kind exists. It returns nil if
// no identity port is configured.
func (f *liveObjects) hasIdentityObject(kind string) any {
	if len(listOf(at(f.parsedSettings(), "identity", "ports"))) == 0 {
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

func (f *liveObjects) sidecar() bool {
	return f.deployment.at("spec", "template", "metadata", "labels", "sidecar.istio.io/inject") == "true"
}

// extraLabels returns the labels of one object that the other objects do not share.
func (f *liveObjects) extraLabels(kind, name, value string) any {
	one := f.one(kind, name)
	if one == nil {
		return nil
	}
	return f.ours(one, value, without(mappingOf(one.at("metadata", "labels")), f.labels), "f:metadata", "f:labels")
}

// pod maps read over a list in the pod spec. It returns nil if there is no Deployment.
func (f *liveObjects) pod(field string, read func(any) any) any {
	if f.deployment == nil {
		return nil
	}
	return mapped(listOf(f.deployment.at("spec", "template", "spec", field)), read)
}

func (f *liveObjects) podMapping(field string) any {
	if f.deployment == nil {
		return nil
	}
	if mapping := mappingOf(f.deployment.at("spec", "template", "spec", field)); mapping != nil {
		return mapping
	}
	return map[string]any{}
}

// podMetadata returns the labels or annotations that a value added to a Deployment's pods. own are the chart's.
func (f *liveObjects) podMetadata(deployment object, value, field string, own ...string) map[string]any {
	added := without(mappingOf(deployment.at("spec", "template", "metadata", field)), f.labels)
	for _, key := range own {
		delete(added, key)
	}
	return f.ours(deployment, value, added, "f:spec", "f:template", "f:metadata", "f:"+field)
}

// containerOf returns the named container of a Deployment, or nil.
func containerOf(deployment object, name string) object {
	for _, container := range listOf(deployment.at("spec", "template", "spec", "containers")) {
		if at(container, "name") == name {
			return mappingOf(container)
		}
	}
	return nil
}

func goMemoryLimit(container object) any {
	for _, variable := range listOf(container.at("env")) {
		if at(variable, "name") == "GOMEMLIMIT" {
			return at(variable, "value")
		}
	}
	return ""
}
