package pipeline

import (
	"context"
	"net"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// server reads on which ports the pods of an object listen, as they will be once they have been
// admitted, or as they are. services are those that an operator makes beside them. It is nil for an object
// without pods.
func (p *Pipeline) server(ctx context.Context, request Request) (server *links.Server, services []surroundings.Object, err error) {
	if made := operators.Makes(request.Root, request.Namespace); made != nil {
		services = operators.ServicesOfBrokers(ctx, request.Root, request.Namespace, p.surroundings)
		return strimziServer(ctx, made, request, p.surroundings), append(services, made.Services...), nil
	}
	end := links.NewEnd(ctx, surroundings.Object{Root: request.Root, Document: request.Document}, request.Namespace, p.surroundings)
	if end == nil {
		return nil, nil, nil
	}
	server = &links.Server{End: end}
	w, around, err := p.admitted(ctx, request)
	if w == nil || err != nil {
		return server, nil, err
	}
	surface := pods.Look(ctx, w, around)
	for _, port := range surface.Ports {
		listening := links.Listening{Number: port.Number, Name: port.Listener, TLS: mesh.Unknown, Advertised: port.Advertised, AdvertisedAt: port.AdvertisedAt, Missed: port.Missed}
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
	return server, nil, nil
}

// strimziServer is what others connect to of a Kafka resource.
func strimziServer(ctx context.Context, made *operators.Made, request Request, around surroundings.Surroundings) *links.Server {
	end := links.NewEnd(ctx, made.Pod, request.Namespace, around)
	end.Object, end.In = workload.Identify(request.Root), surroundings.Object{Root: request.Root, Document: request.Document}
	end.Object.Namespace = made.Pod.Root.At("metadata", "namespace").Text()
	server := &links.Server{End: end, Complete: true}
	for _, listener := range made.Listeners {
		number, _ := listener.Get("port").Int()
		listening := links.Listening{Number: int(number), Name: listener.Get("name").Text(), TLS: mesh.No, AdvertisedAt: script.At(listener)}
		listening.Advertised, listening.Inside = advertises(listener)
		if listener.Get("tls").IsTrue() {
			listening.TLS = mesh.Yes
		}
		server.Ports = append(server.Ports, listening)
	}
	return server
}

// advertises is the first address that Strimzi has brokers tell the clients of a listener. inside says
// that it is one inside of the cluster, as for these types where nobody names another.
func advertises(listener *document.Node) (address string, inside bool) {
	configuration, port := listener.Get("configuration"), listener.Get("port").Value
	for _, broker := range configuration.Get("brokers").Items() {
		if host := broker.Get("advertisedHost").Text(); host != "" {
			if own := broker.Get("advertisedPort"); own != nil {
				port = own.Value
			}
			return net.JoinHostPort(host, port), false
		}
	}
	if template := configuration.Get("advertisedHostTemplate").Text(); template != "" {
		return net.JoinHostPort(template, port), false
	}
	return "", slices.Contains([]string{"internal", "cluster-ip"}, listener.Get("type").Text())
}

// admitted returns the workload of an object as its pods will be once they have been admitted into
// a mesh; nil for one that runs neither Kafka nor ZooKeeper.
func (p *Pipeline) admitted(ctx context.Context, request Request) (*workload.Workload, surroundings.Surroundings, error) {
	w := p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings)
	if w == nil {
		return nil, nil, nil
	}
	around := p.around(ctx, w)
	if request.SkipMutators {
		return w, around, nil
	}
	admitted := Request{Root: request.Root.Copy(), Namespace: request.Namespace, SkipRules: true, Predict: true}
	if _, err := p.Review(ctx, admitted); err != nil {
		return nil, nil, err
	}
	return p.catalogue.Recognise(ctx, admitted.Root, request.Namespace, around), around, nil
}

func runsBroker(w *workload.Workload) bool {
	return w != nil && slices.ContainsFunc(w.Processes, func(one *workload.Process) bool { return one.Role == catalogue.Broker })
}
