package counters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
)

// reading is the state of one Read. After an error, queries return nothing.
type reading struct {
	*Client
	matchers []string
	from, to time.Time
	// step is the resolution at which gaps are found.
	step time.Duration
	err  error
}

// Read returns the traffic of a Kafka cluster. Missing series are no error, but a Traffic.Gap.
func (c *Client) Read(ctx context.Context, cluster Cluster) (*aclusage.Traffic, error) {
	if cluster.Namespace == "" && c.selector == "" { // even the only cluster in Prometheus may be another
		return nil, errors.New(`the input does not show where the brokers run; pass --cluster NAMESPACE/NAME, or --prometheus-selector 'namespace="NAMESPACE"'`)
	}
	// This machine's clock may differ from the one that dates the samples.
	now, err := ask[*model.Scalar](ctx, c, func(ctx context.Context) (model.Value, v1.Warnings, error) {
		return c.api.Query(ctx, "time()", time.Time{})
	})
	if err != nil {
		return nil, err
	}
	r := &reading{Client: c, to: now.Timestamp.Time().UTC().Truncate(time.Second)}
	if r.from = r.to.Add(-c.since); c.selector != "" {
		r.matchers = []string{c.selector}
	}
	traffic := &aclusage.Traffic{From: r.from, To: r.to}
	if traffic.Gap = r.choose(ctx, cluster); traffic.Gap == "" {
		traffic.Selector = "{" + strings.Join(r.matchers, ",") + "}"
		r.step = r.resolution(ctx)
		traffic.Gap, traffic.ControllerUncounted = r.coverage(ctx)
		traffic.ZooKeeper = len(r.vector(ctx, `count(last_over_time($kraft[$since]))`)) == 0
		r.addRequests(ctx, traffic)
		// The plugin's other classes also publish $counting.
		if len(traffic.Requests()) == 0 && len(r.vector(ctx, `count(last_over_time($requests[$since]))`)) == 0 {
			traffic.Gap = "no broker reports sluice_client_requests_total; set identity.clients to true, or use the plugin's authorizer class"
		}
	}
	traffic.Gap = printable(traffic.Gap)
	return traffic, r.err
}

// expand fills in a query's variables. It does not expand the values again.
func (r *reading) expand(query string, more ...string) string {
	series := func(name string, own ...string) string {
		return name + "{" + strings.Join(slices.Concat(r.matchers, own, more), ",") + "}"
	}
	return strings.NewReplacer(
		"$requests", series("sluice_client_requests_total", `resource=~"topic|"`),
		"$counting", series("sluice_client_left_out_total"), // exists from the start, unlike the request counters
		"$started", series("kafka_server_start_time_seconds"),
		"$cluster", series("kafka_server_cluster_id"),
		"$broker", series("kafka_server_replicamanager_partitioncount"),
		"$active", series("kafka_controller_kafkacontroller_activebrokercount"),
		"$leader", series("kafka_controller_kafkacontroller_activecontrollercount"),
		"$kraft", series("kafka_controller_kafkacontroller_lastappliedrecordoffset"),
		"$target", "job, namespace, pod, instance",
		"$since", model.Duration(r.since).String(),
		"$step", model.Duration(r.step).String(),
		"$from", strconv.FormatInt(r.from.Unix(), 10),
	).Replace(query)
}

func instant[T model.Value](ctx context.Context, r *reading, query string) (result T) {
	if r.err == nil {
		result, r.err = ask[T](ctx, r.Client, func(ctx context.Context) (model.Value, v1.Warnings, error) { return r.api.Query(ctx, query, r.to) })
	}
	return result
}

func (r *reading) vector(ctx context.Context, query string, more ...string) model.Vector {
	return slices.DeleteFunc(instant[model.Vector](ctx, r, r.expand(query, more...)), func(s *model.Sample) bool { return s == nil })
}

// A counter is created by its first request, which increase() would miss.
const (
	appeared = `(last_over_time($requests[$since]) unless $requests offset $since)`
	// A counter that appears is only new if its process is, or was scraped without it.
	counted = `changes($requests[$since]) > 0 or last_over_time($requests[$since]) != $requests offset $since or (` +
		appeared + ` and on ($target) ($counting offset $since or min_over_time($started[$since]) >= $from))`
	// restarted gives the time of the first restart that kept a target's labels.
	restarted = `(min_over_time((max_over_time($started[$step]) >= $from)[$since:$step]) or max_over_time($started[$since]))` +
		` and (changes($started[$since]) > 0 or max_over_time($started[$since]) != $started offset $since)`
)

func (r *reading) addRequests(ctx context.Context, traffic *aclusage.Traffic) {
	dated := map[aclusage.Request]bool{}
	add := func(isDated bool, query string, more ...string) {
		for _, sample := range r.vector(ctx, "count by (user, client_namespace, client_account, request, resource_name, answer) ("+query+")", more...) {
			// InitProducerId asks about any topic, not about one of that name.
			if request := requestOf(sample.Metric); request.API != "InitProducerId" {
				dated[request] = isDated
			}
		}
	}
	add(false, appeared)
	add(true, counted)
	// After a restart, a counter may be back at its old value by the next scrape.
	for _, restart := range r.vector(ctx, restarted) {
		age := min(max(r.to.Sub(timeOf(restart.Value)), time.Second), r.since)
		add(true, "last_over_time($requests["+model.Duration(age).String()+"])", fmt.Sprintf("pod=%q,instance=%q", restart.Metric["pod"], restart.Metric["instance"]))
	}
	for _, request := range slices.SortedFunc(maps.Keys(dated), func(a, b aclusage.Request) int {
		return cmp.Or(cmp.Compare(a.Principal, b.Principal), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.API, b.API))
	}) {
		request.Undated = !dated[request]
		traffic.Add(request)
	}
}

func timeOf(seconds model.SampleValue) time.Time { return time.UnixMilli(int64(seconds * 1000)) }

// requestOf reads a counter's labels. The topic stays percent-encoded, which changes no legal name.
func requestOf(labels model.Metric) aclusage.Request {
	request := aclusage.Request{API: printable(string(labels["request"])), Topic: printable(string(labels["resource_name"])), Denied: labels["answer"] == "denied"}
	if name, err := url.PathUnescape(string(labels["user"])); err == nil && name != "" {
		request.Principal = "User:" + name
	}
	if labels["client_namespace"] != "" {
		request.Account = string(labels["client_namespace"] + "/" + labels["client_account"])
	}
	if request.Principal == "" || request.Topic == "" { // also if relabeling dropped the label
		request.API = aclusage.Overflow
	}
	return request
}
