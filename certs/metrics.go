package certs

import (
	"bytes"
	"crypto/x509"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Values of the certificate label.
const (
	labelCA   = "ca"
	labelLeaf = "leaf"
)

var expiry = prometheus.NewDesc("sluice_certificate_expiry_seconds",
	"Seconds until the CA (ca) or the serving certificate (leaf) expires. Negative after expiry.", []string{"certificate"}, nil)

// Metrics is a prometheus.Collector for the certificates.
type Metrics struct {
	authority *Authority

	expiry, created, offset *prometheus.Desc
	rotations, failures     *prometheus.CounterVec
	trusted                 *prometheus.GaugeVec
}

func newMetrics(a *Authority) *Metrics {
	m := &Metrics{
		authority: a,
		expiry:    expiry,
		created: prometheus.NewDesc("sluice_certificate_created_timestamp_seconds",
			"Unix time at which the certificate was issued, by any replica.", []string{"certificate"}, nil),
		offset: prometheus.NewDesc("sluice_clock_offset_seconds",
			"Seconds by which the API server's clock is ahead of the local clock. 0 if they differ by only a few seconds.", nil, nil),
		rotations: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_certificate_rotations_total", Help: "Number of certificates issued by this replica.",
		}, []string{"certificate"}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_certificate_failures_total",
			Help: "Number of certificate management failures by step: reading the Secret, finding a Secret that Sluice does not manage (foreign), writing it, or publishing the caBundle.",
		}, []string{"step"}),
		trusted: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_certificate_published",
			Help: "1 if the webhook configuration of this kind has the expected caBundle or does not exist, otherwise 0.",
		}, []string{"kind"}),
	}
	m.rotations.WithLabelValues(labelCA)
	m.rotations.WithLabelValues(labelLeaf)
	for _, step := range failureSteps {
		m.failures.WithLabelValues(step)
	}
	return m
}

// Collector returns the metrics. The caller must register them.
func (a *Authority) Collector() prometheus.Collector { return a.metrics }

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(descriptions chan<- *prometheus.Desc) {
	descriptions <- m.expiry
	descriptions <- m.created
	descriptions <- m.offset
	m.rotations.Describe(descriptions)
	m.failures.Describe(descriptions)
	m.trusted.Describe(descriptions)
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(metrics chan<- prometheus.Metric) {
	if s := m.authority.current.Load(); s != nil {
		now := m.authority.now()
		for _, each := range []struct {
			name        string
			certificate *x509.Certificate
		}{{labelCA, s.authorities[0]}, {labelLeaf, s.leaf.Leaf}} {
			metrics <- prometheus.MustNewConstMetric(m.expiry, prometheus.GaugeValue, each.certificate.NotAfter.Sub(now).Seconds(), each.name)
			metrics <- prometheus.MustNewConstMetric(m.created, prometheus.GaugeValue,
				float64(m.authority.Lifetimes.created(each.certificate).Unix()), each.name)
		}
	}
	if server := m.authority.server; server != nil {
		metrics <- prometheus.MustNewConstMetric(m.offset, prometheus.GaugeValue, server.behind().Seconds())
	}
	m.rotations.Collect(metrics)
	m.failures.Collect(metrics)
	m.trusted.Collect(metrics)
}

// rotated counts the certificates that a write replaced.
func (m *Metrics) rotated(before, after *state) {
	if len(before.authorities) == 0 || !bytes.Equal(before.authorities[0].Raw, after.authorities[0].Raw) {
		m.rotations.WithLabelValues(labelCA).Inc()
	}
	if before.leaf == nil || !bytes.Equal(before.leaf.Leaf.Raw, after.leaf.Leaf.Raw) {
		m.rotations.WithLabelValues(labelLeaf).Inc()
	}
}

func (m *Metrics) failed(step string) { m.failures.WithLabelValues(step).Inc() }

func (m *Metrics) published(kind string, trusted bool) {
	value := 0.0
	if trusted {
		value = 1
	}
	m.trusted.WithLabelValues(kind).Set(value)
}

// LeafExpiry returns the expiry metric for an externally managed certificate. notAfter returns
// false while no certificate is loaded.
func LeafExpiry(notAfter func() (end time.Time, ok bool)) prometheus.Collector {
	return leafExpiry(notAfter)
}

type leafExpiry func() (time.Time, bool)

// Describe implements prometheus.Collector.
func (leafExpiry) Describe(descriptions chan<- *prometheus.Desc) { descriptions <- expiry }

// Collect implements prometheus.Collector.
func (l leafExpiry) Collect(metrics chan<- prometheus.Metric) {
	if end, ok := l(); ok {
		metrics <- prometheus.MustNewConstMetric(expiry, prometheus.GaugeValue, time.Until(end).Seconds(), labelLeaf)
	}
}
