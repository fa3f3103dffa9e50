package apiserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// fill adds namespaces with 20 clients and 100 other pods each, a policy for the clients, and a Role for each namespace.
func (c *reviewedCluster) fill(namespaces int) {
	failures, allowed := make([]error, 4), []string{"kafka"}
	for n := range namespaces {
		name := fmt.Sprint("team-", n)
		allowed = append(allowed, name)
		c.put(strings.Join([]string{
			meshedNamespace(name), roleText("kafka", name, name+".*", "read, write"), bindingText("kafka", name, "", accountText(name, "client-0")+", "+accountText(name, "client-1")),
		}, "\n---\n"))
	}
	var workers sync.WaitGroup
	for w := range failures {
		workers.Go(func() {
			for i := w; i < namespaces*40 && failures[w] == nil; i += len(failures) {
				if name := fmt.Sprint("team-", i/40); i%40 < 20 {
					failures[w] = c.runDeployment(name, fmt.Sprint("client-", i%40), "bootstrap.kafka:9092", 1, true)
				} else {
					failures[w] = c.runDeployment(name, fmt.Sprint("other-", i%40), "", 5, true)
				}
			}
		})
	}
	workers.Wait()
	c.must(errors.Join(failures...))
	c.put(namespacePolicy(allowed))
}

func namespacePolicy(namespaces []string) string {
	return "{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: clients, namespace: kafka}, spec: {rules: [{from: [{source: {namespaces: [" +
		strings.Join(namespaces, ", ") + "]}}]}]}}"
}

// make bench runs it with 2,000 clients and 10,000 other pods, and prints the times. Otherwise it has 40 and 200.
func TestTheReviewerAtScale(t *testing.T) {
	namespaces, rounds := 2, 2
	if os.Getenv("SLUICE_BENCH") != "" {
		namespaces, rounds = 100, 25
	}
	c := newReviewedCluster(t, "{settings: {"+identityValues+"}}")
	c.installReports(openReports)
	c.putKafka()
	c.fill(namespaces)
	begin := time.Now()
	c.startReviewer()
	peak := most(t, c.reviewer)
	eventually(t, "the first complete audit", c.hasAudited)
	t.Logf("the first audit was complete after %s", time.Since(begin).Round(time.Second))

	allowed := []string{"kafka"}
	for n := 1; n < namespaces; n++ {
		allowed = append(allowed, fmt.Sprint("team-", n))
	}
	const closed = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed, namespace: team-0}, spec: {podSelector: {}, policyTypes: [Egress]}}"
	const bootstrap = "{apiVersion: v1, kind: Service, metadata: {name: bootstrap, namespace: kafka}}"
	all := fmt.Sprint(namespaces*20, " clients in ", namespaces, " namespaces")
	changes := []struct {
		what, manifest string
		deletes        bool
		want           string
	}{
		{"a policy that cuts off one namespace", namespacePolicy(allowed), false, "cuts off 20 clients"},
		{"a policy that cuts off all", namespacePolicy([]string{"kafka"}), false, all},
		{"a NetworkPolicy", closed, false, "cuts off 20 clients"},
		{"a deleted Service", bootstrap, true, all},
		{"a deleted binding", bindingText("kafka", "team-0", "", ""), true, "2 workloads in other namespaces lose"},
		{"a new client", deploymentText("team-0", "new", "bootstrap.kafka:9999"), false, "cannot connect"},
		{"an unrelated Deployment", deploymentText("team-0", "new", ""), false, "^$"},
	}
	_, versions := c.reported(openReports)
	var times []time.Duration
	for _, change := range changes {
		said := ""
		for range rounds {
			if begin = time.Now(); change.deletes {
				said = c.tryDelete(change.manifest)
			} else {
				said = c.try(change.manifest)
			}
			times = append(times, time.Since(begin).Round(time.Millisecond))
		}
		own := slices.Sorted(slices.Values(times[len(times)-rounds:]))
		expect(t, fmt.Sprintf("%s, median %s, slowest %s", change.what, own[rounds/2], own[rounds-1]), said, change.want)
	}
	slices.Sort(times)
	memory := peak()
	t.Logf("p99 of a dry run through the API server: %s (goal 200ms); memory: %d MB (goal 300)", times[len(times)*99/100], memory.Value()/1e6)
	if _, now := c.reported(openReports); now != versions {
		t.Errorf("the reports went from the versions %s to %s, although nothing changed", versions, now)
	}

	time.AfterFunc(100*time.Millisecond, func() { _ = c.reviewer.process.Process.Kill() })
	for end := time.Now().Add(time.Second); time.Now().Before(end); {
		if said := c.try(closed); strings.Contains(said, "error: ") {
			t.Fatalf("a request failed while the reviewer was killed: %s", said)
		}
	}
}

func (c *reviewedCluster) hasAudited(context.Context) error {
	if c.metric("sluice_audit_last_complete_timestamp_seconds") == 0 {
		return errors.New("no round is complete")
	}
	return nil
}
