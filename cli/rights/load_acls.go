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
)

// aclOptions holds the flags shared by the commands that evaluate ACLs.
type aclOptions struct {
	*app.App
	acls       []string
	brokers    brokerFlags
	cluster    string
	superUsers string
	openToAll  bool
	// connection selects the Kubernetes cluster to query when neither --acls nor --bootstrap is
	// set. queriesCluster is true for the commands that support this.
	connection     cluster.ConnectionFlags
	queriesCluster bool
	// user is the KafkaUser named by --as. It selects the Kafka cluster.
	user string
	// trustDomain is the value of --trust-domain.
	trustDomain string
	// brokersNamespace and brokersNaming describe the running brokers that Roles are applied to.
	brokersNamespace string
	brokersNaming    func(namespace, name string) string
}

// aclSet holds the loaded ACLs and the related configuration.
type aclSet struct {
	bindings []access.Binding
	config   access.Config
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
	doubts    []error
	inventory *inventory
}

func (g *aclSet) index() *access.Index { return access.New(g.bindings, g.config) }

// aclsFlag adds --acls.
func (r *aclOptions) aclsFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&r.acls, "acls", nil,
		"`FILE`, directory or - with ACLs: the output of kafka-acls.sh --list, or KafkaUser manifests (repeatable)")
	_ = command.MarkFlagFilename("acls")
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

// printDoubts prints the reasons why the set may differ from the ACLs in force.
func (r *aclOptions) printDoubts(all *aclSet) {
	for _, doubt := range all.doubts {
		r.Warn(doubt)
	}
}

// read loads ACLs from the named files and, if fromBrokers is set, from the brokers. Any unreadable source is
// an error, because it might contain a Deny ACL.
func (r *aclOptions) read(ctx context.Context, names []string, fromBrokers bool) (*aclSet, error) {
	if err := r.findBrokers(ctx); err != nil {
		return nil, err
	}
	all := &aclSet{inventory: &inventory{}}
	var problems []error
	var manifests []*app.Input
	for _, in := range r.Inputs(names) {
		file, err := r.Read(ctx, in)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		r.Doubt(file, false)
		text := string(file.Data)
		switch isManifest := strings.Contains(text, "apiVersion"); {
		case access.IsList(text), !isManifest && !in.Found:
			listed, err := access.ReadList(in.Name, text)
			problems, all.bindings = append(problems, err), append(all.bindings, listed...)
		case isManifest:
			// Treat the file as named explicitly, so that a parse error is never skipped.
			again := &app.Input{Name: in.Name}
			if in.ReadsOnce() {
				again.Kept = file
			}
			manifests = append(manifests, again)
		}
	}
	if len(manifests)+len(r.ContextFiles) > 0 {
		unread, err := all.inventory.read(ctx, r.App, manifests)
		if err != nil {
			return nil, errors.Join(append(problems, err)...)
		}
		problems = append(problems, unread...)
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
	r.printDoubts(all)
	if len(all.bindings) == 0 {
		r.Warn(fmt.Errorf("no ACLs found in %s; check whether the command that produced it failed", strings.Join(names, ", ")))
	}
	return all, nil
}
