package apiserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/sluice-dev/sluice/certs"
)

// With only the chart's RBAC, the webhook issues certificates, publishes its CA, patches pods and
// records Events.
func TestChartRBACIsSufficient(t *testing.T) {
	i := installChart(t, map[string]any{})
	s := i.start(t)
	namespace := i.namespaceOf(t, nil)
	set := statefulSet(namespace, zookeeper())
	if err := plane.client.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	for _, pod := range pods(t, "the StatefulSet", namespace, 2) {
		if summary := pod.Annotations["sluice.dev/summary"]; !strings.Contains(summary, "quorum-listen/flipped") {
			t.Errorf("the summary of %s is %q", pod.Name, summary)
		}
	}
	eventually(t, "the event at the StatefulSet", func(ctx context.Context) error {
		var list eventsv1.EventList
		if err := plane.client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
			return err
		}
		for i := range list.Items {
			if event := &list.Items[i]; event.Reason == "SluicePatched" && event.Regarding.Name == set.Name && event.Regarding.Kind == "StatefulSet" {
				return nil
			}
		}
		return fmt.Errorf("none among %d", len(list.Items))
	})
	// The Secret is garbage-collected on uninstall.
	var secret corev1.Secret
	if err := plane.client.Get(t.Context(), types.NamespacedName{Namespace: i.namespace, Name: "sluice-certificates"}, &secret); err != nil {
		t.Fatal(err)
	}
	if len(secret.OwnerReferences) != 1 || secret.OwnerReferences[0].Kind != "Service" {
		t.Errorf("the Secret's owners: %v", secret.OwnerReferences)
	}
	// The webhook makes no forbidden requests.
	s.stop()
	if ended := s.wait(t); ended.code != 0 || strings.Contains(ended.stderr, "forbidden") {
		t.Errorf("the server ended with %d: %s", ended.code, ended.stderr)
	}
}

func TestGuardWarnsAboutUnreviewedPods(t *testing.T) {
	i := installChart(t, map[string]any{})
	namespace, shadowed := i.namespaceOf(t, nil), i.namespaceOf(t, map[string]string{"sluice.dev/mode": "shadow"})
	c, given := newClient(t)
	eventually(t, "the guard", func(ctx context.Context) error {
		if err := c.Create(ctx, zookeeperPod(namespace, "zookeeper-0"), client.DryRunAll); err != nil {
			return err
		}
		if !strings.Contains(strings.Join(given.all(), "\n"), "Sluice did not see the pod zookeeper-0") {
			return errors.New("no warning")
		}
		return nil
	})
	declined := zookeeperPod(namespace, "zookeeper-1")
	declined.Annotations = map[string]string{"sluice.dev/mode": "off"}
	generated := zookeeperPod(namespace, "")
	generated.GenerateName = "zookeeper-"
	for _, test := range []struct {
		name  string
		pod   *corev1.Pod
		warns bool
	}{
		{"a pod that is not for us", webPod(namespace, "web"), false},
		{"a pod that declines", declined, false},
		{"a pod in a namespace of shadow mode", zookeeperPod(shadowed, "zookeeper-0"), false},
		{"a pod elsewhere", zookeeperPod(i.namespace, "zookeeper-0"), false},
		{"a pod without a name yet", generated, true},
	} {
		if err := c.Create(t.Context(), test.pod, client.DryRunAll); err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
		if warnings := strings.Join(given.all(), "\n"); strings.Contains(warnings, "Sluice did not see") != test.warns {
			t.Errorf("%s: %s", test.name, warnings)
		}
	}
	i.start(t)
	namespace = i.namespaceOf(t, nil)
	if err := c.Create(t.Context(), zookeeperPod(namespace, "zookeeper-0"), client.DryRunAll); err != nil {
		t.Fatal(err)
	}
	if warnings := strings.Join(given.all(), "\n"); strings.Contains(warnings, "Sluice did not see") {
		t.Errorf("a pod that was seen: %s", warnings)
	}
}

func TestGuardCanDeny(t *testing.T) {
	i := installChart(t, map[string]any{"guard": map[string]any{"action": "Deny"}})
	namespace := i.namespaceOf(t, nil)
	eventually(t, "the guard", func(ctx context.Context) error {
		err := plane.client.Create(ctx, zookeeperPod(namespace, "zookeeper-0"), client.DryRunAll)
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "Sluice did not see the pod") {
			return fmt.Errorf("not denied: %w", err)
		}
		return nil
	})
	if err := plane.client.Create(t.Context(), webPod(namespace, "web"), client.DryRunAll); err != nil {
		t.Error(err)
	}
}

// GitOps tools must see no drift from the fields that the webhook writes.
func TestApplyingTheChartAgainFindsNoDifference(t *testing.T) {
	i := installChart(t, map[string]any{})
	i.start(t)
	i.namespaceOf(t, nil)
	stored := i.mutating(t)
	if err := plane.client.Get(t.Context(), client.ObjectKeyFromObject(stored), stored); err != nil {
		t.Fatal(err)
	}
	if len(stored.Webhooks[0].ClientConfig.CABundle) == 0 || ownerOfBundle(stored.ManagedFields) != certs.FieldManager {
		t.Errorf("caBundle belongs to %q", ownerOfBundle(stored.ManagedFields))
	}
	i.applyAgain(t)
}

// adminConfig writes a cluster-admin kubeconfig.
func adminConfig(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "admin.kubeconfig")
	account, err := plane.environment.AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	text, err := account.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// A foreign Secret has the certificate Secret's name. The webhook must leave it untouched and
// record an Event.
func TestForeignSecretRecordsAnEvent(t *testing.T) {
	i := installChart(t, map[string]any{})
	foreign := &corev1.Secret{ObjectMeta: named(i.namespace, "sluice-certificates"), Data: map[string][]byte{"password": []byte("theirs")}}
	createForTest(t, foreign)
	s := i.launch(t)
	s.ready(t, http.StatusInternalServerError, "[-]certificate failed")
	eventually(t, "the event", func(ctx context.Context) error {
		var list eventsv1.EventList
		if err := plane.client.List(ctx, &list, client.InNamespace(i.namespace)); err != nil {
			return err
		}
		for at := range list.Items {
			if event := &list.Items[at]; event.Reason == "CertificatesFailing" && event.Type == corev1.EventTypeWarning && event.Regarding.Name == foreign.Name {
				return nil
			}
		}
		return fmt.Errorf("none among %d", len(list.Items))
	})
	left := &corev1.Secret{}
	if err := plane.client.Get(t.Context(), client.ObjectKeyFromObject(foreign), left); err != nil || string(left.Data["password"]) != "theirs" || len(left.Data) != 1 {
		t.Errorf("the Secret: %v, %v", left.Data, err)
	}
}
