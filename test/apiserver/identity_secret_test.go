package apiserver

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/identity/keeper"
)

// Two replicas with the chart's RBAC maintain one Secret, and rotate it only on request.
func TestIdentitySecretIsRotatedOnRequest(t *testing.T) {
	namespace := newNamespace(t, nil, nil)
	i := installChart(t, map[string]any{"identity": map[string]any{"namespaces": []any{namespace}}})
	i.start(t)
	i.start(t)
	secret := &corev1.Secret{ObjectMeta: named(namespace, identity.SecretName)}
	read := func(want func() bool) func(context.Context) error {
		return func(ctx context.Context) error {
			if err := plane.client.Get(ctx, client.ObjectKeyFromObject(secret), secret); err != nil {
				return err
			}
			if !want() {
				return errors.New("it is not yet as it should be")
			}
			return nil
		}
	}
	value := func(key string) string { return string(secret.Data[key]) }
	eventually(t, "the Secret", read(func() bool { return true }))
	first := value(identity.SecretCurrent)
	if !identity.ValidSecret(first) || len(secret.Data) != 1 || len(secret.OwnerReferences) > 0 {
		t.Fatalf("it has %d keys and owners %v", len(secret.Data), secret.OwnerReferences)
	}

	if err := patch(t.Context(), secret, `{"metadata":{"annotations":{"`+keeper.RotateAnnotation+`":"true"}}}`); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the next value", read(func() bool { return value(identity.SecretCurrent) != first }))
	second := value(identity.SecretCurrent)
	_, asked := secret.Annotations[keeper.RotateAnnotation]
	if !identity.ValidSecret(second) || value(identity.SecretPrevious) != first || asked {
		t.Errorf("the previous value is kept: %t, the request is still there: %t", value(identity.SecretPrevious) == first, asked)
	}

	// The webhook cannot read other Secrets in the namespace.
	other := &corev1.Secret{ObjectMeta: named(namespace, "other")}
	if err := plane.client.Create(t.Context(), other); err != nil {
		t.Fatal(err)
	}
	as := rest.CopyConfig(plane.config)
	as.Impersonate.UserName = "system:serviceaccount:" + i.namespace + ":" + i.namespace
	server, err := client.New(as, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); err != nil {
		t.Errorf("reading the Secret as the server: %v", err)
	}
	if err := server.Get(t.Context(), client.ObjectKeyFromObject(other), other); !apierrors.IsForbidden(err) {
		t.Errorf("reading another Secret: %v", err)
	}
}

// Running sidecars have the value in their environment. Without it, brokers would reject all
// connections until restarted.
func TestIdentitySecretIsRestored(t *testing.T) {
	namespace := newNamespace(t, nil, nil)
	i := installChart(t, map[string]any{"identity": map[string]any{"namespaces": []any{namespace}}})
	i.start(t)
	secret := &corev1.Secret{ObjectMeta: named(namespace, identity.SecretName)}
	key := client.ObjectKeyFromObject(secret)
	eventually(t, "the Secret", func(ctx context.Context) error { return plane.client.Get(ctx, key, secret) })
	if err := patch(t.Context(), secret, `{"metadata":{"annotations":{"`+keeper.RotateAnnotation+`":"true"}}}`); err != nil {
		t.Fatal(err)
	}
	eventually(t, "two values", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, key, secret); err != nil || len(secret.Data) == 2 {
			return err
		}
		return errors.New("it has one")
	})
	if err := plane.client.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	again := &corev1.Secret{}
	eventually(t, "the Secret again", func(ctx context.Context) error { return plane.client.Get(ctx, key, again) })
	if !maps.EqualFunc(again.Data, secret.Data, bytes.Equal) {
		t.Error("it came back with other values")
	}

	if err := patch(t.Context(), again, `{"data":{"current":"bm9uZQ==","previous":null},"metadata":{"annotations":{"`+keeper.RotateAnnotation+`":""}}}`); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a value that brokers take", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, key, again); err != nil || identity.ValidSecret(string(again.Data[identity.SecretCurrent])) {
			return err
		}
		return errors.New("it has none")
	})
	if !bytes.Equal(again.Data[identity.SecretPrevious], secret.Data[identity.SecretCurrent]) {
		t.Error("the last value that they took is not the previous one")
	}
}
