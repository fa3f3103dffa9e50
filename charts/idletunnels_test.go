package charts

import (
	"reflect"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
)

func TestIdleTunnelFilterMatchesCompanion(t *testing.T) {
	all := objects(t, render(t, "{shutdownOrder: {closeIdleTunnels: true}, settings: {mesh: {rootNamespace: mesh}}}"))
	i := slices.IndexFunc(all, func(object map[string]any) bool { return object["kind"] == "EnvoyFilter" })
	if i < 0 || at(all[i], "metadata", "namespace") != "mesh" {
		t.Fatal("the root namespace has no EnvoyFilter")
	}
	want := map[string]any{"configPatches": []any{map[string]any{"applyTo": "NETWORK_FILTER", "match": proxyconfig.IdleTunnelMatch(), "patch": proxyconfig.IdleTunnelPatch()}}}
	if got := all[i]["spec"]; !reflect.DeepEqual(got, want) {
		t.Errorf("the chart has\n%v\nwant\n%v", got, want)
	}
}

// An installation with mesh identity has the filter, but only for pods that start after the upgrade.
func TestIdleTunnelFilterComesWithIdentity(t *testing.T) {
	all := objects(t, render(t, "{settings: {identity: {ports: [9092]}}}"))
	i := slices.IndexFunc(all, func(object map[string]any) bool { return at(object, "metadata", "name") == "sluice-idle-tunnels" })
	if i < 0 {
		t.Fatal("the chart has no filter")
	}
	if got, want := at(all[i], "spec", "workloadSelector", "labels"), (map[string]any{proxyconfig.IdleTunnelLabel: "true"}); !reflect.DeepEqual(got, want) {
		t.Errorf("the filter selects %v, want %v", got, want)
	}
}
