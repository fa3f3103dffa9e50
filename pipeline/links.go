package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// server returns an object's pods with their listening ports, after admission unless SkipMutators
// is set. It returns nil for an object without pods.
func (p *Pipeline) server(ctx context.Context, request Request) (server *links.Server, err error) {
	end := links.NewEnd(ctx, surroundings.Object{Root: request.Root, Document: request.Document}, request.Namespace, p.surroundings)
	if end == nil {
		return nil, nil
	}
	server = &links.Server{End: end}
	w, state, err := p.admitted(ctx, request)
	if w == nil || err != nil {
		return server, err
	}
	surface := pods.Look(ctx, w, state)
	for _, port := range surface.Ports {
		listening := links.ListeningPort{Number: port.Number, Name: port.Listener, TLS: mesh.Unknown, Advertised: port.Advertised, AdvertisedAt: port.AdvertisedAt, Missed: port.Missed}
		if port.TLSKnown {
			listening.TLS = mesh.No
			if port.TLS {
				listening.TLS = mesh.Yes
			}
		}
		server.Ports = append(server.Ports, listening)
	}
	server.Complete = len(surface.Ports) > 0 && !slices.ContainsFunc(surface.Ports, func(port pods.Port) bool { return !port.TLSKnown }) &&
		len(w.Processes) == len(w.Pod.At("spec", "containers").Items())
	return server, nil
}

// admitted returns an object's workload after admission into a mesh, or nil if it runs neither
// Kafka nor ZooKeeper.
func (p *Pipeline) admitted(ctx context.Context, request Request) (*workload.Workload, surroundings.Surroundings, error) {
	w := p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings)
	if w == nil {
		return nil, nil, nil
	}
	state := p.stateFor(ctx, w)
	if request.SkipMutators {
		return w, state, nil
	}
	admitted := Request{Root: request.Root.Copy(), Namespace: request.Namespace, SkipRules: true, Predict: true}
	if _, err := p.Review(ctx, admitted); err != nil {
		return nil, nil, err
	}
	return p.catalogue.Recognise(ctx, admitted.Root, request.Namespace, state), state, nil
}

func runsBroker(w *workload.Workload) bool {
	return w != nil && slices.ContainsFunc(w.Processes, func(one *workload.Process) bool { return one.Role == catalogue.Broker })
}
