package restart

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	combined = broker | controller
	// patient only bounds a failing test, and impatient ends a wait after one poll.
	patient   = time.Minute
	impatient = time.Nanosecond
)

func TestInterruptedRestartsCauseNoOutageAndReplaceEachPodOnce(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 41))
		c := simulate(t, []roles{zooKeeper, controller, broker, combined}[seed%4], 3+random.IntN(3))
		c.random, c.leader = random, random.Int32N(3)
		if seed%8 < 4 {
			c.reportHosts()
		}
		for i := 0; i < 4 && c.roles.has(broker); i++ {
			var replicas []int32
			for _, id := range random.Perm(len(c.nodes))[:2+random.IntN(2)] {
				replicas = append(replicas, int32(id))
			}
			c.addTopic(fmt.Sprint("topic", i), 1+random.IntN(len(replicas)-1), replicas...)
		}
		for done := false; !done; {
			ctx, kill := context.WithCancel(t.Context())
			c.interrupt = func() {
				if random.IntN(25) == 0 {
					kill()
				}
			}
			err := c.run(ctx, c.restarter(false, patient))
			kill()
			if done = err == nil; !done && !errors.Is(err, context.Canceled) {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		if once := slices.Compact(slices.Sorted(slices.Values(c.evicted))); len(once) != len(c.nodes) || len(c.evicted) != len(once) {
			t.Errorf("seed %d: evicted %q of %d pods", seed, c.evicted, len(c.nodes))
		}
		for _, p := range c.partitions {
			if p.Leader != p.Replicas[0] {
				t.Errorf("seed %d: %s has the leader %d of %v\n%s", seed, p, p.Leader, p.Replicas, &c.output)
			}
		}
		if len(c.from(joined)) < len(c.nodes) || c.set.Annotations[resumeAnnotation] != "" {
			t.Errorf("seed %d: it ended with the nodes %v and the annotations %v", seed, c.from(joined), c.set.Annotations)
		}
	}
}

func TestOrder(t *testing.T) {
	for _, r := range []roles{zooKeeper, broker, combined} {
		c := simulate(t, r, 5)
		c.leader, c.nodes[1].stage, c.nodes[1].stuck = 4, starting, true
		if err := c.run(t.Context(), c.restarter(false, patient)); err != nil {
			t.Fatal(err)
		}
		if got, want := strings.Join(c.evicted, " "), "node-1 node-3 node-2 node-0 node-4"; got != want {
			t.Errorf("roles %b: got %s, want the pod that is down first and the leader last", r, got)
		}
	}
}

func TestNothingIsEvicted(t *testing.T) {
	scaleDown := func(c *simulation) {
		c.set.Spec.Replicas, *c.nodes[2] = new(int32(2)), node{stage: absent, stuck: true}
	}
	for name, test := range map[string]struct {
		roles         roles
		size          int
		prepare       func(*simulation)
		allowDowntime bool
		want          string
	}{
		"a broker is missing":   {broker, 3, func(c *simulation) { *c.nodes[0] = node{stage: absent, stuck: true} }, true, "node-0 does not exist"},
		"a ready broker lags":   {broker, 3, func(c *simulation) { *c.nodes[1] = node{stage: joined, stuck: true} }, true, "orders-0 (ISR [0 2], min 2)"},
		"a broker is silent":    {broker, 3, func(c *simulation) { c.nodes[0].silent = true }, true, "no usable answer from node-0"},
		"a broker is gone":      {broker, 3, scaleDown, true, "1 partition would be below min.insync.replicas: orders-0"},
		"a voter is gone":       {controller, 3, scaleDown, true, "only [0 1] are caught up"},
		"an unknown voter lags": {controller, 3, func(c *simulation) { *c.nodes[0] = node{stage: listening, stuck: true} }, true, "the node ID of node-2 is unknown"},
		"no voter answers": {controller, 3, func(c *simulation) {
			for _, n := range c.nodes {
				n.silent = true
			}
		}, true, "the state of the KRaft quorum is unknown"},
		"a ZooKeeper server is silent": {zooKeeper, 3, func(c *simulation) { c.nodes[1].silent = true }, true, "only 1 of 3 ZooKeeper voters"},
		"ZooKeeper has no quorum":      {zooKeeper, 3, withoutQuorum, false, "ZooKeeper has no quorum"},
		"all brokers are down":         {broker, 3, allDown, false, "node-2 is not running"},
		"a broker that is down has the only replica": {broker, 3, func(c *simulation) {
			c.addTopic("single", 1, 0)
			*c.nodes[0] = node{stage: starting, stuck: true}
		}, false, "node-0 is not running"},
		"two ZooKeeper servers":       {zooKeeper, 2, nil, false, "ZooKeeper has 2 voters"},
		"one voter":                   {controller, 1, nil, false, "the KRaft quorum has 1 voter,"},
		"min ISR equals the replicas": {combined, 3, func(c *simulation) { c.addTopic("strict", 2, 0, 1) }, false, "strict (replication factor 2, min 2)"},
		"the last broker has the only replica": {
			combined, 3, func(c *simulation) { c.addTopic("single", 1, 0) }, false, "pass --allow-downtime",
		},
		"a rolling update": {combined, 3, func(c *simulation) { c.set.Status.UpdateRevision = "next" }, true, "a rolling update of StatefulSet node"},
		"a budget":         {combined, 3, func(c *simulation) { c.refuse = apierrors.NewTooManyRequests("violates the budget", 0) }, true, "violates the budget"},
	} {
		t.Run(name, func(t *testing.T) {
			c := simulate(t, test.roles, test.size)
			if test.prepare != nil {
				test.prepare(c)
			}
			r := c.restarter(test.allowDowntime, impatient)
			err := c.run(t.Context(), r)
			if _, is := errors.AsType[*StoppedError](err); !is || !strings.Contains(err.Error(), test.want) || len(c.evicted) > 0 {
				t.Errorf("evicted %q: %v", c.evicted, err)
			}
			selection, _ := r.Select(t.Context(), Request{All: true})
			if _, err := r.Preview(t.Context(), selection); err == nil || !strings.Contains(c.output.String()+err.Error(), test.want) {
				t.Errorf("the dry run printed %s%v", &c.output, err)
			}
		})
	}
}

func allDown(c *simulation) {
	for _, n := range c.nodes {
		*n = node{stage: starting, stuck: true}
	}
}

func TestAClusterThatIsDownRestartsWithConsent(t *testing.T) {
	c := simulate(t, combined, 3)
	allDown(c)
	if err := c.run(t.Context(), c.restarter(true, patient)); err != nil || len(c.evicted) != 3 {
		t.Errorf("evicted %q: %v", c.evicted, err)
	}
}

func withoutQuorum(c *simulation) {
	for _, n := range c.nodes {
		*n = node{stage: listening, stuck: true}
	}
}

func TestAllowedDowntimeStillRestartsOnePodAtATime(t *testing.T) {
	noQuorum := simulate(t, zooKeeper, 3)
	withoutQuorum(noQuorum)
	for _, c := range []*simulation{simulate(t, combined, 1), simulate(t, combined, 2), simulate(t, zooKeeper, 2), noQuorum} {
		c.outageOK = true
		c.interrupt = func() {
			if len(c.from(listening)) < len(c.nodes)-1 {
				t.Errorf("only %v run\n%s", c.from(listening), &c.output)
			}
		}
		if err := c.run(t.Context(), c.restarter(true, patient)); err != nil || len(c.evicted) != len(c.nodes) {
			t.Errorf("evicted %q of %d: %v", c.evicted, len(c.nodes), err)
		}
	}
}

func TestAReplacementThatDoesNotCatchUpStopsTheRestart(t *testing.T) {
	c := simulate(t, combined, 3)
	r := c.restarter(false, impatient)
	c.interrupt = func() {
		if n := c.nodes[2]; n.generation > 0 && n.stage == joined && !n.stuck {
			n.stuck = true
		}
	}
	// Each run resumes, and the last finds the replacement stuck.
	var err error
	for range 100 {
		err = c.run(t.Context(), r)
	}
	if err == nil || !strings.Contains(err.Error(), "orders-0 (ISR [0 1], min 2)") || !slices.Equal(c.evicted, []string{"node-2"}) {
		t.Errorf("evicted %q: %v", c.evicted, err)
	}
}

func TestNoEvictionWhileTheWebhookIsUnavailable(t *testing.T) {
	c := simulate(t, combined, 3)
	r := c.restarter(true, impatient)
	r.options.Admission = func(context.Context) string { return "the webhook is unavailable" }
	if err := c.run(t.Context(), r); err == nil || !strings.Contains(err.Error(), "webhook") || len(c.evicted) > 0 {
		t.Errorf("evicted %q: %v", c.evicted, err)
	}
}

func TestSelectingPods(t *testing.T) {
	stale := time.Now().Add(-2*resumeWithin).UTC().Format(time.RFC3339) + " 0.0"
	recent := time.Now().UTC().Format(time.RFC3339) + " 0.0 1.gone 2.gone"
	for _, test := range []struct {
		request    Request
		onDelete   bool
		annotation string
		want       string
	}{
		{Request{}, false, "", "[] []"},
		{Request{All: true}, false, "", "[events/node-0 events/node-1 events/node-2]"},
		{Request{All: true}, false, recent, "[events/node-0] "},
		{Request{}, false, recent, "[] [StatefulSet events/node has an unfinished restart of all its pods"},
		{Request{All: true}, false, strings.Fields(recent)[0], "[events/node-0 events/node-1 events/node-2]"},
		{Request{All: true}, false, stale, "[events/node-0 events/node-1 events/node-2]"},
		{Request{All: true}, false, "nonsense", "[events/node-0 events/node-1 events/node-2]"},
		{Request{}, true, "", "[] [StatefulSet events/node has 3 pods from an older template"},
		{Request{Workloads: []string{"node"}}, true, "", "[events/node-0 events/node-1 events/node-2] []"},
		{Request{Workloads: []string{"sts/node", "StatefulSet/node", "statefulsets.apps/node", "events/node"}}, false, "", "[] []"},
		{Request{Workloads: []string{"deployment/node"}}, false, "", `found no Kafka or ZooKeeper workload "deployment/node"`},
		{Request{Workloads: []string{"node", ""}}, false, "", `found no Kafka or ZooKeeper workload ""`},
	} {
		c := simulate(t, combined, 3)
		if c.set.Annotations = map[string]string{resumeAnnotation: test.annotation}; test.onDelete {
			c.set.Spec.UpdateStrategy.Type, c.set.Status.UpdateRevision = appsv1.OnDeleteStatefulSetStrategyType, "next"
		}
		selection, err := c.restarter(false, patient).Select(t.Context(), test.request)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(selection.Pods, selection.Skipped)
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("%+v: %s", test, got)
		}
	}
}
