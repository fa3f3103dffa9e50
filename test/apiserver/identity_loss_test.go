package apiserver

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/settings"
)

func brokerSecret(namespace string) *corev1.Secret {
	secret := &corev1.Secret{ObjectMeta: named(namespace, identity.SecretName), StringData: map[string]string{identity.SecretCurrent: identity.NewSecret()}}
	secret.Annotations = map[string]string{"sluice.dev/unused": "true"}
	return secret
}

// runBrokers creates a StatefulSet of two brokers in a namespace that requests mesh identity.
func runBrokers(t *testing.T, namespace string) (*appsv1.StatefulSet, []corev1.Pod) {
	t.Helper()
	labels := map[string]string{"app": "kafka"}
	set := statefulSet(namespace, corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: brokerPod("", "").Spec})
	set.Name, set.Spec.ServiceName, set.Spec.Template.Spec.ServiceAccountName = "kafka", "kafka", "kafka"
	createAll(t, &corev1.ServiceAccount{ObjectMeta: named(namespace, "kafka")}, brokerSecret(namespace),
		&corev1.Service{ObjectMeta: named(namespace, "kafka"), Spec: corev1.ServiceSpec{ClusterIP: "None", Selector: labels, Ports: []corev1.ServicePort{{Name: "tcp", Port: 9092}}}})
	eventually(t, "a pod with mesh identity", func(ctx context.Context) error {
		pod := podFrom(set.Spec.Template, namespace, "trial")
		if err := plane.client.Create(ctx, pod, client.DryRunAll); err != nil || pod.Labels[identity.Label(9092)] != "" {
			return err
		}
		return fmt.Errorf("annotations: %v", pod.Annotations)
	})
	createAll(t, set)
	return set, pods(t, "the brokers", namespace, 2)
}

func patchNamespace(t *testing.T, name, metadata string) {
	t.Helper()
	if err := patch(t.Context(), &corev1.Namespace{ObjectMeta: named("", name)}, `{"metadata":`+metadata+`}`); err != nil {
		t.Fatal(err)
	}
}

const toAmbient = `{"labels":{"istio-injection":null,"istio.io/dataplane-mode":"ambient"}}`

// The webhook runs with the chart's own permissions.
func TestABrokerThatWouldLoseItsIdentityIsDenied(t *testing.T) {
	installKind(t, meshKind("EnvoyFilter"))
	haveFilters(t, []int{9092})
	i := installChart(t, map[string]any{
		"settings": map[string]any{"identity": map[string]any{"ports": []any{float64(9092)}}}, "identity": map[string]any{"filters": false},
	})
	i.start(t)
	namespace := i.namespaceOf(t, map[string]string{"sluice.dev/principal-builder": "enforce"})
	injectSidecars(t, namespace, "istio/proxyv2:1.31.0")
	set, running := runBrokers(t, namespace)
	eventually(t, "an Event that the pods got mesh identity", func(ctx context.Context) error {
		var events corev1.EventList
		if err := plane.client.List(ctx, &events, client.InNamespace(namespace), client.MatchingFields{"reason": "SluiceMeshIdentity"}); err != nil || len(events.Items) > 0 {
			return err
		}
		return errors.New("none yet")
	})
	updateTemplate := func(metadata, denial string) {
		t.Helper()
		eventually(t, "the answer to "+metadata, func(ctx context.Context) error {
			change := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"template":{"metadata":`+metadata+`}}}`))
			return deniedWith(plane.client.Patch(ctx, set.DeepCopy(), change, client.DryRunAll), denial)
		})
	}
	createPod := func(denial string) {
		t.Helper()
		eventually(t, "the answer to a new pod", func(ctx context.Context) error {
			pod := podFrom(set.Spec.Template, namespace, "kafka-2")
			pod.OwnerReferences = running[0].OwnerReferences
			return deniedWith(plane.client.Create(ctx, pod, client.DryRunAll), denial)
		})
	}
	const restart = `{"annotations":{"restarted":"now"}}`
	updateTemplate(restart, "")
	createPod("")
	updateTemplate(`{"annotations":{"traffic.sidecar.istio.io/excludeInboundPorts":"9092"}}`, "principal-builder/excluded-port")
	updateTemplate(`{"annotations":{"sluice.dev/identity-phase":"plaintext"}}`, "")

	if err := patch(t.Context(), &corev1.Service{ObjectMeta: named(namespace, "kafka")}, `{"spec":{"selector":{"app":"other"}}}`); err != nil {
		t.Fatal(err)
	}
	updateTemplate(restart, "no Service was found that selects the pod")
	createPod("no Service was found that selects the pod")

	patchNamespace(t, namespace, toAmbient)
	updateTemplate(restart, "is in ambient mode")
	createPod("would lose mesh identity on PLAINTEXT:9092, which pod kafka-0 has: no sidecar")
	createPod("sluice.dev/allow-identity-loss")

	patchNamespace(t, namespace, `{"annotations":{"sluice.dev/allow-identity-loss":"true"}}`)
	updateTemplate(restart, "")
	createPod("")
}

func TestPlanAuditAndInstallSeeMeshIdentity(t *testing.T) {
	user := newUpgrading(t)
	installKind(t, meshKind("EnvoyFilter"))
	haveFilters(t, []int{9092})
	defer setMeshConfig(t, "trustDomain: east.example")()
	// No Service is routed here, so a gate with the same settings admits the brokers.
	s := settings.Default()
	s.Identity = settings.Identity{Ports: []int{9092}, AssumeProxy: true, Image: "mirror/sluice:one"}
	namespace := newNamespace(t, inMesh, map[string]string{"sluice.dev/principal-builder": "enforce", "sluice.dev/identity-phase": "moving"})
	newGate(t, namespace, s)
	injectSidecars(t, namespace, "istio/proxyv2:custom")
	_, running := runBrokers(t, namespace)
	user.install(t, "--set", "image={repository: mirror/sluice, tag: one}", "--set", "settings.identity={ports: [9092], assumeProxy: true}", "--set", "identity.filters=false")
	prints := func(command string, patterns ...string) {
		t.Helper()
		text, _ := user.output(t, command)
		for _, pattern := range patterns {
			if pattern, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(pattern).MatchString(text) == negated {
				t.Errorf("sluice %s: %q matches: %t", command, pattern, negated)
			}
		}
	}
	prints("plan", "^No restarts needed")
	prints("audit", `kafka-0 +listeners: PLAINTEXT:9092 +plugin: one +secret: `, "!would-be-lost|next-pod-denied")

	for value, reason := range map[string]string{
		"settings.identity.assumeProxy=false":                         "principal-builder/proxy-version",
		"settings.identity.trustDomain=cluster.local":                 "the mesh's trust domain is east.example",
		"webhooks.namespaceRequirements=[{key: a, operator: Exists}]": "excluded by the namespaceSelector",
	} {
		if text := user.refused(t, "--set", value); !strings.Contains(text, reason) {
			t.Errorf("--set %s does not report %q", value, reason)
		}
	}

	patchNamespace(t, namespace, `{"annotations":{"sluice.dev/identity-phase":"moved"}}`)
	prints("plan", "kafka-1, kafka-0", "!mode=off", `super.users changes from User:ANONYMOUS;\S+ to User:spiffe://east.example/`)
	user.install(t, "--set", "image.tag=two", "--set", "settings.identity.clients=true", "--set", "settings.identity.oldProducers=[legacy/gateway]")
	prints("plan", "the plugin changes from version one to two", "principal-builder/clients", "principal-builder/old-producers")
	prints("audit", "identity/feature-off")

	pod := get(t, &corev1.Pod{}, namespace, running[0].Name)
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "istio-proxy", State: corev1.ContainerState{
		Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(time.Now().Add(-time.Hour))}}}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "kafka", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}}}
	if err := plane.client.Status().Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	if err := patch(t.Context(), brokerSecret(namespace), fmt.Sprintf(`{"stringData":{"current":%q,"previous":%q}}`, identity.NewSecret(), identity.NewSecret())); err != nil {
		t.Fatal(err)
	}
	prints("plan", "gets the current value of Secret")
	prints("audit", "kafka-0 .* secret: older", "audit/plugin-outdated", "container kafka is not running: CrashLoopBackOff")

	if err := plane.client.Delete(t.Context(), brokerSecret(namespace)); err != nil {
		t.Fatal(err)
	}
	prints("plan", "^Do not restart .*audit/secret-missing", "!sluice restart -n")
	patchNamespace(t, namespace, toAmbient)
	prints("plan", "^Do not restart .*audit/next-pod-denied", "ambient mode", "!sluice restart -n")
	prints("audit", "error: .*audit/next-pod-denied")
	prints("install", "do not restart StatefulSet", "applied ")
}
