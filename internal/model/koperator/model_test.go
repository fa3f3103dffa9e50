package koperator_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/internal/model/koperator"
	"github.com/sluice-dev/sluice/surroundings"
)

func describe(t *testing.T, spec, context string) *koperator.Model {
	t.Helper()
	resource := factstest.Read(t, `{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: log}, spec: {`+spec+`,
 listenersConfig: {internalListeners: [{name: internal, type: plaintext, containerPort: 29092, usedForInnerBrokerCommunication: true}]}}}`)
	return koperator.Describe(t.Context(), surroundings.Object{Root: resource.Root}, "bus", factstest.Described(t, context))
}

func TestNodesWithOneTemplateShareAGroup(t *testing.T) {
	const nodes = `brokerConfigGroups: {a: {serviceAccountName: log}, b: {serviceAccountName: log}}, brokers: [{id: 0, brokerConfigGroup: a},
 {id: 1, brokerConfigGroup: b, brokerConfig: {kafkaHeapOpts: -Xmx1g}}, {id: 2, brokerConfigGroup: a, brokerConfig: {brokerLabels: {disk: fast}}}]`
	const byID = `{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: one, namespace: bus}, spec: {selector: {matchLabels: {brokerId: "1"}}}}`
	for context, want := range map[string]string{"": "[[0 1] [2]]", byID: "[[0] [1] [2]]"} {
		var ids [][]int64
		for _, g := range describe(t, nodes, context).Nodes() {
			ids = append(ids, g.IDs)
		}
		if got := fmt.Sprint(ids); got != want {
			t.Errorf("with %q, the groups are %s, want %s", context, got, want)
		}
	}
}

func TestEveryNodeOfALargeClusterIsATarget(t *testing.T) {
	const count = 40
	var nodes []string
	for id := range count {
		nodes = append(nodes, fmt.Sprintf(`{id: %d, brokerConfig: {brokerLabels: {slot: "%[1]d"}}}`, id))
	}
	m := describe(t, "brokers: ["+strings.Join(nodes, ", ")+"]", "")
	reached := map[string]int{}
	for _, from := range m.Nodes() {
		for _, to := range m.Targets(from) {
			reached[to.Host]++
		}
	}
	for id := range count {
		if host := fmt.Sprintf("log-%d.bus.svc", id); reached[host] != 6 {
			t.Errorf("%d nodes are traced to %s, want 6", reached[host], host)
		}
	}
}

func TestServicesDependOnHeadlessServiceEnabled(t *testing.T) {
	for spec, want := range map[string]string{
		"kRaft: true":                               "log-all-broker log-cruisecontrol-svc log-4",
		"headlessServiceEnabled: true":              "log-headless log-cruisecontrol-svc",
		"kRaft: true, headlessServiceEnabled: true": "log-headless log-controller-headless log-cruisecontrol-svc",
	} {
		m := describe(t, spec+", brokers: [{id: 4, brokerConfig: {processRoles: [broker, controller]}}]", "")
		var names []string
		for _, service := range slices.Concat(m.Services(), m.BrokerServices()) {
			names = append(names, service.Root.At("metadata", "name").Text())
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}
