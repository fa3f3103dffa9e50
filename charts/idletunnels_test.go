package charts

import (
	"reflect"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/internal/idletunnel"
)

func TestIdleTunnelFilterMatchesCompanion(t *testing.T) {
	all := objects(t, render(t, "{shutdownOrder: {closeIdleTunnels: true}, settings: {mesh: {rootNamespace: mesh}}}"))
	i := slices.IndexFunc(all, func(object map[string]any) bool { return object["kind"] == "EnvoyFilter" })
	if i < 0 || at(all[i], "metadata", "namespace") != "mesh" {
		t.Fatal("the root namespace has no EnvoyFilter")
	}
	want := map[string]any{"configPatches": []any{map[string]any{"applyTo": "NETWORK_FILTER", "match": idletunnel.Match(), "patch": idletunnel.Patch()}}}
	if got := all[i]["spec"]; !reflect.DeepEqual(got, want) {
		t.Errorf("the chart has\n%v\nwant\n%v", got, want)
	}
}
