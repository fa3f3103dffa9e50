// Package pipeline reviews an object in four steps: recognize, mutate, recognize again, and
// evaluate the rules. The webhook and the CLI use the same code, so they give the same results.
package pipeline

import (
	"context"
	"iter"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// The types of a review, and of the graph of clients and servers.
//
//nolint:revive // each is documented where it is defined
type (
	Request            = pipeline.Request
	Result             = pipeline.Result
	Waived             = pipeline.Waived
	Files              = pipeline.Files
	ObjectLookup       = pipeline.ObjectLookup
	ObjectCompanions   = pipeline.ObjectCompanions
	BlockedConnections = pipeline.BlockedConnections

	Network        = graph.Network
	Member         = graph.Member
	Connection     = graph.Connection
	Extent         = graph.Extent
	ClientIdentity = graph.ClientIdentity
	Client         = links.Client
	Address        = links.Address
)

// The values of Extent.
const (
	Part    = graph.Part
	Whole   = graph.Whole
	Running = graph.Running
)

// IdentityLossRule reports a Kafka node that admission denies for losing mesh identity.
const IdentityLossRule = pipeline.IdentityLossRule

// Pipeline reviews objects. It is safe for concurrent use.
type Pipeline pipeline.Pipeline

func (p *Pipeline) inner() *pipeline.Pipeline { return (*pipeline.Pipeline)(p) }

// New returns a pipeline that looks up related objects in state.
func New(s settings.Settings, state surroundings.Surroundings) *Pipeline {
	return (*Pipeline)(pipeline.New(s, state))
}

// With returns a pipeline with the same rules but different settings and cluster state.
func (p *Pipeline) With(s settings.Settings, state surroundings.Surroundings) *Pipeline {
	return (*Pipeline)(p.inner().With(s, state))
}

// Use sets the custom rule bundles, replacing any previous ones.
func (p *Pipeline) Use(bundles ...*policies.Bundle) { p.inner().Use(bundles...) }

// Names returns the mutator and rule names that settings may refer to.
func Names() settings.Names { return pipeline.Names() }

// Review patches one object and evaluates the rules on it. After an error, the object is still patched.
func (p *Pipeline) Review(ctx context.Context, request Request) (Result, error) {
	return p.inner().Review(ctx, request)
}

// Beside returns the companion objects of an object, before any mutation.
func (p *Pipeline) Beside(ctx context.Context, request Request, files *Files) ObjectCompanions {
	return p.inner().Beside(ctx, request, files)
}

// Doors returns the client listeners and the authorizer config of an object's brokers, or nil.
func (p *Pipeline) Doors(ctx context.Context, request Request) ([]pods.ClientListener, *pods.Authorization, error) {
	return p.inner().Doors(ctx, request)
}

// PartitionACLs reports whether an object's brokers have partition ACLs on, and otherwise why not.
func (p *Pipeline) PartitionACLs(ctx context.Context, request Request) (answer mesh.Answer, why string) {
	return p.inner().PartitionACLs(ctx, request)
}

// Grants returns the ACLs that an object defines, or nil if it defines none.
func (p *Pipeline) Grants(ctx context.Context, request Request) *objects.ACLSource {
	return p.inner().Grants(ctx, request)
}

// Client returns an object's pods as a client, or nil if it has none.
func (p *Pipeline) Client(ctx context.Context, request Request) *Client {
	return p.inner().Client(ctx, request)
}

// Clients returns every object that may open connections.
func (p *Pipeline) Clients(ctx context.Context, objects iter.Seq[Request]) []*Client {
	return graph.Clients(ctx, p.inner(), objects)
}

// Network builds the graph of the objects under review, with others as their context.
func (p *Pipeline) Network(ctx context.Context, requests, others []Request, extent Extent) (*Network, error) {
	return graph.New(ctx, p.inner(), requests, others, extent, nil)
}

// Arrive returns a client's identity on a listener. users lists the known KafkaUsers.
func Arrive(client *Client, listener *pods.ClientListener, users []*objects.ACLSource) ClientIdentity {
	return graph.Arrive(client, listener, users)
}
