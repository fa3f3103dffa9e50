package apiserver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/surroundings"
)

// The chart's admission policies protect the objects that brokers depend on, without the webhook
// and even during an uninstall.
func TestLabelsFiltersAndSecretsStayWhileBrokersRelyOnThem(t *testing.T) {
	installKind(t, meshKind("EnvoyFilter"))
	i := installChart(t, map[string]any{"settings": map[string]any{"identity": map[string]any{"ports": []any{float64(9092)}}}})
	filter := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "networking.istio.io/v1alpha3", "kind": "EnvoyFilter"}}
	filter.SetNamespace(meshNamespace)
	filter.SetName(identity.FilterName(9092))
	eventually(t, "the policy for filters", func(ctx context.Context) error {
		return deniedWith(plane.client.Delete(ctx, filter.DeepCopy(), client.DryRunAll), "makes brokers with its label reject all clients")
	})

	namespace := i.namespaceOf(t, nil)
	broker := webPod(namespace, "broker")
	broker.Labels = map[string]string{identity.Label(9092): identity.LabelValue, "app": "kafka"}
	other := webPod(namespace, "other")
	other.Labels = map[string]string{"app": "web"}
	for _, pod := range []*corev1.Pod{broker, other} {
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	const keeps = "cannot be changed on a running pod"
	eventually(t, "the policy for labels", func(ctx context.Context) error {
		return deniedWith(patch(ctx, broker, `{"metadata":{"labels":{"sluice.dev/identity-9092":null}}}`), keeps)
	})
	for _, test := range []struct {
		name, patch, denied string
		object              client.Object
	}{
		{"another value", `{"metadata":{"labels":{"sluice.dev/identity-9092":"no"}}}`, keeps, broker},
		{"all labels", `{"metadata":{"labels":null}}`, keeps, broker},
		{"another label", `{"metadata":{"labels":{"app":null,"team":"events"}}}`, "", broker},
		{"a label of a pod that has none of ours", `{"metadata":{"labels":{"app":null}}}`, "", other},
		{"the filter's ports", `{"spec":{"configPatches":[]}}`, "This EnvoyFilter cannot be edited", filter},
		{"the filter's labels", `{"metadata":{"labels":{"team":"mesh"}}}`, "", filter},
	} {
		if err := deniedWith(patch(t.Context(), test.object, test.patch), test.denied); err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
	}

	secret := &corev1.Secret{ObjectMeta: named(namespace, identity.SecretName)}
	another := &corev1.Secret{ObjectMeta: named(namespace, "another")}
	for _, made := range []*corev1.Secret{secret, another} {
		if err := plane.client.Create(t.Context(), made); err != nil {
			t.Fatal(err)
		}
	}
	const believes = "use this Secret to authenticate their sidecars"
	eventually(t, "the policy for Secrets", func(ctx context.Context) error {
		return deniedWith(plane.client.Delete(ctx, secret, client.DryRunAll), believes)
	})
	if err := plane.client.Delete(t.Context(), another); err != nil {
		t.Errorf("another Secret: %v", err)
	}
	if err := deniedWith(plane.client.DeleteAllOf(t.Context(), &corev1.Secret{}, client.InNamespace(namespace)), believes); err != nil {
		t.Errorf("all Secrets at once: %v", err)
	}
	t.Run("but for a namespace that goes", func(t *testing.T) {
		going := i.namespaceOf(t, nil)
		inside := []client.Object{&corev1.Secret{ObjectMeta: named(going, identity.SecretName)}, filter.DeepCopy()}
		inside[1].SetNamespace(going)
		inside[1].SetResourceVersion("")
		for _, object := range inside {
			if err := plane.client.Create(t.Context(), object); err != nil {
				t.Fatal(err)
			}
		}
		if err := plane.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: named("", going)}); err != nil {
			t.Fatal(err)
		}
		for _, object := range inside {
			eventually(t, "the end of "+object.GetName(), func(ctx context.Context) error { return plane.client.Delete(ctx, object) })
		}
	})
	if err := patch(t.Context(), secret, `{"metadata":{"annotations":{"sluice.dev/unused":"true"}}}`); err != nil {
		t.Fatal(err)
	}
	if err := plane.client.Delete(t.Context(), secret); err != nil {
		t.Errorf("an unused Secret: %v", err)
	}

	// kubectl delete on the output of sluice install --dry-run deletes the filters first.
	for _, name := range []string{identity.FilterName(9092), identity.HBONEFilterName(9092)} {
		filter.SetName(name)
		if err := deniedWith(plane.client.Delete(t.Context(), filter.DeepCopy()), "makes brokers with its label reject all clients"); err != nil {
			t.Error(err)
		}
		if err := patch(t.Context(), filter.DeepCopy(), `{"metadata":{"annotations":{"sluice.dev/unused":"true"}}}`); err != nil {
			t.Fatal(err)
		}
		if err := plane.client.Delete(t.Context(), filter.DeepCopy()); err != nil {
			t.Errorf("an unused filter: %v", err)
		}
	}
	if err := plane.client.Delete(t.Context(), broker, client.GracePeriodSeconds(0)); err != nil {
		t.Errorf("a pod that goes: %v", err)
	}
}

// haveFilters creates the EnvoyFilters for some ports. The CRD must be installed.
func haveFilters(t *testing.T, ports []int) {
	t.Helper()
	for _, port := range ports {
		text, err := identity.Filter(port, meshNamespace)
		if err != nil {
			t.Fatal(err)
		}
		filter := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &filter.Object); err != nil {
			t.Fatal(err)
		}
		if err := plane.client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(filter), client.FieldOwner("mesh")); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the filter", func(ctx context.Context) error {
			if _, known := plane.state.Object(ctx, surroundings.EnvoyFilter, meshNamespace, identity.FilterName(port)); known != surroundings.Found {
				return fmt.Errorf("knowledge %d", known)
			}
			return nil
		})
	}
}

// installKind installs a CRD for the duration of the test.
func installKind(t *testing.T, kind *apiextensionsv1.CustomResourceDefinition) {
	t.Helper()
	installed, err := envtest.InstallCRDs(plane.config, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{kind}, MaxTime: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := envtest.UninstallCRDs(plane.config, envtest.CRDInstallOptions{CRDs: installed}); err != nil {
			t.Error(err)
		}
		// Wait for the deletion, because the next test may install the CRD again.
		left := &unstructured.Unstructured{}
		left.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
		err := wait.PollUntilContextTimeout(context.Background(), 50*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
			err := plane.client.Get(ctx, client.ObjectKeyFromObject(kind), left)
			return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
		})
		if err != nil {
			t.Error(err)
		}
	})
}

func patch(ctx context.Context, object client.Object, text string) error {
	return plane.client.Patch(ctx, object.DeepCopyObject().(client.Object), client.RawPatch("application/merge-patch+json", []byte(text)))
}

// deniedWith returns an error unless err is a policy denial with that message. An empty message
// expects no error.
func deniedWith(err error, message string) error {
	switch {
	case message == "":
		return err
	case err == nil:
		return errors.New("it was let through")
	case !strings.Contains(err.Error(), message):
		return fmt.Errorf("it was denied for another reason: %w", err)
	}
	return nil
}
