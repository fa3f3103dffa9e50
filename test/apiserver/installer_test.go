package apiserver

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/certs"
	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/webhook"
)

// installing runs the installer for one test's installation.
type installing struct {
	namespace string
	installer *install.Installer
	// output is the output of the last command.
	output []string
}

func newInstalling(t *testing.T) *installing {
	t.Helper()
	rendered, err := charts.Kinds()
	if err != nil {
		t.Fatal(err)
	}
	var kinds []schema.GroupVersionKind
	for _, kind := range rendered {
		kinds = append(kinds, schema.FromAPIVersionAndKind(kind.APIVersion, kind.Name))
	}
	i := &installing{namespace: newNamespace(t, nil, nil)}
	i.installer, err = install.New(t.Context(), webhook.Cluster{Kubeconfig: adminConfig(t)}, kinds, func(what string) error {
		i.output = append(i.output, what)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := i.installer.Remove(context.Background(), i.namespace); err != nil {
			t.Error(err)
		}
	})
	return i
}

// install installs with these values, and returns the applied objects.
func (i *installing) install(t *testing.T, written string) (text []byte) {
	t.Helper()
	values := map[string]any{}
	if err := yaml.Unmarshal([]byte(written), &values); err != nil {
		t.Fatal(err)
	}
	for path, value := range map[string]any{
		"fullnameOverride": i.namespace, "webhooks.mutatingName": "aa-" + i.namespace, "webhooks.validatingName": i.namespace,
		"webhooks.namespaceRequirements": []any{map[string]any{"key": stage, "operator": "In", "values": []any{i.namespace}}},
	} {
		if err := charts.Set(values, path, value); err != nil {
			t.Fatal(err)
		}
	}
	text, err := charts.Render(charts.Release{Name: "sluice", Namespace: i.namespace, Service: "sluice"}, values)
	if err != nil {
		t.Fatal(err)
	}
	i.output = nil
	if err := i.installer.Apply(t.Context(), text); err != nil {
		t.Fatal(err)
	}
	return text
}

func TestInstallAndVerify(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{}")
	text := person.install(t, "{}") // the second time is an upgrade
	if want := strings.Count(string(text), "\nkind: "); len(person.output) != want || !slices.Contains(person.output, "applied deployment "+person.namespace+" in "+person.namespace) {
		t.Errorf("%d of %d: %q", len(person.output), want, person.output)
	}
	cluster := webhook.Cluster{Kubeconfig: adminConfig(t)}
	if _, err := install.Verify(t.Context(), cluster, "default", 0); err == nil || !strings.Contains(err.Error(), "the webhook did not receive the test ZooKeeper pod") {
		t.Errorf("verify without a webhook: %v", err)
	}

	i := installChart(t, map[string]any{})
	i.start(t)
	verified, err := install.Verify(t.Context(), cluster, i.namespaceOf(t, nil), waitTimeout)
	if err != nil || !strings.Contains(verified.Summary, "quorum-listen/") {
		t.Errorf("%+v, %v", verified, err)
	}
}

// A leftover guard in Deny mode would reject every Kafka pod.
func TestUpgradePrunesObjects(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{guard: {action: Deny}}")
	labels := map[string]string{"app.kubernetes.io/name": "sluice", "app.kubernetes.io/instance": person.namespace, "app.kubernetes.io/managed-by": "sluice"}
	kept := &corev1.ConfigMap{ObjectMeta: named(person.namespace, "kept")}
	kept.Labels, kept.Annotations = labels, map[string]string{"helm.sh/resource-policy": "keep"}
	secret := &corev1.Secret{ObjectMeta: named(person.namespace, "secret")}
	secret.Labels = labels
	others := &corev1.ConfigMap{ObjectMeta: named(person.namespace, "others")}
	others.Labels = map[string]string{"app.kubernetes.io/name": "sluice", "app.kubernetes.io/instance": person.namespace, "app.kubernetes.io/managed-by": "Helm"}
	stay := []client.Object{kept, secret, others}
	for _, object := range stay {
		if err := plane.client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}

	person.install(t, "{settings: {mode: shadow}}")
	guard := "validatingadmissionpolicy " + person.namespace + "-guard"
	if removed := slices.DeleteFunc(person.output, func(what string) bool { return !strings.HasPrefix(what, "removed ") }); !slices.Equal(removed, []string{
		"removed " + strings.Replace(guard, "policy ", "policybinding ", 1), "removed " + guard,
	}) {
		t.Errorf("removed were %q", removed)
	}

	// Uninstalling needs no values.
	if err := person.installer.Remove(t.Context(), person.namespace); err != nil {
		t.Fatal(err)
	}
	for _, object := range stay {
		if err := plane.client.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
			t.Error(err)
		}
	}
	left := slices.DeleteFunc(remaining(t), func(object string) bool { return !strings.Contains(object, person.namespace) })
	if len(left) > 0 {
		t.Errorf("left are %q", left)
	}
}

// A removed webhook must go, although the replicas own its caBundle.
func TestUpgradePrunesWebhooks(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{}")
	servers, err := certs.New(plane.config, certs.Options{
		Secret: types.NamespacedName{Namespace: person.namespace, Name: "sluice-certificates"}, Names: []string{"sluice"},
		MutatingConfiguration: "aa-" + person.namespace, ValidatingConfiguration: person.namespace, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = servers.Start(t.Context()) }() // stops when the test ends
	validating := &admissionregistrationv1.ValidatingWebhookConfiguration{ObjectMeta: named("", person.namespace)}
	published := func(ctx context.Context) error {
		if err := plane.client.Get(ctx, client.ObjectKeyFromObject(validating), validating); err != nil {
			return err
		}
		for i := range validating.Webhooks {
			if len(validating.Webhooks[i].ClientConfig.CABundle) == 0 {
				return errors.New("there is no caBundle")
			}
		}
		return nil
	}
	eventually(t, "the caBundle", published)
	before := len(validating.Webhooks)
	person.install(t, "{webhooks: {templates: false}}")
	if err := published(t.Context()); err != nil || len(validating.Webhooks) != 2 || before < 2 {
		t.Errorf("of %d webhooks %d are left: %v", before, len(validating.Webhooks), err)
	}
	person.install(t, "{}")
	eventually(t, "the caBundle of all", published)
	if len(validating.Webhooks) != before {
		t.Errorf("%d webhooks came back", len(validating.Webhooks))
	}
}
