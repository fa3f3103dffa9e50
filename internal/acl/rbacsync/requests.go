package rbacsync

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// This file shows each request to its owner, within limits, and tells the requester of a decline.

// Limits on what one namespace can make the controller write to an owner's. Further requests follow once
// the owner has answered these.
const (
	maxRequestedACLs  = 100
	maxRequestedBytes = 32 << 10
	// maxBindingName is that of most Kubernetes names. The API server does not limit a RoleBinding's.
	maxBindingName = 253
	// After requestEventBurst Events, there is one every requestEventGap.
	requestEventBurst = 5
	requestEventGap   = 10 * time.Minute
)

const reasonDeclined = "Declined"

// request is one that its owner has not answered. It is not shown if it exceeds the limits.
type request struct {
	teamstatus.Request
	owner string
	shown bool
}

// parties are the namespaces of a request.
type parties struct{ requester, owner string }

// openRequests returns the requests that wait for an answer, and adds a problem to the outcomes of those
// that are declined.
func openRequests(s *state, cluster string) (all []request) {
	acls, bytes := map[parties]int{}, map[parties]int{}
	for _, outcome := range s.Outcomes {
		byOwner := map[string][]kafkaroles.Request{}
		for _, one := range outcome.Requests {
			if !one.Approved {
				byOwner[one.Owner] = append(byOwner[one.Owner], one)
			}
		}
		for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
			one, count := firstPart(outcome.Object, byOwner[owner])
			if s.objects.Declined[owner][one.ID(cluster)] {
				decline(outcome, owner)
				continue
			}
			pair, size := parties{one.Namespace, owner}, teamstatus.Size(&one)
			shown := acls[pair]+count <= maxRequestedACLs && bytes[pair]+size <= maxRequestedBytes
			if all = append(all, request{one, owner, shown}); shown {
				acls[pair], bytes[pair] = acls[pair]+count, bytes[pair]+size
			}
		}
	}
	return all
}

// firstPart returns as much of a binding's request as the limits allow. It does not depend on other
// bindings, so that they cannot change the ID of a declined request.
func firstPart(binding *kafkaroles.Object, wanted []kafkaroles.Request) (one teamstatus.Request, count int) {
	name := strings.ToValidUTF8(binding.Name[:min(len(binding.Name), maxBindingName)], "")
	one = teamstatus.Request{Namespace: binding.Namespace, Binding: name, Accounts: map[string][]teamstatus.ACL{}}
	size := teamstatus.Size(&one)
	for _, part := range wanted[:min(len(wanted), maxRequestedACLs)] {
		acl := teamstatus.ACL(part.ACL)
		if size += teamstatus.Size(map[string][]teamstatus.ACL{part.Account: {acl}}); size > maxRequestedBytes {
			break
		}
		one.Accounts[part.Account], count = append(one.Accounts[part.Account], acl), count+1
	}
	return one, count
}

// decline replaces the problem of a request to an owner with one that waiting does not end.
func decline(outcome *kafkaroles.Outcome, owner string) {
	outcome.Problems = append(slices.DeleteFunc(outcome.Problems, func(p *kafkaroles.Problem) bool {
		open, is := errors.AsType[*kafkaroles.RequestError](p.Err)
		return is && open.Owner == owner
	}), &kafkaroles.Problem{
		Reason: reasonDeclined, In: outcome.Object,
		Err: fmt.Errorf("namespace %s has declined this request for its names; ask its administrators, or remove those names from the Role", owner),
	})
}

// announcements records the Events for the requests between two namespaces.
type announcements struct {
	limit *rate.Limiter
	// last holds the time of the last Event for each open request.
	last map[string]time.Time
}

// announce records an Event in the owner's namespace for each open request, and repeats it before it expires.
func (r *reconciler) announce(requests []request) {
	next := map[parties]announcements{}
	for pair, old := range r.announced {
		if old.limit.Tokens() < requestEventBurst { // or withdrawing all requests would reset the limit
			next[pair] = announcements{old.limit, map[string]time.Time{}}
		}
	}
	for _, one := range requests {
		if !one.shown {
			continue
		}
		pair, id := parties{one.Namespace, one.owner}, one.ID(r.cluster.Name)
		if next[pair].limit == nil {
			next[pair] = announcements{rate.NewLimiter(rate.Every(requestEventGap), requestEventBurst), map[string]time.Time{}}
		}
		own := next[pair]
		if own.last[id] = cmp.Or(own.last[id], r.announced[pair].last[id]); time.Since(own.last[id]) < repeatWarnings || !own.limit.Allow() {
			continue
		}
		own.last[id] = time.Now()
		from := one.Namespace + "/" + one.Binding
		// The note may be cut short, so it has no command that approves unseen.
		r.events.recordOn(corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: one.owner, Name: teamstatus.ConfigMap, FieldPath: from}, r.cluster.Name,
			[]notice{{reasonRequested, fmt.Sprintf("run sluice acl status -n %s to review the request of RoleBinding %s: %s", one.owner, from, strings.Join(one.Describe(), "; "))}})
	}
	r.announced = next
}
