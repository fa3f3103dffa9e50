package rights

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// subject is a workload, or a service account by itself if client is nil.
type subject struct {
	client  *links.Client
	account verdict.Object
}

func (s subject) names() []verdict.Object {
	if s.client == nil {
		return []verdict.Object{s.account}
	}
	return []verdict.Object{s.client.Object, s.account}
}

func subjectsOf(clients []*links.Client) (all []subject) {
	for _, client := range clients {
		all = append(all, subject{client, objectref.AccountOf(client.Account())})
	}
	return all
}

// split separates the clients among the arguments from the files. An existing file wins, and a missing
// one is reported as a file if it is named like a manifest.
func (p *principalOptions) split(arguments []string) (files []string, wanted []objectref.Ref) {
	for _, argument := range arguments {
		client, err := objectref.Parse(argument, p.Namespace)
		if err != nil || client.IsBare() || exists(argument) || slices.Contains(app.ManifestExtensions, strings.TrimPrefix(filepath.Ext(argument), ".")) {
			files = append(files, argument)
		} else {
			wanted = append(wanted, client)
		}
	}
	return append(files, p.files...), wanted
}

// load reads the files or the cluster, and returns the clients that the arguments select.
func (p *principalOptions) load(ctx context.Context, arguments []string) (inv *inventory.Inventory, selected []subject, err error) {
	files, wanted := p.split(arguments)
	preferred := ""
	if len(files) > 0 || len(wanted) > 0 && len(p.ContextFiles) > 0 {
		var deployment *app.Deployment
		if deployment, err = p.Deployment(ctx, files); err == nil {
			inv, err = p.Inventory(ctx, deployment.Inputs)
		}
	} else {
		preferred = p.connection.Cluster.Namespace()
		inv, err = p.loadRunning(ctx, wanted)
	}
	if err != nil {
		return nil, nil, err
	} else if len(wanted) == 0 {
		return inv, subjectsOf(inv.Clients), nil
	}
	all := subjectsOf(slices.Concat(inv.Clients, inv.Others))
	for _, account := range inv.Accounts() {
		all = append(all, subject{account: account})
	}
	for _, one := range wanted {
		found, err := objectref.Select(one, preferred, all, subject.names)
		if err == nil && len(found) == 0 {
			found, err = p.unseen(inv, one, preferred)
		}
		if err != nil {
			return nil, nil, errors.Join(append(inv.Unread, err)...)
		}
		selected = append(selected, found...)
	}
	return inv, selected, nil
}

// loadRunning reads the workloads in the cluster that the arguments may mean, or all.
func (p *principalOptions) loadRunning(ctx context.Context, wanted []objectref.Ref) (*inventory.Inventory, error) {
	candidates := slices.Clone(wanted)
	for _, one := range wanted {
		candidates = append(candidates, objectref.Ref{Name: one.Name}, objectref.Account("", one.Name))
	}
	if len(wanted) == 0 {
		candidates = []objectref.Ref{{Namespace: p.Namespace}}
	}
	ctx = withFallback(ctx, &p.connection, candidates[0].Namespace, p.Namespace)
	inv, err := loadCluster(ctx, p.App, &p.connection, system.Wanted{Running: candidates})
	if err != nil {
		return nil, fmt.Errorf("%w; to read manifests instead, pass them with -f", err)
	}
	return inv, nil
}

// unseen handles an argument that matches nothing. A service account has a principal even so.
func (p *principalOptions) unseen(inv *inventory.Inventory, wanted objectref.Ref, preferred string) ([]subject, error) {
	if wanted.IsAccount() && wanted.Namespace == "" {
		wanted.Namespace = preferred
	}
	known := wanted.Namespace == "" || inv.HasNamespace(wanted.Namespace)
	switch {
	case wanted.IsAccount() && wanted.Namespace == "":
		return nil, fmt.Errorf("the namespace of service account %s is unknown; set it with --namespace", wanted.Name)
	case wanted.IsAccount():
		if !known {
			p.Warn(fmt.Errorf("namespace %s is not in the input", wanted.Namespace))
		}
		return []subject{{account: objectref.AccountOf("ns/" + wanted.Namespace + "/sa/" + wanted.Name)}}, nil
	case !known:
		return nil, fmt.Errorf("%s is neither a file nor a workload: namespace %s is not in the input", wanted, wanted.Namespace)
	case inv.Roles.Live:
		return nil, noPodsError(inv, wanted)
	default:
		return nil, fmt.Errorf("%s is neither a file nor a workload%s of the manifests", wanted, wanted.Where())
	}
}
