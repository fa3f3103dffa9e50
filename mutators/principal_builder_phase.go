package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// PhaseAnnotation is the annotation of a pod, or of its namespace, that says how far a
// running cluster has moved to the mesh's identity, or back. It stands outside of the pods,
// because none of them can know whether the others have been restarted.
const PhaseAnnotation = annotationPrefix + "identity-phase"

// A phase says what a node makes of its listeners, and whether User:ANONYMOUS is a super
// user of it: to a node in plaintext everybody is ANONYMOUS, the other nodes too. Nodes of
// neighbouring phases get on with each other, so a cluster passes through them one
// restart after the other, in either direction.
type phase string

const (
	// phaseNone takes the identity, and super.users as they are written.
	phaseNone phase = ""
	// phasePlaintext leaves the listeners in plaintext.
	phasePlaintext phase = "plaintext"
	// phaseMoving takes the identity, while some nodes are still in plaintext: they
	// forward requests to the controller in the name of ANONYMOUS.
	phaseMoving phase = "moving"
	// phaseMoved takes the identity, and so do all others.
	phaseMoved phase = "moved"
)

const anonymous = "User:ANONYMOUS"

// phaseOf reads the annotation. What is no phase counts as none, and is reported.
func phaseOf(ctx context.Context, review *Review) phase {
	chosen, set := review.annotated(ctx, PhaseAnnotation)
	if !set {
		return phaseNone
	}
	now := phase(chosen.mode)
	if !slices.Contains([]phase{phasePlaintext, phaseMoving, phaseMoved}, now) {
		review.skip(verdict.PrincipalNoPhase, chosen.near, fmt.Sprintf(
			"left User:ANONYMOUS in super.users as it is: %s, which is no phase; use %q, %q or %q", chosen.origin(review), phasePlaintext, phaseMoving, phaseMoved))
		return phaseNone
	}
	return now
}

// withPlaintext is the phase of a node that has moved, and keeps a listener in plaintext:
// whoever comes there is ANONYMOUS, and does what it may do.
func (now phase) withPlaintext(review *Review, process *workload.Process) phase {
	setting, _ := process.Property("super.users")
	if now != phaseMoved || !slices.Contains(principals(setting.Value), anonymous) {
		return now
	}
	review.skipAt(verdict.PrincipalAnonymousStays, near(setting, process), fmt.Sprintf(
		"left User:ANONYMOUS in super.users of container %s: it still has a listener in plaintext, to which everybody is ANONYMOUS", process.Name()))
	return phaseNone
}

// stayInPlaintext makes a node get on with others that are in plaintext, too, or about to be.
func stayInPlaintext(ctx context.Context, review *Review, process *workload.Process) {
	review.skip(verdict.PrincipalPlaintext, process.Container, fmt.Sprintf(
		"left the listeners of container %s as they are: the annotation %s is %q", process.Name(), PhaseAnnotation, phasePlaintext))
	admitAnonymous(ctx, review, process, review.Settings.Identity.Ports)
}

// admitAnonymous makes ANONYMOUS a super user of a node in plaintext, to which the other nodes
// are nobody else. converted are the ports that get mesh identity in a later phase.
func admitAnonymous(ctx context.Context, review *Review, process *workload.Process, converted []int) {
	users, found := superUsers(process, phasePlaintext)
	if found != nil {
		review.skipAt(found.why, found.near, found.message)
		return
	}
	message, before := announceWidening(ctx, review, process, phasePlaintext, users, converted), len(review.Changes)
	for _, p := range users {
		p.apply(review)
	}
	if len(review.Changes) > before {
		review.widening = message
	}
}

// inPlaintext reports whether a node has a listener in plaintext.
func inPlaintext(process *workload.Process) bool {
	setting, _ := process.Property("listeners")
	listeners := workload.ReadListeners(setting.Value)
	protocols, _ := process.Protocols(listeners)
	return slices.ContainsFunc(listeners, func(listener workload.Listener) bool { return protocols.Of(listener.Name) == "PLAINTEXT" })
}

// superUsers is the property of that name, if it has to change: with those of the node's
// own that have to be there, and with ANONYMOUS or without it, as the phase wants it.
func superUsers(process *workload.Process, now phase, own ...string) ([]property, *hindrance) {
	const name = "super.users"
	setting, set := process.Property(name)
	if set && !setting.Known {
		_, found := visible(process, name)
		return nil, found
	}
	written := principals(setting.Value)
	users, was := slices.Clone(written), slices.Contains(written, anonymous)
	reason, message := verdict.PrincipalListener, fmt.Sprintf("container %s now takes the mesh's identity", process.Name())
	switch {
	case now == phaseMoved && was:
		users = slices.DeleteFunc(users, func(user string) bool { return user == anonymous })
		reason, message = verdict.PrincipalAnonymous, "User:ANONYMOUS is no longer a super user of container "+process.Name()
	case (now == phaseMoving || now == phasePlaintext) && !was:
		users = append(users, anonymous)
		reason, message = verdict.PrincipalAnonymous, "User:ANONYMOUS is a super user of container "+process.Name()+" while nodes are in plaintext"
	}
	for _, user := range own {
		if !slices.Contains(users, user) {
			users = append(users, user)
		}
	}
	if slices.Equal(users, written) {
		return nil, nil
	}
	var plan listenerPlan
	plan.want(process, name, strings.Join(users, ";"), reason, message)
	return plan.properties, nil
}

// principals are those that super.users names.
func principals(value string) []string {
	var all []string
	for user := range strings.SplitSeq(value, ";") {
		if user = strings.TrimSpace(user); user != "" {
			all = append(all, user)
		}
	}
	return all
}
