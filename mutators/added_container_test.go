package mutators

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// reviewOfBroker returns a review of a broker pod. Each argument holds flow-style YAML fields, and
// limits the items of a LimitRange, or "" if none can be seen.
func reviewOfBroker(t *testing.T, spec, container, limits string) *Review {
	t.Helper()
	text := "---\n{apiVersion: v1, kind: Pod, metadata: {name: k}, spec: {containers: [{name: k, image: 'confluentinc/cp-kafka:7.9.0', " + container + "}], " + spec + "}}"
	if limits != "" {
		text += "\n---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: events}, spec: {limits: [" + limits + "]}}"
	}
	var root *document.Node
	state := surroundings.NewFiles("istio-system", "")
	for doc, err := range document.Read(document.NewFile("k.yaml", []byte(text))) {
		if err == nil && root != nil {
			err = state.AddContext(doc)
		}
		if err != nil {
			t.Fatal(err)
		}
		if root == nil {
			root = doc.Root
		}
	}
	return NewReview(workload.Recognise(t.Context(), root, "", state), document.NewEditor(root), new(settings.Default()), state, "events")
}

func compact(node *document.Node) string {
	if node == nil {
		return ""
	}
	return strings.ReplaceAll(string(node.AppendJSON(nil)), `"`, "")
}

func TestInjectedResourcesFollowTheApplication(t *testing.T) {
	t.Parallel()
	const (
		burstable = "resources: {requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 2, memory: 2Gi}}"
		harmless  = "{type: PersistentVolumeClaim}"
		small     = "{limits:{cpu:100m,memory:64Mi},requests:{cpu:10m,memory:16Mi}}"
		fixed     = "{limits:{cpu:100m,memory:64Mi},requests:{cpu:100m,memory:64Mi}}"
	)
	for name, test := range map[string]struct{ spec, container, limits, want string }{
		"BestEffort":             {"", "", harmless, ""},
		"Burstable":              {"", burstable, harmless, small},
		"Guaranteed":             {"", "resources: {limits: {cpu: 2, memory: 2Gi}}", harmless, fixed},
		"Guaranteed by defaults": {"", "", "{type: Container, max: {cpu: 2, memory: 2Gi}}", fixed},
		"LimitRanges unseen":     {"", burstable, "", small},
		"unseen in admission":    {"", burstable + ", terminationMessagePath: /t", "", "{limits:{cpu:2,memory:2Gi},requests:{cpu:1,memory:1Gi}}"},
		"pod minimum": {"", "resources: {requests: {cpu: 1, memory: 1Gi}, limits: {memory: 1Gi}}", "{type: Pod, min: {cpu: 300m, memory: 512Mi}}",
			"{limits:{memory:64Mi},requests:{cpu:10m,memory:16Mi}}"},
		"pod-level resources": {"resources: {limits: {cpu: 1}}", "", harmless, ""},
		"never more than the application": {"", "resources: {requests: {cpu: 5m, memory: 1Gi}, limits: {cpu: 50m, memory: 2Gi}}",
			"{type: Container, maxLimitRequestRatio: {cpu: 10}}", "{limits:{cpu:50m,memory:64Mi},requests:{cpu:5m,memory:16Mi}}"},
		"storage request only": {"", "resources: {requests: {ephemeral-storage: 1Gi}}", harmless, "{requests:{ephemeral-storage:16Mi}}"},
		"storage minimum": {"", "resources: {limits: {ephemeral-storage: 1Gi}}", "{type: Container, min: {ephemeral-storage: 100Mi}}",
			"{limits:{ephemeral-storage:100Mi},requests:{ephemeral-storage:100Mi}}"},
	} {
		if got := compact(reviewOfBroker(t, test.spec, test.container, test.limits).injectedResources(t.Context(), true).node()); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestInjectedContainersRunAsAnAllowedUser(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ pod, container, want string }{
		"left to the image or the platform": {"", "", ""},
		"inherited from the pod":            {"runAsUser: 1001", "", ""},
		"the application's":                 {"", "runAsUser: 1000680000", "1000680000"},
		"root pod":                          {"runAsUser: 0", "", "65532"},
		"root pod, non-root application":    {"runAsUser: 0", "runAsUser: 1001", "1001"},
		"root application":                  {"", "runAsUser: 0", ""},
		"the proxy's UID is not copied":     {"", "runAsUser: 1337", ""},
	} {
		review := reviewOfBroker(t, "securityContext: {"+test.pod+"}", "securityContext: {"+test.container+"}", "")
		if got := compact(review.restrictedContext().Get("runAsUser")); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestClassPathFromAnotherSourceIsKept(t *testing.T) {
	t.Parallel()
	for container, want := range map[string]string{
		"envFrom: [{secretRef: {name: s}}]": "[{name:CLASSPATH,value:$(CLASSPATH):/p.jar}]",
		"env: [{name: CLASSPATH, valueFrom: {secretKeyRef: {name: s, key: k}}}]": "[{name:SLUICE_CLASSPATH,valueFrom:{secretKeyRef:{name:s,key:k}}}," +
			"{name:CLASSPATH,value:$(SLUICE_CLASSPATH):/p.jar}]",
	} {
		review := reviewOfBroker(t, "", container, "")
		process := review.Workload.Processes[0]
		for range 2 {
			extendClassPath(review, process, "/p.jar")
		}
		if got := compact(process.Container.Get("env")); got != want {
			t.Errorf("%s: got %s, want %s", container, got, want)
		}
	}
}
