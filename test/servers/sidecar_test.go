package servers

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/sluice-dev/sluice/test/port"
)

// startSidecar runs a stand-in for the sidecars between one client and a broker's listener, and
// returns its address. Like the broker's sidecar, it starts each connection with a PROXY header.
func startSidecar(t *testing.T, id, broker string) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", port.Local(port.Free(t, 1)[0]))
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { relay(t.Context(), client.(*net.TCPConn), broker, proxyHeader(id)) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	return listener.Addr().String()
}

// relay copies in both directions until the broker closes the connection or the test ends.
func relay(ctx context.Context, client *net.TCPConn, address string, header []byte) {
	defer func() { _ = client.Close() }()
	broker, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	defer func() { _ = broker.Close() }()
	defer context.AfterFunc(ctx, func() { _, _ = broker.Close(), client.Close() })()
	if _, err := broker.Write(header); err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(broker, client)
		// A half close lets the broker read what a producer with acks=0 sent last.
		_ = broker.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(client, broker)
}

// proxyHeader returns the PROXY protocol v2 header that Sluice's EnvoyFilter makes a sidecar write.
func proxyHeader(id string) []byte {
	const idTLV, secretTLV = 0xE0, 0xE1
	sized := func(to []byte, value string) []byte {
		return append(binary.BigEndian.AppendUint16(to, uint16(len(value))), value...)
	}
	addresses := []byte{127, 0, 0, 1, 127, 0, 0, 1, 0, 1, 0, 1}
	body := sized(append(sized(append(addresses, idTLV), id), secretTLV), meshSecret)
	return sized([]byte("\r\n\r\n\x00\r\nQUIT\n\x21\x11"), string(body))
}
