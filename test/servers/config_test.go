package servers

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/diagnosis"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

var configs = flag.Int("configs", 5000, "how many random broker configs to compare with Kafka's own validation")

type properties map[string]string

func (p properties) String() string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		lines = append(lines, name+"="+p[name])
	}
	return strings.Join(lines, "\t")
}

// workingConfigs are a combined node, a broker, a controller with a dynamic quorum, and a broker in
// ZooKeeper mode, which only Kafka 3 accepts.
var workingConfigs = []properties{
	{
		"process.roles": "broker,controller", "node.id": "0", "controller.quorum.voters": "0@k-0.k:9093,1@k-1.k:9093",
		"listeners": "CLIENTS://:9092,CONTROLLER://:9093", "advertised.listeners": "CLIENTS://k-0.k:9092", "controller.listener.names": "CONTROLLER",
		"listener.security.protocol.map": "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT", "inter.broker.listener.name": "CLIENTS",
	},
	{
		"process.roles": "broker", "node.id": "7", "controller.quorum.voters": "0@k-0.k:9093",
		"listeners": "PLAINTEXT://:9092", "controller.listener.names": "CONTROLLER",
	},
	{
		"process.roles": "controller", "node.id": "1", "controller.quorum.bootstrap.servers": "k:9093",
		"listeners": "CONTROLLER://0.0.0.0:9093", "controller.listener.names": "CONTROLLER",
	},
	{"zookeeper.connect": "zk:2181", "broker.id": "1", "listeners": "PLAINTEXT://0.0.0.0:9092", "advertised.listeners": "PLAINTEXT://k-0.k:9092"},
}

// randomConfig changes or removes up to three properties of a working config.
func randomConfig(r *rand.Rand) properties {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	list := func(entry func() string) string {
		entries := make([]string, 1+r.IntN(3))
		for i := range entries {
			entries[i] = entry()
		}
		return strings.Join(entries, pick(",", ",", ",", ", "))
	}
	name := func() string {
		return pick("CLIENTS", "CLIENTS", "CONTROLLER", "CONTROLLER", "PLAINTEXT", "SSL", "clients", "controller", "OUTSIDE")
	}
	listener := func() string {
		return name() + pick("://", "://", "://", "://", "://", "://", ":") + pick("", "", "k-0.k", "0.0.0.0", "10.0.0.1", "[::1]") + pick(":9092", ":9093", ":9094", ":9095", "")
	}
	id := func() string { return pick("0", "1", "7", "-1", "-2", "1001", "k-0", "1.0") }
	values := map[string]func() string{
		"process.roles": func() string {
			return pick("broker", "controller", "broker,controller", "controller, broker", "Broker", "broker,broker", "")
		},
		"node.id": id, "broker.id": id,
		"controller.quorum.voters": func() string {
			return list(func() string {
				return pick("0@k-0.k:9093", "1@k-1.k:9093", "7@[::1]:9093", "k-0.k:9093", "2@k-2.k", "x@k:9093")
			})
		},
		"controller.quorum.bootstrap.servers": func() string { return pick("k:9093", "k-0.k:9093,k-1.k:9093", "k", "0@k:9093") },
		"zookeeper.connect":                   func() string { return "zk:2181" },
		"listeners":                           func() string { return list(listener) },
		"advertised.listeners":                func() string { return list(listener) },
		"controller.listener.names":           func() string { return pick(name(), name(), "CONTROLLER,OUTSIDE", "CONTROLLER, OUTSIDE") },
		"inter.broker.listener.name":          name,
		"security.inter.broker.protocol":      func() string { return pick("PLAINTEXT", "SSL", "CLIENTS") },
		"listener.security.protocol.map": func() string {
			var entries []string
			for _, listener := range []string{pick("CLIENTS", "clients"), "CONTROLLER", "PLAINTEXT", "SSL", "OUTSIDE"} {
				if r.IntN(5) > 0 {
					entries = append(entries, listener+pick(":PLAINTEXT", ":PLAINTEXT", ":PLAINTEXT", ":SSL", ":ssl", ": SSL", ":PLAINTEXT", ":SSL", ":TLS", ""))
				}
			}
			return strings.Join(entries, ",")
		},
	}
	config, names := maps.Clone(workingConfigs[r.IntN(len(workingConfigs))]), slices.Sorted(maps.Keys(values))
	for range r.IntN(4) {
		if property := pick(names...); r.IntN(4) == 0 && property != "listeners" { // the image would derive listeners
			delete(config, property)
		} else {
			config[property] = values[property]()
		}
	}
	return config
}

// problemOf returns what Sluice finds in a pod of Apache's image with a config.
func problemOf(t *testing.T, version string, config properties) *broker.Problem {
	t.Helper()
	var env []map[string]string
	for name, value := range config {
		env = append(env, map[string]string{"name": "KAFKA_" + strings.ToUpper(strings.ReplaceAll(name, ".", "_")), "value": value})
	}
	variables, _ := json.Marshal(env)
	root, err := document.ParseJSON(fmt.Appendf(nil,
		`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"k-0"},"spec":{"containers":[{"name":"kafka","image":"apache/kafka:%s","env":%s}]}}`, version, variables))
	if err != nil {
		t.Fatal(err)
	}
	return broker.Of(workload.Recognise(t.Context(), root, "events", surroundings.None{}).Processes[0]).Problem()
}

func TestConfigProblemsMatchKafkaConfig(t *testing.T) {
	for _, release := range KafkaReleases {
		t.Run(release.Version, func(t *testing.T) {
			r := rand.New(rand.NewPCG(*seed, 0))
			all := make([]properties, *configs)
			for i := range all {
				all[i] = randomConfig(r)
			}
			accepted, wrong := 0, 0
			for i, answer := range kafkaValidates(t, release, all) {
				switch problem := problemOf(t, release.Version, all[i]); {
				case answer == "ok" && problem == nil:
					accepted++
					continue
				case answer == "ok":
					t.Errorf("Kafka accepts this config, but Sluice reports that %s:\n%s", problem.Message, all[i])
				case problem == nil:
					t.Errorf("Sluice misses %s:\n%s", answer, all[i])
				case len(diagnosis.In(answer)) == 0:
					t.Errorf("diagnose does not know %s", answer)
				default:
					continue
				}
				if wrong++; wrong == 12 {
					t.FailNow()
				}
			}
			t.Logf("Kafka accepts %d of %d configs", accepted, len(all))
			if accepted < len(all)/10 || accepted > len(all)*9/10 {
				t.Error("nearly all answers are the same: little was compared")
			}
		})
	}
}

// kafkaValidates returns "ok" or an exception for each config.
func kafkaValidates(t *testing.T, r Release, all []properties) []string {
	t.Helper()
	jars, err := r.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var questions, log bytes.Buffer
	for _, config := range all {
		fmt.Fprintln(&questions, config)
	}
	command := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-cp", jars+"/*", "testdata/Configs.java")
	command.Stdin, command.Stderr = &questions, &log
	out, err := command.Output()
	answers := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
	if err != nil || len(answers) != len(all) {
		t.Fatalf("%d answers: %v\n%.2000s", len(answers), err, log.String())
	}
	return answers
}
