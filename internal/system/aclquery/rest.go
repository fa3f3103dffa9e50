package aclquery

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
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

// This file answers can-i and who-can for subjects and connectors, which a sidecar enforces.

// restServers returns the servers that a question is about: the one at --to, or else those that the
// clients use, or else all.
func (q *Question) restServers(ctx context.Context, inv *inventory.Inventory) []*restserver.Server {
	all, clients := inv.Servers(ctx, q.REST), q.clients(inv)
	if q.To.Host != "" {
		from := topology.Origin{Namespace: q.DefaultNamespace}
		if len(clients) > 0 {
			from = inventory.OriginOf(clients[0])
		}
		return slices.DeleteFunc(all, func(server *restserver.Server) bool { return !server.IsAt(ctx, from, q.To) })
	}
	used := slices.DeleteFunc(slices.Clone(all), func(server *restserver.Server) bool {
		return !slices.ContainsFunc(clients, func(client *links.Client) bool { return server.IsUsedBy(ctx, client) })
	})
	if len(used) > 0 {
		return used
	}
	return all
}

// restTargets returns what decides the requests to each of those servers of the chosen Kafka cluster.
func (q *Question) restTargets(ctx context.Context, all *inventory.Set) (_ []*restserver.Access, err error) {
	resource, servers := q.REST, q.restServers(ctx, all.Inventory)
	servers = slices.DeleteFunc(servers, func(server *restserver.Server) bool { return !q.Owns(all.Inventory, server) })
	switch {
	case len(servers) > 0:
	case all.Inventory.Limited != nil:
		return nil, fmt.Errorf("the answer is unknown, because no %s is visible from namespace %s; sluice acl status shows your bindings and who has access to your names, or %s",
			restapi.Product(resource), all.Inventory.Limited.Namespace, all.Inventory.Limited.Missing)
	case q.To.Host != "":
		return nil, fmt.Errorf("--to: found no %s at %s; add the manifests of the server and its Service with --context-file", restapi.Product(resource), hostPort(q.To))
	default:
		q.Notify(fmt.Errorf("found no %s, so this is what the Roles allow; only a server with the policy from sluice companions enforces them", restapi.Product(resource)))
		servers = append(servers, nil)
	}
	targets := make([]*restserver.Access, len(servers))
	for i, server := range servers {
		if targets[i], err = q.Access(ctx, all, resource, server); err != nil {
			return nil, err
		}
		if why := targets[i].Unenforced; why != nil {
			q.Notify(fmt.Errorf("%s may not enforce Roles: %w", server.Object, why))
		}
	}
	return targets, nil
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

// decide returns the reasons for a request, and its answer.
func (q *Question) decide(ctx context.Context, target *restserver.Access, principal string, from *links.End, request access.Request) (answer mesh.Answer, reasons []Reason) {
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
			q.Notify(decision.Stale)
		}
		if detour := target.Detour(principal, need.Resource); decision.Answer == mesh.No && detour != "" {
			decision.Because += "; however, " + detour
		}
		if links.Compare(decision.Answer, answer) < 0 {
			answer = decision.Answer
		}
		reasons = append(reasons, ReasonFor(need, decision.Answer == mesh.Yes, decision.Because))
	}
	return answer, reasons
}

// summary joins the reasons that explain an answer.
func summary(answer mesh.Answer, reasons []Reason) string {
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
func (q *Question) restClient(all *inventory.Set) (*links.End, error) {
	switch {
	case q.Client.IsAccount():
		q.account = AccountSubject(q.Client.Namespace, q.Client.Name)
		return nil, q.checkAccount(all)
	case !q.Client.IsWorkload():
		return nil, errNoAccount
	}
	client, err := Find(all.Inventory, q.Client)
	if err != nil {
		return nil, err
	}
	account := objectref.AccountOf(client.Account())
	if q.account = AccountSubject(account.Namespace, account.Name); account.Namespace == "" {
		return nil, fmt.Errorf("the namespace of %s is unknown; set it with --namespace", client.Object)
	}
	return client.End, nil
}

// CanCall is CanI for a subject or a connector.
func (q *Question) CanCall(ctx context.Context, all *inventory.Set, request access.Request) (result Result, err error) {
	targets, err := q.restTargets(ctx, all)
	if err != nil {
		return result, err
	}
	var from *links.End
	if q.Principal == "" {
		if from, err = q.restClient(all); err != nil {
			return result, fmt.Errorf("--as: %w", err)
		}
	}
	for i, target := range targets {
		principal := q.Principal
		if principal == "" {
			principal = target.API.Principal(q.account.Namespace, q.account.Name)
		} else if _, _, ok := target.API.Account(principal); !ok {
			return result, fmt.Errorf("--principal: %w", errNoAccount)
		}
		answer, reasons := q.decide(ctx, target, principal, from, request)
		q.warnOfNativeAPI(ctx, all.Inventory, target)
		switch {
		case answer == mesh.Unknown:
			return result, fmt.Errorf("the answer for %s is unknown: %s", principal, summary(answer, reasons))
		case i > 0 && string(answer) != result.Answer:
			return result, serversDiffer(targets[0], target)
		case i == 0:
			result = Result{Answer: string(answer), Principal: principal, Because: reasons}
		}
	}
	result.Fix = q.restRemedy(all, targets[0], result)
	return result, nil
}

// warnOfNativeAPI reports a client whose requests are not those that the answer is about.
func (q *Question) warnOfNativeAPI(ctx context.Context, inv *inventory.Inventory, target *restserver.Access) {
	for _, client := range q.clients(inv) {
		if target.Server != nil && target.Server.LacksNativeAPI(ctx, target.API, target.Grants, client) {
			q.Notify(fmt.Errorf("%s %w", client.Object, restserver.ErrNativeAPI))
			return
		}
	}
}

// restRemedy returns the Role for the operations that lack one.
func (q *Question) restRemedy(all *inventory.Set, target *restserver.Access, result Result) string {
	var needs []access.Requirement
	for _, one := range result.Because {
		if !one.Allowed && target.NeedsRole(result.Principal, one.Need) {
			needs = append(needs, one.Need)
		}
	}
	if needs == nil {
		return ""
	}
	namespace, name, _ := target.API.Account(result.Principal)
	place, err := q.PlaceRole(all, "", AccountSubject(namespace, name), "")
	if err != nil {
		return "grant it with sluice acl grant; " + err.Error()
	}
	return strings.TrimSpace(place.Steps(needs))
}

// WhoCanCall is WhoCan for a subject or a connector.
func (q *Question) WhoCanCall(ctx context.Context, all *inventory.Set, request access.Request) (first []Holder, err error) {
	targets, err := q.restTargets(ctx, all)
	if err != nil {
		return nil, err
	}
	for i, target := range targets {
		var items []Holder
		for _, principal := range append(target.Principals(), access.Everybody) {
			answer, reasons := q.decide(ctx, target, principal, nil, request)
			if answer == mesh.Yes || principal == access.Everybody || target.Detour(principal, restapi.Asked(request)) != "" {
				items = append(items, Holder{Principal: principal, Allowed: answer == mesh.Yes, Unknown: answer == mesh.Unknown, Reason: summary(answer, reasons)})
			}
		}
		if i == 0 {
			first = items
		} else if !slices.EqualFunc(first, items, func(a, b Holder) bool {
			return a.Principal == b.Principal && a.Allowed == b.Allowed && a.Unknown == b.Unknown
		}) {
			return nil, serversDiffer(targets[0], target)
		}
	}
	return first, nil
}
