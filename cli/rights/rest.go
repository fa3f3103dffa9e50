package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

// This file answers can-i and who-can for subjects and connectors, which a sidecar enforces.

// restServers returns the servers that a question is about: the one at --to, or else those that the
// clients use, or else all.
func (q *questionOptions) restServers(ctx context.Context, inv *inventory.Inventory, resource access.Resource, clients []*links.Client) []*restserver.Server {
	all := inv.Servers(ctx, resource)
	if q.to.Host != "" {
		from := topology.Origin{Namespace: q.Namespace}
		if len(clients) > 0 {
			from = inventory.OriginOf(clients[0])
		}
		return slices.DeleteFunc(all, func(server *restserver.Server) bool { return !server.IsAt(ctx, from, links.Address(q.to)) })
	}
	used := slices.DeleteFunc(slices.Clone(all), func(server *restserver.Server) bool {
		return !slices.ContainsFunc(clients, func(client *links.Client) bool { return server.IsUsedBy(ctx, client) })
	})
	if len(used) > 0 {
		return used
	}
	return all
}

// loadREST reads the Roles and the servers. clientsOf returns the workloads that the question is about.
func (q *questionOptions) loadREST(ctx context.Context, resource access.Resource, clientsOf func(*inventory.Inventory) []*links.Client, wanted ...objectref.Ref) (*inventory.Set, []*restserver.Access, error) {
	if len(q.brokers.bootstrap) > 0 {
		return nil, nil, fmt.Errorf("brokers know nothing of %ss; omit --bootstrap to ask the Kubernetes cluster, or pass manifests with -f", resource.Word())
	}
	var servers []*restserver.Server
	inspect := q.inspect
	q.ACLsOnly, q.Weighs = true, true
	q.inspect = func(inv *inventory.Inventory, preferred string) {
		if inspect != nil {
			inspect(inv, preferred)
		}
		servers = q.restServers(ctx, inv, resource, clientsOf(inv))
	}
	q.ClientsCluster = func(inv *inventory.Inventory) []pods.ClusterName {
		return clusterOfServers(inv, servers, clientsOf(inv))
	}
	all, err := q.loadDeclared(ctx, wanted...)
	if err != nil {
		return nil, nil, err
	}
	servers = slices.DeleteFunc(servers, func(server *restserver.Server) bool { return !q.Owns(all.Inventory, server) })
	switch {
	case len(servers) > 0:
	case all.Inventory.Limited != nil:
		return nil, nil, fmt.Errorf("the answer is unknown, because no %s is visible from namespace %s; sluice acl status shows your bindings and who has access to your names, or %s",
			restapi.Product(resource), all.Inventory.Limited.Namespace, all.Inventory.Limited.Missing)
	case q.to.Host != "":
		return nil, nil, fmt.Errorf("--to: found no %s at %s; add the manifests of the server and its Service with --context-file", restapi.Product(resource), q.to.String())
	default:
		q.Warn(fmt.Errorf("found no %s, so this is what the Roles allow; only a server with the policy from sluice companions enforces them", restapi.Product(resource)))
		servers = append(servers, nil)
	}
	targets := make([]*restserver.Access, len(servers))
	for i, server := range servers {
		if targets[i], err = q.selected().Access(ctx, all, resource, server); err != nil {
			return nil, nil, err
		}
		if why := targets[i].Unenforced; why != nil {
			q.Warn(fmt.Errorf("%s may not enforce Roles: %w", server.Object, why))
		}
	}
	return all, targets, nil
}

// clusterOfServers returns the Kafka cluster that the servers connect to, or else that of the clients.
func clusterOfServers(inv *inventory.Inventory, servers []*restserver.Server, clients []*links.Client) []pods.ClusterName {
	var connected []*links.Client
	for _, server := range servers {
		connected = append(connected, server.Client)
	}
	if names := inv.ClusterOf(connected, links.Address{}); names != nil {
		return names
	}
	return inv.ClusterOf(clients, links.Address{})
}

// loadDeclared reads the files, or else the Kubernetes cluster, whether or not they have ACLs.
func (r *aclOptions) loadDeclared(ctx context.Context, wanted ...objectref.Ref) (*inventory.Set, error) {
	all := &inventory.Set{Inventory: &inventory.Inventory{}}
	if len(r.acls) > 0 {
		err := r.readManifests(ctx, r.acls, all)
		for _, doubt := range inventory.Limited(all.Doubts) {
			r.Warn(doubt)
		}
		return all, err
	}
	var err error
	if all.Inventory, err = loadCluster(ctx, r.App, &r.connection, system.Wanted{Running: wanted}); err != nil {
		return nil, fmt.Errorf("%w; to read manifests instead, pass them with -f", err)
	}
	r.inspect(all.Inventory, r.connection.Cluster.Namespace())
	return all, r.choose(all)
}

// decide returns the reasons for a request, and its answer.
func (q *questionOptions) decide(ctx context.Context, target *restserver.Access, principal string, from *links.End, request access.Request) (answer mesh.Answer, reasons []reason) {
	answer = mesh.Yes
	for _, need := range request.Needs {
		decision := target.Decide(ctx, principal, from, need)
		if by := decision.By; by != nil && restapi.Is(*by) {
			decision.Because = describeACL(by)
		} else if by != nil {
			decision.Because = by.Operation.String() + " on " + by.Pattern.String() + forAll(by)
		}
		if decision.Stale != nil && !q.warnedOfStale {
			q.warnedOfStale = true
			q.Warn(decision.Stale)
		}
		if detour := target.Detour(principal, need.Resource); decision.Answer == mesh.No && detour != "" {
			decision.Because += "; however, " + detour
		}
		if links.Compare(decision.Answer, answer) < 0 {
			answer = decision.Answer
		}
		reasons = append(reasons, reasonFor(need, decision.Answer == mesh.Yes, decision.Because))
	}
	return answer, reasons
}

// summary joins the reasons that explain an answer.
func summary(answer mesh.Answer, reasons []reason) string {
	var texts []string
	for _, one := range reasons {
		if one.Allowed == (answer == mesh.Yes) {
			texts = append(texts, one.Reason)
		}
	}
	return strings.Join(slices.Compact(texts), "; ")
}

func serversDiffer(a, b *restserver.Access) error {
	return fmt.Errorf("the answers for %s and %s differ; select one with --to HOST:PORT", a.Server.Object, b.Server.Object)
}

var errNoAccount = errors.New("a sidecar knows only service accounts; name a workload or a service account with --as")

// restClient sets q.account, and returns the client's pods if they are known.
func (q *canIOptions) restClient(all *inventory.Set) (*links.End, error) {
	switch {
	case q.client.IsAccount():
		q.account = accountSubject(q.client.Namespace, q.client.Name)
		return nil, q.checkAccount(all)
	case !q.client.IsWorkload():
		return nil, errNoAccount
	}
	client, err := find(all.Inventory, q.client)
	if err != nil {
		return nil, err
	}
	account := objectref.AccountOf(client.Account())
	if q.account = accountSubject(account.Namespace, account.Name); account.Namespace == "" {
		return nil, fmt.Errorf("the namespace of %s is unknown; set it with --namespace", client.Object)
	}
	return client.End, nil
}

// answerREST is can-i for a subject or a connector.
func (q *canIOptions) answerREST(ctx context.Context, request access.Request) error {
	all, targets, err := q.loadREST(ctx, restapi.Asked(request), q.clients, q.workloadsOrAccount()...)
	if err != nil {
		return err
	}
	var from *links.End
	if q.principal == "" {
		if from, err = q.restClient(all); err != nil {
			return fmt.Errorf("--as: %w", err)
		}
	}
	var result canIResult
	for i, target := range targets {
		principal := q.principal
		if principal == "" {
			principal = target.API.Principal(q.account.Namespace, q.account.Name)
		} else if _, _, ok := target.API.Account(principal); !ok {
			return fmt.Errorf("--principal: %w", errNoAccount)
		}
		answer, reasons := q.decide(ctx, target, principal, from, request)
		q.warnOfNativeAPI(ctx, all.Inventory, target)
		switch {
		case answer == mesh.Unknown:
			return fmt.Errorf("the answer for %s is unknown: %s", principal, summary(answer, reasons))
		case i > 0 && string(answer) != result.Answer:
			return serversDiffer(targets[0], target)
		case i == 0:
			result = canIResult{Answer: string(answer), Principal: principal, Because: reasons}
		}
	}
	result.Fix = q.restRemedy(all, targets[0], result)
	return q.finish(result)
}

// warnOfNativeAPI reports a client whose requests are not those that the answer is about.
func (q *canIOptions) warnOfNativeAPI(ctx context.Context, inv *inventory.Inventory, target *restserver.Access) {
	for _, client := range q.clients(inv) {
		if target.Server != nil && target.Server.LacksNativeAPI(ctx, target.API, target.Grants, client) {
			q.Warn(fmt.Errorf("%s %w", client.Object, restserver.ErrNativeAPI))
			return
		}
	}
}

// restRemedy returns the Role for the operations that lack one.
func (q *canIOptions) restRemedy(all *inventory.Set, target *restserver.Access, result canIResult) string {
	var needs []access.Requirement
	for _, one := range result.Because {
		if !one.Allowed && target.NeedsRole(result.Principal, one.need) {
			needs = append(needs, one.need)
		}
	}
	if needs == nil {
		return ""
	}
	namespace, name, _ := target.API.Account(result.Principal)
	place, err := q.selected().PlaceRole(all, "", accountSubject(namespace, name), "")
	if err != nil {
		return "grant it with sluice acl grant; " + err.Error()
	}
	return strings.TrimSpace(place.Steps(needs))
}

// restHolders returns the items of who-can for a subject or a connector.
func (q *questionOptions) restHolders(ctx context.Context, request access.Request) (first []holder, err error) {
	_, targets, err := q.loadREST(ctx, restapi.Asked(request), func(*inventory.Inventory) []*links.Client { return nil })
	if err != nil {
		return nil, err
	}
	for i, target := range targets {
		var items []holder
		for _, principal := range append(target.Principals(), access.Everybody) {
			answer, reasons := q.decide(ctx, target, principal, nil, request)
			if answer == mesh.Yes || principal == access.Everybody || target.Detour(principal, restapi.Asked(request)) != "" {
				items = append(items, holder{Principal: principal, Allowed: answer == mesh.Yes, Unknown: answer == mesh.Unknown, Reason: summary(answer, reasons)})
			}
		}
		if i == 0 {
			first = items
		} else if !slices.EqualFunc(first, items, func(a, b holder) bool {
			return a.Principal == b.Principal && a.Allowed == b.Allowed && a.Unknown == b.Unknown
		}) {
			return nil, serversDiffer(targets[0], target)
		}
	}
	return first, nil
}
