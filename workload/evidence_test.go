package workload_test

import (
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/workload"
)

func TestServerIsInferredFromVariables(t *testing.T) {
	const (
		listeners = `{name: KAFKA_LISTENERS, value: "CLIENTS://:9092"}`
		both      = `{name: KAFKA_LISTENERS, value: "clients://:9092,controller://:9093"}`
		voters    = `, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@k:9093"}`
		own       = "private-image"
	)
	for _, test := range []struct {
		name, fields string
		want         expectation
	}{
		{"a broker in ZooKeeper mode", `image: "example/messaging:1", env: [` + listeners + `, {name: KAFKA_ZOOKEEPER_CONNECT, value: "zk:2181"}]`,
			expectation{own, catalogue.Broker, false, false, "", workload.Unclear}},
		{"a broker with controllers elsewhere", `image: "example/kafka:1", env: [` + listeners + voters + `]`,
			expectation{own, catalogue.Broker, false, true, "", workload.Unclear}},
		{"a combined node, by its listeners", `image: "example/demo:1.2.0-kafka", env: [` + both + voters + `]`,
			expectation{own, catalogue.Broker, true, true, "", workload.Unclear}},
		{"a controller, by its listeners", `image: "example/demo:1", env: [{name: KAFKA_LISTENERS, value: "QUORUM://:9093"}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}` + voters + `]`,
			expectation{own, catalogue.Controller, true, true, "", workload.Unclear}},
		{"a controller, by its roles", `image: "example/demo:1", env: [` + both + `, {name: KAFKA_PROCESS_ROLES, value: controller}]`,
			expectation{own, catalogue.Controller, true, true, "", workload.Unclear}},
		{"the prefix of Bitnami's images", `image: "example/demo:1", env: [{name: KAFKA_CFG_LISTENERS, value: "A://:9092"}, {name: KAFKA_CFG_PROCESS_ROLES, value: broker}]`,
			expectation{own, catalogue.Broker, false, true, "", workload.Unclear}},
		{"an unreadable script", `image: "example/demo:1", command: [/company/start], env: [` + both + voters + `]`,
			expectation{own, catalogue.Broker, true, true, "", workload.Unclear}},
		{"options for the image", `image: "example/demo:1", args: ["--override", "a=b"], env: [` + both + voters + `]`,
			expectation{own, catalogue.Broker, true, true, "", workload.Unclear}},
		{"a broker with only advertised listeners", `image: "example/messaging:1", env: [{name: KAFKA_ADVERTISED_LISTENERS, value: "A://b:9092"}, {name: KAFKA_ZOOKEEPER_CONNECT, value: "zk:2181"}]`,
			expectation{own, catalogue.Broker, false, false, "", workload.Unclear}},
		{"a Connect worker", `image: "example/sinks:1", env: [{name: CONNECT_BOOTSTRAP_SERVERS, value: "k:9092"}, {name: CONNECT_GROUP_ID, value: sinks}]`,
			expectation{own, catalogue.Connect, false, false, "", workload.Unclear}},
		{"Confluent's registry", `image: "example/schemas:1", env: [{name: SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS, value: "k:9092"}, {name: SCHEMA_REGISTRY_HOST_NAME, value: a}]`,
			expectation{own, catalogue.SchemaRegistry, false, false, "", workload.Unclear}},
		{"Apicurio's registry", `image: "example/schemas:1", env: [{name: APICURIO_KAFKASQL_BOOTSTRAP_SERVERS, value: "k:9092"}, {name: APICURIO_STORAGE_KIND, value: kafkasql}]`,
			expectation{own, catalogue.SchemaRegistry, false, false, "", workload.Unclear}},
		{"ZooKeeper", `image: "example/coordination:1", env: [{name: ZOO_SERVERS, value: "a:2888:3888"}, {name: ZOO_MY_ID, value: "1"}]`,
			expectation{own, catalogue.ZooKeeper, false, false, "", workload.Unclear}},
		{"a recognizable command takes precedence", `image: "example/demo:1", command: [kafka-server-start.sh, /server.properties], env: [` + both + voters + `]`,
			expectation{"plain-kafka", catalogue.Broker, false, false, "", workload.NoContract}},
		{"a recognizable image takes precedence", `image: "apache/kafka:4.1.0", env: [` + listeners + voters + `]`,
			expectation{"apache-kafka", catalogue.Broker, false, true, "4.1.0", workload.Read}},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := process(t, container(test.fields))
			expect(t, p, test.want)
			if route := p.Route("super.users", "User:a"); p.Reading == workload.Unclear && (route.Kind != workload.RouteNone || route.Instead == "") {
				t.Errorf("has the route %+v", route)
			}
		})
	}
}

func TestServerIsPresumedFromImageAndPorts(t *testing.T) {
	const script = `, command: [/scripts/start.sh]`
	for _, test := range []struct {
		name, fields string
		want         catalogue.Role
	}{
		{"Kafka", `image: "registry.example.com/team/kafka:7", ports: [{containerPort: 9092}]`, catalogue.Broker},
		{"Kafka on some system", `image: "team/slim-kafka", ports: [{containerPort: 9092}, {containerPort: 7071}]`, catalogue.Broker},
		{"an unreadable script", `image: "team/kafka:7", ports: [{containerPort: 9092}]` + script, catalogue.Broker},
		{"ZooKeeper", `image: "team/zookeeper:7", ports: [{containerPort: 2181}]`, catalogue.ZooKeeper},
		{"ZooKeeper, by its quorum ports", `image: "team/zookeeper-ensemble:7", ports: [{containerPort: 2888}, {containerPort: 3888}]`, catalogue.ZooKeeper},
		{"a custom broker image", `image: "registry.example.com/team/kafka-server:1", env: [{name: KAFKA_LISTENERS, value: "A://:9092"}]`, catalogue.Broker},
		{"a custom image with the port and a setting", `image: "team/acme-kafka-node:1", ports: [{containerPort: 9092}], env: [{name: KAFKA_CFG_LOG_DIRS, value: /d}]`, catalogue.Broker},
		{"a custom controller image", `image: "team/kafka-node:1", env: [{name: KAFKA_LISTENERS, value: "CONTROLLER://:9093"}]`, catalogue.Controller},
		{"the address of Kafka's early releases", `image: "team/kafka-cluster:1", ports: [{containerPort: 9092}], env: [{name: KAFKA_ADVERTISED_PORT, value: "9092"}]`, catalogue.Broker},
		{"a setting without the port", `image: "team/kafka-backup:1", env: [{name: KAFKA_LOG_DIRS, value: /d}]`, ""},
		{"a user interface", `image: "team/kafka-ui:1", ports: [{containerPort: 8080}], env: [{name: KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS, value: "k:9092"}]`, ""},
		{"an exporter", `image: "team/kafka-lag-exporter:1", ports: [{containerPort: 8000}], env: [{name: KAFKA_BROKERS, value: "k:9092"}]`, ""},
		{"a REST proxy", `image: "team/kafka-rest-gateway:1", ports: [{containerPort: 8082}], env: [{name: KAFKA_REST_LISTENERS, value: "http://:8082"}]`, ""},
		{"an operator that connects to brokers", `image: "team/kafka-topics-operator:1", ports: [{containerPort: 9092}], env: [{name: KAFKA_NODE_ID, value: "1"}, {name: KAFKA_BOOTSTRAP_SERVERS, value: "k:9092"}]`, ""},
		{"a tool that a command starts", `image: "team/kafka-tools:1", command: [kafka-topics.sh, --list], env: [{name: KAFKA_LISTENERS, value: "A://:9092"}]`, ""},
		{"a Kafka tool", `image: "team/kafka-proxy:7", ports: [{containerPort: 9092}]`, ""},
		{"a ZooKeeper tool", `image: "team/zookeeper-browser:7", ports: [{containerPort: 2181}]`, ""},
		{"another port", `image: "team/kafka:7", ports: [{containerPort: 8080}]`, ""},
		{"no port", `image: "team/kafka:7"`, ""},
		{"a client named after Kafka", `image: "shop/orders-kafka:3", ports: [{containerPort: 9092}], env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka:9092"}]`, ""},
		{"a recognizable command takes precedence", `image: "team/kafka:7", ports: [{containerPort: 9092}], command: [kafka-console-consumer.sh, --topic, t]`, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := pod(t, `{containers: [{name: c, `+test.fields+`}]}`)
			found := recognize(root)
			if passes, _ := admits(t, matchProgram(t, catalogue.BuiltIn()), root); found != nil && !passes {
				t.Error("the match condition excludes it")
			}
			switch {
			case found == nil:
				if test.want != "" {
					t.Errorf("not recognized")
				}
			case found.Processes[0].Role != test.want || !found.Processes[0].Presumed:
				t.Errorf("recognized as %s, presumed: %t", found.Processes[0].Role, found.Processes[0].Presumed)
			}
		})
	}
}
