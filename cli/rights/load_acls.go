package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/fileargs"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/verdict"
)

// aclOptions holds the flags shared by the commands that evaluate ACLs.
type aclOptions struct {
	*app.App
	inventory.Selection
	acls    []string
	brokers brokerFlags
	// deployment holds the files that were read last.
	deployment *app.Deployment
	// partition is the value of --partition.
	partition partitionNumber
	// asked reports whether an object is the client that can-i is asked about. It may be nil.
	asked func(verdict.Object) bool
	// inspect, if set, sees the objects before a Kafka cluster is chosen. preferred is the kubeconfig's
	// namespace if they are the cluster's.
	inspect func(inv *inventory.Inventory, preferred string)
	// connection selects the Kubernetes cluster to query without files and brokers.
	connection cluster.ConnectionFlags
}

// selected returns the selection, completed with what the App holds.
func (r *aclOptions) selected() *inventory.Selection {
	r.Notify = r.Warn
	return &r.Selection
}

// aclsFlag adds -f, its older name --acls, and -k.
func (r *aclOptions) aclsFlag(command *cobra.Command) {
	flags := command.Flags()
	flags.StringArrayVarP(&r.acls, "filename", "f", nil, "`FILE`, directory or - with manifests or an ACL listing (repeatable)")
	flags.Var(flags.Lookup("filename").Value, "acls", "same as --filename `FILE`")
	_ = command.MarkFlagFilename("filename")
	_ = command.MarkFlagFilename("acls")
	r.KustomizeFlagFor(command, &r.acls)
}

// fileFlags adds -f, and -k if kustomize is set, to a command whose arguments are files. Each value becomes
// an argument at the place where its flag was given. Call it after setting RunE.
func fileFlags(a *app.App, command *cobra.Command, kustomize bool) {
	insert := fileargs.Inserter(command)
	command.Flags().FuncP("filename", "f", "`FILE` to read, like a positional argument (repeatable)", func(name string) error {
		place := command.Flags().NArg()
		if a.Kustomizes() { // the order only matters to acl diff, which has at most one other input
			place++
		}
		insert(name, place)
		return nil
	})
	_ = command.MarkFlagFilename("filename")
	if kustomize {
		a.KustomizeFlag(command)
	}
}

// clusterFlags adds the flags that select a Kafka cluster and describe its authorizer config.
func (r *aclOptions) clusterFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&r.Cluster, "cluster", "", "`NAME` or NAMESPACE/NAME of the Kafka cluster, if there are several")
	flags.StringVar(&r.SuperUsers, "super-users", "", "value of the brokers' super.users: `PRINCIPAL;...`")
	flags.BoolVar(&r.AllowIfNone, "allow-if-none", false, "assume the brokers set allow.everyone.if.no.acl.found=true")
	flags.StringVarP(&r.Namespace, "namespace", "n", "", "`NAMESPACE` for objects that do not specify one")
	flags.StringVar(&r.TrustDomain, "trust-domain", "", "mesh trust `DOMAIN` of the service accounts in RoleBindings (default: that of the brokers, or cluster.local)")
	r.identityFlag(command)
	r.ExcludeFlag(command)
	r.EnvironmentFlags(command)
}

func (r *aclOptions) identityFlag(command *cobra.Command) {
	command.Flags().Func("identity", "principals of a service account: `mesh|token|both` (default: as for the controller, or the brokers' listeners)", func(text string) error {
		if r.Identity = satoken.Identity(text); r.Identity != satoken.Mesh && !r.Identity.HasTokens() {
			return errors.New("use mesh, token or both")
		}
		return nil
	})
	_ = command.RegisterFlagCompletionFunc("identity", cobra.FixedCompletions([]string{"mesh", "token", "both"}, cobra.ShellCompDirectiveNoFileComp))
}

// printWarnings prints the unknown settings that may allow more than the ACLs do.
func (r *aclOptions) printWarnings(all *inventory.Set) {
	for _, warning := range all.Warnings {
		r.Warn(warning)
	}
}

// warnOfREST is for the commands that write only Kafka's ACLs.
func (r *aclOptions) warnOfREST(all *inventory.Set) {
	if len(all.REST) > 0 {
		r.Warn(errors.New("left out the permissions on subjects and connectors, which are not Kafka ACLs; sluice companions prints their policies"))
	}
}

// read loads ACLs from the named files and, if fromBrokers is set, from the brokers. Any unreadable source is
// an error, because it might contain a Deny ACL.
func (r *aclOptions) read(ctx context.Context, names []string, fromBrokers bool) (*inventory.Set, error) {
	if err := r.findBrokers(ctx); err != nil {
		return nil, err
	}
	all := &inventory.Set{Inventory: &inventory.Inventory{}}
	if err := r.readManifests(ctx, names, all); err != nil {
		return nil, err
	}
	if fromBrokers {
		source, err := r.readBrokers(ctx, all)
		if err != nil {
			return nil, err
		}
		names = append(slices.Clone(names), source)
		if roles := &all.Inventory.Roles; len(roles.KafkaNamespaces) == 0 {
			roles.KafkaNamespaces = r.brokers.roleNamespaces
		}
	}
	if err := r.selected().Finish(all); err != nil {
		return nil, err
	}
	if err := all.RangeDoubt(); err != nil && !r.ChangesACLs {
		r.Warn(err)
	}
	if len(all.Bindings)+len(all.Uncertain)+len(all.REST) == 0 {
		advice := "; check whether the command that produced it failed"
		if all.Described && all.Cluster != "" {
			// The input is not empty, and may hold the ACLs of another cluster.
			advice = " for Kafka cluster " + all.Cluster
		}
		r.Warn(fmt.Errorf("no ACLs found in %s%s", strings.Join(names, ", "), advice))
	}
	return all, nil
}

// readManifests adds the named files and the context files to all.
func (r *aclOptions) readManifests(ctx context.Context, names []string, all *inventory.Set) error {
	r.ForgetUnread()
	var err error
	if r.deployment, err = r.RenderedDeployment(ctx, names); err != nil {
		return err
	}
	manifests, problems := r.readFiles(ctx, names, all)
	if len(manifests)+len(r.ContextFiles) > 0 {
		inv, err := r.Inventory(ctx, manifests)
		if err != nil {
			return errors.Join(append(problems, err)...)
		}
		all.Inventory, problems = inv, append(problems, inv.Unread...)
	} else if r.SettingsFile != "" {
		settings, err := r.Settings()
		all.Inventory.Roles.KafkaNamespaces, problems = settings.Roles.Namespaces, append(problems, err)
	}
	if err := r.deployment.Ambiguity(all.Inventory.DecidingFiles(r.asked)); err != nil {
		return errors.Join(append(problems, err)...)
	}
	if problems = r.weighUnread(all, problems); slices.Contains(problems, errUnread) {
		return errors.Join(problems...) // what else is wrong may follow from that
	}
	if r.inspect != nil {
		r.inspect(all.Inventory, "")
	}
	return errors.Join(append(problems, r.choose(all))...)
}

// choose selects the Kafka cluster, and adds the ACLs that objects declare for it.
func (r *aclOptions) choose(all *inventory.Set) error {
	return errors.Join(r.selected().Choose(all), r.selected().AddRoles(all))
}
