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
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/verdict"
)

// canIOptions holds the flags of the can-i command.
type canIOptions struct {
	aclOptions
	clientFlags
	principal, as, host string
	to                  app.Address
	output              string
	// rejected is returned instead of a "yes" for a service account whose workload the brokers reject.
	rejected error
	// withoutMesh is true if --as resolved to a principal from anything but mesh identity.
	withoutMesh bool
}

func canICommand(a *app.App) *cobra.Command {
	q := &canIOptions{aclOptions: aclOptions{App: a, Selection: inventory.Selection{Weighs: true}}}
	command := &cobra.Command{
		Use:   "can-i produce|consume TOPIC | run CLIENT | OPERATION RESOURCE NAME",
		Short: "Check whether Kafka ACLs allow a client to do something",
		Long: `Check whether Kafka ACLs allow a client to do something, and show the deciding
ACL or the missing one. ACLs are evaluated as in Kafka's authorizer: Deny always
overrides Allow.

OPERATION is a Kafka operation such as read, write, describe or alter-configs.
RESOURCE is topic, group, transactional-id, delegation-token, user, or cluster
(which takes no NAME). "produce" and "consume" check all permissions that a
producer or consumer needs. As in a KRaft cluster, Create and Delete on the
cluster also allow creating and deleting every topic, despite a Deny ACL on it.

--partition N, or a topic name such as orders#3, asks about one partition. If
only a partition grant allows it, the brokers must have partition ACLs on.
Unless the input or --partition-acls shows whether they do, the answer is
unknown. It is also unknown for a consumer that needs the grant, if --as shows
that it has no mesh identity. Kafka Streams, sink connectors and MirrorMaker
read whole topics, so they take no partition.

"run" checks all permissions that a client's configuration requires, for Kafka
Connect workers, MirrorMaker 2, Kafka Streams applications and plain clients.
CLIENT is a properties file, or the KIND/NAME of a workload, KafkaConnect or
KafkaMirrorMaker2 in the manifests, which also becomes the default for --as. Add
topics that are not in the configuration with --consume and --produce. Without
CLIENT, only those are checked.

--acls takes a complete listing, such as that of kafka-acls.sh --list, or
manifests, such as Roles and KafkaUsers. An unparsable line is an error, because
it might be a Deny ACL.

--bootstrap reads the ACLs from a broker, which requires Describe on the
cluster. They are combined with any from --acls. Without --principal and --as,
the broker reports what the calling client may do with a topic or the cluster,
which requires no permission. --live reaches the brokers by port-forward
instead, with only a kubeconfig; this is full Kafka administration.

Without these flags, ACLs are read from the Roles, KafkaUsers, kafka-acls Jobs
and similar objects in the Kubernetes cluster, and principals from its pods. You
need permission to list those, namespaces, Services, and whatever else "sluice
audit" reads. Missing permissions are reported.

Identify the client with --principal, or with --as and a KafkaUser, a workload
such as deployment/checkout, or a service account. The listener determines the
principal of the last two, so the brokers are read from --acls, --context-file
or else the Kubernetes cluster. See "sluice principal".

The output starts with "yes" or "no".

Exit codes:
  0  yes
  1  no
  2  unknown, invalid usage or unreadable input`,
		Example: `  # Check whether a KafkaUser in the cluster can consume a topic in a group
  sluice can-i consume orders --group billing --as kafkauser/checkout -n kafka

  # Check whether a running Deployment can produce
  sluice can-i produce payments --as deployment/checkout -n shop

  # Use the ACLs that the brokers have
  sluice can-i produce payments --as deployment/checkout -n shop --live

  # Use a listing of the ACLs
  kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list > acls
  sluice can-i consume orders --group billing \
    --principal User:CN=checkout --acls acls

  # Use manifests that are not applied yet
  sluice can-i produce payments --as kafkauser/checkout --acls manifests/

  # Check a service account on brokers with mesh identity
  sluice can-i produce payments --as shop/checkout \
    --acls acls --context-file kafka.yaml

  # Check one partition
  sluice can-i produce payments --partition 3 --as deployment/till -n shop

  # Check a Kafka Connect worker with a sink connector for orders
  sluice can-i run connect-distributed.properties --consume orders \
    --group connect-archive --principal User:CN=connect --acls acls

  # Check a Kafka Streams application
  sluice can-i run --application-id totals --consume orders --produce totals \
    --as kafkauser/totals --acls manifests/

  # Ask a broker what the current pod may do
  sluice can-i write topic orders --bootstrap kafka.kafka:9092

  # Use the exit code in a script
  sluice can-i alter-configs topic orders --principal User:admin \
    --acls acls > /dev/null && echo yes`,
		Args: cobra.MinimumNArgs(1),
		RunE: app.Running(q.run),
		// With "[flags]", the usage line would exceed 80 columns.
		DisableFlagsInUseLine: true,
	}
	q.aclsFlag(command)
	q.bootstrapFlag(command)
	q.inClusterFlags(command)
	q.clusterFlags(command)
	q.partitionFlags(command)
	q.ContextFlag(command)
	q.SettingsFlag(command)
	flags := command.Flags()
	flags.StringVar(&q.principal, "principal", "", "the client's Kafka `PRINCIPAL`, such as User:CN=checkout")
	flags.StringVar(&q.as, "as", "", "identify the client by an object in the manifests or a service account: `KIND/NAME|NAMESPACE/ACCOUNT`")
	flags.Var(&q.to, "to", "broker `HOST:PORT`, if the principal for --as depends on the listener")
	flags.StringVar(&q.host, "host", "", "client IP `ADDRESS` as seen by the broker; 127.0.0.6 behind istio-proxy")
	q.addClientFlags(command)
	app.Choose(command, &q.output, "output", "o", "output format: `text|json`", "text", "json")
	return command
}

func (q *canIOptions) run(ctx context.Context, arguments []string) error {
	want, err := q.parseQuery(arguments)
	if err != nil {
		return err
	}
	if namespace, name, ok := (access.RoleSubject{Kind: "User", Name: q.as}).Account(); ok {
		q.as = namespace + "/" + name // kubectl's spelling, system:serviceaccount:NAMESPACE:NAME
	}
	if want.name != "" && q.principal == "" && q.as == "" {
		q.as = want.String()
	}
	if q.host != "" {
		if q.host, err = access.Host(q.host); err != nil {
			return fmt.Errorf("--host: %w", err)
		}
	}
	switch {
	case q.principal == "" && q.as == "" && q.brokers.given():
		result, err := q.queryBroker(ctx, want.request.Needs)
		if err != nil {
			return err
		}
		return q.finish(result)
	case (q.principal == "") == (q.as == ""):
		return errors.New("specify the client with either --principal or --as")
	}
	all, err := q.loadFor(ctx, q.workloads(want)...)
	if err != nil {
		return err
	}
	principal, err := q.resolvePrincipal(all)
	if err != nil {
		return err
	}
	request, err := q.requestOf(ctx, all.Inventory, want)
	if err != nil {
		return err
	}
	if err := q.settleAnswer(all, principal, request); err != nil {
		return err
	}
	result, err := q.answer(all, principal, request)
	if err != nil {
		return err
	}
	if result.Answer == yes && q.rejected != nil {
		return q.rejected
	}
	if result.Answer == no {
		q.printWarnings(all)
	}
	return q.finish(result)
}

// workloads returns the workloads named in the query. It also records the client of --as for selecting
// the Kafka cluster.
func (q *canIOptions) workloads(want query) (all []objectRef) {
	if want.name != "" {
		all = append(all, want.objectRef)
	}
	if as, ok := parseRef(q.as); ok && as != want.objectRef {
		all = append(all, as)
	}
	if as, ok := parseRef(q.as); ok {
		q.ClientsCluster = func(inv *inventory.Inventory) []pods.ClusterName { return q.clusterOfClient(inv, as) }
	}
	q.asked = func(object verdict.Object) bool {
		return slices.Contains(all, objectRef{strings.ToLower(object.Kind), object.Name})
	}
	if kind, name, _ := strings.Cut(q.as, "/"); strings.EqualFold(kind, "kafkauser") {
		q.User = name
	}
	return all
}

func (q *canIOptions) finish(result canIResult) error {
	if err := q.write(result); err != nil {
		return err
	}
	if result.Answer != yes {
		return app.Exit(app.ExitFindings, nil)
	}
	return nil
}

// settleAnswer returns an error if the answer of can-i depends on uncertain ACLs.
func (q *canIOptions) settleAnswer(all *inventory.Set, principal string, request access.Request) error {
	who := access.Requester{Principal: principal, Host: q.host}
	if q.host == "" && all.Proxied {
		who.Host = pods.ProxyAddress
	}
	return all.Settle(func(variant *inventory.Set) string {
		index := variant.Index()
		return fmt.Sprint(access.Allowed(index.Checks(who, request)), who.Host == "" && index.DecidingHost(principal, request) != "")
	})
}
