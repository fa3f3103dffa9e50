package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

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
