// Package aclusage decides whether permissions are in use, from the requests that the brokers counted.
// One request proves a use. Calling a permission unused takes complete counters.
package aclusage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
)

// State says whether a permission was used.
type State string

// The states of a permission.
const (
	InUse   State = "in-use"
	Unused  State = "unused"
	Unknown State = "unknown"
)

// Words returns the state as it is written in a sentence.
func (s State) Words() string { return strings.ReplaceAll(string(s), "-", " ") }

// Answer is a state with its evidence.
type Answer struct {
	State  State  `json:"state"`
	Reason string `json:"reason,omitempty"`
}

func (a Answer) String() string {
	if a.Reason == "" {
		return a.State.Words()
	}
	return a.State.Words() + ": " + a.Reason
}

// Traffic holds the requests to one Kafka cluster during a period.
type Traffic struct {
	// Selector is the PromQL selector of the cluster's series.
	Selector string
	From, To time.Time
	// Gap explains why requests may be missing. It is empty if the counters are complete.
	Gap string
	// ControllerUncounted is true if the active controller did not always count requests.
	ControllerUncounted bool
	ZooKeeper           bool
	// AssumeIdle makes the uncounted permissions of a principal without any request unused.
	AssumeIdle bool

	requests []Request
	// byPrincipal has lowercase keys, because some servers do not keep the case of labels.
	byPrincipal, byAccount map[string][]Request
}

// Add records a request.
func (t *Traffic) Add(r Request) {
	if t.byPrincipal == nil {
		t.byPrincipal, t.byAccount = map[string][]Request{}, map[string][]Request{}
	}
	folded := strings.ToLower(r.Principal)
	t.requests, t.byPrincipal[folded] = append(t.requests, r), append(t.byPrincipal[folded], r)
	if r.Account != "" {
		t.byAccount[r.Account] = append(t.byAccount[r.Account], r)
	}
}

// Requests returns all requests. A nil Traffic has none.
func (t *Traffic) Requests() []Request {
	if t == nil {
		return nil
	}
	return t.requests
}

// Period describes the time from one instant to another.
func Period(from, to time.Time) string {
	return fmt.Sprintf("from %s to %s UTC", from.UTC().Format(time.DateTime), to.UTC().Format(time.DateTime))
}

// Question asks whether a principal, or access.Everybody, used one operation on some resources.
type Question struct {
	access.Requester
	Operation access.Operations
	On        access.Pattern
	Except    []access.Pattern
	// ACLs are those that give the permission. A request that Kept allows does not count; it may be nil.
	ACLs, Kept *access.Index
	// SomeHosts is true if the permission depends on the client's address.
	SomeHosts bool
}

// ofController holds the operations on topics that brokers forward to the KRaft controller.
const ofController = access.Create | access.Delete | access.Alter | access.AlterConfigs

// Ask answers a question.
func (t *Traffic) Ask(q *Question) Answer {
	if slices.Contains(restapi.Resources, q.On.Resource) {
		return Answer{Unknown, "the brokers do not see these requests"}
	}
	doubt, idle := "", true
	for _, r := range t.candidates(q.Principal) {
		if r.Denied || q.isOtherName(r) && q.hasOwnACL(r) {
			continue // an account of the same name with its own ACLs is another client
		}
		if idle = false; !q.concerns(r) {
			if q.concernsInOtherCase(r) && t.weigh(q, r).State != Unused {
				doubt = cmp.Or(doubt, r.API+" on "+r.Topic+otherCase)
			}
			continue
		}
		switch found := t.weigh(q, r); found.State {
		case InUse:
			return found
		default:
			doubt = cmp.Or(doubt, found.Reason)
		}
	}
	switch uncounted := q.uncounted(); {
	case !strings.HasPrefix(q.Principal, "User:"):
		return Answer{Unknown, "the metrics name only users"}
	case t.Gap != "":
		return Answer{Unknown, "the metrics are incomplete"}
	case doubt != "":
		return Answer{Unknown, doubt}
	case t.ControllerUncounted && q.Operation&ofController != 0:
		return Answer{Unknown, "the KRaft controller authorizes it; enable client metrics there too"}
	case uncounted == "":
		return Answer{State: Unused}
	case !idle:
		return Answer{Unknown, uncounted}
	case t.AssumeIdle:
		return Answer{Unused, "assumed, because the principal used no topic"}
	default:
		return Answer{Unknown, uncounted + ", but the principal used no topic"}
	}
}

// candidates returns the requests that may be those of a principal.
func (t *Traffic) candidates(principal string) []Request {
	if principal == access.Everybody {
		return t.requests
	}
	all := slices.Concat(t.byPrincipal[strings.ToLower(principal)], t.byPrincipal[""])
	if namespace, name, ok := Account(principal); ok {
		for _, r := range t.byAccount[namespace+"/"+name] {
			if !strings.EqualFold(r.Principal, principal) {
				all = append(all, r)
			}
		}
	}
	return all
}

// Account returns the service account in a principal that is a SPIFFE ID or the subject of a token.
func Account(principal string) (namespace, name string, ok bool) {
	if namespace, name, ok = satoken.Account(principal); ok {
		return namespace, name, true
	}
	id, isID := strings.CutPrefix(principal, "User:spiffe://")
	_, path, _ := strings.Cut(id, "/ns/")
	namespace, name, ok = strings.Cut(path, "/sa/")
	return namespace, name, ok && isID
}

// isOtherName reports whether a candidate may be from the same client under another principal, as
// when the manifests do not show the trust domain.
func (q *Question) isOtherName(r Request) bool {
	return q.Principal != access.Everybody && r.Principal != "" && r.Principal != q.Principal
}

func (q *Question) hasOwnACL(r Request) bool {
	by := q.ACLs.Decide(access.Requester{Principal: r.Principal, Host: q.Host}, q.Operation, access.Topic, r.Topic).By
	return by != nil && by.Principal == r.Principal
}

// concerns reports whether a request may be for one of the resources.
func (q *Question) concerns(r Request) bool {
	if r.API == Overflow {
		return q.On.Resource == access.Topic
	}
	topic := access.Pattern{Resource: access.Topic, Name: r.Topic}
	return (q.On.Covers(topic) || q.On.MeansPartition() && topic.Covers(q.On)) &&
		!slices.ContainsFunc(q.Except, func(p access.Pattern) bool { return p.Covers(topic) }) &&
		(q.Kept == nil || !q.Kept.Decide(access.Requester{Principal: r.Principal, Host: q.Host}, q.Operation, access.Topic, r.Topic).Allowed)
}

const otherCase = ", which differs only in case; check that Prometheus keeps the case of labels"

// concernsInOtherCase reports whether a request is for one of the resources only if case is ignored.
func (q *Question) concernsInOtherCase(r Request) bool {
	topic, on := access.Pattern{Resource: access.Topic, Name: r.Topic}, q.On
	if on.Covers(topic) || topic.Covers(on) {
		return false
	}
	topic.Name, on.Name = strings.ToLower(topic.Name), strings.ToLower(on.Name)
	return on.Covers(topic) || on.MeansPartition() && topic.Covers(on)
}

// weigh returns what one request for the resources proves.
func (t *Traffic) weigh(q *Question, r Request) Answer {
	seen := r.API
	if r.Topic != q.On.Name || q.On.Prefixed {
		seen += " on " + r.Topic
	}
	if r.Principal != q.Principal {
		seen += fmt.Sprintf(" by %q", r.Principal)
	}
	switch needs := r.Needs(); {
	case r.API == Overflow:
		return Answer{Unknown, `requests were counted as "other"; raise sluice.clients.series`}
	// With KRaft, the controller counts an automatic creation as CreateTopics.
	case needs == 0, t.ZooKeeper && r.API == "Metadata" && q.Operation == access.Create:
		return Answer{Unknown, seen + " may need it"}
	case needs&q.Operation == 0:
		return Answer{State: Unused}
	case q.isOtherName(r) && strings.EqualFold(r.Principal, q.Principal):
		return Answer{Unknown, seen + otherCase}
	case q.isOtherName(r):
		return Answer{Unknown, seen + ", which may be the same account; check the trust domain"}
	case r.Undated:
		return Answer{Unknown, seen + ", possibly before this period"}
	case q.SomeHosts:
		return Answer{Unknown, seen + ", but the metrics have no client address"}
	case q.On.MeansPartition(), slices.ContainsFunc(q.Except, access.Pattern{Resource: access.Topic, Name: r.Topic}.Covers):
		return Answer{Unknown, seen + ", but the metrics have no partition"}
	default:
		return Answer{InUse, seen}
	}
}

// uncounted explains why a use would leave no trace, or returns "".
func (q *Question) uncounted() string {
	switch {
	case q.On.Resource != access.Topic:
		return "only topics are counted"
	case q.Operation&(access.Create|access.Delete) != 0 && q.ACLs.Decide(q.Requester, q.Operation, access.Cluster, access.ClusterName).Allowed:
		return "not counted if it is allowed on the cluster"
	default:
		return ""
	}
}

// Part is the answer for some operations.
type Part struct {
	Operations access.Operations
	Answer
}

// askEach asks about each operation, and groups equal answers. Describe joins an operation that is in
// use, since it comes with most of them.
func (t *Traffic) askEach(q *Question, operations access.Operations) (parts []Part) {
	for q.Operation = range operations.Each() {
		answer := t.Ask(q)
		if at := slices.IndexFunc(parts, func(p Part) bool {
			return p.Answer == answer || p.State == InUse && answer.State == InUse && q.Operation == access.Describe
		}); at >= 0 {
			parts[at].Operations |= q.Operation
		} else {
			parts = append(parts, Part{q.Operation, answer})
		}
	}
	return parts
}
