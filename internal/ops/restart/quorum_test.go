package restart

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

func TestALaggingControllerRestartsFirst(t *testing.T) {
	for lagging, want := range []string{"node-0 node-2 node-1", "node-1 node-2 node-0", "node-2 node-1 node-0"} {
		c := simulate(t, controller, 3)
		c.reportHosts()
		*c.nodes[lagging] = node{stage: listening, stuck: true}
		if err := c.run(t.Context(), c.restarter(false, patient)); err != nil || strings.Join(c.evicted, " ") != want {
			t.Errorf("evicted %q, want %s: %v", c.evicted, want, err)
		}
	}
}

func TestAHealthyControllerWaitsForOneThatLags(t *testing.T) {
	c := simulate(t, controller, 3)
	c.reportHosts()
	*c.nodes[2] = node{stage: listening, stuck: true}
	selection, r := &Selection{Pods: []types.NamespacedName{{Namespace: "events", Name: "node-1"}}}, c.restarter(true, impatient)
	if err := r.Run(t.Context(), selection); err == nil || !strings.Contains(err.Error(), "only [0 1] are caught up\n") || len(c.evicted) > 0 {
		t.Errorf("evicted %q: %v", c.evicted, err)
	}
}

func TestOnlyACertainNodeIDExcusesAController(t *testing.T) {
	const local = "0@node-0.node:9093,1@node-1.node:9093,2@node-2.node:9093"
	for name, test := range map[string]struct {
		// id and siblingID are the node.id of node-2 and of node-1. Voter 2 lags.
		id, siblingID, voters string
		evictable             bool
	}{
		"by node.id":                   {"2", "1", "0@10.0.0.1:9093,1@10.0.0.2:9093,2@10.0.0.3:9093", true},
		"by host":                      {"", "", local, true},
		"by namespace":                 {"", "", "0@node-0.node.events.svc:9093,1@node-2.node.other.svc:9093,2@node-2.node.events.svc:9093", true},
		"in another namespace":         {"", "", "0@node-0.node.events.svc:9093,1@10.0.0.2:9093,2@node-2.node.other.svc:9093", false},
		"in one of two sites":          {"", "", "0@node-0.east.example:9093,1@node-2.east.example:9093,2@node-2.west.example:9093", false},
		"node.id contradicts the host": {"2", "", "0@node-0.node:9093,1@node-2.node:9093,2@node-1.node:9093", false},
		"all pods have that node.id":   {"2", "2", "", false},
		"node.id is not a voter":       {"7", "", "", false},
	} {
		s := &state{}
		for i, id := range []string{test.siblingID, test.id} {
			env := fmt.Sprintf(`{"name": "KAFKA_PROCESS_ROLES", "value": "controller"}, {"name": "KAFKA_CONTROLLER_QUORUM_VOTERS", "value": %q}`, test.voters)
			if id != "" {
				env += fmt.Sprintf(`, {"name": "KAFKA_NODE_ID", "value": %q}`, id)
			}
			root := documenttest.Parse(t, `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "node"},
				"spec": {"containers": [{"name": "kafka", "image": "apache/kafka:4.3.1", "env": [`+env+`]}]}}`)
			w := workload.By(catalogue.BuiltIn()).Recognise(t.Context(), root, "events", surroundings.None{})
			s.members = append(s.members, &member{part: part{workload: w, roles: controller}, Pod: (&node{stage: inSync}).pod(i + 1)})
		}
		s.members[0].quorum = &kafka.Quorum{Voters: []int32{0, 1, 2}, CaughtUp: []int32{0, 1}}
		if got := s.quorumObstacles(s.members[1]); (len(got) == 0) != test.evictable {
			t.Errorf("%s: the obstacles are %q", name, got)
		}
	}
}
