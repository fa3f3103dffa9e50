package mutators

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// resourceIdentity is PrincipalBuilder for an operator's resource: it lets listeners take the
// identity. The pods get the rest when they are created. Nodes reach each other over listeners of the
// operator's own, so that nobody but clients is concerned.
type resourceIdentity struct {
	part *resourcePart
	// settled is true once a part has decided: all brokers of a resource have the same listeners.
	settled *bool
}

// dialect is how the resource of an operator says what the identity needs.
type dialect interface {
	// listeners are those for clients.
	listeners() []describedListener
	// take lets one take the identity, and giveBack puts it into plaintext again.
	take(describedListener)
	giveBack(describedListener)
	// consequence is appended to the report of either change.
	consequence() string
	// closed says, in a report, that there is no listener for the mesh, and what one looks like.
	closed() string
	// complete writes what brokers and the operator need beside the listeners.
	complete(review *Review)
	// prepare writes what has to be in effect before a listener is converted.
	prepare(review *Review)
	// superUsers changes them as the phase requires.
	superUsers(review *Review)
	// setting returns a property of all brokers, and where it is written, or would be.
	setting(name string) (value string, near *document.Node, path string)
	set(name, value string)
}

// describedListener is a listener of a resource.
type describedListener struct {
	node *document.Node
	name string
	port int
	// takes says that it has the identity; plain that it is in plaintext, and asks nobody who he is.
	takes, plain bool
	// fixed is why it stays as it is, and hindered why it cannot take the identity.
	fixed, hindered *hindrance
	// premature is why it cannot be converted yet, if nothing else prevents that.
	premature *hindrance
}

func (resourceIdentity) Name() string { return PrincipalBuilder{}.Name() }

// OptIn is that of PrincipalBuilder.
func (resourceIdentity) OptIn() {}

func (i resourceIdentity) Mutate(ctx context.Context, review *Review) {
	p := i.part
	if p.Role != catalogue.Broker || *i.settled {
		return
	}
	*i.settled = true
	if surroundings.KindOf(p.root) == surroundings.StrimziNodePool {
		p.annotatePool(ctx, review)
		return
	}
	now := phaseOf(ctx, review)
	words := p.dialect(ctx, review, now)
	if words == nil {
		review.skip(verdict.PrincipalNoRoute, p.Node, "the brokers cannot take the mesh's identity: "+p.Owner().Identity)
		return
	}
	if found := trustDomainConflict(ctx, review); found != nil && now != phasePlaintext {
		review.skip(found.why, p.Node, found.message)
		return
	}
	taken, changed := 0, len(review.Changes)
	if now == phasePlaintext {
		i.giveBack(review, words)
		words.prepare(review)
	} else if taken = i.take(ctx, review, words); taken > 0 {
		words.complete(review)
	}
	words.superUsers(review)
	if taken > 0 && len(review.Changes) == changed && !slices.ContainsFunc(review.Skips, isVersionSkip) {
		review.skip(verdict.PrincipalAlready, p.Node, "the listeners of the resource already take the mesh's identity")
	}
}

// dialect returns nil for a resource that cannot express mesh identity.
func (p *resourcePart) dialect(ctx context.Context, review *Review, now phase) dialect {
	switch surroundings.KindOf(p.root) {
	case surroundings.StrimziKafka:
		return newStrimziIdentity(ctx, review, p, now)
	case operators.KoperatorCluster:
		return koperatorIdentity{p, now, review.trustDomain(ctx)}
	default:
		return nil
	}
}

// take lets listeners in plaintext take the identity that get it, and counts those that do then.
func (i resourceIdentity) take(ctx context.Context, review *Review, words dialect) (taken int) {
	missing := i.pods(ctx, review)
	plain := 0
	for _, listener := range words.listeners() {
		if listener.takes {
			taken++
			continue
		}
		if !listener.plain {
			continue
		}
		plain++
		found := cmp.Or(listener.fixed, listener.hindered)
		for _, lacks := range missing {
			if found == nil {
				found = lacks(listener)
			}
		}
		if found = cmp.Or(found, listener.premature); found != nil {
			if found.near.Node == nil {
				found.near = script.At(listener.node)
			}
			review.skipAt(found.why, found.near, fmt.Sprintf("left the listener %s on port %d in plaintext: %s", listener.name, listener.port, found.message))
			continue
		}
		taken++
		review.change(verdict.PrincipalListener, listener.node, listener.node.Path(i.part.root),
			fmt.Sprintf("the listener %s on port %d now takes the mesh's identity%s", listener.name, listener.port, words.consequence()), func(*document.Editor) { words.take(listener) })
	}
	if taken+plain == 0 {
		review.skip(verdict.PrincipalNoFilter, i.part.Node, "no listener of the resource is for the mesh: "+words.closed())
	}
	return taken
}

// pods returns, for each kind of pod that the operator makes, what says why a listener gets no identity there.
func (i resourceIdentity) pods(ctx context.Context, review *Review) (missing []func(describedListener) *hindrance) {
	for _, made := range operators.BrokersIn(ctx, i.part.root, review.Namespace, review.Surroundings) {
		pod := made.Pod.Root
		w := &workload.Workload{Object: review.Workload.Object, Root: pod, Pod: pod, Sidecar: mesh.FindSidecar(pod)}
		pods := NewReview(w, nil, review.Settings, review.Surroundings, review.Namespace)
		found := i.obstacle(ctx, review, pods)
		header := &header{review: pods, around: review.Surroundings, nodes: []string{}, services: made.Services, allServices: true}
		missing = append(missing, func(listener describedListener) *hindrance {
			if found != nil {
				return found
			}
			return header.missing(ctx, listener.name, listener.port)
		})
	}
	return missing
}

// obstacle looks for what is in the way of all listeners. No proxy is there to tell its version, and none will
// have a say: with one that is too old, a listener refuses everybody.
func (i resourceIdentity) obstacle(ctx context.Context, review, pods *Review) *hindrance {
	if membership := pods.Workload.InMesh(ctx, review.Surroundings); membership.Answer == mesh.No {
		outside := OutsideMesh(membership)
		return &hindrance{outside.Reason, outside.Near, outside.Message}
	}
	process := &workload.Process{Container: mapping("name", "kafka"), Owner: i.part.Owner()}
	if found := obstacle(ctx, pods, process); found != nil {
		return found
	}
	if _, said := review.foreseenIstio(); said || review.Settings.Identity.AssumeProxy {
		return outdated(review)
	}
	return &hindrance{verdict.PrincipalProxyVersion, script.Place{}, fmt.Sprintf(
		"the version of the mesh's proxies is not known, and with those before Istio 1.%d the brokers would refuse everybody; name it by --istio-version", identity.LeastIstio)}
}

// giveBack puts listeners into plaintext again.
func (i resourceIdentity) giveBack(review *Review, words dialect) {
	said := len(review.Changes) + len(review.Skips)
	for _, listener := range words.listeners() {
		switch {
		case !listener.takes:
		case listener.fixed != nil:
			review.skipAt(listener.fixed.why, listener.fixed.near, fmt.Sprintf("left the listener %s with the mesh's identity: %s", listener.name, listener.fixed.message))
		default:
			review.change(verdict.PrincipalBack, listener.node, listener.node.Path(i.part.root), fmt.Sprintf("the listener %s is in plaintext again%s", listener.name, words.consequence()),
				func(*document.Editor) { words.giveBack(listener) })
		}
	}
	if len(review.Changes)+len(review.Skips) == said {
		review.skip(verdict.PrincipalPlaintext, i.part.Node, fmt.Sprintf("left the listeners of the resource as they are: the annotation %s is %q", PhaseAnnotation, phasePlaintext))
	}
}

// trust names the trust domain whose clients are let in.
func trust(review *Review, words dialect, domain string) {
	written, near, path := words.setting(identity.TrustDomainsProperty)
	domains := trusted(written, domain)
	if written == domains {
		return
	}
	review.change(verdict.PrincipalListener, near, path, "the brokers now let in clients of the trust domain "+domain,
		func(*document.Editor) { words.set(identity.TrustDomainsProperty, domains) })
}
