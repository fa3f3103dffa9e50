// Package audit inspects a running cluster, and reports problems and pending restarts. It never writes
// to the cluster. It is the released API of internal/audit.
package audit

import (
	"context"
	"io"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/settings"
)

// The released types.
//
//nolint:revive // each is documented where it is defined
type (
	BlockedWorkload = audit.BlockedWorkload
	Cluster         = audit.Cluster
	Connection      = audit.Connection
	GroupedMessage  = audit.GroupedMessage
	Identity        = audit.Identity
	Issue           = audit.Issue
	Mesh            = audit.Mesh
	ModeCounts      = audit.ModeCounts
	Names           = audit.Names
	Namespace       = audit.Namespace
	Place           = audit.Place
	Plan            = audit.Plan
	Pod             = audit.Pod
	Problem         = audit.Problem
	Report          = audit.Report
	Resource        = audit.Resource
	Row             = audit.Row
	ServerClients   = audit.ServerClients
	Step            = audit.Step
	Webhook         = audit.Webhook
	Zone            = audit.Zone
	ZoneSpread      = audit.ZoneSpread
)

// Audit checks a cluster against the given Sluice settings.
func Audit(ctx context.Context, c *Cluster, s settings.Settings) (*Report, error) {
	return audit.Audit(ctx, c, s)
}

// FindBlocked predicts the next pod of every Kafka workload under the given settings.
func FindBlocked(ctx context.Context, c *Cluster, s settings.Settings) ([]BlockedWorkload, error) {
	return audit.FindBlocked(ctx, c, s)
}

// Read loads the state of a cluster and keeps watching it until ctx is done.
func Read(ctx context.Context, config *rest.Config, names Names) (*Cluster, error) {
	return audit.Read(ctx, config, names)
}

// ReadState is like Read, but works without permission to read istiod's Deployment and the webhook
// configurations.
func ReadState(ctx context.Context, config *rest.Config, names Names) (*Cluster, error) {
	return audit.ReadState(ctx, config, names)
}

// WriteDOT writes the connections as a Graphviz graph.
func WriteDOT(to io.Writer, reports ...*Report) error {
	return audit.WriteDOT(to, reports...)
}

// WriteHTML writes the reports of one or more clusters as a self-contained page.
func WriteHTML(to io.Writer, reports ...*Report) error {
	return audit.WriteHTML(to, reports...)
}

// FailingServers returns one message for each distinct reason why the webhook pods behind the named
// MutatingWebhookConfiguration are not running, such as an image pull error or a crash loop.
func FailingServers(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	return audit.FailingServers(ctx, config, configuration)
}

// MakePlan compares the running pods with their templates after admission.
func MakePlan(ctx context.Context, c *Cluster, s settings.Settings) (*Plan, error) {
	return audit.MakePlan(ctx, c, s)
}

// WebhookNotReady returns why a new pod might miss the webhook behind the named MutatingWebhookConfiguration, or
// get its old settings.
func WebhookNotReady(ctx context.Context, config *rest.Config, configuration string) string {
	return audit.WebhookNotReady(ctx, config, configuration)
}

// Preflight is FindBlocked for an installation that has not been applied yet.
func Preflight(ctx context.Context, c *Cluster, s settings.Settings, webhook *admissionregistrationv1.MutatingWebhookConfiguration) ([]BlockedWorkload, error) {
	return audit.Preflight(ctx, c, s, webhook)
}

// OldServers returns a message if webhook pods from before an upgrade are still serving, with their old
// settings, behind the named MutatingWebhookConfiguration.
func OldServers(ctx context.Context, config *rest.Config, configuration string, wait time.Duration) (old string, waited bool, err error) {
	return audit.OldServers(ctx, config, configuration, wait)
}

// ServersSettings returns the settings in effect for the webhook behind the named MutatingWebhookConfiguration,
// or for an installation with only the admission policy.
func ServersSettings(ctx context.Context, config *rest.Config, configuration string) (used settings.Settings, ok bool, err error) {
	return audit.ServersSettings(ctx, config, configuration)
}

// WrongSettings returns one message for each error in the settings configured for the webhook behind the named
// MutatingWebhookConfiguration.
func WrongSettings(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	return audit.WrongSettings(ctx, config, configuration)
}

// Compare adds the problems between the clusters of several reports. unread names the contexts that failed.
func Compare(ctx context.Context, reports []*Report, unread []string) {
	audit.Compare(ctx, reports, unread)
}
