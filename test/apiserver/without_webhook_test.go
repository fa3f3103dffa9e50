package apiserver

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Every command must handle an installation with replicas=0, and the webhook can be restored
// afterwards.
func TestScaleWebhookToZeroAndBack(t *testing.T) {
	person := newUpgrading(t)
	person.install(t, "--set", "settings.mutators.quorum-listen=shadow")
	if output := person.install(t, "--set", "replicas=0"); !slices.Equal(output, []string{"replicas: 2 -> 0"}) {
		t.Errorf("output: %q", output)
	}
	want := []string{"ConfigMap sluice-system/sluice", "ConfigMap sluice-system/sluice-values", "MutatingAdmissionPolicy /sluice", "MutatingAdmissionPolicyBinding /sluice"}
	left := remaining(t)
	if slices.Sort(left); !slices.Equal(left, want) {
		t.Errorf("left are %q", left)
	}
	if output := person.install(t); len(output) > 0 {
		t.Errorf("the second time it said %q", output)
	}

	output, code := person.output(t, "verify", "--wait", "60s")
	if code != 0 || !strings.Contains(output, "its admission policy patches pods in namespace default") || !strings.Contains(output, "service-links/disabled") {
		t.Errorf("verify ended with %d", code)
	}
	if output, code := person.output(t, "audit"); code != 0 || !strings.Contains(output, "audit/without-servers") || strings.Contains(output, "audit/policy-differs") {
		t.Errorf("audit ended with %d", code)
	}
	if err := plane.client.Create(t.Context(), statefulSet("default", zookeeper())); err != nil {
		t.Fatal(err)
	}
	pods(t, "the StatefulSet", "default", 2)
	if output, code := person.output(t, "plan"); code != 0 || !strings.Contains(output, "Sluice runs without the webhook") || !strings.Contains(output, "No restarts needed") {
		t.Errorf("plan ended with %d", code)
	}

	// Edited settings reach the policy only with the next install.
	settings := settingsOf(t)
	settings.Data["settings.yaml"] = strings.Replace(settings.Data["settings.yaml"], "mode: enforce", "mode: shadow", 1)
	if err := plane.client.Update(t.Context(), settings, client.FieldOwner("kubectl-edit")); err != nil {
		t.Fatal(err)
	}
	if output, _ := person.output(t, "audit"); !strings.Contains(output, "hold-application is enforce instead of shadow, service-links is enforce instead of shadow") {
		t.Error("audit does not say that the policy differs")
	}
	person.install(t)
	if output, _ := person.output(t, "audit"); strings.Contains(output, "audit/policy-differs") {
		t.Error("installing again does not take the edit over")
	}

	if output := person.install(t, "--set", "replicas=2"); !slices.Equal(output, []string{"replicas: 0 -> 2"}) {
		t.Errorf("output: %q", output)
	}
	if d := server(t); *d.Spec.Replicas != 2 {
		t.Errorf("there are %d servers", *d.Spec.Replicas)
	}
	if output, code := person.output(t, "install", "--set", "replicas=0", "--set", "settings.identity.ports=[9092]"); code == 0 || !strings.Contains(output, "settings.identity.ports requires it") {
		t.Errorf("with ports it ended with %d", code)
	}
	person.install(t, "--set", "replicas=0")
	if output, code := person.output(t, "uninstall"); code != 0 || !strings.Contains(output, "removed mutatingadmissionpolicybinding sluice\nremoved mutatingadmissionpolicy sluice") {
		t.Errorf("uninstall ended with %d", code)
	}
	nothingLeft(t)
	if output, code := person.output(t, "verify"); code != 1 || !strings.Contains(output, "the test ZooKeeper pod was not patched") {
		t.Errorf("afterwards verify ended with %d", code)
	}
}

// An older cluster has no MutatingAdmissionPolicy, which is reported before anything is written.
func TestAnOlderClusterIsInstalledWithoutThePolicy(t *testing.T) {
	freshPlaneLike(t, "1.35")
	person := upgrading{config: adminConfig(t)}
	if output := person.install(t); len(output) != 1 || !strings.HasPrefix(output[0], "skipped the MutatingAdmissionPolicy, which requires Kubernetes 1.36 or later") {
		t.Errorf("output: %q", output)
	}
	if output := person.refused(t, "--set", "replicas=0"); !strings.Contains(output, "requires Kubernetes 1.36 or later") {
		t.Error("it does not say why")
	}
	if output := person.install(t, "--set", "admissionPolicy.enabled=false"); !slices.Equal(output, []string{"admissionPolicy.enabled: true -> false"}) {
		t.Errorf("output: %q", output)
	}
	if err := plane.client.Create(t.Context(), zookeeperPod("default", "zookeeper-0"), client.DryRunAll); err != nil {
		t.Error(err)
	}
	if _, code := person.sluice(t, "uninstall"); code != 0 {
		t.Errorf("uninstall ended with %d", code)
	}
	nothingLeft(t)
}
