// Package rbacsync is the controller that reconciles Roles and RoleBindings into Kafka's own ACLs.
// Kafka keeps enforcing those while the controller is down.
package rbacsync

import (
	"io"
	"log/slog"

	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/kube"
)

// Options configures the controller.
type Options struct {
	rolesconfig.Config
	// Kubernetes selects the cluster with the Roles.
	Kubernetes kube.Cluster
	// Namespace holds the Lease, and Name is its name. Account is the controller's service account.
	Namespace, Name, Account string
	// MetricsListen and HealthListen are addresses. Empty disables the endpoint.
	MetricsListen, HealthListen string
	Logger                      *slog.Logger
	// Output receives the audit log.
	Output io.Writer
}
