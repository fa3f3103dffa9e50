package charts

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// Installed describes an installation, with the chart values inferred from its objects.
type Installed struct {
	// Values holds the inferred values, including those equal to the defaults.
	Values map[string]any
	// Untold lists the values that could not be inferred because they do not affect these objects.
	Untold []string
	// Name is the objects' common name, Version the chart's app version, and Service the tool that
	// manages them. All are empty if nothing is installed.
	Name, Version, Service string
	// Settings is the text of the webhook's settings file.
	Settings string
	// Image is the webhook's image, or else the reviewer's; empty without either.
	Image string
	// ImageTooOld reports that Image was installed before the webhook had all flags that this
	// chart passes. templates/NOTES.txt makes the same check for Helm.
	ImageTooOld bool
}

// Read infers an installation's values from its objects. given holds the stored user values, if
// any. They take precedence over values that are inferred only from the existence of an object.
func Read(release Release, objects []map[string]any, given map[string]any) (Installed, error) {
	// A JSON round trip normalizes all numbers to float64.
	text, err := json.Marshal(objects)
	if err != nil {
		return Installed{}, err
	}
	f := &liveObjects{release: release}
	if err := json.Unmarshal(text, &f.objects); err != nil {
		return Installed{}, err
	}
	if f.known, err = withDefaults(Sluice(), given); err != nil {
		return Installed{}, err
	}
	f.prepare()
	installed := Installed{Values: map[string]any{}}
	if f.deployment != nil || f.settings != nil {
		installed.Name = f.name
		of := f.deployment
		if of == nil {
			of = f.settings // an installation without the webhook
		}
		installed.Version, _ = of.at("metadata", "labels", "app.kubernetes.io/version").(string)
		installed.Service, _ = of.at("metadata", "labels", "app.kubernetes.io/managed-by").(string)
	}
	installed.Settings, _ = f.settings.at("data", "settings.yaml").(string)
	installed.Image, _ = f.container.at("image").(string)
	installed.ImageTooOld = f.container != nil && f.flag("--settings-configmap") == nil
	for _, row := range valueReaders {
		if row.byPresence && given != nil {
			continue
		}
		value := row.read(f)
		if value == nil || f.byReviewer && slices.Contains(webhookValues, row.path) {
			installed.Untold = append(installed.Untold, row.path)
			continue
		}
		if err := Set(installed.Values, row.path, value); err != nil {
			return Installed{}, err
		}
	}
	return installed, nil
}

// ReadText is like Read, for the output of Render.
func ReadText(release Release, text []byte, given map[string]any) (Installed, error) {
	var objects []map[string]any
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			return Installed{}, err
		}
		objects = append(objects, object)
	}
	return Read(release, objects, given)
}

// All returns the complete values of an installation: the inferred ones, then the given ones, then
// the defaults.
func (i Installed) All(given map[string]any) (map[string]any, error) {
	values, err := withDefaults(Sluice(), given)
	if err != nil {
		return nil, err
	}
	defaults, err := withDefaults(Sluice())
	if err != nil {
		return nil, err
	}
	for _, row := range valueReaders {
		value := at(i.Values, strings.Split(row.path, ".")...)
		if value == nil {
			continue
		}
		if row.path == "settings" {
			// Missing settings take the chart's defaults.
			settings := mappingOf(defaults["settings"])
			mergeInto(settings, cloneMaps(mappingOf(value)))
			value = settings
		}
		if err := Set(values, row.path, value); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// Given returns the minimal user values that reproduce the inferred values.
func (i Installed) Given() (map[string]any, error) {
	defaults, err := withDefaults(Sluice(), nil)
	if err != nil {
		return nil, err
	}
	// Earlier charts wrote this default. Carrying it over would contradict a mesh with another
	// trust domain.
	if err := Set(defaults, "settings.identity.trustDomain", "cluster.local"); err != nil {
		return nil, err
	}
	given := map[string]any{}
	for _, row := range valueReaders {
		value := at(i.Values, strings.Split(row.path, ".")...)
		if difference := difference(at(defaults, strings.Split(row.path, ".")...), value, row.path != "settings"); value != nil && difference != nil {
			if err := Set(given, row.path, difference); err != nil {
				return nil, err
			}
		}
	}
	return given, nil
}

// difference returns the overlay that turns from into to, or nil if they are equal. If nullRemoved
// is true, removed keys become null.
func difference(from, to any, nullRemoved bool) any {
	before, ok := from.(map[string]any)
	after, both := to.(map[string]any)
	if !ok || !both {
		if reflect.DeepEqual(from, to) {
			return nil
		}
		return to
	}
	changed := map[string]any{}
	for key, value := range after {
		if _, exists := before[key]; !exists {
			changed[key] = value
		} else if each := difference(before[key], value, nullRemoved); each != nil {
			changed[key] = each
		}
	}
	for key := range before {
		if _, exists := after[key]; !exists && nullRemoved {
			changed[key] = nil
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return changed
}
