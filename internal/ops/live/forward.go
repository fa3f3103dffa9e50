package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

const (
	// reasonDelay is how long a closed connection waits for the kubelet to say why.
	reasonDelay   = time.Second
	maxReasonSize = 4 << 10
)

// openTunnel starts a port-forward session with a pod. Like kubectl, it tries WebSocket and then
// SPDY.
func openTunnel(ctx context.Context, config *rest.Config, namespace, pod string) (httpstream.Connection, error) {
	url, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	url = url.JoinPath("/api/v1/namespaces", namespace, "pods", pod, "portforward")
	transport, upgrader, err := spdy.RoundTripperFor(config)
	if err != nil {
		return nil, err
	}
	websocket, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, config)
	if err != nil {
		return nil, err
	}
	dialer := portforward.NewFallbackDialerForStreaming(websocket, spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url),
		func(err error) bool { return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err) })
	// client-go's dialers take no context.
	type result struct {
		tunnel httpstream.Connection
		err    error
	}
	done := make(chan result)
	go func() {
		tunnel, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
		select {
		case done <- result{tunnel, err}:
		case <-ctx.Done():
			if err == nil {
				_ = tunnel.Close()
			}
		}
	}()
	select {
	case opened := <-done:
		return opened.tunnel, opened.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// forwarded is a connection to a port of a pod. It opens no local port, so no other process can use
// it. A pipe adds the deadlines that a stream lacks.
type forwarded struct {
	net.Conn
	reason atomic.Pointer[error]
}

// Read replaces the end of the stream with the kubelet's error, if there is one.
func (f *forwarded) Read(buffer []byte) (int, error) {
	n, err := f.Conn.Read(buffer)
	return n, f.explain(err)
}

func (f *forwarded) Write(buffer []byte) (int, error) {
	n, err := f.Conn.Write(buffer)
	return n, f.explain(err)
}

func (f *forwarded) SetReadDeadline(t time.Time) error {
	return ignoreClosed(f.Conn.SetReadDeadline(t))
}

func (f *forwarded) SetWriteDeadline(t time.Time) error {
	return ignoreClosed(f.Conn.SetWriteDeadline(t))
}

// ignoreClosed leaves it to the next read or write to report a closed pipe, as with a socket.
func ignoreClosed(err error) error {
	if errors.Is(err, io.ErrClosedPipe) {
		return nil
	}
	return err
}

func (f *forwarded) explain(err error) error {
	if reason := f.reason.Load(); err != nil && reason != nil {
		return *reason
	}
	return err
}

// forward connects to a port through a tunnel, which it closes with the connection. It sends first
// before anything else.
func forward(ctx context.Context, tunnel httpstream.Connection, port int, first []byte) (_ net.Conn, err error) {
	defer context.AfterFunc(ctx, func() { _ = tunnel.Close() })()
	defer func() {
		if err != nil {
			_ = tunnel.Close()
		}
	}()
	stream := func(kind string) (httpstream.Stream, error) {
		headers := http.Header{}
		headers.Set(corev1.StreamType, kind)
		headers.Set(corev1.PortHeader, strconv.Itoa(port))
		headers.Set(corev1.PortForwardRequestIDHeader, "0")
		return tunnel.CreateStream(headers)
	}
	failures, err := stream(corev1.StreamTypeError)
	if err != nil {
		return nil, err
	}
	_ = failures.Close() // only the writing half
	data, err := stream(corev1.StreamTypeData)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	connection, explained := &forwarded{Conn: near}, make(chan struct{})
	go func() {
		defer close(explained)
		if text, _ := io.ReadAll(io.LimitReader(failures, maxReasonSize)); len(text) > 0 {
			connection.reason.Store(new(kubeletError(string(text), port)))
			_ = far.Close()
		}
	}()
	go func() {
		_, _ = io.Copy(far, data)
		select {
		case <-explained:
		case <-time.After(reasonDelay):
		}
		_ = far.Close()
	}()
	go func() {
		if len(first) > 0 {
			_, _ = data.Write(first)
		}
		_, _ = io.Copy(data, far)
		_ = data.Reset()
		_ = tunnel.Close()
	}()
	return connection, nil
}

// kubeletError converts the text of the error stream.
func kubeletError(text string, port int) error {
	switch {
	case strings.Contains(text, "connection refused"):
		return fmt.Errorf("nothing listens on localhost:%d in the pod; wait until the server has started, and check that the listener binds to all addresses", port)
	case strings.Contains(text, "connection reset"), strings.Contains(text, "broken pipe"):
		return io.EOF
	default:
		return fmt.Errorf("port-forward failed: %q", text)
	}
}
