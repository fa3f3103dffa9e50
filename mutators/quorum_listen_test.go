package mutators

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestScriptIsEditedOnlyIfNeededOrRequested(t *testing.T) {
	const spec = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: k-0\n  namespace: streams\n%sspec:\n  hostname: k-0\n  subdomain: k\n  containers:\n  - {name: k, image: x, command: %s}\n"
	const overrides = "config/kraft/controller.properties --override listeners=CONTROLLER://k-0.k:9093 --override controller.quorum.voters=0@k-0.k:9093"
	script := fmt.Sprintf("[sh, -c, %q]", "exec kafka-server-start.sh "+overrides)
	words := "[kafka-server-start.sh, " + strings.ReplaceAll(overrides, " ", ", ") + "]"
	bySettings := settings.Default()
	bySettings.Mutators = map[string]settings.Mode{"quorum-listen": settings.Enforce}
	shadowed := settings.Default()
	shadowed.Mutators = map[string]settings.Mode{"quorum-listen": settings.Shadow}
	for _, test := range []struct {
		name, annotations, command string
		settings                   settings.Settings
		objects                    surroundings.Surroundings
		want                       string
	}{
		{"unknown delivery", "", script, settings.Default(), injected(), "-script"},
		{"delivery to the pod", "", script, settings.Default(), delivering{injected(), surroundings.DeliveryPodIP}, "-script"},
		{"delivery to localhost", "", script, settings.Default(), delivering{injected(), surroundings.DeliveryLocalhost}, "rebound"},
		{"enabled on the pod", annotated("sluice.dev/quorum-listen: enforce"), script, settings.Default(), injected(), "rebound"},
		{"enabled on the namespace", "", script, settings.Default(), injected("sluice.dev/quorum-listen", "enforce"), "rebound"},
		{"enabled in the settings", "", script, bySettings, injected(), "rebound"},
		{"shadow mode does not enable script edits", "", script, shadowed, injected(), "-script"},
		{"the general mode does not enable script edits", annotated("sluice.dev/mode: enforce"), script, settings.Default(), injected(), "-script"},
		{"a plain command line is not a script", "", words, settings.Default(), injected(), "rebound"},
	} {
		review, _ := mutate(t, fmt.Sprintf(spec, test.annotations, test.command), test.settings, test.objects)
		if got := outcomes(review, "quorum-listen"); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// delivering is cluster state with a known inbound delivery.
type delivering struct {
	surroundings.Surroundings
	delivery surroundings.Delivery
}

func (d delivering) Mesh(context.Context) surroundings.Mesh {
	return surroundings.Mesh{Delivery: d.delivery}
}

func TestAControllerKeepsTheEndpointThatItAdvertises(t *testing.T) {
	const spec = "apiVersion: v1\nkind: Pod\nmetadata: {name: k-0, namespace: streams}\nspec: {hostname: k-0, subdomain: k, containers: [{name: k, image: 'apache/kafka:4.1.0', env: [" +
		"{name: KAFKA_PROCESS_ROLES, value: 'broker,controller'}, {name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092,CONTROLLER://k-0.k:9093'}%s]}]}\n"
	const (
		voters     = ", {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '0@k-0.k:9093'}"
		bootstrap  = ", {name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: 'k-0.k:9093'}"
		secret     = ", {name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, valueFrom: {secretKeyRef: {name: s, key: k}}}"
		advertised = ", {name: KAFKA_ADVERTISED_LISTENERS, value: 'PLAINTEXT://k:9092,CONTROLLER://k-0.k:9093'}"
		another    = ", {name: KAFKA_ADVERTISED_LISTENERS, value: 'PLAINTEXT://k:9092'}"
	)
	for env, want := range map[string]string{
		"": "-advertised-would-change", voters: "rebound", bootstrap: "-advertised-would-change", advertised: "rebound",
		another: "-advertised-would-change", voters + another: "rebound", voters + bootstrap: "-advertised-would-change",
		voters + secret: "-advertised-would-change", bootstrap + advertised: "rebound", voters + bootstrap + advertised: "rebound",
	} {
		review, _ := mutate(t, fmt.Sprintf(spec, env), settings.Default(), injected())
		if got := outcomes(review, "quorum-listen"); got != want {
			t.Errorf("%s: got %q, want %q", env, got, want)
		}
	}
}

// In Kafka 3.9 to 4.2, a leader whose listener has no host advertises its pod's hostname.
func TestControllerIsReboundOnlyWithAResolvableHostname(t *testing.T) {
	const spec = "apiVersion: %s\nkind: %s\nmetadata: {name: k, namespace: streams}\nspec: {%s template: {metadata: {labels: {app: k}}, spec: {%s containers: " +
		"[{name: k, image: 'apache/kafka:%s', env: [{name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}, " +
		"{name: KAFKA_LISTENERS, value: 'CONTROLLER://%s:9093'}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '1@%[6]s:9093,2@k-2:9093'}%s]}]}}}\n"
	for _, test := range []struct{ name, kind, owner, pod, version, host, env, want string }{
		{"a StatefulSet's pod", "StatefulSet", "serviceName: k,", "", "4.1.0", "k-0.k", "", "rebound"},
		{"a StatefulSet without a Service", "StatefulSet", "", "", "4.1.0", "k-0", "", "-advertised-would-change"},
		{"a Deployment with its own Service", "Deployment", "", "", "4.1.0", "k-1", "", "-advertised-would-change"},
		{"an unknown version", "Deployment", "", "", "latest", "k-1", "", "-advertised-would-change"},
		{"a version that only uses the static voters", "Deployment", "", "", "3.8.1", "k-1", "", "rebound"},
		{"a version that advertises the voter address", "Deployment", "", "", "4.3.0", "k-1", "", "rebound"},
		{"a name in a subdomain", "Deployment", "", "hostname: k-1, subdomain: k,", "4.1.0", "k-1", "", "rebound"},
		{"the pod's own hostname", "Deployment", "", "hostname: k-1,", "4.1.0", "k-1", "", "rebound"},
		{"an entry in advertised.listeners", "Deployment", "", "", "4.1.0", "k-1",
			", {name: KAFKA_ADVERTISED_LISTENERS, value: 'CONTROLLER://k-1:9093'}", "rebound"},
	} {
		review, _ := mutate(t, fmt.Sprintf(spec, "apps/v1", test.kind, test.owner, test.pod, test.version, test.host, test.env), settings.Default(), injected())
		if got := outcomes(review, "quorum-listen"); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
