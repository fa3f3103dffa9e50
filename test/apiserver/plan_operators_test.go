package apiserver

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/webhook"
)

// operatedNamespace is a namespace with the webhook, in which the test plays the operator.
type operatedNamespace struct {
	*testing.T
	name, config string
	// submitted has the pods as the operator creates them.
	submitted map[string]*corev1.Pod
}

const operatedSettings = "identity: {ports: [9092], image: 'mirror/sluice:one', trustDomain: cluster.local}"

func newOperatedNamespace(t *testing.T, group, kind string) *operatedNamespace {
	t.Helper()
	installKind(t, operatorKind(group, kind))
	installKind(t, meshKind("EnvoyFilter"))
	haveFilters(t, []int{9092})
	n := &operatedNamespace{t, newNamespace(t, inMesh, map[string]string{"sluice.dev/principal-builder": "enforce"}), adminConfig(t), map[string]*corev1.Pod{}}
	s := settings.Default()
	s.Identity.Ports, s.Identity.Image, s.Identity.TrustDomain = []int{9092}, "mirror/sluice:one", "cluster.local"
	newGate(t, n.name, s)
	injectSidecars(t, n.name, "istio/proxyv2:1.31.0")
	createAll(t, brokerSecret(n.name), &corev1.Service{ObjectMeta: named(n.name, "brokers"), Spec: corev1.ServiceSpec{
		Selector: map[string]string{"app": "kafka"}, Ports: []corev1.ServicePort{{Name: "tcp", Port: 9092}},
	}})
	time.Sleep(time.Second) // timestamps have a resolution of one second
	return n
}

// node returns a pod that mounts its own config. Only a broker has a listener with mesh identity.
func (n *operatedNamespace) node(name, role, file string, container corev1.Container) *corev1.Pod {
	config := "process.roles=controller\nlisteners=QUORUM://:9090\ncontroller.listener.names=QUORUM\nlistener.security.protocol.map=QUORUM:SSL\n"
	if role == "broker" {
		config = "process.roles=broker\nlisteners=MESH://:9092\nlistener.security.protocol.map=MESH:SSL\nsluice.identity.trust.domains=cluster.local\n" +
			"listener.name.mesh.ssl.engine.factory.class=dev.sluice.kafka.MeshIdentitySslEngineFactory\n" +
			"listener.name.mesh.principal.builder.class=dev.sluice.kafka.MeshPrincipalBuilder\n"
	}
	createAll(n.T, &corev1.ConfigMap{ObjectMeta: named(n.name, name), Data: map[string]string{filepath.Base(file): config}})
	container.Name, container.VolumeMounts = "kafka", []corev1.VolumeMount{{Name: "config", MountPath: filepath.Dir(file)}}
	pod := &corev1.Pod{ObjectMeta: named(n.name, name), Spec: corev1.PodSpec{Containers: []corev1.Container{container}, Volumes: []corev1.Volume{{
		Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}},
	}}}}
	n.submitted[name] = pod
	return pod
}

// start creates or replaces a pod. There is no kubelet, so it writes the status too.
func (n *operatedNamespace) start(name string) {
	n.Helper()
	pod := n.submitted[name].DeepCopy()
	if err := errors.Join(client.IgnoreNotFound(plane.client.Delete(n.Context(), pod)), plane.client.Create(n.Context(), pod)); err != nil {
		n.Fatal(err)
	}
	pod.Status.Phase, pod.Status.InitContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{{
		Name: "istio-proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}},
	}}
	if err := plane.client.Status().Update(n.Context(), pod); err != nil {
		n.Fatal(err)
	}
}

func (n *operatedNamespace) rotate() {
	time.Sleep(time.Second)
	identitySecret{n.name}.rotateByHand(n.T)
	time.Sleep(time.Second)
}

// prints runs a command, and checks its output against patterns. One that starts with ! must not match.
func (n *operatedNamespace) prints(command, settingsText string, code int, patterns ...string) {
	n.Helper()
	file := filepath.Join(n.TempDir(), "settings.yaml")
	if err := os.WriteFile(file, []byte(settingsText), 0o600); err != nil {
		n.Fatal(err)
	}
	var output bytes.Buffer
	words := append(strings.Fields(command), "-n", n.name, "--kubeconfig", n.config, "--settings", file, "--mutating-configuration", webhook.MutatingName+"-"+n.name)
	if got := cli.Run(n.Context(), words, strings.NewReader(""), &output, &output); got != code && code >= 0 {
		n.Errorf("sluice %s: exit code %d\n%s", command, got, &output)
	}
	for _, pattern := range patterns {
		if pattern, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(pattern).Match(output.Bytes()) == negated {
			n.Errorf("sluice %s: %q matches: %t\n%s", command, pattern, negated, &output)
		}
	}
}

// restrict continues as a user who may read the resources in this namespace, and no pod elsewhere.
func (n *operatedNamespace) restrict(user string, resources ...string) {
	read := []string{"get", "list", "watch"}
	n.config = restrictedConfig(n.T, user+n.name, []rbacv1.PolicyRule{{
		APIGroups: []string{"*"}, Verbs: read, Resources: []string{"namespaces", "mutatingwebhookconfigurations", "validatingwebhookconfigurations", "deployments", "envoyfilters"},
	}})
	createAll(n.T, &rbacv1.Role{ObjectMeta: named(n.name, user), Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"*"}, Verbs: read, Resources: append(resources, "pods", "services", "secrets", "statefulsets", "daemonsets"),
	}}}, &rbacv1.RoleBinding{
		ObjectMeta: named(n.name, user), RoleRef: rbacv1.RoleRef{Kind: "Role", Name: user}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user + n.name}},
	})
}

func asJSON(t *testing.T, value any) []byte {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestPlanWorksFromStrimziPodSets(t *testing.T) {
	n := newOperatedNamespace(t, "core.strimzi.io", "StrimziPodSet")
	pool := func(cluster, pool, role string, ids ...int) {
		name := cluster + "-" + pool
		var pods []*corev1.Pod
		for _, id := range ids {
			pod := n.node(fmt.Sprintf("%s-%d", name, id), role, "/opt/kafka/custom-config/server.config",
				corev1.Container{Image: "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", Args: []string{"/opt/kafka/kafka_run.sh"}})
			pod.Labels = map[string]string{"app": "kafka", "strimzi.io/cluster": cluster, "strimzi.io/" + role + "-role": "true"}
			pods = append(pods, pod)
		}
		applyText(t, fmt.Sprintf("{apiVersion: core.strimzi.io/v1, kind: StrimziPodSet, metadata: {name: %s, namespace: %s}, spec: {pods: %s}}", name, n.name, asJSON(t, pods)))
		for _, pod := range pods {
			pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "core.strimzi.io/v1", Kind: "StrimziPodSet", Name: name, UID: "1", Controller: new(true)}}
			n.start(pod.Name)
		}
	}
	pool("orders", "data", "broker", 0, 1)
	pool("orders", "vote", "controller", 2)
	pool("logs", "data", "broker", 0)
	n.prints("plan", operatedSettings, 0, "^No restarts needed", "!Unknown")
	n.prints("restart", operatedSettings, 0, "orders-data needs no restart", "logs-data needs no restart", "!kubectl")
	n.prints("restart kafka/orders", operatedSettings, 0, "orders-vote needs no restart", "!logs|kubectl")
	n.prints("restart orders --all", operatedSettings, 1, "(?s)strimzipodset orders-vote .*strimzipodset orders-data ", "!logs")
	n.prints("plan", strings.Replace(operatedSettings, ":one", ":two", 1), 0, "from version one to two", "strimzipodset logs-data ", "strimzipodset orders-data ", "!orders-vote")

	n.rotate()
	n.start("orders-data-1")
	n.prints("plan", operatedSettings, 0, "pods: logs-data-0\n", "pods: orders-data-0\n", "current value of Secret", "!orders-data-1|orders-vote|Unknown")
	n.prints("audit", operatedSettings, -1, `orders-data-0 .*secret: older`, `orders-data-1 .*secret: current`, `logs-data-0 .*secret: older`)
	n.prints("restart", operatedSettings, 0, "annotate --overwrite pod orders-data-0 strimzi.io/manual-rolling-update=true", "strimzipodset logs-data ", "orders-vote needs no restart")
	n.start("orders-data-0")
	n.prints("restart orders", operatedSettings, 0, "!kubectl")

	admin := n.config
	n.restrict("team", "configmaps", "strimzipodsets")
	n.prints("plan", operatedSettings, 0, "pods: logs-data-0\n", "!orders-|Unknown")
	n.restrict("no-pod-sets", "configmaps")
	n.prints("plan", operatedSettings, 0, "the plan is incomplete", `logs-data: .*cannot list resource "strimzipodsets"`)
	n.prints("restart", operatedSettings, 0, "it is unknown whether it needs a restart", "!needs no restart")
	n.restrict("no-config", "strimzipodsets")
	n.prints("plan", operatedSettings, 0, "the plan is incomplete", "cannot read the config of pod logs-data-0", "!Do not restart")

	n.config = admin
	patchNamespace(t, n.name, `{"labels":{"istio-injection":"disabled"}}`)
	n.prints("plan", operatedSettings, 0, "Do not restart StrimziPodSet .*/orders-data", "!-data strimzi.io/manual-rolling-update", "(?s)orders-vote .*removes the sidecar")
	patchNamespace(t, n.name, `{"labels":{"istio-injection":"enabled"}}`)
	if err := plane.client.Delete(t.Context(), &corev1.Secret{ObjectMeta: named(n.name, identity.SecretName)}); err != nil {
		t.Fatal(err)
	}
	n.prints("restart logs --all", operatedSettings, 1, "logs-data must not be restarted", "!manual-rolling-update")
}

func TestPlanWorksFromKoperatorsAnnotation(t *testing.T) {
	n := newOperatedNamespace(t, "kafka.banzaicloud.io", "KafkaCluster")
	cluster := func(name, spec string, roles ...string) {
		applyText(t, fmt.Sprintf("{apiVersion: kafka.banzaicloud.io/v1, kind: KafkaCluster, metadata: {name: %s, namespace: %s}, spec: %s}", name, n.name, spec))
		for id, role := range roles {
			pod := n.node(fmt.Sprintf("%s-%d", name, id), role, "/config/broker-config",
				corev1.Container{Image: "ghcr.io/adobe/koperator/kafka:2.13-3.9.2", Command: []string{"/opt/kafka/bin/kafka-server-start.sh", "/config/broker-config"}})
			kafka := &pod.Spec.Containers[0]
			kafka.Env = []corev1.EnvVar{{Name: "CLASSPATH", Value: "/opt/kafka/libs/extensions/*"}}
			kafka.VolumeMounts = append(kafka.VolumeMounts, corev1.VolumeMount{Name: "extensions", MountPath: "/opt/kafka/libs/extensions"})
			pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: "extensions", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
			pod.Labels = map[string]string{"app": "kafka", "kafka_cr": name, "brokerId": strconv.Itoa(id), "processRoles": role}
			pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "kafka.banzaicloud.io/v1", Kind: "KafkaCluster", Name: name, UID: "1", Controller: new(true)}}
			var archive bytes.Buffer
			writer := zip.NewWriter(&archive)
			file, _ := writer.Create("original")
			_, err := file.Write(asJSON(t, pod))
			if err = errors.Join(err, writer.Close()); err != nil {
				t.Fatal(err)
			}
			pod.Annotations = map[string]string{"banzaicloud.com/last-applied": base64.StdEncoding.EncodeToString(archive.Bytes())}
			n.start(pod.Name)
		}
	}
	cluster("orders", "{}", "broker", "broker", "broker", "controller")
	cluster("logs", "{taintedBrokersSelector: {matchLabels: {recycle: now}}}", "broker")
	n.prints("plan", operatedSettings, 0, "^No restarts needed", "!Unknown")
	n.prints("restart kafkacluster/orders", operatedSettings, 0, "orders needs no restart", "!kubectl|logs")

	n.rotate()
	n.start("orders-1")
	commands := []string{
		`patch \S+ orders --type merge -p .*taintedBrokersSelector`, `kafka_cr=orders,brokerId in \(0,2\)' sluice.dev/restart=true`,
		`kafka_cr=logs,brokerId in \(0\)' recycle=now`, `!patch \S+ logs`,
	}
	n.prints("plan", operatedSettings, 0, append(commands, "pods: orders-2, orders-0\n", "!Unknown")...)
	n.prints("restart", operatedSettings, 0, commands...)

	n.submitted["logs-0"].Annotations["banzaicloud.com/last-applied"] = "UEs="
	n.start("logs-0")
	n.start("orders-0")
	n.start("orders-2")
	n.prints("plan", operatedSettings, 0, "the plan is incomplete", "logs: cannot read the annotation banzaicloud.com/last-applied of pod logs-0")
	n.prints("restart", operatedSettings, 0, "orders needs no restart", "logs is managed by an operator, and it is unknown")
	patchNamespace(t, n.name, `{"labels":{"istio-injection":"disabled"}}`)
	n.prints("restart --all", operatedSettings, 0, "orders must not be restarted", "logs must not be restarted", "!label --overwrite")
}
