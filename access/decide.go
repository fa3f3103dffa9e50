package access

import (
	"cmp"
	"slices"
)

// Requester is a client as seen by a broker. Host may be empty if no ACL names it.
type Requester struct{ Principal, Host string }

// DecisionReason is the basis of a Decision.
type DecisionReason string

// The reasons for a decision: the principal is a super user, an ACL matches, the resource has ACLs
// but none matches, or the resource has no ACLs and allow.everyone.if.no.acl.found decides.
const (
	SuperUser DecisionReason = "super user"
	ByACL     DecisionReason = "acl"
	NotNamed  DecisionReason = "no acl"
	NoneAtAll DecisionReason = "no acl of anybody"
)

// Decision is the result of an authorization check.
type Decision struct {
	Allowed bool
	Why     DecisionReason
	// By is the deciding ACL, or nil.
	By *Binding
	// Through is the type of the resource that allowed the operation, if that is not the requested one:
	// Cluster for creating or deleting a topic, and Topic for IdempotentWrite.
	Through Resource
}

// Decide authorizes one operation on a resource, as Kafka's StandardAuthorizer does. Deny always
// overrides Allow. A topic name such as orders#3 asks about that partition; see
// [Index.WithPartitionACLs].
func (x *Index) Decide(requester Requester, operation Operations, resource Resource, name string) Decision {
	if p, ok := partitionNamed(resource, name); ok {
		return x.decidePartition(requester, operation, p)
	}
	return x.decide(requester, operation, resource, name)
}

// decide is Kafka's own decision, for which no name is special.
func (x *Index) decide(requester Requester, operation Operations, resource Resource, name string) Decision {
	if x.isSuperUser(requester.Principal) {
		return Decision{Allowed: true, Why: SuperUser}
	}
	var allows *Binding
	others := false
	for found := range x.matching(resource, name) {
		others = true
		for b := range forRequester(found, requester.Principal, requester.Host) {
			switch {
			case b.effectiveOperations()&operation == 0:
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

// Rights returns all operations that a requester may perform on a resource.
func (x *Index) Rights(requester Requester, resource Resource, name string) Operations {
	if p, ok := partitionNamed(resource, name); ok {
		return x.Rights(requester, Topic, p.Topic) | x.partitionRights(requester.Principal, p)
	}
	return x.granted(requester, resource, name) & resource.Operations()
}

// granted is Rights with the operations that the resource type does not list, such as Delete on the
// cluster.
func (x *Index) granted(requester Requester, resource Resource, name string) Operations {
	if x.isSuperUser(requester.Principal) {
		return every
	}
	var allowed, denied Operations
	others := false
	for found := range x.matching(resource, name) {
		others = true
		for b := range forRequester(found, requester.Principal, requester.Host) {
			if b.Deny {
				denied |= b.effectiveOperations()
			} else {
				allowed |= b.effectiveOperations()
			}
		}
	}
	if !others && x.config.AllowIfNone {
		allowed = every
	}
	return allowed &^ denied
}

// isSuperUser is false for Everybody, because super.users has no wildcard.
func (x *Index) isSuperUser(principal string) bool {
	return principal != Everybody && slices.Contains(x.config.SuperUsers, principal)
}

// isOpen reports whether allow.everyone.if.no.acl.found opens a resource.
func (x *Index) isOpen(resource Resource, name string) bool {
	if !x.config.AllowIfNone {
		return false
	}
	if p, ok := partitionNamed(resource, name); ok {
		name = p.Topic
	}
	for range x.matching(resource, name) {
		return false
	}
	return true
}
