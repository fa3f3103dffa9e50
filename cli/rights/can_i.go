package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// canIOptions holds the flags of the can-i command.
type canIOptions struct {
	questionOptions
	list bool
}

func canICommand(a *app.App) *cobra.Command {
	q := &canIOptions{}
	q.aclOptions = newOptions(a, inventory.Selection{Asks: true})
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
	flags.StringVar(&q.Host, "host", "", "client IP `ADDRESS` as seen by the broker; 127.0.0.6 behind istio-proxy")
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
	if q.Host != "" {
		if q.Host, err = access.Host(q.Host); err != nil {
			return fmt.Errorf("--host: %w", err)
		}
	}
	switch q.REST = restapi.Asked(request); {
	case q.Principal == "" && q.As == "" && q.Brokers.Given() && !q.list && q.REST == 0:
		return q.finish(q.QueryBroker(ctx, request.Needs))
	case (q.Principal == "") == (q.As == ""):
		return errNoClient
	}
	ctx = q.WithFallback(ctx, q.Namespace, q.Client.Namespace)
	read, answer := q.ReadWithClient, q.CanI
	if q.REST != 0 {
		read, answer = q.ReadREST, q.CanCall
	}
	all, err := read(ctx)
	if err != nil {
		return err
	}
	if !q.list {
		return q.finish(answer(ctx, all, request))
	}
	permissions, err := q.Permissions(all)
	if err != nil {
		return err
	}
	return q.writeChanges(permissions, q.output == "json", true)
}

// checkList rejects what would narrow the question of can-i --list.
func (q *canIOptions) checkList(arguments []string) error {
	if len(arguments) > 0 || q.Partition != "" || q.Host != "" {
		return errors.New("--list takes no verb, resource, --partition or --host")
	}
	return q.checkFlags("")
}

func (q *canIOptions) finish(result aclquery.Result, err error) error {
	if err != nil {
		return err
	}
	if err := q.write(result); err != nil {
		return err
	}
	if result.Answer != aclquery.Yes {
		return app.Exit(app.ExitFindings, nil)
	}
	return nil
}

func (q *canIOptions) write(result aclquery.Result) error {
	if q.output == "json" {
		return app.WriteJSON(q.Stdout, result)
	}
	style := q.OutputStyle()
	lead := style.Good(result.Answer + ":")
	if result.Answer == aclquery.No {
		lead = style.Bad(result.Answer + ":")
	}
	if _, err := fmt.Fprintf(q.Stdout, "%s %s\n", lead, cmp.Or(result.Principal, "this client")); err != nil {
		return err
	}
	rows := make([][]string, len(result.Because))
	for i, one := range result.Because {
		mark := " ok"
		if !one.Allowed {
			mark = " NO"
		}
		rows[i] = []string{mark, one.Need.String(), one.Reason}
	}
	if err := q.WriteTable(nil, rows); err != nil {
		return err
	}
	_, err := io.WriteString(q.Stdout, app.Notes(result.Assumptions, result.Fix))
	return err
}
