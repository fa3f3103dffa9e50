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
	// Services lists the Services that were found. All but the last are of type ExternalName.
	Services []mesh.Host
	// Missing lists what the name, or the last Service's alias, could mean if that was not found. The most
	// likely meaning comes first.
	Missing []mesh.Host
}

// Service returns the last Service that was found.
func (r Resolution) Service() (service mesh.Host, found bool) {
	if len(r.Services) == 0 {
		return mesh.Host{}, false
	}
	return r.Services[len(r.Services)-1], true
}

// Resolve follows a name or cluster IP as the pod would: through its hostAliases, the search domains of
// the cluster and of its dnsConfig, and ExternalName Services. It assumes that the pod asks cluster DNS;
// package links checks that.
func Resolve(ctx context.Context, state surroundings.Surroundings, from Origin, host string) (r Resolution) {
	for range MaxAliases {
		host = from.Unalias(host)
		service, found := from.lookUp(ctx, state, host)
		if !found {
			r.Missing = from.Meanings(host)
			break
		}
		r.Services = append(r.Services, service)
		if host = ExternalName(service.Service); !IsServiceAlias(host) {
			break
		}
	}
	return r
}

func (o Origin) lookUp(ctx context.Context, state surroundings.Surroundings, host string) (mesh.Host, bool) {
	if address, err := netip.ParseAddr(host); err == nil {
		return o.withClusterIP(ctx, state, address)
	}
	for _, name := range o.SearchNames(host) {
		if service, known := mesh.ResolveHost(ctx, state, name, o.Namespace); known == surroundings.Found {
			return service, true
		}
	}
	return mesh.Host{}, false
}

// withClusterIP searches the pod's namespace, and those for which manifests define Services.
func (o Origin) withClusterIP(ctx context.Context, state surroundings.Surroundings, address netip.Addr) (mesh.Host, bool) {
	if !address.IsGlobalUnicast() {
		return mesh.Host{}, false // such as the address that a server binds to
	}
	text := address.String()
	for _, namespace := range slices.Concat([]string{o.Namespace}, state.NamespacesWith(surroundings.Service, "")) {
		services, _ := state.Objects(ctx, surroundings.Service, namespace)
		for _, service := range services {
			if service.Root.At("spec", "clusterIP").Text() == text {
				return mesh.Host{Service: service, Namespace: namespace, Name: service.Root.At("metadata", "name").Text()}, true
			}
		}
	}
	return mesh.Host{}, false
}

// Unalias returns the address that the pod's hostAliases give a host, or else the host.
func (o Origin) Unalias(host string) string {
	for _, alias := range o.Pod.At("spec", "hostAliases").Items() {
		names := func(name *document.Node) bool { return strings.EqualFold(name.Text(), host) }
		if address := alias.Get("ip").Text(); address != "" && slices.ContainsFunc(alias.Get("hostnames").Items(), names) {
			return address
		}
	}
	return host
}

// SearchNames returns the host, and then the names of Services that the pod's own search domains
// complete it to.
func (o Origin) SearchNames(host string) []string {
	names := []string{host}
	for _, domain := range o.Pod.At("spec", "dnsConfig", "searches").Items() {
		if name := host + "." + domain.Text(); mesh.InCluster(name) && !IsServiceAlias(host) {
			names = append(names, name)
		}
	}
	return names
}

// Meanings returns the Services and pods that a name could refer to, whether or not they exist. The
// most likely one comes first: kafka-0.kafka is probably a pod, and kafka.events a Service.
func (o Origin) Meanings(host string) (all []mesh.Host) {
	for _, name := range o.SearchNames(o.Unalias(host)) {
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

// IsServiceAlias reports whether an external name refers to another Service. DNS does not complete an
// alias with search domains, so kafka.events does not.
func IsServiceAlias(name string) bool { return slices.Contains(strings.Split(name, "."), "svc") }
