// Package wait probes Kafka and ZooKeeper using their own protocols, and waits until they respond.
// A successful TCP connection proves nothing in a mesh, because the sidecar or ztunnel accepts
// every connection.
package wait

import (
	"context"
	"fmt"
	"net"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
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
		return "", wire.DescribeFailure(ctx, err, "did not accept the connection in time")
	}
	defer func() { _ = conn.Close() }()
	// Unblock reads and writes when the context is done.
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	answer, err = probe(ctx, conn, to)
	if err != nil {
		return "", wire.DescribeFailure(ctx, err, "accepted the connection but did not respond in time")
	}
	return answer, nil
}
