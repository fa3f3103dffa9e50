package rights

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

func aclTranslate(a *app.App) *cobra.Command {
	w := &aclWriter{aclOptions: newOptions(a, inventory.Selection{})}
	var kafkaUsers bool
	command := &cobra.Command{
		Use:   "translate OLD NEW... | --kafka-users [OLD NEW...]",
		Short: "Copy ACLs to new principals and verify the result",
		Long: `Print the ACLs to add so that each NEW principal has exactly the permissions of
the corresponding OLD one, including Deny ACLs. Existing ACLs are kept. You can
pass several pairs. To roll back, swap the names.

If a new principal would still have different permissions, because it already
has ACLs or the old one is a super user, the differences are printed on standard
error and nothing is written. The same applies if NEW is a mesh identity and an
ACL depends on the client address, which brokers do not see behind istio-proxy.

With -o roles, each pair gets a Role and a RoleBinding, and a pair that fails is
left out. --kafka-users implies that format, and pairs each KafkaUser with the
service accounts of the workloads that use its Secret. If a workload could gain
access, such as one that shares the account or has a copy of the Secret in
another namespace, it prints the pair for you to confirm.

Exit codes:
  0  the permissions match once the ACLs are added
  1  the permissions would differ, or a KafkaUser or pair got no Role
  2  invalid usage or unreadable input`,
		Example: `  # Migrate clients from passwords to certificates, one at a time
  sluice acl translate -f acls.txt \
    User:checkout User:CN=checkout User:mail User:CN=mail > add.sh

  # Move a client to mesh identity, using the ACLs that the brokers have
  sluice acl translate --live User:CN=checkout \
    User:spiffe://cluster.local/ns/shop/sa/checkout

  # Write Roles for the clients of the cluster's KafkaUsers
  sluice acl translate --kafka-users > roles.yaml

  # Print an ACL listing instead of commands
  sluice acl translate -k overlays/prod -o list User:mail User:CN=mail`,
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	command.RunE = app.Running(func(ctx context.Context, arguments []string) error {
		switch flags := command.Flags(); {
		case kafkaUsers && w.form != asRoles && (flags.Changed("output") || flags.Changed("to")):
			return errors.New("--kafka-users only writes Roles; remove --output")
		case kafkaUsers || w.form == asRoles:
			return w.translateToRoles(ctx, arguments, kafkaUsers)
		default:
			return w.translate(ctx, arguments)
		}
	})
	command.Flags().BoolVar(&kafkaUsers, "kafka-users", false, "write Roles for the service accounts of the workloads that use KafkaUsers")
	w.aclsFlag(command)
	w.bootstrapFlag(command)
	w.clusterFlags(command)
	w.ContextFlag(command)
	w.SettingsFlag(command)
	w.formFlag(command, asCommands, asList, asRoles)
	return command
}

func (w *aclWriter) translate(ctx context.Context, arguments []string) error {
	moves, err := parseMoves(arguments, false)
	if err != nil {
		return err
	}
	all, err := w.ReadAny(ctx)
	if err != nil {
		return err
	}
	w.PrintWarnings(all)
	index := all.Index()
	names := map[string]string{}
	for _, m := range moves {
		old, err := aclquery.KnownPrincipal(index, m.From)
		if err != nil {
			return err
		}
		names[old] = m.To
	}
	if !all.Proxied && w.losesHosts(index, names) {
		return app.Exit(app.ExitFindings, nil)
	}
	added, changes := index.Translate(names)
	if len(changes) > 0 {
		w.Complain(errors.New("the new principals would have different permissions than the old ones (+ gained, - lost)"))
		w.Stdout = w.Stderr
		if err := w.writeChanges(changes, false, false); err != nil {
			return err
		}
		return app.Exit(app.ExitFindings, nil)
	}
	return w.write(added)
}

// losesHosts reports the host-specific ACLs that stop working when a client moves to mesh identity.
func (w *aclWriter) losesHosts(index *access.Index, names map[string]string) (lost bool) {
	const mesh = "User:spiffe://"
	for _, old := range slices.Sorted(maps.Keys(names)) {
		if !strings.HasPrefix(names[old], mesh) || strings.HasPrefix(old, mesh) {
			continue
		}
		for _, b := range index.BoundToHosts(old, pods.ProxyAddress) {
			lost = true
			w.Complain(fmt.Errorf("%s: this ACL would not match %s, because brokers with mesh identity see every client connect from %s",
				b, names[old], pods.ProxyAddress))
		}
	}
	if lost {
		w.Complain(errors.New("nothing was written: remove these ACLs from the input or set their host to *, and restrict clients with an AuthorizationPolicy instead"))
	}
	return lost
}

// parseMoves parses OLD NEW argument pairs. With repeatOld, one principal may have several successors.
func parseMoves(arguments []string, repeatOld bool) (moves []aclquery.Move, err error) {
	if len(arguments) == 0 || len(arguments)%2 != 0 {
		return nil, errors.New("specify principals in pairs: OLD NEW")
	}
	var all []string
	for i := 0; i < len(arguments); i += 2 {
		next := aclquery.Move{From: arguments[i], To: aclquery.WithType(arguments[i+1])}
		if !repeatOld || !slices.ContainsFunc(moves, func(m aclquery.Move) bool { return m.From == next.From }) {
			all = append(all, next.From)
		}
		moves, all = append(moves, next), append(all, next.To)
	}
	for i, name := range all {
		if err := aclquery.ValidatePrincipal(name); err != nil {
			return nil, err
		}
		if slices.Contains(all[:i], name) {
			return nil, fmt.Errorf("%s is specified twice", name)
		}
	}
	return moves, nil
}

// translateToRoles prints the Roles for the pairs of arguments and, if kafkaUsers is set, for the KafkaUsers.
func (w *aclWriter) translateToRoles(ctx context.Context, arguments []string, kafkaUsers bool) (err error) {
	if kafkaUsers && w.Brokers.Given() {
		return errors.New("--kafka-users reads the KafkaUsers of the cluster or of -f, not the brokers; remove --live or --bootstrap")
	}
	var moves []aclquery.Move
	if len(arguments) > 0 || !kafkaUsers {
		if moves, err = parseMoves(arguments, true); err != nil {
			return err
		}
	}
	all, err := w.ReadWithClients(ctx)
	if err != nil {
		return err
	}
	result, err := w.Translate(all, moves, kafkaUsers)
	if err != nil {
		return err
	}
	for _, why := range result.Omitted {
		w.Complain(why)
	}
	for _, note := range inventory.Texts(result.Notes) {
		w.Warn(errors.New(note))
	}
	if _, err := io.WriteString(w.Stdout, strings.Join(result.Manifests, "---\n")); err != nil || len(result.Omitted) == 0 {
		return err
	}
	return app.Exit(app.ExitFindings, nil)
}
