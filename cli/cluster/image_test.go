package cluster

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
)

// parseValues reads the entries of a YAML flow mapping.
func parseValues(t *testing.T, entries string) (values map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte("{"+entries+"}"), &values); err != nil {
		t.Fatal(err)
	}
	return values
}

func installedWith(t *testing.T, entries string) charts.Installed {
	t.Helper()
	release, values := charts.Release{Name: "sluice", Namespace: "sluice-system", Service: "sluice"}, parseValues(t, entries)
	text, err := charts.Render(release, values)
	if err != nil {
		t.Fatal(err)
	}
	installed, err := charts.ReadText(release, text, values)
	if err != nil {
		t.Fatal(err)
	}
	return installed
}

func TestPinnedImagesInAnUpgrade(t *testing.T) {
	tag, digest := "tag: dev", "digest: 'sha256:"+strings.Repeat("1", 64)+"'"
	for name, test := range map[string]struct {
		pin, set, build, policy    string
		file, tooOld, stops, warns bool
	}{
		"no pin":                    {tooOld: true},
		"same program":              {pin: tag, build: "v2"},
		"pinned to this version":    {pin: "tag: v2"},
		"inherited tag":             {pin: tag, build: "v1", stops: true},
		"inherited tag in a mirror": {pin: tag, set: "repository: mirror/sluice", stops: true},
		"digest hides the new tag":  {pin: digest, set: "tag: v2", stops: true},
		"digest cleared":            {pin: digest, set: "digest: null, tag: new", tooOld: true},
		"same digest":               {pin: digest, set: digest, warns: true},
		"same digest, too old":      {pin: digest, set: digest, tooOld: true, stops: true},
		"file":                      {pin: tag, file: true, warns: true},
		"file, too old":             {pin: tag, file: true, tooOld: true, stops: true},
		"pushed again":              {pin: tag, set: tag, warns: true},
		"pushed again, too old":     {pin: tag, set: tag, tooOld: true, warns: true, policy: "Always"},
		"loaded onto the nodes":     {pin: tag + ", pullPolicy: Never", set: tag, tooOld: true, warns: true, policy: "Never"},
	} {
		t.Run(name, func(t *testing.T) {
			pin := "image: {" + test.pin + "}"
			u := upgrade{
				release: charts.Release{Build: "v2"}, stored: &charts.Stored{Build: test.build},
				installed: installedWith(t, pin), flags: parseValues(t, "image: {"+test.set+"}"), fromFile: test.file,
			}
			u.installed.ImageTooOld = test.tooOld
			values, warnings, err := u.checkImage(charts.Overlay(parseValues(t, pin), u.flags))
			if (err != nil) != test.stops || (len(warnings) > 0) != test.warns || stringAt(values, "image.pullPolicy") != test.policy {
				t.Errorf("values %v, warnings %v, error %v", values, warnings, err)
			}
			if err != nil && !strings.Contains(err.Error(), "--set image.tag=") {
				t.Errorf("the error names no fix: %v", err)
			}
		})
	}
}

func TestWarningsAboutImagesAddedToPods(t *testing.T) {
	for values, want := range map[string]string{
		"settings: {images: {wait: 'sluice:v1'}}":              "settings.images.wait stays pinned",
		"settings: {identity: {image: 'sluice:v1'}}":           "settings.identity.image stays pinned",
		"settings: {identity: {image: 'mirror/sluice:v2'}}":    "[]",
		"initOrdering: {enabled: true}":                        "[]",
		"initOrdering: {enabled: true}, imagePullSecrets: [a]": "settings.images.pullSecrets",
	} {
		u := upgrade{stored: &charts.Stored{}, installed: installedWith(t, values+", image: {tag: v1}")}
		if got := fmt.Sprint(u.podImageWarnings(installedWith(t, values+", image: {tag: v2}"))); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", values, got, want)
		}
	}
}
