package catalogue

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"go.yaml.in/yaml/v4"
)

func TestTheCatalogueIsSortedAndComplete(t *testing.T) {
	var names []string
	for _, d := range BuiltIn().Distributions() {
		names = append(names, d.Name)
		if !strings.HasPrefix(d.Reference, "https://") {
			t.Errorf("%s: reference %q is not a URL", d.Name, d.Reference)
		}
		if len(d.Ports) == 0 && d.Product != MirrorMakerProduct && d.Product != AnyProduct {
			t.Errorf("%s: no ports", d.Name)
		}
	}
	if !slices.IsSorted(names) {
		t.Errorf("not sorted: %v", names)
	}
	want := []string{
		"apache-kafka", "bitnami-kafka", "bitnami-schema-registry", "bitnami-zookeeper", "cfk-client", "cfk-connect", "cfk-kafka",
		"cfk-rest-proxy", "cfk-schema-registry", "cfk-zookeeper", "confluent-client", "confluent-connect", "confluent-kafka",
		"confluent-rest-proxy", "confluent-schema-registry", "confluent-zookeeper", "cruise-control", "debezium-connect",
		"incubator-zookeeper", "k8skafka", "k8szk", "koperator-cruise-control", "koperator-kafka", "official-zookeeper",
		"plain-connect", "plain-kafka", "plain-mirrormaker", "plain-schema-registry", "plain-zookeeper", "pravega-zookeeper", "private-image",
		"strimzi-bridge", "strimzi-connect", "strimzi-cruise-control", "strimzi-kafka", "strimzi-mirrormaker", "strimzi-zookeeper",
		"tutorial-zookeeper", "wurstmeister-kafka", "wurstmeister-zookeeper", "yolean-kafka", "yolean-zookeeper",
	}
	for _, name := range want {
		if !slices.Contains(names, name) {
			t.Errorf("%s is missing", name)
		}
	}
}

func TestARuleAndItsReverseAgree(t *testing.T) {
	properties := []string{
		"listeners", "principal.builder.class", "super.users", "listener.name.sasl_ssl.principal.builder.class", "a_b", "a-b", "a.b_c-d",
		"quorumListenOnAllIPs", "ssl.quorum.hostnameVerification", "4lw.commands.whitelist", "zookeeper.clientCnxnSocket", "",
	}
	spelled := 0
	for _, d := range BuiltIn().Distributions() {
		if d.Environment == nil {
			continue
		}
		for _, source := range d.Environment.Sources {
			if source.Rule == nil {
				continue
			}
			for _, property := range properties {
				name, ok := source.Rule.Variable(property)
				if !ok {
					continue
				}
				spelled++
				if back, ok := source.Rule.Property(name); !ok || back != property {
					t.Errorf("%s: %q is set by %s, which sets %q", d.Name, property, name, back)
				}
			}
		}
	}
	if spelled < 15 {
		t.Errorf("only %d properties could be spelled at all", spelled)
	}
}

func TestInvalidEntryErrorsNameTheField(t *testing.T) {
	const row = `name: x
title: X
product: kafka
starts: [{program: x.sh, anywhere: true}]
serviceLinks: ignored
`
	if _, err := readDistribution([]byte(row)); err != nil {
		t.Fatalf("a valid entry: %v", err)
	}
	for _, test := range []struct{ change, to, want string }{
		{"title: X", "titel: X", "titel"},
		{"title: X\n", "", "name and title"},
		{"product: kafka", "product: pulsar", `product: "pulsar"`},
		{"starts: [{program: x.sh, anywhere: true}]", "starts: []", "starts: at least one is required"},
		{"{program: x.sh, anywhere: true}", "{program: x.sh, class: y, anywhere: true}", "starts[0]"},
		{"{program: x.sh, anywhere: true}", "{program: x.sh}", "starts[0]: anywhere must be true in an entry without images"},
		{"{program: x.sh, anywhere: true}", "{program: x.sh, anywere: true}", "anywere"},
		{"product: kafka", "product: any", "product: an entry for any is matched only by annotation"},
		{"serviceLinks: ignored", "serviceLinks: maybe", `serviceLinks: "maybe"`},
		{"serviceLinks: ignored", "serviceLinks: stop-start", `linkVariable: ""`},
		{"serviceLinks: ignored", "serviceLinks: become-settings\nlinkVariable: KAFKA", `linkVariable: "KAFKA"`},
		{"serviceLinks: ignored", "serviceLinks: ignored\nlinksUntil: three", `linksUntil: "three"`},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{switches: {X: {property: x}}}]}", "switches.X"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nowner: {operator: X}", "owner: operator, labels"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nowner: {operator: X, labels: [x], resource: Y, properties: p, annotations: a, compares: [[status]]}", "owner.compares[0]"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nimages: [{repository: \"*\"}]", "images[0]"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nimages: [{repository: \"\"}]", "images[0]"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nversion: {tags: [\"[0-9]+\"]}", "version.tags"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nconfiguration: [{directory: conf, file: x, effect: replaces}]", "configuration[0]"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nconfiguration: [{directory: /conf, file: x, effect: eats}]", "configuration[0].effect"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nconfiguration: [{directory: /conf, file: x, effect: replaces, writtenBy: y}]", "configuration[0].writtenBy"},
		{"anywhere: true}", "anywhere: true, options: {tick: tickTime}}", "starts[0].options"},
		{"anywhere: true}", "anywhere: true, options: {--tick: \"\"}}", "starts[0].options"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nrewrite: {script: /a/x, copy: /b/x, before: y}", "rewrite: script, copy, before and file are required"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nrewrite: {script: /a/x, copy: /b/z, before: y, file: f}", "rewrite: the copy"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nrewrite: {script: /a/x, copy: /b/x, before: y+, file: f}", "must not contain its special characters"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nrewrite: {script: /a/x, copy: /b/x, before: y#, file: f}", "must not contain its special characters"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nrewrite: {script: /a/x, copy: /b/x, before: y, file: \"$F&\"}", "must not contain its special characters"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{}]}", "environment.sources[0]: exactly one"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{list: {variable: X}}]}", "environment.sources[0]: list"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{rule: {}}]}", "environment.sources[0]: rule"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{rule: {prefix: X, replace: [{from: _}]}}]}", "environment.sources[0]: rule"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{variables: {X: {property: x, \"true\": y}}}]}", "variables.X"},
		{"serviceLinks: ignored", "serviceLinks: ignored\nenvironment: {sources: [{variables: {X: {propety: x}}}]}", "propety"},
	} {
		_, err := readDistribution([]byte(strings.Replace(row, test.change, test.to, 1)))
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: error %v, want one about %s", test.to, err, test.want)
		}
	}
}

func TestInvalidEntryErrorsNameTheFile(t *testing.T) {
	_, err := readRows(fstest.MapFS{
		"distributions/a.yaml": {Data: []byte("name: b\ntitle: B\nproduct: kafka\nstarts: [{program: x, anywhere: true}]\nserviceLinks: ignored\n")},
		"distributions/c.yaml": {Data: []byte("name: [")},
	})
	if err == nil || !strings.Contains(err.Error(), `distributions/a.yaml: name: "b" is not the name of the file`) || !strings.Contains(err.Error(), "distributions/c.yaml: ") {
		t.Errorf("error %v", err)
	}
}

func TestPatterns(t *testing.T) {
	for _, test := range []struct {
		pattern, text string
		want          bool
	}{
		{"kafka", "kafka", true},
		{"kafka", "kafka-ui", false},
		{"*kafka*", "kafka", true},
		{"*kafka*", "our-kafka-2", true},
		{"*kafka*", "kafk", false},
		{"bitnami*", "bitnamilegacy", true},
		{"bitnami*", "mybitnami", false},
		{"*-debian-*-r*", "3.4.0-debian-11-r22", true},
		{"*-debian-*-r*", "3.4.0-debian-r1", false},
		{"*-debian-*-r*", "3.4.0-r1-debian-1", false},
		{"a*a", "a", false},
		{"a*a", "aa", true},
		{"*", "", true},
	} {
		if got := NewPattern(test.pattern).Matches(test.text); got != test.want {
			t.Errorf("%s, %s: %v", test.pattern, test.text, got)
		}
	}
}

func BenchmarkCatalogue(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if _, err := readRows(os.DirFS(".")); err != nil {
			b.Fatal(err)
		}
	}
}

func TestMayBeListenerWithLetterReplacements(t *testing.T) {
	for _, test := range []struct {
		rule     *Rule
		variable string
		want     bool
	}{
		{&Rule{Prefix: "KAFKA_", Replace: []Pair{{"_", "."}}}, "KAFKA_BROKER_ID", false},
		{&Rule{Prefix: "KAFKA_", Replace: []Pair{{"_", "."}}}, "KAFKA_LISTENER_NAME_A_SASL", true},
		{&Rule{Prefix: "KAFKA_", Replace: []Pair{{"LN_", "listener.name."}}}, "KAFKA_LN_A", true},
	} {
		if err := test.rule.prepare(); err != nil {
			t.Fatal(err)
		}
		if got := test.rule.MayBeListener(test.variable); got != test.want {
			t.Errorf("%s: %v", test.variable, got)
		}
	}
}

// readDistribution parses and validates one entry.
func readDistribution(data []byte) (*Distribution, error) {
	d := new(Distribution)
	if err := yaml.Load(data, d, yaml.WithKnownFields()); err != nil {
		return nil, err
	}
	if err := d.prepare(); err != nil {
		return nil, err
	}
	return d, nil
}
