package policies

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// These types moved to package facts.
//
// Deprecated: Use package facts.
type (
	Class      = facts.Class
	Companion  = facts.Companion
	Definition = facts.Definition
	Fact       = facts.Fact
	Kind       = facts.Kind
	Sheet      = facts.Sheet
	Subject    = facts.Subject
)

// These types moved to package pods.
//
// Deprecated: Use package pods.
type (
	Port      = pods.Port
	Reach     = pods.SelectingService
	ReachPort = pods.ServicePort
	Surface   = pods.Surface
)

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
