package counters

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
)

// A broker's series end both when it stops and when its scrapes fail. Two things tell these apart: its
// start time, and the number of brokers that the controller considers active. That number also reveals
// the brokers that were never scraped.
const (
	startTimes      = `max by ($target) (max_over_time($started[$step]))`
	scrapedBrokers  = startTimes + ` and on ($target) last_over_time($broker[$step])`
	countingBrokers = scrapedBrokers + ` and on ($target) last_over_time($counting[$step])`
	silentBrokers   = scrapedBrokers + ` unless on (namespace, pod, instance) last_over_time($counting[$step])` // in any job
	activeBrokers   = `max_over_time($active[$step]) and on ($target) max_over_time($leader[$step]) > 0`

	// fencing is how long a killed broker still counts as active: just over ZooKeeper's default session
	// timeout, and twice KRaft's.
	fencing = 20 * time.Second
	// maxRestart is how long a restart may take that no controller witnessed.
	maxRestart = 5 * time.Minute
	// maxPoints is below Prometheus' limit for a range query.
	maxPoints = 10_000
)

// resolution returns a step in which every scraped broker has a sample, even if one scrape fails.
func (r *reading) resolution(ctx context.Context) time.Duration {
	var interval time.Duration
	for _, series := range instant[model.Matrix](ctx, r, r.expand(`$started[15m]`), r.to) {
		var distances []time.Duration
		for i := 1; series != nil && i < len(series.Values); i++ {
			distances = append(distances, series.Values[i].Timestamp.Sub(series.Values[i-1].Timestamp))
		}
		if slices.Sort(distances); len(distances) > 0 {
			interval = max(interval, distances[0]) // the others may be gaps
		}
	}
	// A gap between a target's only two samples must not pass for the interval.
	interval = min(cmp.Or(interval, time.Minute), 2*time.Minute)
	return max(interval*5/2, min(r.since/1000, time.Minute), time.Second).Round(time.Second)
}

// timeline describes each step of the period, and some before it in which a restart may have begun.
// Step i ends at start + i*step.
type timeline struct {
	start time.Time
	step  time.Duration
	// first is the first step within the period.
	first int
	// active has the controller's number of brokers, or -1.
	active []int
	nodes  map[string][]run
	// faults has the steps whose counters cannot be trusted, however many brokers reported.
	faults map[int]fault
}

// A fault is a reason for a gap, and what to do if it persists.
type fault struct{ text, remedy string }

// run is a sequence of steps in which one process ran.
type run struct {
	target      model.Metric
	started     time.Time
	first, last int
	// seen is the time at which the last step was evaluated.
	seen time.Time
}

func (l *timeline) end(i int) time.Time { return l.start.Add(time.Duration(i) * l.step) }

// steps converts a duration, rounding up.
func (l *timeline) steps(d time.Duration) int { return int((d + l.step - 1) / l.step) }

// coverage returns the timeline of the period.
func (r *reading) coverage(ctx context.Context) *timeline {
	l := &timeline{step: r.step, faults: map[int]fault{}}
	l.first = l.steps(maxRestart) + 1
	l.active = slices.Repeat([]int{-1}, l.first+l.steps(r.since))
	l.start = r.to.Add(-time.Duration(len(l.active)-1) * l.step)
	r.each(ctx, l, "max("+activeBrokers+")", func(_ model.Metric, i int, point model.SamplePair) { l.active[i] = int(point.Value) })
	l.nodes = r.processes(ctx, l, countingBrokers)
	r.checkBrokers(ctx, l)
	r.checkOneController(ctx, l)
	return l
}

// processes returns each node's runs in order, for a query of start times. A run spans any pause in its
// scrapes, because a process keeps its counters.
func (r *reading) processes(ctx context.Context, l *timeline, query string) map[string][]run {
	nodes := map[string][]run{}
	r.each(ctx, l, query, func(target model.Metric, i int, point model.SamplePair) {
		node, started := nodeOf(target), timeOf(point.Value)
		at, known := slices.BinarySearchFunc(nodes[node], started, func(one run, t time.Time) int { return one.started.Compare(t) })
		if !known {
			nodes[node] = slices.Insert(nodes[node], at, run{target: target, started: started, first: i, last: -1})
		}
		one := &nodes[node][at] // several jobs may scrape one node, so the steps come in any order
		if one.first = min(one.first, i); i > one.last {
			one.last, one.seen = i, point.Timestamp.Time()
		}
	})
	return nodes
}

// each evaluates a query at every step.
func (r *reading) each(ctx context.Context, l *timeline, query string, found func(target model.Metric, i int, point model.SamplePair)) {
	for from := 0; from < len(l.active) && r.err == nil; from += maxPoints {
		var matrix model.Matrix
		matrix, r.err = ask[model.Matrix](ctx, r.Client, func(ctx context.Context) (model.Value, v1.Warnings, error) {
			return r.api.QueryRange(ctx, r.expand(query), v1.Range{Start: l.end(from), End: l.end(min(from+maxPoints, len(l.active)) - 1), Step: l.step})
		})
		for _, series := range slices.DeleteFunc(matrix, func(s *model.SampleStream) bool { return s == nil }) {
			for _, point := range series.Values {
				// Rounding up undoes a query frontend's alignment to the step.
				if i := l.steps(point.Timestamp.Time().Sub(l.start)); i >= 0 && i < len(l.active) {
					found(series.Metric, i, point)
				}
			}
		}
	}
}

// expected returns the number of active brokers, with the short absences of a controller bridged.
func (l *timeline) expected() []int {
	all, last := slices.Clone(l.active), -1
	for i, count := range l.active {
		if count < 0 {
			continue
		}
		for j := last + 1; last >= 0 && i-last-1 <= l.steps(maxRestart) && j < i; j++ {
			all[j] = max(count, all[last])
		}
		last = i
	}
	return all
}

// accounted returns the number of brokers that were counting or restarting at each step.
func (l *timeline) accounted(expected []int) []int {
	counts := make([]int, len(l.active))
	for _, runs := range l.nodes {
		next := 0
		for n, one := range runs {
			// The first scrape has all requests since the start.
			from := min(max(l.steps(one.started.Sub(l.start)), one.first-l.steps(maxRestart)), one.first)
			to := one.last + 1 + l.steps(fencing)
			for n+1 < len(runs) && to+1 < runs[n+1].first && l.active[to+1] < 0 && expected[to+1] >= 0 {
				to++ // a restart that no controller witnessed
			}
			for next = max(next, from); next <= min(to, len(counts)-1); next++ {
				counts[next]++
			}
		}
	}
	return counts
}

func (l *timeline) latestGap() string {
	expected := l.expected()
	counts := l.accounted(expected)
	problem := func(i int) string {
		switch {
		case l.faults[i].text != "":
			return l.faults[i].text
		case expected[i] < 0 && counts[i] == 0:
			return "Prometheus has no client metrics of this cluster"
		case expected[i] < 0:
			return "the active controller was not scraped, so the number of brokers is unknown"
		case counts[i] < expected[i]:
			return fmt.Sprintf("only %d of %d active brokers reported client metrics", counts[i], expected[i])
		default:
			return ""
		}
	}
	now := len(counts) - 1
	last := now
	for last >= l.first && problem(last) == "" {
		last--
	}
	if last < l.first {
		return ""
	}
	first := last
	for first > l.first && problem(first-1) != "" {
		first--
	}
	middle := (first + last) / 2
	advice := cmp.Or(l.faults[middle].remedy, "scrape every broker and controller, with client metrics enabled")
	if last < now {
		advice = "try again later, with a --since that starts after that"
	}
	if complete := l.end(now).Sub(l.end(last + 1)); complete >= minSince {
		advice = "the metrics are complete for --since " + roundedDown(complete)
	}
	return fmt.Sprintf("%s %s; %s", problem(middle), aclusage.Period(l.end(first-1), l.end(last)), advice)
}

func roundedDown(d time.Duration) string {
	for _, unit := range []time.Duration{time.Hour, time.Minute} {
		if d >= 2*unit {
			return model.Duration(d.Truncate(unit)).String()
		}
	}
	return model.Duration(d).String()
}
