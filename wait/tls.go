package wait

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"

	"github.com/sluice-dev/sluice/wait/target"
)

// The layout of a TLS record with a ServerHello (RFC 8446, sections 5.1 and 4).
const (
	recordHandshake = 22
	recordAlert     = 21
	serverHello     = 2
	helloOffset     = 5 // after the record's type, version and length
)

// probeTLS starts a handshake and succeeds on a ServerHello. Client authentication and certificate
// verification are left to the application.
func probeTLS(ctx context.Context, conn net.Conn, to target.Target) (string, error) {
	recorded := &recordingConn{Conn: conn}
	config := &tls.Config{
		InsecureSkipVerify: true, //nolint:gosec // no data is sent, and nothing from the server is trusted
		MinVersion:         tls.VersionTLS10,
	}
	if _, err := netip.ParseAddr(to.Host); err != nil {
		config.ServerName = to.Host
	}
	err := tls.Client(recorded, config).HandshakeContext(ctx)
	if isServerHello(recorded.prefix) {
		return "responded with a TLS ServerHello", nil
	}
	switch {
	case len(recorded.prefix) == 0:
		return "", err
	case recorded.prefix[0] == recordAlert:
		return "", fmt.Errorf("rejected the TLS handshake: %w", err)
	default:
		return "", fmt.Errorf("sent a response that is not TLS: %q", recorded.prefix)
	}
}

// isServerHello reports whether a response starts with a ServerHello.
func isServerHello(prefix []byte) bool {
	return len(prefix) > helloOffset && prefix[0] == recordHandshake && prefix[1] == 3 && prefix[helloOffset] == serverHello
}

// recordingConn records the first bytes read from a connection.
type recordingConn struct {
	net.Conn
	prefix []byte
}

// Read implements io.Reader.
func (h *recordingConn) Read(into []byte) (int, error) {
	n, err := h.Conn.Read(into)
	if missing := helloOffset + 1 - len(h.prefix); missing > 0 {
		h.prefix = append(h.prefix, bytes.Clone(into[:min(n, missing)])...)
	}
	return n, err
}
