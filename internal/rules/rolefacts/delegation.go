package rolefacts

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

const delegationSubject facts.Subject = "delegation"

// DelegationClass describes what a RoleBinding delegates to one namespace.
var DelegationClass = facts.Class{
	Subjects: []facts.Subject{delegationSubject},
	Meaning:  "the names that a RoleBinding delegates to one namespace, with the verb grant or one such as grant-read",
	Table: []facts.Row{
		facts.Text("subject", []string{string(delegationSubject)},
			"the subject name (constant)",
			func(*delegation) any { return string(delegationSubject) }, (*delegation).place),
		facts.Text("team", nil,
			"the namespace that may grant the names",
			func(d *delegation) any { return d.team }, (*delegation).place),
		facts.Text("team_exists", facts.Answers,
			"whether that namespace exists; unknown unless the input includes it or lists the cluster's service accounts, as sluice context export does",
			func(d *delegation) any { return string(d.exists) }, (*delegation).place),
		facts.Text("sharing", []string{notShared, sharedToRead, sharedToWrite},
			"whether a visible delegation to another namespace covers some of the same names; read-only if one of the two can change nothing",
			func(d *delegation) any { return d.sharing }, (*delegation).place),
		facts.Text("overlap", nil,
			"the first two delegations that overlap in this way; empty if there are none",
			func(d *delegation) any { return append(d.overlaps, "")[0] }, (*delegation).place),
	},
}

// The values of the fact sharing.
const (
	notShared     = "none"
	sharedToRead  = "read-only"
	sharedToWrite = "writable"
)

type delegation struct {
	facts.Home
	at            *document.Node
	team, sharing string
	exists        mesh.Answer
	overlaps      []string
}

func (d *delegation) Named() facts.Subject { return delegationSubject }
func (d *delegation) Called() string       { return "the delegation to " + d.team + " in " + d.Name.String() }
func (d *delegation) Within() facts.Home   { return d.Home }
func (d *delegation) place() facts.Place   { return facts.At(d.at) }

// Occurrences implements about.Lister.
func (d *delegation) Occurrences(fact string) []about.Item {
	if fact != "overlap" {
		return nil
	}
	return about.Values(fact, d.overlaps)
}

// delegationsOf returns an instance for each namespace to which a RoleBinding delegates names.
func delegationsOf(ctx context.Context, in facts.Home, bound *kafkaroles.Bound, state surroundings.Surroundings) (all []facts.Instance) {
	if len(bound.Delegated) == 0 {
		return nil
	}
	others := append(kafkaroles.OtherDelegations(ctx, state, in.Root, in.Name.Namespace), bound.Delegated...)
	teams := map[string]*delegation{}
	for _, own := range bound.Delegated {
		d := teams[own.Namespace]
		if d == nil {
			d = &delegation{Home: in, at: bound.Teams[own.Namespace], team: own.Namespace, sharing: notShared, exists: mesh.Yes}
			if _, known := state.Namespace(ctx, d.team); known != surroundings.Found {
				d.exists = facts.AccountExists(ctx, d.team, topology.DefaultAccount, state)
			}
			teams[d.team], all = d, append(all, d)
		}
		for _, other := range others {
			if other.Namespace != own.Namespace && kafkaroles.Overlap(own.Pattern, other.Pattern) {
				d.addOverlap(own, other)
			}
		}
	}
	return all
}

// addOverlap keeps the overlaps of the worst kind.
func (d *delegation) addOverlap(own, other kafkaroles.Delegation) {
	sharing := sharedToWrite
	if own.IsReadOnly() || other.IsReadOnly() {
		sharing = sharedToRead
	}
	if d.sharing != sharing && d.sharing != sharedToWrite {
		d.sharing, d.overlaps = sharing, nil
	}
	if d.sharing == sharing && len(d.overlaps) < maxRules {
		d.overlaps = append(d.overlaps, fmt.Sprintf("namespace %s may grant %s, and namespace %s may grant %s", own.Namespace, own, other.Namespace, other))
	}
}
