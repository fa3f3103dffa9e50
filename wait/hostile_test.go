package wait

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/wait/target"
)

// serve starts a minimal server and returns its port. Each connection's context is canceled when
// the test ends.
func serve(t *testing.T, handle func(ctx context.Context, conn net.Conn)) uint16 {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				handle(t.Context(), conn)
			}()
		}
	}()
	return uint16(listener.Addr().(*net.TCPAddr).Port)
}

// to builds a target.
func to(protocol target.Protocol, host string, port uint16) target.Target {
	return target.Target{Protocol: protocol, Host: host, Port: port}
}

// readRequest consumes the client's request.
func readRequest(conn net.Conn) { _, _ = conn.Read(make([]byte, 16<<10)) }

func size(n uint32) string { return string(binary.BigEndian.AppendUint32(nil, n)) }

// hostile lists misbehaving servers with the expected error. late is true if only the timeout ends
// the probe.
var hostile = []struct {
	name   string
	handle func(ctx context.Context, conn net.Conn)
	late   bool
	want   string
}{
	{"accepts and closes", func(context.Context, net.Conn) {}, false, "the connection"},
	{"reads and closes", func(_ context.Context, conn net.Conn) { readRequest(conn) }, false, "closed the connection without responding"},
	{"accepts and is silent", func(ctx context.Context, _ net.Conn) { <-ctx.Done() }, true, "accepted the connection but did not respond in time"},
	{"sends half a length prefix", func(_ context.Context, conn net.Conn) {
		readRequest(conn)
		_, _ = conn.Write([]byte{0, 0})
	}, false, ""},
	{"sends half a response", func(_ context.Context, conn net.Conn) {
		readRequest(conn)
		_, _ = io.WriteString(conn, size(37)+"\x00\x00\x00\x00")
	}, false, ""},
	{"sends half a response and stalls", func(ctx context.Context, conn net.Conn) {
		readRequest(conn)
		_, _ = io.WriteString(conn, size(37)+size(wire.Correlation))
		<-ctx.Done()
	}, true, ""},
	{"drips", func(ctx context.Context, conn net.Conn) {
		for _, c := range []byte(size(60<<10) + size(wire.Correlation) + strings.Repeat("\x16\x03\x03\x3f\xff", 1<<10)) {
			if _, err := conn.Write([]byte{c}); err != nil {
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(10 * time.Millisecond):
			}
		}
	}, true, ""},
	{"never ends", func(_ context.Context, conn net.Conn) {
		readRequest(conn)
		for {
			if _, err := conn.Write(make([]byte, 32<<10)); err != nil {
				return
			}
		}
	}, false, ""},
	{"announces a huge response", func(ctx context.Context, conn net.Conn) {
		readRequest(conn)
		_, _ = io.WriteString(conn, size(1<<31)+size(wire.Correlation))
		<-ctx.Done()
	}, false, ""},
	{"speaks HTTP", func(_ context.Context, conn net.Conn) {
		readRequest(conn)
		_, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
	}, false, "sent a response that is not"},
	{"speaks first", func(ctx context.Context, conn net.Conn) {
		_, _ = io.WriteString(conn, "220 mail.example.com ESMTP\r\n")
		<-ctx.Done()
	}, false, "sent a response that is not"},
	{"echoes", func(_ context.Context, conn net.Conn) { _, _ = io.Copy(conn, conn) }, false, ""},
}

// A misbehaving server never counts as up, never outlasts the attempt, and always yields a readable
// error.
func TestMisbehavingServerFailsTheCheck(t *testing.T) {
	t.Parallel()
	for _, server := range hostile {
		for _, protocol := range []target.Protocol{target.Kafka, target.ZooKeeper, target.TLS} {
			t.Run(server.name+"/"+string(protocol), func(t *testing.T) {
				t.Parallel()
				port := serve(t, server.handle)
				limit := time.Minute // far longer than any server here takes to finish on its own
				if server.late || protocol == target.TLS && server.want == "" {
					limit = 300 * time.Millisecond
				}
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				defer cancel()
				answer, err := Check(ctx, to(protocol, "127.0.0.1", port))
				if err == nil {
					t.Fatalf("unexpected success: %s", answer)
				}
				if !strings.Contains(err.Error(), server.want) {
					t.Errorf("got \"%s\", want %q", err, server.want)
				}
				if strings.Contains(err.Error(), "use of closed") || strings.Contains(err.Error(), "i/o timeout") {
					t.Errorf("raw network error: %q", err)
				}
			})
		}
	}
}

func TestUnreachableTargetErrors(t *testing.T) {
	closed := uint16(port.Free(t, 1)[0])
	for host, want := range map[string]string{
		"127.0.0.1":       "refused the connection",
		"nowhere.invalid": "resolve",
	} {
		if _, err := Check(t.Context(), to(target.Kafka, host, closed)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", host, err)
		}
	}
}
