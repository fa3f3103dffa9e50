package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
)

// aclOptions holds the flags shared by the commands that evaluate ACLs.
type aclOptions struct {
	*app.App
	acls       []string
	brokers    brokerFlags
	cluster    string
	superUsers string
	openToAll  bool
	// partition and partitionACLs are the values of --partition and --partition-acls.
	partition     partitionNumber
	partitionACLs partitionSupport
	// connection selects the Kubernetes cluster to query when neither --acls nor --bootstrap is
	// set. queriesCluster is true for the commands that support this.
	connection     cluster.ConnectionFlags
	queriesCluster bool
	// user is the KafkaUser named by --as. It selects the Kafka cluster.
	user string
	// clientsCluster finds the Kafka cluster of the workload named by --as, and may be nil. reached is its
	// result, which stands in for --cluster.
	clientsCluster func(*inventory) []pods.ClusterName
	reached        []pods.ClusterName
	// weighs is true for the commands that call settle. For the others, an ACL that may or may not be
	// in force is an error.
	weighs bool
	// aclsOnly ignores the brokers' config in the manifests.
	aclsOnly bool
	// trustDomain is the value of --trust-domain.
	trustDomain string
	// changesACLs is true for acl apply.
	changesACLs bool
	// brokersNamespace and brokersNaming describe the running brokers that Roles are applied to.
	brokersNamespace string
	brokersNaming    func(namespace, name string) string
}

// aclSet holds the loaded ACLs and the related configuration.
type aclSet struct {
	bindings   []access.Binding
	config     access.Config
	partitions partitionSupport
	// configured is true if an object provides the broker config. managed is true if an operator
	// manages all ACLs.
	configured, managed bool
	// proxied is true if all brokers see clients connect from their own sidecar.
	proxied bool
	// objects lists the objects that define the cluster's ACLs.
	objects []*objects.ACLSource
	// undecided is set if ACLs do not determine access. warnings lists unknown settings that may
	// allow more.
	undecided error
	warnings  []error
	// doubts lists the reasons why the declared ACLs may not be in force, or why the set may be
	// incomplete. Loading prints them, because they qualify every answer.
	doubts []error
	// uncertain holds the ACLs that may or may not be in force. They are not in bindings.
	uncertain []aclsource.Uncertain
	// declared is true if the set comes from manifests, and described if they include the brokers.
	declared, described bool
	// cluster and authorizer are the names of the Kafka cluster and of its authorizer class, if known.
	cluster, authorizer string
	// unseen lists the warnings about settings that the brokers' manifests do not show.
	unseen    []error
	inventory *inventory
}

func (g *aclSet) index() *access.Index { return g.partitions.index(g.bindings, g.config) }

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
	flags.StringVar(&r.cluster, "cluster", "", "`NAME` or NAMESPACE/NAME of the Kafka cluster resource, if the manifests contain several")
	flags.StringVar(&r.superUsers, "super-users", "", "value of the brokers' super.users: `PRINCIPAL;...`")
	flags.BoolVar(&r.openToAll, "allow-if-none", false, "assume the brokers set allow.everyone.if.no.acl.found=true")
	flags.StringVarP(&r.Namespace, "namespace", "n", "", "`NAMESPACE` for objects that do not specify one")
	flags.StringVar(&r.trustDomain, "trust-domain", "", "mesh trust `DOMAIN` of the service accounts in RoleBindings (default: that of the brokers, or cluster.local)")
	r.ExcludeFlag(command)
}

// inClusterFlags adds the kubeconfig flags and enables reading ACLs from the Kubernetes cluster.
func (r *aclOptions) inClusterFlags(command *cobra.Command) {
	r.kubeconfigFlags(command)
	r.queriesCluster = true
}

// printWarnings prints the unknown settings that may allow more than the ACLs do.
func (r *aclOptions) printWarnings(all *aclSet) {
	for _, warning := range all.warnings {
		r.Warn(warning)
	}
}

// read loads ACLs from the named files and, if fromBrokers is set, from the brokers. Any unreadable source is
// an error, because it might contain a Deny ACL.
func (r *aclOptions) read(ctx context.Context, names []string, fromBrokers bool) (*aclSet, error) {
	if err := r.findBrokers(ctx); err != nil {
		return nil, err
	}
	all := &aclSet{inventory: &inventory{}}
	manifests, problems := r.readFiles(ctx, names, all)
	if len(manifests)+len(r.ContextFiles) > 0 {
		unread, err := all.inventory.read(ctx, r.App, manifests)
		if err != nil {
			return nil, errors.Join(append(problems, err)...)
		}
		problems = append(problems, unread...)
	}
	if err := all.inventory.tree.Check(); err != nil {
		return nil, err // the other problems may be those of patches, which are not whole objects
	}
	problems = append(problems, r.choose(all), r.addRoles(all))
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
	if err := r.finish(all); err != nil {
		return nil, err
	}
	if len(all.bindings)+len(all.uncertain) == 0 {
		r.Warn(fmt.Errorf("no ACLs found in %s; check whether the command that produced it failed", strings.Join(names, ", ")))
	}
	return all, nil
}
