package certs

import (
	"crypto/x509"
	"slices"
	"time"
)

// step describes one action of next, for the log.
type step string

// next returns the desired state of the Secret at the given time. It starts from the stored state.
// If the stored leaf is unusable, it keeps the one that this replica holds until a new CA has
// settled. It is idempotent: applied to its own result, it changes nothing until a renewal is due.
func (l Lifetimes) next(now time.Time, stored, held state, wanted []string) (state, []step, error) {
	var steps []step
	s := state{authorities: slices.Clone(stored.authorities), signer: stored.signer, leaf: stored.leaf}

	if !s.serves(now, wanted) && held.serves(now, wanted) {
		s.leaf = held.leaf
		if issuer(s.leaf.Leaf, s.authorities) < 0 {
			s.authorities = append(s.authorities, held.authorities[issuer(s.leaf.Leaf, held.authorities)])
		}
		steps = append(steps, "restored the serving certificate, because the stored one was missing or unusable")
	}
	if !s.signs(now) || !now.Before(l.due(s.authorities[0], l.Authority)) {
		authority, signer, err := l.newAuthority(now)
		if err != nil {
			return state{}, nil, err
		}
		s.authorities, s.signer = slices.Insert(s.authorities, 0, authority), signer
		steps = append(steps, "created a new CA")
	}
	if kept := l.keep(now, &s); len(kept) < len(s.authorities) {
		s.authorities = kept
		steps = append(steps, "removed CAs that have no valid leaf left")
	}
	if l.leafDue(now, &s, wanted) {
		// During a rolling upgrade, replicas of different versions may want different names.
		if s.leaf != nil && valid(s.leaf.Leaf, now) && !covers(s.leaf.Leaf, wanted) {
			wanted = slices.Compact(slices.Sorted(slices.Values(append(names(s.leaf.Leaf), wanted...))))
		}
		leaf, err := l.newLeaf(now, s.authorities[0], s.signer, wanted)
		if err != nil {
			return state{}, nil, err
		}
		s.leaf = leaf
		steps = append(steps, "issued a new certificate")
	}
	return s, steps, nil
}

// serves reports whether API servers that trust the CAs would accept the leaf at the given time.
func (s *state) serves(now time.Time, wanted []string) bool {
	if s.leaf == nil || !valid(s.leaf.Leaf, now) || !covers(s.leaf.Leaf, wanted) {
		return false
	}
	signedBy := issuer(s.leaf.Leaf, s.authorities)
	return signedBy >= 0 && valid(s.authorities[signedBy], now)
}

// signs reports whether the newest CA can sign at the given time.
func (s *state) signs(now time.Time) bool {
	return s.signer != nil && len(s.authorities) > 0 && valid(s.authorities[0], now) && checkKey(s.signer, s.authorities[0]) == nil
}

// leafDue reports whether a new leaf must be issued. A usable leaf is kept until the CA that would
// sign its successor has settled.
func (l Lifetimes) leafDue(now time.Time, s *state, wanted []string) bool {
	if !s.serves(now, wanted) {
		return true
	}
	newest := s.authorities[0]
	if now.Before(l.created(newest).Add(l.Settle)) && issuer(s.leaf.Leaf, s.authorities) != 0 {
		return false
	}
	return issuer(s.leaf.Leaf, s.authorities) != 0 || !now.Before(l.due(s.leaf.Leaf, l.Leaf))
}

// keep returns the newest CA and the older ones whose leaves may still be valid. A CA stops signing
// when its successor is created, at the latest.
func (l Lifetimes) keep(now time.Time, s *state) []*x509.Certificate {
	var signedBy *x509.Certificate
	if s.leaf != nil && valid(s.leaf.Leaf, now) {
		if i := issuer(s.leaf.Leaf, s.authorities); i >= 0 {
			signedBy = s.authorities[i]
		}
	}
	kept := s.authorities[:1:1]
	for i, authority := range s.authorities[1:] {
		successor := s.authorities[i]
		switch {
		case !valid(authority, now):
		case len(kept) == maxAuthorities-1 && authority != signedBy:
		case authority == signedBy, now.Before(l.created(successor).Add(l.Leaf + l.Skew)):
			kept = append(kept, authority)
		}
	}
	return kept
}

// resyncInterval is the longest time between reconciles. A timer set days ahead would miss a
// suspend or a clock change.
const resyncInterval = time.Minute

// until returns the time until the next reconcile.
func (l Lifetimes) until(now time.Time, s *state) time.Duration {
	if s == nil {
		return resyncInterval
	}
	newest, signedBy := s.authorities[0], issuer(s.leaf.Leaf, s.authorities)
	first := l.due(s.leaf.Leaf, l.Leaf)
	if signedBy != 0 {
		first = l.created(newest).Add(l.Settle)
	}
	if due := l.due(newest, l.Authority); due.Before(first) {
		first = due
	}
	// The lower bound avoids a busy loop when a renewal has just become due.
	return min(max(first.Sub(now), 100*time.Millisecond), resyncInterval)
}
