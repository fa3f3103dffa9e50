package kafka

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// A sidecar passes a stopped broker's FIN on, and then waits for the client's.
func TestAnIdleClientClosesWhenTheBrokerDoes(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	certified.Close()
	broker := kafkatest.Handler(func(_ kmsg.Request, response kmsg.Response) bool {
		response.(*kmsg.MetadataResponse).ClusterID = new("log")
		return true
	})
	for name, config := range map[string]*tls.Config{"plaintext": nil, "TLS": {InsecureSkipVerify: true}} {
		t.Run(name, func(t *testing.T) {
			type halfCloser interface {
				io.ReadWriter
				CloseWrite() error
			}
			accepted, closed := make(chan halfCloser, 8), make(chan struct{}, 8)
			client := connect(t, Options{TLS: config, Bootstrap: []string{kafkatest.Listen(t, func(connection io.ReadWriter) {
				if config != nil {
					connection = tls.Server(connection.(net.Conn), certified.TLS)
				}
				accepted <- connection.(halfCloser)
				broker.Serve(connection)
				closed <- struct{}{}
			})}})
			request := func() {
				t.Helper()
				if id, err := client.ClusterID(t.Context()); id != "log" || err != nil {
					t.Fatalf("the cluster ID is %q: %v", id, err)
				}
			}
			request()
			if request(); len(accepted) != 1 {
				t.Fatalf("two requests took %d connections, which may reach different brokers", len(accepted))
			}
			if err := (<-accepted).CloseWrite(); err != nil {
				t.Fatal(err)
			}
			select {
			case <-closed:
			case <-time.After(time.Minute):
				t.Fatal("the connection is still half open")
			}
			request()
		})
	}
}

func TestACanceledRequestStopsWaitingForItsResponse(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	client := answering(t, func(*kmsg.MetadataResponse) {
		cancel()
		<-t.Context().Done()
	})
	if _, err := client.ClusterID(ctx); err == nil {
		t.Error("the request succeeded")
	}
}
