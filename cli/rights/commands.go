// Package rights implements the commands that evaluate Kafka ACLs and principals.
package rights

import (
	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// Commands returns the package's top-level commands.
func Commands(a *app.App) []*cobra.Command {
	return []*cobra.Command{aclCommand(a), canICommand(a), principalCommand(a), whoCanCommand(a)}
}
