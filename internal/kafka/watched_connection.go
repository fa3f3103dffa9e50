package kafka

import (
	"cmp"
	"io"
	"net"
	"sync/atomic"
	"time"
)

// watchedConnection closes a connection as soon as the broker has. franz-go only reads while it waits for
// a response, and would leave it half open until the next request. A classic sidecar does not exit before
// its last connection is closed, so that would delay the replacement of a stopped broker's pod.
type watchedConnection struct {
	net.Conn
	// received yields what the broker sends. Unlike an io.Pipe, it has deadlines.
	received net.Conn
	// ended holds the error with which reading from the broker has ended.
	ended atomic.Pointer[error]
}

// watch takes over a connection. With TLS it must be the TLS connection, whose end is announced by data.
func watch(connection net.Conn) net.Conn {
	received, sent := net.Pipe()
	w := &watchedConnection{Conn: connection, received: received}
	go func() {
		_, err := io.Copy(sent, struct{ io.Reader }{connection}) // WriteTo would wrap the error again
		w.ended.Store(new(cmp.Or(err, io.EOF)))
		_, _ = connection.Close(), sent.Close()
	}()
	return w
}

func (w *watchedConnection) Read(into []byte) (int, error) {
	n, err := w.received.Read(into)
	if ended := w.ended.Load(); err != nil && ended != nil {
		err = *ended
	}
	return n, err
}

// Write succeeds after the broker has closed, as on a half-open connection. The next Read has the cause,
// which may be a TLS alert.
func (w *watchedConnection) Write(data []byte) (int, error) {
	n, err := w.Conn.Write(data)
	if err != nil && w.ended.Load() != nil {
		return len(data), nil
	}
	return n, err
}

func (w *watchedConnection) Close() error {
	_ = w.received.Close() // never fails
	return w.Conn.Close()
}

func (w *watchedConnection) SetDeadline(at time.Time) error {
	return cmp.Or(w.SetReadDeadline(at), w.SetWriteDeadline(at))
}

func (w *watchedConnection) SetReadDeadline(at time.Time) error {
	return w.received.SetReadDeadline(at)
}
