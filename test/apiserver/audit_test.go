package apiserver

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/webhook"
)

// audited audits the cluster and filters the report to these namespaces.
func audited(t *testing.T, mutating string, namespaces ...string) (*audit.Report, map[string]audit.Pod) {
	t.Helper()
	cluster, err := audit.Read(t.Context(), plane.config, audit.Names{MutatingConfiguration: mutating, ValidatingConfiguration: mutating, RootNamespace: meshNamespace})
	if err != nil {
		t.Fatal(err)
	}
	output, err := audit.Audit(t.Context(), cluster, settings.Default())
	if err != nil {
		t.Fatal(err)
	}
	pods := map[string]audit.Pod{}
	for _, pod := range output.Pods {
		if slices.Contains(namespaces, pod.Object.Namespace) {
			pods[pod.Object.Name] = pod
		}
	}
	return output, pods
}

func problemCodes(problems []audit.Problem) string {
	var list []string
	for _, problem := range problems {
		list = append(list, string(problem.Code))
	}
	return strings.Join(list, " ")
}

// withSidecar returns a pod as Istio would inject it.
func withSidecar(pod *corev1.Pod) *corev1.Pod {
	pod.Spec.InitContainers = []corev1.Container{{Name: "istio-proxy", Image: "proxyv2", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	return pod
}

func TestAuditReport(t *testing.T) {
	i := installChart(t, map[string]any{})
	before := i.namespaceOf(t, nil)
	elsewhere := newNamespace(t, inMesh, nil)
	create := func(pod *corev1.Pod) {
		t.Helper()
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	create(withSidecar(zookeeperPod(before, "unseen")))
	create(zookeeperPod(before, "plain"))
	create(webPod(before, "web"))
	create(withSidecar(zookeeperPod(elsewhere, "left-out")))
	i.start(t)
	after := i.namespaceOf(t, nil)
	create(withSidecar(zookeeperPod(after, "seen")))
	shadow := i.namespaceOf(t, map[string]string{"sluice.dev/mode": "shadow"})
	create(withSidecar(zookeeperPod(shadow, "shadowed")))

	later := webhook.MutatingConfiguration(webhook.Endpoint{URL: "https://127.0.0.1:1"})
	later.Name = "zz-" + i.namespace
	later.Webhooks[0].TimeoutSeconds = new(int32(30))
	later.Webhooks[0].MatchConditions = []admissionregistrationv1.MatchCondition{{Name: "never", Expression: "false"}}
	second := *later.Webhooks[0].DeepCopy()
	second.Name = "more.example.com"
	later.Webhooks = append(later.Webhooks, second)
	createForTest(t, later)
	istiod := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: meshNamespace, Name: "istiod-" + i.namespace, Labels: map[string]string{"app": "istiod", "istio.io/rev": i.namespace}},
		Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(0)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "istiod"}},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "istiod"}},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "discovery", Image: "registry:5000/istio/pilot:1.31.1"}}},
			},
		},
	}
	createForTest(t, istiod)

	output, pods := audited(t, "aa-"+i.namespace, before, after, shadow, elsewhere)
	for name, want := range map[string]string{
		"unseen": "audit/not-seen", "plain": "audit/not-injected audit/not-seen", "left-out": "audit/not-sent", "seen": "", "shadowed": "",
	} {
		pod, ok := pods[name]
		if got := problemCodes(pod.Problems); !ok || got != want {
			t.Errorf("%s: %q, want %q (%t)", name, got, want, ok)
		}
	}
	if _, ok := pods["web"]; ok {
		t.Error("a pod that is none of Sluice's business is in the report")
	}
	if pods["seen"].Sidecar != "native" || !strings.Contains(strings.Join(pods["seen"].Runs, ""), "zookeeper") || pods["seen"].Summary == "" {
		t.Errorf("%+v", pods["seen"])
	}
	if got := problemCodes(output.Problems); !strings.Contains(got, "audit/comes-later") || !strings.Contains(got, "audit/time-outs") || strings.Contains(got, "not-trusted") {
		t.Errorf("of the cluster: %s", got)
	}
	if !slices.Contains(output.Meshes, audit.Mesh{Revision: i.namespace, Version: "1.31.1"}) {
		t.Errorf("meshes: %v", output.Meshes)
	}
	if at := slices.IndexFunc(output.Namespaces, func(n audit.Namespace) bool { return n.Name == shadow }); at < 0 || output.Namespaces[at].Mode != "shadow" || output.Namespaces[at].Mesh != "sidecar (istio-injection=enabled)" {
		t.Errorf("namespaces: %v", output.Namespaces)
	}
	if worst, ok := output.Worst(); !ok || worst != verdict.Error {
		t.Errorf("worst: %s", worst)
	}
	for name, write := range map[string]func(*bytes.Buffer) error{
		"text": func(to *bytes.Buffer) error { return output.WriteText(to, report.NewStyle(false)) },
		"html": func(to *bytes.Buffer) error { return audit.WriteHTML(to, output) },
	} {
		var text bytes.Buffer
		if err := write(&text); err != nil {
			t.Fatal(err)
		}
		for _, has := range []string{before + "/plain", "audit/not-injected", "zz-" + i.namespace, "1.31.1"} {
			if !strings.Contains(text.String(), has) {
				t.Errorf("%s: no %s", name, has)
			}
		}
	}
}

// Commands must use the webhook's settings in the cluster, not the defaults.
func TestCommandsUseTheWebhookSettings(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{settings: {mode: shadow}}")
	configuration := "aa-" + person.namespace
	used, ok, err := audit.ServersSettings(t.Context(), plane.config, configuration)
	if err != nil || !ok || used.Mode != settings.Shadow {
		t.Errorf("%t, %v: mode %s", ok, err, used.Mode)
	}
	write := func(name, text string) {
		t.Helper()
		written := &corev1.ConfigMap{ObjectMeta: named(person.namespace, name)}
		change, err := json.Marshal(map[string]any{"data": map[string]string{settings.ConfigMapKey: text}})
		if err != nil {
			t.Fatal(err)
		}
		if err := plane.client.Patch(t.Context(), written, client.RawPatch(types.MergePatchType, change)); err != nil {
			t.Fatal(err)
		}
	}
	write(person.namespace, "mode: shadowed")
	if _, ok, err := audit.ServersSettings(t.Context(), plane.config, configuration); ok || err != nil {
		t.Errorf("wrong settings, and none before them: %t, %v", ok, err)
	}
	write(person.namespace+settings.LastSuffix, "mode: \"off\"")
	if used, ok, err := audit.ServersSettings(t.Context(), plane.config, configuration); !ok || err != nil || used.Mode != settings.Off {
		t.Errorf("the last right ones: %t, %v: mode %s", ok, err, used.Mode)
	}
	if _, ok, err := audit.ServersSettings(t.Context(), plane.config, "nobody"); ok || err != nil {
		t.Errorf("without an installation: %t, %v", ok, err)
	}
}

func TestFailingWebhookPodsAreReported(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{replicas: 1}")
	for name, waiting := range map[string]corev1.ContainerStateWaiting{
		"pulls": {Reason: "ImagePullBackOff"}, "ends": {Reason: "CrashLoopBackOff"}, "starts": {Reason: "ContainerCreating"},
	} {
		pod := webPod(person.namespace, name)
		pod.Labels = map[string]string{"app.kubernetes.io/name": "sluice", "app.kubernetes.io/instance": person.namespace}
		pod.Spec.Containers[0].SecurityContext = &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), RunAsNonRoot: new(true)}
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "web", Image: "registry.example.com/sluice:1", State: corev1.ContainerState{Waiting: &waiting}}}
		if err := plane.client.Status().Update(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	failing, err := audit.FailingServers(t.Context(), plane.config, "aa-"+person.namespace)
	if output := strings.Join(failing, "\n"); err != nil || len(failing) != 2 ||
		!strings.Contains(output, "cannot pull the webhook image registry.example.com/sluice:1") || !strings.Contains(output, "kubectl logs -n "+person.namespace+" ends --previous") {
		t.Errorf("%v: %s", err, output)
	}
}

func TestAuditOfOneNamespace(t *testing.T) {
	namespace, another := newNamespace(t, inMesh, nil), newNamespace(t, inMesh, nil)
	for _, pod := range []*corev1.Pod{zookeeperPod(namespace, "zookeeper-0"), zookeeperPod(another, "zookeeper-0")} {
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	names := audit.Names{MutatingConfiguration: "aa-nobody", ValidatingConfiguration: "nobody", RootNamespace: meshNamespace, Namespaces: []string{namespace}}
	cluster, err := audit.Read(t.Context(), plane.config, names)
	if err != nil {
		t.Fatal(err)
	}
	output, err := audit.Audit(t.Context(), cluster, settings.Default())
	if err != nil {
		t.Fatal(err)
	}
	if len(output.Pods) != 1 || output.Pods[0].Object.Namespace != namespace {
		t.Errorf("it looked at %+v", output.Pods)
	}
	names.Namespaces = []string{"nowhere"}
	if _, err := audit.Read(t.Context(), plane.config, names); err == nil || !strings.Contains(err.Error(), "namespace nowhere not found") {
		t.Errorf("of a namespace that is not there it says %v", err)
	}
}

func TestAuditReportsMissingInstallation(t *testing.T) {
	output, _ := audited(t, "aa-nobody")
	if got := problemCodes(output.Problems); !strings.Contains(got, "audit/not-installed") {
		t.Errorf("%s", got)
	}
}

func TestAuditReportsMisorderedOrUntrustedWebhook(t *testing.T) {
	for _, injector := range []string{"istio-sidecar-injector-", "istio-revision-tag-"} {
		findLate(t, injector)
	}
}

func findLate(t *testing.T, injector string) {
	t.Helper()
	namespace := newNamespace(t, inMesh, nil)
	if err := plane.client.Create(t.Context(), withSidecar(zookeeperPod(namespace, "zookeeper-0"))); err != nil {
		t.Fatal(err)
	}
	ours := webhook.MutatingConfiguration(webhook.Endpoint{Namespace: namespace, Service: "sluice"})
	ours.Name = "zz-late-" + namespace
	istio := webhook.MutatingConfiguration(webhook.Endpoint{URL: "https://127.0.0.1:1"})
	istio.Name = injector + namespace
	for _, configuration := range []*admissionregistrationv1.MutatingWebhookConfiguration{ours, istio} {
		only(configuration.Webhooks[0].NamespaceSelector, namespace)
		createForTest(t, configuration)
	}
	output, _ := audited(t, ours.Name, namespace)
	if got := problemCodes(output.Problems); !strings.Contains(got, "audit/after-istio") || !strings.Contains(got, "audit/not-trusted") {
		t.Errorf("%s: %s", injector, got)
	}
}

// An exported context gives offline checks the same cluster state as the webhook.
func TestContextExportMatchesClusterState(t *testing.T) {
	namespace := newNamespace(t, inMesh, map[string]string{"sluice.dev/mode": "shadow", "secret.example.com/token": "hidden"})
	for _, definition := range istioKinds(t, []string{surroundings.AuthorizationPolicy.Name, surroundings.Sidecar.Name}) {
		installKind(t, definition)
	}
	ways := map[surroundings.Kind]map[string]any{
		surroundings.AuthorizationPolicy: {"action": "ALLOW"},
		surroundings.Sidecar:             {"egress": []any{map[string]any{"hosts": []any{"./*"}}}},
	}
	for kind, spec := range ways {
		object := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": kind.Group + "/v1", "kind": kind.Name, "metadata": map[string]any{"name": "nobody", "namespace": namespace}, "spec": spec,
		}}
		eventually(t, "the "+kind.Name, func(ctx context.Context) error { return plane.client.Create(ctx, object.DeepCopy()) })
	}
	cluster, err := audit.Read(t.Context(), plane.config, audit.Names{RootNamespace: meshNamespace})
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := cluster.Export(t.Context(), &text); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(text.String(), "hidden") {
		t.Error("the export contains unrelated objects")
	}
	files := surroundings.NewFiles(meshNamespace, "")
	for doc, err := range document.Read(document.NewFile("context.yaml", text.Bytes())) {
		if err != nil {
			t.Fatal(err)
		}
		if err := files.AddContext(doc); err != nil {
			t.Fatal(err)
		}
	}
	got, known := files.Namespace(t.Context(), namespace)
	want, _ := plane.state.Namespace(t.Context(), namespace)
	if known != surroundings.Found || got.Labels["istio-injection"] != want.Labels["istio-injection"] || got.Annotations["sluice.dev/mode"] != "shadow" {
		t.Errorf("%+v, the cluster has %+v", got, want)
	}
	for kind := range ways {
		if found, _ := files.Objects(t.Context(), kind, namespace); len(found) != 1 {
			t.Errorf("%d objects of kind %s, and the cluster has one", len(found), kind.Name)
		}
	}
	if account, known := files.Object(t.Context(), surroundings.ServiceAccount, namespace, "default"); known != surroundings.Found || account.Root.At("metadata", "uid") == nil {
		t.Error("the service account that each namespace has is missing, or has no id")
	}
}
