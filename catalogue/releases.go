package catalogue

import "time"

// Release is a version, and the day on which it was tagged or built.
type Release struct{ Version, Day string }

// Behaviour is what some releases of a product do and others do not: what a rule or a change
// depends on. All of them are here, so that one place has to be read when a release comes.
type Behaviour struct {
	// Spans are from a release on, or from the first one, until the one that ended it.
	Spans  []Span
	Source string
}

// Span begins with a release, and ends before another one. An empty one leaves an end open.
type Span struct{ Since, Until Release }

// Of reports whether the release of a VersionNumber behaves so. One that is not known does not.
func (b *Behaviour) Of(number int) bool {
	for _, span := range b.Spans {
		if number != 0 && number >= VersionNumber(span.Since.Version) && (span.Until.Version == "" || number < VersionNumber(span.Until.Version)) {
			return true
		}
	}
	return false
}

var (
	// KafkaStartsWithSerde is that a broker does not start with a principal builder that cannot
	// write principals.
	KafkaStartsWithSerde = Behaviour{
		[]Span{{Release{"3.0.0", "2021-09-20"}, Release{"4.2.0", "2026-02-10"}}},
		"https://kafka.apache.org/documentation/#upgrade_300_notable",
	}
	// KafkaForwardsWithSerde is that such a broker starts, and fails when it forwards a request.
	KafkaForwardsWithSerde = Behaviour{
		[]Span{{Since: Release{"4.2.0", "2026-02-10"}}},
		"https://kafka.apache.org/documentation/#upgrade_300_notable",
	}
	// KafkaHasSimpleACLAuthorizer is that there is kafka.security.auth.SimpleAclAuthorizer.
	KafkaHasSimpleACLAuthorizer = Behaviour{
		[]Span{{Until: Release{"3.0.0", "2021-09-20"}}},
		"https://kafka.apache.org/documentation/#upgrade_300_notable",
	}
	// KafkaWantsIdempotentWrite is that an idempotent producer needs a right on the cluster, beside
	// that on the topic.
	KafkaWantsIdempotentWrite = Behaviour{
		[]Span{{Until: Release{"2.8.0", "2021-04-18"}}},
		"https://cwiki.apache.org/confluence/display/KAFKA/KIP-679%3A+Producer+will+enable+the+strongest+delivery+guarantee+by+default",
	}
	// KafkaLeaderTellsItsName is that a leader tells the other controllers to dial it by the name of
	// its machine when its listener has no host, whatever the static voters say.
	KafkaLeaderTellsItsName = Behaviour{
		[]Span{{Release{"3.9.0", "2024-10-30"}, Release{"4.3.0", "2026-05-13"}}},
		"https://cwiki.apache.org/confluence/display/KAFKA/KIP-853%3A+KRaft+Controller+Membership+Changes",
	}
	// KafkaAnswersOldClients is that brokers know the requests that the next two are about.
	KafkaAnswersOldClients = Behaviour{
		[]Span{{Until: Release{"4.0.0", "2025-03-14"}}},
		"https://cwiki.apache.org/confluence/display/KAFKA/KIP-896%3A+Remove+old+client+protocol+API+versions+in+Kafka+4.0",
	}
	// KafkaClientWritesOld is that a client writes and reads only by requests that are gone since:
	// Produce up to version 2, and Fetch up to 3.
	KafkaClientWritesOld = Behaviour{
		[]Span{{Until: Release{"0.11.0", "2017-06-23"}}},
		"https://cwiki.apache.org/confluence/display/KAFKA/KIP-896%3A+Remove+old+client+protocol+API+versions+in+Kafka+4.0",
	}
	// KafkaClientIsUnsupported is that some of a client's other requests are gone, such as those about
	// ACLs, and that nobody promises anything for the rest.
	KafkaClientIsUnsupported = Behaviour{
		[]Span{{Until: Release{"2.1.0", "2018-11-09"}}},
		"https://kafka.apache.org/40/getting-started/compatibility",
	}
	// KafkaProtocolMigrates is that a cluster whose brokers speak the protocol of a version with each
	// other can move from ZooKeeper to KRaft, without which there is no Kafka 4.
	KafkaProtocolMigrates = Behaviour{
		[]Span{{Since: Release{"3.4.0", "2023-01-31"}}},
		"https://kafka.apache.org/39/documentation.html#kraft_zk_migration",
	}
	// KafkaIsCounted covers the versions on which the plugin counts requests and reads. A test
	// keeps KafkaVersion.java in step.
	KafkaIsCounted = Behaviour{
		[]Span{{Release{"3.9.0", "2024-10-30"}, Release{Version: "4.5.0"}}},
		"https://github.com/sluice-dev/sluice/blob/main/docs/clients.md#kafka-versions",
	}
	// KafkaBreaksEarlyPlugins covers the versions that moved internal classes which early builds of the
	// plugin load at startup.
	KafkaBreaksEarlyPlugins = Behaviour{
		[]Span{{Since: Release{"4.4.0", "2026-10-06"}}},
		"https://issues.apache.org/jira/browse/KAFKA-20297",
	}
	// KafkaSupportsLimits covers the versions that can run the plugin's quota callback. It uses only
	// Kafka's public API, so newer releases are included.
	KafkaSupportsLimits = Behaviour{
		[]Span{{Since: Release{"3.9.0", "2024-10-30"}}},
		"https://github.com/sluice-dev/sluice/blob/main/docs/clients.md#kafka-versions",
	}
	// KafkaQuotaCallbackFaults covers the versions in which any client quota callback causes a
	// metadata publishing fault while a broker is fenced.
	KafkaQuotaCallbackFaults = Behaviour{
		[]Span{{Release{"4.0.0", "2025-03-14"}, Release{Version: "4.2.2"}}, {Release{"4.3.0", "2026-05-13"}, Release{Version: "4.3.2"}}},
		"https://issues.apache.org/jira/browse/KAFKA-20746",
	}

	// ZooKeeperServesAdmin is that a server has an admin server.
	ZooKeeperServesAdmin = Behaviour{
		[]Span{{Since: Release{"3.5.0", "2014-08-06"}}},
		"https://zookeeper.apache.org/doc/r3.5.10/zookeeperAdmin.html#sc_adminserver",
	}
	// ZooKeeperDialsSentAddress is that servers dial each other at the address that was sent, which
	// leads nowhere if it is a wildcard.
	ZooKeeperDialsSentAddress = Behaviour{
		[]Span{{Release{"3.5.0", "2014-08-06"}, Release{"3.5.8", "2020-05-11"}}, {Release{"3.6.0", "2020-03-03"}, Release{"3.6.1", "2020-04-30"}}},
		"https://issues.apache.org/jira/browse/ZOOKEEPER-2164",
	}
	// ZooKeeperQuorumIgnoresSASL is that anybody may join a quorum that demands SASL.
	ZooKeeperQuorumIgnoresSASL = Behaviour{
		[]Span{
			{Until: Release{"3.7.2", "2023-10-09"}}, {Release{"3.8.0", "2022-02-25"}, Release{"3.8.3", "2023-10-09"}},
			{Release{"3.9.0", "2023-08-03"}, Release{"3.9.1", "2023-10-09"}},
		},
		"https://zookeeper.apache.org/security.html#CVE-2023-44981",
	}

	// IstioDeliversToLocalhost is that proxies deliver to localhost, whatever the mesh says.
	IstioDeliversToLocalhost = Behaviour{
		[]Span{{Until: Release{"1.10.0", "2021-05-18"}}},
		"https://istio.io/latest/blog/2021/upcoming-networking-changes/",
	}
	// IstioResetsConnections is that proxies reset connections of Kafka and ZooKeeper.
	IstioResetsConnections = Behaviour{
		[]Span{{Until: Release{"1.4.3", "2020-01-08"}}},
		"https://github.com/istio/istio/issues/7045",
	}
)

// istioEnds are the days on which the minor releases of Istio got their last fixes, with the
// first release that is not one of them. One ends six weeks after the second that follows it,
// and one comes each quarter: what lies in the future is expected by that, and rather late.
// https://istio.io/latest/docs/releases/supported-releases/
var istioEnds = []struct {
	before string
	ended  time.Time
}{
	{"1.31.0", day(2026, time.December, 17)}, // 1.30 and all before it
	{"1.32.0", day(2027, time.April, 30)},
	{"1.33.0", day(2027, time.July, 31)},
}

func day(year int, month time.Month, number int) time.Time {
	return time.Date(year, month, number, 0, 0, 0, 0, time.UTC)
}

// IstioEnded reports whether a version of Istio gets no more fixes on a day. Of a release that
// came after this program nobody knows an end.
func IstioEnded(number int, today time.Time) bool {
	for _, release := range istioEnds {
		if number < VersionNumber(release.before) {
			return today.After(release.ended)
		}
	}
	return false
}
