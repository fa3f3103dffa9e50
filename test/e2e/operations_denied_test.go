package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const overrideAnnotation = "sluice.dev/allow-identity-loss"

func tempFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// checkCommand is sluice check with the example's identity settings.
func checkCommand(t *testing.T) string {
	t.Helper()
	settings := tempFile(t, "identity: {ports: [9092, 9093, 9094]}")
	return "sluice check --istio-version 1.29 --settings " + settings + " namespaces.yaml "
}

// exampleManifest returns kafka.yaml in two parts.
func exampleManifest(t *testing.T) (others, statefulSet string) {
	t.Helper()
	text, err := os.ReadFile(exampleDirectory + "/kafka.yaml")
	if err != nil {
		t.Fatal(err)
	}
	last := strings.LastIndex(string(text), "---\n")
	return string(text[:last]), string(text[last:])
}

// submit creates the StatefulSet's next pod, after an edit, in a dry run.
func (e *example) submit(ctx context.Context, edit func(*corev1.Pod)) error {
	pod, err := e.nextPod(ctx)
	if err != nil {
		return err
	}
	edit(pod)
	return testCluster.Create(ctx, pod, client.DryRunAll)
}

// deniedFor checks that an error is a denial that gives the reason and the override.
func deniedFor(t *testing.T, err error, reason string) {
	t.Helper()
	t.Log(err)
	if err := containsAll(fmt.Sprint(err), reason, overrideAnnotation); err != nil {
		t.Error(err)
	}
}

func (e *example) editTemplate(t *testing.T) {
	check := checkCommand(t)
	succeeds(t, check+"--fail-on info kafka.yaml clients.yaml acls.yaml")
	others, statefulSet := exampleManifest(t)
	const tool = "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092"
	const exclude = "traffic.sidecar.istio.io/excludeInboundPorts"
	for _, edit := range []struct {
		reason, from, to string
		pod              func(*corev1.Pod)
	}{
		{"runs a Kafka CLI tool", "readinessProbe:\n            tcpSocket: {port: 9092}", "readinessProbe: {exec: {command: [sh, -c, '" + tool + "']}}", func(p *corev1.Pod) {
			p.Spec.Containers[0].ReadinessProbe.ProbeHandler = corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: strings.Fields(tool)}}
		}},
		{"excluded-port", "annotations:", "annotations:\n        " + exclude + ": '9093'", func(p *corev1.Pod) { p.Annotations[exclude] = "9093" }},
		{"no sidecar", "labels: {", "labels: {sidecar.istio.io/inject: 'false', ", func(p *corev1.Pod) { p.Labels["sidecar.istio.io/inject"] = "false" }},
	} {
		t.Run(edit.reason, func(t *testing.T) {
			file := tempFile(t, others+strings.Replace(statefulSet, edit.from, edit.to, 1))
			fails(t, check+"- <"+file, edit.reason)
			fails(t, "kubectl apply -f - <"+file, edit.reason, "identity/would-be-lost")
			deniedFor(t, e.submit(t.Context(), edit.pod), edit.reason)
		})
	}
}

func (e *example) unselectedPod(t *testing.T) {
	deniedFor(t, e.submit(t.Context(), func(p *corev1.Pod) { p.Labels["app"] = "other" }), "no-service")
	if err := e.submit(t.Context(), func(p *corev1.Pod) { p.Labels["app"], p.Annotations[overrideAnnotation] = "other", "true" }); err != nil {
		t.Errorf("with the override: %v", err)
	}
}

func (e *example) relabelToAmbient(t *testing.T) {
	succeeds(t, "kubectl label namespace kafka istio-injection- istio.io/dataplane-mode=ambient")
	prints(t, "sluice plan -n kafka", "Do not restart")
	fails(t, "kubectl rollout restart -n kafka statefulset/kafka", "ambient", overrideAnnotation)
	succeeds(t, "kubectl delete pod -n kafka kafka-2")
	prints(t, "kubectl events -n kafka --for statefulset/kafka --types Warning", "FailedCreate", "ambient", overrideAnnotation)
	fails(t, "kubectl get pod -n kafka kafka-2", "NotFound")
	e.serving(t)
	succeeds(t, "kubectl label namespace kafka istio-injection=enabled istio.io/dataplane-mode-")
	eventually(t, "kafka-2 is created", func(ctx context.Context) error {
		_, retried := attemptScript(ctx, `kubectl annotate statefulset kafka -n kafka --overwrite tried="$(date)"`)
		_, err := getPod(ctx, e.namespace, "kafka-2")
		return errors.Join(retried, err)
	})
}

// rejectedInstall checks that sluice install fails without changing the installation.
func rejectedInstall(t *testing.T, flags string, texts ...string) {
	t.Helper()
	const state = "kubectl get -n sluice-system deploy/sluice configmap/sluice configmap/sluice-values -o 'jsonpath={.items[*].spec}{.items[*].data}' | sha256sum"
	before := succeeds(t, state)
	fails(t, "sluice install "+flags, texts...)
	succeeds(t, state, before)
}

func (e *example) installBadSettings(t *testing.T) {
	rejectedInstall(t, "--set settings.identity.assumeProxy=false", "kafka", "identity")
	rejectedInstall(t, "--set settings.identity.trustDomain=example.org", "example.org", "cluster.local")
}

func (e *example) addPool(t *testing.T) {
	_, statefulSet := exampleManifest(t)
	pool := tempFile(t, strings.NewReplacer(
		"{name: kafka,", "{name: pool,", "serviceAccountName: kafka", "serviceAccountName: pool", "{app: kafka}", "{app: kafka, pool: extra}",
		"replicas: 3", "replicas: 1\n  ordinals: {start: 10}", "broker,controller", "broker", "CONTROLLER://:9093,", "",
	).Replace(statefulSet))
	const rule = "identity/node-not-super-user"
	fails(t, checkCommand(t)+"kafka.yaml "+pool, rule)
	succeeds(t, "kubectl apply --dry-run=server -f "+pool, rule)
}
