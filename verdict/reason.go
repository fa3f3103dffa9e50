package verdict

import (
	"cmp"
	"slices"
	"strings"
)

// Code is the stable name of a reason: subject/kebab-name. A code is never given
// another meaning; one that is no longer used moves to the retired list.
type Code string

// Subject is the part before the slash: the mutator, or what else speaks.
func (c Code) Subject() string {
	subject, _, _ := strings.Cut(string(c), "/")
	return subject
}

// Outcome says which kind of statement a reason belongs to.
type Outcome string

// The outcomes.
const (
	OutcomeChange Outcome = "change"
	OutcomeSkip   Outcome = "skip"
	// OutcomeProblem is of a cluster as a whole, and found by an audit of it.
	OutcomeProblem Outcome = "problem"
	// OutcomeCompanion is of an object that belongs beside a workload: written, or left out.
	OutcomeCompanion Outcome = "companion"
	// OutcomeLink is of a connection between two workloads that ends somewhere.
	OutcomeLink Outcome = "link"
)

// Reason is the page of a code, for people.
type Reason struct {
	Code    Code
	Outcome Outcome
	// Title is one line without a full stop.
	Title string
	// Why says what goes wrong in a mesh, or why nothing was done.
	Why string
	// Do says what the reader can do about it.
	Do string
}

// table is all pages, sorted by code.
var table = slices.SortedFunc(slices.Values(slices.Concat(reasons, auditReasons, companionReasons, exposeReasons, identityReasons, linkReasons, orderReasons, rackReasons, ruleReasons)), func(a, b Reason) int { return cmp.Compare(a.Code, b.Code) })

// Lookup finds the page of a code.
func Lookup(code Code) (Reason, bool) {
	i := slices.IndexFunc(table, func(r Reason) bool { return r.Code == code })
	if i < 0 {
		return Reason{}, false
	}
	return table[i], true
}

// Reasons lists all pages, sorted by code.
func Reasons() []Reason { return slices.Clone(table) }

// Settled reports whether a skip with this code means that nothing was left to do,
// so that a reader in a hurry can pass it by.
func (c Code) Settled() bool {
	switch c {
	case ExposeAlready, HoldAlready, HoldNative, ListenAlready, LinksAlready, LinksHarmless, OrderAlready, OrderNotAsked,
		PrincipalAlready, PrincipalNoProxy, RackAlready, ShutdownAlready, ShutdownNative:
		return true
	default:
		return false
	}
}

// AwaitsProxy reports whether a skip with this code means that there is something to decide
// once Istio has put its proxy into the pod.
func (c Code) AwaitsProxy() bool { return c == OrderNoProxy || c == PrincipalNoProxy }

// Unmet reports whether a skip with this code means that brokers do not take the mesh's
// identity, or have no rack, although somebody asked for it.
func (c Code) Unmet() bool {
	switch c {
	case PrincipalAccount, PrincipalExcludedPort, PrincipalNoFilter, PrincipalNoMTLS, PrincipalNoRoute, PrincipalNoService,
		PrincipalOutside, PrincipalProbe, PrincipalProxyVersion, PrincipalRedirection, PrincipalTrustDomain, PrincipalUnknownValue,
		PrincipalACLsFirst, PrincipalACLsUnknown, PrincipalStrimziUnknown, PrincipalStrimziVersion, PrincipalUserOperatorVersion,
		RackNamespace, RackNoRoute, RackNoUse, RackNoZone, RackScripted:
		return true
	default:
		return false
	}
}

// Disagrees reports whether a skip with this code means that somebody asked for something
// that did not come about, so that they have to be told.
func (c Code) Disagrees() bool {
	return c == WaiverExpired || c == WaiverMalformed || c == WaiverRefused
}
