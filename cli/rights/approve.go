package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/cli/aclinput"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
)

// checkApproval rejects all that looks as if it would narrow the grant of --request.
func checkApproval(flags *pflag.FlagSet, arguments []string) (err error) {
	if !flags.Changed("request") {
		return nil
	}
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains([]string{"request", "namespace", "output", "kubeconfig", "kube-context", "context"}, flag.Name) {
			err = fmt.Errorf("--request grants exactly what was requested, so it takes no --%s", flag.Name)
		}
	})
	if len(arguments) > 0 {
		return errors.New("--request grants exactly what was requested, so it takes no verb or resource")
	}
	return err
}

// findRequest returns an open request to a namespace, and whether the controller has several Kafka clusters.
func findRequest(ctx context.Context, in kube.Cluster, owner, id string) (request *teamstatus.OpenRequest, several bool, err error) {
	reader, err := aclinput.Connect(ctx, in)
	if err != nil {
		return nil, false, err
	}
	status, err := teamstatus.Read(ctx, reader, owner)
	if err != nil {
		return nil, false, err
	}
	open := status.OpenRequests()
	at := slices.IndexFunc(open, func(one teamstatus.OpenRequest) bool { return one.ID == id })
	if at < 0 {
		return nil, false, fmt.Errorf("namespace %s has no open request with the ID %q, which changes with the request; sluice acl status -n %[1]s shows the current IDs", owner, id)
	}
	return &open[at], len(status.Clusters) > 1, nil
}

// approve prints a Role and a binding for each service account in the request of --request.
func (g *grantOptions) approve(ctx context.Context) error {
	owner := cmp.Or(g.Namespace, g.Connection.Cluster.Namespace())
	request, several, err := findRequest(ctx, g.Connection.Cluster, owner, g.request)
	if err != nil {
		return err
	}
	var manifests []string
	for _, account := range slices.Sorted(maps.Keys(request.Accounts)) {
		grant := kafkaroles.Grant{Namespace: owner, Subject: aclquery.AccountSubject(request.Namespace, account)}
		if several {
			grant.Cluster = request.Cluster
		}
		for _, b := range request.Accounts[account] {
			grant.Needs = append(grant.Needs, access.Requirement{Operation: b.Operation, Pattern: b.Pattern})
		}
		manifest, err := grant.Manifest()
		if err != nil {
			return fmt.Errorf("the request cannot be approved until namespace %s corrects it: %w", request.Namespace, err)
		}
		g.WarnOfDefault(grant.Subject)
		manifests = append(manifests, manifest)
	}
	return g.writeManifest(strings.Join(manifests, "---\n"))
}
