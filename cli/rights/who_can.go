package rights

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
)

func whoCanCommand(a *app.App) *cobra.Command {
	r := &aclOptions{App: a}
	var all bool
	var output string
	command := &cobra.Command{
		Use:   "who-can OPERATION RESOURCE NAME",
		Short: "List the principals that Kafka ACLs allow to do something",
		Long: `List the super users and every principal that has an ACL on a resource, and show
whether each may perform the operation. User:* stands for all other principals.
Arguments and ACL sources are the same as for can-i. For creating and deleting a
topic, the list includes the principals that have this operation on the cluster.

A principal that has only some partitions of a topic is listed as NO, with their
numbers. With --partition, ?? marks those that are allowed only if the brokers
have partition ACLs on, and the input does not show that.

With --all, list the permissions of all principals on all resources. If several
lines match a name, the one with the longest prefix applies. User:* stands for
every principal that is not listed separately. If its list is long, the others
end with "as User:*" instead of repeating it.`,
		Example: `  # List who can read a topic, according to the cluster's KafkaUsers
  sluice who-can read topic orders

  # Use the output of kafka-acls.sh --list instead
  sluice who-can read topic orders --acls acls

  # List all permissions that the manifests would grant
  sluice who-can --all --acls manifests/`,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			if all {
				return r.listAll(ctx, arguments, output == "json")
			}
			return r.listHolders(ctx, arguments, output == "json")
		}),
	}
	r.aclsFlag(command)
	r.bootstrapFlag(command)
	r.inClusterFlags(command)
	r.clusterFlags(command)
	r.partitionFlags(command)
	r.SettingsFlag(command)
	command.Flags().BoolVar(&all, "all", false, "list all permissions of all principals")
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (r *aclOptions) listAll(ctx context.Context, arguments []string, asJSON bool) error {
	switch {
	case len(arguments) > 0:
		return errors.New("--all takes no operation or resource")
	case r.partition != "":
		return errors.New("--all takes no --partition; it lists all partitions that have grants")
	}
	all, err := r.load(ctx)
	if err != nil {
		return err
	}
	r.printWarnings(all)
	if all.HasPartitionGrants() {
		r.warnOfSupport(all.Partitions)
	}
	empty := access.New(nil, access.Config{})
	return r.writeChanges(access.Compare(empty, all.Index()), asJSON, true)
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
	// input does not show that.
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
	case a.From != nil:
		return "only from " + strings.Join(a.From, ", ")
	case a.NotFrom != nil:
		return "not from " + strings.Join(a.NotFrom, ", ")
	default:
		return ""
	}
}

func (r *aclOptions) listHolders(ctx context.Context, arguments []string, asJSON bool) error {
	need, err := r.readNeed(arguments)
	if err != nil {
		return err
	}
	all, err := r.loadToList(ctx, need)
	if err != nil {
		return err
	}
	if all.HasGrantFor(need, "") {
		r.warnOfSupport(all.Partitions)
	}
	list := app.Array{To: r.Stdout, Opening: "[", Closing: "]\n"}
	var rows [][]string
	for _, item := range holdersOf(all, need) {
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

// loadToList loads the ACLs for who-can. It fails if the principals that meet a requirement depend on
// uncertain ACLs.
func (r *aclOptions) loadToList(ctx context.Context, need access.Requirement) (*inventory.Set, error) {
	r.Weighs = true
	all, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	r.printWarnings(all)
	err = all.Settle(func(variant *inventory.Set) string {
		var holders strings.Builder
		index := variant.Index()
		partitionsOf := index.GrantedPartitions(need)
		for _, one := range index.Holders(need) {
			var partitions []int32
			if !one.Allowed {
				partitions = partitionsOf(one.Principal)
			}
			if one.Principal != inventory.Bystander && (one.Allowed || one.By != nil || partitions != nil) {
				fmt.Fprintln(&holders, one.Principal, one.Allowed, one.From, partitions, inventory.RestsOnGrant(need, one.Decision))
			}
		}
		return holders.String()
	})
	return all, err
}
