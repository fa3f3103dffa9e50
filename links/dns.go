package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/multicluster"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// hostAlias returns the address that the pod's hostAliases give a host, or "".
func (e *End) hostAlias(host string) string {
	for _, alias := range e.Pod.At("spec", "hostAliases").Items() {
		if slices.ContainsFunc(alias.Get("hostnames").Items(), func(name *document.Node) bool { return strings.EqualFold(name.Text(), host) }) {
			return alias.Get("ip").Text()
		}
	}
	return ""
}

// checkResolver checks that the client asks cluster DNS for the name of a Service (getPodDNSType in
// pkg/kubelet/network/dns of kubernetes/kubernetes). It returns the zero outcome if it does.
func (c *Connection) checkResolver(ctx context.Context, host string) outcome {
	if c.From.gateway {
		return outcome{}
	}
	spec, name := c.From.Pod.Get("spec"), c.From.displayName()
	policy := spec.Get("dnsPolicy")
	failure := outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkNoClusterDNS, Message: host, In: c.From.In, Node: policy}}
	switch mode := policy.Text(); {
	case mode == "None":
		return notModeled(name+" has dnsPolicy None and its own name servers", c.From.In, policy)
	case mode == "Default" && c.world.capturesDNS(ctx, c.From):
		return notModeled(name+" has dnsPolicy Default and depends on the DNS proxy of "+c.From.proxyName(), c.From.In, policy)
	case mode == "Default":
		failure.because, failure.fix = name+" has dnsPolicy Default, so it asks its node's resolver, which knows no Services", "set dnsPolicy: ClusterFirst"
	case spec.Get("hostNetwork").IsTrue() && mode != "ClusterFirstWithHostNet":
		failure.Node = spec.Get("hostNetwork")
		failure.because, failure.fix = name+" has hostNetwork, so it asks its node's resolver, which knows no Services", "set dnsPolicy: ClusterFirstWithHostNet"
	default:
		return c.checkDots(host)
	}
	if servers := spec.At("dnsConfig", "nameservers"); len(servers.Items()) > 0 {
		return notModeled(name+" does not ask cluster DNS, but adds name servers of its own", c.From.In, servers)
	}
	return failure
}

// checkDots returns unknown if ndots keeps musl from completing a name with the search domains.
func (c *Connection) checkDots(host string) outcome {
	for _, option := range c.From.Pod.At("spec", "dnsConfig", "options").Items() {
		dots, err := strconv.Atoi(option.Get("value").Text())
		if option.Get("name").Text() == "ndots" && err == nil && dots <= strings.Count(host, ".") && domainOf(host) == "" {
			return unknown(fmt.Sprintf("with ndots %d, glibc completes %s but musl does not; use the fully qualified name, or --probe", dots, host), c.From.In, option)
		}
	}
	return outcome{}
}

// domainOf returns the cluster domain in a Service's name, or "".
func domainOf(host string) string {
	_, domain, _ := strings.Cut(strings.ToLower(strings.TrimSuffix(host, ".")), ".svc.")
	return domain
}

const defaultDomain = "cluster.local"

// checkDomain checks the cluster domain in a name. It returns the zero outcome if that is right.
func (c *Connection) checkDomain(ctx context.Context, host string) outcome {
	c.domain = domainOf(host)
	actual, source := c.From.clusterDomain(), "the cluster domain is "
	if actual == "" && c.bootstrap != nil {
		actual, source = c.bootstrap.domain, "the bootstrap address has the domain "
	}
	switch {
	case c.domain == "", c.domain == actual:
		return outcome{}
	case actual != "":
		return outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoService, Message: host},
			because: fmt.Sprintf("%s has the domain %s, but %s%s", host, c.domain, source, actual), fix: "end the name with .svc, which works with any cluster domain",
		}
	case c.domain == defaultDomain, c.domain == c.world.state.Mesh(ctx).TrustDomain:
		return outcome{}
	case c.bootstrap == nil && c.world.advertisesDomain(c.domain):
		c.assume("the cluster domain is " + c.domain)
		return outcome{}
	default:
		return unknown(fmt.Sprintf("%s resolves only if the cluster domain is %s; end the name with .svc, or use --probe", host, c.domain), surroundings.Object{}, nil)
	}
}

// advertisesDomain reports whether any broker advertises a name in a cluster domain.
func (t *Tracer) advertisesDomain(domain string) bool {
	return slices.ContainsFunc(t.Servers, func(server *Server) bool {
		return slices.ContainsFunc(server.Ports, func(port ListeningPort) bool { return strings.Contains(port.Advertised, ".svc."+domain+":") })
	})
}

// clusterDomain returns the cluster domain that the injector gave the pod's sidecar, or "".
func (e *End) clusterDomain() string {
	arguments := mesh.FindSidecar(e.Pod).Container.Get("args").Items()
	if at := slices.IndexFunc(arguments, func(word *document.Node) bool { return word.Text() == "--domain" }); at >= 0 && at+1 < len(arguments) {
		return domainOf(arguments[at+1].Text())
	}
	return ""
}

const dnsCaptureVariable = "ISTIO_META_DNS_CAPTURE"

// capturesDNS reports whether a pod's sidecar or ztunnel may answer its DNS queries. ztunnel does so by
// default since Istio 1.25.
func (t *Tracer) capturesDNS(ctx context.Context, e *End) bool {
	if e.Proxy.In(mesh.AmbientMode) != mesh.No && e.Pod.At("metadata", "annotations", "ambient.istio.io/dns-capture").Text() != "false" {
		return true
	}
	if !e.hasProxy() {
		return false
	}
	own, _ := mesh.ReadProxyConfig(e.Pod)
	defaults := mesh.ProxyDefaults(t.state.Mesh(ctx))
	value := cmp.Or(document.EnvEntry(mesh.FindSidecar(e.Pod).Container, dnsCaptureVariable).Get("value"), own.Field(mesh.MetadataField).Get(dnsCaptureVariable))
	for _, namespace := range t.scopesOf(ctx, e) {
		for _, config := range t.selecting(ctx, surroundings.ProxyConfig, namespace, e.labels()) {
			value = cmp.Or(value, config.Root.At("spec", "environmentVariables", dnsCaptureVariable))
		}
	}
	return cmp.Or(value, defaults.Field(mesh.MetadataField).Get(dnsCaptureVariable)).Text() == "true"
}

const passBothClusters = "pass the manifests of both clusters with -f"

// mayBeRemote returns why a name without a Service may still resolve, or "". A broker's own Service
// has to be in the broker's cluster.
func (c *Connection) mayBeRemote(ctx context.Context, host string) string {
	if c.broker != nil || c.From.gateway {
		return ""
	}
	meanings := mesh.Meanings(host, c.From.Object.Namespace)
	switch {
	case slices.ContainsFunc(meanings, func(meant mesh.Host) bool { return c.hasCopy(ctx, meant) }):
		return host + " is a copy of a Service in another cluster; " + passBothClusters
	case len(meanings) == 0 || !c.world.capturesDNS(ctx, c.From):
		return ""
	case c.From.Proxy.In(mesh.AmbientMode) != mesh.No && !c.hasOtherClusters(ctx): // ztunnel captures DNS in any mesh
		return ""
	}
	return fmt.Sprintf("%s is not a known Service, but %s has DNS capture and also resolves those of other clusters; if it is in one, %s", host, c.From.displayName(), passBothClusters)
}

func (c *Connection) hasCopy(ctx context.Context, service mesh.Host) bool {
	_, known := c.world.state.Object(ctx, surroundings.RemoteCopy, service.Namespace, service.Name)
	return known == surroundings.Found && service.Pod == ""
}

// checkRemoteName checks that a name resolves, and has endpoints, for a client on another network or
// in another cluster. It returns the zero outcome if so.
func (c *Connection) checkRemoteName(ctx context.Context, to *destination) (found outcome) {
	for _, b := range to.pods {
		client, server := c.sites(ctx, b.pod)
		if doubt := c.checkSites(ctx, b.pod); doubt.Answer != "" || !client.Apart(server) {
			found.worsen(doubt)
		} else {
			found.worsen(c.resolveRemote(ctx, to, b, client, server))
		}
	}
	return found
}

// resolveRemote is checkRemoteName for one pod (BuildNameTable in pkg/dns/server of istio/istio).
func (c *Connection) resolveRemote(ctx context.Context, to *destination, b *backend, client, server multicluster.Site) outcome {
	service, name := to.Service.Service, to.Service.Name+"."+to.Service.Namespace
	failure := outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkOtherNetwork, Message: name, In: service, Node: service.Root}}
	switch {
	case to.direct && client.OtherNetwork(server):
		return c.noPodAddresses(to, b, client, server)
	case c.world.Live, client.SameCluster(server):
		return outcome{}
	case c.From.Proxy.Mode() == mesh.NoMesh:
		failure.because, failure.fix = fmt.Sprintf("%s has no sidecar, and only a sidecar knows the pods on %s", c.From.displayName(), server), "add a sidecar to "+c.From.displayName()
		return failure
	}
	c.assume(fmt.Sprintf("%s runs in another cluster than %s, whose istiod reads both and has the same root CA and Istio config", c.From.displayName(), b.displayName()))
	switch {
	case !to.direct && c.isClusterLocal(ctx, to):
		failure.Code, failure.because = verdict.LinkClusterLocal, fmt.Sprintf("serviceSettings make %s cluster-local, so it has no endpoints for %s", name, c.From.displayName())
		failure.fix = "add " + c.hostname(to) + " to serviceSettings with clusterLocal: false"
		return failure
	case c.world.capturesDNS(ctx, c.From), !to.direct && c.hasCopy(ctx, to.Service):
		return outcome{}
	case to.direct:
		return unknown(fmt.Sprintf("headless Service %s resolves in another cluster only with DNS capture; set %s for %s", name, dnsCaptureVariable, c.From.displayName()), service, service.Root)
	}
	return unknown(fmt.Sprintf("%s resolves in the cluster of %s only with DNS capture or a copy of the Service; add the --remote-file of sluice companions --across-networks with -f",
		name, c.From.displayName()), service, service.Root)
}

// noPodAddresses explains why a client cannot connect to the address of a pod on another network.
func (c *Connection) noPodAddresses(to *destination, b *backend, client, server multicluster.Site) outcome {
	c.assume("pods on different Istio networks cannot reach each other's IP addresses")
	what := "pod addresses"
	if !to.byIP {
		what = "the names of headless Service " + to.Service.Name
	}
	return outcome{
		Hop:     Hop{Answer: mesh.No, Code: verdict.LinkOtherNetwork, Message: b.podName() + " is on " + server.String(), In: b.In, Node: b.Pod},
		because: fmt.Sprintf("%s do not cross from %s to %s", what, server, client),
		fix:     "give each broker a Service with sluice companions --across-networks and sluice inject --across-networks, and bootstrap through a Service with a cluster IP",
	}
}
