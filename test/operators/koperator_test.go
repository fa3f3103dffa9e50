package operators

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/banzaicloud/k8s-objectmatcher/patch"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/mesh"
)

// differs returns Koperator's diff for a pod. handleRollingUpgrade in pkg/resources/kafka/kafka.go
// of banzaicloud/koperator and adobe/koperator replaces the pod unless it is empty.
func differs(t *testing.T, current, desired *corev1.Pod) string {
	t.Helper()
	desired = desired.DeepCopy()
	if len(desired.Spec.Tolerations) > 0 {
		for _, toleration := range current.Spec.Tolerations {
			if !slices.Contains(desired.Spec.Tolerations, toleration) {
				desired.Spec.Tolerations = append(desired.Spec.Tolerations, toleration)
			}
		}
	}
	result, err := patch.DefaultPatchMaker.Calculate(current, desired)
	if err != nil {
		t.Fatal(err)
	}
	// The audit must find a changed field exactly if the operator does.
	pod := current.DeepCopy()
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "kafka.banzaicloud.io/v1beta1", Kind: "KafkaCluster", Name: "events", Controller: new(true)}}
	data, err := json.Marshal(pod)
	if err != nil {
		t.Fatal(err)
	}
	if field, err := drift.Changed(documenttest.Parse(t, string(data))); err != nil || (field == "") != result.IsEmpty() {
		t.Errorf("the operator's patch is %s, and the audit reports %q, %v", result.Patch, field, err)
	}
	if result.IsEmpty() {
		return ""
	}
	return string(result.Patch)
}

// applied returns a pod as Koperator creates it, with its last-applied annotation.
func applied(t *testing.T, desired *corev1.Pod) *corev1.Pod {
	t.Helper()
	pod := desired.DeepCopy()
	if err := patch.DefaultAnnotator.SetLastAppliedAnnotation(pod); err != nil {
		t.Fatal(err)
	}
	return pod
}

// afterInject returns the fixtures' pods with the annotation that sluice inject gives KRaft controllers.
func afterInject(t *testing.T) []*corev1.Pod {
	t.Helper()
	pods := podsOf(t, "koperator*")
	for _, pod := range pods {
		if pod.Labels["isControllerNode"] == "true" {
			pod.Annotations = map[string]string{rewriteProbes: "false"}
		}
	}
	return pods
}

func TestKoperatorSeesWhatIstioOverwrites(t *testing.T) {
	scraped := podsOf(t, "koperator")[0]
	scraped.Annotations = map[string]string{"prometheus.io/port": "9020"}
	for field, desired := range map[string]*corev1.Pod{"tcpSocket": podsOf(t, "koperator-kraft")[0], "prometheus.io/port": scraped} {
		for _, native := range []bool{false, true} {
			if patch := differs(t, created(t, applied(t, desired), native), desired); !strings.Contains(patch, field) {
				t.Errorf("native=%v: the patch %q lacks %s", native, patch, field)
			}
		}
	}
}

func TestKoperatorSeesNoDifferenceInWhatSluiceChanges(t *testing.T) {
	for _, desired := range afterInject(t) {
		for _, native := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s native=%v", desired.GenerateName, native), func(t *testing.T) {
				current := created(t, applied(t, desired), native)
				if links := current.Spec.EnableServiceLinks; links == nil || *links {
					t.Error("Sluice has changed nothing: the test proves nothing")
				}
				if patch := differs(t, current, desired); patch != "" {
					t.Errorf("the operator would replace the pod over and over, to change\n%s", patch)
				}
			})
		}
	}
}

// The wait container is inserted before the operator's containers.
func TestKoperatorSeesNoDifferenceInABrokerThatWaits(t *testing.T) {
	desired := podsOf(t, "koperator")[0]
	current := created(t, applied(t, desired), true)
	if !slices.ContainsFunc(current.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == mesh.WaitContainer }) {
		t.Fatal("nothing waits")
	}
	if patch := differs(t, current, desired); patch != "" {
		t.Errorf("the operator would replace the pod over and over, to change\n%s", patch)
	}
}

// Koperator compares CLASSPATH, so the plugin goes into a directory that is already on it.
func TestKoperatorSeesNoDifferenceInBrokersWithTheIdentity(t *testing.T) {
	desired := podsOf(t, "identity-koperator")[0]
	desired.Spec.InitContainers = desired.Spec.InitContainers[1:] // the first one is Istio's
	for _, native := range []bool{false, true} {
		current := created(t, applied(t, desired), native)
		if patch := differs(t, current, desired); patch != "" {
			t.Errorf("native=%v: the operator would replace the pod over and over, to change\n%s", native, patch)
		}
		brought := slices.ContainsFunc(current.Spec.InitContainers, func(c corev1.Container) bool {
			return c.Name == "sluice-principal" && len(c.VolumeMounts) > 0 && c.VolumeMounts[0].Name == "extensions"
		})
		if !brought || current.Labels["sluice.dev/identity-9092"] != "mesh" {
			t.Errorf("native=%v: the broker does not use mesh identity: %v", native, current.Annotations)
		}
	}
}

func TestWithoutSluiceKoperatorSeesNoDifferenceEither(t *testing.T) {
	for _, desired := range afterInject(t) {
		if patch := differs(t, running(injected(received(applied(t, desired)), false)), desired); patch != "" {
			t.Errorf("%s: what stands for the API server and for Istio differs by\n%s", desired.GenerateName, patch)
		}
	}
}

// Changes each field that the catalogue lists as compared.
func TestKoperatorComparesEachListedField(t *testing.T) {
	desired := podsOf(t, "koperator")[1]
	desired.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{}}
	desired.Spec.Hostname, desired.Spec.Subdomain = "events-1", "events-headless"
	desired.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "pull"}}
	desired.Spec.NodeSelector = map[string]string{"pool": "kafka"}
	desired.Spec.PriorityClassName, desired.Spec.ServiceAccountName = "high", "kafka"
	desired.Spec.SecurityContext = &corev1.PodSecurityContext{FSGroup: new(int64(1000))}
	desired.Spec.Tolerations = []corev1.Toleration{{Key: "kafka", Operator: corev1.TolerationOpExists}}
	changes := map[string]func(*corev1.Pod){
		"metadata annotations":               func(p *corev1.Pod) { p.Annotations["proxy.istio.io/config"] += " " },
		"metadata labels":                    func(p *corev1.Pod) { p.Labels["brokerId"] = "7" },
		"spec affinity":                      func(p *corev1.Pod) { p.Spec.Affinity = nil },
		"spec containers":                    func(p *corev1.Pod) { kafka(p).Command[2] += " --override a=b" },
		"spec hostname":                      func(p *corev1.Pod) { p.Spec.Hostname = "other" },
		"spec imagePullSecrets":              func(p *corev1.Pod) { p.Spec.ImagePullSecrets = nil },
		"spec initContainers":                func(p *corev1.Pod) { p.Spec.InitContainers[0].Image = "other" },
		"spec nodeSelector":                  func(p *corev1.Pod) { p.Spec.NodeSelector["pool"] = "other" },
		"spec priorityClassName":             func(p *corev1.Pod) { p.Spec.PriorityClassName = "low" },
		"spec restartPolicy":                 func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyAlways },
		"spec securityContext":               func(p *corev1.Pod) { *p.Spec.SecurityContext.FSGroup = 1 },
		"spec serviceAccountName":            func(p *corev1.Pod) { p.Spec.ServiceAccountName = "other" },
		"spec subdomain":                     func(p *corev1.Pod) { p.Spec.Subdomain = "other" },
		"spec terminationGracePeriodSeconds": func(p *corev1.Pod) { *p.Spec.TerminationGracePeriodSeconds = 30 },
		"spec tolerations":                   func(p *corev1.Pod) { p.Spec.Tolerations = nil },
		"spec volumes":                       func(p *corev1.Pod) { p.Spec.Volumes = p.Spec.Volumes[:1] },
	}
	var compared []string
	for _, row := range catalogue.BuiltIn().Distributions() {
		if row.Name == "koperator-kafka" {
			for _, path := range row.Owner.Compares {
				compared = append(compared, strings.Join(path, " "))
			}
		}
	}
	if tested := slices.Sorted(maps.Keys(changes)); !slices.Equal(tested, compared) {
		t.Errorf("the row says\n%q, tested are\n%q", compared, tested)
	}
	for field, change := range changes {
		current := created(t, applied(t, desired), false)
		if patch := differs(t, current, desired); patch != "" {
			t.Fatalf("the pod as it is differs by %s", patch)
		}
		change(current)
		if differs(t, current, desired) == "" {
			t.Errorf("%s: the operator sees no difference, but the row says that it compares the field", field)
		}
	}
}

// kafka returns the broker's container, which follows istio-proxy.
func kafka(p *corev1.Pod) *corev1.Container {
	return &p.Spec.Containers[slices.IndexFunc(p.Spec.Containers, func(c corev1.Container) bool { return c.Name == "kafka" })]
}

func TestSluiceLeavesAnAnnotationOfKoperatorsAlone(t *testing.T) {
	desired := podsOf(t, "koperator")[1]
	const config = "proxy.istio.io/config"
	if desired.Annotations[config] == "" {
		t.Fatal("the fixture has no annotation")
	}
	if got := created(t, applied(t, desired), false).Annotations[config]; got != desired.Annotations[config] {
		t.Errorf("the annotation was %s and is %s", desired.Annotations[config], got)
	}
	// The annotation is added if the operator did not set it.
	without := podsOf(t, "koperator")[0]
	var said map[string]any
	if err := json.Unmarshal([]byte(created(t, applied(t, without), false).Annotations[config]), &said); err != nil || said["holdApplicationUntilProxyStarts"] != true {
		t.Errorf("the annotation says %v, %v", said, err)
	}
}
