package cluster

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/webhook"
)

// ConnectionFlags is how commands that look at a cluster reach it.
type ConnectionFlags struct {
	Cluster webhook.Cluster
	Names   audit.Names
}

// lookingFlags adds the flags of the commands that look at a cluster.
func lookingFlags(a *app.App, command *cobra.Command, l *ConnectionFlags) {
	a.SettingsFlag(command)
	command.Flags().Lookup("settings").Usage = "settings `FILE`; without it those of Sluice's servers in the cluster"
	flags := command.Flags()
	flags.StringVar(&l.Names.MutatingConfiguration, "mutating-configuration", webhook.MutatingName, "`NAME` of Sluice's MutatingWebhookConfiguration")
	flags.StringVar(&l.Names.ValidatingConfiguration, "validating-configuration", webhook.ValidatingName, "`NAME` of Sluice's ValidatingWebhookConfiguration")
}

// podsFlag adds the flag of those that look at pods.
func (l *ConnectionFlags) podsFlag(command *cobra.Command) {
	command.Flags().StringSliceVarP(&l.Names.Namespaces, "namespace", "n", nil, "look at the pods of this `NAMESPACE` only; may be repeated")
}

// Look reads the settings, which are the servers' own unless a file is named, and then the
// cluster, for which they name the mesh's root namespace.
func (l *ConnectionFlags) Look(ctx context.Context, a *app.App) (*audit.Cluster, settings.Settings, error) {
	read, err := a.Settings()
	if err != nil {
		return nil, read, err
	}
	config, err := l.Cluster.Config()
	if err != nil {
		return nil, read, err
	}
	l.Names.MutatingConfiguration = cmp.Or(l.Names.MutatingConfiguration, webhook.MutatingName)
	l.Names.ValidatingConfiguration = cmp.Or(l.Names.ValidatingConfiguration, webhook.ValidatingName)
	if a.SettingsFile == "" {
		used, ok, err := audit.ServersSettings(ctx, config, l.Names.MutatingConfiguration)
		switch {
		case err != nil:
			a.Warn(fmt.Errorf("the settings of Sluice's servers were not read, and everything has its default; name them with --settings: %w", err))
		case ok:
			read = used
		}
	}
	l.Names.RootNamespace = read.Mesh.RootNamespace
	cluster, err := audit.Read(ctx, config, l.Names)
	return cluster, read, err
}
