package links

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// podNameLabels are the labels by which a Service selects a single pod.
var podNameLabels = []string{workload.PodNameLabel, "strimzi.io/pod-name"}

// selected returns the servers whose pods a Service selects.
func selected(service surroundings.Object, servers []*Server) (behind []*Server) {
	namespace := service.Root.At("metadata", "namespace").Text()
	for _, server := range servers {
		if (namespace == "" || server.Object.Namespace == namespace) && (server.selectedBy(service) || workload.ServesOne(service, server.Object, server.labels())) {
			behind = append(behind, server)
		}
	}
	return behind
}

// selectedBy reports whether a Service selects the server's pods, or one of them by name.
func (s *Server) selectedBy(service surroundings.Object) bool {
	if s.HasPod == nil {
		return surroundings.Serves(service, s.labels())
	}
	selector := service.Root.At("spec", "selector").Entries()
	for _, label := range selector {
		matches := s.labels().Get(label.Key).Text() == label.Text()
		if slices.Contains(podNameLabels, label.Key) {
			matches = s.HasPod(label.Text())
		}
		if !matches {
			return false
		}
	}
	return len(selector) > 0
}

// reached narrows the servers behind a Service to those that a connection can reach: the owner of
// the pod that the host names or, for a headless Service, those that listen on the port. Servers
// with unknown pod names are always kept.
func reached(host mesh.Host, port int, behind []*Server) []*Server {
	listens := func(server *Server) bool { return server.on(port) != nil }
	return slices.DeleteFunc(slices.Clone(behind), func(server *Server) bool {
		switch {
		case server.HasPod == nil:
			return false
		case host.Pod != "":
			return !server.HasPod(host.Pod)
		default:
			return surroundings.Headless(host.Service) && !listens(server) && slices.ContainsFunc(behind, listens)
		}
	})
}

// resolved returns the name resolution hop. all holds the servers behind the Service, and behind
// those that the connection can reach.
func resolved(found mesh.Host, all, behind []*Server) Hop {
	name := found.Name + "." + found.Namespace
	hop := Hop{Answer: mesh.Unknown, In: found.Service, Node: found.Service.Root}
	unknown := slices.IndexFunc(behind, func(server *Server) bool { return server.Unknown != "" })
	switch {
	case len(all) == 0:
		hop.Message = name + " exists, but its pods were not found"
	case len(behind) == 0:
		hop.Message = fmt.Sprintf("no known pod behind %s is named %s; if it is running, add it or its node pool's status with --context-file", name, found.Pod)
	case unknown >= 0:
		hop.Message = behind[unknown].Unknown
	default:
		var names []string
		for _, server := range behind {
			if one := strings.TrimSpace(server.Object.Kind + " " + server.Object.Name); server.HasPod == nil || !slices.Contains(names, one) {
				names = append(names, one)
			}
		}
		hop.Answer, hop.Message = mesh.Yes, name+" resolves to "+strings.Join(names, ", ")
	}
	return hop
}
