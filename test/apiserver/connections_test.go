package apiserver

import (
	"bytes"
	"context"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kube"
)

// markRunning does for the pods of a namespace what a kubelet would.
func markRunning(t *testing.T, namespace string) {
	t.Helper()
	var pods corev1.PodList
	if err := plane.client.List(t.Context(), &pods, ctrl.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	for i := range pods.Items {
		pods.Items[i].Status.Phase = corev1.PodRunning
		if err := plane.client.Status().Update(t.Context(), &pods.Items[i]); err != nil {
			t.Fatal(err)
		}
	}
}

// In a cluster, can-connect uses the running pods, not their namespace's injection label.
func TestCanConnectUsesRunningPods(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	namespace := newNamespace(t, inMesh, nil)
	server := withSidecar(zookeeperPod(namespace, "zookeeper-0"))
	server.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "zookeeper", UID: "1", Controller: new(true)}}
	client, missed := withSidecar(webPod(namespace, "shop-5d4f-abcde")), webPod(namespace, "missed")
	client.Labels = map[string]string{"pod-template-hash": "5d4f"}
	client.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "shop-5d4f", UID: "2", Controller: new(true)}}
	client.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ZOOKEEPER", Value: "zookeeper:2181"}}
	for _, pod := range []*corev1.Pod{server, client, missed} {
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	markRunning(t, namespace)
	createForTest(t, &corev1.Service{ObjectMeta: named(namespace, "zookeeper"), Spec: corev1.ServiceSpec{
		Selector: server.Labels, Ports: []corev1.ServicePort{{Name: "tcp-client", Port: 2181}},
	}})
	strict := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "security.istio.io/v1", "kind": "PeerAuthentication",
		"metadata": map[string]any{"name": "default", "namespace": namespace}, "spec": map[string]any{"mtls": map[string]any{"mode": "STRICT"}},
	}}
	eventually(t, "the policy", func(ctx context.Context) error { return plane.client.Create(ctx, strict.DeepCopy()) })

	config := adminConfig(t)
	for _, question := range []struct {
		arguments, says string
		code            int
	}{
		{"deploy/shop zookeeper:2181", "yes: shop can connect", 0},
		{"missed zookeeper:2181", "no: missed sends plaintext, but zookeeper requires Istio mTLS", 1},
		{"missed zookeeper:2182", "no: Service zookeeper has no port 2182", 1},
		{"missed kafka:9092", "no: kafka does not resolve to a Service from namespace " + namespace, 1},
		{"absent zookeeper:2181", "workload absent not found", 2},
		{"", "yes     Deployment " + namespace + "/shop  zookeeper:2181", 0},
		{"audit -o html", "<summary>StatefulSet " + namespace + "/zookeeper: ", 0},
		{"audit -o dot", "\"Deployment " + namespace + "/shop\" -> \"StatefulSet " + namespace + "/zookeeper\"", 0},
	} {
		var output bytes.Buffer
		arguments := strings.Fields(question.arguments)
		if len(arguments) == 0 || arguments[0] != "audit" {
			arguments = append([]string{"can-connect"}, arguments...)
		}
		arguments = append(arguments, "-n", namespace, "--kubeconfig", config)
		if code := cli.Run(t.Context(), arguments, strings.NewReader(""), &output, &output); code != question.code || !strings.Contains(output.String(), question.says) {
			t.Errorf("%s: exit code %d, not %d, or not %q:\n%s", question.arguments, code, question.code, question.says, output.String())
		}
		if strings.Contains(output.String(), "cannot read the webhook's settings") {
			t.Errorf("%s: the webhook's settings were read from the wrong place:\n%s", question.arguments, output.String())
		}
	}

	// The audit of a client's namespace reads the servers of others, and the audit of theirs leaves the client out.
	elsewhere := newNamespace(t, nil, nil)
	remote := webPod(elsewhere, "remote")
	remote.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ZOOKEEPER", Value: "zookeeper." + namespace + ":2181"}}
	createForTest(t, remote)
	markRunning(t, elsewhere)
	asked(t, "audit", elsewhere, config, "Pod "+elsewhere+"/remote cannot connect to zookeeper."+namespace+":2181", 1)
	asked(t, "audit", namespace, config, "0 errors", 0)

	lost := webPod(namespace, "lost")
	lost.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "KAFKA_BOOTSTRAP_SERVERS", Value: "kafka:9092"}}
	createForTest(t, lost)
	asked(t, "audit", namespace, config, "Pod "+namespace+"/lost cannot connect to kafka:9092: kafka does not resolve", 1)

	// This user sees everything but Istio's security policies.
	viewer := restrictedConfig(t, namespace, []rbacv1.PolicyRule{{
		APIGroups: []string{"", "apps", "batch", "policy", "networking.k8s.io", "networking.istio.io"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"},
	}})
	asked(t, "can-connect missed zookeeper:2181", namespace, viewer, "peerauthentications", 2)
	asked(t, "can-connect missed zookeeper:2182", namespace, viewer, "no: Service zookeeper has no port 2182", 1)
}

// --context NAME gives a command that reads files the state of that cluster.
func TestContextNamesAKubeconfigContext(t *testing.T) {
	config := adminConfig(t)
	t.Setenv("KUBECONFIG", config)
	name := kube.Cluster{Kubeconfig: config}.Contexts()[0]
	manifest, err := os.ReadFile("../../examples/zookeeper.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for namespace, held := range map[string]bool{newNamespace(t, inMesh, nil): true, newNamespace(t, map[string]string{"istio-injection": "disabled"}, nil): false} {
		var output bytes.Buffer
		input := strings.NewReader(strings.ReplaceAll(string(manifest), "namespace: events", "namespace: "+namespace))
		code := cli.Run(t.Context(), []string{"inject", "--context", name, "-"}, input, &output, &output)
		if code != 0 || strings.Contains(output.String(), "holdApplicationUntilProxyStarts") != held {
			t.Errorf("exit code %d; the application should be held: %t\n%s", code, held, &output)
		}
	}
}
