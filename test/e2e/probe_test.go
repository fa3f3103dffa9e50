package e2e

// Proves: internal/network/probe cli/connections/probe.go cli/connections/probe_observation.go wait/sluice-wait/trace.go

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/cli"
)

func TestProbeObservesWhatAClientWouldSee(t *testing.T) {
	claim := prove(t, companions, "`sluice can-connect --probe` tests a connection from the client's pod")
	claim.ran("Kafka " + kafkaNewest)
	claim.half(t, with, "it reaches both brokers, names a wrong advertised address, and detects TLS, SASL, a controller and a sidecar that rejects the client", func(t *testing.T, namespace string) {
		service := "kafka." + namespace + ".svc.cluster.local"
		authority, pair := selfSigned(t, service)
		create(t, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "certificates"},
			StringData: map[string]string{"ca.pem": authority, "pair.pem": pair},
		})
		apply(t, namespace, "kafka-probe.yaml", map[string]any{"Version": kafkaNewest, "Users": map[string]int{"app": 1000, "uncaptured": 1337}})
		for _, broker := range []string{"kafka-0", "kafka-1"} {
			waitForLog(t, namespace, broker, "kafka", "Kafka Server started")
		}
		meshed(t, namespace, "app")
		meshed(t, namespace, "uncaptured")

		observes(t, namespace, "app", service+":9092", 0, "observed yes: the bootstrap address and 2 advertised brokers responded", "as user 1000")
		observes(t, namespace, "app", service+":9093", anyExit, "is a controller listener")
		observes(t, namespace, "app", service+":9094", anyExit, "observed unknown: the listener expects SASL_PLAINTEXT with PLAIN")
		observes(t, namespace, "app", service+":9095", 0, "observed yes:", "the listener expects SSL")
		observes(t, namespace, "app", service+":9096", anyExit, "observed unknown: the listener expects TLS with a client certificate")
		observes(t, namespace, "app", service+":9097", 1, "observed no: broker 0 advertises kafka-0.renamed.", "resolve")
		observes(t, namespace, "app", service+":9098", 1, "observed no: broker 0 advertises kafka-1.kafka.", "which reaches broker 1")
		observes(t, namespace, "uncaptured", service+":9092", 1, "requires Istio's mTLS", "as user 1337")
		observes(t, restrictedClient(t), "restricted", service+":9092", 1, "requires Istio's mTLS")

		add(t, namespace, "security.istio.io/v1", "AuthorizationPolicy", "closed", `{"action": "DENY", "rules": [{"to": [{"operation": {"ports": ["9095"]}}]}]}`)
		observes(t, namespace, "app", service+":9095", 1, "observed no: "+service+":9095", "the connection")
	})
	claim.saw(without, "a TCP connection through the sidecar succeeds, whatever happens behind it")
}

// anyExit is the exit code of a probe that observes unknown, because the prediction decides.
const anyExit = -1

// observes waits until a probe exits with the code and prints all the texts.
func observes(t *testing.T, namespace, from, to string, exit int, texts ...string) {
	t.Helper()
	repository, tag := image()
	// Every try leaves a container in the pod, so a lasting failure must not be retried for long.
	tries := 0
	eventually(t, "the probe from "+from+" to "+to, func(ctx context.Context) error {
		var out bytes.Buffer
		code := cli.Run(ctx, []string{"can-connect", "-n", namespace, from, to, "--probe", "--probe-image", repository + ":" + tag}, strings.NewReader(""), &out, &out)
		matches := exit == anyExit || code == exit
		for _, text := range texts {
			matches = matches && strings.Contains(out.String(), text)
		}
		failure := fmt.Errorf("exit code %d, want %d and %q:\n%s", code, exit, texts, &out)
		switch tries++; {
		case matches:
			t.Log(out.String())
		case tries < 5:
			return failure
		default:
			t.Error(failure)
		}
		return nil
	})
}

// restrictedClient starts the pod "restricted" without a sidecar, in a new namespace that enforces
// the restricted Pod Security level, and returns the namespace.
func restrictedClient(t *testing.T) string {
	t.Helper()
	namespace := newNamespace(t, with)
	patch(t, object("v1", "Namespace", "", namespace), `{"metadata": {"labels": {"istio-injection": null, "pod-security.kubernetes.io/enforce": "restricted"}}}`)
	create(t, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "restricted"}})
	create(t, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "restricted", Labels: map[string]string{"sidecar.istio.io/inject": "false"}},
		Spec: corev1.PodSpec{ServiceAccountName: "restricted", Containers: []corev1.Container{{
			Name: "client", Image: "apache/kafka:" + kafkaNewest, Command: []string{"tail", "-f", "/dev/null"},
			SecurityContext: &corev1.SecurityContext{
				RunAsUser: new(int64(1000)), RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false),
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
		}}},
	})
	running(t, namespace, "restricted", "client")
	return namespace
}
