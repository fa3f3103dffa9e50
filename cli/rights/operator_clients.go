package rights

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/verdict"
)

// findOperatorClient returns the resource that a reference selects. It fails unless there is exactly one.
func findOperatorClient(inv *inventory.Inventory, wanted objectref.Ref) (inventory.OperatorClient, error) {
	found := slices.DeleteFunc(slices.Clone(inv.OperatorClients), func(one inventory.OperatorClient) bool { return !wanted.Matches(one.Name) })
	return onlyMatch(inv, wanted, found, func(one inventory.OperatorClient) verdict.Object { return one.Name })
}

// operatorClientPrincipal returns the principal of an operator-defined client in the selected Kafka
// cluster.
func (q *canIOptions) operatorClientPrincipal(all *inventory.Set) (string, error) {
	found, err := findOperatorClient(all.Inventory, q.client)
	if err != nil {
		return "", err
	}
	user, secret := found.Login(q.alias)
	switch {
	case user != "":
		q.withoutMesh = true
		return "User:" + user, nil
	case secret != "":
		return q.kafkaUser(all, objectref.Ref{Kind: objectref.KafkaUser, Namespace: q.client.Namespace, Name: secret})
	default:
		return q.unauthenticated(all.Inventory, &found)
	}
}

// unauthenticated returns the principal of a client without credentials, which depends on the
// listener.
func (q *canIOptions) unauthenticated(inv *inventory.Inventory, found *inventory.OperatorClient) (string, error) {
	at := *q
	if first, _, _ := strings.Cut(found.Bootstrap(q.alias), ","); q.to.Host == "" && at.to.Set(strings.TrimSpace(first)) != nil {
		return "", fmt.Errorf("%s has neither credentials nor bootstrap servers for this cluster; specify its principal with --principal, or MirrorMaker's cluster with --alias", found.Name)
	}
	principal, err := at.workload(inv, objectref.To(found.Name))
	if err != nil {
		return "", fmt.Errorf("%s has no credentials, so the listener decides its principal; --principal overrides it: %w", found.Name, err)
	}
	q.withoutMesh, q.account = at.withoutMesh, at.account
	return principal, nil
}
