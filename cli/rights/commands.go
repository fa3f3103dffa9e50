// Package rights implements the commands that evaluate Kafka ACLs and principals.
package rights

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/flow"
	"github.com/sluice-dev/sluice/internal/cli/aclinput"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

// Commands returns the package's top-level commands.
func Commands(a *app.App) []*cobra.Command {
	return []*cobra.Command{aclCommand(a), canICommand(a), principalCommand(a), whoCanCommand(a)}
}

// AuditACLs reads the ACLs of each Kafka cluster for the audit's graph. It is a cluster.ACLReader.
func AuditACLs(ctx context.Context, a *app.App, connection *cluster.ConnectionFlags, fromBrokers bool) ([]flow.Source, error) {
	return aclinput.AuditACLs(ctx, a, connection, fromBrokers)
}
