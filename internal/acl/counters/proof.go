package counters

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/common/model"
)

// Several classes of the plugin publish $counting, so it does not show that the authorizer is one of them.
// Only the authorizer publishes $series, the number of its request counters. A process never changes its
// authorizer or removes a counter, so its last samples decide for its whole life.
const (
	// A counter that is created during a scrape is only in the next one, hence the minimum.
	published = `sum by ($target) (min_over_time($series[$step]))`
	stored    = `count by ($target) (last_over_time($requests[$step]))`
	// Without $series, as in the plugin of 0.3, a request counter is the proof.
	provenProcesses = startTimes + ` and on ($target) (` + stored + ` >= ` + published + ` or ` + published + ` == 0 or (` + stored + ` unless ` + published + `))`
	publishers      = startTimes + ` and on ($target) ` + published
)

// moment is a query at one time.
type moment struct {
	query string
	at    time.Time
}

// lists reports whether a query of start times has a process at the end of its run.
func (r *reading) lists(ctx context.Context, query, node string, one run) bool {
	key := moment{query, one.seen}
	if _, asked := r.answers[key]; !asked {
		r.answers[key] = instant[model.Vector](ctx, r, r.expand(query), one.seen)
	}
	return slices.ContainsFunc(r.answers[key], func(s *model.Sample) bool {
		return s != nil && nodeOf(s.Metric) == node && timeOf(s.Value).Equal(one.started)
	})
}

// checkBrokers marks the steps in which a broker ran without proof that all its requests are in Prometheus.
func (r *reading) checkBrokers(ctx context.Context, l *timeline) {
	for _, node := range slices.Sorted(maps.Keys(l.nodes)) {
		for _, one := range l.nodes[node] {
			// It may have run into the step after its last sample.
			if one.last+1 < l.first || r.lists(ctx, provenProcesses, node, one) {
				continue
			}
			found := fault{"broker " + node + " showed no sign of a counting authorizer", "set identity.clients to true or use the plugin's authorizer class, and scrape it with Sluice's current JMX exporter rules"}
			if r.lists(ctx, publishers, node, one) {
				found = fault{"Prometheus lacks request counters of broker " + node, "check for a relabeling rule or a limit that drops series of sluice_client_requests_total, and for a target label named resource"}
			}
			for i := one.first; i <= one.last+1; i++ {
				l.faults[i] = found
			}
		}
	}
	// A process that was scraped without $counting had stopped counting, even if that series came back.
	r.each(ctx, l, silentBrokers, func(target model.Metric, i int, point model.SamplePair) {
		node := nodeOf(target)
		if slices.ContainsFunc(l.nodes[node], func(one run) bool { return one.started.Equal(timeOf(point.Value)) && one.first < i && i < one.last }) {
			l.faults[i] = fault{text: "broker " + node + " stopped counting"}
		}
	})
}

// controllerCounts reports whether every active controller of the period counted requests.
func (r *reading) controllerCounts(ctx context.Context, l *timeline) bool {
	counts := true
	r.each(ctx, l, "max("+activeBrokers+" unless on ($target) ("+startTimes+" and on ($target) last_over_time($counting[$step])))", func(_ model.Metric, i int, _ model.SamplePair) {
		counts = counts && i < l.first
	})
	for node, runs := range r.processes(ctx, l, startTimes+" and on ($target) "+activeBrokers) {
		for _, one := range runs {
			counts = counts && (one.last < l.first || r.lists(ctx, provenProcesses, node, one))
		}
	}
	return counts
}

// checkOneController marks the steps with two active controllers, for longer than a failover shows them.
// They belong to two clusters with one ID, and the brokers of one could hide a gap of the other.
func (r *reading) checkOneController(ctx context.Context, l *timeline) {
	leaders := make([][]string, len(l.active))
	r.each(ctx, l, `min_over_time($leader[$step]) > 0`, func(target model.Metric, i int, _ model.SamplePair) {
		if node := nodeOf(target); !slices.Contains(leaders[i], node) {
			leaders[i] = append(leaders[i], node)
		}
	})
	for i := 2; i < len(leaders); i++ {
		if min(len(leaders[i-2]), len(leaders[i-1]), len(leaders[i])) > 1 {
			slices.Sort(leaders[i])
			l.faults[i] = fault{
				fmt.Sprintf("%s and %s were both active controllers", leaders[i][0], leaders[i][1]),
				"if two Kafka clusters share a cluster ID, select the pods of one with --prometheus-selector",
			}
		}
	}
}
