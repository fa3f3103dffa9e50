package charts

import (
	"encoding/json"
	"reflect"
	"strings"

	"sigs.k8s.io/yaml"
)

// Installed is what the objects of an installation tell of the values that it has.
type Installed struct {
	// Values are those that are told, whether they are defaults or not.
	Values map[string]any
	// Untold are values that have no effect on these objects, and might be anything.
	Untold []string
	// Name is that of most objects, Version the one of the chart, and Service who manages them;
	// all are empty where nothing is installed.
	Name, Version, Service string
	// Settings is the text that the servers read.
	Settings string
	// Image is the webhook's image; empty without a Deployment.
	Image string
	// ImageTooOld reports that Image was installed before the webhook had all flags that this
	// chart passes. templates/NOTES.txt makes the same check for Helm.
	ImageTooOld bool
}

// Read tells the values of an installation by its objects, with the values that are known to
// have been given, if any. Where there are some, they count more than what is only there or
// not there.
func Read(release Release, objects []map[string]any, given map[string]any) (Installed, error) {
	// Numbers of clients are of several types, and here of one.
	text, err := json.Marshal(objects)
	if err != nil {
		return Installed{}, err
	}
	f := &found{release: release}
	if err := json.Unmarshal(text, &f.objects); err != nil {
		return Installed{}, err
	}
	if f.known, err = over(Sluice(), given); err != nil {
		return Installed{}, err
	}
	f.prepare()
	installed := Installed{Values: map[string]any{}}
	if f.deployment != nil || f.settings != nil {
		installed.Name = f.name
		of := f.deployment
		if of == nil {
			of = f.settings // an installation without servers
		}
		installed.Version, _ = of.at("metadata", "labels", "app.kubernetes.io/version").(string)
		installed.Service, _ = of.at("metadata", "labels", "app.kubernetes.io/managed-by").(string)
	}
	installed.Settings, _ = f.settings.at("data", "settings.yaml").(string)
	installed.Image, _ = f.container.at("image").(string)
	installed.ImageTooOld = f.container != nil && f.flag("--settings-configmap") == nil
	for _, row := range rows {
		if row.there && given != nil {
			continue
		}
		value := row.read(f)
		if value == nil {
			installed.Untold = append(installed.Untold, row.path)
			continue
		}
		if err := Set(installed.Values, row.path, value); err != nil {
			return Installed{}, err
		}
	}
	return installed, nil
}

// ReadText is Read for objects as Render returns them.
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

// All returns all values of an installation: those that it tells, and others as they were given.
func (i Installed) All(given map[string]any) (map[string]any, error) {
	values, err := over(Sluice(), given)
	if err != nil {
		return nil, err
	}
	defaults, err := over(Sluice())
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		value := at(i.Values, strings.Split(row.path, ".")...)
		if value == nil {
			continue
		}
		if row.path == "settings" {
			// A server has the chart's defaults for settings that are missing.
			settings := mappingOf(defaults["settings"])
			lay(settings, copied(mappingOf(value)))
			value = settings
		}
		if err := Set(values, row.path, value); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// Given returns what a person has to give for the chart to have the values that were told.
func (i Installed) Given() (map[string]any, error) {
	defaults, err := over(Sluice(), nil)
	if err != nil {
		return nil, err
	}
	// Earlier charts wrote this default. Carried along, it would contradict a mesh with another trust domain.
	if err := Set(defaults, "settings.identity.trustDomain", "cluster.local"); err != nil {
		return nil, err
	}
	given := map[string]any{}
	for _, row := range rows {
		value := at(i.Values, strings.Split(row.path, ".")...)
		if difference := difference(at(defaults, strings.Split(row.path, ".")...), value, row.path != "settings"); value != nil && difference != nil {
			if err := Set(given, row.path, difference); err != nil {
				return nil, err
			}
		}
	}
	return given, nil
}

// difference returns what has to be laid over a value to make another of it, and nil for
// nothing. Keys that go become null, if they are to.
func difference(from, to any, gone bool) any {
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
		if _, there := before[key]; !there {
			changed[key] = value
		} else if each := difference(before[key], value, gone); each != nil {
			changed[key] = each
		}
	}
	for key := range before {
		if _, there := after[key]; !there && gone {
			changed[key] = nil
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return changed
}
