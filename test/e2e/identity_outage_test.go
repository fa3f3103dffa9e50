package e2e

// Proves: internal/webhook/identity_guard.go charts/sluice/templates/identityguard.yaml mutators/identity_outcome.go mutators/principal_builder_plugin.go

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A plaintext broker becomes Ready, so a rolling restart would continue even though the other nodes
// reject it.
func TestIdentityBrokersAreDeniedDuringAnOutage(t *testing.T) {
	claim := prove(t, identities, "A broker that is recreated during a webhook outage does not start in plaintext")
	claim.ran("Kafka " + kafkaNewest)
	namespace := newNamespace(t, with)
	l := layout{brokers: 3, accounts: []string{nodes, alice, bob}}
	g := l.apply(t, namespace)
	g.ready(t)
	g.grant(t, l.brokers)
	g.assertAuthorization(t, "before")
	stopSluice(t, namespace)
	const last = "kafka-2"
	if !t.Run("without the policy", func(t *testing.T) { g.comesInPlaintext(t, last) }) {
		return
	}
	claim.saw(without, "the broker starts in plaintext, and the other nodes cannot authenticate it")
	if !t.Run("with it", func(t *testing.T) { g.isRefused(t, last) }) {
		return
	}
	scale(t, 1)
	t.Run("with Sluice back", func(t *testing.T) {
		eventually(t, last+" is created again", func(ctx context.Context) error {
			// The StatefulSet controller backs off after each denial, but retries as soon as the
			// StatefulSet changes.
			patch(t, object("apps/v1", "StatefulSet", namespace, "kafka"), fmt.Sprintf(`{"metadata":{"annotations":{"tried":%q}}}`, metav1.Now().String()))
			_, err := getPod(ctx, namespace, last)
			return err
		})
		meshed(t, namespace, last)
		waitForLog(t, namespace, last, "kafka", kraftStarted)
		g.whole(t)
		g.assertAuthorization(t, "with Sluice back")
	})
	if !t.Failed() {
		claim.saw(with, "the pod is denied with an Event until the webhook is back, and the other brokers keep serving")
	}
}

// comesInPlaintext shows what happens to a broker that is admitted unpatched.
func (g *securedCluster) comesInPlaintext(t *testing.T, name string) {
	t.Helper()
	binding := object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "", "sluice-identity-required")
	if err := testCluster.Get(t.Context(), client.ObjectKeyFromObject(binding), binding); err != nil {
		t.Fatal(err)
	}
	putBackLater(t, binding)
	if err := testCluster.Delete(t.Context(), binding); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the pod is admitted", func(ctx context.Context) error { return g.tries(ctx, name) })
	g.remove(t, name)
	eventually(t, name+" is in plaintext", func(ctx context.Context) error {
		pod, err := getPod(ctx, g.namespace, name)
		if err == nil && pod.Labels["sluice.dev/identity-9092"] != "" {
			err = errors.New("it uses mesh identity")
		}
		return err
	})
	// With its data it rejoins as a follower without an error. Only a request to it shows the damage.
	waitForLog(t, g.namespace, name, "kafka", kraftStarted)
	eventually(t, name+" denies a client that has an ACL", func(ctx context.Context) error {
		c := g.client(t, alice, kgo.SeedBrokers(g.address(name, 9092)))
		defer c.Close()
		if _, err := kadm.NewClient(c).Metadata(ctx, "orders"); !errors.Is(err, kerr.TopicAuthorizationFailed) {
			return errors.Join(errors.New("the request was not denied"), err)
		}
		return nil
	})
	waitForLog(t, g.namespace, name, "kafka", `Principal = User:ANONYMOUS is Denied`)
}

// isRefused checks that the broker is denied and the others keep serving.
func (g *securedCluster) isRefused(t *testing.T, name string) {
	t.Helper()
	eventually(t, "the policy", func(ctx context.Context) error {
		if err := g.tries(ctx, name); !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			return fmt.Errorf("the pod is not refused: %w", err)
		}
		return nil
	})
	g.remove(t, name)
	eventually(t, "an event that says so", func(ctx context.Context) error {
		var events corev1.EventList
		if err := testCluster.List(ctx, &events, client.InNamespace(g.namespace)); err != nil {
			return err
		}
		for i := range events.Items {
			if event := &events.Items[i]; event.Reason == "FailedCreate" && strings.Contains(event.Message, "did not respond") {
				return nil
			}
		}
		return errors.New("there is none")
	})
	g.assertAuthorization(t, "with two of three brokers")
}

// tries creates the StatefulSet's pod in a dry run.
func (g *securedCluster) tries(ctx context.Context, name string) error {
	pod, err := g.nextPod(ctx)
	if err != nil {
		return err
	}
	pod.Name = name + "-tried"
	return testCluster.Create(ctx, pod, client.DryRunAll)
}

// remove deletes a pod and waits until it is gone or replaced.
func (g *securedCluster) remove(t *testing.T, name string) {
	t.Helper()
	pod, err := getPod(t.Context(), g.namespace, name)
	if err != nil {
		t.Fatal(err)
	}
	if err := testCluster.Delete(t.Context(), pod, client.GracePeriodSeconds(1)); err != nil {
		t.Fatal(err)
	}
	eventually(t, name+" is gone", func(ctx context.Context) error {
		successor, err := getPod(ctx, g.namespace, name)
		if err == nil && successor.UID == pod.UID {
			return errors.New("it is there")
		}
		return client.IgnoreNotFound(err)
	})
}

// Manifests written by sluice inject need no webhook, so this test uses a namespace that the
// webhook does not select.
func TestInjectedIdentityNeedsNoWebhook(t *testing.T) {
	claim := prove(t, identities, "Brokers with mesh identity in their manifest start without the webhook")
	claim.ran("Kafka " + kafkaNewest)
	namespace := newNamespace(t, without)
	l := layout{brokers: 2, separate: true, written: true, accounts: []string{nodes, alice, bob}}
	g := l.apply(t, namespace)
	g.ready(t)
	g.grant(t, l.brokers)
	g.allowsAndDenies(t)
	g.replace(t, g.pods[1], 30)
	g.assertAuthorization(t, "after a restart")
	if !t.Failed() {
		claim.saw(without, "with the original manifest, brokers cannot register with the controller")
		claim.saw(with, "after `sluice inject`, ACLs apply to service accounts, also after a broker restart")
	}
}

// withIdentity runs sluice inject on the objects.
func withIdentity(t *testing.T, namespace string, objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	t.Helper()
	list, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": listOf(objects)})
	if err != nil {
		t.Fatal(err)
	}
	repository, tag := image()
	settings, err := json.Marshal(map[string]any{"identity": map[string]any{"ports": identityPorts, "image": repository + ":" + tag}})
	if err != nil {
		t.Fatal(err)
	}
	directory := t.TempDir()
	manifest, written := filepath.Join(directory, "kafka.json"), filepath.Join(directory, "settings.json")
	if err := errors.Join(os.WriteFile(manifest, list, 0o600), os.WriteFile(written, settings, 0o600)); err != nil {
		t.Fatal(err)
	}
	text, err := sluice(t.Context(), "inject", "--settings", written, "-n", namespace, "--istio-version", "1.29", manifest)
	if err != nil {
		t.Fatal(err)
	}
	var out struct {
		Items []map[string]any `json:"items"`
	}
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	all := make([]*unstructured.Unstructured, len(out.Items))
	for i, item := range out.Items {
		all[i] = &unstructured.Unstructured{Object: item}
	}
	return all
}
