package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestOldProtocolClientSettings(t *testing.T) {
	configMap := func(text string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n  c: |\n    # of Kafka\n    " + strings.ReplaceAll(text, "\n", "\n    ") + "\n"
	}
	daemon := func(container string) string {
		return "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: d}\nspec: {template: {spec: {containers: [{name: c, image: x, " + container + "}]}}}\n"
	}
	for _, test := range []struct{ name, manifest, refused string }{
		{"Fluent Bit", configMap("[OUTPUT]\n  rdkafka.api.version.request false"), "api.version.request false"},
		{"librdkafka in JSON", configMap(`{"api.version.request": "false"}`), `api.version.request": "false`},
		{"newer fallback version", configMap("api.version.request=false\nbroker.version.fallback=1.0.0"), ""},
		{"older fallback version", configMap("api.version.request=false\nbroker.version.fallback=0.9.0.1"), "api.version.request=false"},
		{"negotiation enabled", configMap("api.version.request=true"), ""},
		{"Telegraf", configMap(`kafka_version = "0.10.2.0"`), `kafka_version = "0.10.2`},
		{"Telegraf with a current version", configMap(`kafka_version = "2.6.0"`), ""},
		{"another protocol", strings.Replace(configMap("protocol_version: 0.9.1"), "Kafka", "AMQP", 1), ""},
		{"an exporter's argument", daemon(`args: ["--kafka.server=a:9092", "--kafka.version=0.10.2.0"]`), "kafka.version=0.10.2"},
		{"a variable", daemon("env: [{name: RDKAFKA_API_VERSION_REQUEST, value: 'false'}]"), "API_VERSION_REQUEST=false"},
	} {
		refused := ""
		root := factstest.Read(t, test.manifest).Root
		for _, sheet := range policies.ObjectFacts(t.Context(), root, "", surroundings.None{}) {
			if values := factstest.Named(sheet); sheet.Subject == facts.ClientSetting && values["support"] == "refused" {
				refused, _ = values["setting"].(string)
			}
		}
		if refused != test.refused {
			t.Errorf("%s: rejected by Kafka 4 for %q, want %q", test.name, refused, test.refused)
		}
	}
}

func TestBrokerVersionIsNotAClientSetting(t *testing.T) {
	w, _ := factstest.Recognised(t, factstest.PodOf("", `containers: [{name: k, image: "wurstmeister/kafka:2.12-0.10.2.1", env: [{name: KAFKA_VERSION, value: 0.10.2.1}]}]`))
	for _, sheet := range policies.Facts(t.Context(), w, surroundings.None{}) {
		if sheet.Subject == facts.ClientSetting {
			t.Errorf("got a client setting: %v", factstest.Named(sheet))
		}
	}
}
