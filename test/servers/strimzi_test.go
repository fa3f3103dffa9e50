package servers

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/sluice-dev/sluice/cli"
)

// strimziReleases are the last release with ZooKeeper, the first whose User Operator can ignore
// users, the last that serves both API versions, and the current one.
var strimziReleases = []strimziRelease{
	{version: "0.45.0", kafka: "3.9.0", generator: "0.45.0", served: []string{"v1beta2"}, zooKeeper: true},
	{version: "0.48.0", kafka: "4.1.0", generator: "1.2.0", served: []string{"v1beta2"}},
	{version: "0.51.0", kafka: "4.2.0", generator: "1.2.0", served: []string{"v1beta2", "v1"}},
	{version: "1.2.0", kafka: "4.3.1", generator: "1.2.0", served: []string{"v1"}},
}

const (
	identitySettings = "{mutators: {principal-builder: enforce}, identity: {ports: [9092], image: example.org/sluice:1, clients: true}}"
	engineFactory    = "MeshIdentitySslEngineFactory"
)

// strimziInput fills in testdata/strimzi.yaml.tmpl.
type strimziInput struct {
	API, Kafka, Rack, Annotations string
	Pools                         bool
	// Operator is the version of a Cluster Operator that is among the manifests, if any.
	Operator string
}

func (in strimziInput) manifests(t *testing.T) string {
	t.Helper()
	var text strings.Builder
	if err := template.Must(template.ParseFiles("testdata/strimzi.yaml.tmpl")).Execute(&text, in); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestStrimziAcceptsWhatInjectWrites(t *testing.T) {
	for _, release := range matrix(strimziReleases) {
		t.Run(release.version, func(t *testing.T) {
			run := strimziRun{release, release.load(t)}
			for _, api := range release.served {
				input := strimziInput{API: api, Kafka: release.kafka, Annotations: "{}", Pools: true}
				t.Run(api, func(t *testing.T) { run.mutators(t, input) })
				if release.zooKeeper {
					input.Pools = false
					t.Run(api+" with ZooKeeper", func(t *testing.T) { run.mutators(t, input) })
				}
			}
			t.Run("controls", run.controls)
		})
	}
}

// strimziRun checks the output of inject against one release.
type strimziRun struct {
	strimziRelease
	api *strimziAPI
}

func (r strimziRun) mutators(t *testing.T, input strimziInput) {
	t.Run("defaults", func(t *testing.T) {
		before := input.manifests(t)
		after := r.inject(t, before, "{}")
		originals := strimziResources(t, before)
		for i, resource := range strimziResources(t, after) {
			if reflect.DeepEqual(resource, originals[i]) {
				t.Errorf("%s %s was not changed", resource.GetKind(), resource.GetName())
			}
		}
		expectWritten(t, after, "quorumListenOnAllIPs", !input.Pools)
	})
	t.Run("rack", func(t *testing.T) {
		input := input
		input.Annotations, input.Rack = "{sluice.dev/rack: enforce}", "{topologyKey: topology.kubernetes.io/zone}"
		expectWritten(t, r.inject(t, input.manifests(t), "{}"), "replica.selector.class", true)
	})
	t.Run("expose", func(t *testing.T) {
		input := input
		input.Annotations = "{sluice.dev/expose: 'kafka.example.com:9443'}"
		expectWritten(t, r.inject(t, input.manifests(t), "{}"), "advertisedHostTemplate", true)
	})
	t.Run("expose on port 443", func(t *testing.T) {
		// Only the operator's image distinguishes 0.51 from 1.0, which added the port template.
		input := input
		input.Annotations, input.Operator = "{sluice.dev/expose: kafka.example.com}", r.version
		expectWritten(t, r.inject(t, input.manifests(t), "{}"), "advertisedPortTemplate", !strings.HasPrefix(r.version, "0."))
	})
	t.Run("identity in a new cluster", func(t *testing.T) {
		expectWritten(t, r.inject(t, input.manifests(t), identitySettings), engineFactory, !r.zooKeeper)
	})
	t.Run("identity migration and rollback", func(t *testing.T) {
		input := input
		input.Annotations = "{sluice.dev/identity-phase: plaintext}"
		manifests, annotation := input.manifests(t), regexp.MustCompile(`identity-phase: \w+`)
		for _, phase := range []string{"plaintext", "moving", "moved", "moving", "plaintext"} {
			manifests = r.inject(t, annotation.ReplaceAllString(manifests, "identity-phase: "+phase), identitySettings)
			expectWritten(t, manifests, engineFactory, !r.zooKeeper && phase != "plaintext")
		}
	})
}

// controls prove that each check can fail.
func (r strimziRun) controls(t *testing.T) {
	const listener = "tls: false}"
	valid := strimziInput{API: r.served[0], Kafka: r.kafka, Annotations: "{}", Pools: true}.manifests(t)
	for _, control := range []struct {
		from, to, problem string
		want              bool
	}{
		{listener, "tls: true, authentication: {type: custom, listenerConfig: {ssl.engine.factory.class: a.B}}}", "forbidden key ssl.engine.factory.class", r.zooKeeper},
		{listener, "tls: false, configuration: {advertisedPortTemplate: '443'}}", "unknown field", strings.HasPrefix(r.version, "0.")},
		{listener, "tls: maybe}", "must be of type boolean", true},
		{"    listeners:", "    config: {broker.rack: a}\n    listeners:", "forbidden key broker.rack", true},
		{"    listeners:", "    config: {ssl.protocol: TLSv1.3}\n    listeners:", "forbidden key", false},
	} {
		problems := r.api.problems(t.Context(), strimziResources(t, strings.Replace(valid, control.from, control.to, 1))[0])
		if slices.ContainsFunc(problems, func(problem string) bool { return strings.Contains(problem, control.problem) }) != control.want {
			t.Errorf("%s: got %q; expecting %q is %t", control.to, problems, control.problem, control.want)
		}
	}
}

// inject runs the command, checks every Strimzi resource in its output, and returns the output.
func (r strimziRun) inject(t *testing.T, manifests, settings string) string {
	t.Helper()
	directory := t.TempDir()
	arguments := []string{
		"inject", "--istio-version", "1.29", "--settings", write(t, directory, "settings.yaml", "%s", settings),
		write(t, directory, "strimzi.yaml", "%s", manifests),
	}
	var stdout, stderr bytes.Buffer
	// Exit code 1 means that a request was skipped, which is correct for some releases.
	if code := cli.Run(t.Context(), arguments, strings.NewReader(""), &stdout, &stderr); code > 1 {
		t.Fatalf("inject exits with %d:\n%s", code, &stderr)
	}
	t.Log(&stderr)
	resources := strimziResources(t, stdout.String())
	if want := len(strimziResources(t, manifests)); len(resources) != want {
		t.Fatalf("inject prints %d of %d resources", len(resources), want)
	}
	for _, resource := range resources {
		for _, problem := range r.api.problems(t.Context(), resource) {
			t.Errorf("%s %s: %s", resource.GetKind(), resource.GetName(), problem)
		}
	}
	return stdout.String()
}

// expectWritten guards against output that is valid only because inject wrote nothing.
func expectWritten(t *testing.T, output, text string, want bool) {
	t.Helper()
	if got := strings.Contains(output, text); got != want {
		t.Errorf("%s is in the output: %t, want %t", text, got, want)
	}
}

func strimziResources(t *testing.T, manifests string) (resources []*unstructured.Unstructured) {
	t.Helper()
	for decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(manifests)); ; {
		resource := new(unstructured.Unstructured)
		if err := decoder.Decode(resource); errors.Is(err, io.EOF) {
			return resources
		} else if err != nil {
			t.Fatalf("%v in\n%s", err, manifests)
		}
		if resource.GroupVersionKind().Group == "kafka.strimzi.io" {
			resources = append(resources, resource)
		}
	}
}
