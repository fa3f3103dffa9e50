package policies

import (
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestFactsMatchDefinitions(t *testing.T) {
	manifests := map[string]string{
		"broker":    factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+"]"),
		"bare":      "apiVersion: v1\nkind: Pod\nspec: {containers: [" + factstest.Kafka + "]}",
		"malformed": factstest.PodOf("proxy.istio.io/config: '['", "containers: ["+factstest.Kafka+"]"),
		"hidden":    factstest.PodOf("", `containers: [{name: zk, image: my/zk, command: [zkServer.sh, start-foreground]}]`),
		"zookeeper": factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)),
		"injected":  factstest.PodOf("", "containers: ["+factstest.Kafka+", {name: istio-proxy}]"),
	}
	for name, manifest := range manifests {
		for _, state := range []surroundings.Surroundings{factstest.Modern, factstest.Old, factstest.Outside, factstest.Unknown, factstest.Described(t, factstest.Surrounded)} {
			w, doc := factstest.Recognised(t, manifest)
			for _, sheet := range Facts(t.Context(), w, state) {
				factstest.KeepsToDefinitions(t, classes, name, sheet, doc)
			}
		}
	}
	for name, object := range map[string]string{"filter": factstest.BrokerFilter, "nothing": "apiVersion: networking.istio.io/v1\nkind: EnvoyFilter\nspec: {configPatches: [{patch: {value: {name: kafka}}}]}"} {
		doc := factstest.Read(t, object)
		sheets := ObjectFacts(t.Context(), doc.Root, "kafka", surroundings.None{})
		if len(sheets) == 0 {
			t.Errorf("%s: no facts", name)
		}
		for _, sheet := range sheets {
			factstest.KeepsToDefinitions(t, classes, name, sheet, doc)
		}
	}
}

func TestDefinitionsAreUniqueAndDocumented(t *testing.T) {
	subjects := make(map[facts.Subject]bool)
	for _, class := range Classes() {
		for _, subject := range class.Subjects {
			if subjects[subject] || class.Meaning == "" {
				t.Errorf("%s is duplicated or undocumented", subject)
			}
			subjects[subject] = true
		}
		seen := make(map[string]bool)
		for _, definition := range class.Definitions() {
			if seen[definition.Name] || definition.Meaning == "" {
				t.Errorf("%s in %s is duplicated or undocumented", definition.Name, class.Subjects)
			}
			seen[definition.Name] = true
		}
	}
}
