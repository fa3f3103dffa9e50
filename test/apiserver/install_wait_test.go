package apiserver

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestInstallWaitsForTheNewPods(t *testing.T) {
	user := newUpgrading(t)
	run := func(code int, want string, arguments ...string) {
		t.Helper()
		output, got := user.output(t, append([]string{"install"}, arguments...)...)
		if wantText(t, output, want); got != code {
			t.Fatalf("install %q ended with %d, want %d", arguments, got, code)
		}
	}
	run(1, "has no ready pod", "--wait=3s", "--timeout", "5m", "--set", "replicas=1,webhooks.failurePolicy=Fail")

	runNode(t, "sluice-system")
	run(0, "ok: the webhook receives pods in namespace default", "--wait", "2m")
	pod := zookeeperPod("default", "first")
	if err := plane.client.Create(t.Context(), pod, client.DryRunAll); err != nil || pod.Annotations["sluice.dev/summary"] == "" {
		t.Fatalf("the first pod after the installation is not patched: %v", err)
	}

	// The old pod answers, but the new one cannot be created.
	limits := &corev1.LimitRange{ObjectMeta: named("sluice-system", "small"), Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Mi")}},
	}}}
	if err := plane.client.Create(t.Context(), limits); err != nil {
		t.Fatal(err)
	}
	run(1, "old webhook pods are still serving", "--wait=3s", "--set", "log.level=debug")
	if err := plane.client.Delete(t.Context(), limits); err != nil {
		t.Fatal(err)
	}

	// The test pod goes to a namespace that the webhook selects.
	const selecting = "webhooks.namespaceRequirements=[{key: kafka, operator: Exists}]"
	run(0, "selects no namespace yet", "--wait", "--set", selecting, "--set", "log.level=warn")
	namespace := newNamespace(t, map[string]string{"kafka": "true"}, nil)
	run(0, "receives pods in namespace "+namespace, "--wait", "--set", "settings.mode=shadow,settings.actions.default=deny")
}

func TestServerDryRunUsesTheStoredValuesAndChangesNothing(t *testing.T) {
	user := newUpgrading(t)
	output, _ := user.output(t, "install", "--dry-run=server")
	wantText(t, output, "would have applied deployment sluice")
	wantText(t, output, "cannot check the objects in namespace sluice-system")
	nothingLeft(t)

	user.install(t, "--dry-run=none", "--set", "replicas=3,settings.mode=shadow")
	objects, version := len(remaining(t)), settingsOf(t).ResourceVersion
	output, code := user.output(t, "install", "--dry-run=server", "--wait", "--set", "settings.mode=enforce,networkPolicy.enabled=false")
	wantText(t, output, "settings.mode: shadow -> enforce")
	wantText(t, output, "would have removed networkpolicy sluice")
	if code != 0 || strings.Contains(output, "replicas:") {
		t.Errorf("the dry run ended with %d, or lost the stored replicas", code)
	}
	output, _ = user.output(t, "install", "--dry-run=server", "--set", "nodeSelector.a b=c")
	wantText(t, output, "the preflight checks failed")
	output, _ = user.output(t, "uninstall", "--dry-run=server", "--timeout", "1m")
	wantText(t, output, "would have removed deployment sluice")
	output, _ = user.output(t, "uninstall", "--timeout", "1ns")
	wantText(t, output, "--timeout 1ns has passed")
	if len(remaining(t)) != objects || settingsOf(t).ResourceVersion != version {
		t.Error("a dry run changed the installation")
	}
}
