package probe

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strconv"
	"time"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
	"github.com/sluice-dev/sluice/wait/target"
)

// attempt is a try at one IP, with or without TLS.
type attempt struct {
	to      target.Target
	ip      string
	secure  bool
	timeout time.Duration

	result
	// certificateRequested is true if the server asked for a client certificate, and isKafka if it
	// answered ApiVersions.
	certificateRequested, isKafka bool
}

// run finds out what listens at the IP.
func (a *attempt) run(ctx context.Context, id *int32) result {
	err := a.connect(ctx, func(s *session) error { return a.askBroker(s, id) })
	switch {
	case err == nil:
	case a.isKafka:
		// A SASL listener closes the connection when it gets a Metadata request first.
		if a.connect(ctx, a.askMechanisms) != nil {
			a.Outcome, a.Error = Failed, "answered ApiVersions, but after a Metadata request "+err.Error()
		}
	case a.certificateRequested:
		a.Outcome = NeedsCertificate
	case a.TLS:
		a.Outcome, a.Error = Failed, "accepted a TLS handshake, but then "+err.Error()
	default:
		a.Outcome, a.Error = Failed, err.Error()
	}
	return a.result
}

// connect opens a connection, exchanges ApiVersions, and calls use.
func (a *attempt) connect(ctx context.Context, use func(*session) error) error {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(a.ip, strconv.Itoa(int(a.to.Port))))
	if err != nil {
		return wire.DescribeFailure(ctx, err, "did not accept the connection in time")
	}
	a.connected = true
	defer func() { _ = raw.Close() }()
	// Unblock reads and writes when the context is done.
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	s := &session{conn: raw}
	if a.secure {
		s.conn = tls.Client(raw, a.tlsConfig())
	}
	if err = s.negotiate(); err == nil {
		a.isKafka = true
		err = use(s)
	}
	if _, plain := errors.AsType[tls.RecordHeaderError](err); plain {
		return errors.New("sent a response that is not TLS")
	}
	if err != nil {
		return wire.DescribeFailure(ctx, err, "accepted the connection but did not respond in time")
	}
	return nil
}

// tlsConfig records what the server presents and asks for.
func (a *attempt) tlsConfig() *tls.Config {
	return &tls.Config{
		ServerName:         a.to.Host,
		InsecureSkipVerify: true, //nolint:gosec // the client's truststore is not read, and no secret is sent
		VerifyConnection: func(state tls.ConnectionState) error {
			if a.TLS = true; len(state.PeerCertificates) > 0 {
				a.inspect(state.PeerCertificates[0])
			}
			return nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			a.TLS, a.certificateRequested = true, true
			return &tls.Certificate{}, nil
		},
	}
}

// inspect makes the checks of a server certificate that need no truststore.
func (a *attempt) inspect(leaf *x509.Certificate) {
	a.MeshCertificate = len(leaf.DNSNames) == 0 && len(leaf.URIs) == 1 && leaf.URIs[0].Scheme == "spiffe"
	// Java falls back to the common name; Go does not.
	named := *leaf
	if len(named.DNSNames) == 0 {
		named.DNSNames = []string{leaf.Subject.CommonName}
	}
	switch {
	case time.Now().After(leaf.NotAfter):
		a.CertificateProblem = "expired on " + leaf.NotAfter.UTC().Format(time.DateOnly)
	case named.VerifyHostname(a.to.Host) != nil:
		a.CertificateProblem = "is not valid for " + a.to.Host
	}
}
