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
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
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

// statusResult is the JSON output of acl status.
type statusResult struct {
	Namespace string           `json:"namespace"`
	Bindings  []teamstatus.Row `json:"bindings"`
	Requests  []openRequest    `json:"requests"`
	// MoreRequests counts those that are only shown once others are answered.
	MoreRequests int `json:"moreRequests,omitempty"`
	// Access maps each Kafka cluster to the permissions on the namespace's names, by who granted them.
	Access map[string][]teamstatus.Grants `json:"access,omitempty"`
	// Delegated maps each Kafka cluster to the names that the namespace may grant.
	Delegated map[string][]string `json:"delegated"`
	// Revoking counts the revoked ACLs that Kafka still has.
	Revoking int `json:"revoking"`
	// Current is false if the Roles and bindings could not be compared with the status.
	Current bool `json:"current"`
	// Unknown lists the reasons why the result may be incomplete.
	Unknown []string `json:"unknown,omitempty"`
}

type openRequest struct {
	ID      string `json:"id"`
	Cluster string `json:"cluster"`
	teamstatus.Request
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
	reader, err := connect(ctx, s.cluster)
	if err != nil {
		return err
	}
	s.Namespace = cmp.Or(s.Namespace, s.cluster.Namespace())
	result, err := s.read(ctx, reader, names)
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
	for end := time.Now().Add(s.timeout); s.wait && (err != nil || !result.isFinal()); result, err = s.read(ctx, reader, names) {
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
	if err == nil && result.exitCode() != app.ExitOK {
		return app.Exit(result.exitCode(), nil)
	}
	return err
}

func connect(ctx context.Context, to kube.Cluster) (client.Reader, error) {
	config, err := to.Config()
	if err == nil {
		err = kube.Ping(ctx, config)
	}
	if err != nil {
		return nil, err
	}
	config.Timeout = kube.RequestTimeout
	return kube.NewClient(config)
}

func (s *statusOptions) read(ctx context.Context, reader client.Reader, names []string) (*statusResult, error) {
	status, err := teamstatus.Read(ctx, reader, s.Namespace)
	if err != nil {
		return nil, err
	}
	objects, err := teamstatus.ReadObjects(ctx, reader, s.Namespace)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	result := &statusResult{
		Namespace: s.Namespace, Bindings: append([]teamstatus.Row{}, status.Review(objects, names, time.Now())...),
		Requests: openRequests(status), Access: map[string][]teamstatus.Grants{}, Delegated: map[string][]string{}, Current: objects != nil,
	}
	if len(status.Clusters) == 0 {
		result.Unknown = append(result.Unknown, fmt.Sprintf("the Roles controller has reported nothing for namespace %s; check the name, and that the controller runs", s.Namespace))
	}
	for i := range status.Clusters {
		c := &status.Clusters[i]
		if result.Revoking += c.Revoking; len(c.Delegated) > 0 {
			result.Delegated[c.Name] = c.Delegated
		}
		if result.MoreRequests += c.MoreRequests; len(c.Owned) > 0 && len(names) == 0 {
			result.Access[c.Name] = append([]teamstatus.Grants{}, c.Access...)
		}
		if err := c.CheckComplete(s.Namespace, time.Now()); err != nil {
			result.Unknown = append(result.Unknown, "revoked access may still work, and there may be other grants and requests, because "+err.Error())
		}
		if c.Truncated && len(names) == 0 {
			result.Unknown = append(result.Unknown, "the status has no room for all bindings on Kafka cluster "+c.Name)
		}
	}
	return result, nil
}

func openRequests(status *teamstatus.Status) []openRequest {
	all := []openRequest{}
	for i := range status.Clusters {
		c := &status.Clusters[i]
		for _, request := range c.Requests {
			all = append(all, openRequest{request.ID(c.Name), c.Name, request})
		}
	}
	return all
}

func (r *statusResult) has(states ...teamstatus.State) bool {
	return slices.ContainsFunc(r.Bindings, func(row teamstatus.Row) bool { return slices.Contains(states, row.State) })
}

func (r *statusResult) exitCode() int {
	switch {
	case r.has(teamstatus.Refused, teamstatus.PartlyApplied, teamstatus.Requested):
		return app.ExitFindings
	case r.Revoking+len(r.Unknown) > 0 || slices.ContainsFunc(r.Bindings, func(row teamstatus.Row) bool { return row.State != teamstatus.Applied }):
		return app.ExitUnusable
	default:
		return app.ExitOK
	}
}

// isFinal reports whether waiting is of no further use.
func (r *statusResult) isFinal() bool {
	return r.exitCode() == app.ExitOK || !r.has(teamstatus.Pending) && slices.ContainsFunc(r.Bindings, func(row teamstatus.Row) bool { return row.Failed })
}
