package aclquery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

var errNoKafkaNamespace = errors.New("cannot determine Kafka's namespace, where the Role belongs; name it with --cluster NAMESPACE/NAME, or add the brokers' manifests with -f")

// Grant returns the Role and the RoleBinding that allow a request. roleNamespace is empty for Kafka's.
func (q *Question) Grant(ctx context.Context, all *inventory.Set, request access.Request, roleNamespace string) (_ string, err error) {
	principal := q.Principal
	if q.REST == 0 {
		principal, err = q.grantee(all)
	} else if principal == "" {
		_, err = q.restClient(all)
	}
	if err != nil {
		return "", err
	}
	if request, err = q.requestOf(ctx, all.Inventory, request); err != nil {
		return "", err
	}
	for i := range request.Needs {
		need := &request.Needs[i]
		if prefix, ok := strings.CutSuffix(need.Name, "*"); ok && prefix != "" && !need.Prefixed {
			need.Name, need.Prefixed = prefix, true
		}
	}
	place, err := q.PlaceRole(all, principal, q.account, roleNamespace)
	if err != nil {
		return "", err
	}
	if place.KafkaNamespace() == "" {
		return "", errNoKafkaNamespace
	}
	place.Needs = request.Needs
	manifest, err := place.Manifest()
	if err != nil {
		return "", err
	}
	doubts, err := q.CheckGrant(all, place, request)
	if err != nil {
		return "", err
	}
	for _, doubt := range slices.Concat(place.Doubts, doubts) {
		q.Notify(doubt)
	}
	q.WarnOfDefault(place.Subject)
	q.warnOfOwnGrant(request)
	return manifest, nil
}

// warnOfOwnGrant reports where the result of --for is more or less than the user may expect.
func (q *Question) warnOfOwnGrant(request access.Request) {
	switch {
	case !q.FirstStart || q.registry != 0:
	case slices.ContainsFunc(request.Needs, func(need access.Requirement) bool {
		return need.Resource == access.Cluster && need.Operation == access.Alter
	}):
		q.Notify(errors.New("this makes MirrorMaker a Kafka administrator, because it copies ACLs; to avoid that, set sync.topic.acls.enabled=false"))
	case q.Alias == "" && len(q.Consumes)+len(q.Produces) == 0:
		q.Notify(errors.New("this covers only its internal topics; add those that it reads and writes with --consume and --produce, and a sink connector's group with --group"))
	}
}

// WarnOfDefault reports a grant to the account that pods have by default.
func (q *Question) WarnOfDefault(subject access.RoleSubject) {
	if subject.Kind == "ServiceAccount" && subject.Name == topology.DefaultAccount {
		q.Notify(fmt.Errorf("this grants to every pod in namespace %s that has no service account of its own; give the client one first", subject.Namespace))
	}
}

// grantee returns the principal to bind, or sets q.account.
func (q *Question) grantee(all *inventory.Set) (string, error) {
	inv := all.Inventory
	switch {
	case q.Client.IsAccount():
		q.account = AccountSubject(q.Client.Namespace, q.Client.Name)
		if len(inv.Listeners) > 0 && !slices.ContainsFunc(inv.Listeners, mayKnowAccounts) {
			q.Notify(errors.New("the brokers do not use mesh identity or tokens, so a grant to a service account has no effect until one is enabled"))
		}
		if err := q.checkAccount(all); err != nil {
			return "", fmt.Errorf("--as: %w", err)
		}
		if inv.Limited == nil && inv.HasNamespace(q.Client.Namespace) && len(matching(q.Client, inv.Accounts())) == 0 {
			q.Notify(fmt.Errorf("found no workload with service account %s/%s; check its name and --namespace", q.Client.Namespace, q.Client.Name))
		}
		return "", nil
	case !q.Client.IsWorkload():
		return q.resolvePrincipal(all)
	}
	principal, unknown := q.resolvePrincipal(all)
	if principal == access.Anonymous {
		return "", fmt.Errorf("%s connects as %s, like every client that does not authenticate; enable mesh identity, and see sluice principal", q.As, principal)
	}
	client, err := Find(inv, q.Client)
	if unknown == nil || err != nil {
		return principal, unknown
	}
	// A client may be granted access before it has a sidecar, or without the brokers' manifests.
	endpoints := inv.EndpointsOf(client, q.To)
	if slices.ContainsFunc(endpoints, func(to inventory.Endpoint) bool { return !mayKnowAccounts(*to.Listener) }) ||
		len(inv.Listeners) > 0 && (!slices.ContainsFunc(inv.Listeners, mayKnowAccounts) || len(endpoints) == 0 && q.To.Host != "") {
		return "", unknown
	}
	account := objectref.AccountOf(client.Account())
	if account.Namespace == "" {
		return "", fmt.Errorf("the namespace of %s is unknown; set it with --namespace", client.Object)
	}
	q.Notify(fmt.Errorf("granting to the service account of %s, which counts only if it connects with mesh identity or its token: %s", client.Object, strings.TrimPrefix(unknown.Error(), "--as: ")))
	q.account = AccountSubject(account.Namespace, account.Name)
	return "", nil
}

func mayKnowAccounts(listener pods.ClientListener) bool {
	return inventory.KnowsAccounts(&listener) || listener.By == pods.KnownUnseen
}
