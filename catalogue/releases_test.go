package catalogue

import "testing"

func TestWhatReleasesChangedIsKnownFromTheirFirstVersionOn(t *testing.T) {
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
		{"old clients", &KafkaAnswersOldClients, map[string]bool{"3.9.2": true, "4.0.0": false}},
		{"a client's oldest requests", &KafkaClientWritesOld, map[string]bool{"0.10.2": true, "0.11.0": false}},
		{"a client without support", &KafkaClientIsUnsupported, map[string]bool{"0.11.0": true, "2.0.1": true, "2.1.0": false}},
		{"a protocol that migrates", &KafkaProtocolMigrates, map[string]bool{"3.3.2": false, "3.4.0": true}},
		{"clients that are counted", &KafkaIsCounted, map[string]bool{"3.8.1": false, "3.9.0": true, "4.3.1": true, "4.4.0": true, "4.5.0": false}},
		{"limits", &KafkaSupportsLimits, map[string]bool{"3.8.1": false, "3.9.0": true, "4.5.0": true}},
		{"admin server", &ZooKeeperServesAdmin, map[string]bool{"3.4.14": false, "3.5.0": true}},
		{"sent addresses", &ZooKeeperDialsSentAddress, map[string]bool{"3.4.14": false, "3.5.0": true, "3.5.7": true, "3.5.8": false, "3.6.0": true, "3.6.1": false}},
		{"SASL ignored", &ZooKeeperQuorumIgnoresSASL, map[string]bool{"3.7.1": true, "3.7.2": false, "3.8.2": true, "3.8.3": false, "3.9.0": true, "3.9.1": false}},
		{"delivery to localhost", &IstioDeliversToLocalhost, map[string]bool{"1.9.9": true, "1.10.0": false}},
		{"resets", &IstioResetsConnections, map[string]bool{"1.4.2": true, "1.4.3": false}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.behaviour.Of(0) {
				t.Error("a version that is not known is guessed")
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
