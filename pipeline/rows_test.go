package pipeline_test

import (
	"fmt"
	"strings"
	"testing"
)

// rowsOf returns the connections of the members with a name, one per line, with their assumptions.
func rowsOf(t *testing.T, files, name string) string {
	t.Helper()
	network, err := networkOf(t.Context(), t, files)
	if err != nil {
		t.Fatal(err)
	}
	var rows strings.Builder
	for _, member := range network.Members {
		if member.Named().Name != name {
			continue
		}
		all, err := network.Connections(t.Context(), member)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range all {
			fmt.Fprintf(&rows, "%s %s: %s %q\n", c.Answer, c.To, c.Because, c.Assumptions)
		}
	}
	return rows.String()
}

// expectRows checks that there is one row for each of the texts, which it starts with.
func expectRows(t *testing.T, rows string, want ...string) {
	t.Helper()
	missing := strings.Count(rows, "\n") != len(want)
	for _, start := range want {
		missing = missing || !strings.Contains("\n"+rows, "\n"+start)
	}
	if missing {
		t.Errorf("got\n%swant\n%s", rows, strings.Join(want, "\n"))
	}
}

func TestZooKeeperElectionPortGetsARow(t *testing.T) {
	const files = meshNamespaces + `{apiVersion: v1, kind: Service, metadata: {name: peers, namespace: data}, spec: {clusterIP: None, selector: {app: keeper}, ports: [{name: tcp, port: 2181}]}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: quorum, namespace: data}, spec: {podSelector: {}, ingress: [{ports: [{port: 2888}]}]}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: keeper, namespace: data}, spec: {serviceName: peers, replicas: 2,
  template: {metadata: {labels: {app: keeper, sidecar.istio.io/inject: "false"}}, spec: {containers: [{name: server, image: %q, env: [{name: %s, value: %q}]}]}}}}`
	for _, test := range [][3]string{
		{"zookeeper:3.9", "ZOO_SERVERS", "server.1=keeper-0.peers:2888:3888;2181 server.2=keeper-1.peers:2888:3888:participant;2181"},
		{"bitnami/zookeeper:3.9", "ZOO_SERVERS", "keeper-0.peers:2888:3888::1,keeper-1.peers:2888:3888::2"},
		{"confluentinc/cp-zookeeper:7.6.0", "ZOOKEEPER_SERVERS", "keeper-0.peers:2888:3888;keeper-1.peers:2888:3888"},
	} {
		expectRows(t, rowsOf(t, fmt.Sprintf(files, test[0], test[1], test[2]), "keeper"), "yes keeper-0.peers:2888", "no keeper-0.peers:3888")
	}
}
