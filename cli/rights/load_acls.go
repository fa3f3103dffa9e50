package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/verdict"
)

// aclOptions holds the flags shared by the commands that evaluate ACLs.
type aclOptions struct {
	*app.App
	inventory.Selection
	acls    []string
	brokers brokerFlags
	// partition is the value of --partition.
	partition partitionNumber
	// asked reports whether an object is the client that can-i is asked about. It may be nil.
	asked func(verdict.Object) bool
	// connection selects the Kubernetes cluster to query when neither --acls nor --bootstrap is
	// set. queriesCluster is true for the commands that support this.
	connection     cluster.ConnectionFlags
	queriesCluster bool
}

// selected returns the selection, completed with what the App holds.
func (r *aclOptions) selected() *inventory.Selection {
	r.UserNamespace, r.Notify = r.Namespace, r.Warn
	return &r.Selection
}

// aclsFlag adds --acls.
func (r *aclOptions) aclsFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&r.acls, "acls", nil,
		"`FILE`, directory or - with ACLs: a listing such as that of kafka-acls.sh --list, or manifests (repeatable)")
	_ = command.MarkFlagFilename("acls")
	r.KustomizeFlagFor(command, &r.acls)
}

// clusterFlags adds the flags that select a Kafka cluster and describe its authorizer config.
func (r *aclOptions) clusterFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&r.Cluster, "cluster", "", "`NAME` or NAMESPACE/NAME of the Kafka cluster resource, if the manifests contain several")
	flags.StringVar(&r.SuperUsers, "super-users", "", "value of the brokers' super.users: `PRINCIPAL;...`")
	flags.BoolVar(&r.AllowIfNone, "allow-if-none", false, "assume the brokers set allow.everyone.if.no.acl.found=true")
	flags.StringVarP(&r.Namespace, "namespace", "n", "", "`NAMESPACE` for objects that do not specify one")
	flags.StringVar(&r.TrustDomain, "trust-domain", "", "mesh trust `DOMAIN` of the service accounts in RoleBindings (default: that of the brokers, or cluster.local)")
	r.ExcludeFlag(command)
}

// inClusterFlags adds the kubeconfig flags and enables reading ACLs from the Kubernetes cluster.
func (r *aclOptions) inClusterFlags(command *cobra.Command) {
	r.kubeconfigFlags(command)
	r.queriesCluster = true
}

// printWarnings prints the unknown settings that may allow more than the ACLs do.
func (r *aclOptions) printWarnings(all *inventory.Set) {
	for _, warning := range all.Warnings {
		r.Warn(warning)
	}
}

// read loads ACLs from the named files and, if fromBrokers is set, from the brokers. Any unreadable source is
// an error, because it might contain a Deny ACL.
func (r *aclOptions) read(ctx context.Context, names []string, fromBrokers bool) (*inventory.Set, error) {
	if err := r.findBrokers(ctx); err != nil {
		return nil, err
	}
	all := &inventory.Set{Inventory: &inventory.Inventory{Asked: r.asked}}
	manifests, problems := r.readFiles(ctx, names, all)
	if len(manifests)+len(r.ContextFiles) > 0 {
		unread, err := readInventory(ctx, all.Inventory, r.App, manifests)
		if err != nil {
			return nil, errors.Join(append(problems, err)...)
		}
		problems = append(problems, unread...)
	}
	if err := all.Inventory.Tree.Check(); err != nil {
		return nil, err // the other problems may be those of patches, which are not whole objects
	}
	problems = append(problems, r.selected().Choose(all), r.selected().AddRoles(all))
	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	if fromBrokers {
		source, err := r.readBrokers(ctx, all)
		if err != nil {
			return nil, err
		}
		names = append(slices.Clone(names), source)
	}
	if err := r.selected().Finish(all); err != nil {
		return nil, err
	}
	if len(all.Bindings)+len(all.Uncertain) == 0 {
		advice := "; check whether the command that produced it failed"
		if all.Described && all.Cluster != "" {
			// The input is not empty, and may hold the ACLs of another cluster.
			advice = " for Kafka cluster " + all.Cluster
		}
		r.Warn(fmt.Errorf("no ACLs found in %s%s", strings.Join(names, ", "), advice))
	}
	return all, nil
}
