package charts

import (
	"reflect"
	"testing"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// settingsOf returns the webhook's settings for the given values.
func settingsOf(t *testing.T, values string) settings.Settings {
	t.Helper()
	data := objects(t, render(t, values)).one(t, "ConfigMap")["data"].(map[string]any)
	s, err := settings.Parse([]byte(data["settings.yaml"].(string)), "settings.yaml", pipeline.Names())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The webhook does not start with settings that it cannot parse.
func TestWebhookParsesChartSettings(t *testing.T) {
	read := func(values string) settings.Settings { return settingsOf(t, values) }
	defaults := settings.Default()
	defaults.Mutators, defaults.Identity.Ports = map[string]settings.Mode{}, []int{}
	defaults.Actions.Rules, defaults.Actions.Namespaces = map[string]verdict.Action{}, map[string]settings.RuleActions{}
	if got := read("{}"); !reflect.DeepEqual(got, defaults) {
		t.Errorf("default settings = %+v", got)
	}
	decided := read("{settings: {actions: {denyUpTo: '0.2', default: audit, rules: {mesh: deny}, namespaces: {kafka: {default: 'off'}}}}}").Actions
	if decided.Default != verdict.ActionAudit || decided.Rules["mesh"] != verdict.ActionDeny || decided.Namespaces["kafka"].Default != verdict.ActionOff {
		t.Errorf("the actions are %+v", decided)
	}
	waived := read("{settings: {waivers: [{rule: mesh/host-port, reason: why, expires: '2099-12-31'}]}}").Waivers
	if len(waived) != 1 || waived[0].Rule != "mesh/host-port" || waived[0].Expires != "2099-12-31" {
		t.Errorf("the waivers are %+v", waived)
	}
	got := read("{settings: {images: {wait: 'ghcr.io/sluice-dev/sluice:v1', registry: mirror, pullSecrets: [pull]}, initOrdering: {timeout: 90s}}}")
	if got.Images.Wait == "" || got.Images.Registry != "mirror" || len(got.Images.PullSecrets) != 1 || got.InitOrdering.Timeout.Seconds() != 90 {
		t.Errorf("settings = %+v", got)
	}
}

func TestInitOrderingUsesChartImageUnlessPinned(t *testing.T) {
	const enabled = "initOrdering: {enabled: true}, image: {repository: r, tag: v2}"
	for values, want := range map[string]string{
		"":                                     "",
		"initOrdering: null":                   "",
		enabled:                                "r:v2",
		enabled + ", settings: {images: null}": "r:v2",
		enabled + ", settings: {images: {wait: ''}}":     "r:v2",
		enabled + ", settings: {images: {wait: 'w:v1'}}": "w:v1",
	} {
		if got := settingsOf(t, "{"+values+"}").Images.Wait; got != want {
			t.Errorf("%s: got %q, want %q", values, got, want)
		}
	}
}
