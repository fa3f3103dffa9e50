package mutators

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// openListener is a listener on which a client can be User:ANONYMOUS.
type openListener struct {
	name string
	// external is true if the listener is exposed outside the cluster. stays is true if it does not
	// get mesh identity.
	external, stays bool
}

func (l openListener) rank() int {
	switch {
	case l.external:
		return 0
	case l.stays:
		return 1
	default:
		return 2
	}
}

// describeWidening reports that ANONYMOUS becomes a super user. The listeners that matter most come
// first, because admission warnings are truncated.
func describeWidening(open []openListener) string {
	const widens = "access widens: " + anonymous + " becomes a super user"
	if len(open) == 0 {
		return widens + " on any listener without authentication; none is visible"
	}
	slices.SortStableFunc(open, func(a, b openListener) int { return cmp.Compare(a.rank(), b.rank()) })
	names := make([]string, len(open))
	for i, listener := range open {
		note := "until it has mesh identity"
		if listener.stays {
			note = "stays open"
		}
		if listener.external {
			note = "external, " + note
		}
		names[i] = listener.name + " (" + note + ")"
	}
	return widens + " on " + strings.Join(names, ", ")
}

// announceWidening makes the change of super.users report that it widens access, if it does, and returns that report.
func announceWidening(ctx context.Context, review *Review, process *workload.Process, now phase, users []property, converted []int) string {
	if len(users) == 0 || now == phaseMoved || users[0].set != verdict.PrincipalAnonymous {
		return ""
	}
	message := widening(ctx, review, process, converted)
	users[0].message = cmp.Or(message, users[0].message)
	return message
}

// widening describes the effect of making ANONYMOUS a super user of a node whose listeners on
// these ports get mesh identity. It is empty without an authorizer, where everything is allowed anyway.
func widening(ctx context.Context, review *Review, process *workload.Process, converted []int) string {
	config := broker.Of(process)
	if authorizer := config.Authorizer(); !authorizer.Set || authorizer.IsEmpty() {
		return ""
	}
	ports := pods.Look(ctx, review.Workload, review.Surroundings).Ports
	var open []openListener
	for _, listener := range config.Listeners() {
		if listener.UsesSASL() || listener.Protocol == "SSL" && listener.Certificate == mesh.Yes {
			continue
		}
		open = append(open, openListener{
			name: listener.Name, stays: !listener.IsPlaintext() || !slices.Contains(converted, listener.Port),
			external: slices.ContainsFunc(ports, func(port pods.Port) bool { return port.Number == listener.Port && port.Outside != "" }),
		})
	}
	return describeWidening(open)
}
