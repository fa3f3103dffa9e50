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
	"github.com/sluice-dev/sluice/internal/strs"
)

// reading is the state of one Read. After an error, queries return nothing.
type reading struct {
	*Client
	matchers []string
	from, to time.Time
	// step is the resolution at which gaps are found.
	step time.Duration
	// answers caches the queries about processes, most of which end at the same time.
	answers map[moment]model.Vector
	err     error
}

// Read returns the traffic of a Kafka cluster. Missing series are no error, but a Traffic.Gap.
func (c *Client) Read(ctx context.Context, cluster Cluster) (*aclusage.Traffic, error) {
	if cluster.Namespace == "" && c.selector == "" { // even the only cluster in Prometheus may be another
		return nil, errors.New(`the input does not show where the brokers run; pass --cluster NAMESPACE/NAME, or --prometheus-selector 'namespace="NAMESPACE"'`)
	}
	now, err := c.now(ctx)
	if err != nil {
		return nil, err
	}
	r := &reading{Client: c, to: now.UTC().Truncate(time.Second), answers: map[moment]model.Vector{}}
	if r.from = r.to.Add(-c.since); c.selector != "" {
		r.matchers = []string{c.selector}
	}
	traffic := &aclusage.Traffic{From: r.from, To: r.to}
	if traffic.Gap = r.choose(ctx, cluster); traffic.Gap == "" {
		traffic.Selector = "{" + strings.Join(r.matchers, ",") + "}"
		r.step = r.resolution(ctx)
		l := r.coverage(ctx)
		traffic.Gap, traffic.ControllerUncounted = l.latestGap(), !r.controllerCounts(ctx, l)
		traffic.ZooKeeper = len(r.vector(ctx, `count(last_over_time($kraft[$since]))`)) == 0
		r.addRequests(ctx, l, traffic)
	}
	traffic.Gap = strs.Printable(traffic.Gap, '\uFFFD')
	return traffic, r.err
}

// now returns the time up to which the server answers. This machine's clock may differ from the one that
// dates the samples, and VictoriaMetrics hides the latest ones. It also has no scalars.
func (c *Client) now(ctx context.Context) (time.Time, error) {
	value, err := ask[model.Value](ctx, c, func(ctx context.Context) (model.Value, v1.Warnings, error) {
		return c.api.Query(ctx, "time()", time.Time{})
	})
	if scalar, ok := value.(*model.Scalar); ok && err == nil {
		return timeOf(scalar.Value), nil
	}
	if vector, ok := value.(model.Vector); ok && err == nil && len(vector) == 1 && vector[0] != nil {
		return timeOf(vector[0].Value), nil
	}
	return time.Time{}, cmp.Or(err, c.explain(errWrongType))
}

// expand fills in a query's variables. It does not expand the values again.
func (r *reading) expand(query string, more ...string) string {
	series := func(name string, own ...string) string {
		return name + "{" + strings.Join(slices.Concat(r.matchers, own, more), ",") + "}"
	}
	return strings.NewReplacer(
		"$requests", series("sluice_client_requests_total", `resource=~"topic|"`),
		"$counting", series("sluice_client_left_out_total"), // exists from the start, unlike the request counters
		"$series", series("sluice_client_request_series"),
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

func instant[T model.Value](ctx context.Context, r *reading, query string, at time.Time) (result T) {
	if r.err == nil {
		result, r.err = ask[T](ctx, r.Client, func(ctx context.Context) (model.Value, v1.Warnings, error) { return r.api.Query(ctx, query, at) })
	}
	return result
}

func (r *reading) vector(ctx context.Context, query string, more ...string) model.Vector {
	return slices.DeleteFunc(instant[model.Vector](ctx, r, r.expand(query, more...), r.to), func(s *model.Sample) bool { return s == nil })
}

// A counter is created by its first request, which increase() would miss.
const (
	appeared = `(last_over_time($requests[$since]) unless $requests offset $since)`
	// A counter that appears is only new if its process is, or was scraped without it. VictoriaMetrics'
	// changes() would count every first sample.
	counted = `max_over_time($requests[$since]) != min_over_time($requests[$since]) or last_over_time($requests[$since]) != $requests offset $since or (` +
		appeared + ` and on ($target) ($counting offset $since or min_over_time($started[$since]) >= $from))`
)

func (r *reading) addRequests(ctx context.Context, l *timeline, traffic *aclusage.Traffic) {
	dated := map[aclusage.Request]bool{}
	grouping := strings.Join(requestLabels, ", ") + ", " + displaced + strings.Join(requestLabels, ", "+displaced)
	add := func(isDated bool, query string, more ...string) {
		for _, sample := range r.vector(ctx, "count by ("+grouping+") ("+query+")", more...) {
			request := requestOf(sample.Metric)
			if request.API != aclusage.Overflow && request.API == strings.ToLower(request.API) { // Kafka's names start with a capital
				traffic.Gap = fmt.Sprintf("Prometheus returned the request name %.40q, so it does not keep the case of principals and topics; query a server that does", request.API)
			}
			// InitProducerId asks about any topic, not about one of that name.
			if request.API != "InitProducerId" {
				dated[request] = isDated
			}
		}
	}
	add(false, appeared)
	add(true, counted)
	// After a restart, a counter may be back at its old value by the next scrape.
	for _, runs := range r.processes(ctx, l, startTimes) {
		if at := slices.IndexFunc(runs, func(one run) bool { return !one.started.Before(r.from) }); at >= 0 {
			age := min(max(r.to.Sub(runs[at].started), time.Second), r.since)
			add(true, "last_over_time($requests["+model.Duration(age).String()+"])", matcherOf(runs[at].target))
		}
	}
	for _, request := range slices.SortedFunc(maps.Keys(dated), func(a, b aclusage.Request) int {
		return cmp.Or(cmp.Compare(a.Principal, b.Principal), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.API, b.API))
	}) {
		request.Undated = !dated[request]
		traffic.Add(request)
	}
}

func timeOf(seconds model.SampleValue) time.Time { return time.UnixMilli(int64(seconds * 1000)) }

// displaced is the prefix that a counter's label gets if its target has one of the same name.
const displaced = "exported_"

var requestLabels = []string{"user", "client_namespace", "client_account", "request", "resource_name", "answer"}

// requestOf reads a counter's labels. The topic stays percent-encoded, which changes no legal name.
func requestOf(labels model.Metric) aclusage.Request {
	label := func(name model.LabelName) string { return string(cmp.Or(labels[displaced+name], labels[name])) }
	request := aclusage.Request{API: strs.Printable(label("request"), '\uFFFD'), Topic: strs.Printable(label("resource_name"), '\uFFFD'), Denied: label("answer") == "denied"}
	// The counter that all further clients share has no user of its own, so any is the target's.
	shared := request.API == aclusage.Overflow && label("client_account") == aclusage.Overflow
	if name, err := url.PathUnescape(label("user")); err == nil && name != "" && !shared {
		request.Principal = "User:" + name
	}
	if label("client_namespace") != "" {
		request.Account = label("client_namespace") + "/" + label("client_account")
	}
	if request.Principal == "" || request.Topic == "" || request.API == "" { // also if relabeling dropped the label
		request.API = aclusage.Overflow
	}
	return request
}
