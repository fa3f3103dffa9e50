// Package webhook answers AdmissionReviews with patches and warnings. It is the released API of
// internal/webhook.
package webhook

import (
	"context"
	"log/slog"

	"gomodules.xyz/jsonpatch/v2"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/internal/webhook"
)

// The released types.
//
//nolint:revive // each is documented where it is defined
type (
	Admission      = webhook.Admission
	Annotation     = webhook.Annotation
	Cluster        = webhook.Cluster
	Endpoint       = webhook.Endpoint
	EventRecorder  = webhook.EventRecorder
	Guard          = webhook.Guard
	IdentityGuard  = webhook.IdentityGuard
	Metrics        = webhook.Metrics
	MutatingPolicy = webhook.MutatingPolicy
	Options        = webhook.Options
	Outcome        = webhook.Outcome
	Response       = webhook.Response
	Reviewer       = webhook.Reviewer
)

// The released constants.
const (
	MaxBody                 = webhook.MaxBody
	DefaultPrincipalBuilder = webhook.DefaultPrincipalBuilder
	IdentityGuardName       = webhook.IdentityGuardName
	MutatingName            = webhook.MutatingName
	ValidatingName          = webhook.ValidatingName
	Unhandled               = webhook.Unhandled
	Exempt                  = webhook.Exempt
	Unrecognised            = webhook.Unrecognised
	Unchanged               = webhook.Unchanged
	PatchSent               = webhook.PatchSent
	Warned                  = webhook.Warned
	Refused                 = webhook.Refused
	Failed                  = webhook.Failed
	Rejected                = webhook.Rejected
	Shed                    = webhook.Shed
	MutatePath              = webhook.MutatePath
	ValidatePath            = webhook.ValidatePath
	SettingsPath            = webhook.SettingsPath
)

// MutatingConfiguration returns the configuration that makes the API server send pods to the endpoint's
// MutatePath.
func MutatingConfiguration(endpoint Endpoint) *admissionregistrationv1.MutatingWebhookConfiguration {
	return webhook.MutatingConfiguration(endpoint)
}

// ValidatingConfiguration returns the configuration that makes the API server send pods and pod templates to the
// endpoint's ValidatePath.
func ValidatingConfiguration(endpoint Endpoint) *admissionregistrationv1.ValidatingWebhookConfiguration {
	return webhook.ValidatingConfiguration(endpoint)
}

// NewGuard returns the policy's conditions and validations.
func NewGuard(expression string) Guard {
	return webhook.NewGuard(expression)
}

// NewAdmission returns an Admission that delegates to reviewer.
func NewAdmission(reviewer Reviewer, ownNamespace string, metrics *Metrics, log *slog.Logger) *Admission {
	return webhook.NewAdmission(reviewer, ownNamespace, metrics, log)
}

// NewIdentityGuard returns the policy's conditions, variables and validations.
func NewIdentityGuard() IdentityGuard {
	return webhook.NewIdentityGuard()
}

// NewMetrics returns zeroed metrics.
func NewMetrics() *Metrics {
	return webhook.NewMetrics()
}

// NewMutatingPolicy returns the policy's conditions, variables and mutations.
func NewMutatingPolicy() MutatingPolicy {
	return webhook.NewMutatingPolicy()
}

// Allowed returns a response that admits the object unchanged.
func Allowed(outcome Outcome, message string) Response {
	return webhook.Allowed(outcome, message)
}

// Denied returns a response that denies the object.
func Denied(message string) Response {
	return webhook.Denied(message)
}

// Patched returns a response that admits the object with a patch, or unchanged if there are no operations.
func Patched(operations []jsonpatch.Operation) Response {
	return webhook.Patched(operations)
}

// Errored returns a response that admits the object unchanged after an internal error.
func Errored(uid string) Response {
	return webhook.Errored(uid)
}

// Run serves until the context is canceled, and then drains.
func Run(ctx context.Context, options *Options) error {
	return webhook.Run(ctx, options)
}
