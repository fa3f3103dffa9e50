package rights

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
)

func aclDecline(a *app.App) *cobra.Command {
	var in kube.Cluster
	command := &cobra.Command{
		Use:   "decline ID",
		Short: "Print the Role that declines another team's request",
		Long: `Print a Role without rules that declines a request for a name of your namespace.
"sluice acl status" lists the requests with their IDs. The command changes
nothing: pipe its output to kubectl apply, or commit it.

The requester's binding is then refused, which ends its --wait. A request that
changes gets a new ID, and opens again. To reconsider, delete the Role.

Declining revokes nothing. To take back an approval, delete its RoleBinding
first, and then decline the request that reopens.

Exit codes:
  0  the Role was printed
  2  invalid usage, or no such request`,
		Example: `  # Decline a request for a topic of namespace shop
  sluice acl decline billing/5d41402abc4b2a76b9719d91 -n shop |
    kubectl apply -f -`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			if len(arguments) != 1 {
				return errors.New("specify the ID of one request; sluice acl status lists them")
			}
			owner := cmp.Or(a.Namespace, in.Namespace())
			request, _, err := findRequest(ctx, in, owner, arguments[0])
			if err == nil {
				_, err = io.WriteString(a.Stdout, kafkaroles.DeclineManifest(owner, request.ID))
			}
			return err
		}),
	}
	command.Flags().StringVarP(&a.Namespace, "namespace", "n", "", "`NAMESPACE` that owns the name (default: that of the kubeconfig)")
	cluster.Flags(command, &in)
	return command
}
