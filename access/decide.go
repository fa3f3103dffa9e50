package access

import (
	"cmp"
	"slices"
)

// Requester is a client as a broker sees it. A host that no ACL names may be left empty.
type Requester struct{ Principal, Host string }

// DecisionReason says what decides.
type DecisionReason string

// What decides: the principal is a super user, an ACL, that no ACL says anything about him, or
// that nobody has an ACL on the resource, so that the brokers' configuration does.
const (
	SuperUser DecisionReason = "super user"
	ByACL     DecisionReason = "acl"
	NotNamed  DecisionReason = "no acl"
	NoneAtAll DecisionReason = "no acl of anybody"
)

// Decision is whether somebody may do something, and why.
type Decision struct {
	Allowed bool
	Why     DecisionReason
	// By is the ACL that decides; nil if none does.
	By *Binding
}

// Decide says whether somebody may do one operation with a resource, as Kafka's
// StandardAuthorizer decides: any ACL that denies counts more than all that allow.
func (x *Index) Decide(who Requester, operation Operations, resource Resource, name string) Decision {
	if slices.Contains(x.config.SuperUsers, who.Principal) {
		return Decision{Allowed: true, Why: SuperUser}
	}
	var allows *Binding
	others := false
	for found := range x.matching(resource, name) {
		others = true
		for b := range about(found, who.Principal, who.Host) {
			switch {
			case b.speaksOf()&operation == 0:
			case b.Deny:
				return Decision{Why: ByACL, By: b}
			default:
				allows = cmp.Or(allows, b)
			}
		}
	}
	switch {
	case allows != nil:
		return Decision{Allowed: true, Why: ByACL, By: allows}
	case others:
		return Decision{Why: NotNamed}
	default:
		return Decision{Allowed: x.config.AllowIfNone, Why: NoneAtAll}
	}
}

// Rights are all operations that somebody may do with a resource.
func (x *Index) Rights(who Requester, resource Resource, name string) Operations {
	if slices.Contains(x.config.SuperUsers, who.Principal) {
		return resource.Operations()
	}
	var allowed, denied Operations
	others := false
	for found := range x.matching(resource, name) {
		others = true
		for b := range about(found, who.Principal, who.Host) {
			if b.Deny {
				denied |= b.speaksOf()
			} else {
				allowed |= b.speaksOf()
			}
		}
	}
	if !others && x.config.AllowIfNone {
		allowed = every
	}
	return allowed &^ denied & resource.Operations()
}
