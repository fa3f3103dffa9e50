package workload_test

import (
	"strings"
	"testing"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/ext"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/workload"
)

func startProgram(t testing.TB) cel.Program {
	t.Helper()
	env, err := cel.NewEnv(cel.Variable("object", cel.DynType), cel.OptionalTypes(), ext.Strings())
	if err != nil {
		t.Fatal(err)
	}
	ast, issues := env.Compile(workload.StartExpression("apache-kafka", "confluent-kafka", "plain-kafka"))
	if issues.Err() != nil {
		t.Fatal(issues.Err())
	}
	program, err := env.Program(ast, cel.EvalOptions(cel.OptTrackCost), cel.CostLimit(perCallLimit))
	if err != nil {
		t.Fatal(err)
	}
	return program
}

func TestStartExpression(t *testing.T) {
	program := startProgram(t)
	for _, test := range []struct {
		name, labels, container string
		starts                  bool
	}{
		{"Apache's image", "", `{"image":"apache/kafka:4.1.0"}`, true},
		{"from a mirror, by digest", "", `{"image":"registry.example:5000/apache/kafka@sha256:00"}`, true},
		{"Confluent's", "", `{"image":"confluentinc/cp-kafka:7.9.2","env":[{"name":"A","value":"b"}]}`, true},
		{"a custom script with server variables", "", `{"image":"apache/kafka:4.1.0","command":["/scripts/start.sh"],"env":[{"name":"KAFKA_LISTENERS"}]}`, true},
		{"a mounted config in a custom image", "", `{"image":"team/our-kafka","volumeMounts":[{"name":"c","mountPath":"/mnt/shared/config"}]}`, true},
		{"a shell that starts a broker", "", `{"image":"team/events","command":["sh","-c","exec kafka-server-start.sh /config/server.properties"]}`, true},

		{"a tool", "", `{"image":"apache/kafka:4.1.0","command":["/opt/kafka/bin/kafka-topics.sh","--list"]}`, false},
		{"an interactive shell", "", `{"image":"apache/kafka:4.1.0","args":["sleep","infinity"]}`, false},
		{"a user interface", "", `{"image":"provectuslabs/kafka-ui"}`, false},
		{"an exporter", "", `{"image":"danielqsj/kafka-exporter","args":["--kafka.server=kafka:9092"]}`, false},
		{"ZooKeeper", "", `{"image":"zookeeper:3.9"}`, false},
		{"Connect", "", `{"image":"confluentinc/cp-kafka-connect:7.9.2"}`, false},
		{"Strimzi's", `"strimzi.io/cluster":"a"`, `{"image":"quay.io/strimzi/kafka:0.50.0-kafka-4.1.0","command":["/opt/kafka/kafka_run.sh"]}`, false},
		{"Koperator's", `"kafka_cr":"a"`, `{"image":"ghcr.io/adobe/koperator/kafka:2.13-3.9.1","command":["bash","-c","kafka-server-start.sh /config/broker-config"]}`, false},
		{"no image", "", `{}`, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, `{"metadata":{"labels":{`+test.labels+`}},"spec":{"containers":[`+test.container+`]}}`)
			if starts, _ := admits(t, program, root); starts != test.starts {
				t.Errorf("starts a broker: %t", starts)
			}
		})
	}
	if starts, _ := admits(t, program, documenttest.Parse(t, `{"metadata":{},"spec":{"restartPolicy":"Never","containers":[{"image":"apache/kafka"}]}}`)); starts {
		t.Error("a pod that runs to completion is recognized as a broker")
	}
}

// A pod at etcd's maximum of 1.5 MiB stays within the cost budget.
func TestStartExpressionStaysWithinBudget(t *testing.T) {
	word := strings.Repeat("a kafka ", 64<<10)
	root := documenttest.Parse(t, `{"metadata":{},"spec":{"containers":[{"image":"team/events","command":["`+word+`"],"args":["`+word+`","`+word+` kafka-server-start"]}]}}`)
	if starts, cost := admits(t, startProgram(t), root); !starts || cost > perCallLimit {
		t.Errorf("starts: %t, for %d", starts, cost)
	}
}
