package prometheus

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/promqltest"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/acl/counters"
)

// The series have a sample every 30 seconds, numbered from 0 to 240. The period starts at 120.
const lastSample = 240

// span gives the samples from one number to another a value.
type span struct{ from, to, value int }

func always(value int) span { return span{0, lastSample, value} }

func samples(name, labels string, spans ...span) string {
	values := strings.Fields(strings.Repeat("_ ", lastSample+2))
	for _, s := range spans {
		for i := s.from; i <= s.to; i++ {
			values[i] = strconv.Itoa(s.value)
		}
		values[s.to+1] = "stale"
	}
	return fmt.Sprintf("  %s{%s} %s\n", name, labels, strings.Join(values, " "))
}

// targetOf returns the labels for NAMESPACE/POD, optionally followed by @ADDRESS.
func targetOf(node string) string {
	namespace, instance, _ := strings.Cut(node, "/")
	pod, _, _ := strings.Cut(instance, "@")
	return fmt.Sprintf("namespace=%q,pod=%q,instance=%q", namespace, pod, instance)
}

// memberOf puts pods whose names start alike into one cluster.
func memberOf(node string, spans ...span) string {
	return samples("kafka_server_cluster_id", fmt.Sprintf("%s,kafka_cluster_id=%q", targetOf(node), node[strings.Index(node, "/")+1:][:1]), spans...)
}

// plugin returns the series of a broker with any class of the plugin. The values are its start times.
func plugin(node string, spans ...span) string {
	all := []string{memberOf(node, spans...)}
	for _, name := range []string{"kafka_server_start_time_seconds", "sluice_client_left_out_total", "kafka_server_replicamanager_partitioncount"} {
		all = append(all, samples(name, targetOf(node), spans...))
	}
	return strings.Join(all, "")
}

// published returns the number of request series that a counting authorizer reports.
func published(node string, spans ...span) string {
	return samples("sluice_client_request_series", targetOf(node), spans...)
}

// broker adds one request counter, which is all that shows the authorizer of 0.3.
func broker(node string, spans ...span) string {
	return plugin(node, spans...) + samples("sluice_client_requests_total", targetOf(node)+`,user="admin",request="Metadata",resource="topic",resource_name="x"`, spans...)
}

// controller returns the series of an active controller that does not count. The values are its brokers.
func controller(node string, spans ...span) string {
	return memberOf(node, spans...) + samples("kafka_controller_kafkacontroller_activebrokercount", targetOf(node), spans...) +
		samples("kafka_controller_kafkacontroller_activecontrollercount", targetOf(node), spans...)
}

func produced(node string, spans ...span) string {
	return samples("sluice_client_requests_total", targetOf(node)+`,user="CN%3Dtill",request="Produce",resource="topic",resource_name="orders",answer="allowed"`, spans...)
}

// serve puts Prometheus' engine behind a stand-in for its HTTP API.
func serve(t *testing.T, series string) string {
	t.Helper()
	storage, engine := promqltest.LoadedStorage(t, "load 30s\n"+series), promqltest.NewTestEngine(t, false, 5*time.Minute, 1<<20)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seconds := func(name string) int64 {
			value, _ := strconv.ParseInt(r.FormValue(name), 10, 64)
			return value
		}
		var query promql.Query
		var err error
		if step := time.Duration(seconds("step")) * time.Second; step > 0 {
			query, err = engine.NewRangeQuery(r.Context(), storage, nil, r.FormValue("query"), time.Unix(seconds("start"), 0), time.Unix(seconds("end"), 0), step)
		} else {
			query, err = engine.NewInstantQuery(r.Context(), storage, nil, r.FormValue("query"), time.Unix(cmp.Or(seconds("time"), lastSample*30), 0))
		}
		if err != nil {
			t.Error(r.FormValue("query"), err)
			return
		}
		defer query.Close()
		result := query.Exec(r.Context())
		if result.Err != nil {
			t.Error(r.FormValue("query"), result.Err)
			return
		}
		if matrix, ok := result.Value.(promql.Matrix); ok && matrix == nil {
			result.Value = promql.Matrix{} // the API never returns null
		}
		json.NewEncoder(w).Encode(map[string]any{"status": "success", "data": map[string]any{"resultType": result.Value.Type(), "result": result.Value}})
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestCountersTellRestartsFromGaps(t *testing.T) {
	const a, b, c = "bus/main-0", "bus/main-1", "bus/main-9"
	first, two := broker(a, always(1)), controller(c, always(2))
	healthy := first + broker(b, always(1)) + two
	before, after := span{0, 150, 1}, span{190, lastSample, 189 * 30}
	fenced := controller(c, span{0, 151, 2}, span{152, 189, 1}, span{190, lastSample, 2})
	other := func(prefix string) string {
		return broker(prefix+"-0", always(1)) + controller(prefix+"-9", always(1)) + produced(prefix+"-0", span{200, lastSample, 1})
	}
	paused := []span{{0, 150, 1}, {158, lastSample, 1}}
	allPaused := broker(a, paused...) + controller(c, paused...)
	used := healthy + produced(b, span{200, lastSample, 1})
	replace := func(series string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(series) }
	named := counters.Cluster{Namespace: "bus", Name: "main"}
	for name, test := range map[string]struct {
		series, want, selector string
		cluster                counters.Cluster
		operation              access.Operations
		since                  time.Duration
	}{
		"no request":             {series: healthy, want: "unused"},
		"an earlier request":     {series: healthy + produced(a, always(7)), want: "unused"},
		"a first sample":         {series: healthy + produced(b, span{200, lastSample, 1}), want: "in use"},
		"at the period's start":  {series: healthy + produced(b, span{0, 120, 1}, span{121, lastSample, 2}), want: "in use"},
		"overflow":               {series: healthy + samples("sluice_client_requests_total", targetOf(a)+`,request="other",client_account="other"`, span{200, 210, 1}), want: "sluice.clients.series"},
		"a long restart":         {series: first + broker(b, before, after) + fenced + produced(b, before), want: "unused"},
		"a reset to one value":   {series: first + broker(b, before, after) + fenced + produced(b, before, span{190, 200, 1}), want: "in use"},
		"a new address":          {series: first + broker(b, before) + broker(b+"@2", after) + fenced, want: "unused"},
		"a new pod's request":    {series: first + broker(b, before) + broker("bus/main-x", after) + fenced + produced("bus/main-x", after), want: "in use"},
		"scaled down":            {series: first + broker(b, before) + controller(c, span{0, 151, 2}, span{152, lastSample, 1}), want: "unused"},
		"all nodes restart":      {series: broker(a, before, span{159, lastSample, 158 * 30}) + controller(c, before, span{159, lastSample, 1}), want: "unused"},
		"an unwitnessed outage":  {series: broker(a, before, after) + controller(c, before, span{190, lastSample, 1}), want: "no client metrics"},
		"one failed scrape":      {series: first + broker(b, before, span{152, lastSample, 1}) + two, want: "unused"},
		"a gap":                  {series: first + broker(b, before, span{156, lastSample, 1}) + two, want: "unused"},
		"a gap, then a restart":  {series: first + broker(b, before, span{160, lastSample, 160 * 30}) + two, want: "only 1 of 2"},
		"no longer scraped":      {series: first + broker(b, before) + two, want: "only 1 of 2"},
		"the other one twice":    {series: first + broker(a+"@2", always(1)) + two, want: "only 1 of 2"},
		"no controller":          {series: first, want: "number of brokers is unknown"},
		"a plain controller":     {series: healthy, operation: access.Delete, want: "KRaft controller"},
		"a custom authorizer":    {series: strings.ReplaceAll(healthy, "sluice_client_requests", "other"), want: "no sign of a counting authorizer"},
		"short retention":        {series: broker(a, span{180, lastSample, 1}) + controller(c, span{180, lastSample, 1}) + produced(a, span{180, lastSample, 7}), want: "complete for --since 30m"},
		"many steps":             {series: healthy, since: 30 * 24 * time.Hour, want: "complete for --since 2h"},
		"two clusters":           {series: healthy + other("bus/side"), want: "several Kafka clusters, those of bus/main-0, bus/side-0"},
		"by namespace":           {series: healthy + other("test/main"), cluster: counters.Cluster{Namespace: "bus"}, want: "unused"},
		"by selector":            {series: healthy + other("test/main"), selector: `{namespace=~"test$"}`, want: "in use"},
		"by name":                {series: healthy + other("bus/side"), cluster: counters.Cluster{Namespace: "bus", Name: "main"}, want: "unused"},
		"by pod":                 {series: healthy + other("bus/side"), cluster: counters.Cluster{Namespace: "bus", Pods: []string{"side-0"}}, want: "in use"},
		"a narrow selector":      {series: healthy, selector: `pod!="main-1"`, want: "only 1 of 2"},
		"only another cluster":   {series: healthy, cluster: counters.Cluster{Namespace: "test"}, want: "test matches none"},
		"an idle authorizer":     {series: first + plugin(b, always(1)) + published(b, always(0)) + two, want: "unused"},
		"an idle broker of 0.3":  {series: first + plugin(b, always(1)) + two, want: "main-1 showed no sign"},
		"a late authorizer":      {series: first + plugin(b, before, after) + published(b, span{190, lastSample, 0}) + fenced, want: "main-1 showed no sign"},
		"one at a new address":   {series: first + plugin(b, before) + broker(b+"@2", span{151, lastSample, 151 * 30}) + two, want: "main-1 showed no sign"},
		"one before the period":  {series: first + plugin(b, span{0, 110, 1}) + broker(b+"@2", span{111, lastSample, 111 * 30}) + two, want: "unused"},
		"all series":             {series: healthy + produced(a, always(7)) + published(a, always(2)), want: "unused"},
		"a dropped series":       {series: healthy + published(a, span{0, 200, 1}, span{201, lastSample, 2}), want: "lacks request counters of broker main-0"},
		"a series on its way":    {series: healthy + published(a, span{0, lastSample - 1, 1}, span{lastSample, lastSample, 2}), want: "unused"},
		"a counting controller":  {series: first + plugin(b, always(1)) + published(b, always(0)) + replace(controller(b, always(2)), "cluster_id{", "unread{"), operation: access.Delete, want: "unused"},
		"another class on it":    {series: healthy + samples("kafka_server_start_time_seconds", targetOf(c), always(1)) + samples("sluice_client_left_out_total", targetOf(c), always(0)), operation: access.Delete, want: "KRaft controller"},
		"Prometheus restarts":    {series: allPaused + produced(a, paused...), want: "unused"},
		"a use in a pause":       {series: allPaused + produced(a, before, span{158, lastSample, 2}), want: "in use"},
		"a first use in a pause": {series: allPaused + produced(a, paused[1]), want: "in use"},
		"a broker's long pause":  {series: first + broker(b, before, span{220, lastSample, 1}) + two, want: "unused"},
		"a long pause of all":    {series: broker(a, before, span{220, lastSample, 1}) + controller(c, before, span{220, lastSample, 1}), want: "number of brokers is unknown"},
		"counting pauses":        {series: first + replace(broker(b, always(1)), "left_out", "unread") + samples("sluice_client_left_out_total", targetOf(b), paused...) + two, want: "main-1 stopped counting"},
		"a longer name":          {series: replace(healthy, "main-", "main-dr-"), cluster: named, want: "bus/main matches none"},
		"a role's name":          {series: replace(healthy, "main-", "main-broker-"), cluster: named, want: "unused"},
		"a node pool":            {series: replace(healthy, `pod="main-`, `strimzi_io_cluster="main",pod="main-dr-`), cluster: named, want: "unused"},
		"two clusters, one ID":   {series: first + two + broker("bus/main-dr-0", always(1)) + controller("bus/main-dr-9", always(1)), cluster: named, want: "both active controllers"},
		"a failover":             {series: first + controller(c, before) + controller("bus/main-8", span{151, lastSample, 1}), want: "unused"},
		"lowercase labels":       {series: strings.ToLower(used), want: "does not keep the case"},
		"a lowercase user":       {series: replace(used, "CN%3D", "cn%3d"), want: "differs only in case"},
		"an uppercase topic":     {series: replace(used, "orders", "Orders"), want: "differs only in case"},
		"a target's user":        {series: replace(used, "user=", `user="ops",exported_user=`), want: "in use"},
		"and an overflow":        {series: healthy + samples("sluice_client_requests_total", targetOf(a)+`,user="ops",request="other",client_account="other"`, span{200, 210, 1}), want: "sluice.clients.series"},
		"old exporter rules":     {series: produced(a, always(1)), want: "no series kafka_server_cluster_id"},
	} {
		t.Run(name, func(t *testing.T) {
			client, err := counters.New(&counters.Options{URL: serve(t, test.series), Selector: test.selector, Since: cmp.Or(test.since, time.Hour)})
			if err != nil {
				t.Fatal(err)
			}
			test.cluster.Namespace = cmp.Or(test.cluster.Namespace, "bus")
			traffic, err := client.Read(t.Context(), test.cluster)
			if err != nil {
				t.Fatal(err)
			}
			answer := traffic.Ask(&aclusage.Question{
				Requester: access.Requester{Principal: "User:CN=till"}, Operation: cmp.Or(test.operation, access.Write),
				On: access.Pattern{Resource: access.Topic, Name: "orders"}, ACLs: access.New(nil, access.Config{}),
			})
			got := answer.State.Words()
			if answer.State == aclusage.Unknown {
				got = cmp.Or(traffic.Gap, answer.Reason)
			}
			if !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
