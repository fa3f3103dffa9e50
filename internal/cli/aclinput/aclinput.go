// Package aclinput reads the brokers, clients and ACL sources of manifests into an inventory.
package aclinput

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// lookedUpKinds are the kinds that name resolution and the config of a client depend on.
var lookedUpKinds = []surroundings.Kind{surroundings.Service, surroundings.ConfigMapKind, surroundings.Secret}

// Read loads the inputs and context files. It returns problems with individual documents separately
// from a fatal error.
func Read(ctx context.Context, inv *inventory.Inventory, a *app.App, inputs []*app.Input) ([]error, error) {
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return nil, err
	}
	return append(problems, add(ctx, inv, a, review, inputs)...), ctx.Err()
}

func add(ctx context.Context, inv *inventory.Inventory, a *app.App, review *app.Review, inputs []*app.Input) []error {
	inv.Roles.KafkaNamespaces = review.Settings.Roles.Namespaces
	services := surroundings.NewFiles(review.Settings.Mesh.RootNamespace, a.Namespace)
	inv.UseServices(ctx, services)
	var failed []error
	var indexed *document.Document
	unread := review.EachObject(ctx, inputs, func(object pipeline.Request, own bool) {
		if slices.Contains(lookedUpKinds, surroundings.KindOf(object.Root)) && object.Document != indexed {
			// Prepare has reported the errors. A document may be a list of several objects.
			if indexed = object.Document; own {
				_ = services.Add(indexed)
			} else {
				_ = services.AddContext(indexed)
			}
		}
		if client := review.Pipeline.Client(ctx, object); client != nil && own {
			inv.Clients = append(inv.Clients, client)
		} else if client != nil {
			inv.Others = append(inv.Others, client)
		}
		if err := AddObject(ctx, inv, review.Pipeline, object, own); err != nil {
			failed = append(failed, err)
		}
	})
	for _, client := range slices.Concat(inv.Clients, inv.Others) {
		inv.NoteController(ctx, client.Pod, client.Object.Namespace)
	}
	inv.DropDuplicateListeners()
	inv.Rejection = TraceRejection(ctx, func() (*graph.Network, error) {
		network, _, err := review.Network(ctx, inputs, graph.Whole)
		return network, err
	})
	inv.Workloads = func() ([]*links.Client, surroundings.Surroundings) {
		return slices.Concat(inv.Clients, inv.Others), review.State
	}
	return append(unread, failed...)
}

// RESTRoles returns what the Roles in the inputs and the context files allow on a server. cluster is the
// value of --cluster. It reads the inputs on first use.
func RESTRoles(ctx context.Context, a *app.App, review *app.Review, inputs []*app.Input, cluster string) restserver.Resolver {
	return resolver(sync.OnceValues(func() (*inventory.Inventory, error) { return readRoles(ctx, a, review, inputs) }), cluster)
}

// RESTRolesToCheck is RESTRoles for reviews, which run concurrently and must not read the inputs. It returns
// nil unless there is a policy that was compiled from Roles.
func RESTRolesToCheck(ctx context.Context, a *app.App, review *app.Review, inputs []*app.Input) restserver.Resolver {
	if !slices.ContainsFunc(review.State.NamespacesWith(surroundings.AuthorizationPolicy, ""), func(namespace string) bool {
		policies, _ := review.State.Objects(ctx, surroundings.AuthorizationPolicy, namespace)
		return slices.ContainsFunc(policies, func(one surroundings.Object) bool {
			return one.Root.At("metadata", "annotations", restapi.Annotation) != nil
		})
	}) {
		return nil
	}
	inv, err := readRoles(ctx, a, review, inputs)
	return resolver(func() (*inventory.Inventory, error) { return inv, err }, "")
}

func readRoles(ctx context.Context, a *app.App, review *app.Review, inputs []*app.Input) (*inventory.Inventory, error) {
	inv := &inventory.Inventory{}
	err := errors.Join(errors.Join(add(ctx, inv, a, review, inputs)...), inv.Roles.Conflict())
	inv.Roles.Objects = inv.Roles.WithContext()
	return inv, err
}

func resolver(read func() (*inventory.Inventory, error), cluster string) restserver.Resolver {
	var inUse sync.Mutex // the inventory fills its caches on first use
	return func(server *restserver.Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error) {
		inUse.Lock()
		defer inUse.Unlock()
		inv, err := read()
		if err != nil {
			return nil, fmt.Errorf("some Roles may be missing: %w", err)
		}
		return inventory.RolesOn(inv, cluster, server, api, stored)
	}
}

// AddObject records the listeners, authorizer config and ACLs that an object defines.
func AddObject(ctx context.Context, inv *inventory.Inventory, p *pipeline.Pipeline, object pipeline.Request, own bool) error {
	from := inventory.Origin{Name: workload.Identify(object.Root), Document: object.Document, Root: object.Root, Own: own}
	inv.See(from.Name, object.Namespace)
	found := p.Grants(ctx, object)
	if found != nil {
		inv.Grants = append(inv.Grants, inventory.Source{ACLSource: found, Origin: from})
	}
	inv.AddOperatorClient(operators.ReadClient(object.Root), from.Name, object.Namespace)
	if own {
		inv.Roles.Add(object.Document, object.Root, object.Namespace)
	} else {
		inv.Roles.AddContext(object.Document, object.Root, object.Namespace)
	}
	listeners, authorization, err := p.Doors(ctx, object)
	if authorization != nil {
		answer, why := p.PartitionACLs(ctx, object)
		inv.Brokers = append(inv.Brokers, &inventory.BrokerConfig{
			Authorization: authorization, Origin: from, Partitions: inventory.SupportOf(answer, why, authorization.Brokers), Node: nodeOf(ctx, inv, p, object),
			Version: versionOf(ctx, p, object),
		})
	}
	inv.Listeners = append(inv.Listeners, listeners...)
	inv.StandaloneOperator = inv.StandaloneOperator || len(workload.Commands(object.Root, "user_operator_run.sh")) > 0
	if own && object.Document != nil {
		inv.Note(from, authorization != nil)
	}
	return err
}

// versionOf returns the version number of an object's brokers, or 0.
func versionOf(ctx context.Context, p *pipeline.Pipeline, object pipeline.Request) int {
	if version := object.Root.At("spec", "kafka", "version").Text(); version != "" { // of Strimzi's resource
		return catalogue.VersionNumber(version)
	}
	if own := p.Client(ctx, object); own != nil {
		for _, process := range own.Processes {
			if process.Role == catalogue.Broker {
				return process.VersionNumber()
			}
		}
	}
	return 0
}

// nodeOf locates an object's brokers in their cluster. It does so on first use, when all Services are known.
func nodeOf(ctx context.Context, inv *inventory.Inventory, p *pipeline.Pipeline, object pipeline.Request) func() *topology.Node {
	return sync.OnceValue(func() *topology.Node {
		own := p.Client(ctx, object)
		if own == nil {
			return nil
		}
		return topology.NodeOf(ctx, &workload.Workload{Object: own.Object, Root: object.Root, Pod: own.Pod, Processes: own.Processes}, inv.Services)
	})
}

// TraceRejection returns a function for Inventory.Rejection. The network is built on first use.
func TraceRejection(ctx context.Context, build func() (*graph.Network, error)) func(*links.Client, inventory.Endpoint) (because, fix string) {
	build = sync.OnceValues(build)
	return func(client *links.Client, to inventory.Endpoint) (because, fix string) {
		network, err := build()
		if err != nil {
			return "", "" // reading the same objects has reported it
		}
		for _, member := range network.Members {
			if member.Object != client.Object {
				continue
			}
			c, err := network.Connect(ctx, member, to.Written.Host, to.Written.Port)
			if err != nil {
				continue
			}
			// A policy or a missing route does not change who the client is.
			if failed := objects.Ending(c.Connection); failed != nil && slices.Contains(rejections, failed.Code) {
				return c.Because, c.Fix
			}
		}
		return "", ""
	}
}

// rejections are the failures in which a connection arrives, and is not authenticated.
var rejections = []verdict.Code{
	verdict.LinkIdentityRejected, verdict.LinkWrongProtocol, verdict.LinkNoSidecar, verdict.LinkPlainToStrict, verdict.LinkTLSDisabled, verdict.LinkBypassed,
}
