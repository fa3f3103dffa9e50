package catalogue

import (
	"fmt"
	"os"
	"regexp"
	"testing"
)

func TestBehaviorVersionRanges(t *testing.T) {
	for _, test := range []struct {
		name      string
		behaviour *Behaviour
		versions  map[string]bool
	}{
		{"Kafka starts with a serde", &KafkaStartsWithSerde, map[string]bool{"2.8.2": false, "3.0.0": true, "4.1.9": true, "4.2.0": false}},
		{"Kafka forwards with a serde", &KafkaForwardsWithSerde, map[string]bool{"4.1.9": false, "4.2.0": true, "5.0.0": true}},
		{"SimpleAclAuthorizer", &KafkaHasSimpleACLAuthorizer, map[string]bool{"2.8.0": true, "3.0.0": false}},
		{"IdempotentWrite", &KafkaWantsIdempotentWrite, map[string]bool{"2.7.0": true, "2.8.0": false}},
		{"a leader's own name", &KafkaLeaderTellsItsName, map[string]bool{"3.8.1": false, "3.9.0": true, "4.2.1": true, "4.3.0": false}},
		{"MirrorMaker's offset sync", &KafkaMirrorLacksOffsetSync, map[string]bool{"2.6.3": true, "2.7.0": false}},
		{"MirrorMaker's internal REST", &KafkaMirrorLacksREST, map[string]bool{"3.4.1": true, "3.5.0": false}},
		{"old clients", &KafkaAnswersOldClients, map[string]bool{"3.9.2": true, "4.0.0": false}},
		{"a client's oldest requests", &KafkaClientWritesOld, map[string]bool{"0.10.2": true, "0.11.0": false}},
		{"an unsupported client", &KafkaClientIsUnsupported, map[string]bool{"0.11.0": true, "2.0.1": true, "2.1.0": false}},
		{"a protocol that migrates", &KafkaProtocolMigrates, map[string]bool{"3.3.2": false, "3.4.0": true}},
		{"client counting", &KafkaIsCounted, map[string]bool{"3.8.1": false, "3.9.0": true, "4.3.1": true, "4.4.0": true, "4.5.0": false}},
		{"limits", &KafkaSupportsLimits, map[string]bool{"3.8.1": false, "3.9.0": true, "4.5.0": true}},
		{"KAFKA-20746", &KafkaQuotaCallbackFaults, map[string]bool{"3.9.2": false, "4.0.0": true, "4.1.2": true, "4.2.1": true, "4.2.2": false, "4.3.1": true, "4.3.2": false, "4.4.0": false}},
		{"admin server", &ZooKeeperServesAdmin, map[string]bool{"3.4.14": false, "3.5.0": true}},
		{"sent addresses", &ZooKeeperDialsSentAddress, map[string]bool{"3.4.14": false, "3.5.0": true, "3.5.7": true, "3.5.8": false, "3.6.0": true, "3.6.1": false}},
		{"SASL ignored", &ZooKeeperQuorumIgnoresSASL, map[string]bool{"3.7.1": true, "3.7.2": false, "3.8.2": true, "3.8.3": false, "3.9.0": true, "3.9.1": false}},
		{"delivery to localhost", &IstioDeliversToLocalhost, map[string]bool{"1.9.9": true, "1.10.0": false}},
		{"resets", &IstioResetsConnections, map[string]bool{"1.4.2": true, "1.4.3": false}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.behaviour.Of(0) {
				t.Error("an unknown version has the behavior")
			}
			for version, want := range test.versions {
				if test.behaviour.Of(VersionNumber(version)) != want {
					t.Errorf("%s: not %t", version, want)
				}
			}
			for _, span := range test.behaviour.Spans {
				if span.Until.Day != "" && span.Since.Day >= span.Until.Day {
					t.Errorf("%v ends before it begins", span)
				}
			}
		})
	}
}

func TestPluginAndMutatorAgreeOnTestedVersions(t *testing.T) {
	source, err := os.ReadFile("../principal/src/main/java/dev/sluice/kafka/KafkaVersion.java")
	if err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(`TESTED = Pattern\.compile\("(.*)"\)`).FindSubmatch(source)
	if pattern == nil {
		t.Fatal("KafkaVersion.java has no TESTED pattern")
	}
	tested := regexp.MustCompile("^(?:" + string(pattern[1]) + ")$")
	compare := func(reported, kafka string) {
		if plugin, mutator := tested.MatchString(reported), KafkaIsCounted.Of(VersionNumber(kafka)); plugin != mutator {
			t.Errorf("%s is tested according to the plugin: %t, according to the mutator: %t", reported, plugin, mutator)
		}
	}
	for i := range 100 {
		version := fmt.Sprintf("%d.%d.0", i/10, i%10)
		compare(version, version)
	}
	for confluent, kafka := range BuiltIn().Row("confluent-kafka").Version.Releases {
		if VersionNumber(confluent+".0") >= VersionNumber("5.3.0") { // earlier releases have no -ccs builds
			compare(confluent+".0-ccs", kafka+".0")
		}
	}
}
