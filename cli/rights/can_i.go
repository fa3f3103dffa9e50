package rights

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// canIOptions holds the flags of the can-i command.
type canIOptions struct {
	questionOptions
	principal, as, host string
	output              string
	list                bool
	// client is the object that --as names, and account its service account if that gives its principal.
	client  objectref.Ref
	account access.RoleSubject
	// rejected is returned instead of a "yes" for a service account whose workload the brokers reject.
	rejected error
	// withoutMesh is true if --as resolved to a principal from anything but mesh identity.
	withoutMesh bool
}

func canICommand(a *app.App) *cobra.Command {
	q := &canIOptions{}
	q.App, q.Asks = a, true
	command := &cobra.Command{
		Use:   "can-i produce|consume TOPIC | VERB RESOURCE NAME | run CLIENT | --list",
		Short: "Check whether Kafka ACLs allow a client to do something",
		Long: `Check whether Kafka ACLs allow a client to do something. The output shows the
deciding ACL, or how to grant what is missing.

"produce" and "consume" check all that a producer or consumer needs. VERB is a
Kafka operation such as read, write or alter-configs. RESOURCE is topic, group,
transactional-id, delegation-token, user or cluster. "run" checks what the
configuration of a workload or a properties file requires.

RESOURCE may also be subject or connector. The answer is then that of the
sidecar of a schema registry or Kafka Connect; --to selects one of several.

Name the client with --as deploy/NAME, sa/NAME, kafkauser/NAME or another
KIND/NAME, or with --principal.

The ACLs come from the cluster's Roles, KafkaUsers and kafka-acls Jobs. -f and
-k read manifests or the output of kafka-acls.sh --list instead, and --live and
--bootstrap read the brokers.

Exit codes:
  0  yes
  1  no
  2  unknown, invalid usage or unreadable input`,
		Example: `  # Check whether a Deployment can produce, and get the Role if not
  sluice can-i produce orders --as deploy/checkout -n shop

  # Use the ACLs that the brokers have
  sluice can-i consume orders --group billing --as sa/billing -n shop --live

  # Use manifests that are not applied yet
  sluice can-i describe topics orders --as deploy/checkout -f manifests/

  # List all permissions of a principal
  sluice can-i --list --principal User:CN=checkout

  # Check whether it can create or change a connector
  sluice can-i write connector shop.archive --as deploy/checkout -n shop

  # Check all that a Kafka Connect worker needs
  sluice can-i run kafkaconnect/archive -n kafka`,
		ValidArgsFunction: q.completeQuestion,
		RunE:              app.Running(q.run),
		// With "[flags]", the usage line would exceed 80 columns.
		DisableFlagsInUseLine: true,
	}
	q.aclsFlag(command)
	q.bootstrapFlag(command)
	q.clusterFlags(command)
	q.partitionFlags(command)
	q.ContextFlag(command)
	q.SettingsFlag(command)
	q.identityFlags(command)
	flags := command.Flags()
	flags.BoolVar(&q.list, "list", false, "list all permissions of the client")
	flags.StringVar(&q.host, "host", "", "client IP `ADDRESS` as seen by the broker; 127.0.0.6 behind istio-proxy")
	q.addClientFlags(command)
	q.addRunFlags(command)
	app.Choose(command, &q.output, "output", "o", "output format: `text|json`", "text", "json")
	return command
}

func (q *canIOptions) run(ctx context.Context, arguments []string) (err error) {
	var request access.Request
	if q.Weighs = !q.list; q.list {
		err = q.checkList(arguments)
	} else {
		request, err = q.parseQuestion(arguments)
	}
	if err != nil {
		return err
	}
	if err := q.parseClient(); err != nil {
		return err
	}
	if q.host != "" {
		if q.host, err = access.Host(q.host); err != nil {
			return fmt.Errorf("--host: %w", err)
		}
	}
	isREST := restapi.Asked(request) != 0
	switch {
	case q.principal == "" && q.as == "" && q.brokers.given() && !q.list && !isREST:
		result, err := q.queryBroker(ctx, request.Needs)
		if err != nil {
			return err
		}
		return q.finish(result)
	case (q.principal == "") == (q.as == ""):
		return errNoClient
	}
	ctx = withFallback(ctx, &q.connection, q.Namespace, q.client.Namespace)
	if isREST {
		return q.answerREST(ctx, request)
	}
	all, err := q.loadFor(ctx)
	if err != nil {
		return err
	}
	principal, err := q.resolvePrincipal(all)
	if err != nil {
		return err
	}
	if q.list {
		return q.listPermissions(all, principal)
	}
	if request, err = q.requestOf(ctx, all.Inventory, request); err != nil {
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
		q.warnOfOwnConnectors(ctx, all, principal, request)
	}
	return q.finish(result)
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

// settleAnswer returns an error if the answer of can-i depends on hidden or uncertain ACLs.
func (q *canIOptions) settleAnswer(all *inventory.Set, principal string, request access.Request) error {
	if !all.Decides(request)(principal) {
		return fmt.Errorf("the answer for %s is unknown: %w", principal, all.Hidden)
	}
	who := access.Requester{Principal: principal, Host: q.host}
	if q.host == "" && all.Proxied {
		who.Host = pods.ProxyAddress
	}
	return all.Settle(func(variant *inventory.Set) string {
		index := variant.Index()
		return fmt.Sprint(access.Allowed(index.Checks(who, request)), who.Host == "" && index.DecidingHost(principal, request) != "")
	})
}
