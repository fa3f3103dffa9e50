package fields_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/fields"
	"github.com/sluice-dev/sluice/surroundings"
)

func read(t *testing.T, text string) *document.Node {
	t.Helper()
	node, err := document.ReadText(text)
	if err != nil {
		t.Fatal(err)
	}
	return node
}

func TestFirstUnmodeled(t *testing.T) {
	for _, test := range []struct {
		kind       surroundings.Kind
		spec, want string
	}{
		{surroundings.Service, `{selector: {any: label}, ports: [{port: 9092, nodePort: 30092}]}`, ""},
		{surroundings.Service, `{ports: [{port: 9092}, {port: 9093, future: 1}]}`, "ports.future"},
		{surroundings.Service, `{future: null}`, ""},
		{surroundings.Service, `{internalTrafficPolicy: Cluster}`, ""},
		{surroundings.Service, `{internalTrafficPolicy: Local}`, "internalTrafficPolicy"},
		{surroundings.PeerAuthentication, `{portLevelMtls: {"9092": {mode: STRICT}}}`, ""},
		{surroundings.PeerAuthentication, `{portLevelMtls: {"9092": {future: 1}}}`, "portLevelMtls.*.future"},
		{surroundings.DestinationRule, `{host: log, trafficPolicy: {tunnel: {targetPort: 1}}}`, "trafficPolicy.tunnel"},
		{surroundings.LimitRange, `{future: 1}`, ""},
	} {
		field, path := fields.FirstUnmodeled(test.kind, read(t, test.spec))
		if path != test.want || (field == nil) != (test.want == "") {
			t.Errorf("%s %s: got %q, want %q", test.kind.Name, test.spec, path, test.want)
		}
	}
}

func TestFirstUnmodeledAnnotation(t *testing.T) {
	for annotations, want := range map[string]string{
		`{sidecar.istio.io/inject: "true", sidecar.istio.io/proxyCPU: 1, notistio.io/future: a}`: "",
		`{team: a, traffic.sidecar.istio.io/excludeInterfaces: eth0}`:                            "traffic.sidecar.istio.io/excludeInterfaces",
		`{istio.io/future: a}`: "istio.io/future",
	} {
		got := ""
		if found := fields.FirstUnmodeledAnnotation(read(t, annotations)); found != nil {
			got = found.Key
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", annotations, got, want)
		}
	}
}
