package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/workload"
)

// versionFacts describe compatibility with Kafka 4.
var versionFacts = []facts.Row{
	facts.Text("client_version", nil,
		"the Kafka client version of a client process, such as 0.10.2; empty for servers, or if the image does not indicate it",
		(*process).clientVersion, (*process).imagePlace),
	facts.Text("client_support", []string{"", "refused", "partial"},
		"Kafka 4's support for that client version: refused if it cannot produce or fetch, partial if other requests fail; empty otherwise",
		(*process).clientSupport, (*process).imagePlace),
	facts.Boolean("dials_new_kafka",
		"whether the manifests show that the brokers it connects to run Kafka 4 or later",
		(*process).dialsNewKafka, (*process).imagePlace),
	facts.Boolean("old_producer",
		"whether it is a client that Kafka 4 rejects, and whose service account is in identity.oldProducers or its brokers' sluice.old.producers; false for roles that have to consume",
		(*process).oldProducer, (*process).imagePlace),
	facts.Text("old_protocol", []string{"", "start", "migration", "clients"},
		"how a broker setting blocks Kafka 4: start or migration if inter.broker.protocol.version prevents the broker from starting a KRaft migration or the cluster from beginning one, clients if log.message.format.version is set for clients that Kafka 4 rejects",
		(*process).oldProtocol, (*process).oldProtocolPlace),
	facts.Text("old_protocol_version", nil,
		"the version in that setting; empty if there is none",
		(*process).oldProtocolVersion, (*process).oldProtocolPlace),
}

func (p *process) clientVersion() any {
	if p.Role.Serves() {
		return ""
	}
	return p.Version
}

func (p *process) clientSupport() any {
	switch number := p.VersionNumber(); {
	case p.Role.Serves() || number == 0:
		return ""
	case catalogue.KafkaClientWritesOld.Of(number):
		return "refused"
	case catalogue.KafkaClientIsUnsupported.Of(number):
		return "partial"
	default:
		return ""
	}
}

func (p *process) dialsNewKafka() any {
	return p.clientSupport() != "" && slices.ContainsFunc(p.bootstrapBrokers(), func(broker *workload.Process) bool {
		number := broker.VersionNumber()
		return number != 0 && !catalogue.KafkaAnswersOldClients.Of(number)
	})
}

func (p *process) oldProducer() any {
	return p.Role == catalogue.Client && p.clientSupport() == "refused" && p.isOldProducer(p.bootstrapBrokers()...)
}

// bootstrapBrokers returns the known brokers behind the first address of each bootstrap setting.
func (p *process) bootstrapBrokers() (all []*workload.Process) {
	for name, setting := range p.Properties() {
		if !strings.HasSuffix(name, "bootstrap.servers") {
			continue
		}
		first, _, _ := strings.Cut(setting.Value, ",")
		_, address, found := strings.Cut(first, "://") // Schema Registry includes a protocol prefix
		if !found {
			address = first
		}
		host, _, _ := strings.Cut(address, ":")
		for _, broker := range p.brokers(host) {
			all = append(all, broker.Process)
		}
	}
	return all
}

// Properties that pin a broker to the behavior of an older version.
const (
	brokerProtocolProperty = "inter.broker.protocol.version"
	messageFormatProperty  = "log.message.format.version"
	migrationProperty      = "zookeeper.metadata.migration.enable"
)

// findOldProtocol only checks ZooKeeper-mode brokers, because KRaft ignores both properties.
func (p *process) findOldProtocol() (why, property, version string) {
	if p.Role != catalogue.Broker || p.coordination() != "zookeeper" {
		return "", "", ""
	}
	number := func(property string) int {
		version = p.textOf(property)
		parts := strings.SplitN(strings.SplitN(version, "-", 2)[0], ".", 4)
		for len(parts) < 3 {
			parts = append(parts, "0")
		}
		return catalogue.VersionNumber(strings.Join(parts[:3], "."))
	}
	if format := number(messageFormatProperty); catalogue.KafkaClientWritesOld.Of(format) {
		return "clients", messageFormatProperty, version
	}
	spoken := number(brokerProtocolProperty)
	switch {
	case spoken == 0 || catalogue.KafkaProtocolMigrates.Of(spoken) || !catalogue.KafkaProtocolMigrates.Of(p.kafkaNumber()):
		return "", "", ""
	case strings.EqualFold(p.textOf(migrationProperty), "true"):
		return "start", brokerProtocolProperty, version
	default:
		return "migration", brokerProtocolProperty, version
	}
}

func (p *process) oldProtocol() any {
	why, _, _ := p.findOldProtocol()
	return why
}

func (p *process) oldProtocolVersion() any {
	_, _, version := p.findOldProtocol()
	return version
}

func (p *process) oldProtocolPlace() facts.Place {
	if _, property, _ := p.findOldProtocol(); property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}
