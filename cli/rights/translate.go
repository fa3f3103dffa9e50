package rights

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

func aclTranslate(a *app.App) *cobra.Command {
	w := &aclWriter{aclOptions: aclOptions{App: a}}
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
	all, err := w.load(ctx)
	if err != nil {
		return err
	}
	w.printWarnings(all)
	index := all.Index()
	names := map[string]string{}
	for _, m := range moves {
		old, err := knownPrincipal(index, m.from)
		if err != nil {
			return err
		}
		names[old] = m.to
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
func parseMoves(arguments []string, repeatOld bool) (moves []move, err error) {
	if len(arguments) == 0 || len(arguments)%2 != 0 {
		return nil, errors.New("specify principals in pairs: OLD NEW")
	}
	var all []string
	for i := 0; i < len(arguments); i += 2 {
		next := move{arguments[i], withType(arguments[i+1])}
		if !repeatOld || !slices.ContainsFunc(moves, func(m move) bool { return m.from == next.from }) {
			all = append(all, next.from)
		}
		moves, all = append(moves, next), append(all, next.to)
	}
	for i, name := range all {
		if err := validatePrincipal(name); err != nil {
			return nil, err
		}
		if slices.Contains(all[:i], name) {
			return nil, fmt.Errorf("%s is specified twice", name)
		}
	}
	return moves, nil
}

// knownPrincipal returns the spelling of a principal that has ACLs. Those that were added for a SPIFFE
// ID without a type can be moved to the right principal.
func knownPrincipal(index *access.Index, written string) (string, error) {
	for _, principal := range []string{written, withType(written)} {
		if slices.ContainsFunc(index.Bindings(), func(b access.Binding) bool { return b.Principal == principal && !b.IsReceipt() }) {
			return principal, nil
		}
	}
	return "", fmt.Errorf("no ACLs found for %s", withType(written))
}
