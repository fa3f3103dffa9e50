package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"testing"

	"github.com/sluice-dev/sluice/mesh"
)

// certificatesDirectory is where the client pods' sidecars write their workload certificates.
const certificatesDirectory = "/etc/istio/proxy"

// A tunnel stands in for a client's ztunnel: one HTTP/2 connection to port 15008 of a pod, with a
// workload certificate, and a CONNECT stream for each TCP connection. Like ztunnel, it stays open
// without streams.
type tunnel struct {
	*http.ClientConn
	podIP string
	// header is added to each CONNECT request.
	header http.Header
}

// tunnel connects to the first broker as an account. It leaves from the pod without a sidecar.
func (g *securedCluster) tunnel(t *testing.T, account string) *tunnel {
	t.Helper()
	broker, err := getPod(t.Context(), g.namespace, g.pods[0])
	if err != nil {
		t.Fatal(err)
	}
	config := g.workloadTLS(t, account)
	transport := &http.Transport{ForceAttemptHTTP2: true, DialTLSContext: func(ctx context.Context, _, address string) (net.Conn, error) {
		raw, err := dial(g.namespace, outsider+"-client", "client", address)
		if err != nil {
			return nil, err
		}
		connection := tls.Client(raw, config)
		err = connection.HandshakeContext(ctx)
		return connection, err
	}}
	connection, err := transport.NewClientConn(t.Context(), "https", net.JoinHostPort(broker.Status.PodIP, strconv.Itoa(mesh.HBONEPort)))
	if err != nil {
		t.Fatalf("opening a tunnel as %s: %v", account, err)
	}
	t.Cleanup(func() { connection.Close() })
	return &tunnel{ClientConn: connection, podIP: broker.Status.PodIP, header: http.Header{}}
}

// workloadTLS returns a config with the certificate that istiod issued to an account's pod.
func (g *securedCluster) workloadTLS(t *testing.T, account string) *tls.Config {
	t.Helper()
	read := func(name string) []byte {
		text, err := run(t.Context(), g.namespace, account+"-client", proxy, "cat", certificatesDirectory+"/"+name)
		if err != nil {
			t.Fatal(err)
		}
		return []byte(text)
	}
	certificate, err := tls.X509KeyPair(read("cert-chain.pem"), read("key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(read("root-cert.pem"))
	return &tls.Config{
		Certificates: []tls.Certificate{certificate}, NextProtos: []string{"h2"}, MinVersion: tls.VersionTLS13,
		InsecureSkipVerify: true, // a workload certificate has no hostname, so VerifyConnection checks it
		VerifyConnection: func(state tls.ConnectionState) error {
			_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots})
			return err
		},
	}
}

// dial opens a connection to the port of an address, whose host is taken to be the tunnel's pod.
func (u *tunnel) dial(address string) (net.Conn, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ours, theirs := net.Pipe()
	target := net.JoinHostPort(u.podIP, port)
	ctx, cancel := context.WithCancel(context.Background())
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Scheme: "https", Host: target}, Host: target, Header: u.header, Body: untilClosed{theirs}}
	response, err := u.RoundTrip(request.WithContext(ctx)) //nolint:bodyclose // closed when the connection ends
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.Join(fmt.Errorf("CONNECT %s: %s", target, response.Status), response.Body.Close())
	}
	if err != nil {
		cancel()
		return nil, err
	}
	go func() {
		defer theirs.Close()
		defer response.Body.Close()
		_, _ = io.Copy(theirs, response.Body) // the reader sees any error as a closed connection
	}()
	return &heldConnection{Conn: ours, cancel: cancel}, nil
}

// overHBONE returns the cluster as ambient clients reach it, each account through one tunnel.
func (g *securedCluster) overHBONE(t *testing.T) *securedCluster {
	t.Helper()
	ambient := *g
	ambient.tunnels = map[string]*tunnel{alice: g.tunnel(t, alice), bob: g.tunnel(t, bob)}
	return &ambient
}
