package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/certwatcher"

	"github.com/sluice-dev/sluice/certs"
)

// certificateSource provides the webhook's serving certificate.
type certificateSource interface {
	// GetCertificate implements tls.Config.GetCertificate.
	GetCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error)
	// Check returns an error if API servers would reject the current certificate.
	Check() error
	// Start keeps the certificate up to date until the context is canceled.
	Start(context.Context) error
	// Collector returns the certificate metrics.
	Collector() prometheus.Collector
}

// managedCertificates returns the self-managed certificates that are used when no files are given.
func managedCertificates(config *rest.Config, options *Options, warn func(reason, message string)) (certificateSource, error) {
	kept := options.Certificates
	kept.Logger, kept.Warn = options.Logger, warn
	authority, err := certs.New(config, kept)
	if err != nil {
		return nil, err
	}
	return authority, nil
}

// fileCertificates serves a certificate from files that are managed externally.
type fileCertificates struct{ *certwatcher.CertWatcher }

// watchCertificate loads the serving certificate and reloads it when the files change, so that a
// timely renewal causes no downtime.
func watchCertificate(certificateFile, keyFile string) (*fileCertificates, error) {
	for _, file := range []struct{ what, path string }{{"certificate", certificateFile}, {"private key", keyFile}} {
		if file.path == "" {
			return nil, fmt.Errorf("no file given for the webhook's %s; the API server calls webhooks only over TLS", file.what)
		}
		if _, err := os.Stat(file.path); err != nil {
			return nil, fmt.Errorf("reading the webhook's %s: %w; mount the Secret that contains it, or specify another file", file.what, err)
		}
	}
	watcher, err := certwatcher.New(certificateFile, keyFile)
	if err != nil {
		return nil, fmt.Errorf("loading certificate %s with key %s: %w", certificateFile, keyFile, err)
	}
	return &fileCertificates{watcher}, nil
}

// Check returns an error if the certificate is not currently valid.
func (f *fileCertificates) Check() error {
	certificate, err := f.GetCertificate(nil)
	if err != nil {
		return err
	}
	if certificate == nil || certificate.Leaf == nil {
		return errors.New("no certificate is loaded")
	}
	switch now, leaf := time.Now(), certificate.Leaf; {
	case now.Before(leaf.NotBefore):
		return fmt.Errorf("the serving certificate is not valid before %s", leaf.NotBefore.UTC().Format(time.RFC3339))
	case now.After(leaf.NotAfter):
		return fmt.Errorf("the serving certificate expired at %s", leaf.NotAfter.UTC().Format(time.RFC3339))
	}
	return nil
}

// Collector returns the certificate expiry metric.
func (f *fileCertificates) Collector() prometheus.Collector {
	return certs.LeafExpiry(func() (time.Time, bool) {
		certificate, err := f.GetCertificate(nil)
		if err != nil || certificate == nil || certificate.Leaf == nil {
			return time.Time{}, false
		}
		return certificate.Leaf.NotAfter, true
	})
}
