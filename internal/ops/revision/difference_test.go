package revision

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestDifferencesNameEachFieldAndNoSecret(t *testing.T) {
	const before = `
metadata:
  annotations: {name: hunter1, sluice.dev/rack: shadow}
spec:
  terminationGracePeriodSeconds: 30
  initContainers: [{name: format}, {name: chown}]
  containers:
    - name: kafka
      image: apache/kafka:4.2.0
      args: [--override, ssl.key.password=hunter1]
      env: [{name: JAAS, value: hunter1}, {name: OLD, value: hunter1}, {name: TWICE, value: a}, {name: TWICE, value: hunter1}]
      readinessProbe: {httpGet: {port: 80, path: "/?token=hunter1", httpHeaders: [{name: Authorization, value: hunter1}]}}
      resources: {limits: {memory: 1Gi}}
  volumes:
    - {name: keys, csi: {driver: vault, volumeAttributes: {key: hunter1}}}
    - {name: data, hostPath: {path: /data}}
`
	after := strings.NewReplacer("hunter1", "hunter2", "4.2.0", "4.3.1", "shadow}", "\"en\\eforce\"}\n  labels: {tier: gold}", ": 30", ": 60", "1Gi", "2Gi",
		"[{name: format}, {name: chown}]", "[{name: chown}, {name: format}]", "env: [", "env: [{name: NEW, value: hunter2}, ", "{name: OLD, value: hunter1}, ", "",
		"hostPath: {path: /data}", "emptyDir: {}").Replace(before)
	var from, to corev1.PodTemplateSpec
	for text, into := range map[string]*corev1.PodTemplateSpec{before: &from, after: &to} {
		if err := yaml.UnmarshalStrict([]byte(text), into); err != nil {
			t.Fatal(err)
		}
	}
	var all []Difference
	var got strings.Builder
	if err := differences(&from, &to, func(d Difference) { all = append(all, d); fmt.Fprintln(&got, d) }); err != nil {
		t.Fatal(err)
	}
	const want = `metadata.annotations[name]: changed
metadata.annotations[sluice.dev/rack]: shadow -> "en\x1bforce"
metadata.labels[tier]: added gold
spec.containers[kafka].args: changed
spec.containers[kafka].env[JAAS].value: changed
spec.containers[kafka].env[NEW]: added
spec.containers[kafka].env[OLD]: removed
spec.containers[kafka].env[TWICE#3].value: changed
spec.containers[kafka].image: apache/kafka:4.2.0 -> apache/kafka:4.3.1
spec.containers[kafka].readinessProbe.httpGet.httpHeaders[Authorization].value: changed
spec.containers[kafka].readinessProbe.httpGet.path: changed
spec.containers[kafka].resources.limits[memory]: 1Gi -> 2Gi
spec.initContainers: reordered
spec.terminationGracePeriodSeconds: 30 -> 60
spec.volumes[data].emptyDir: added
spec.volumes[data].hostPath.path: removed
spec.volumes[keys].csi.volumeAttributes[key]: changed
`
	if got.String() != want {
		t.Errorf("got:\n%s", &got)
	}
	if encoded, err := json.Marshal(all); err != nil || strings.Contains(string(encoded), "hunter") {
		t.Errorf("%s: %v", encoded, err)
	}
}
