package charts

import (
	"reflect"
	"strings"
	"testing"
)

// storedData returns the data of the values ConfigMap.
func storedData(t *testing.T, given string) map[string]string {
	t.Helper()
	text, err := Store(release, valuesOf(t, given))
	if err != nil {
		t.Fatal(err)
	}
	data := map[string]string{}
	for name, value := range objects(t, text).one(t, "ConfigMap")["data"].(map[string]any) {
		data[name] = value.(string)
	}
	return data
}

func TestStoredValuesRoundTrip(t *testing.T) {
	for _, given := range []string{"{}", "{replicas: 3, nodeSelector: {kubernetes.io/os: null}, settings: {mode: 'off', identity: {ports: [9092]}}}"} {
		stored, err := ReadStored(storedData(t, given))
		if err != nil || !reflect.DeepEqual(stored.Given, valuesOf(t, given)) {
			t.Errorf("%s became %v, %v", given, stored, err)
		}
	}
	data := storedData(t, "{}")
	data["format"] = "2"
	if _, err := ReadStored(data); err == nil || !strings.Contains(err.Error(), "a later one") {
		t.Errorf("another format: %v", err)
	}
}

func TestStoredEditMergesLiveSettings(t *testing.T) {
	stored, err := ReadStored(storedData(t, "{replicas: 3, settings: {mode: shadow, mutators: {service-links: 'off', tls: 'off'}}}"))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ change, want string }{
		{"{}", "{replicas: 3, settings: {mode: shadow, mutators: {service-links: 'off', tls: 'off'}}}"},
		{"{mode: enforce}", "{replicas: 3, settings: {mode: enforce, mutators: {service-links: 'off', tls: 'off'}}}"},
		{"{mode: null, mutators: {tls: null}}", "{replicas: 3, settings: {mutators: {service-links: 'off'}}}"},
		{"{identity: {ports: [9092]}}", "{replicas: 3, settings: {mode: shadow, mutators: {service-links: 'off', tls: 'off'}, identity: {ports: [9092]}}}"},
	} {
		live := cloneMaps(stored.Settings)
		mergeInto(live, valuesOf(t, test.change))
		if got := stored.Edit(live); !reflect.DeepEqual(got, valuesOf(t, test.want)) {
			t.Errorf("%s made %v", test.change, got)
		}
	}
}
