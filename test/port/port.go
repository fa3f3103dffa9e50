// Package port finds free ports for tests.
package port

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// Ephemeral ports start at 32768.
const first, end = 20000, 32768

// given holds the ports that this process has already returned.
var given sync.Map

// Free returns distinct unused local ports. They are random and below the ephemeral range, so
// neither a client nor another test is likely to take one first.
func Free(t testing.TB, count int) []int {
	t.Helper()
	free := make([]int, 0, count)
	for range 1000 {
		port := first + rand.IntN(end-first) //nolint:gosec // a port is no secret
		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", Local(port))
		if err != nil {
			continue
		}
		_ = listener.Close()
		if _, taken := given.LoadOrStore(port, true); taken {
			continue
		}
		if free = append(free, port); len(free) == count {
			return free
		}
	}
	t.Fatalf("of %d ports only %d were free", count, len(free))
	return nil
}

// Local returns the loopback address for a port.
func Local(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
