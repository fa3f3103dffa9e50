package companions

import (
	"context"
	"net"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// replicaReader is implemented by Inputs that can read a workload's config as each of its pods sees it.
type replicaReader interface {
	// Advertised returns the HOST:PORT that each pod advertises on a listener, or "" where it is unknown.
	Advertised(ctx context.Context, w *workload.Workload, port *pods.Port) []string
}

// advertisedByPods returns the address that each of the workload's pods advertises on a port.
func (s *generator) advertisedByPods(ctx context.Context, port *pods.Port) []string {
	if reader, ok := s.inputs.(replicaReader); ok {
		return reader.Advertised(ctx, s.workload, port)
	}
	return []string{port.Advertised}
}

// brokerServices are the Services with a cluster IP that brokers advertise on one port.
type brokerServices struct {
	services []surroundings.Object
	// all is true if every broker advertises one.
	all bool
}

// advertisedServices resolves the addresses that the brokers advertise on a port.
func (s *generator) advertisedServices(ctx context.Context, port *pods.Port) brokerServices {
	found, cached := s.brokerServices[port.Number]
	if cached || port.Quorum || port.Process.Role != catalogue.Broker {
		return found
	}
	addresses := s.advertised(ctx, port)
	for _, address := range addresses {
		host, _, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		to, known := topology.ServiceNamed(ctx, s.inputs, host, s.namespace())
		if known == surroundings.Found && !surroundings.Headless(to.Service) && topology.ExternalName(to.Service) == "" {
			found.services = append(found.services, to.Service)
		}
	}
	found.all = len(addresses) > 0 && len(found.services) == len(addresses)
	if s.brokerServices == nil {
		s.brokerServices = map[int]brokerServices{}
	}
	s.brokerServices[port.Number] = found
	return found
}
