// Package aclquery answers the questions about ACLs that commands ask of a system: who a client is, what it
// needs, whether it may, who else may, and which Role would grant it.
package aclquery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/components"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// Question is what can-i, who-can and acl grant ask. Errors name the flags that the fields come from.
type Question struct {
	inventory.Selection
	// DefaultNamespace is the value of --namespace.
	DefaultNamespace string
	// Principal or As names the client, and Client is the object of the latter.
	Principal, As string
	Client        objectref.Ref
	// Host is the client's address, and To that of a listener or a REST API.
	Host string
	To   links.Address
	// Runs is the workload of "run", whose configuration determines the request.
	Runs objectref.Ref
	// These describe what the client does, in addition to its configuration.
	Consumes, Produces, Groups          []string
	TransactionalID, Application, Alias string
	// Partition is a number, or empty for whole topics.
	Partition string
	// FirstStart asks for what a workload needs before its topics exist.
	FirstStart bool
	// REST is set if the question is about a subject, a connector or an admin path.
	REST access.Resource
	// Workers returns the set that has the Connect workers, if that of the ACLs lacks them. It may be nil.
	Workers func(context.Context) (*inventory.Set, error)

	// registry is set if the client is one, and account if its service account gives its principal.
	registry components.Registry
	account  access.RoleSubject
	// rejected is returned instead of a "yes" for a service account whose workload the brokers reject.
	rejected error
	// withoutMesh is true if As resolved to a principal from anything but mesh identity.
	withoutMesh   bool
	warnedOfStale bool
}

// Choose selects the Kafka cluster, by the client if --cluster is not set, and adds the ACLs that objects declare
// for it. preferred is the kubeconfig's namespace if the inventory is the cluster's.
func (q *Question) Choose(ctx context.Context, all *inventory.Set, preferred string) error {
	q.Pin(all.Inventory, preferred)
	q.ClientsCluster = func(inv *inventory.Inventory) []pods.ClusterName {
		if q.REST != 0 {
			return clusterOfServers(inv, q.restServers(ctx, inv), q.clients(inv))
		}
		return q.clusterOfClient(inv)
	}
	return errors.Join(q.Selection.Choose(all), q.AddRoles(all))
}

// IsAbout reports whether an object is a workload that the question names.
func (q *Question) IsAbout(object verdict.Object) bool {
	return slices.ContainsFunc(q.Workloads(), func(one objectref.Ref) bool {
		one.Namespace = "" // a kustomization may set it
		return one.Matches(object)
	})
}

func hostPort(to links.Address) string { return net.JoinHostPort(to.Host, strconv.Itoa(to.Port)) }

// WithType adds the type to a SPIFFE ID or a token's subject. Kafka would split it at its own colon, and
// no client has the type spiffe or system.
func WithType(principal string) string {
	if strings.HasPrefix(principal, "spiffe://") || strings.HasPrefix(principal, "system:serviceaccount:") {
		return "User:" + principal
	}
	return principal
}

// ValidatePrincipal returns an error unless principal has a type and names a single client.
func ValidatePrincipal(principal string) error {
	switch {
	case principal == access.Everybody:
		return errors.New("the principal User:* is a wildcard, not a client; use sluice who-can to see what all principals may do")
	case !strings.Contains(principal, ":"):
		return fmt.Errorf("principal %s has no type; use User:%[1]s", principal)
	default:
		return nil
	}
}

// PrintWarnings prints the unknown settings that may allow more than the ACLs do.
func (q *Question) PrintWarnings(all *inventory.Set) {
	for _, warning := range all.Warnings {
		q.Notify(warning)
	}
}
