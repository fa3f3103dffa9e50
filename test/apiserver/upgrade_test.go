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
)

// upgrading is a person with the program and a cluster of their own.
type upgrading struct{ config string }

func newUpgrading(t *testing.T) upgrading {
	t.Helper()
	freshPlane(t)
	return upgrading{config: adminConfig(t)}
}

// said runs the program, and returns all that it says.
func (u upgrading) said(t *testing.T, arguments ...string) (text string, code int) {
	t.Helper()
	lines, code := u.sluice(t, arguments...)
	return strings.Join(lines, "\n"), code
}

// sluice runs the program, and returns its lines and its exit code.
func (u upgrading) sluice(t *testing.T, arguments ...string) (lines []string, code int) {
	t.Helper()
	var said, complained bytes.Buffer
	code = cli.Run(t.Context(), append(arguments, "--kubeconfig", u.config), strings.NewReader(""), &said, &complained)
	t.Logf("sluice %s: %d\n%s%s", strings.Join(arguments, " "), code, said.String(), complained.String())
	return strings.Split(said.String()+complained.String(), "\n"), code
}

// refused installs what is not to be, and returns what was said.
func (u upgrading) refused(t *testing.T, arguments ...string) string {
	t.Helper()
	before := server(t).ResourceVersion
	lines, code := u.sluice(t, append([]string{"install"}, arguments...)...)
	if said := strings.Join(lines, "\n"); code == 0 || strings.Contains(said, "applied ") || server(t).ResourceVersion != before {
		t.Errorf("install %q ended with %d", arguments, code)
	}
	return strings.Join(lines, "\n")
}

// install installs, and returns what was said before the first object was applied.
func (u upgrading) install(t *testing.T, arguments ...string) []string {
	t.Helper()
	lines, code := u.sluice(t, append([]string{"install"}, arguments...)...)
	first := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "applied ") })
	if code != 0 || first < 0 {
		t.Fatalf("install %q ended with %d", arguments, code)
	}
	return lines[:first]
}

// applyText applies what was printed, as kubectl apply does.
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

func TestAnUpgradeForgetsNothing(t *testing.T) {
	person := newUpgrading(t)
	if said := person.install(t, "--set", "settings.mode=shadow", "--set", "image.repository=mirror/sluice", "--set", "image.tag=v1", "--set", "replicas=3"); len(said) > 0 {
		t.Errorf("the first time nothing changes: %q", said)
	}
	for _, test := range []struct{ arguments, said []string }{
		{nil, nil},
		{[]string{"--set", "settings.mode=enforce"}, []string{"settings.mode: shadow -> enforce"}},
		{[]string{"--set", "settings.mode=enforce"}, nil},
		{[]string{"--set", "settings.actions.namespaces.kafka-test.rules.mesh=deny"}, []string{"settings.actions.namespaces.kafka-test.rules.mesh: none -> deny"}},
	} {
		if said := person.install(t, test.arguments...); !slices.Equal(said, test.said) {
			t.Errorf("%q said %q", test.arguments, said)
		}
	}
	if d := server(t); *d.Spec.Replicas != 3 || d.Spec.Template.Spec.Containers[0].Image != "mirror/sluice:v1" {
		t.Errorf("%d of %s", *d.Spec.Replicas, d.Spec.Template.Spec.Containers[0].Image)
	}

	// People change what is there. The settings are theirs, and the rest is as it was installed.
	settings := settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: enforce", "mode: shadow", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: 5}}
	if err := plane.client.SubResource("scale").Update(t.Context(), server(t), client.WithSubResourceBody(scale), client.FieldOwner("kubectl")); err != nil {
		t.Fatal(err)
	}
	want := []string{"replicas: 5 -> 3", "set back deployment sluice in sluice-system: .spec.replicas (kubectl)"}
	if said := person.install(t); !slices.Equal(said, want) {
		t.Errorf("said %q", said)
	}
	if text := settingsOf(t).Data["settings.yaml"]; !strings.Contains(text, "mode: shadow") || !strings.Contains(text, "mesh: deny") {
		t.Errorf("the settings are\n%s", text)
	}

	// What no server could read is mended.
	settings = settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: shadow", "mode: enforced", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	if said := strings.Join(person.install(t), "\n"); !strings.Contains(said, "settings.mode: enforced -> shadow") {
		t.Errorf("said %s", said)
	}

	// A file replaces the whole.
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

// What an earlier program installed has no stored values, and neither has what it printed and
// kubectl applied.
func TestAnUpgradeForgetsNothingOfWhatHasStoredNoValues(t *testing.T) {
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
	if said := person.refused(t, "--set", "image.tag=v2"); !strings.Contains(said, "give what is right with --set") {
		t.Error("it does not say what to do")
	}
	said := person.install(t, "--set", "settings.mode=enforce", "--set", "image.tag=v2")
	if want := []string{"image.tag: v1 -> v2", "settings.mode: enforced -> enforce", "set back configmap sluice in sluice-system: .data.settings.yaml (kubectl-edit)"}; !slices.Equal(said, want) {
		t.Errorf("said %q", said)
	}
	if said := person.install(t); len(said) > 0 {
		t.Errorf("the second time it said %q", said)
	}
	if d := server(t); *d.Spec.Replicas != 3 || !slices.Contains(d.Spec.Template.Spec.Containers[0].Args, "--identity-namespace=payments") {
		t.Errorf("%d with %q", *d.Spec.Replicas, d.Spec.Template.Spec.Containers[0].Args)
	}
}

// An upgrade that cannot be whole is none, and says all that is in its way at once.
func TestAnUpgradeStopsBeforeItsFirstWriteOrNotAtAll(t *testing.T) {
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

	said := person.refused(t, "--set", "settings.identity.ports=[]", "--set", "identity.namespaces=[orders]", "--set", "settings.mesh.rootNamespace=nowhere")
	for _, want := range []string{
		"settings.identity.ports: 9092 has to stay for 1 running pod: pod kafka-0 in payments", "identity.namespaces: payments has to stay",
		"role sluice-mesh in nowhere, rolebinding sluice-mesh in nowhere: the namespace does not exist",
	} {
		if !strings.Contains(said, want) {
			t.Errorf("it does not say %q", want)
		}
	}
	if strings.Contains(said, "9093 has") {
		t.Error("nobody uses 9093")
	}
	if said := person.refused(t, "--set", "certificates.provider=cert-manager"); !strings.Contains(said, "the cluster has no kind Certificate of cert-manager.io/v1") {
		t.Error("it does not say what is missing")
	}
	if said := person.refused(t, "--set", "fullnameOverride=gate"); !strings.Contains(said, "sluice uninstall --name sluice") {
		t.Error("it does not say what to do")
	}
	if said := person.refused(t, "--set", "priorityClassName=Not A Name"); !strings.Contains(said, "deployment sluice in sluice-system") {
		t.Error("it does not say which object is wrong")
	}

	// A tenant that has gone, and a kind that nobody needs, are no reason to stop.
	if err := plane.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: named("", "orders")}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the end of the namespace", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, client.ObjectKey{Name: "orders"}, &corev1.Namespace{}); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %w", err)
		}
		return nil
	})
	if said, want := person.install(t, "--set", "settings.identity.ports=[9092]", "--set", "metrics.serviceMonitor.enabled=true"), []string{
		"metrics.serviceMonitor.enabled: false -> true",
		"settings.identity.ports: [9092,9093] -> [9092]",
		"left out role sluice-identity in orders, rolebinding sluice-identity in orders: the namespace does not exist",
		"left out servicemonitor sluice in sluice-system: the cluster has no kind ServiceMonitor of monitoring.coreos.com/v1",
	}; !slices.Equal(said, want) {
		t.Errorf("said %q", said)
	}
	if said := person.install(t, "--set", "identity.namespaces=[payments]"); !slices.Contains(said, "identity.namespaces: [\"payments\",\"orders\"] -> [\"payments\"]") {
		t.Errorf("said %q", said)
	}
}

// What kubectl has applied belongs to the installation: what is left out later goes.
func TestWhatKubectlHasAppliedIsUpgraded(t *testing.T) {
	person := newUpgrading(t)
	lines, code := person.sluice(t, "install", "--dry-run", "--set", "policies.configMap=rules", "--set", "podLabels.a=b", "--set", "guard.action=Deny")
	if code != 0 {
		t.Fatal(code)
	}
	applyText(t, strings.Join(lines, "\n"))
	if said, want := person.install(t, "--set", "policies.configMap=", "--set", "podLabels=null", "--set", "replicas=3"), []string{
		"podLabels.a: b -> none", "policies.configMap: rules -> none", "replicas: 2 -> 3",
	}; !slices.Equal(said, want) {
		t.Errorf("said %q", said)
	}
	d := server(t)
	if pod := d.Spec.Template; len(pod.Spec.Volumes) != 1 || pod.Labels["a"] != "" || *d.Spec.Replicas != 3 {
		t.Errorf("%d, %v, %v", *d.Spec.Replicas, pod.Spec.Volumes, pod.Labels)
	}
	if said := person.install(t); len(said) > 0 {
		t.Errorf("the second time it said %q", said)
	}
}
