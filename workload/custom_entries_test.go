package workload_test

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	"pgregory.net/rapid"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// withCustomEntries returns the catalogue extended with custom entries.
func withCustomEntries(t testing.TB, text string) *catalogue.Catalogue {
	t.Helper()
	var node yaml.Node
	if err := yaml.Load([]byte(text), &node); err != nil {
		t.Fatal(err)
	}
	own, err := catalogue.ReadRows(node.Content[0])
	if err != nil {
		t.Fatal(err)
	}
	return catalogue.BuiltIn().With(own)
}

const customEntries = `
- name: our-kafka
  title: Our Kafka
  product: kafka
  images: [{repository: "team*/our-*-broker"}, {repository: bitnami/kafka}]
  entrypoint: [/opt/start-our-kafka.sh]
  starts: [{program: start-our-kafka.sh, anywhere: true, readsEnvironment: true}]
  environment: {sources: [{rule: {prefix: OUR_, replace: [{from: _, to: .}]}}]}
  serviceLinks: ignored
- name: our-connect
  title: Our Connect
  product: connect
  starts: [{class: com.example.connect.Main, anywhere: true}]
  serviceLinks: ignored
`

func TestCustomEntriesAreRecognized(t *testing.T) {
	rows := withCustomEntries(t, customEntries)
	for _, test := range []struct {
		name, container string
		want            expectation
	}{
		{"by the image", `{name: c, image: "registry.example.com/team-a/our-7-broker:1"}`,
			expectation{"our-kafka", catalogue.Broker, false, false, "", workload.Read}},
		{"by the command", `{name: c, image: x, command: [/usr/bin/start-our-kafka.sh]}`,
			expectation{"our-kafka", catalogue.Broker, false, false, "", workload.Read}},
		{"by the class", `{name: c, image: x, command: [java, com.example.connect.Main]}`,
			expectation{"our-connect", catalogue.Connect, false, false, "", workload.NoContract}},
		{"takes precedence over a built-in entry", `{name: c, image: "bitnami/kafka:3.9.0"}`,
			expectation{"our-kafka", catalogue.Broker, false, false, "", workload.Read}},
		{"built-in entries still match", `{name: c, image: "bitnami/zookeeper:3.9.0"}`,
			expectation{"bitnami-zookeeper", catalogue.ZooKeeper, false, false, "3.9.0", workload.Read}},
	} {
		t.Run(test.name, func(t *testing.T) {
			found := workload.By(rows).Recognise(t.Context(), pod(t, `{containers: [`+test.container+`]}`), "", surroundings.None{})
			if found == nil {
				t.Fatal("not recognized")
			}
			expect(t, found.Processes[0], test.want)
		})
	}
	broker := workload.By(rows).Recognise(t.Context(), pod(t, `{containers: [{name: c, image: "team/our-x-broker", env: [{name: OUR_SUPER_USERS, value: "User:a"}]}]}`), "", surroundings.None{})
	if setting, ok := broker.Processes[0].Property("super.users"); !ok || setting.Value != "User:a" {
		t.Errorf("super.users is %+v, %v", setting, ok)
	}
	if route := broker.Processes[0].Route("listeners", "x"); route.Kind != workload.RouteEnv || route.Env != "OUR_LISTENERS" {
		t.Errorf("the route is %+v", route)
	}
	if workload.Recognise(t.Context(), pod(t, `{containers: [{name: c, image: x, command: [java, com.example.connect.Main]}]}`), "", surroundings.None{}) != nil {
		t.Error("the built-in catalogue contains a custom entry")
	}
}

func TestMatchExpressionIncludesCustomEntries(t *testing.T) {
	rows := withCustomEntries(t, customEntries)
	program, builtIn := matchProgram(t, rows), matchProgram(t, catalogue.BuiltIn())
	news := 0
	rapid.Check(t, func(t *rapid.T) {
		image := rapid.SampledFrom([]string{"x", "registry.example.com/team-a/our-7-broker:1", "teams/our--broker", "team/our-broker", "bitnami/kafka"}).Draw(t, "image")
		words := rapid.SliceOfN(rapid.SampledFrom([]string{"java", "com.example.connect.Main", "/opt/start-our-kafka.sh", "start-our-kafka", "sh", "-c", "exec start-our-kafka.sh"}), 0, 3).Draw(t, "words")
		root := documenttest.Parse(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: %q, command: [%s]}]}}`, image, `"`+strings.Join(words, `","`)+`"`))
		if workload.By(rows).Recognise(t.Context(), root, "", surroundings.None{}) == nil {
			return
		}
		if through, _ := admits(t, program, root); !through {
			t.Fatalf("recognized, but excluded by the match condition:\n%s", root.AppendJSON(nil))
		}
		if through, _ := admits(t, builtIn, root); !through {
			news++
		}
	})
	if news == 0 {
		t.Error("no pod matched because of a custom entry, so the test proves nothing")
	}
}

func TestMaximumCustomEntriesStayWithinBudget(t *testing.T) {
	var rows strings.Builder
	for i := range 64 {
		fmt.Fprintf(&rows, "- {name: r%d, title: R, product: kafka, images: [%s], starts: [{program: start-our-kafka-%d, anywhere: true}], serviceLinks: ignored}\n",
			i, strings.Repeat(`{repository: "registry*/a*b*`+strings.Repeat("x", 200)+`"}`, i%2), i)
	}
	program := matchProgram(t, withCustomEntries(t, rows.String()))
	for name, spec := range largestPods() {
		_, cost := admits(t, program, pod(t, spec)) // beyond the limit, the evaluation fails
		t.Logf("%s: %d of %d", name, cost, perCallLimit)
	}
}
