package istio

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"istio.io/istio/pilot/pkg/config/kube/crd"
	istiofeatures "istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/pkg/xds/endpoints"
	"istio.io/istio/pilot/test/xds"
	"istio.io/istio/pkg/config/constants"
	istiomesh "istio.io/istio/pkg/config/mesh"
	"istio.io/istio/pkg/log"
	"istio.io/istio/pkg/test"
	"istio.io/istio/pkg/test/util/retry"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// enough is the number of connections at which the random meshes cover every feature.
const enough = 2000

var (
	connections = flag.Int("connections", enough, "how many connections to compare with what Istio makes of them")
	firstMesh   = flag.Uint64("mesh", 1, "the `seed` of the first of the random meshes")
)

// For random meshes, package links must agree with the Envoy config that istiod generates for both
// ends.
func TestConnectionsMatchIstio(t *testing.T) { compareMeshes(t, false, features) }

// compareMeshes compares random meshes until they have enough connections and all wanted features.
func compareMeshes(t *testing.T, ambient bool, wanted []string) {
	t.Helper()
	had, compared, refused := map[string]int{}, 0, 0
	for seed := *firstMesh; compared < *connections && !t.Failed(); seed++ {
		t.Run(fmt.Sprintf("mesh=%d", seed), func(t *testing.T) {
			c := compare(t, newMesh(seed, ambient, had))
			compared, refused = compared+c.compared, refused+c.refused
		})
	}
	if t.Failed() || compared < enough {
		return
	}
	t.Logf("%d connections, of which %d are refused", compared, refused)
	if 3*refused < compared {
		t.Errorf("only %d of %d connections are refused: these meshes prove little", refused, compared)
	}
	for _, feature := range wanted {
		if had[feature] == 0 {
			t.Errorf("no mesh had %s", feature)
		}
	}
}

// comparison is one mesh, as both Sluice and Istio model it.
type comparison struct {
	*randomMesh
	t                 *testing.T
	around            surroundings.Surroundings
	ends              map[string]*links.End
	istiod            *xds.FakeDiscoveryServer
	proxies           map[string]*proxy
	compared, refused int
}

// proxy is the generated config of a pod's sidecar.
type proxy struct {
	*model.Proxy
	clusters map[string]*cluster.Cluster
	// inbound takes redirected connections, and tunneled those inside HBONE.
	inbound, tunneled *listener.Listener
	// leaving is the cluster for unknown destinations.
	leaving string
}

// startIstiod returns an istiod that has read a mesh.
func startIstiod(t *testing.T, m *randomMesh) *xds.FakeDiscoveryServer {
	t.Helper()
	for _, scope := range log.Scopes() {
		scope.SetOutputLevel(log.NoneLevel)
	}
	config, err := istiomesh.ApplyMeshConfig(m.config, istiomesh.DefaultMeshConfig())
	if err != nil {
		t.Fatal(err)
	}
	objects, _, err := crd.ParseInputs(strings.Join(m.istio, "\n---\n"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range objects {
		objects[i].Domain = "cluster.local" // needed to resolve short names
	}
	kubernetes := slices.Clone(m.kubernetes)
	if m.ambient {
		for _, feature := range []*bool{&istiofeatures.EnableAmbient, &istiofeatures.EnableAmbientWaypoints, &istiofeatures.EnableHBONESend, &istiofeatures.EnableSidecarHBONEListening} {
			test.SetForTest(t, feature, true)
		}
		// The index for ztunnel reads its policies from Kubernetes.
		kubernetes = append(kubernetes, slices.DeleteFunc(slices.Clone(m.istio), func(text string) bool { return !strings.Contains(text, "security.istio.io") })...)
	}
	istiod := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{KubernetesObjectString: strings.Join(kubernetes, "\n---\n"), Configs: objects, MeshConfig: config})
	if m.ambient {
		retry.UntilOrFail(t, istiod.AmbientIndex.HasSynced, retry.Delay(time.Millisecond))
	}
	return istiod
}

func compare(t *testing.T, m *randomMesh) *comparison {
	t.Helper()
	c := &comparison{randomMesh: m, t: t, istiod: startIstiod(t, m), ends: map[string]*links.End{}, proxies: map[string]*proxy{}}
	manifests := []string{"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: '" + m.config + "'}\n"}
	for _, namespace := range append([]string{m.root}, m.namespaces...) {
		if !m.ambient { // otherwise the mesh has its own
			manifests = append(manifests, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+namespace+"}\n")
		}
	}
	manifests = append(append(manifests, m.kubernetes...), m.istio...)
	c.around = surroundingstest.Whole{Files: surroundingstest.Files(t, manifests...)}
	for _, text := range m.kubernetes {
		for doc, err := range document.Read(document.NewFile("pod.yaml", []byte(text))) {
			if err != nil {
				t.Fatal(err)
			}
			if end := links.NewEnd(t.Context(), surroundings.Object{Root: doc.Root, Document: doc}, "", c.around); end != nil {
				c.ends[end.Object.Name] = end
			}
		}
	}
	for _, pod := range m.pods {
		if pod.mode == mesh.SidecarMode {
			c.proxies[pod.name] = c.proxyOf(pod)
		}
	}
	for _, service := range m.services {
		for _, port := range service.ports {
			for _, from := range m.pods {
				var results []mesh.Answer
				for _, to := range m.behind(service) {
					if from.name != to.name {
						results = append(results, c.connect(from, service, port, to))
					}
				}
				if m.ambient && len(results) == len(m.behind(service)) {
					c.trace(from, service, port, results)
				}
			}
		}
	}
	if t.Failed() {
		t.Logf("mesh: %s\n%s", m.config, m)
	}
	return c
}

func (c *comparison) proxyOf(pod randomPod) *proxy {
	p := &proxy{clusters: map[string]*cluster.Cluster{}}
	p.Proxy = c.istiod.SetupProxy(&model.Proxy{
		ID: pod.name + "." + pod.namespace, ConfigNamespace: pod.namespace, Labels: pod.labels, IPAddresses: []string{pod.ip},
		Metadata: &model.NodeMetadata{
			Namespace: pod.namespace, Labels: pod.labels, ServiceAccount: pod.account, ClusterID: constants.DefaultClusterName, IstioVersion: "1.31.0",
			EnableHBONE: pod.labels[mesh.TunnelLabel] == "http", DisableHBONESend: model.StringBool(pod.sendsNoHBONE),
		},
	})
	for _, each := range c.istiod.Clusters(p.Proxy) {
		p.clusters[each.GetName()] = each
	}
	for _, each := range c.istiod.Listeners(p.Proxy) {
		switch each.GetName() {
		case model.VirtualInboundListenerName:
			p.inbound = each
		case "main_internal":
			p.tunneled = each
		case model.VirtualOutboundListenerName:
			p.leaving = leavingBy(c.t, each)
		}
	}
	return p
}

// connect compares one connection, step by step, and returns whether Istio lets it through.
func (c *comparison) connect(from randomPod, service randomService, port randomPort, to randomPod) mesh.Answer {
	c.compared++
	number := port.target
	if service.headless {
		number = port.number // the client connects directly to the pod
	}
	called := fmt.Sprintf("%s to %s.%s:%d at %s:%d", from.name, service.name, service.namespace, port.number, to.name, number)

	found, _ := c.around.Object(c.t.Context(), surroundings.Service, service.namespace, service.name)
	target := &links.Target{Service: mesh.Host{Service: found, Namespace: service.namespace, Name: service.name}, Port: port.number, Number: number}
	for _, pod := range c.behind(service) {
		target.Pods = append(target.Pods, c.ends[pod.name])
	}
	as := c.sends(from, service, port, to)
	sending := links.Sends(c.t.Context(), surroundings.Whole(c.around, surroundings.Absent), c.ends[from.name], target, c.ends[to.name])
	if sending.Wire != as.Wire || sending.Blocked != (as.Wire == links.Unseen && !as.waypoint) {
		c.t.Errorf("%s: Istio sends %q, and we say %q: %s", called, as.Wire, sending.Wire, sending.Because)
	}
	if as.waypoint {
		c.had["through a waypoint"]++
		return mesh.Unknown
	}
	if as.Wire == links.Unseen {
		c.had["not sent"]++
		c.refused++
		return mesh.No
	}
	c.had["sent as "+string(as.Wire)]++
	c.had[fmt.Sprintf("%s to %s as %s", from.mode, to.mode, as.Wire)]++

	taken, let := c.receives(from, as, to, number, called)
	if taking := links.Takes(c.t.Context(), c.around, as.Wire, c.ends[to.name], number, mesh.No); taking.Answer != answer(taken) {
		c.t.Errorf("%s: to take %s Istio says %v, and we %s: %s", called, as.Wire, taken, taking.Answer, taking.Because)
	}
	switch {
	case as.innerTLS:
		c.had["TLS inside HBONE"]++
	case taken && let:
		return mesh.Yes
	case !taken:
		c.had["refused by a proxy"]++
	case as.Authenticates():
		c.had["refused by a policy with an identity"]++
	default:
		c.had["refused by a policy without one"]++
	}
	c.refused++
	return mesh.No
}

// receives returns whether a pod takes a transport, and whether its policies then admit the client.
func (c *comparison) receives(from randomPod, as wire, to randomPod, number int, called string) (taken, let bool) {
	who := client{port: number}
	if as.Authenticates() {
		who.identity = fmt.Sprintf("spiffe://%s/ns/%s/sa/%s", c.trustDomain, from.namespace, from.account)
	}
	switch p := c.proxies[to.name]; {
	case to.mode == mesh.NoMesh:
		return as.Wire == links.Plain, true
	case to.mode == mesh.AmbientMode:
		var strict bool
		let, strict = ztunnel{c.t, c.istiod.AmbientIndex}.decide(to.ip, who)
		taken = !strict && (as.Wire == links.HBONE || as.Wire == links.Plain)
		if strict {
			c.had["refused by ztunnel's STRICT"]++
		} else if !let {
			c.had["refused by a policy in ztunnel"]++
		}
	case as.Wire == links.HBONE:
		chain := chainFor(c.t, p.tunneled, number, wire{Wire: links.Plain})
		taken, let = chain != nil, admits(c.t, chain, who)
	default:
		chain := chainFor(c.t, p.inbound, number, as)
		taken, let = takes(chain, as), admits(c.t, chain, who)
	}
	if decided := links.Admits(c.t.Context(), c.around, as.Wire, c.ends[from.name], c.ends[to.name], number); taken && decided.Answer != answer(let) {
		c.t.Errorf("%s: to let %q in Istio says %v, and we %s: %s", called, who.identity, let, decided.Answer, decided.Because)
	}
	return taken, let
}

// sends returns the transport from the client's sidecar or ztunnel, or from its application if it has neither.
func (c *comparison) sends(from randomPod, service randomService, port randomPort, to randomPod) wire {
	if from.mode == mesh.AmbientMode {
		address := service.ip
		if service.headless {
			address = to.ip
		}
		switch waypoint, tunnel := (ztunnel{c.t, c.istiod.AmbientIndex}).route(address, to.ip); {
		case waypoint:
			return wire{waypoint: true}
		case tunnel:
			return wire{Wire: links.HBONE}
		}
	}
	p := c.proxies[from.name]
	if p == nil {
		return wire{Wire: links.Plain}
	}
	name := fmt.Sprintf("outbound|%d||%s.%s.svc.cluster.local", port.number, service.name, service.namespace)
	dials := p.clusters[name]
	if dials == nil {
		dials = p.clusters[p.leaving]
	}
	if dials.GetName() == "BlackHoleCluster" {
		return wire{}
	}
	var metadata *core.Metadata
	if dials.GetType() == cluster.Cluster_EDS {
		builder := endpoints.NewEndpointBuilder(name, p.Proxy, c.istiod.PushContext())
		for _, locality := range builder.BuildClusterLoadAssignment(c.istiod.Discovery.Env.EndpointIndex).GetEndpoints() {
			for _, each := range locality.GetLbEndpoints() {
				address := each.GetEndpoint().GetAddress()
				if address.GetSocketAddress().GetAddress() == to.ip || strings.HasPrefix(address.GetEnvoyInternalAddress().GetEndpointId(), to.ip+":") {
					metadata = each.GetMetadata()
				}
			}
		}
		if metadata == nil {
			c.t.Fatalf("%s has no endpoint %s", name, to.ip)
		}
	}
	return sends(c.t, dials, metadata)
}

func answer(yes bool) mesh.Answer {
	if yes {
		return mesh.Yes
	}
	return mesh.No
}
