package objects

import (
	"cmp"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/mesh"
)

// The kinds of IdentityProblem.
const (
	IdentitySkipped         = "skipped"
	IdentityLost            = "lost"
	IdentityTrustDomain     = "trust-domain"
	IdentitySuperUser       = "super-user"
	IdentityPluginPinned    = "plugin-pinned"
	IdentityWidened         = "widened"
	IdentityWaypoint        = "waypoint"
	IdentityAmbientRejected = "ambient-rejected"
)

// The impacts of an IdentityProblem.
const (
	ImpactOutage    = "outage"
	ImpactPossible  = "possible"
	ImpactUnchecked = "unchecked"
)

var identityProblemTable = []facts.Row{
	facts.Text("subject", []string{string(facts.MeshIdentity)},
		"the subject name (constant)",
		func(*IdentityProblem) any { return string(facts.MeshIdentity) }, (*IdentityProblem).place),
	facts.Text("problem", []string{"", IdentitySkipped, IdentityLost, IdentityTrustDomain, IdentitySuperUser, IdentityPluginPinned, IdentityWidened, IdentityWaypoint, IdentityAmbientRejected},
		"skipped: identity was requested and not applied; lost: admission denies the pod; trust-domain: a setting contradicts the mesh; super-user: one node is not a super user of another; plugin-pinned: the plugin may be too old for the Kafka version; widened: the phase makes ANONYMOUS a super user; waypoint: a waypoint replaces the identity of ambient clients; ambient-rejected: their identity does not reach the broker",
		func(p *IdentityProblem) any { return p.Kind }, (*IdentityProblem).place),
	facts.Text("impact", []string{ImpactOutage, ImpactPossible, ImpactUnchecked},
		"outage: the whole node is affected; possible: only some listeners are, the loss is overridden, or an input could not be read; unchecked: no identity settings were given, or Istio config could not be read",
		func(p *IdentityProblem) any { return p.Impact }, (*IdentityProblem).place),
	facts.MeshMode("the node", func(p *IdentityProblem) mesh.Mode { return cmp.Or(p.Mode, mesh.UnknownMode) }, (*IdentityProblem).place),
	facts.Text("detail", nil,
		"the problem and its cause, in one sentence",
		func(p *IdentityProblem) any { return p.Detail }, (*IdentityProblem).place),
	facts.Text("remedy", nil,
		"how to fix this particular cause; may be empty",
		func(p *IdentityProblem) any { return p.Remedy }, (*IdentityProblem).place),
}

// IdentityProblem is a reason why mesh identity does not work on a Kafka node. The pipeline
// supplies it, because it depends on the settings, the mutators and other pods.
type IdentityProblem struct {
	facts.Home
	Kind, Impact   string
	Detail, Remedy string
	At             facts.Place
	// Cause identifies the problem in a baseline, by codes and names that survive a change of wording.
	// Detail stands in if it is empty.
	Cause string
	// Mode is the node's data plane mode. Empty means unknown.
	Mode mesh.Mode
}

// Named implements facts.Instance.
func (*IdentityProblem) Named() facts.Subject { return facts.MeshIdentity }

// Called implements facts.Instance.
func (p *IdentityProblem) Called() string { return "the mesh identity of " + p.Name.String() }

// Within returns the pod, workload or operator resource.
func (p *IdentityProblem) Within() facts.Home { return p.Home }

func (p *IdentityProblem) place() facts.Place { return p.At }

// Occurrences implements about.Lister.
func (p *IdentityProblem) Occurrences(fact string) []about.Item {
	if fact != "detail" {
		return nil
	}
	return []about.Item{{fact: cmp.Or(p.Cause, p.Detail)}}
}
