package topology

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// MaxAliases bounds a chain of ExternalName Services.
const MaxAliases = 4

// Origin is the pod that looks up a name.
type Origin struct {
	Namespace string
	// Pod holds its metadata and spec. It is nil for a pod with the default DNS config.
	Pod *document.Node
}

// Resolution is where a name leads.
type Resolution struct {
	// Names lists the name and the aliases that were followed, each after hostAliases.
	Names []string
	// Services has the Service of each name, as far as they were found. All but the last are of type
	// ExternalName.
	Services []mesh.Host
	// Known is whether the last name has a Service. Absent means that it is external or invalid.
	Known surroundings.Knowledge
	// Missing lists what the last name could mean if it was not found. The most likely meaning comes first.
	Missing []mesh.Host
}

// LastName returns the name or address at which the resolution ended.
func (r Resolution) LastName() string { return r.Names[len(r.Names)-1] }

// Service returns the last Service that was found.
func (r Resolution) Service() (service mesh.Host, found bool) {
	if len(r.Services) == 0 {
		return mesh.Host{}, false
	}
	return r.Services[len(r.Services)-1], true
}

// Candidates returns the Services on the way, and those that may exist without being in the input.
func (r Resolution) Candidates() []mesh.Host { return slices.Concat(r.Services, r.Missing) }

// Resolve follows a name or cluster IP as the pod would: through its hostAliases, the search domains of
// the cluster and of its dnsConfig, and ExternalName Services. It assumes that the pod asks cluster DNS;
// package links checks that.
func Resolve(ctx context.Context, state surroundings.Surroundings, from Origin, host string) Resolution {
	return ResolveAmong(ctx, state, from, host, nil)
}

// Records reports whether a pod has a DNS record under a Service. A pod can have one under a Service with
// a cluster IP, if that Service is its subdomain.
type Records func(pod mesh.Host) bool

// ResolveAmong is Resolve for a caller that knows the pods, and so looks up IP addresses itself. If a name
// can only mean a pod that has no record, that pod counts as found, so that the caller can explain it.
func ResolveAmong(ctx context.Context, state surroundings.Surroundings, from Origin, host string, pods Records) (r Resolution) {
	for {
		host = from.unalias(host)
		if r.Names = append(r.Names, host); len(r.Services) == MaxAliases {
			r.Known = surroundings.Unknown
			return r
		}
		var service mesh.Host
		if service, r.Known = from.lookUp(ctx, state, host, pods); r.Known != surroundings.Found {
			r.Missing = from.Meanings(host)
			return r
		}
		r.Services = append(r.Services, service)
		if host = ExternalName(service.Service); !isServiceAlias(host) {
			return r
		}
	}
}

// ServiceNamed returns the Service of a name that no particular pod looks up, such as the destination of
// a route. It follows no alias.
func ServiceNamed(ctx context.Context, state surroundings.Surroundings, host, namespace string) (mesh.Host, surroundings.Knowledge) {
	return mesh.ResolveHost(ctx, state, host, namespace)
}

// ParseName reads a name by its form alone, and takes two labels for SERVICE.NAMESPACE.
func ParseName(host, namespace string) (meant mesh.Host, ok bool) {
	if meanings := mesh.Meanings(host, namespace); len(meanings) > 0 {
		return meanings[len(meanings)-1], true
	}
	return mesh.Host{}, false
}

// lookUp tries the pod's own search domains after those of the cluster.
func (o Origin) lookUp(ctx context.Context, state surroundings.Surroundings, host string, pods Records) (_ mesh.Host, first surroundings.Knowledge) {
	if address, err := netip.ParseAddr(host); err == nil && pods == nil {
		return o.withClusterIP(ctx, state, address)
	}
	for i, name := range o.searchNames(host) {
		service, known := pods.lookUp(ctx, state, name, o.Namespace)
		if known == surroundings.Found {
			return service, known
		} else if i == 0 {
			first = known
		}
	}
	return mesh.Host{}, first
}

func (hasRecord Records) lookUp(ctx context.Context, state surroundings.Surroundings, host, namespace string) (mesh.Host, surroundings.Knowledge) {
	if hasRecord == nil {
		return mesh.ResolveHost(ctx, state, host, namespace)
	}
	var recordless mesh.Host
	result, meanings := surroundings.Absent, mesh.Meanings(host, namespace)
	for _, candidate := range meanings {
		service, known := state.Object(ctx, surroundings.Service, candidate.Namespace, candidate.Name)
		candidate.Service = service
		switch {
		case known == surroundings.Unknown:
			result = known
		case known == surroundings.Absent:
		case candidate.Pod == "", hasRecord(candidate):
			return candidate, known
		case len(meanings) == 1, candidate.HasOrdinal():
			recordless = candidate
		}
	}
	if recordless.Pod != "" {
		return recordless, surroundings.Found
	}
	return mesh.Host{}, result
}

// withClusterIP searches the pod's namespace, and those for which manifests define Services.
func (o Origin) withClusterIP(ctx context.Context, state surroundings.Surroundings, address netip.Addr) (mesh.Host, surroundings.Knowledge) {
	if !address.IsGlobalUnicast() {
		return mesh.Host{}, surroundings.Absent // such as the address that a server binds to
	}
	text := address.String()
	for _, namespace := range slices.Concat([]string{o.Namespace}, state.NamespacesWith(surroundings.Service, "")) {
		services, _ := state.Objects(ctx, surroundings.Service, namespace)
		for _, service := range services {
			if service.Root.At("spec", "clusterIP").Text() == text {
				return mesh.Host{Service: service, Namespace: namespace, Name: service.Root.At("metadata", "name").Text()}, surroundings.Found
			}
		}
	}
	return mesh.Host{}, surroundings.Absent
}

// unalias returns the address that the pod's hostAliases give a host, or else the host.
func (o Origin) unalias(host string) string {
	for _, alias := range o.Pod.At("spec", "hostAliases").Items() {
		names := func(name *document.Node) bool { return strings.EqualFold(name.Text(), host) }
		if address := alias.Get("ip").Text(); address != "" && slices.ContainsFunc(alias.Get("hostnames").Items(), names) {
			return address
		}
	}
	return host
}

// searchNames returns the host, and then the names of Services that the pod's own search domains
// complete it to.
func (o Origin) searchNames(host string) []string {
	names := []string{host}
	for _, domain := range o.Pod.At("spec", "dnsConfig", "searches").Items() {
		if name := host + "." + domain.Text(); mesh.InCluster(name) && !isServiceAlias(host) {
			names = append(names, name)
		}
	}
	return names
}

// Meanings returns the Services and pods that a name could refer to, whether or not they exist. The
// most likely one comes first: kafka-0.kafka is probably a pod, and kafka.events a Service.
func (o Origin) Meanings(host string) (all []mesh.Host) {
	for _, name := range o.searchNames(o.unalias(host)) {
		meanings := mesh.Meanings(name, o.Namespace)
		if len(meanings) > 1 && !meanings[0].HasOrdinal() {
			slices.Reverse(meanings)
		}
		all = append(all, meanings...)
	}
	return all
}

// ExternalName returns the name that a Service is an alias of, or "".
func ExternalName(service surroundings.Object) string {
	if spec := service.Root.Get("spec"); spec.Get("type").Text() == "ExternalName" {
		return spec.Get("externalName").Text()
	}
	return ""
}

// isServiceAlias reports whether an external name refers to another Service. DNS does not complete an
// alias with search domains, so kafka.events does not.
func isServiceAlias(name string) bool { return slices.Contains(strings.Split(name, "."), "svc") }
