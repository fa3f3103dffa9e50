package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/findings"
)

// upgrading runs the CLI against a cluster of its own.
type upgrading struct{ config string }

func newUpgrading(t *testing.T) upgrading {
	t.Helper()
	freshPlane(t)
	return upgrading{config: adminConfig(t)}
}

// output runs the CLI and returns its combined output.
func (u upgrading) output(t *testing.T, arguments ...string) (text string, code int) {
	t.Helper()
	lines, code := u.sluice(t, arguments...)
	return strings.Join(lines, "\n"), code
}

// sluice runs the CLI and returns its output lines and exit code.
func (u upgrading) sluice(t *testing.T, arguments ...string) (lines []string, code int) {
	t.Helper()
	var output, complained bytes.Buffer
	code = cli.Run(t.Context(), append(arguments, "--kubeconfig", u.config), strings.NewReader(""), &output, &complained)
	t.Logf("sluice %s: %d\n%s%s", strings.Join(arguments, " "), code, output.String(), complained.String())
	return strings.Split(output.String()+complained.String(), "\n"), code
}

// refused runs an install that must fail, and returns its output.
func (u upgrading) refused(t *testing.T, arguments ...string) string {
	t.Helper()
	before := server(t).ResourceVersion
	lines, code := u.sluice(t, append([]string{"install"}, arguments...)...)
	if output := strings.Join(lines, "\n"); code == 0 || strings.Contains(output, "applied ") || server(t).ResourceVersion != before {
		t.Errorf("install %q ended with %d", arguments, code)
	}
	return strings.Join(lines, "\n")
}

// install runs an install and returns its output up to the first applied object.
func (u upgrading) install(t *testing.T, arguments ...string) []string {
	t.Helper()
	lines, code := u.sluice(t, append([]string{"install"}, arguments...)...)
	first := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "applied ") })
	if code != 0 || first < 0 {
		t.Fatalf("install %q ended with %d", arguments, code)
	}
	return lines[:first]
}

// applyText applies rendered manifests as kubectl apply does.
func applyText(t *testing.T, text string) {
	t.Helper()
	for document := range strings.SplitSeq(strings.TrimPrefix(text, "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			t.Fatal(err)
		}
		if err := plane.client.Create(t.Context(), object, client.FieldOwner("kubectl-client-side-apply")); err != nil {
			t.Fatal(err)
		}
	}
}

func get[T client.Object](t *testing.T, into T, namespace, name string) T {
	t.Helper()
	if err := plane.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, into); err != nil {
		t.Fatal(err)
	}
	return into
}

func settingsOf(t *testing.T) *corev1.ConfigMap {
	t.Helper()
	return get(t, &corev1.ConfigMap{}, "sluice-system", "sluice")
}

func server(t *testing.T) *appsv1.Deployment {
	t.Helper()
	return get(t, &appsv1.Deployment{}, "sluice-system", "sluice")
}

func TestUpgradeKeepsValues(t *testing.T) {
	person := newUpgrading(t)
	if output := person.install(t, "--set", "settings.mode=shadow", "--set", "image.repository=mirror/sluice", "--set", "image.tag=v1", "--set", "replicas=3"); len(output) > 0 {
		t.Errorf("the first time nothing changes: %q", output)
	}
	for _, test := range []struct{ arguments, output []string }{
		{nil, nil},
		{[]string{"--set", "settings.mode=enforce"}, []string{"settings.mode: shadow -> enforce"}},
		{[]string{"--set", "settings.mode=enforce"}, nil},
		{[]string{"--set", "settings.actions.namespaces.kafka-test.rules.mesh=deny"}, []string{"settings.actions.namespaces.kafka-test.rules.mesh: none -> deny"}},
	} {
		if output := person.install(t, test.arguments...); !slices.Equal(output, test.output) {
			t.Errorf("%q said %q", test.arguments, output)
		}
	}
	if d := server(t); *d.Spec.Replicas != 3 || d.Spec.Template.Spec.Containers[0].Image != "mirror/sluice:v1" {
		t.Errorf("%d of %s", *d.Spec.Replicas, d.Spec.Template.Spec.Containers[0].Image)
	}

	// Manual edits of the settings are kept, and other edits are reverted.
	settings := settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: enforce", "mode: shadow", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: 5}}
	if err := plane.client.SubResource("scale").Update(t.Context(), server(t), client.WithSubResourceBody(scale), client.FieldOwner("kubectl")); err != nil {
		t.Fatal(err)
	}
	want := []string{"replicas: 5 -> 3", "reverted deployment sluice in sluice-system: .spec.replicas (kubectl)"}
	if output := person.install(t); !slices.Equal(output, want) {
		t.Errorf("output: %q", output)
	}
	if text := settingsOf(t).Data["settings.yaml"]; !strings.Contains(text, "mode: shadow") || !strings.Contains(text, "mesh: deny") {
		t.Errorf("the settings are\n%s", text)
	}

	// Invalid settings are replaced.
	settings = settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: shadow", "mode: enforced", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	if output := strings.Join(person.install(t), "\n"); !strings.Contains(output, "settings.mode: enforced -> shadow") {
		t.Errorf("output: %s", output)
	}

	// A values file replaces all stored values.
	values := t.TempDir() + "/values.yaml"
	if err := os.WriteFile(values, []byte("replicas: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	person.install(t, "-f", values)
	if d := server(t); *d.Spec.Replicas != 1 || strings.Contains(d.Spec.Template.Spec.Containers[0].Image, "mirror") {
		t.Errorf("%d of %s", *d.Spec.Replicas, d.Spec.Template.Spec.Containers[0].Image)
	}
	if _, code := person.sluice(t, "uninstall"); code != 0 {
		t.Errorf("uninstall ended with %d", code)
	}
	nothingLeft(t)
}

// Installations from an earlier version, or applied with kubectl, have no stored values.
func TestUpgradeRecoversValuesFromLiveObjects(t *testing.T) {
	person := newUpgrading(t)
	installKind(t, meshKind("EnvoyFilter"))
	for _, namespace := range []string{"payments", "orders"} {
		if err := plane.client.Create(t.Context(), &corev1.Namespace{ObjectMeta: named("", namespace)}); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(root + "/charts/testdata/released/identity.objects.yaml")
	if err != nil {
		t.Fatal(err)
	}
	applyText(t, string(text))
	settings := settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: shadow", "mode: enforced", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	if output := person.refused(t, "--set", "image.tag=v2"); !strings.Contains(output, "correct them with --set") {
		t.Error("it does not say what to do")
	}
	output := person.install(t, "--set", "settings.mode=enforce", "--set", "image.tag=v2")
	if want := []string{
		"version: 0.1.0 -> v" + findings.Version,
		"image.tag: v1 -> v2", "settings.actions.denyUpTo: none -> 0.0", // the release has a deny for a group
		"settings.mode: enforced -> enforce", "reverted configmap sluice in sluice-system: .data.settings.yaml (kubectl-edit)",
	}; !slices.Equal(output, want) {
		t.Errorf("output: %q", output)
	}
	if output := person.install(t); len(output) > 0 {
		t.Errorf("the second time it said %q", output)
	}
	if d := server(t); *d.Spec.Replicas != 3 || !slices.Contains(d.Spec.Template.Spec.Containers[0].Args, "--identity-namespace=payments") {
		t.Errorf("%d with %q", *d.Spec.Replicas, d.Spec.Template.Spec.Containers[0].Args)
	}
}

// An upgrade that cannot complete changes nothing, and reports all obstacles at once.
func TestUpgradeFailsBeforeItsFirstWrite(t *testing.T) {
	person := newUpgrading(t)
	installKind(t, meshKind("EnvoyFilter"))
	for _, namespace := range []string{"payments", "orders"} {
		if err := plane.client.Create(t.Context(), &corev1.Namespace{ObjectMeta: named("", namespace)}); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the service account", func(ctx context.Context) error {
			return plane.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "default"}, &corev1.ServiceAccount{})
		})
	}
	person.install(t, "--set", "settings.identity.ports=[9092, 9093]", "--set", "identity.namespaces=[payments, orders]")
	broker := webPod("payments", "kafka-0")
	broker.Labels = map[string]string{identity.Label(9092): identity.LabelValue}
	if err := plane.client.Create(t.Context(), broker); err != nil {
		t.Fatal(err)
	}

	output := person.refused(t, "--set", "settings.identity.ports=[]", "--set", "identity.namespaces=[orders]", "--set", "settings.mesh.rootNamespace=nowhere")
	for _, want := range []string{
		"settings.identity.ports: 9092 is still needed by 1 running pod (pod kafka-0 in payments)", "identity.namespaces: payments is still needed",
		"role sluice-mesh in nowhere, rolebinding sluice-mesh in nowhere: the namespace does not exist",
	} {
		if !strings.Contains(output, want) {
			t.Errorf("it does not say %q", want)
		}
	}
	if strings.Contains(output, "9093 is still needed") {
		t.Error("port 9093 is unused, but was reported")
	}
	if output := person.refused(t, "--set", "certificates.provider=cert-manager"); !strings.Contains(output, "the cluster does not serve kind Certificate in cert-manager.io/v1") {
		t.Error("it does not say what is missing")
	}
	if output := person.refused(t, "--set", "fullnameOverride=gate"); !strings.Contains(output, "sluice uninstall --name sluice") {
		t.Error("it does not say what to do")
	}
	if output := person.refused(t, "--set", "priorityClassName=Not A Name"); !strings.Contains(output, "deployment sluice in sluice-system") {
		t.Error("it does not say which object is wrong")
	}

	// A deleted namespace or a missing optional CRD does not stop the upgrade.
	if err := plane.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: named("", "orders")}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the end of the namespace", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, client.ObjectKey{Name: "orders"}, &corev1.Namespace{}); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %w", err)
		}
		return nil
	})
	if output, want := person.install(t, "--set", "settings.identity.ports=[9092]", "--set", "metrics.serviceMonitor.enabled=true"), []string{
		"metrics.serviceMonitor.enabled: false -> true",
		"settings.identity.ports: [9092,9093] -> [9092]",
		"skipped role sluice-identity in orders, rolebinding sluice-identity in orders: the namespace does not exist",
		"skipped servicemonitor sluice in sluice-system: the cluster does not serve kind ServiceMonitor in monitoring.coreos.com/v1",
	}; !slices.Equal(output, want) {
		t.Errorf("output: %q", output)
	}
	if output := person.install(t, "--set", "identity.namespaces=[payments]"); !slices.Contains(output, "identity.namespaces: [\"payments\",\"orders\"] -> [\"payments\"]") {
		t.Errorf("output: %q", output)
	}
}

// Objects applied with kubectl are adopted, so that a later upgrade can remove them.
func TestUpgradeAdoptsKubectlObjects(t *testing.T) {
	person := newUpgrading(t)
	lines, code := person.sluice(t, "install", "--dry-run", "--set", "policies.configMap=rules", "--set", "podLabels.a=b", "--set", "guard.action=Deny")
	if code != 0 {
		t.Fatal(code)
	}
	applyText(t, strings.Join(lines, "\n"))
	if output, want := person.install(t, "--set", "policies.configMap=", "--set", "podLabels=null", "--set", "replicas=3"), []string{
		"podLabels.a: b -> none", "policies.configMap: rules -> none", "replicas: 2 -> 3",
	}; !slices.Equal(output, want) {
		t.Errorf("output: %q", output)
	}
	d := server(t)
	if pod := d.Spec.Template; len(pod.Spec.Volumes) != 1 || pod.Labels["a"] != "" || *d.Spec.Replicas != 3 {
		t.Errorf("%d, %v, %v", *d.Spec.Replicas, pod.Spec.Volumes, pod.Labels)
	}
	if output := person.install(t); len(output) > 0 {
		t.Errorf("the second time it said %q", output)
	}
}
