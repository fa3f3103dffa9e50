package rights

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access/broker"
	"github.com/sluice-dev/sluice/cli/app"
)

// brokerFlags holds the flags that say how to reach a Kafka cluster.
type brokerFlags struct{ bootstrap app.Address }

// given reports whether the flags name a Kafka cluster.
func (f *brokerFlags) given() bool { return f.bootstrap.Host != "" }

// bootstrapFlag adds --bootstrap.
func (r *aclOptions) bootstrapFlag(command *cobra.Command) {
	command.Flags().Var(&r.brokers.bootstrap, "bootstrap", "`HOST:PORT` of a broker to read ACLs from; the listener must be plaintext without authentication")
}

// readBrokers adds the brokers' ACLs to all, and returns a name for their source.
func (r *aclOptions) readBrokers(ctx context.Context, all *aclSet) (string, error) {
	address := r.brokers.bootstrap.String()
	live, err := broker.ACLs(ctx, address)
	all.bindings = append(all.bindings, live...)
	all.warnings = append(all.warnings, r.hiddenConfig(ctx, address, err)...)
	return address, err
}

// hiddenConfig warns if the broker sets properties that allow more than its ACLs. A broker reports
// that they are set to clients that may describe its config, but hides their values.
func (r *aclOptions) hiddenConfig(ctx context.Context, address string, failed error) (warnings []error) {
	if failed != nil || r.superUsers != "" || r.openToAll {
		return nil
	}
	set, err := broker.Set(ctx, address, "super.users", "allow.everyone.if.no.acl.found")
	if err != nil || len(set) == 0 {
		return nil
	}
	return []error{fmt.Errorf("%s sets %s but hides the value; pass it with --super-users and --allow-if-none", address, strings.Join(set, " and "))}
}
