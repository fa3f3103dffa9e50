package access

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// Request is something that a client asks of a KRaft cluster. Brokers authorize it with several
// decisions, some of which are alternatives.
type Request struct {
	Needs []Requirement
	// Client is true for a running producer or consumer. It looks up each resource before it uses
	// it, and needs Delete only for records. Otherwise each need is one protocol request, and Delete
	// on a topic deletes the topic.
	Client bool
	// Idempotent is true for a producer that asks for a producer ID without a transactional ID.
	Idempotent bool
}

// Check is the decision about one requirement of a Request.
type Check struct {
	Requirement
	Decision
}

// clusterWide holds the operations that, on the cluster, also create or delete any topic.
const clusterWide = Create | Delete

var (
	theCluster      = Pattern{Resource: Cluster, Name: ClusterName}
	idempotentWrite = Requirement{IdempotentWrite, theCluster}
)

// Checks returns the decision for each need of a request, and for each further permission that the
// request takes and the requester lacks. The request succeeds if all of them allow it.
func (x *Index) Checks(requester Requester, request Request) (checks []Check) {
	for _, need := range request.Needs {
		own := []Check{{need, x.Answer(requester, need)}}
		// Describe is implied, so only a Deny ACL takes it away.
		if lookup := (Requirement{Describe, need.Pattern}); request.describes(need) && !slices.Contains(request.Needs, lookup) {
			if denial := x.denial(requester, lookup); denial != nil {
				own = append(own, Check{lookup, *denial})
			}
		}
		if !Allowed(own) && (!request.Client || need.Operation != Delete) {
			if other := x.alternative(requester, need); other.Allowed {
				own = []Check{{need, other}}
			}
		}
		for _, check := range own {
			if !slices.Contains(checks, check) {
				checks = append(checks, check)
			}
		}
	}
	if request.Idempotent && Allowed(checks) {
		if decision := x.either(requester, idempotentWrite); !decision.Allowed {
			checks = append(checks, Check{idempotentWrite, decision})
		}
	}
	return checks
}

// Allowed reports whether all checks allow their requirement.
func Allowed(checks []Check) bool {
	return !slices.ContainsFunc(checks, func(check Check) bool { return !check.Allowed })
}

// describes reports whether need also takes Describe: for Metadata, FindCoordinator, or
// DeleteTopics by name.
func (r Request) describes(need Requirement) bool {
	if r.Client {
		return need.Resource != Cluster && need.Operation&(Read|Write|Delete|Alter) != 0
	}
	return need.Resource == Topic && need.Operation == Delete
}

// denial returns the decision of a Deny ACL on any resource that need matches, or nil.
func (x *Index) denial(requester Requester, need Requirement) *Decision {
	for _, name := range x.names(need.Pattern) {
		if decision := x.Decide(requester, need.Operation, need.Resource, name); !decision.Allowed && decision.By != nil {
			return &decision
		}
	}
	return nil
}

// either decides a requirement by its own resource or, failing that, by its alternative.
func (x *Index) either(requester Requester, need Requirement) Decision {
	decision := x.Answer(requester, need)
	if !decision.Allowed {
		if other := x.alternative(requester, need); other.Allowed {
			return other
		}
	}
	return decision
}

// alternative returns the decision on another resource that brokers accept instead of need. A Deny
// ACL on the resource of need does not override it.
func (x *Index) alternative(requester Requester, need Requirement) (decision Decision) {
	switch {
	case need.Resource == Topic && need.Operation&clusterWide != 0:
		decision = x.Decide(requester, need.Operation, Cluster, ClusterName)
		decision.Through = Cluster
	case need == idempotentWrite:
		decision = x.writesAnyTopic(requester)
		decision.Through = Topic
	}
	return decision
}

// alternativeACLs returns the ACLs on other resources that can affect the alternative to need.
func (x *Index) alternativeACLs(need Requirement) (all []Binding) {
	switch {
	case need.Resource == Topic && need.Operation&clusterWide != 0:
		for found := range x.matching(Cluster, ClusterName) {
			all = append(all, found...)
		}
		return slices.DeleteFunc(all, func(b Binding) bool { return b.effectiveOperations()&need.Operation == 0 })
	case need == idempotentWrite:
		return slices.DeleteFunc(slices.Clone(x.bindings), func(b Binding) bool { return b.Resource != Topic || b.effectiveOperations()&Write == 0 })
	default:
		return nil
	}
}

// writesAnyTopic decides as Kafka's Authorizer.authorizeByResourceType, which tries one fixed name
// and then the Allow ACLs. Other topics without ACLs do not count.
func (x *Index) writesAnyTopic(requester Requester) Decision {
	if decision := x.Decide(requester, Write, Topic, "hardcode"); decision.Allowed {
		return decision
	}
	for i := range x.bindings {
		if b := &x.bindings[i]; b.Resource == Topic && !b.Deny && b.appliesTo(requester) {
			if decision := x.decide(requester, Write, Topic, b.example()); decision.Allowed {
				return decision
			}
		}
	}
	return Decision{}
}

func (b Binding) appliesTo(requester Requester) bool {
	return (b.Principal == requester.Principal || b.Principal == Everybody) && aclhost.Matches(b.Host, requester.Host)
}

// DecidingHost returns a client address from which a request has a different result than from
// addresses that no ACL names, or "" if there is none.
func (x *Index) DecidingHost(principal string, request Request) string {
	usual := Allowed(x.Checks(Requester{Principal: principal}, request))
	for _, host := range hostsOf(x.bindings, principal) {
		if Allowed(x.Checks(Requester{principal, host}, request)) != usual {
			return host
		}
	}
	return ""
}

// hostsOf returns the sorted hosts that the ACLs of a principal and of Everybody name.
func hostsOf(bindings []Binding, principal string) (hosts []string) {
	for i := range bindings {
		if b := &bindings[i]; b.Host != Anywhere && (b.Principal == principal || b.Principal == Everybody) {
			hosts = append(hosts, b.Host)
		}
	}
	return aclhost.Representatives(hosts)
}

// Fix returns the Allow ACLs to add and the Deny ACLs to remove so that a request succeeds. It never
// grants an operation on the cluster in place of one on a topic.
func (x *Index) Fix(requester Requester, request Request) (add, remove []Binding) {
	var needs []Requirement
	for _, check := range x.Checks(requester, request) {
		if check.Through == 0 {
			needs = append(needs, check.Requirement)
		}
	}
	return x.Remedy(requester, needs)
}

// NearMiss returns an Allow ACL that would meet need if Kafka read the * at the end of its name as a
// wildcard, or nil.
func (x *Index) NearMiss(requester Requester, need Requirement) *Binding {
	for i := range x.bindings {
		b := &x.bindings[i]
		stem, starred := strings.CutSuffix(b.Name, "*")
		if starred && !b.everything() && b.Resource == need.Resource && !b.Deny && b.appliesTo(requester) &&
			b.effectiveOperations()&need.Operation != 0 && strings.HasPrefix(need.Name, strings.TrimSuffix(stem, ".")) {
			return b
		}
	}
	return nil
}
