package rights

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
)

func aclCommand(a *app.App) *cobra.Command {
	command := &cobra.Command{
		Use:   "acl",
		Short: "Compare, convert and translate Kafka ACLs",
		Long: `Compare sets of Kafka ACLs, convert them between formats, and copy them to new
principals. These commands never modify a broker's ACLs.`,
		Example: `  # Compare KafkaUser manifests with a broker's ACLs
  sluice acl diff users --bootstrap kafka.kafka:9092

  # Convert an ACL listing to kafka-acls.sh commands
  sluice acl convert --to commands acls`,
		Args: cobra.NoArgs,
	}
	command.AddCommand(aclDiff(a), aclConvert(a), aclLearn(a), aclTranslate(a))
	return command
}

func aclDiff(a *app.App) *cobra.Command {
	r := &aclOptions{App: a}
	var output string
	command := &cobra.Command{
		Use:   "diff OLD NEW | FILE --bootstrap HOST:PORT",
		Short: "Compare the effective permissions of two sets of ACLs",
		Long: `Compare two sets of ACLs by the permissions they grant. Equivalent ACLs that are
written differently are not a difference.

Each set is a file, a directory, or "-" for standard input. It contains the
output of kafka-acls.sh --list, KafkaUser manifests, or Roles written by "sluice
acl convert". With --bootstrap, the second set is read from a broker.

Each output line covers all matching resource names, except those covered by a
line with a longer prefix. User:* stands for every principal that is not listed
separately; some of them may already have had the permissions it gains.

Exit codes:
  0  the permissions are the same
  1  a principal gains or loses permissions
  2  invalid usage or unreadable input`,
		Example: `  # Review the permissions that a pull request changes
  git worktree add ../main main
  sluice acl diff ../main/users users

  # Detect manual changes to a cluster's ACLs
  kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list | sluice acl diff users -
  sluice acl diff users --bootstrap kafka.kafka:9092`,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return r.diff(ctx, arguments, output == "json")
		}),
	}
	r.clusterFlags(command)
	r.bootstrapFlag(command)
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (r *aclOptions) diff(ctx context.Context, arguments []string, asJSON bool) error {
	switch live := r.brokers.given(); {
	case live && len(arguments) != 1:
		return errors.New("with --bootstrap, specify exactly one set of ACLs to compare with the broker's")
	case !live && len(arguments) != 2:
		return errors.New("specify two sets of ACLs: OLD and NEW")
	case !live && arguments[0] == app.StandardInput && arguments[1] == app.StandardInput:
		return errors.New("standard input can be read only once; save one of the two sets to a file")
	}
	before, err := r.read(ctx, arguments[:1], false)
	if err != nil {
		return err
	}
	after, err := r.read(ctx, arguments[1:], r.brokers.given())
	if err != nil {
		return err
	}
	// An ACL listing has no broker config, so assume that it is unchanged.
	if !before.configured {
		before.config = after.config
	} else if !after.configured {
		after.config = before.config
	}
	changes := access.Compare(before.index(), after.index())
	if err := r.writeChanges(changes, asJSON, false); err != nil {
		return err
	}
	if len(changes) > 0 {
		return app.Exit(app.ExitFindings, nil)
	}
	return nil
}
