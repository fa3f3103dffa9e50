package restserver

import (
	"context"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// Resolver returns what the Roles of a server's Kafka cluster allow on it. stored is its policy, or nil.
type Resolver func(server *Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error)

type resolverKey struct{}

// WithRoles lets package companions generate the policies of servers. Only a command that reads all Roles
// may do so, because a policy denies the clients of those that it lacks.
func WithRoles(ctx context.Context, resolve Resolver) context.Context {
	return context.WithValue(ctx, resolverKey{}, resolve)
}

// RolesIn returns the Resolver of WithRoles, or nil.
func RolesIn(ctx context.Context) Resolver {
	resolve, _ := ctx.Value(resolverKey{}).(Resolver)
	return resolve
}
