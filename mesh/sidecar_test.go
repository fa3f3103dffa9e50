package mesh_test

import (
	"testing"
	"time"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/mesh"
)

const waiting = "lifecycle: {postStart: {exec: {command: [pilot-agent, wait]}}}"

func TestFindSidecar(t *testing.T) {
	tests := []struct {
		name, pod string
		kind      mesh.SidecarKind
		path      string
	}{
		{"none", "spec: {containers: [{name: kafka}]}", mesh.NoSidecar, ""},
		{"classic", "spec: {containers: [{name: kafka}, {name: istio-proxy}]}", mesh.ClassicSidecar, "spec.containers[1]"},
		{"native", "spec: {initContainers: [{name: istio-init}, {name: istio-proxy, restartPolicy: Always}]}", mesh.NativeSidecar, "spec.initContainers[1]"},
		{"a stub for a proxy to be injected", "spec: {containers: [{name: kafka}, {name: istio-proxy, image: auto}]}", mesh.NoSidecar, ""},
		{"a regular init container", "spec: {initContainers: [{name: istio-proxy}]}", mesh.NoSidecar, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, test.pod)
			got := mesh.FindSidecar(root)
			if got.Kind != test.kind || got.Container != nil && got.Container.Path(root) != test.path {
				t.Errorf("got %+v, want %s at %q", got, test.kind, test.path)
			}
		})
	}
}

func TestExpectedSidecar(t *testing.T) {
	tests := []struct {
		name, pod string
		want      mesh.SidecarKind
	}{
		{"unset", "spec: {}", mesh.NoSidecar},
		{"native by annotation", "metadata: {annotations: {sidecar.istio.io/nativeSidecar: 'true'}}", mesh.NativeSidecar},
		{"classic by annotation", "metadata: {annotations: {sidecar.istio.io/nativeSidecar: 'false'}}", mesh.ClassicSidecar},
		{"nonsense", "metadata: {annotations: {sidecar.istio.io/nativeSidecar: 'yes'}}", mesh.NoSidecar},
		{"there already", "{metadata: {annotations: {sidecar.istio.io/nativeSidecar: 'true'}}, spec: {containers: [{name: istio-proxy}]}}", mesh.ClassicSidecar},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := mesh.FindSidecar(documenttest.Parse(t, test.pod)).Expected(); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

func TestSidecarHoldsBack(t *testing.T) {
	tests := []struct {
		name, pod           string
		first, waits, holds bool
	}{
		{"none", "spec: {containers: [{name: kafka}]}", false, false, false},
		{"first, with its hook", "spec: {containers: [{name: istio-proxy, " + waiting + "}, {name: kafka}]}", true, true, true},
		{"first, without a hook", "spec: {containers: [{name: istio-proxy}, {name: kafka}]}", true, false, false},
		{"behind", "spec: {containers: [{name: kafka}, {name: istio-proxy, " + waiting + "}]}", false, true, false},
		{"a shell's line", "spec: {containers: [{name: istio-proxy, lifecycle: {postStart: {exec: {command: [sh, -c, 'sleep 1; /usr/local/bin/pilot-agent wait']}}}}, {name: kafka}]}", true, true, true},
		{"another hook", "spec: {containers: [{name: istio-proxy, lifecycle: {postStart: {exec: {command: ['true']}}}}, {name: kafka}]}", true, false, false},
		{"native", "spec: {initContainers: [{name: istio-proxy, restartPolicy: Always}], containers: [{name: kafka}]}", false, false, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			sidecar := mesh.FindSidecar(documenttest.Parse(t, test.pod))
			containers := sidecar.Pod.At("spec", "containers").Items()
			kafka := containers[len(containers)-1]
			if test.name == "behind" {
				kafka = containers[0]
			}
			if sidecar.First() != test.first || sidecar.Waits() != test.waits || sidecar.HoldsBack(kafka) != test.holds {
				t.Errorf("first %t, waits %t, holds back %t", sidecar.First(), sidecar.Waits(), sidecar.HoldsBack(kafka))
			}
		})
	}
}

func TestPollsProxy(t *testing.T) {
	container := documenttest.Parse(t, "env: [{name: ENVOY_SIDECAR_STATUS, valueFrom: {fieldRef: {fieldPath: \"metadata.annotations['sidecar.istio.io/status']\"}}}]")
	if !mesh.PollsProxy(container) {
		t.Error("the variable is not recognized")
	}
	if mesh.PollsProxy(documenttest.Parse(t, "env: [{name: ENVOY_SIDECAR_STATUS, value: injected}]")) {
		t.Error("a fixed value was treated as polling")
	}
}

func TestGracePeriod(t *testing.T) {
	tests := map[string]time.Duration{
		"spec: {}": 30 * time.Second,
		"spec: {terminationGracePeriodSeconds: 120}":                 2 * time.Minute,
		"spec: {terminationGracePeriodSeconds: 0}":                   0,
		"spec: {terminationGracePeriodSeconds: -1}":                  30 * time.Second,
		"spec: {terminationGracePeriodSeconds: 9223372036854775807}": 30 * time.Second,
	}
	for text, want := range tests {
		if got := mesh.GracePeriod(documenttest.Parse(t, text)); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func TestProxyOutlivesApp(t *testing.T) {
	tests := []struct {
		name, config, pod string
		want              bool
	}{
		{"five seconds of drain", "", "spec: {}", false},
		{"waiting for the last connection", `proxyMetadata: {EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"}`, "spec: {}", true},
		{"a drain as long as the grace period", "terminationDrainDuration: 30s", "spec: {}", true},
		{"a drain a little shorter", "terminationDrainDuration: 25s", "spec: {}", true},
		{"a drain too short for a longer grace period", "terminationDrainDuration: 30s", "spec: {terminationGracePeriodSeconds: 120}", false},
		{"a native sidecar", "", "spec: {initContainers: [{name: istio-proxy, restartPolicy: Always}]}", true},
		{"a custom preStop hook", "", "spec: {containers: [{name: istio-proxy, lifecycle: {preStop: {exec: {command: [sleep, '60']}}}}]}", true},
		{"the injected proxy's variable", "", "spec: {containers: [{name: istio-proxy, env: [{name: EXIT_ON_ZERO_ACTIVE_CONNECTIONS, value: 'true'}]}]}", true},
		{"the variable overrides the annotation", `proxyMetadata: {EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"}`,
			"spec: {containers: [{name: istio-proxy, env: [{name: EXIT_ON_ZERO_ACTIVE_CONNECTIONS, value: 'false'}]}]}", false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			config, err := mesh.ReadProxyConfig(annotated(test.config))
			if err != nil {
				t.Fatal(err)
			}
			if got := mesh.FindSidecar(documenttest.Parse(t, test.pod)).OutlivesApp(&config); got != test.want {
				t.Errorf("got %t, want %t", got, test.want)
			}
		})
	}
}
