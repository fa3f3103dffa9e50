package apiserver

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/settings"
)

// No pod runs here, so --allow-downtime evicts all at once, and the wait for them to recover times out.
const evictAll = " --allow-downtime --timeout 5s"

// changeSet applies a JSON patch, and waits until the controller has seen it.
func changeSet(t *testing.T, set *appsv1.StatefulSet, operations string) {
	t.Helper()
	if err := plane.client.Patch(t.Context(), set, client.RawPatch("application/json-patch+json", []byte("["+operations+"]"))); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the new revision", func(ctx context.Context) error {
		if err := plane.client.Get(ctx, client.ObjectKeyFromObject(set), set); err != nil || set.Status.ObservedGeneration == set.Generation {
			return err
		}
		return fmt.Errorf("the status is of generation %d", set.Status.ObservedGeneration)
	})
}

func replacing(path, value string) string {
	return fmt.Sprintf(`{"op": "add", "path": "/spec/%s", "value": %s}`, path, value)
}

var setOnDelete = replacing("updateStrategy", `{"type": "OnDelete"}`)

func setPartition(partition int) string {
	return replacing("updateStrategy", fmt.Sprintf(`{"type": "RollingUpdate", "rollingUpdate": {"partition": %d}}`, partition))
}

func setImage(image string) string {
	return replacing("template/spec/containers/0/image", `"`+image+`"`)
}

// awaitImages waits until the pods have these image tags, by ordinal, and returns their UIDs.
func awaitImages(t *testing.T, set *appsv1.StatefulSet, tags ...string) (uids []string) {
	t.Helper()
	eventually(t, fmt.Sprint("the images ", tags), func(ctx context.Context) error {
		uids = nil
		for i, tag := range tags {
			pod := &corev1.Pod{}
			if err := plane.client.Get(ctx, client.ObjectKey{Namespace: set.Namespace, Name: fmt.Sprint(set.Name, "-", i)}, pod); err != nil {
				return err
			}
			if image := pod.Spec.Containers[0].Image; !strings.HasSuffix(image, ":"+tag) {
				return fmt.Errorf("%s has %s", pod.Name, image)
			}
			uids = append(uids, string(pod.UID))
		}
		return nil
	})
	return uids
}

func TestRestartShowsAHeldBackTemplateAndNeedsConsent(t *testing.T) {
	const upgrade = "spec.containers[zookeeper].image: docker.io/bitnami/zookeeper:3.9.2 -> docker.io/bitnami/zookeeper:3.9.3"
	namespace, config := newNamespace(t, inMesh, nil), adminConfig(t)
	set := statefulSet(namespace, zookeeper())
	createAll(t, set)
	before := awaitImages(t, set, "3.9.2", "3.9.2")
	changeSet(t, set, setOnDelete+","+setImage("docker.io/bitnami/zookeeper:3.9.3")+","+replacing("template/spec/containers/0/env/2/value", `"hunter2"`))

	asked(t, "restart --all"+evictAll, namespace, config, upgrade, 1)
	asked(t, "restart zookeeper --all"+evictAll, namespace, config, "pass --apply-template", 1)
	asked(t, "restart --all --dry-run --apply-template"+evictAll, namespace, config, "env[ZOO_AUTOPURGE_INTERVAL].value: changed\n", 0)

	var out, refusal bytes.Buffer
	var report struct {
		Restarts []struct {
			Pods []string `json:"pods"`
		} `json:"restarts"`
		Templates []struct {
			Pods        []string            `json:"pods"`
			Differences []map[string]string `json:"differences"`
		} `json:"templates"`
	}
	code := cli.Run(t.Context(), strings.Fields("restart --all --dry-run -o json -n "+namespace+" --kubeconfig "+config+evictAll), strings.NewReader(""), &out, &refusal)
	if err := json.Unmarshal(out.Bytes(), &report); err != nil || code != 1 || strings.Contains(out.String(), "hunter2") ||
		len(report.Restarts) != 1 || len(report.Templates) != 1 || len(report.Templates[0].Pods) != 2 || len(report.Templates[0].Differences) != 2 {
		t.Errorf("exit code %d, %v:\n%s%s", code, err, &out, &refusal)
	}

	user := "restarter-" + namespace
	limited := restrictedConfig(t, user, []rbacv1.PolicyRule{{
		APIGroups: []string{"", "apps", "admissionregistration.k8s.io"}, Verbs: []string{"get", "list", "watch"},
		Resources: []string{"namespaces", "deployments", "configmaps", "mutatingwebhookconfigurations", "validatingwebhookconfigurations"},
	}})
	createAll(t, &rbacv1.Role{ObjectMeta: named(namespace, user), Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"", "apps"}, Resources: []string{"pods", "pods/eviction", "services", "statefulsets", "daemonsets"}, Verbs: []string{"*"},
	}}}, &rbacv1.RoleBinding{
		ObjectMeta: named(namespace, user), Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}}, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: user},
	})
	asked(t, "restart --all"+evictAll, namespace, limited, "the difference is unknown: you may not read ControllerRevision", 1)
	if now := awaitImages(t, set, "3.9.2", "3.9.2"); !slices.Equal(now, before) {
		t.Fatal("a pod was evicted without consent")
	}

	asked(t, "restart --all --apply-template"+evictAll, namespace, config, "[2/2] evicted", 1)
	awaitImages(t, set, "3.9.3", "3.9.3")
}

func TestRestartKeepsACanaryAndAPausedDeployment(t *testing.T) {
	namespace, config := newNamespace(t, inMesh, nil), adminConfig(t)
	set, single := statefulSet(namespace, zookeeper()), zookeeper()
	single.Labels, single.Spec.Containers[0].Env = map[string]string{"app": "single"}, nil
	deployment := &appsv1.Deployment{ObjectMeta: named(namespace, "single"), Spec: appsv1.DeploymentSpec{Selector: statefulSet(namespace, single).Spec.Selector, Template: single}}
	createAll(t, set, deployment)
	pods(t, "both", namespace, 3)
	if err := patch(t.Context(), deployment, `{"spec":{"paused":true,"template":{"metadata":{"labels":{"held":"back"}}}}}`); err != nil {
		t.Fatal(err)
	}
	asked(t, "restart single --apply-template"+evictAll, namespace, config, "is not a StatefulSet", 1)
	startCanary(t, set, "docker.io/bitnami/zookeeper:3.9.3")
	awaitImages(t, set, "3.9.2", "3.9.3")
	asked(t, "restart zookeeper --all"+evictAll, namespace, config, "[2/2] evicted", 1)
	awaitImages(t, set, "3.9.2", "3.9.3")

	changeSet(t, set, setPartition(2)+`, {"op": "remove", "path": "/metadata/annotations"}`)
	asked(t, "restart zookeeper --all"+evictAll, namespace, config, "zookeeper:3.9.3 -> docker.io/bitnami/zookeeper:3.9.2", 1)
	awaitImages(t, set, "3.9.2", "3.9.3")
	asked(t, "restart zookeeper --all --apply-template"+evictAll, namespace, config, "[2/2] evicted", 1)
	awaitImages(t, set, "3.9.2", "3.9.2")
}

// startCanary gives pod 1 a new image. It deletes the pod, because a rolling update may wait for ready pods.
func startCanary(t *testing.T, set *appsv1.StatefulSet, image string) {
	t.Helper()
	changeSet(t, set, setPartition(1)+","+setImage(image))
	if err := client.IgnoreNotFound(plane.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: named(set.Namespace, set.Name+"-1")})); err != nil {
		t.Fatal(err)
	}
}

func TestYesDoesNotCoverAHeldBackTemplate(t *testing.T) {
	installKind(t, meshKind("EnvoyFilter"))
	haveFilters(t, []int{9092})
	s, file := settings.Default(), filepath.Join(t.TempDir(), "settings.yaml")
	s.Identity = settings.Identity{Ports: []int{9092}, AssumeProxy: true, Image: "mirror/sluice:one"}
	if err := os.WriteFile(file, []byte("identity: {ports: [9092], assumeProxy: true, image: 'mirror/sluice:one'}"), 0o600); err != nil {
		t.Fatal(err)
	}
	namespace, config := newNamespace(t, inMesh, map[string]string{"sluice.dev/principal-builder": "enforce"}), adminConfig(t)
	newGate(t, namespace, s)
	injectSidecars(t, namespace, "istio/proxyv2:1.31.0")
	set, _ := runBrokers(t, namespace)
	changeSet(t, set, setOnDelete+","+replacing("template/spec/containers/0/env/-", `{"name": "KAFKA_PROCESS_ROLES", "value": "broker,controller"}`)+","+
		replacing("template/metadata/annotations", `{"sluice.dev/principal-builder": "enforce"}`)+","+setImage("apache/kafka:4.2.0"))
	markRunning(t, namespace)
	secret := get(t, &corev1.Secret{}, namespace, "sluice-identity")

	const upgrade = "spec.containers[kafka].image: apache/kafka:4.1.0 -> apache/kafka:4.2.0"
	asked(t, "identity rotate --yes --settings "+file, namespace, config, upgrade, 1)
	asked(t, "identity rotate --dry-run --settings "+file, namespace, config, "pass --apply-template", 1)
	asked(t, "identity rotate --dry-run --apply-template -o json --settings "+file, namespace, config, `"to": "apache/kafka:4.2.0"`, 0)
	asked(t, "identity disable --yes --settings "+file, namespace, config, upgrade, 1)
	if get(t, &corev1.Secret{}, namespace, secret.Name).ResourceVersion != secret.ResourceVersion || get(t, &appsv1.StatefulSet{}, namespace, set.Name).Generation != set.Generation {
		t.Error("the Secret or the StatefulSet changed without consent")
	}
	awaitImages(t, set, "4.1.0", "4.1.0")
}
