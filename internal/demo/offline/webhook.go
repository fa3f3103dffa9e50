package offline

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	_ "embed"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

var (
	//go:embed settings.yaml
	settingsFile []byte
	//go:embed cluster.yaml
	clusterFile []byte
)

const requestTimeout = 30 * time.Second

// newAdmission returns the handlers of sluice serve, with a file in place of the cluster.
func newAdmission() (*webhook.Admission, error) {
	used, err := settings.Parse(settingsFile, "settings.yaml", pipeline.Names())
	if err != nil {
		return nil, err
	}
	state := surroundings.NewFiles(used.Mesh.RootNamespace, "")
	for doc, err := range document.Read(document.NewFile("cluster.yaml", clusterFile)) {
		if err == nil {
			err = state.AddContext(doc)
		}
		if err != nil {
			return nil, err
		}
	}
	return webhook.NewAdmission(pipeline.New(used, state), "", webhook.NewMetrics(), slog.New(slog.DiscardHandler)), nil
}

// serve starts the webhook on a free loopback port, with a certificate that only the returned
// apiServer trusts. The key is never written to disk.
func serve(ctx context.Context) (api *apiServer, stop func(), err error) {
	admission, err := newAdmission()
	if err != nil {
		return nil, nil, err
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		return nil, nil, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, nil, err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, fmt.Errorf("the demo needs a free port on 127.0.0.1: %w", err)
	}
	handlers := http.NewServeMux()
	handlers.Handle(webhook.MutatePath, admission.MutateHandler())
	handlers.Handle(webhook.ValidatePath, admission.ValidateHandler())
	server := &http.Server{
		Handler: handlers, ReadHeaderTimeout: requestTimeout,
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS13},
	}
	go func() { _ = server.ServeTLS(listener, "", "") }() // a failure shows up in the first request

	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(certificate)
	// Unlike the default transport, this one ignores HTTPS_PROXY.
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted, MinVersion: tls.VersionTLS13}}
	api = &apiServer{webhook: "https://" + listener.Addr().String(), client: &http.Client{Transport: transport, Timeout: requestTimeout}}
	return api, func() {
		transport.CloseIdleConnections()
		_ = server.Close()
	}, nil
}
