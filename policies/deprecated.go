package policies

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Class is an alias of [facts.Class].
//
// Deprecated: Use [facts.Class].
type Class = facts.Class

// Companion is an alias of [facts.Companion].
//
// Deprecated: Use [facts.Companion].
type Companion = facts.Companion

// Definition is an alias of [facts.Definition].
//
// Deprecated: Use [facts.Definition].
type Definition = facts.Definition

// Fact is an alias of [facts.Fact].
//
// Deprecated: Use [facts.Fact].
type Fact = facts.Fact

// Kind is an alias of [facts.Kind].
//
// Deprecated: Use [facts.Kind].
type Kind = facts.Kind

// Sheet is an alias of [facts.Sheet].
//
// Deprecated: Use [facts.Sheet].
type Sheet = facts.Sheet

// Subject is an alias of [facts.Subject].
//
// Deprecated: Use [facts.Subject].
type Subject = facts.Subject

// Port is an alias of [pods.Port].
//
// Deprecated: Use [pods.Port].
type Port = pods.Port

// Reach is an alias of [pods.SelectingService].
//
// Deprecated: Use [pods.SelectingService].
type Reach = pods.SelectingService

// ReachPort is an alias of [pods.ServicePort].
//
// Deprecated: Use [pods.ServicePort].
type ReachPort = pods.ServicePort

// Surface is an alias of [pods.Surface].
//
// Deprecated: Use [pods.Surface].
type Surface = pods.Surface

// These constants moved to package facts.
//
// Deprecated: Use package facts.
const (
	ACL              = facts.ACL
	Access           = facts.Access
	Boolean          = facts.KindBoolean
	Certificate      = facts.Certificate
	Credential       = facts.Credential
	Dial             = facts.Dial
	EnvoyPatch       = facts.EnvoyPatch
	Job              = facts.Job
	KoperatorTopic   = facts.KoperatorTopic
	KoperatorUser    = facts.KoperatorUser
	Number           = facts.KindNumber
	Operator         = facts.Operator
	Service          = facts.Service
	ServicePort      = facts.ServicePort
	StrimziListener  = facts.StrimziListener
	StrimziSuperUser = facts.StrimziSuperUser
	StrimziTopic     = facts.StrimziTopic
	StrimziUser      = facts.StrimziUser
	SupertubesACL    = facts.SupertubesACL
	Text             = facts.KindText
)

// ClientMode calls [pods.ClientMode].
//
// Deprecated: Use [pods.ClientMode].
func ClientMode(mode string) string {
	return pods.ClientMode(mode)
}

// Look calls [pods.Look].
//
// Deprecated: Use [pods.Look].
func Look(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) Surface {
	return pods.Look(ctx, w, state)
}
