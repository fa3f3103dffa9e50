package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/cli/aclinput"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
)

// statusOptions holds the flags of acl status.
type statusOptions struct {
	*app.App
	cluster kube.Cluster
	wait    bool
	timeout time.Duration
	output  string
}

func aclStatus(a *app.App) *cobra.Command {
	s := &statusOptions{App: a}
	command := &cobra.Command{
		Use:   "status [ROLEBINDING...]",
		Short: "Show whether a namespace's RoleBindings are applied in Kafka",
		Long: `Show what the Roles controller has made of each RoleBinding in a namespace, who
has access to the names that it owns, and the requests that wait for its answer.

A binding is applied, partly applied, refused, requested (it waits for the owner
of a name) or pending (the controller has not applied this version yet).
VERSION is the resourceVersion of its Role.

The command needs the namespace's view role, and no access to Kafka. To tell
whether the status is that of the latest change, which --wait requires, it also
needs to list the namespace's Roles and RoleBindings.

--wait waits for approvals and revocations too, and ends early if a binding is
refused or a request is declined.

Exit codes:
  0  all bindings are applied, and all revocations are done
  1  a binding is refused, partly applied or not approved
  2  pending, unknown or invalid usage`,
		Example: `  # Show a team's bindings, and the requests for its topics
  sluice acl status -n shop

  # In a pipeline, wait until Kafka has the change
  kubectl apply -f roles/
  sluice acl status -n shop --wait --timeout 2m`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              app.Running(s.run),
	}
	flags := command.Flags()
	flags.StringVarP(&a.Namespace, "namespace", "n", "", "`NAMESPACE` of the bindings (default: that of the kubeconfig)")
	flags.BoolVar(&s.wait, "wait", false, "wait until the bindings are applied")
	flags.DurationVar(&s.timeout, "timeout", 5*time.Minute, "longest `DURATION` of --wait")
	cluster.Flags(command, &s.cluster)
	app.Choose(command, &s.output, "output", "o", "output format: `text|json`", "text", "json")
	return command
}

const statusPoll = time.Second

func (s *statusOptions) run(ctx context.Context, names []string) error {
	if s.timeout <= 0 {
		return errors.New("--timeout must be positive, such as 2m")
	}
	for i, name := range names {
		if kind, rest, has := strings.Cut(name, "/"); has && strings.HasPrefix(strings.ToLower(kind), "rolebinding") {
			names[i] = rest
		}
	}
	reader, err := aclinput.Connect(ctx, s.cluster)
	if err != nil {
		return err
	}
	s.Namespace = cmp.Or(s.Namespace, s.cluster.Namespace())
	result, err := teamstatus.ReadReport(ctx, reader, s.Namespace, names)
	if err != nil {
		return err
	}
	if !result.Current {
		err := fmt.Errorf("it is unknown whether the status is that of the latest change; ask for permission to list roles and rolebindings in namespace %s", s.Namespace)
		if s.wait {
			return err
		}
		s.Warn(err)
	}
	// The API server may be unavailable for a moment.
	for end := time.Now().Add(s.timeout); s.wait && (err != nil || !isFinal(result)); result, err = teamstatus.ReadReport(ctx, reader, s.Namespace, names) {
		if time.Now().After(end) {
			s.Warn(fmt.Errorf("stopped waiting after %s", s.timeout))
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(statusPoll):
		}
	}
	if err == nil {
		err = s.write(result)
	}
	if err == nil && exitCode(result) != app.ExitOK {
		return app.Exit(exitCode(result), nil)
	}
	return err
}

func exitCode(r *teamstatus.Report) int {
	switch {
	case r.Has(teamstatus.Refused, teamstatus.PartlyApplied, teamstatus.Requested):
		return app.ExitFindings
	case r.Revoking+len(r.Unknown) > 0 || slices.ContainsFunc(r.Bindings, func(row teamstatus.Row) bool { return row.State != teamstatus.Applied }):
		return app.ExitUnusable
	default:
		return app.ExitOK
	}
}

// isFinal reports whether waiting is of no further use.
func isFinal(r *teamstatus.Report) bool {
	return exitCode(r) == app.ExitOK || !r.Has(teamstatus.Pending) && slices.ContainsFunc(r.Bindings, func(row teamstatus.Row) bool { return row.Failed })
}
