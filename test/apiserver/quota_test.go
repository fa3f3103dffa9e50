package apiserver

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/webhook"
)

func fromYAML[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// constrain gives a namespace a ResourceQuota and a LimitRange, each unless it is "", and waits until
// Sluice and the API server apply them.
func constrain(t *testing.T, namespace, hard, limits string) {
	t.Helper()
	if limits != "" {
		createForTest(t, &corev1.LimitRange{ObjectMeta: named(namespace, "limits"), Spec: corev1.LimitRangeSpec{Limits: fromYAML[[]corev1.LimitRangeItem](t, limits)}})
		eventually(t, "the LimitRange", func(ctx context.Context) error {
			if seen, _ := plane.state.Objects(ctx, surroundings.LimitRange, namespace); len(seen) == 0 {
				return errors.New("it is not in the cache")
			}
			return nil
		})
	}
	if hard == "" {
		return
	}
	quota := &corev1.ResourceQuota{ObjectMeta: named(namespace, "quota"), Spec: corev1.ResourceQuotaSpec{Hard: fromYAML[corev1.ResourceList](t, hard)}}
	createForTest(t, quota)
	// The quota controller would normally write the status.
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{}}
	for name := range quota.Spec.Hard {
		quota.Status.Used[name] = resource.Quantity{}
	}
	if err := plane.client.Status().Update(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the quota", func(ctx context.Context) error {
		pod := webPod(namespace, "probe")
		large := fromYAML[corev1.ResourceList](t, "{cpu: 64, memory: 64Gi, ephemeral-storage: 64Gi}")
		pod.Spec.Containers[0].Resources, pod.Spec.Containers[0].SecurityContext = corev1.ResourceRequirements{Limits: large}, restricted()
		if err := plane.client.Create(ctx, pod, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "exceeded quota") {
			return errors.Join(errors.New("a large pod does not exceed it"), err)
		}
		return nil
	})
}

// verifiedNamespace returns a namespace outside the mesh whose pods the webhook receives.
func verifiedNamespace(t *testing.T) string {
	t.Helper()
	namespace := newNamespace(t, nil, nil)
	newGate(t, namespace, settings.Default())
	return namespace
}

const computeQuota = "{requests.cpu: 4, limits.cpu: 4, requests.memory: 4Gi, limits.memory: 4Gi, requests.ephemeral-storage: 4Gi, limits.ephemeral-storage: 4Gi}"

func TestVerifyPassesQuotasAndLimitRanges(t *testing.T) {
	cluster := webhook.Cluster{Kubeconfig: adminConfig(t)}
	for name, test := range map[string]struct{ hard, limits string }{
		"quota":                  {computeQuota, ""},
		"no CPU or memory left":  {"{limits.cpu: 0, limits.memory: 0}", ""},
		"quota and minimums":     {computeQuota, "[{type: Container, min: {cpu: 250m, memory: 1Gi}}]"},
		"quota and some default": {computeQuota, "[{type: Container, default: {memory: 1Gi}}]"},
		"ratios and pod bounds":  {"", "[{type: Container, maxLimitRequestRatio: {cpu: 2, ephemeral-storage: 2}}, {type: Pod, min: {cpu: 1.5}, max: {memory: 1Gi}}]"},
		"no pod left":            {"{pods: 0}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			namespace := verifiedNamespace(t)
			enforce(t, namespace)
			constrain(t, namespace, test.hard, test.limits)
			verified, err := install.Verify(t.Context(), cluster, namespace, 0)
			if said := strings.Join(verified.Warnings, "\n"); err != nil || verified.Summary+said == "" || strings.Contains(said, "heap") {
				t.Errorf("%+v, %v", verified, err)
			}
		})
	}
}

// Each pod is admitted without Sluice, most of them only just.
func TestInjectedContainersKeepAdmissionAndQoS(t *testing.T) {
	const (
		burstable    = "{requests: {cpu: 20m, memory: 1Gi, ephemeral-storage: 1Gi}, limits: {cpu: 200m, memory: 2Gi, ephemeral-storage: 2Gi}}"
		podMax       = "[{type: Pod, max: {cpu: 400m, memory: 4Gi}}]"
		podMin       = "[{type: Pod, min: {cpu: 300m, memory: 256Mi}}]"
		podRatio     = "[{type: Pod, maxLimitRequestRatio: {cpu: 2, memory: 2}}]"
		requestsOnly = "{requests: {cpu: 150m, memory: 128Mi}}"
		doubled      = "{requests: {cpu: 150m, memory: 128Mi}, limits: {cpu: 300m, memory: 256Mi}}"
	)
	for name, test := range map[string]struct {
		resources, hard, limits string
		native, waits           bool
	}{
		"BestEffort":             {"{}", "", "", true, true},
		"BestEffort with a gate": {"{}", "", "", false, true},
		"Guaranteed by defaults": {"{}", "", "[{type: Container, default: {cpu: 1, memory: 1Gi}}]", false, true},
		"quota without room": {burstable, "{requests.cpu: 40m, limits.cpu: 400m, limits.memory: 4Gi, limits.ephemeral-storage: 4Gi}",
			"[{type: Container, min: {ephemeral-storage: 100Mi}, maxLimitRequestRatio: {cpu: 10, ephemeral-storage: 2}}]", true, true},
		"pod minimum":             {requestsOnly, "", podMin, true, true},
		"pod minimum with a gate": {requestsOnly, "", podMin, false, true},
		"pod ratio":               {doubled, "", podRatio, true, true},
		"pod ratio with a gate":   {doubled, "", podRatio, false, true},
		"pod maximum":             {burstable, "", podMax, true, true},
		"pod maximum with a gate": {burstable, "", podMax, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			resources := fromYAML[corev1.ResourceRequirements](t, test.resources)
			namespace := waitingNamespaceWith(t, test.native, func() corev1.Container {
				proxy := proxyOf()
				proxy.Resources = resources
				return proxy
			})
			constrain(t, namespace, test.hard, test.limits)
			with := waitingBroker(namespace)
			with.Spec.Containers[0].Resources = resources
			without := with.DeepCopy()
			without.Annotations = map[string]string{"sluice.dev/mode": "off"}
			for _, pod := range []*corev1.Pod{without, with} {
				if err := plane.client.Create(t.Context(), pod, client.DryRunAll); err != nil {
					t.Fatal(pod.Annotations, err)
				}
			}
			waits := len(slices.Concat(with.Spec.InitContainers, with.Spec.Containers)) == 3
			if waits != test.waits || with.Status.QOSClass != without.Status.QOSClass {
				t.Errorf("waits: %t, and the QoS class went from %s to %s", waits, without.Status.QOSClass, with.Status.QOSClass)
			}
		})
	}
}
