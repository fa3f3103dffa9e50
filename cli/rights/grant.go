package rights

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// grantOptions holds the flags of acl grant, which names a request and a client as can-i does.
type grantOptions struct {
	canIOptions
	roleNamespace, request string
	// component is the value of --for.
	component string
}

func aclGrant(a *app.App) *cobra.Command {
	g := &grantOptions{}
	g.App, g.Weighs = a, true
	command := &cobra.Command{
		Use:   "grant produce|consume TOPIC | VERB RESOURCE NAME --as CLIENT",
		Short: "Print the Role and RoleBinding that grant a permission",
		Long: `Print the smallest Role and RoleBinding that give a client a Kafka permission.
The command changes nothing: pipe its output to kubectl apply, or commit it. The
Roles controller then creates the ACLs. To revoke them, delete both objects.

The arguments are those of "sluice can-i". A name that ends in * is a prefix.
CLIENT is KIND/NAME, such as deploy/checkout or sa/checkout.

Both objects go in Kafka's namespace. Sluice finds that and the client's service
account in the cluster, or in the manifests of -f and -k. It needs neither with
--as sa/NAME, -n and --cluster NAMESPACE/NAME.

With --for, it derives the permissions from a workload's config: the internal
topics, groups and transactional IDs of a Kafka Connect worker, a schema
registry, MirrorMaker or a Streams application. Add the topics of connectors and
streams with --consume, --produce and --group.

With --request, it prints the objects that approve another team's request for a
name of namespace -n. "sluice acl status" lists those requests.

Exit codes:
  0  the objects were printed
  2  invalid usage or unreadable input`,
		Example: `  # Let a Deployment write to a topic
  sluice acl grant produce orders --as deploy/checkout -n shop |
    kubectl apply -f -

  # Let it read a topic in a consumer group, using manifests
  sluice acl grant consume orders --group billing --as deploy/billing -f k8s/

  # Let a service account manage all topics with a prefix
  sluice acl grant create,delete topics 'shop.*' --as sa/admin -n shop \
    --cluster kafka/events

  # Grant a name that is delegated to your team's namespace
  sluice acl grant produce shop.orders --as sa/till -n shop \
    --cluster kafka/events --role-namespace shop

  # Let a Connect worker start, and run a sink on one topic
  sluice acl grant --for deploy/connect -n kafka \
    --consume orders --group connect-archive

  # Approve a request
  sluice acl grant --request billing/5d41402abc4b2a76b9719d91 -n shop`,
		ValidArgsFunction:     g.completeQuestion,
		DisableFlagsInUseLine: true,
		RunE:                  app.Running(g.run),
		Args: func(command *cobra.Command, arguments []string) error {
			return checkApproval(command.LocalFlags(), arguments)
		},
	}
	g.aclsFlag(command)
	g.kubeconfigFlags(command)
	g.clusterFlags(command)
	g.partitionFlags(command)
	g.ContextFlag(command)
	g.SettingsFlag(command)
	g.identityFlags(command)
	g.addClientFlags(command)
	g.addRunFlags(command)
	flags := command.Flags()
	flags.StringVar(&g.roleNamespace, "role-namespace", "", "`NAMESPACE` for both objects, to grant its delegated names or request others (default: Kafka's)")
	flags.StringVar(&g.ClusterLabel, "cluster-label", "", "limit the binding to the Kafka cluster with this `NAME` in rbacSync.clusters (default: only if needed)")
	flags.StringVar(&g.component, "for", "", "grant what `WORKLOAD` itself needs: Kafka Connect, a registry, MirrorMaker or a Streams application")
	flags.StringVar(&g.request, "request", "", "approve the request with this `ID` from sluice acl status")
	app.Choose(command, &g.output, "output", "o", "output format: `yaml|json`", "yaml", "json")
	return command
}

var errNoKafkaNamespace = errors.New("cannot determine Kafka's namespace, where the Role belongs; name it with --cluster NAMESPACE/NAME, or add the brokers' manifests with -f")

func (g *grantOptions) run(ctx context.Context, arguments []string) error {
	if g.request != "" {
		return g.approve(ctx)
	}
	if g.firstStart = g.component != ""; g.firstStart {
		if len(arguments) > 0 {
			return errors.New("--for derives the permissions from the workload's config, so it takes no verb; add topics with --consume and --produce")
		}
		arguments = []string{run, g.component}
	}
	request, err := g.parseQuestion(arguments)
	if err != nil {
		return err
	}
	if err := g.parseClient(); err != nil {
		return err
	}
	if (g.principal == "") == (g.as == "") {
		return errNoClient
	}
	ctx = withFallback(ctx, &g.connection, g.roleNamespace, g.Namespace, g.client.Namespace)
	resource := restapi.Asked(request)
	if resource != 0 {
		g.ClientsCluster = func(inv *inventory.Inventory) []pods.ClusterName {
			return clusterOfServers(inv, g.restServers(ctx, inv, resource, g.clients(inv)), g.clients(inv))
		}
	}
	all, err := g.loadAny(ctx)
	if err != nil {
		return err
	}
	principal := g.principal
	if resource == 0 {
		principal, err = g.grantee(all)
	} else if principal == "" {
		_, err = g.restClient(all)
	}
	if err != nil {
		return err
	}
	if request, err = g.requestOf(ctx, all.Inventory, request); err != nil {
		return err
	}
	for i := range request.Needs {
		need := &request.Needs[i]
		if prefix, ok := strings.CutSuffix(need.Name, "*"); ok && prefix != "" && !need.Prefixed {
			need.Name, need.Prefixed = prefix, true
		}
	}
	place, err := g.selected().PlaceRole(all, principal, g.account, g.roleNamespace)
	if err != nil {
		return err
	}
	if place.KafkaNamespace() == "" {
		return errNoKafkaNamespace
	}
	place.Needs = request.Needs
	manifest, err := place.Manifest()
	if err != nil {
		return err
	}
	doubts, err := g.selected().CheckGrant(all, place, request)
	if err != nil {
		return err
	}
	for _, doubt := range slices.Concat(place.Doubts, doubts) {
		g.Warn(doubt)
	}
	g.warnOfDefault(place.Subject)
	g.warnOfOwnGrant(request)
	return g.writeManifest(manifest)
}

// warnOfOwnGrant reports where the result of --for is more or less than the user may expect.
func (g *grantOptions) warnOfOwnGrant(request access.Request) {
	switch {
	case !g.firstStart || g.registry != 0:
	case slices.ContainsFunc(request.Needs, func(need access.Requirement) bool {
		return need.Resource == access.Cluster && need.Operation == access.Alter
	}):
		g.Warn(errors.New("this makes MirrorMaker a Kafka administrator, because it copies ACLs; to avoid that, set sync.topic.acls.enabled=false"))
	case g.alias == "" && len(g.reads)+len(g.writes) == 0:
		g.Warn(errors.New("this covers only its internal topics; add those that it reads and writes with --consume and --produce, and a sink connector's group with --group"))
	}
}

func (g *grantOptions) warnOfDefault(subject access.RoleSubject) {
	if subject.Kind == "ServiceAccount" && subject.Name == topology.DefaultAccount {
		g.Warn(fmt.Errorf("this grants to every pod in namespace %s that has no service account of its own; give the client one first", subject.Namespace))
	}
}

// loadAny reads the files or the cluster. Unlike can-i, it needs no ACLs, and it does without the
// cluster if the flags say enough.
func (g *grantOptions) loadAny(ctx context.Context) (*inventory.Set, error) {
	all := &inventory.Set{Inventory: &inventory.Inventory{}}
	if len(g.acls)+len(g.ContextFiles) > 0 {
		if err := g.readManifests(ctx, g.acls, all); err != nil {
			return nil, err
		}
		return all, nil
	}
	var err error
	if all.Inventory, err = loadCluster(ctx, g.App, &g.connection, system.Wanted{Running: g.workloadsOrAccount(), Templates: g.workloads()}); err == nil {
		preferred := g.connection.Cluster.Namespace()
		g.pin(all.Inventory, preferred)
		if client, err := find(all.Inventory, g.client); err == nil && g.client.IsWorkload() && g.client.Namespace == "" {
			g.Warn(fmt.Errorf("%s is not in namespace %s, so this grants to %s", g.as, preferred, client.Object))
		}
		if err = g.choose(all); err == nil || all.Inventory.Limited == nil {
			return all, err
		}
	}
	_, unconfigured := g.connection.Cluster.Config()
	switch {
	case len(g.workloads()) > 0 || g.client.Kind == objectref.KafkaUser || !strings.Contains(g.Cluster, "/") && g.SettingsFile == "":
		return nil, fmt.Errorf("%w; to work without the cluster, pass manifests with -f, or use --as sa/NAME -n NAMESPACE --cluster NAMESPACE/NAME", err)
	case unconfigured != nil && g.connection.Cluster.Kubeconfig+g.connection.Cluster.Context != "":
		return nil, err
	case unconfigured == nil:
		g.Warn(fmt.Errorf("the grant is not checked against the cluster: %w", err))
		if g.client.IsAccount() && g.client.Namespace == "" {
			g.client.Namespace = g.connection.Cluster.Namespace()
		}
	}
	settings, err := g.Settings()
	return &inventory.Set{Inventory: &inventory.Inventory{Roles: inventory.RoleSource{KafkaNamespaces: settings.Roles.Namespaces}}}, err
}

// grantee returns the principal to bind, or sets g.account.
func (g *grantOptions) grantee(all *inventory.Set) (string, error) {
	inv := all.Inventory
	switch {
	case g.client.IsAccount():
		g.account = accountSubject(g.client.Namespace, g.client.Name)
		if len(inv.Listeners) > 0 && !slices.ContainsFunc(inv.Listeners, mayKnowAccounts) {
			g.Warn(errors.New("the brokers do not use mesh identity or tokens, so a grant to a service account has no effect until one is enabled"))
		}
		if err := g.checkAccount(all); err != nil {
			return "", fmt.Errorf("--as: %w", err)
		}
		if inv.Limited == nil && inv.HasNamespace(g.client.Namespace) && len(matching(g.client, inv.Accounts())) == 0 {
			g.Warn(fmt.Errorf("found no workload with service account %s/%s; check its name and --namespace", g.client.Namespace, g.client.Name))
		}
		return "", nil
	case !g.client.IsWorkload():
		return g.resolvePrincipal(all)
	}
	principal, unknown := g.resolvePrincipal(all)
	if principal == access.Anonymous {
		return "", fmt.Errorf("%s connects as %s, like every client that does not authenticate; enable mesh identity, and see sluice principal", g.as, principal)
	}
	client, err := find(inv, g.client)
	if unknown == nil || err != nil {
		return principal, unknown
	}
	// A client may be granted access before it has a sidecar, or without the brokers' manifests.
	endpoints := inv.EndpointsOf(client, links.Address(g.to))
	if slices.ContainsFunc(endpoints, func(to inventory.Endpoint) bool { return !mayKnowAccounts(*to.Listener) }) ||
		len(inv.Listeners) > 0 && (!slices.ContainsFunc(inv.Listeners, mayKnowAccounts) || len(endpoints) == 0 && g.to.Host != "") {
		return "", unknown
	}
	account := objectref.AccountOf(client.Account())
	if account.Namespace == "" {
		return "", fmt.Errorf("the namespace of %s is unknown; set it with --namespace", client.Object)
	}
	g.Warn(fmt.Errorf("granting to the service account of %s, which counts only if it connects with mesh identity or its token: %s", client.Object, strings.TrimPrefix(unknown.Error(), "--as: ")))
	g.account = accountSubject(account.Namespace, account.Name)
	return "", nil
}

func mayKnowAccounts(listener pods.ClientListener) bool {
	return inventory.KnowsAccounts(&listener) || listener.By == pods.KnownUnseen
}

func (g *grantOptions) writeManifest(manifest string) error {
	if g.output != "json" {
		_, err := io.WriteString(g.Stdout, manifest)
		return err
	}
	list := struct {
		APIVersion string            `json:"apiVersion"`
		Kind       string            `json:"kind"`
		Items      []json.RawMessage `json:"items"`
	}{APIVersion: "v1", Kind: "List"}
	for text := range strings.SplitSeq(manifest, "\n---\n") {
		item, err := yaml.YAMLToJSON([]byte(text))
		if err != nil {
			return err
		}
		list.Items = append(list.Items, item)
	}
	return app.WriteJSON(g.Stdout, list)
}
