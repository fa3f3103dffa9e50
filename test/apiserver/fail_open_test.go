package apiserver

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/webhook"
)

// patched creates a pod repeatedly until the webhook patches it.
func patched(t *testing.T, namespace string) {
	t.Helper()
	eventually(t, "a pod that Sluice has changed", func(ctx context.Context) error {
		pod := zookeeperPod(namespace, "probe")
		if err := plane.client.Create(ctx, pod, client.DryRunAll); err != nil {
			return err
		}
		if env(&pod.Spec.Containers[0], "ZOO_LISTEN_ALLIPS_ENABLED") != "yes" {
			return errors.New("it came back as it was")
		}
		return nil
	})
}

// After a cold start the webhook is registered but its Service does not resolve. Every pod must
// still be admitted.
func TestColdStartWithoutWebhook(t *testing.T) {
	i := installChart(t, map[string]any{})
	namespace := i.namespaceOf(t, nil)
	for _, pod := range []*corev1.Pod{
		zookeeperPod("kube-system", "cold"), webPod("kube-system", "cold"), webPod(namespace, "cold"), zookeeperPod(namespace, "cold"), zookeeperPod(i.namespace, "cold"),
	} {
		if err := plane.client.Create(t.Context(), pod, client.DryRunAll); err != nil {
			t.Errorf("%s in %s: %v", pod.Name, pod.Namespace, err)
		}
	}
	// The webhook's own pod was admitted too.
	pods(t, "the Deployment", i.namespace, 2)
	i.start(t)
	patched(t, namespace)
}

// A webhook that hangs is worse than one that is down.
func TestHangingWebhookFailsOpen(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	called := make(chan struct{}, 100)
	go func() {
		// Keeping a reference keeps the connections open.
		var hanging []net.Conn
		for {
			connection, err := listener.Accept()
			if err != nil {
				break
			}
			hanging = append(hanging, connection)
			called <- struct{}{}
		}
		for _, connection := range hanging {
			connection.Close()
		}
	}()
	namespace := newNamespace(t, inMesh, nil)
	configuration := webhook.MutatingConfiguration(webhook.Endpoint{URL: "https://" + listener.Addr().String()})
	configuration.Name += "-" + namespace
	only(configuration.Webhooks[0].NamespaceSelector, namespace)
	createForTest(t, configuration)
	eventually(t, "a call", func(ctx context.Context) error {
		if err := plane.client.Create(ctx, zookeeperPod(namespace, "zookeeper-0"), client.DryRunAll); err != nil {
			t.Fatalf("refused: %v", err)
		}
		if len(called) == 0 {
			return errors.New("the webhook was not called")
		}
		return nil
	})
	for len(called) > 0 {
		<-called
	}
	if err := plane.client.Create(t.Context(), webPod(namespace, "web"), client.DryRunAll); err != nil {
		t.Error(err)
	}
	if len(called) > 0 {
		t.Error("a pod that does not concern us waited for the server")
	}
}

func TestWrongCABundleIsRepaired(t *testing.T) {
	i := installChart(t, map[string]any{})
	i.start(t)
	namespace := i.namespaceOf(t, nil)
	foreign := httptest.NewTLSServer(http.NotFoundHandler())
	defer foreign.Close()
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
	if err := plane.client.Get(t.Context(), client.ObjectKeyFromObject(i.mutating(t)), configuration); err != nil {
		t.Fatal(err)
	}
	wrong := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: foreign.Certificate().Raw})
	configuration.Webhooks[0].ClientConfig.CABundle = wrong
	if err := plane.client.Update(t.Context(), configuration); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the bundle", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, client.ObjectKeyFromObject(configuration), configuration); err != nil {
			return err
		}
		if bytes.Equal(configuration.Webhooks[0].ClientConfig.CABundle, wrong) {
			return errors.New("it is still the wrong one")
		}
		return nil
	})
	patched(t, namespace)
}

// The webhook's namespace is deleted. It cannot write there any more, and keeps serving.
func TestWebhookSurvivesNamespaceDeletion(t *testing.T) {
	i := installChart(t, map[string]any{})
	s := i.start(t)
	namespace := i.namespaceOf(t, nil)
	own := &corev1.Namespace{ObjectMeta: named("", i.namespace)}
	if err := plane.client.Delete(t.Context(), own); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the end of the Secret", func(ctx context.Context) error {
		err := plane.client.Get(ctx, types.NamespacedName{Namespace: i.namespace, Name: "sluice-certificates"}, &corev1.Secret{})
		if !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %w", err)
		}
		return nil
	})
	patched(t, namespace)
	s.ready(t, http.StatusOK, "[+]certificate ok")
	// Other tests cover outages. Here, only check that the loss was logged.
	s.stop()
	if ended := s.wait(t); !strings.Contains(ended.stderr, "failed to reconcile certificates") {
		t.Errorf("the log says nothing: %s", ended.stderr)
	}
}
