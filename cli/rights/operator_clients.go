package rights

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// operatorClientKinds maps the lowercase names of those resources to their kinds.
var operatorClientKinds = map[string]surroundings.Kind{
	"kafkaconnect": operators.StrimziConnect, "kafkamirrormaker2": operators.StrimziMirrorMaker,
}

func isOperatorClient(kind string) bool { return operatorClientKinds[strings.ToLower(kind)].Name != "" }

// findOperatorClient returns the resource with the given kind and name. It fails unless there is
// exactly one.
func (q *canIOptions) findOperatorClient(inv *inventory.Inventory, kind, name string) (found *inventory.OperatorClient, err error) {
	for i := range inv.OperatorClients {
		object := inv.OperatorClients[i].Name
		if !strings.EqualFold(object.Kind, kind) || object.Name != name || q.Namespace != "" && object.Namespace != q.Namespace {
			continue
		}
		if found != nil {
			return nil, ambiguousError(kind, name)
		}
		found = &inv.OperatorClients[i]
	}
	if found == nil {
		return nil, notFoundError(kind, name)
	}
	return found, nil
}

func ambiguousError(kind, name string) error {
	return fmt.Errorf("found several objects named %s/%s; select one with --namespace", kind, name)
}

func notFoundError(kind, name string) error {
	return fmt.Errorf("%s %s not found in the manifests; add it with --context-file", kind, name)
}

// operatorClientPrincipal returns the principal of an operator-defined client in the selected Kafka
// cluster.
func (q *canIOptions) operatorClientPrincipal(all *inventory.Set, kind, name string) (string, error) {
	found, err := q.findOperatorClient(all.Inventory, kind, name)
	if err != nil {
		return "", err
	}
	user, secret := found.Login(q.alias)
	switch {
	case user != "":
		q.withoutMesh = true
		return "User:" + user, nil
	case secret != "":
		return q.kafkaUser(all, secret)
	default:
		return q.unauthenticated(all.Inventory, found)
	}
}

// unauthenticated returns the principal of a client without credentials, which depends on the
// listener.
func (q *canIOptions) unauthenticated(inv *inventory.Inventory, found *inventory.OperatorClient) (string, error) {
	at := *q
	if first, _, _ := strings.Cut(found.Bootstrap(q.alias), ","); q.to.Host == "" && at.to.Set(strings.TrimSpace(first)) != nil {
		return "", fmt.Errorf("%s has neither credentials nor bootstrap servers for this cluster; specify its principal with --principal, or MirrorMaker's cluster with --alias", found.Name)
	}
	principal, err := at.workload(inv, found.Name.Kind, found.Name.Name)
	if err != nil {
		return "", fmt.Errorf("%s has no credentials, so the listener decides its principal; --principal overrides it: %w", found.Name, err)
	}
	q.withoutMesh = at.withoutMesh
	return principal, nil
}
