package reports

import (
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics is a prometheus.Collector for the results of the audit.
type Metrics struct {
	open     *prometheus.Desc
	complete prometheus.Gauge

	mutex  sync.Mutex
	counts map[[3]string]int
}

// NewMetrics returns metrics without findings. The caller must register them.
func NewMetrics() *Metrics {
	return &Metrics{
		open: prometheus.NewDesc("sluice_open_findings", "Number of findings in the last audit of the cluster, by rule, severity and namespace.", []string{"rule", "severity", "namespace"}, nil),
		complete: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "sluice_audit_last_complete_timestamp_seconds",
			Help: "Time of the last audit that read everything and wrote all reports, or 0.",
		}),
	}
}

func (m *Metrics) set(all byNamespace) {
	counts := map[[3]string]int{}
	for namespace, results := range all {
		for i := range results {
			for severity, name := range severities {
				if name == results[i].Severity {
					counts[[3]string{strings.ToValidUTF8(results[i].Policy, "?"), string(severity), namespace}]++
				}
			}
		}
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.counts = counts
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(descriptions chan<- *prometheus.Desc) {
	descriptions <- m.open
	m.complete.Describe(descriptions)
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(metrics chan<- prometheus.Metric) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for labels, count := range m.counts {
		metrics <- prometheus.MustNewConstMetric(m.open, prometheus.GaugeValue, float64(count), labels[:]...)
	}
	m.complete.Collect(metrics)
}
