package workload

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// evidence identifies a server in any image by a variable that is set together with one of several
// others. Clients and tools set at most one of them.
type evidence struct {
	product   catalogue.Product
	variable  string
	withAnyOf []string
}

// evidenceSuffix is the common suffix of the evidence variables. The webhook's match condition
// tests it first, because it runs on every variable of every pod.
const evidenceSuffix = "ERS"

var evidences = []evidence{
	{catalogue.KafkaProduct, "KAFKA_LISTENERS", withPrefix("KAFKA_", kafkaEvidence)},
	{catalogue.KafkaProduct, "KAFKA_CFG_LISTENERS", withPrefix("KAFKA_CFG_", kafkaEvidence)},
	{catalogue.KafkaProduct, "KAFKA_ADVERTISED_LISTENERS", withPrefix("KAFKA_", kafkaEvidence)},
	{catalogue.KafkaProduct, "KAFKA_CFG_ADVERTISED_LISTENERS", withPrefix("KAFKA_CFG_", kafkaEvidence)},
	{catalogue.ConnectProduct, "CONNECT_BOOTSTRAP_SERVERS", []string{"CONNECT_GROUP_ID", "CONNECT_CONFIG_STORAGE_TOPIC", "CONNECT_CONFIGURATION"}},
	{catalogue.ConnectProduct, "BOOTSTRAP_SERVERS", []string{"CONFIG_STORAGE_TOPIC"}}, // Debezium's
	{catalogue.SchemaRegistryProduct, "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", []string{"SCHEMA_REGISTRY_HOST_NAME", "SCHEMA_REGISTRY_LISTENERS"}},
	{catalogue.SchemaRegistryProduct, "APICURIO_KAFKASQL_BOOTSTRAP_SERVERS", []string{"APICURIO_STORAGE_KIND"}},
	{catalogue.ZooKeeperProduct, "ZOO_SERVERS", []string{"ZOO_MY_ID", "ZOO_SERVER_ID"}},
}

var kafkaEvidence = []string{"PROCESS_ROLES", "CONTROLLER_QUORUM_VOTERS", "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "ZOOKEEPER_CONNECT"}

func withPrefix(prefix string, names []string) []string {
	return strs.Of(names, func(name string) string { return prefix + name })
}

// inferRole infers a container's role from its variables, or from its image name and ports. A pod
// that runs to completion is assumed to run a tool.
func inferRole(pod, container *document.Node, ref catalogue.Reference) declaration {
	if policy := pod.At("spec", "restartPolicy").Text(); policy != "" && policy != "Always" {
		return declaration{}
	}
	if declared := inferFromVariables(container); declared.container != nil {
		return declared
	}
	return inferFromName(container, ref)
}

// inferFromVariables infers a container's role from its variables. Their values are not otherwise
// interpreted, because it is unknown how the image reads them.
func inferFromVariables(container *document.Node) declaration {
	for i := range evidences {
		e := &evidences[i]
		if !catalogue.SetsAny(container, []string{e.variable}) || !catalogue.SetsAny(container, e.withAnyOf) {
			continue
		}
		declared := declaration{role: catalogue.Role(e.product)}
		if e.product == catalogue.KafkaProduct {
			declared = kafkaRoles(container, strings.TrimSuffix(strings.TrimSuffix(e.variable, "LISTENERS"), "ADVERTISED_"))
		}
		declared.container = container
		return declared
	}
	return declaration{}
}

// serverImageName identifies a custom image by the last component of its name, if the container
// declares the server's ports. Names starting with "kafka-" are excluded, because they are typical
// of tools.
type serverImageName struct {
	role  catalogue.Role
	name  catalogue.Pattern
	ports []int
}

var serverImageNames = []serverImageName{
	{catalogue.Broker, catalogue.NewPattern("kafka"), []int{9092}},
	{catalogue.Broker, catalogue.NewPattern("*-kafka"), []int{9092}},
	{catalogue.ZooKeeper, catalogue.NewPattern("zookeeper"), []int{2181}},
	{catalogue.ZooKeeper, catalogue.NewPattern("*-zookeeper"), []int{2181}},
	{catalogue.ZooKeeper, catalogue.NewPattern("*zookeeper*"), []int{2888, 3888}}, // quorum ports, which only servers have
}

// inferFromName infers a container's role from its image name.
func inferFromName(container *document.Node, ref catalogue.Reference) declaration {
	last := ref.Repository[strings.LastIndexByte(ref.Repository, '/')+1:]
	for _, served := range serverImageNames {
		if served.name.Matches(last) && declaresPorts(container, served.ports) && !connectsToKafka(container) {
			return declaration{role: served.role, container: container, presumed: true}
		}
	}
	return inferFromNameAndSettings(container, last)
}

// brokerNames match image names used by both brokers and tools, so broker settings are required as
// well.
var brokerNames = []catalogue.Pattern{catalogue.NewPattern("kafka"), catalogue.NewPattern("kafka-*"), catalogue.NewPattern("*-kafka"), catalogue.NewPattern("*-kafka-*")}

// listenerSettings identify a broker on their own. brokerSettings do so only together with port
// 9092.
var (
	listenerSettings = []string{"LISTENERS", "ADVERTISED_LISTENERS"}
	brokerSettings   = []string{
		"BROKER_ID", "NODE_ID", "PROCESS_ROLES", "LOG_DIRS", "INTER_BROKER_LISTENER_NAME", "LISTENER_SECURITY_PROTOCOL_MAP",
		"ADVERTISED_HOST_NAME", "ADVERTISED_PORT",
	}
)

// inferFromNameAndSettings recognizes a broker by the last component of its image name together
// with broker settings.
func inferFromNameAndSettings(container *document.Node, last string) declaration {
	if !slices.ContainsFunc(brokerNames, func(name catalogue.Pattern) bool { return name.Matches(last) }) || connectsToKafka(container) {
		return declaration{}
	}
	for _, prefix := range []string{"KAFKA_", "KAFKA_CFG_"} {
		if catalogue.SetsAny(container, withPrefix(prefix, listenerSettings)) ||
			declaresPorts(container, []int{9092}) && catalogue.SetsAny(container, withPrefix(prefix, brokerSettings)) {
			declared := kafkaRoles(container, prefix)
			declared.container, declared.presumed = container, true
			return declared
		}
	}
	return declaration{}
}

// connectsToKafka reports whether a container has a bootstrap servers variable, since clients are
// often named after Kafka too. Controller bootstrap servers are excluded, because brokers set
// those.
func connectsToKafka(container *document.Node) bool {
	return slices.ContainsFunc(container.Get("env").Items(), func(entry *document.Node) bool {
		name := entry.Get("name").Text()
		return strings.HasSuffix(name, "BOOTSTRAP_SERVERS") && !strings.Contains(name, "CONTROLLER")
	})
}

// declaresPorts reports whether a container declares all the given ports.
func declaresPorts(container *document.Node, ports []int) bool {
	declared := container.Get("ports").Items()
	for _, port := range ports {
		if !slices.ContainsFunc(declared, func(node *document.Node) bool {
			number, ok := node.Get("containerPort").Int()
			return ok && int(number) == port
		}) {
			return false
		}
	}
	return true
}

// kafkaRoles infers the roles from the PROCESS_ROLES variable, or else from the listeners, since
// only a controller has a controller listener.
func kafkaRoles(container *document.Node, prefix string) declaration {
	value := func(name string) string { return document.EnvEntry(container, prefix+name).Get("value").Text() }
	if declared, ok := parseRole(value("PROCESS_ROLES")); ok && declared.role.ServesKafka() {
		return declared
	}
	controllers := strings.Split(listenerName(value("CONTROLLER_LISTENER_NAMES")), ",")
	if controllers[0] == "" {
		controllers = []string{"CONTROLLER"}
	}
	listeners := ReadListeners(value("LISTENERS"))
	others := slices.DeleteFunc(slices.Clone(listeners), func(l Listener) bool { return slices.Contains(controllers, l.Name) })
	if len(listeners) > 0 && len(others) == 0 {
		return declaration{role: catalogue.Controller, controller: true}
	}
	return declaration{role: catalogue.Broker, controller: len(others) < len(listeners)}
}

// runsItsImage reports whether a container runs its image's default command or an unreadable
// script. A readable command is better evidence than the variables.
func (r *candidate) runsItsImage() bool {
	if r.Unreadable || r.RunsScript() {
		return true
	}
	args := r.Container.Get("args").Items()
	return len(r.Container.Get("command").Items()) == 0 && (len(args) == 0 || strings.HasPrefix(args[0].Text(), "-"))
}
