package istio

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/verdict"
)

// operatorPod returns the first pod of a fixture, with more annotations.
func operatorPod(t *testing.T, fixture string, annotations map[string]string) *corev1.Pod {
	t.Helper()
	text, err := os.ReadFile("../fixtures/" + fixture + "/input.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for manifest := range strings.SplitSeq(string(text), "\n---\n") {
		pod := new(corev1.Pod)
		if strings.Contains(manifest, "\nkind: Pod\n") {
			if err := yaml.Unmarshal([]byte(manifest), pod); err != nil {
				t.Fatal(err)
			}
			pod.Annotations = maps.Clone(annotations)
			return pod
		}
	}
	t.Fatalf("%s has no pod", fixture)
	return nil
}

// Istio's real injector overwrites a field of Koperator's exactly when the rule reports it, before
// and after the injection. test/operators checks drift.Changed against Koperator's own comparison.
func TestRulePredictsWhatIstioOverwritesInKoperatorsPods(t *testing.T) {
	const probes, metrics = string(drift.Probes), string(drift.Metrics)
	for _, test := range []struct {
		fixture     string
		annotations map[string]string
		want        string
	}{
		{"koperator", map[string]string{}, ""},
		{"koperator", map[string]string{"prometheus.io/scrape": "true"}, ""},
		{"koperator", map[string]string{"prometheus.io/port": "9020"}, "prometheus.io/port"},
		{"koperator", map[string]string{"prometheus.io/path": "/metrics"}, "prometheus.io/path"},
		{"koperator", map[string]string{"prometheus.io/port": "9020", "prometheus.io/scrape": "false"}, ""},
		{"koperator", map[string]string{"prometheus.io/port": "15020", "prometheus.io/path": "/metrics"}, ""},
		{"koperator", map[string]string{"prometheus.io/port": "9020", metrics: "false"}, ""},
		{"koperator", map[string]string{"traffic.sidecar.istio.io/excludeInboundPorts": "9020", "kubectl.kubernetes.io/default-container": "other"}, ""},
		{"koperator-kraft", map[string]string{}, "readinessProbe"},
		{"koperator-kraft", map[string]string{probes: "never"}, "readinessProbe"},
		{"koperator-kraft", map[string]string{probes: "false"}, ""},
	} {
		t.Run(fmt.Sprint(test.fixture, test.annotations), func(t *testing.T) {
			pod := operatorPod(t, test.fixture, test.annotations)
			pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "kafka.banzaicloud.io/v1beta1", Kind: "KafkaCluster", Name: "events", Controller: new(true)}}
			pod.Spec.SecurityContext = &corev1.PodSecurityContext{FSGroup: new(int64(1000))}
			pod.Annotations["banzaicloud.com/last-applied"] = string(marshaled(t, pod))
			before := marshaled(t, pod)
			eachOrder(t, func(t *testing.T, _ Options, pass func(*testing.T, []byte) []byte) {
				after := pass(t, before)
				root, err := document.ParseJSON(after)
				if err != nil {
					t.Fatal(err)
				}
				if field, err := drift.Changed(root); err != nil || !strings.Contains(field, test.want) || (field == "") != (test.want == "") {
					t.Errorf("the webhooks changed %q, want %q: %v", field, test.want, err)
				}
				for when, pod := range map[string][]byte{"before": before, "after": after} {
					_, result := sluice(t, pod)
					if reported := slices.ContainsFunc(result.Verdict.Findings, func(finding verdict.Finding) bool {
						return finding.Rule == "mesh/operator-replaces-pods"
					}); reported != (test.want != "") {
						t.Errorf("%s the injection, the rule reports: %t", when, reported)
					}
				}
			})
		})
	}
}

func marshaled(t *testing.T, pod *corev1.Pod) []byte {
	t.Helper()
	data, err := json.Marshal(pod)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
