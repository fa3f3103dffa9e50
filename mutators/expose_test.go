package mutators

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/settings"
)

// exposedPod is a StatefulSet pod with the expose annotation. %s adds further annotations.
const exposedPod = `
apiVersion: v1
kind: Pod
metadata:
  name: k-0
  namespace: streams
  labels: {statefulset.kubernetes.io/pod-name: k-0}
  annotations: {sluice.dev/expose: kafka.example.com%s}
spec:
  hostname: k-0
  subdomain: k
  containers:
  - name: kafka
    image: apache/kafka:4.1.0
    env:
    - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
    - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://k-0.k:9093"}
    - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@k-0.k:9093"}
    - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /k.pem}
    - {name: KAFKA_SSL_CLIENT_AUTH, value: required}
`

func TestExposeKeepsEarlierListenerChanges(t *testing.T) {
	review, root := mutate(t, fmt.Sprintf(exposedPod, ""), settings.Default(), injected())
	if got := outcomes(review, "quorum-listen"); got != "rebound" {
		t.Fatalf("quorum-listen: got %q", got)
	}
	listeners := document.EnvEntry(root.At("spec", "containers").Items()[0], "KAFKA_LISTENERS").Get("value").Text()
	if want := "PLAINTEXT://:9092,CONTROLLER://:9093,OUTSIDE://:9094"; listeners != want {
		t.Errorf("got %s, want %s", listeners, want)
	}
}

func TestExposeUsesTheGeneralMode(t *testing.T) {
	for annotations, want := range map[string]string{
		"":                             strings.Repeat(" added", 4)[1:],
		`, sluice.dev/mode: shadow`:    strings.Repeat(" (added)", 4)[1:],
		`, sluice.dev/mode: "off"`:     "",
		`, sluice.dev/expose: example`: "-no-domain", // the last duplicate key wins
	} {
		review, _ := mutate(t, fmt.Sprintf(exposedPod, annotations), settings.Default(), injected())
		if got := outcomes(review, "expose"); got != want {
			t.Errorf("%s: got %q, want %q", annotations, got, want)
		}
	}
	review, _ := mutate(t, pod("", ""), settings.Default(), injected())
	if got := outcomes(review, "expose"); got != "" {
		t.Errorf("without the annotation: got %q", got)
	}
}
