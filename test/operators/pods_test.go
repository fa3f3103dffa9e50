// Package operators checks that operators do not treat Sluice's patches as drift. It uses the
// operator's own comparison if that is a Go library, and otherwise a reimplementation that cites
// its source.
package operators

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// podsOf returns the pods of the matching fixtures, as their operator defines them.
func podsOf(t *testing.T, fixtures string) []*corev1.Pod {
	t.Helper()
	files, err := filepath.Glob("../fixtures/" + fixtures + "/input.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures %s: %v", fixtures, err)
	}
	var pods []*corev1.Pod
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for manifest := range strings.SplitSeq(string(text), "\n---\n") {
			pod := new(corev1.Pod)
			if err := yaml.Unmarshal([]byte(manifest), pod); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			if pod.Kind == "Pod" {
				pods = append(pods, pod)
			}
		}
	}
	if len(pods) == 0 {
		t.Fatalf("there is no pod in the fixtures %s", fixtures)
	}
	return pods
}

// admitted returns a pod after Sluice's webhook.
func admitted(t *testing.T, pod *corev1.Pod) *corev1.Pod {
	t.Helper()
	data, err := json.Marshal(pod)
	if err != nil {
		t.Fatal(err)
	}
	root, err := document.ParseJSON(data)
	if err != nil {
		t.Fatal(err)
	}
	s := settings.Default()
	s.Images.Wait, s.Identity.Image, s.Identity.Ports = "ghcr.io/sluice-dev/sluice:v1", "ghcr.io/sluice-dev/sluice:v1", []int{9092}
	line := pipeline.New(s, beside(t))
	result, err := line.Review(t.Context(), pipeline.Request{Root: root, Namespace: pod.Namespace, SkipRules: true, Summarise: true})
	if err != nil {
		t.Fatal(err)
	}
	if !result.Recognised {
		t.Fatalf("%s is not recognised", pod.Name+pod.GenerateName)
	}
	changed := new(corev1.Pod)
	if err := json.Unmarshal(root.AppendJSON(nil), changed); err != nil {
		t.Fatal(err)
	}
	return changed
}

// withIdentity matches the fixtures of operator-managed brokers with mesh identity.
var withIdentity = []string{"../fixtures/identity-strimzi/input.yaml", "../fixtures/identity-koperator/input.yaml"}

// withRacks matches the fixtures of Strimzi brokers that read their rack from a variable.
const withRacks = "../fixtures/rack-strimzi/input.yaml"

// beside returns the cluster state for the fixture pods: a broker config, and the ZooKeeper that it
// makes the broker wait for.
func beside(t *testing.T) surroundings.Surroundings {
	t.Helper()
	const objects = `
apiVersion: v1
kind: ConfigMap
metadata: {name: events-config-0, namespace: streams}
data: {broker-config: "zookeeper.connect=zookeeper:2181"}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper, namespace: streams}
spec: {selector: {app: zookeeper}, ports: [{port: 2181}]}
`
	files := surroundings.NewFiles(settings.Default().Mesh.RootNamespace, "streams")
	all := []byte(objects)
	for _, file := range append([]string{withRacks}, withIdentity...) {
		identified, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(append(all, "---\n"...), identified...)
	}
	for object, err := range document.Read(document.NewFile("beside.yaml", all)) {
		if err == nil {
			err = files.Add(object)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// received returns a pod as webhooks receive it, after defaulting and the built-in admission
// plugins.
func received(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	if pod.Name == "" {
		pod.Name = pod.GenerateName + "x7k2p"
	}
	spec := &pod.Spec
	spec.EnableServiceLinks = new(true)
	spec.DNSPolicy = corev1.DNSClusterFirst
	spec.SchedulerName = corev1.DefaultSchedulerName
	spec.Priority = new(int32(0))
	spec.PreemptionPolicy = new(corev1.PreemptLowerPriority)
	if spec.SecurityContext == nil {
		spec.SecurityContext = &corev1.PodSecurityContext{}
	}
	if spec.RestartPolicy == "" {
		spec.RestartPolicy = corev1.RestartPolicyAlways
	}
	if spec.ServiceAccountName == "" {
		spec.ServiceAccountName = "default"
	}
	spec.DeprecatedServiceAccount = spec.ServiceAccountName
	spec.Tolerations = append(spec.Tolerations,
		corev1.Toleration{Key: "node.kubernetes.io/not-ready", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(300))},
		corev1.Toleration{Key: "node.kubernetes.io/unreachable", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(300))})
	token := corev1.Volume{Name: "kube-api-access-8x2lz", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{DefaultMode: new(int32(420))}}}
	spec.Volumes = append(spec.Volumes, token)
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			container := &containers[i]
			container.ImagePullPolicy = corev1.PullIfNotPresent
			container.TerminationMessagePath = corev1.TerminationMessagePathDefault
			container.TerminationMessagePolicy = corev1.TerminationMessageReadFile
			for j := range container.Ports {
				container.Ports[j].Protocol = corev1.ProtocolTCP
			}
			container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: token.Name, ReadOnly: true, MountPath: "/var/run/secrets/kubernetes.io/serviceaccount"})
		}
	}
	return pod
}

const rewriteProbes = "sidecar.istio.io/rewriteAppHTTPProbers"

// injected returns a pod with istio-proxy, as Istio's webhook adds it after Sluice's. test/istio runs
// the real injector on Koperator's pods.
func injected(pod *corev1.Pod, native bool) *corev1.Pod {
	pod = pod.DeepCopy()
	proxy := corev1.Container{Name: "istio-proxy", Image: "docker.io/istio/proxyv2:1.31.0", Args: []string{"proxy", "sidecar"}}
	if native {
		proxy.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		pod.Spec.InitContainers = append([]corev1.Container{{Name: "istio-init", Image: proxy.Image}, proxy}, pod.Spec.InitContainers...)
	} else {
		pod.Spec.InitContainers = append(pod.Spec.InitContainers, corev1.Container{Name: "istio-init", Image: proxy.Image})
		pod.Spec.Containers = append(pod.Spec.Containers, proxy)
	}
	pod.Spec.Volumes = append([]corev1.Volume{{Name: "istio-envoy", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}, pod.Spec.Volumes...)
	if pod.Annotations == nil {
		pod.Annotations = map[string]string{}
	}
	pod.Annotations["sidecar.istio.io/status"] = `{"initContainers":["istio-init"],"containers":["istio-proxy"]}`
	if pod.Annotations["prometheus.istio.io/merge-metrics"] != "false" {
		pod.Annotations["prometheus.io/port"], pod.Annotations["prometheus.io/path"] = "15020", "/stats/prometheus"
	}
	for _, container := range pod.Spec.Containers {
		if probe := container.ReadinessProbe; probe != nil && probe.Exec == nil && pod.Annotations[rewriteProbes] != "false" {
			probe.ProbeHandler = corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/app-health/" + container.Name + "/readyz", Port: intstr.FromInt32(15020)}}
		}
	}
	pod.Labels["security.istio.io/tlsMode"] = "istio"
	return pod
}

// running returns a pod as the operator sees it: stored, scheduled and started.
func running(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	pod.UID, pod.ResourceVersion = types.UID("2d9f4a5e"), "4711"
	pod.Spec.NodeName = "node-1"
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning}
	return pod
}

// created runs a new pod through Sluice, Istio, and Sluice again.
func created(t *testing.T, pod *corev1.Pod, native bool) *corev1.Pod {
	t.Helper()
	return running(admitted(t, injected(admitted(t, received(pod)), native)))
}
