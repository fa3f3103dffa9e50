package pods_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/facts/pods"
)

// If the image's script builds the server list, the script's input determines the quorum size.
func TestScriptGeneratedServerList(t *testing.T) {
	const (
		contrib  = `{name: zk, image: k8szk, command: [sh, -c, zkGenConfig.sh && zkServer.sh start-foreground]`
		pulsar   = `{name: zk, image: apachepulsar/pulsar, command: [sh, -c, bin/apply-config-from-env.py conf/zookeeper.conf; exec bin/pulsar zookeeper]`
		tutorial = `{name: zk, image: x, command: `
	)
	tests := []struct {
		name, container, want string
		size                  int
	}{
		{"a number", contrib + `, env: [{name: ZK_REPLICAS, value: "3"}]}`, "no", 3},
		{"single server", contrib + `, env: [{name: ZK_REPLICAS, value: "1"}]}`, "", 0},
		{"no number", contrib + "}", "", 0},
		{"names", pulsar + `, env: [{name: ZOOKEEPER_SERVERS, value: "zk-0,zk-1,zk-2"}]}`, "no", 3},
		{"names, and all addresses", pulsar + `, env: [{name: ZOOKEEPER_SERVERS, value: "zk-0,zk-1"}, {name: PULSAR_PREFIX_quorumListenOnAllIPs, value: "true"}]}`, "yes", 2},
		{"an option", tutorial + `[start-zookeeper, --servers=5]}`, "no", 5},
		{"an option for one", tutorial + `[start-zookeeper, --servers=1]}`, "", 0},
		{"modified copy of the script", tutorial + `[bash, /tmp/start-zookeeper, --servers=5]}`, "unknown", 5},
		{"no peers configured", `{name: zk, image: "zookeeper:3.8.4"}`, "", 0},
		{"unknown config file", `{name: zk, image: x, command: [zkServer.sh, start-foreground]}`, "unknown", 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			values := valuesOf(t, threeReplicas("", "containers: ["+test.container+"]"), factstest.Old)
			if got := values["quorum_listens_on_all"]; got != test.want {
				t.Errorf("quorum_listens_on_all is %q, want %q", got, test.want)
			}
			if got := values["quorum_size"]; got != test.size {
				t.Errorf("quorum_size is %v, want %d", got, test.size)
			}
		})
	}
}

func TestStandaloneServerHasNoQuorumPorts(t *testing.T) {
	const image = `containers: [{name: zk, image: "zookeeper:3.9.3", env: [%s]}]`
	for env, want := range map[string]bool{
		"": false,
		`{name: ZOO_SERVERS, value: "server.1=zk-0.zk:2888:3888;2181"}`:             false,
		`{name: ZOO_STANDALONE_ENABLED, value: "false"}`:                            true,
		`{name: ZOO_CFG_EXTRA, value: "server.1=a:2888:3888 server.2=b:2888:3888"}`: true,
		`{name: ZOO_SERVERS, valueFrom: {secretKeyRef: {name: s, key: k}}}`:         true,
		factstest.ThreeServers: true,
	} {
		w, _ := factstest.Recognised(t, factstest.PodOf(factstest.Held, fmt.Sprintf(image, env)))
		surface := pods.Look(t.Context(), w, factstest.Modern)
		if got := slices.ContainsFunc(surface.Ports, func(port pods.Port) bool { return port.Quorum }); got != want {
			t.Errorf("%s: has quorum ports: %v, want %v", env, got, want)
		}
	}
}
