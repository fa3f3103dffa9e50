package certs

import (
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"slices"
	"time"
)

// maxJoined limits a caBundle to which each replica adds its own CAs. Every restart leaves one behind.
// Replicas that need more than this together would keep dropping each other's, so the chart limits
// their number.
const maxJoined = 16

// inMemory reports whether the certificates belong to this replica alone.
func (o *Options) inMemory() bool { return o.Secret.Name == "" }

// syncMemory is syncSecret for an Authority without a Secret.
func (a *Authority) syncMemory(ctx context.Context) (state, error) {
	next, steps, err := a.Lifetimes.next(a.now(), a.memory, state{}, a.Names)
	if err != nil {
		return state{}, &failure{stepWrite, fmt.Errorf("issuing a certificate: %w", err)}
	}
	if len(steps) > 0 {
		a.metrics.rotated(&a.memory, &next)
		a.Logger.LogAttrs(ctx, slog.LevelInfo, "certificates renewed", slog.Any("steps", steps),
			slog.Time("authorityUntil", next.authorities[0].NotAfter), slog.Time("certificateUntil", next.leaf.Leaf.NotAfter))
	}
	a.memory = next
	return next, nil
}

// joined returns a published caBundle with the state's CAs at its end. A bundle that has them all is
// returned as it is, in any order and with any expired CAs, so that replicas never undo each other's writes.
func (s *state) joined(now time.Time, published []byte) []byte {
	list, _ := decodeCertificates(published) // whatever follows a damaged entry is added again by its replica
	missing := func(own *x509.Certificate) bool { return !slices.ContainsFunc(list, own.Equal) }
	if !slices.ContainsFunc(s.authorities, missing) {
		return published
	}
	list = slices.DeleteFunc(list, func(other *x509.Certificate) bool {
		return now.After(other.NotAfter) || slices.ContainsFunc(s.authorities, other.Equal)
	})
	list = append(list, s.authorities...)
	return (&state{authorities: list[max(0, len(list)-maxJoined):]}).bundle()
}
