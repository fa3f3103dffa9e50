package webhook

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// Metrics is a prometheus.Collector for the admission handlers. All label values are known in
// advance and their series are initialized to zero, because rate() misses the first increment of a
// new series.
type Metrics struct {
	requests *prometheus.CounterVec
	changes  *prometheus.CounterVec
	skips    *prometheus.CounterVec
	findings *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	bytes    prometheus.Histogram
	panics   prometheus.Counter
	// policiesBroken and settingsBroken are 1 while the mounted files are invalid and not in use.
	policiesBroken, settingsBroken prometheus.Gauge
	// process reports the webhook's CPU and memory use.
	process prometheus.Collector

	decode, review, encode prometheus.Observer
}

// NewMetrics returns zeroed metrics. The caller must register them.
func NewMetrics() *Metrics {
	m := &Metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_admission_requests_total",
			Help: "Number of admission reviews by path, outcome and dry-run flag.",
		}, []string{"path", "outcome", "dry_run"}),
		changes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_changes_total",
			Help: "Number of changes to pods by reason and mode, excluding dry runs. Changes in shadow mode were not applied.",
		}, []string{"reason", "mode"}),
		skips: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_skips_total",
			Help: "Number of skipped changes to pods by reason, excluding dry runs.",
		}, []string{"reason"}),
		findings: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_findings_total",
			Help: "Number of findings in pods and pod templates by rule and severity, excluding dry runs.",
		}, []string{"rule", "severity"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "sluice_stage_seconds",
			Help: "Duration of each review stage in seconds: decode (includes reading the body), review, and encode (includes sending the response).",
			// 10 µs to 1 s: a review takes tens of microseconds, and the API server's timeout is in
			// seconds.
			Buckets: []float64{10e-6, 25e-6, 50e-6, 100e-6, 250e-6, 500e-6, 1e-3, 2.5e-3, 5e-3, 10e-3, 25e-3, 50e-3, 100e-3, 250e-3, 500e-3, 1},
		}, []string{"stage"}),
		bytes: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "sluice_patch_bytes",
			Help:    "Size of the JSON patches sent, in bytes.",
			Buckets: prometheus.ExponentialBuckets(64, 4, 8),
		}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "sluice_panics_total",
			Help: "Number of reviews that panicked. Their objects were admitted unchanged.",
		}),
		policiesBroken: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "sluice_policies_broken",
			Help: "1 if the mounted custom rules are invalid, otherwise 0. The last valid rules stay in use.",
		}),
		settingsBroken: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "sluice_settings_broken",
			Help: "1 if the current settings are invalid, otherwise 0. The last valid settings stay in use.",
		}),
		process: collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	}
	m.decode, m.review, m.encode = m.seconds.WithLabelValues("decode"), m.seconds.WithLabelValues("review"), m.seconds.WithLabelValues("encode")
	for _, path := range []string{MutatePath, ValidatePath, SettingsPath} {
		for _, outcome := range outcomes {
			m.requests.WithLabelValues(path, string(outcome), "false")
			m.requests.WithLabelValues(path, string(outcome), "true")
		}
	}
	for _, reason := range verdict.Reasons() {
		switch reason.Outcome {
		case verdict.OutcomeChange:
			m.changes.WithLabelValues(string(reason.Code), string(settings.Enforce))
			m.changes.WithLabelValues(string(reason.Code), string(settings.Shadow))
		case verdict.OutcomeSkip:
			m.skips.WithLabelValues(string(reason.Code))
		case verdict.OutcomeProblem, verdict.OutcomeCompanion, verdict.OutcomeLink: // only CLI commands report these
		}
	}
	for _, rule := range policies.Rules() {
		for _, severity := range verdict.Severities() {
			m.findings.WithLabelValues(rule.ID, string(severity))
		}
	}
	return m
}

func (m *Metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{m.requests, m.changes, m.skips, m.findings, m.seconds, m.bytes, m.panics, m.policiesBroken, m.settingsBroken, m.process}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(descriptions chan<- *prometheus.Desc) {
	for _, collector := range m.collectors() {
		collector.Describe(descriptions)
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(metrics chan<- prometheus.Metric) {
	for _, collector := range m.collectors() {
		collector.Collect(metrics)
	}
}

func (m *Metrics) answered(path string, dryRun bool, response *Response) {
	m.requests.WithLabelValues(path, string(response.Outcome), strconv.FormatBool(dryRun)).Inc()
	if len(response.Patch) > 0 {
		m.bytes.Observe(float64(len(response.Patch)))
	}
}

// notReviewed counts a request that was not decoded. Its dry-run flag is unknown and counted as
// false.
func (m *Metrics) notReviewed(path string, outcome Outcome) {
	m.requests.WithLabelValues(path, string(outcome), "false").Inc()
}

func (m *Metrics) stages(decode, review, encode time.Duration) {
	m.decode.Observe(decode.Seconds())
	m.review.Observe(review.Seconds())
	m.encode.Observe(encode.Seconds())
}

func (m *Metrics) changed(v *verdict.Verdict) {
	for i := range v.Changes {
		mode := settings.Enforce
		if v.Changes[i].Shadow {
			mode = settings.Shadow
		}
		m.changes.WithLabelValues(string(v.Changes[i].Reason), string(mode)).Inc()
	}
	for i := range v.Skips {
		m.skips.WithLabelValues(string(v.Skips[i].Reason)).Inc()
	}
}

func (m *Metrics) found(v *verdict.Verdict) {
	for i := range v.Findings {
		m.findings.WithLabelValues(v.Findings[i].Rule, string(v.Findings[i].Severity)).Inc()
	}
	for i := range v.Skips {
		if v.Skips[i].Reason == verdict.RuleFailed {
			m.skips.WithLabelValues(string(verdict.RuleFailed)).Inc()
		}
	}
}

// collectorPair combines two collectors.
type collectorPair [2]prometheus.Collector

// Describe implements prometheus.Collector.
func (b collectorPair) Describe(descriptions chan<- *prometheus.Desc) {
	b[0].Describe(descriptions)
	b[1].Describe(descriptions)
}

// Collect implements prometheus.Collector.
func (b collectorPair) Collect(metrics chan<- prometheus.Metric) {
	b[0].Collect(metrics)
	b[1].Collect(metrics)
}
