package apiserver

import (
	"context"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/webhook"
)

// brokerPod returns a pod that gets mesh identity once it has a sidecar.
func brokerPod(namespace, name string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: named(namespace, name), Spec: corev1.PodSpec{
		ServiceAccountName: "default",
		Containers:         []corev1.Container{{Name: "kafka", Image: "apache/kafka:4.1.0", Env: []corev1.EnvVar{{Name: "KAFKA_LISTENERS", Value: "PLAINTEXT://:9092"}}}},
	}}
}

// operatedPod returns a pod as Strimzi creates it.
func operatedPod(namespace, name string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: named(namespace, name), Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "kafka", Image: "quay.io/strimzi/kafka:1.2.0-kafka-4.2.0", Command: []string{"/opt/kafka/kafka_run.sh"}}},
	}}
	pod.Labels = map[string]string{"strimzi.io/cluster": "events", "strimzi.io/broker-role": "true"}
	return pod
}

// A plaintext broker would become Ready and break its cluster. The admission policy denies it
// without the webhook.
func TestPolicyDeniesUnpatchedIdentityBrokers(t *testing.T) {
	i := installChart(t, map[string]any{
		"settings": map[string]any{"identity": map[string]any{"ports": []any{float64(9092)}}}, "identity": map[string]any{"filters": false},
	})
	const refused = "the Sluice webhook did not respond"
	asking := i.namespaceOf(t, map[string]string{"sluice.dev/principal-builder": "enforce"})
	silent := i.namespaceOf(t, nil)
	back := i.namespaceOf(t, map[string]string{"sluice.dev/principal-builder": "enforce", "sluice.dev/identity-phase": "plaintext"})
	eventually(t, "the policy for brokers", func(ctx context.Context) error {
		return deniedWith(plane.client.Create(ctx, brokerPod(asking, "kafka-0"), client.DryRunAll), refused)
	})

	annotate := func(key, value string) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			if pod.Annotations == nil {
				pod.Annotations = map[string]string{}
			}
			pod.Annotations[key] = value
		}
	}
	proxied := func(pod *corev1.Pod) {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "istio-proxy", Image: "istio/proxyv2:1.29.0"})
	}
	foreseen := func(pod *corev1.Pod) {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "istio-proxy", Image: "auto"})
	}
	for _, test := range []struct {
		name   string
		pod    *corev1.Pod
		change []func(*corev1.Pod)
		denied string
	}{
		{"a broker", brokerPod(asking, "a"), nil, refused},
		{"that asks by itself", brokerPod(silent, "a"), []func(*corev1.Pod){annotate("sluice.dev/principal-builder", "enforce")}, refused},
		{"that was seen before its proxy came, and not after", brokerPod(asking, "a"), []func(*corev1.Pod){proxied, annotate("sluice.dev/identity", "principal-builder/no-proxy")}, refused},

		{"a Strimzi broker whose resource names the plugin", operatedPod(silent, "a"),
			[]func(*corev1.Pod){annotate("sluice.dev/principal-builder", "enforce"), annotate("sluice.dev/plug-in-needed", "true")}, refused},

		{"a broker of Strimzi's", operatedPod(asking, "a"), nil, ""},
		{"that only asks by itself", operatedPod(silent, "a"), []func(*corev1.Pod){annotate("sluice.dev/principal-builder", "enforce")}, ""},
		{"that does not ask", brokerPod(silent, "a"), nil, ""},
		{"in shadow mode", brokerPod(asking, "a"), []func(*corev1.Pod){annotate("sluice.dev/principal-builder", "shadow")}, ""},
		{"on its way back to plaintext", brokerPod(back, "a"), nil, ""},
		{"that has it", brokerPod(asking, "a"), []func(*corev1.Pod){proxied, func(pod *corev1.Pod) { pod.Labels = map[string]string{"sluice.dev/identity-9092": "mesh"} }}, ""},
		{"that was left without it for a reason", brokerPod(asking, "a"), []func(*corev1.Pod){proxied, annotate("sluice.dev/identity", "principal-builder/no-service")}, ""},
		{"without a proxy", brokerPod(asking, "a"), []func(*corev1.Pod){annotate("sluice.dev/identity", "principal-builder/no-proxy")}, ""},
		{"with fields for a proxy that never came", brokerPod(asking, "a"), []func(*corev1.Pod){foreseen, annotate("sluice.dev/identity", "principal-builder/no-proxy")}, ""},
		{"a ZooKeeper", zookeeperPod(asking, "a"), nil, ""},
		{"a web server", webPod(asking, "a"), nil, ""},
		{"a tool in a broker's image", brokerPod(asking, "a"), []func(*corev1.Pod){func(pod *corev1.Pod) {
			pod.Spec.Containers[0].Command, pod.Spec.Containers[0].Env = []string{"/opt/kafka/bin/kafka-topics.sh"}, nil
		}}, ""},
	} {
		for _, change := range test.change {
			change(test.pod)
		}
		if err := deniedWith(plane.client.Create(t.Context(), test.pod, client.DryRunAll), test.denied); err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
	}

	// With the webhook running, the broker is admitted. It must not use the default service
	// account.
	i.start(t)
	eventually(t, "a broker that Sluice sees", func(ctx context.Context) error {
		return plane.client.Create(ctx, brokerPod(asking, "kafka-0"), client.DryRunAll)
	})
}

// The policy outlives Sluice while brokers depend on it. Without such brokers it is removed, or it
// would deny pods forever.
func TestIdentityPolicyStaysWhileBrokersNeedIt(t *testing.T) {
	person := newInstalling(t)
	person.install(t, "{settings: {identity: {ports: [9092]}}, identity: {filters: false}}")
	broker := brokerPod(newNamespace(t, nil, nil), "kafka-0")
	broker.Labels = map[string]string{"sluice.dev/identity-9092": "mesh"}
	if err := plane.client.Create(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	guard := "validatingadmissionpolicy " + webhook.IdentityGuardName
	if err := person.installer.Trying().Remove(t.Context(), person.namespace); err != nil || !slices.Contains(person.output, "would have removed deployment "+person.namespace+" in "+person.namespace) {
		t.Errorf("%v: %q", err, person.output)
	}
	person.output = nil
	if err := person.installer.Remove(t.Context(), person.namespace); err != nil {
		t.Fatal(err)
	}
	if slices.Contains(person.output, "removed "+guard) || !slices.Contains(person.output, "removed deployment "+person.namespace+" in "+person.namespace) {
		t.Errorf("with a broker: %q", person.output)
	}
	relying, err := person.installer.Relying(t.Context(), "", 0)
	if want := "1 running pod (pod kafka-0 in " + broker.Namespace + ")"; err != nil || relying != want {
		t.Errorf("%q relies on it: %v", relying, err)
	}
	if err := plane.client.Delete(t.Context(), broker, client.GracePeriodSeconds(0)); err != nil {
		t.Fatal(err)
	}
	if err := person.installer.Remove(t.Context(), person.namespace); err != nil || !slices.Contains(person.output, "removed "+guard) {
		t.Errorf("without one: %v, %q", err, person.output)
	}
}
