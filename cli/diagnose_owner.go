package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
)

// This file turns the grant for a denied request into a request, if another team owns the name.

// readDelegations returns those in the context files, or else in the Kubernetes cluster. known is false
// if there is neither, or they cannot be read.
func readDelegations(ctx context.Context, a *app.App, in kube.Cluster, kafkaNamespaces []string) (all []kafkaroles.Delegations, known bool) {
	objects, err := readRoles(ctx, a, in)
	if err != nil {
		a.Warn(fmt.Errorf("the owners of names are unknown: %w", err))
	}
	if objects == nil || err != nil {
		return nil, false
	}
	if len(kafkaNamespaces) == 0 {
		kafkaNamespaces = objects.DelegatingNamespaces()
	}
	return objects.AllDelegations(kafkaNamespaces), len(a.ContextFiles) == 0 || len(objects.DelegatingNamespaces()) > 0
}

func readRoles(ctx context.Context, a *app.App, in kube.Cluster) (*kafkaroles.Objects, error) {
	if len(a.ContextFiles) > 0 {
		inv, err := a.Inventory(ctx, nil)
		if err != nil {
			return nil, err
		}
		return &inv.Roles.Objects, errors.Join(inv.Unread...)
	}
	config, err := in.Config()
	if err != nil {
		if in.Kubeconfig+in.Context == "" {
			err = nil // there is no cluster
		}
		return nil, err
	}
	a.Warn(fmt.Errorf("reading the owners of names from the cluster at %s; to work offline, pass the delegations with --context-file", config.Host))
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	config.Timeout = kube.RequestTimeout
	reader, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	return teamstatus.ReadObjects(ctx, reader, "")
}

// askOwner moves a grant to the client's namespace if another owns its name. It returns a comment, or "".
func (d *diagnoser) askOwner(grant *kafkaroles.Grant, client string) string {
	if client == "" || !kafkaroles.Delegable(grant.Needs[0].Resource) {
		return ""
	}
	all, known := d.delegations()
	if !known {
		return "If another team owns this name, ask it instead: add --role-namespace " + client + "."
	}
	var owners []string
	for _, one := range all {
		owners = slices.AppendSeq(owners, maps.Keys(one.Owners(grant.Needs)))
	}
	slices.Sort(owners)
	if owners = slices.Compact(owners); len(owners) == 0 || slices.Equal(owners, []string{client}) {
		return ""
	}
	grant.Namespace = client
	return fmt.Sprintf("This name belongs to namespace %q, so the command requests it. The owner answers with sluice acl status.", strings.Join(owners, " or "))
}
