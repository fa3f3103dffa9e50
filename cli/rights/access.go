package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/access/broker"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
)

// rights are the flags of the commands that answer from ACLs.
type rights struct {
	*app.App
	acls       []string
	bootstrap  app.Address
	cluster    string
	superUsers string
	openToAll  bool
	// looks is how the cluster is reached, which answers where neither ACLs nor a broker are named; asks
	// says that the command does that.
	looks cluster.ConnectionFlags
	asks  bool
	// user is the KafkaUser who asks, whose cluster is meant.
	user string
	// trustDomain is that of the mesh. Commands that know it read Roles, too; to brokers these say
	// nothing.
	trustDomain string
}

// granted is what was read: ACLs, and what objects show beside them.
type granted struct {
	bindings []access.Binding
	config   access.Config
	// configured says that an object tells of the brokers' configuration, and kept that an operator
	// keeps all ACLs.
	configured, kept bool
	// proxied says that all its brokers see clients come from their own proxies.
	proxied bool
	// objects are those that write ACLs of the cluster.
	objects []*objects.ACLSource
	// undecided says why no ACL decides, and doubts what may allow more.
	undecided error
	doubts    []error
	meeting   *meeting
}

func (g *granted) index() *access.Index { return access.New(g.bindings, g.config) }

// aclsFlag adds the flag that says where the ACLs are.
func (r *rights) aclsFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&r.acls, "acls", nil,
		"`FILE`, directory or - with the ACLs: what kafka-acls.sh --list prints, or manifests with KafkaUsers; repeatable")
	_ = command.MarkFlagFilename("acls")
}

// bootstrapFlag adds the flag that names a broker to ask.
func (r *rights) bootstrapFlag(command *cobra.Command) {
	command.Flags().Var(&r.bootstrap, "bootstrap", "`HOST:PORT` of a broker whose ACLs are read, on a listener in plaintext that asks for no login")
}

// Flags adds what people say about a cluster beside its ACLs.
func (r *rights) clusterFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&r.cluster, "cluster", "", "`NAME` or NAMESPACE/NAME of the cluster's resource, where manifests are of several")
	flags.StringVar(&r.superUsers, "super-users", "", "the brokers' super.users: `PRINCIPAL;...`")
	flags.BoolVar(&r.openToAll, "allow-if-none", false, "the brokers have allow.everyone.if.no.acl.found=true")
	flags.StringVarP(&r.Namespace, "namespace", "n", "", "`NAMESPACE` of the objects that name none")
	r.ExcludeFlag(command)
}

// rolesFlag has a command read Roles that write ACLs down.
func (r *rights) rolesFlag(command *cobra.Command) {
	command.Flags().StringVar(&r.trustDomain, "trust-domain", "cluster.local", "trust `DOMAIN` of the mesh, for Roles of service accounts")
}

// inClusterFlags adds what reaches a cluster that is asked itself.
func (r *rights) inClusterFlags(command *cobra.Command) {
	cluster.Flags(command, &r.looks.Cluster)
	r.asks = true
}

// ask reads what --acls names, to answer from it, or else what the objects of the cluster say. wanted are
// workloads that have to be among these.
func (r *rights) ask(ctx context.Context, wanted ...named) (*granted, error) {
	switch fromFiles := len(r.acls) > 0 || r.bootstrap.Host != ""; {
	case !fromFiles && r.asks:
		return r.askCluster(ctx, wanted...)
	case !fromFiles:
		return nil, errors.New("say where the ACLs are, with --acls or --bootstrap")
	}
	all, err := r.read(ctx, r.acls, r.bootstrap)
	if err != nil {
		return nil, err
	}
	return all, all.undecided
}

// doubt says what may allow more than is known.
func (r *rights) doubt(all *granted) {
	for _, doubt := range all.doubts {
		r.Warn(doubt)
	}
}

// hidden says which properties of a broker add to its ACLs. It names them to those who may see its
// configuration, and no values.
func (r *rights) hidden(ctx context.Context, address string, failed error) (doubts []error) {
	if failed != nil || r.superUsers != "" || r.openToAll {
		return nil
	}
	set, err := broker.Set(ctx, address, "super.users", "allow.everyone.if.no.acl.found")
	if err != nil || len(set) == 0 {
		return nil
	}
	return []error{fmt.Errorf("%s has %s, and does not show it: say it with --super-users and --allow-if-none", address, strings.Join(set, " and "))}
}

// read reads the ACLs of files, and those of a broker if there is one. Nothing is answered without
// all of them, since what is missing may deny.
func (r *rights) read(ctx context.Context, names []string, from app.Address) (*granted, error) {
	all := &granted{meeting: &meeting{roles: newRoles(r.trustDomain)}}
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
			// As if it were named itself: of a manifest that cannot be read nothing is left out.
			again := &app.Input{Name: in.Name}
			if in.ReadsOnce() {
				again.Kept = file
			}
			manifests = append(manifests, again)
		}
	}
	if len(manifests)+len(r.ContextFiles) > 0 {
		unread, err := all.meeting.read(ctx, r.App, manifests)
		if err != nil {
			return nil, errors.Join(append(problems, err)...)
		}
		problems = append(problems, unread...)
	}
	problems = append(problems, r.choose(all))
	byRoles, err := all.meeting.roles.bindings(r.cluster, r.trustDomain)
	problems, all.bindings = append(problems, err), append(all.bindings, byRoles...)
	if from.Host != "" {
		live, err := broker.ACLs(ctx, from.String())
		problems, all.bindings = append(problems, err), append(all.bindings, live...)
		all.doubts = append(all.doubts, r.hidden(ctx, from.String(), err)...)
		names = append(slices.Clone(names), from.String())
	}
	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	if len(all.bindings) == 0 {
		r.Warn(fmt.Errorf("there are no ACLs in %s: if a command wrote it, has that failed?", strings.Join(names, ", ")))
	}
	return all, nil
}
