package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

func whoCanCommand(a *app.App) *cobra.Command {
	r := &questionOptions{aclOptions: aclOptions{App: a, Selection: inventory.Selection{Asks: true}}, anyClient: true}
	var all bool
	var output string
	command := &cobra.Command{
		Use:   "who-can produce|consume TOPIC | VERB RESOURCE NAME | --all",
		Short: "List the principals that Kafka ACLs allow to do something",
		Long: `List the super users and every principal that has an ACL on a resource, and show
whether each is allowed. User:* stands for all other principals.

The arguments and the sources of ACLs are those of "sluice can-i". Without
--group, "consume" only checks the topic. A warning names the clients that reach
a topic through the REST API of Kafka Connect.

With --all, list the permissions of all principals on all resources. If several
lines match a name, the one with the longest prefix applies.`,
		Example: `  # List who can write to a topic, according to the cluster's objects
  sluice who-can produce orders

  # Use the ACLs that the brokers have
  sluice who-can consume orders --group billing --live

  # Use the output of kafka-acls.sh --list
  sluice who-can delete topics orders -f acls.txt

  # List all permissions that an overlay would grant
  sluice who-can --all -k overlays/prod`,
		ValidArgsFunction:     r.completeQuestion,
		DisableFlagsInUseLine: true,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			if ctx = withFallback(ctx, &r.connection, r.Namespace); all {
				return r.listAll(ctx, arguments, output == "json")
			}
			return r.listHolders(ctx, arguments, output == "json")
		}),
	}
	r.aclsFlag(command)
	r.bootstrapFlag(command)
	r.clusterFlags(command)
	r.partitionFlags(command)
	r.ContextFlag(command)
	r.SettingsFlag(command)
	r.addClientFlags(command)
	command.Flags().Var(&r.to, "to", "`HOST:PORT` of the registry or Kafka Connect, if there are several")
	command.Flags().BoolVar(&all, "all", false, "list all permissions of all principals")
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (r *questionOptions) listAll(ctx context.Context, arguments []string, asJSON bool) error {
	switch {
	case len(arguments)+len(r.groups) > 0 || r.transactionalID != "":
		return errors.New("--all takes no operation or resource")
	case r.partition != "":
		return errors.New("--all takes no --partition; it lists all partitions that have grants")
	}
	all, err := r.load(ctx)
	if err != nil {
		return err
	}
	r.printWarnings(all)
	if all.Hidden != nil {
		r.Warn(fmt.Errorf("further permissions are unknown: %w", all.Hidden))
	}
	if all.HasPartitionGrants() {
		r.selected().WarnOfSupport(all.Partitions)
	}
	empty := access.New(nil, access.Config{})
	return r.writeChanges(append(access.Compare(empty, all.Index()), restapi.Compare(nil, all.REST)...), asJSON, true)
}

// holder is one item of the JSON output of who-can.
type holder struct {
	Principal string `json:"principal"`
	Allowed   bool   `json:"allowed"`
	Reason    string `json:"reason"`
	addresses
	// Partitions lists those that grants allow, if the whole topic is not allowed.
	Partitions []int32 `json:"partitions,omitempty"`
	// Unknown is true if the principal is allowed only if the brokers have partition ACLs on, and the
	// input does not show that, or if the user may not see its ACLs.
	Unknown bool `json:"unknown,omitempty"`
}

// holdersOf returns the items of who-can.
func holdersOf(g *inventory.Set, need access.Requirement) (items []holder) {
	index := g.Index()
	partitionsOf := index.GrantedPartitions(need)
	for _, one := range index.Holders(need) {
		item := holder{Principal: one.Principal, Allowed: one.Allowed, Reason: explainDecision(need, one.Decision), addresses: addresses{one.From.Only, one.From.But}}
		if !one.Allowed || one.From.Only != nil {
			item.Partitions = partitionsOf(one.Principal)
		}
		switch {
		case item.Partitions != nil && one.Allowed:
			item.Reason += "; from other addresses " + onlyPartitions(item.Partitions, g.Partitions)
		case item.Partitions != nil:
			item.Reason = onlyPartitions(item.Partitions, g.Partitions)
		case !g.Partitions.On && inventory.RestsOnGrant(need, one.Decision):
			item.Allowed, item.Unknown, item.Reason = false, true, item.Reason+ifPartitionACLs
		case one.Allowed && one.Through == 0 && one.From.Only == nil && lacksDescribe(index, access.Requester{Principal: one.Principal}, need):
			item.Reason += "; Describe is denied, which stops only ordinary clients"
		}
		items = append(items, item)
	}
	return items
}

// addresses restricts an entry to client addresses. If both fields are empty, it applies to all.
type addresses struct {
	From    []string `json:"from,omitempty"`
	NotFrom []string `json:"notFrom,omitempty"`
}

func (a addresses) String() string {
	switch {
	case a.From != nil && a.NotFrom != nil:
		return "only from " + strings.Join(a.From, ", ") + ", and not from " + strings.Join(a.NotFrom, ", ")
	case a.From != nil:
		return "only from " + strings.Join(a.From, ", ")
	case a.NotFrom != nil:
		return "not from " + strings.Join(a.NotFrom, ", ")
	default:
		return ""
	}
}

func (r *questionOptions) listHolders(ctx context.Context, arguments []string, asJSON bool) error {
	request, err := r.parseQuestion(arguments)
	if err != nil {
		return err
	}
	find := r.kafkaHolders
	if restapi.Asked(request) != 0 {
		find = r.restHolders
	}
	items, err := find(ctx, request)
	if err != nil {
		return err
	}
	list := app.Array{To: r.Stdout, Opening: "[", Closing: "]\n"}
	var rows [][]string
	for _, item := range items {
		if asJSON {
			if err := list.Add(item); err != nil {
				return err
			}
			continue
		}
		mark := "ok"
		if item.Unknown {
			mark = "??"
		} else if !item.Allowed {
			mark = "NO"
		}
		rows = append(rows, []string{mark, item.Principal, item.Reason, item.String()})
	}
	if asJSON {
		return list.End()
	}
	return r.WriteTable(nil, rows)
}

func (r *questionOptions) kafkaHolders(ctx context.Context, request access.Request) ([]holder, error) {
	if r.to.Host != "" {
		return nil, errors.New("--to is only for subjects and connectors; select a Kafka cluster with --cluster")
	}
	all, err := r.loadToList(ctx, request)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return all.HasGrantFor(need, "") }) {
		r.selected().WarnOfSupport(all.Partitions)
	}
	items := markHidden(all, request, holdersOfRequest(all, request))
	r.warnOfConnect(ctx, all, request, items)
	return items, nil
}

// loadToList loads the ACLs for who-can. It fails if the principals that may make a request depend on
// uncertain ACLs.
func (r *aclOptions) loadToList(ctx context.Context, request access.Request) (*inventory.Set, error) {
	r.Weighs = true
	all, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	r.printWarnings(all)
	needs := slices.Clone(request.Needs)
	if request.Client { // a Deny on Describe stops a client too
		for _, need := range request.Needs {
			needs = append(needs, access.Requirement{Operation: access.Describe, Pattern: need.Pattern})
		}
	}
	err = all.Settle(func(variant *inventory.Set) string {
		var holders strings.Builder
		for _, need := range needs {
			describeHolders(&holders, variant.Index(), need)
		}
		return holders.String()
	})
	return all, err
}

// describeHolders writes a text that is equal for equal answers.
func describeHolders(to *strings.Builder, index *access.Index, need access.Requirement) {
	partitionsOf := index.GrantedPartitions(need)
	for _, one := range index.Holders(need) {
		var partitions []int32
		if !one.Allowed {
			partitions = partitionsOf(one.Principal)
		}
		if one.Principal != inventory.Bystander && (one.Allowed || one.By != nil || partitions != nil) {
			fmt.Fprintln(to, need, one.Principal, one.Allowed, one.From, partitions, inventory.RestsOnGrant(need, one.Decision))
		}
	}
}
