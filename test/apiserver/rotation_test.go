package apiserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/identity/keeper"
)

// identitySecret is the identity Secret of a namespace.
type identitySecret struct{ namespace string }

func (s identitySecret) read(t *testing.T) *corev1.Secret {
	t.Helper()
	return get(t, &corev1.Secret{}, s.namespace, identity.SecretName)
}

func (s identitySecret) current(t *testing.T) string {
	t.Helper()
	return string(s.read(t).Data[identity.SecretCurrent])
}

func (s identitySecret) patch(t *testing.T, change string) {
	t.Helper()
	if err := patch(t.Context(), s.read(t), change); err != nil {
		t.Fatal(err)
	}
}

func (s identitySecret) requestRotation(t *testing.T) {
	t.Helper()
	s.patch(t, `{"metadata":{"annotations":{"`+keeper.RotateAnnotation+`":"true"}}}`)
}

func (s identitySecret) rotateByHand(t *testing.T) {
	t.Helper()
	s.patch(t, fmt.Sprintf(`{"stringData":{"current":%q,"previous":%q}}`, identity.NewSecret(), s.current(t)))
}

// restartProxy replaces the pod kafka-0. There is no kubelet, so it writes the status too.
func (s identitySecret) restartProxy(t *testing.T) {
	t.Helper()
	pod := webPod(s.namespace, "kafka-0")
	key := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: identity.SecretName}, Key: identity.SecretCurrent}
	proxy := &pod.Spec.Containers[0]
	proxy.Env = []corev1.EnvVar{{Name: identity.SecretVariable, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: key}}}
	if err := errors.Join(client.IgnoreNotFound(plane.client.Delete(t.Context(), pod)), plane.client.Create(t.Context(), pod)); err != nil {
		t.Fatal(err)
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: proxy.Name, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}},
	}}
	if err := plane.client.Status().Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
}

func (s identitySecret) waitForEvent(t *testing.T, reason, text string) {
	t.Helper()
	eventually(t, "Event "+reason, func(ctx context.Context) error {
		var events corev1.EventList
		if err := plane.client.List(ctx, &events, client.InNamespace(s.namespace)); err != nil {
			return err
		}
		if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return e.Reason == reason && strings.Contains(e.Message, text) }) {
			return fmt.Errorf("none contains %q: %v", text, events.Items)
		}
		return nil
	})
}

// newIdentitySecret creates a namespace with the Secret and a proxy that holds its value.
func newIdentitySecret(t *testing.T) identitySecret {
	t.Helper()
	s := identitySecret{newNamespace(t, nil, nil)}
	applyText(t, sluice(t, "", "identity", "secret", "--namespace", s.namespace))
	s.restartProxy(t)
	return s
}

func TestASecondRotationWaitsUntilTheProxiesRestart(t *testing.T) {
	requested, byHand, untracked, corrupted := newIdentitySecret(t), newIdentitySecret(t), newIdentitySecret(t), newIdentitySecret(t)
	requested.requestRotation(t)
	byHand.rotateByHand(t)
	corrupted.rotateByHand(t)
	untracked.rotateByHand(t)
	untracked.patch(t, `{"metadata":{"managedFields":[{}]}}`)
	// The webhook has read all the others by the time it rotates the last.
	all := []identitySecret{corrupted, byHand, untracked, requested}
	var namespaces []any
	for _, s := range all {
		namespaces = append(namespaces, s.namespace)
	}
	installChart(t, map[string]any{"identity": map[string]any{"namespaces": namespaces}}).start(t)
	requested.waitForEvent(t, "Rotated", "Restart the brokers")

	values := map[identitySecret]string{}
	for _, s := range all {
		values[s] = s.current(t)
		s.requestRotation(t)
	}
	corrupted.patch(t, `{"stringData":{"current":"invalid"}}`)
	for _, s := range all {
		s.waitForEvent(t, "RotationWaiting", "kafka-0")
	}
	for _, s := range all {
		if s.current(t) != values[s] {
			t.Fatalf("%s: the value changed while a proxy held the previous one", s.namespace)
		}
	}
	for _, s := range all[1:] {
		s.restartProxy(t)
	}
	for _, s := range all[1:] {
		eventually(t, "the rotation in "+s.namespace, func(context.Context) error {
			if secret := s.read(t); string(secret.Data[identity.SecretPrevious]) != values[s] || secret.Annotations[keeper.RotateAnnotation] != "" {
				return errors.New("it has not happened")
			}
			return nil
		})
	}
}

func TestARotationWaitsIfPodsCannotBeListed(t *testing.T) {
	s := newIdentitySecret(t)
	s.rotateByHand(t)
	s.requestRotation(t)
	before := s.current(t)
	i := installChart(t, map[string]any{"identity": map[string]any{"namespaces": []any{s.namespace}}})
	role := get(t, &rbacv1.ClusterRole{}, "", i.namespace)
	role.Rules = slices.DeleteFunc(role.Rules, func(rule rbacv1.PolicyRule) bool { return slices.Contains(rule.Resources, "pods") })
	if err := plane.client.Update(t.Context(), role); err != nil {
		t.Fatal(err)
	}
	i.start(t)
	s.waitForEvent(t, "RotationWaiting", "cannot list the pods")
	if s.current(t) != before {
		t.Error("the Secret was rotated")
	}
}

func TestTheRotateCommandWarnsUntilTheProxiesRestart(t *testing.T) {
	s, config := newIdentitySecret(t), adminConfig(t)
	rotate := func(value string) (manifest, warning string) {
		var stdout, stderr strings.Builder
		arguments := []string{"identity", "secret", "--rotate", "--namespace", s.namespace, "--kubeconfig", config}
		if code := cli.Run(t.Context(), arguments, strings.NewReader(value), &stdout, &stderr); code != 0 || strings.Contains(stderr.String(), value) {
			t.Fatalf("exit code %d: %s", code, &stderr)
		}
		return stdout.String(), stderr.String()
	}
	if _, warning := rotate(identity.NewSecret()); !strings.Contains(warning, "is not the current value") {
		t.Errorf("with the wrong input: %q", warning)
	}
	for range 2 {
		manifest, warning := rotate(s.current(t))
		if warning != "" {
			t.Errorf("a safe rotation: %s", warning)
		}
		// Server-side apply records stringData, not data, in managedFields.
		applied := client.RawPatch(types.ApplyPatchType, []byte(manifest))
		if err := plane.client.Patch(t.Context(), s.read(t), applied, client.FieldOwner("kubectl")); err != nil {
			t.Fatal(err)
		}
		if _, warning := rotate(s.current(t)); !strings.Contains(warning, "kafka-0; restart") {
			t.Errorf("before the restart: %q", warning)
		}
		// A pod created in the same second as the rotation is still unknown.
		eventually(t, "no warning after a restart", func(context.Context) error {
			s.restartProxy(t)
			if _, warning := rotate(s.current(t)); warning != "" {
				return errors.New(warning)
			}
			return nil
		})
	}
}
