package apiserver

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
)

// stage is the namespace label that an installed chart selects, which isolates it from other tests.
const stage = "sluice.test/stage"

// installation is the chart applied to the API server. Its webhook replicas run as local processes
// with the chart's RBAC, arguments and settings.
type installation struct {
	namespace string
	objects   []*unstructured.Unstructured
	balancer  *balancer
	replicas  []*served
	// alone is true on a control plane that ends with the test, so that nothing has to be deleted.
	alone bool
}

// installChart applies the chart with extra values and starts a webhook. It selects the namespaces
// labeled with the installation's namespace.
func installChart(t *testing.T, values map[string]any) *installation {
	t.Helper()
	i := &installation{namespace: newNamespace(t, nil, nil), balancer: newBalancer(t)}
	i.upgrade(t, values)
	return i
}

// upgrade reapplies the chart with new values.
func (i *installation) upgrade(t *testing.T, values map[string]any) {
	t.Helper()
	i.objects = nil
	for path, value := range map[string]any{
		"fullnameOverride": i.namespace,
		// Names are unique, so that each test can have its own installation.
		"webhooks.mutatingName": "aa-" + i.namespace, "webhooks.validatingName": i.namespace,
		"webhooks.namespaceRequirements": []any{map[string]any{"key": stage, "operator": "In", "values": []any{i.namespace}}},
		"drain":                          "1s",
	} {
		if err := charts.Set(values, path, value); err != nil {
			t.Fatal(err)
		}
	}
	text, err := charts.Render(charts.Release{Name: "sluice", Namespace: i.namespace, Service: "sluice"}, values)
	if err != nil {
		t.Fatal(err)
	}
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			t.Fatal(err)
		}
		i.reach(t, object)
		i.objects = append(i.objects, object)
		i.apply(t, object)
	}
}

// reach points a webhook configuration at a URL, because Services are not routed here.
func (i *installation) reach(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	if object.GetKind() == "Certificate" && object.GetName() == i.namespace {
		if err := unstructured.SetNestedSlice(object.Object, []any{"127.0.0.1"}, "spec", "ipAddresses"); err != nil {
			t.Fatal(err)
		}
	}
	webhooks, ok, err := unstructured.NestedSlice(object.Object, "webhooks")
	if err != nil || !ok {
		return
	}
	for _, each := range webhooks {
		path, _, err := unstructured.NestedString(each.(map[string]any), "clientConfig", "service", "path")
		if err != nil {
			t.Fatal(err)
		}
		each.(map[string]any)["clientConfig"] = map[string]any{"url": "https://" + i.balancer.address + path}
	}
	if err := unstructured.SetNestedSlice(object.Object, webhooks, "webhooks"); err != nil {
		t.Fatal(err)
	}
}

func (i *installation) apply(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	if err := plane.client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(object.DeepCopy()), client.FieldOwner("sluice-install")); err != nil {
		t.Fatalf("%s %s: %v", object.GetKind(), object.GetName(), err)
	}
	if i.alone {
		return
	}
	t.Cleanup(func() {
		if err := client.IgnoreNotFound(plane.client.Delete(context.Background(), object.DeepCopy())); err != nil {
			t.Error(err)
		}
	})
}

// applyAgain fails if reapplying the objects would change any, which GitOps tools would report as
// drift.
func (i *installation) applyAgain(t *testing.T) {
	t.Helper()
	for _, object := range i.objects {
		live, again := object.DeepCopy(), object.DeepCopy()
		if err := plane.client.Get(t.Context(), client.ObjectKeyFromObject(live), live); err != nil {
			t.Fatal(err)
		}
		if err := plane.client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(again), client.FieldOwner("sluice-install"), client.DryRunAll); err != nil {
			t.Fatal(err)
		}
		for _, each := range []*unstructured.Unstructured{live, again} {
			// Other controllers write these.
			for _, field := range []string{"managedFields", "resourceVersion"} {
				unstructured.RemoveNestedField(each.Object, "metadata", field)
			}
			unstructured.RemoveNestedField(each.Object, "status")
		}
		if !equality.Semantic.DeepEqual(live.Object, again.Object) {
			t.Errorf("%s %s would become\n%s\nand is\n%s", object.GetKind(), object.GetName(), text(t, again.Object), text(t, live.Object))
		}
	}
}

// one returns the only object of a kind that is not the Roles controller's.
func (i *installation) one(t *testing.T, kind string, into any) {
	t.Helper()
	at := slices.IndexFunc(i.objects, func(object *unstructured.Unstructured) bool {
		return object.GetKind() == kind && object.GetName() != i.namespace+"-rbac-sync"
	})
	if at < 0 {
		t.Fatalf("the chart has no %s", kind)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(i.objects[at].Object, into); err != nil {
		t.Fatal(err)
	}
}

// start runs a webhook replica, and routes reviews to it once it is ready.
func (i *installation) start(t *testing.T, flags ...string) *served {
	t.Helper()
	s := i.launch(t, flags...)
	i.balancer.add(t, s)
	i.replicas = append(i.replicas, s)
	return s
}

// user returns the webhook's service account.
func (i *installation) user(t *testing.T) string {
	t.Helper()
	var deployment appsv1.Deployment
	i.one(t, "Deployment", &deployment)
	return "system:serviceaccount:" + i.namespace + ":" + deployment.Spec.Template.Spec.ServiceAccountName
}

// launch runs a replica with the Deployment's arguments, memory limit and service account.
// Arguments for running locally are appended and take precedence.
func (i *installation) launch(t *testing.T, flags ...string) *served {
	t.Helper()
	var deployment appsv1.Deployment
	i.one(t, "Deployment", &deployment)
	var settings corev1.ConfigMap
	i.one(t, "ConfigMap", &settings)
	file := filepath.Join(t.TempDir(), "settings.yaml")
	if err := os.WriteFile(file, []byte(settings.Data["settings.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	s := newServed(t, i.user(t))
	container := deployment.Spec.Template.Spec.Containers[0]
	s.environment = []string{"GOMEMLIMIT=" + env(&container, "GOMEMLIMIT")}
	arguments := slices.Clone(container.Args[1:])
	arguments = append(arguments, "--settings", file, "--namespace", i.namespace, "--host", "127.0.0.1",
		"--listen", s.listen, "--metrics", s.metrics, "--health", s.health)
	s.run(t, append(arguments, flags...))
	return s
}

// namespaceOf creates a selected namespace and, if a replica is running, waits until the API server
// calls it.
func (i *installation) namespaceOf(t *testing.T, annotations map[string]string) string {
	t.Helper()
	namespace := newNamespace(t, map[string]string{"istio-injection": "enabled", stage: i.namespace}, annotations)
	if len(i.replicas) > 0 {
		eventually(t, "the webhook", func(ctx context.Context) error {
			pod := zookeeperPod(namespace, "probe")
			if err := plane.client.Create(ctx, pod, client.DryRunAll); err != nil {
				return err
			}
			if pod.Annotations["sluice.dev/summary"] == "" && annotations == nil {
				return errors.New("the API server does not call yet")
			}
			return nil
		})
	}
	return namespace
}

// zookeeperPod returns a pod that Sluice patches.
func zookeeperPod(namespace, name string) *corev1.Pod {
	template := zookeeper()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name = namespace, name
	return pod
}

// webPod returns a pod that is unrelated to Kafka.
func webPod(namespace, name string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: named(namespace, name), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "nginx"}}}}
}

func (i *installation) mutating(t *testing.T) *admissionregistrationv1.MutatingWebhookConfiguration {
	t.Helper()
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
	i.one(t, "MutatingWebhookConfiguration", configuration)
	return configuration
}

func (i *installation) validating(t *testing.T) *admissionregistrationv1.ValidatingWebhookConfiguration {
	t.Helper()
	configuration := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	i.one(t, "ValidatingWebhookConfiguration", configuration)
	return configuration
}
