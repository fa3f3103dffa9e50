package operators

import (
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// The annotations by which Strimzi compares pods, as PodRevision.hasChanged does
// (cluster-operator/src/main/java/io/strimzi/operator/cluster/model/PodRevision.java of
// strimzi/strimzi-kafka-operator).
var revisions = []string{"strimzi.io/revision", "strimzi.io/resource-revision"}

// rolls reimplements Strimzi's reasons to act on a pod, from ReconcilerUtils.reasonsToRestartPod
// and StrimziPodSetController: strimzi.io annotations, the pod set's selector labels, and, for
// in-place resizing, the resources of shared containers
// (InPlacePodResizingUtils.patchPodResources).
func rolls(current, desired *corev1.Pod) []string {
	var reasons []string
	for _, revision := range revisions {
		if current.Annotations[revision] != desired.Annotations[revision] {
			reasons = append(reasons, revision)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(desired.Annotations)) {
		if strings.HasPrefix(key, "strimzi.io/") && !slices.Contains(revisions, key) && current.Annotations[key] != desired.Annotations[key] {
			reasons = append(reasons, key)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(desired.Labels)) {
		if current.Labels[key] != desired.Labels[key] {
			reasons = append(reasons, key)
		}
	}
	for _, container := range desired.Spec.Containers {
		i := slices.IndexFunc(current.Spec.Containers, func(c corev1.Container) bool { return c.Name == container.Name })
		if i < 0 || !equalResources(current.Spec.Containers[i].Resources, container.Resources) {
			reasons = append(reasons, "the resources of "+container.Name)
		}
	}
	return reasons
}

func equalResources(a, b corev1.ResourceRequirements) bool {
	return maps.Equal(a.Limits, b.Limits) && maps.Equal(a.Requests, b.Requests)
}

func TestStrimziSeesNoReasonToRestartWhatSluiceChanges(t *testing.T) {
	for _, desired := range podsOf(t, "strimzi*") {
		for _, native := range []bool{false, true} {
			current := created(t, desired, native)
			if reasons := rolls(current, desired); len(reasons) > 0 {
				t.Errorf("%s: %q", desired.Name, reasons)
			}
			if current.Annotations["proxy.istio.io/config"] == desired.Annotations["proxy.istio.io/config"] {
				t.Errorf("%s: Sluice has changed nothing: the test proves nothing", desired.Name)
			}
		}
	}
}

// The fixture has the fields of a pod of Strimzi 1.2. A broker gets the plugin, the Secret and labels
// that the operator ignores. Its broker config must stay unchanged, because Strimzi compares it with the
// running broker's (KafkaConfigurationDiff.java).
func TestStrimziSeesNoReasonToRestartBrokersWithTheIdentity(t *testing.T) {
	desired := podsOf(t, "identity-strimzi")[0]
	desired.Spec.InitContainers = nil // istio-proxy
	for _, native := range []bool{false, true} {
		current := created(t, desired, native)
		if reasons := rolls(current, desired); len(reasons) > 0 {
			t.Errorf("native=%v: %q", native, reasons)
		}
		if current.Labels["sluice.dev/identity-9092"] != "mesh" {
			t.Errorf("native=%v: the broker does not use mesh identity: %v", native, current.Annotations)
		}
		was, is := kafka(desired), kafka(current)
		if !slices.Equal(is.ReadinessProbe.Exec.Command, was.ReadinessProbe.Exec.Command) || !slices.Equal(is.LivenessProbe.Exec.Command, was.LivenessProbe.Exec.Command) {
			t.Errorf("native=%v: a probe has changed: %+v", native, is)
		}
		if !slices.Equal(is.Command, was.Command) || !slices.Equal(is.Args, was.Args) || !slices.Equal(is.VolumeMounts[:len(was.VolumeMounts)], was.VolumeMounts) {
			t.Errorf("native=%v: what starts the broker, or what it reads, has changed: %+v", native, is)
		}
	}
}

// Strimzi names the rack variable but does not set it.
func TestStrimziSeesNoReasonToRestartBrokersWithTheirZone(t *testing.T) {
	given := 0
	for _, desired := range podsOf(t, "rack-strimzi") {
		current := created(t, desired, true)
		if reasons := rolls(current, desired); len(reasons) > 0 {
			t.Errorf("%s: %q", desired.Name, reasons)
		}
		if slices.ContainsFunc(current.Spec.Containers[0].Env, func(one corev1.EnvVar) bool { return one.Name == "ZONE" && one.ValueFrom != nil }) {
			given++
		}
	}
	if given != 2 {
		t.Errorf("%d pods know their zone, want a broker and a worker of Connect", given)
	}
}

func TestTheRestatedRuleSeesAReason(t *testing.T) {
	for name, change := range map[string]func(*corev1.Pod){
		"another revision":  func(p *corev1.Pod) { p.Annotations["strimzi.io/revision"] = "other" },
		"no revision":       func(p *corev1.Pod) { delete(p.Annotations, "strimzi.io/revision") },
		"a label is gone":   func(p *corev1.Pod) { delete(p.Labels, "strimzi.io/cluster") },
		"other resources":   func(p *corev1.Pod) { p.Spec.Containers[0].Resources.Limits = corev1.ResourceList{"cpu": {}} },
		"another container": func(p *corev1.Pod) { p.Spec.Containers[0].Name = "other" },
	} {
		desired := podsOf(t, "strimzi")[0]
		current := running(received(desired))
		if reasons := rolls(current, desired); len(reasons) > 0 {
			t.Fatalf("the pod as it is has the reasons %q", reasons)
		}
		change(current)
		if len(rolls(current, desired)) == 0 {
			t.Errorf("%s is no reason", name)
		}
	}
}

// Sluice never changes the command of an operator's pod.
func TestCommandsOfOperatorsStay(t *testing.T) {
	for _, fixtures := range []string{"strimzi*", "koperator*", "event-streams", "pravega-zookeeper"} {
		for _, desired := range podsOf(t, fixtures) {
			current := created(t, desired, false)
			for _, container := range desired.Spec.Containers {
				i := slices.IndexFunc(current.Spec.Containers, func(c corev1.Container) bool { return c.Name == container.Name })
				if i < 0 || !slices.Equal(current.Spec.Containers[i].Command, container.Command) || !slices.Equal(current.Spec.Containers[i].Args, container.Args) {
					t.Errorf("%s: the command of %s has changed", desired.Name+desired.GenerateName, container.Name)
				}
			}
		}
	}
}
