package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// Output formats for ACLs.
const (
	asList       = "list"
	asCommands   = "commands"
	asKafkaUsers = "kafkausers"
	asRoles      = "roles"
)

// unsupported holds, per format, the message for an ACL that the format cannot express.
var unsupported = map[string]string{asCommands: "kafka-acls.sh cannot add this ACL", asKafkaUsers: "a KafkaUser cannot express this ACL"}

// aclWriter holds the flags of the commands that print ACLs.
type aclWriter struct {
	aclOptions
	form string
}

// formFlag adds -o and its older name, --to. The first format is the default.
func (w *aclWriter) formFlag(command *cobra.Command, forms ...string) {
	app.Choose(command, &w.form, "output", "o", "output `FORMAT`: "+strings.Join(forms, ", "), forms...)
	app.Choose(command, &w.form, "to", "", "same as --output `FORMAT`", forms...)
}

func aclConvert(a *app.App) *cobra.Command {
	w := &aclWriter{aclOptions: newOptions(a, inventory.Selection{})}
	command := &cobra.Command{
		Use:   "convert [FILE|DIR|-...]",
		Short: "Convert ACLs to another format",
		Long: `Read ACLs from files, the brokers or the cluster's objects, as can-i does, and
print them in one of these formats:

  list        the current output format of kafka-acls.sh --list
  commands    kafka-acls.sh commands that add them to the broker at $BOOTSTRAP
  kafkausers  Strimzi KafkaUsers for the Kafka resource named by --cluster
  roles       Kubernetes Roles and RoleBindings in the namespace of --cluster,
              for the controller or "sluice acl apply"

ACLs that the format cannot express are listed on standard error. If one of them
is a Deny ACL, nothing is written, because the rest would allow more than the
original.

Exit codes:
  0  all ACLs were written
  1  some Allow ACLs were omitted
  2  nothing was written`,
		Example: `  # Write Roles for the ACLs that the brokers have
  sluice acl convert --live -o roles --cluster kafka/events > roles.yaml

  # Convert the output of kafka-acls.sh --list to KafkaUsers
  sluice acl convert -f acls.txt -o kafkausers --cluster events > users.yaml

  # Copy ACLs to another cluster
  sluice acl convert -f acls.txt -o commands | BOOTSTRAP=other:9092 sh -e`,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			var all *inventory.Set
			var err error
			if len(arguments) == 0 && !w.Brokers.Given() {
				all, err = w.ReadCluster(ctx)
			} else {
				all, err = w.ReadACLs(ctx, arguments, w.Brokers.Given())
			}
			if err != nil {
				return err
			}
			w.warnOfREST(all)
			return w.write(all.Index().Bindings())
		}),
	}
	w.clusterFlags(command)
	fileFlags(a, command, true)
	w.ContextFlag(command)
	w.SettingsFlag(command)
	w.bootstrapFlag(command)
	w.formFlag(command, asList, asCommands, asKafkaUsers, asRoles)
	return command
}

// write prints sorted ACLs. It prints nothing if the format would lose a Deny ACL.
func (w *aclWriter) write(bindings []access.Binding) error {
	if w.form == asKafkaUsers && w.Cluster == "" {
		return errors.New("specify the Kafka resource for the KafkaUsers with --cluster")
	}
	// A receipt belongs to the cluster that it was read from.
	text, rest := w.text(slices.DeleteFunc(slices.Clone(bindings), access.Binding.IsReceipt))
	denies := false
	for _, b := range rest {
		denies = denies || b.Deny
		w.Complain(fmt.Errorf("%s: %s", b, unsupported[w.form]))
	}
	if denies {
		return errors.New("nothing was written: without the Deny ACLs, the rest would allow more than the original")
	}
	if w.form == asRoles && strings.Contains(text, "permissionType=ALLOW") {
		w.Warn(errors.New("some Allow ACLs only fit in the annotation " + access.RoleAnnotation + ", where sluice acl apply reads them, but the controller does not"))
	}
	if _, err := w.Stdout.Write([]byte(text)); err != nil {
		return err
	}
	if len(rest) > 0 {
		return app.Exit(app.ExitFindings, nil)
	}
	return nil
}

// text returns the formatted ACLs, and those that the format cannot express.
func (w *aclWriter) text(bindings []access.Binding) (text string, rest []access.Binding) {
	named := inventory.ParseCluster(w.Cluster)
	switch w.form {
	case asRoles:
		return access.Roles(bindings, named.Namespace, cmp.Or(w.TrustDomain, rolesconfig.DefaultTrustDomain)), nil
	case asKafkaUsers:
		return access.KafkaUsers(bindings, named.Namespace, named.Name)
	case asCommands:
		var out strings.Builder
		for _, b := range access.Merge(bindings) {
			command, err := access.Command(b, "add")
			if err != nil {
				rest = append(rest, b)
				continue
			}
			out.WriteString(command + "\n")
		}
		return out.String(), rest
	default:
		return access.WriteList(bindings), nil
	}
}
