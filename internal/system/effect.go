package system

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

// Effect is what a change does, as the rules see it.
type Effect struct {
	// Added holds the findings that only After has, and Fixed those that an object no longer has.
	Added, Fixed []Finding
	// Connections has those with another answer, once for equal clients.
	Connections []graph.Change
}

// Effect returns the findings and connections that differ. After an error, it may lack some.
func (c Comparison) Effect(ctx context.Context) (*Effect, error) {
	before, err := c.Before.Network(ctx)
	if err != nil {
		return &Effect{}, err
	}
	after, err := c.After.Network(ctx)
	if err != nil {
		return &Effect{}, err
	}
	was, _ := c.Before.objectFindings(ctx)
	is, err := c.After.objectFindings(ctx)
	impact := graph.ImpactOf(ctx, before, after, c.After.Pipeline.HasWaivers)
	added := review{without(is, was), err}
	// No connection rule reports a failure that a rule for pods or Services should. If none has, the outage must
	// not go unmentioned.
	if !slices.ContainsFunc(added.findings, func(f Finding) bool { return f.Severity == verdict.Error }) {
		impact.Blocked = append(impact.Blocked, impact.Unreported...)
	}
	for _, blocked := range impact.Blocked {
		added.add(c.After.evaluate(ctx, blocked))
	}
	fixed := slices.DeleteFunc(without(was, is), func(f Finding) bool { return c.deletes(f.Home) })
	return &Effect{added.findings, fixed, impact.Changes}, cmp.Or(added.err, ctx.Err())
}

// deletes reports whether the change removes an object, or the owner of some pods.
func (c Comparison) deletes(name verdict.Object) bool {
	isNamed := func(object pipeline.Request) bool { return nameOf(&object) == name }
	return slices.Contains(c.After.deleted, name) || slices.ContainsFunc(c.Before.Objects, isNamed) && !slices.ContainsFunc(c.After.Objects, isNamed)
}

// without returns the distinct findings that others lacks. The fingerprint covers the rule, the object and the
// field, but no position.
func without(all, others []Finding) (rest []Finding) {
	known := make(map[[2]string]bool, len(others))
	for i := range others {
		known[[2]string{others[i].Fingerprint, others[i].Message}] = true
	}
	for i := range all {
		if key := [2]string{all[i].Fingerprint, all[i].Message}; !known[key] {
			rest, known[key] = append(rest, all[i]), true
		}
	}
	return rest
}

// Loss is what the clients with one principal may no longer do on one Kafka cluster.
type Loss struct {
	Cluster, Principal string
	Lost               []access.Permission
	Clients            []verdict.Object
}

// Losses returns the permissions that clients lose. The error says why there may be more.
func (c Comparison) Losses(ctx context.Context) (all []Loss, unknown error) {
	for _, one := range c.Permissions(ctx) {
		// Without an authorizer nothing is lost, and neither if the declared ACLs are the same.
		if !errors.Is(one.Unknown, pods.ErrNoAuthorizer) && !errors.Is(one.Unknown, inventory.ErrSameAsRead) {
			unknown = errors.Join(unknown, one.Unknown)
		}
		lost := lostBy(one.Changes)
		network, err := c.Before.Network(ctx) // a deleted KafkaUser no longer shows its clients' principal
		if lost == nil || err != nil {
			continue
		}
		var brokers []*document.Node
		for _, cluster := range c.Before.Inventory(ctx).Select(one.Cluster) {
			for _, broker := range cluster.Brokers {
				brokers = append(brokers, broker.Root)
			}
		}
		clients := network.ClientsByPrincipal(ctx, brokers)
		for _, principal := range slices.Sorted(maps.Keys(clients)) {
			own, listed := lost[principal]
			if !listed {
				own = lost[access.Everybody]
			}
			if len(own) > 0 {
				all = append(all, Loss{one.Cluster, principal, own, clients[principal]})
			}
		}
	}
	return all, unknown
}

// lostBy has an entry for each principal whose permissions change. It is nil if none loses any.
func lostBy(changes []aclusage.Change) map[string][]access.Permission {
	lost, some := map[string][]access.Permission{}, false
	var inheriting []string
	for i := range changes {
		change := &changes[i]
		own := slices.DeleteFunc(slices.Clone(change.Rights), func(p access.Permission) bool { return p.Lost == 0 || len(change.From.Only) > 0 })
		for _, principal := range change.Principals {
			lost[principal], some = append(lost[principal], own...), some || len(own) > 0
		}
		if change.Inherits {
			inheriting = append(inheriting, change.Principals...)
		}
	}
	for _, principal := range inheriting {
		if principal != access.Everybody {
			lost[principal] = append(lost[principal], lost[access.Everybody]...)
		}
	}
	if !some {
		return nil
	}
	return lost
}

// OnlyRevokes reports whether some permissions are certainly lost, and none are gained.
func (c Comparison) OnlyRevokes(ctx context.Context) (revokes bool) {
	for _, one := range c.Permissions(ctx) {
		for i := range one.Changes {
			for _, permission := range one.Changes[i].Rights {
				if permission.Gained != 0 {
					return false
				}
				revokes = revokes || permission.Lost != 0
			}
		}
	}
	return revokes
}
