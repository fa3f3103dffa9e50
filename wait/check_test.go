package wait

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
	"github.com/sluice-dev/sluice/wait/target"
)

// apiVersions encodes a broker's response to probeKafka.
func apiVersions(errorCode int16, kinds int) string {
	response := kmsg.NewPtrApiVersionsResponse()
	response.ErrorCode = errorCode
	response.ApiKeys = make([]kmsg.ApiVersionsResponseApiKey, kinds)
	body := response.AppendTo(nil)
	return size(uint32(len(body)+4)) + size(wire.Correlation) + string(body)
}

// session encodes a server's response to probeZooKeeper.
func session(timeout, id uint32, readOnly string) string {
	body := size(0) + size(timeout) + size(0) + size(id) + size(passwordSize) + strings.Repeat("p", passwordSize) + readOnly
	return size(uint32(len(body))) + body
}

// Responses of real servers are tested in test/servers.
func TestCheckInterpretsResponses(t *testing.T) {
	for _, test := range []struct {
		name     string
		protocol target.Protocol
		answer   string
		want     string
		counts   bool
	}{
		{"a broker", target.Kafka, apiVersions(0, 61), "responded as Kafka with 61 supported APIs", true},
		{"a broker with an error", target.Kafka, apiVersions(35, 1), "responded as Kafka with error code 35", false},
		{"a broker without APIs", target.Kafka, apiVersions(0, 0), "responded as Kafka but supports no APIs", false},
		{"a wrong correlation ID", target.Kafka, size(10) + size(1) + "\x00\x00\x00\x00\x00\x00", "sent a response that is not Kafka's", false},
		{"an array longer than the response", target.Kafka, size(10) + size(wire.Correlation) + "\x00\x00\x7f\xff\xff\xff", "sent a response that is not Kafka's", false},
		{"a session", target.ZooKeeper, session(4000, 7, "\x00"), "granted a session", true},
		{"a session of an old server", target.ZooKeeper, session(4000, 7, ""), "granted a session", true},
		{"a session that has expired", target.ZooKeeper, session(0, 0, "\x00"), "granted no session", false},
		{"a negative timeout", target.ZooKeeper, session(1<<31, 7, "\x00"), "granted no session", false},
		{"a read-only server", target.ZooKeeper, session(4000, 7, "\x01"), "is read-only because it has no quorum", false},
		{"a short response", target.ZooKeeper, size(20) + strings.Repeat("\x00", 20), "sent a response that is not ZooKeeper's", false},
		{"a password of another size", target.ZooKeeper, strings.Replace(session(4000, 7, "\x00"), size(passwordSize), size(99), 1), "sent a response that is not ZooKeeper's", false},
		{"an alert", target.TLS, "\x15\x03\x03\x00\x02\x02\x28", "rejected the TLS handshake", false},
		{"a ServerHello and no more", target.TLS, "\x16\x03\x03\x00\x06\x02\x00\x00\x02\x03\x03", "responded with a TLS ServerHello", true},
		{"another record", target.TLS, "\x17\x03\x03\x00\x01\x00", "sent a response that is not TLS", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			port := serve(t, func(_ context.Context, conn net.Conn) {
				readRequest(conn)
				_, _ = io.WriteString(conn, test.answer)
			})
			answer, err := Check(t.Context(), to(test.protocol, "127.0.0.1", port))
			if err != nil {
				answer = err.Error()
			}
			if (err == nil) != test.counts || !strings.Contains(answer, test.want) {
				t.Errorf("got \"%s\", success: %v", answer, err == nil)
			}
		})
	}
}

// A server counts as up even if it requires a client certificate or has an untrusted one.
func TestAnyTLSServerCountsAsUp(t *testing.T) {
	for name, configure := range map[string]func(*tls.Config){
		"no client authentication":      func(*tls.Config) {},
		"requires a client certificate": func(c *tls.Config) { c.ClientAuth = tls.RequireAnyClientCert },
		"TLS 1.3 only":                  func(c *tls.Config) { c.MinVersion = tls.VersionTLS13 },
		"TLS 1.2 at most":               func(c *tls.Config) { c.MaxVersion = tls.VersionTLS12 },
		"TLS 1.0 only":                  func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS10, tls.VersionTLS10 },
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewUnstartedServer(nil)
			server.Config.ErrorLog = quiet()
			server.TLS = &tls.Config{}
			configure(server.TLS)
			server.StartTLS()
			defer server.Close()
			at := netip.MustParseAddrPort(server.Listener.Addr().String())
			answer, err := Check(t.Context(), to(target.TLS, "localhost", at.Port()))
			if err != nil || answer != "responded with a TLS ServerHello" {
				t.Errorf("%q, %v", answer, err)
			}
		})
	}
}

// A proxy that sniffs for TLS or HTTP waits for five bytes, and much longer if the first line could
// be HTTP.
func TestRequestsDoNotStallProtocolSniffing(t *testing.T) {
	for protocol, want := range map[target.Protocol]byte{target.Kafka: 0, target.ZooKeeper: 0, target.TLS: recordHandshake} {
		recorded := make(chan []byte, 1)
		port := serve(t, func(_ context.Context, conn net.Conn) {
			var all bytes.Buffer
			_, _ = io.CopyN(&all, conn, 20)
			recorded <- all.Bytes()
		})
		_, _ = Check(t.Context(), to(protocol, "127.0.0.1", port))
		if request := <-recorded; len(request) < 20 || request[0] != want {
			t.Errorf("the %s request is %q", protocol, request)
		}
	}
}
