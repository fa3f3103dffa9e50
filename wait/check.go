// Package wait probes Kafka and ZooKeeper using their own protocols, and waits until they respond.
// A successful TCP connection proves nothing in a mesh, because the local sidecar accepts every
// connection.
package wait

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"

	"github.com/sluice-dev/sluice/wait/target"
)

// Check probes a target once, until the context is done. Both the answer and the error are phrased
// to follow the target's name in a sentence.
func Check(ctx context.Context, to target.Target) (answer string, err error) {
	probe, ok := map[target.Protocol]func(context.Context, net.Conn, target.Target) (string, error){
		target.Kafka:     probeKafka,
		target.ZooKeeper: probeZooKeeper,
		target.TLS:       probeTLS,
	}[to.Protocol]
	if !ok {
		return "", fmt.Errorf("unknown protocol %q", to.Protocol)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", to.Address())
	if err != nil {
		return "", describeFailure(ctx, err, "did not accept the connection in time")
	}
	defer func() { _ = conn.Close() }()
	// Unblock reads and writes when the context is done.
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	answer, err = probe(ctx, conn, to)
	if err != nil {
		return "", describeFailure(ctx, err, "accepted the connection but did not respond in time")
	}
	return answer, nil
}

// describeFailure turns a network error into a readable one. late is the message to use if the
// context is done.
func describeFailure(ctx context.Context, err error, late string) error {
	dns, isDNS := errors.AsType[*net.DNSError](err)
	switch {
	case ctx.Err() != nil:
		return errors.New(late)
	case isDNS && dns.IsNotFound:
		return errors.New("does not resolve (yet)")
	case isDNS:
		return fmt.Errorf("could not be resolved: %s", dns.Err)
	case errors.Is(err, syscall.ECONNREFUSED):
		return errors.New("refused the connection")
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("closed the connection without responding")
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return errors.New("reset the connection")
	default:
		return err
	}
}
