package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/links"
)

// This file relates Connect clusters and registries to the Roles of their Kafka cluster.

// Servers returns the Connect clusters or the registries, and both for restapi.AdminPath.
func (inv *Inventory) Servers(ctx context.Context, resource access.Resource) (all []*restserver.Server) {
	if inv.Workloads == nil {
		return nil
	}
	clients, state := inv.Workloads()
	for _, client := range clients {
		server := restserver.Of(ctx, client, state)
		if server.Has(resource) && !slices.ContainsFunc(all, func(other *restserver.Server) bool { return other.Object == server.Object }) {
			all = append(all, server)
		}
	}
	return all
}

// ChosenEndpoints returns those of a client's endpoints that belong to the chosen Kafka cluster.
func (sel *Selection) ChosenEndpoints(inv *Inventory, client *links.Client) []Endpoint {
	return slices.DeleteFunc(inv.Endpoints(client), func(to Endpoint) bool { return !sel.IsChosen(inv, to.Listener) })
}

// Owns reports whether the Roles of the chosen Kafka cluster can apply to a server, because it connects
// to no other.
func (sel *Selection) Owns(inv *Inventory, server *restserver.Server) bool {
	return len(inv.Endpoints(server.Client)) == 0 || len(sel.ChosenEndpoints(inv, server.Client)) > 0
}

// RolesOn returns the content of a server's policy. cluster is the value of --cluster. Unlike a question,
// a policy may rest on no assumption.
func RolesOn(inv *Inventory, cluster string, server *restserver.Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error) {
	all, sel := &Set{Inventory: inv}, &Selection{Cluster: cluster, ChangesACLs: true, Notify: func(error) {}}
	if sel.reached = inv.calledByController(cluster); cluster == "" {
		sel.reached = inv.ClusterOf([]*links.Client{server.Client}, links.Address{})
	}
	usesKafka := slices.ContainsFunc(server.Dials, func(to links.Address) bool { return server.UsageOf(to).Protocol == links.Kafka })
	brokers, err := sel.oneCluster(all)
	switch {
	case err != nil:
		return nil, err
	case !sel.Owns(inv, server):
		return nil, errors.New("it connects to another Kafka cluster than that of --cluster")
	case cluster == "" && usesKafka && len(brokers) > 0 && len(inv.Endpoints(server.Client)) == 0:
		return nil, errors.New("its Kafka cluster is not in the input; name it with --cluster NAMESPACE/NAME")
	}
	target, err := sel.roleTarget(all)
	if err := cmp.Or(err, errors.Join(all.Doubts...), sel.checkClusterLabels(all, target)); err != nil {
		return nil, err
	}
	return inv.Roles.ResolveREST(target, api, kafkaroles.Stored{Policy: stored}), nil
}

// Access returns what decides the requests to a server of the chosen Kafka cluster. If server is nil,
// only the Roles do.
func (sel *Selection) Access(ctx context.Context, all *Set, resource access.Resource, server *restserver.Server) (*restserver.Access, error) {
	inv := all.Inventory
	a := restserver.NewAccess(ctx, server, resource, cmp.Or(sel.TrustDomain, rolesconfig.DefaultTrustDomain), inv.Roles.Live)
	switch {
	case inv.Limited != nil:
		a.Hidden = fmt.Errorf("the grants of other namespaces are hidden; %s", inv.Limited.Missing)
	case len(inv.Roles.Unread) > 0:
		a.Hidden = errors.Unwrap(inv.Roles.Unread[0])
	default:
		target, err := sel.quiet().roleTarget(all)
		if err != nil {
			return nil, err
		}
		if slices.Equal(inv.Roles.Namespaces(), []string{""}) { // as in addDeclared
			target.Namespace = ""
		}
		a.Resolve(&inv.Roles.Objects, target)
		a.Hidden = sel.missingDelegations(all, target)
	}
	return a, nil
}
