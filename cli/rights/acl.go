package rights

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
)

func aclCommand(a *app.App) *cobra.Command {
	command := &cobra.Command{
		Use:   "acl",
		Short: "Apply, compare, convert and learn Kafka ACLs",
		Long: `Apply Kafka ACLs, compare them, convert them between formats, learn them from
logs, and copy them to new principals. Only apply and allow-controller modify a
cluster's ACLs.`,
		Example: `  # Compare KafkaUser manifests with a broker's ACLs
  sluice acl diff users --bootstrap kafka.kafka:9092

  # Convert an ACL listing to kafka-acls.sh commands
  sluice acl convert --to commands acls`,
		Args: cobra.NoArgs,
	}
	command.AddCommand(aclAllowController(a), aclApply(a), aclDiff(a), aclConvert(a), aclLearn(a), aclTranslate(a))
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

Each set is a file, a directory, or "-" for standard input. It contains a
listing, such as the output of kafka-acls.sh --list, or manifests: Roles,
KafkaUsers, kafka-acls Jobs, or resources of Jikkou or Crossplane. With
--bootstrap, the second set is read from a broker.

If the manifests include the brokers, their authorizer, super.users and
allow.everyone.if.no.acl.found are compared too. A listing does not have these
settings, so only its ACLs are compared, with a warning.

Each output line covers all matching resource names, except those covered by a
line with a longer prefix. User:* stands for every principal that is not listed
separately; some of them may already have had the permissions it gains. If its
list is long, the others end with "as User:*" instead of repeating it.

A line for a partition, such as orders#3, takes precedence over that for its
topic. Partition grants count unless the brokers have partition ACLs off.

Exit codes:
  0  the permissions are the same
  1  a principal gains or loses permissions, or an authorizer setting changes
  2  unknown, invalid usage or unreadable input`,
		Example: `  # Review the permissions that a pull request changes
  git worktree add ../main main
  sluice acl diff ../main/users users
  sluice acl diff -k ../main/overlays/prod -k overlays/prod

  # Detect manual changes to a cluster's ACLs
  kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list | sluice acl diff users -
  sluice acl diff users --bootstrap kafka.kafka:9092`,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return r.diff(ctx, arguments, output == "json")
		}),
	}
	r.clusterFlags(command)
	r.KustomizeFlag(command)
	r.bootstrapFlag(command)
	r.ContextFlag(command)
	r.SettingsFlag(command)
	r.partitionACLsFlag(command)
	command.Flags().BoolVar(&r.ACLsOnly, "acls-only", false, "ignore the brokers' config in the manifests, and compare the ACLs alone")
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}
