package rights

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/learn"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// learnOptions holds the flags of the acl learn command.
type learnOptions struct {
	aclWriter
	options  learn.Options
	prefixes []string
}

func aclLearn(a *app.App) *cobra.Command {
	l := &learnOptions{aclWriter: aclWriter{aclOptions: newOptions(a, inventory.Selection{})}}
	command := &cobra.Command{
		Use:   "learn LOG|-...",
		Short: "Write least-privilege Roles or ACLs from authorizer logs",
		Long: `Print the permissions that clients used, according to the logs of all brokers
and controllers. Review them before you apply them. The formats are those of
"sluice acl convert".

Kafka logs allowed requests if the logger kafka.authorizer.logger is at DEBUG.
Sluice's broker plugin logs each permission once if sluice.clients.learn is set.
Logs may be plain text or JSON, and gzip-compressed.

These are left out, with a warning:
  - super users, brokers, controllers and User:ANONYMOUS
  - denied requests, unless you pass --include-denied
  - topics seen only in Metadata, unless you pass --include-lookups

Checks that only filter a listing or report authorized operations grant nothing.
Create on the cluster becomes Create on the topics that the client created.

Exit codes:
  0  the permissions were written
  1  they were written, but a client may lack one that it used
  2  nothing was written`,
		Example: `  # Write Roles for the Kafka cluster events in the namespace kafka
  kubectl logs -n kafka -l app=kafka -c kafka --tail=-1 |
    sluice acl learn --cluster kafka/events -f - > roles.yaml

  # Cover generated transactional IDs with one ACL
  sluice acl learn -o commands --prefix transactional-id:billing- *.log.gz

  # Also grant what was denied
  sluice acl learn -f broker.log --include-denied --cluster kafka/events`,
		Args: app.AtLeastOneFile,
		RunE: app.Running(l.run),
	}
	flags := command.Flags()
	flags.StringVar(&l.Cluster, "cluster", "", "`NAMESPACE/NAME` of the Kafka cluster, for Roles and KafkaUsers")
	flags.StringVar(&l.SuperUsers, "super-users", "", "principals to leave out, as in super.users: `PRINCIPAL;...`")
	flags.StringArrayVar(&l.prefixes, "prefix", nil, "grant a prefix instead of the names that start with it: `TYPE:PREFIX` (repeatable)")
	flags.BoolVar(&l.options.Denied, "include-denied", false, "also grant requests that were denied for lack of an ACL")
	flags.BoolVar(&l.options.Lookups, "include-lookups", false, "also grant Describe on topics seen only in Metadata")
	flags.StringVar(&l.TrustDomain, "trust-domain", rolesconfig.DefaultTrustDomain, "mesh trust `DOMAIN` whose principals become service accounts in Roles")
	fileFlags(a, command, false)
	l.formFlag(command, asRoles, asList, asCommands, asKafkaUsers)
	return command
}

func (l *learnOptions) run(ctx context.Context, names []string) (err error) {
	if l.options.SuperUsers, err = access.SuperUsers(l.SuperUsers); err != nil {
		return fmt.Errorf("--super-users: %w", err)
	}
	for _, text := range l.prefixes {
		prefix, err := learn.ParsePrefix(text)
		if err != nil {
			return fmt.Errorf("--prefix: %w", err)
		}
		l.options.Prefixes = append(l.options.Prefixes, prefix)
	}
	learner := learn.New(l.options)
	for _, name := range names {
		if _, err := app.Interruptible(ctx, func() (any, error) { return nil, l.readLog(learner, name) }); err != nil {
			return err
		}
	}
	acls, notes, err := learner.Result()
	incomplete := false
	for _, note := range notes {
		incomplete = incomplete || note.Incomplete
		l.Warn(errors.New(note.Text))
	}
	if err != nil {
		return err
	}
	if err := l.write(acls); err != nil || !incomplete {
		return err
	}
	return app.Exit(app.ExitFindings, nil)
}

func (l *learnOptions) readLog(learner *learn.Learner, name string) error {
	from, err := l.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = from.Close() }()
	if err := learner.Read(name, from); err != nil {
		return app.Readable(name, err)
	}
	return nil
}
