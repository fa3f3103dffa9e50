package audit

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// node returns a pod of a cluster whose StatefulSets each spell the controller's name in their own way.
func node(t *testing.T, name, owner, zone, serve string, rack mesh.Answer) Pod {
	t.Helper()
	suffix := map[string]string{"more": ".streams.svc", "controller": ".streams.svc.cluster.local"}[owner]
	root := documenttest.Parse(t, `{apiVersion: v1, kind: Pod, metadata: {name: `+name+`}, spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0",
  env: [{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@controller-0.quorum`+suffix+`:9093"}]}]}}`)
	kafka := topology.NodeOf(t.Context(), workload.Recognise(t.Context(), root, "streams", surroundings.None{}), surroundings.None{})
	return Pod{
		Object: verdict.Object{Kind: "Pod", Namespace: "streams", Name: name}, Owner: "StatefulSet " + owner,
		labels: map[string]string{zoneLabel: zone}, member: member{serve: serve, node: kafka, rack: rack},
	}
}

func TestZoneSpread(t *testing.T) {
	r := &Report{Pods: []Pod{
		node(t, "kafka-0", "kafka", "b", "brokers", mesh.Yes), node(t, "kafka-1", "kafka", "a", "brokers", mesh.Yes), node(t, "kafka-2", "kafka", "", "brokers", mesh.No),
		node(t, "more-0", "more", "a", "brokers", mesh.Unknown),
		node(t, "controller-0", "controller", "a", "voters", ""), node(t, "controller-1", "controller", "a", "voters", ""),
		{Object: verdict.Object{Kind: "Pod", Namespace: "streams", Name: "connect"}},
	}}
	r.checkZones()
	var text strings.Builder
	r.writeZones(&text, report.NewStyle(false))
	for _, want := range []string{"StatefulSet streams/kafka, StatefulSet streams/more", "3 in 2 zones (a: 2, b: 1), kafka-2 without a zone", "2 in 1 zone (a: 2)"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("%q is not in\n%s", want, text.String())
		}
	}
	for i := range r.Pods {
		if pod := &r.Pods[i]; len(pod.Problems) != map[string]int{"kafka-2": 1}[pod.Object.Name] {
			t.Errorf("%s has the problems %v", pod.Object.Name, pod.Problems)
		}
	}
}

func TestMissingZonesAreReportedOnce(t *testing.T) {
	r := &Report{Pods: []Pod{node(t, "kafka-0", "kafka", "", "brokers", mesh.No), node(t, "controller-0", "controller", "", "voters", "")}}
	r.checkZones()
	var text strings.Builder
	r.writeZones(&text, report.NewStyle(false))
	if strings.Count(text.String(), "\n") > 5 || !strings.Contains(text.String(), "No pod has a zone label") {
		t.Errorf("got\n%s", text.String())
	}
}
