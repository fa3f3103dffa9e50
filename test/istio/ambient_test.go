package istio

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// ambientFeatures must each occur in at least one random mesh with ambient mode.
var ambientFeatures = []string{
	"an ambient pod", "a sidecar without HBONE", "a sidecar that sends no HBONE", "a pod without a sidecar", "a pod with tlsMode disabled",
	"a waypoint of a namespace", "a waypoint of a Service", "a waypoint of a pod", "a waypoint that does not exist",
	"ambient to ambient as HBONE", "ambient to sidecar as HBONE", "ambient to sidecar as plaintext", "ambient to none as plaintext",
	"sidecar to ambient as HBONE", "sidecar to ambient as plaintext", "sidecar to ambient as the mesh's mTLS", "sidecar to sidecar as HBONE",
	"none to ambient as plaintext", "TLS inside HBONE", "through a waypoint", "refused by ztunnel's STRICT", "refused by a policy in ztunnel",
	"traced as yes", "traced as no", "traced as unknown",
}

// For random meshes with ambient, sidecar and plain pods, package links must agree with what istiod
// sends to the sidecars and to ztunnel.
func TestAmbientConnectionsMatchIstio(t *testing.T) {
	compareMeshes(t, true, ambientFeatures)
}

// addWaypoints labels the namespaces, and adds a waypoint to each.
func (m *randomMesh) addWaypoints() {
	for _, namespace := range append([]string{m.root}, m.namespaces...) {
		m.kubernetes = append(m.kubernetes,
			fmt.Sprintf("apiVersion: v1\nkind: Namespace\nmetadata: {name: %s, labels: %s}\n", namespace, flow(m.waypointLabels(12, "a waypoint of a namespace", map[string]string{}))),
			object("gateway.networking.k8s.io/v1", "Gateway", namespace, "waypoint", one(m, "", ", labels: {istio.io/waypoint-for: "+one(m, "service", "workload", "all", "none")+"}"),
				"gatewayClassName: istio-waypoint", "listeners: [{name: mesh, port: 15008, protocol: HBONE"+one(m, "", ", allowedRoutes: {namespaces: {from: All}}")+"}]")+
				"status: {addresses: [{type: Hostname, value: waypoint."+namespace+".svc.cluster.local}]}\n")
	}
}

// waypointLabels sometimes adds the labels that name a waypoint.
func (m *randomMesh) waypointLabels(percent int, feature string, labels map[string]string) map[string]string {
	if !m.ambient || !m.some(percent, feature) {
		return labels
	}
	labels[mesh.UseWaypointLabel] = one(m, "waypoint", "waypoint", "waypoint", "none")
	switch {
	case m.some(15, "a waypoint that does not exist"):
		labels[mesh.UseWaypointLabel] = "missing"
	case m.IntN(4) == 0:
		labels["istio.io/use-waypoint-namespace"] = one(m, m.namespaces...)
	}
	return labels
}

// trace compares the answer for a whole connection with the results for each pod behind the Service.
func (c *comparison) trace(from randomPod, service randomService, port randomPort, results []mesh.Answer) {
	var servers []*links.Server
	for _, pod := range c.pods {
		server := &links.Server{End: c.ends[pod.name], Complete: true}
		for _, number := range []int{9092, 9093, 9099, 19092} {
			server.Ports = append(server.Ports, links.ListeningPort{Number: number, Protocol: links.ZooKeeper, TLS: mesh.No})
		}
		servers = append(servers, server)
	}
	tracer := links.NewTracer(surroundings.Whole(c.around, surroundings.Absent), links.Topology{Servers: servers})
	to := links.Address{Host: service.name + "." + service.namespace + ".svc", Port: port.number}
	want, traced := mesh.All(results...), tracer.Trace(c.t.Context(), c.ends[from.name], to, links.Usage{Protocol: links.ZooKeeper})
	if slices.Contains(results, mesh.Unknown) {
		want = mesh.Unknown // a waypoint in front of one pod leaves the others unevaluated
	}
	if c.had["traced as "+string(want)]++; traced.Answer != want {
		c.t.Errorf("%s to %s: Istio says %s, and we %s: %s", from.name, traced.To, want, traced.Answer, traced.Because)
	}
}

// istiod's conversion for ztunnel has special cases that random meshes rarely reach, so this test
// tries every combination of modes.
func TestEveryPeerAuthenticationForZtunnel(t *testing.T) {
	const absent = "absent"
	modes := []string{"UNSET", "DISABLE", "PERMISSIVE", "STRICT"}
	orAbsent := append([]string{absent}, modes...)
	for _, ofMesh := range orAbsent {
		t.Run("mesh="+ofMesh, func(t *testing.T) {
			m := &randomMesh{config: "{}", ambient: true}
			add := func(namespace, name, mode string, spec ...string) {
				if mode != absent {
					m.istio = append(m.istio, object("security.istio.io/v1", "PeerAuthentication", namespace, name, "", append(spec, "mtls: {mode: "+mode+"}")...))
				}
			}
			add("istio-system", "default", ofMesh)
			for _, ofNamespace := range orAbsent {
				namespace := strings.ToLower(ofNamespace)
				add(namespace, "default", ofNamespace)
				for i := range len(modes) * len(modes) * len(modes) {
					own, port, other := modes[i%4], modes[i/4%4], modes[i/16]
					pod := randomPod{namespace: namespace, name: strings.ToLower(own + "-" + port + "-" + other), ip: fmt.Sprintf("10.0.%d.%d", len(m.pods)/200, 1+len(m.pods)%200)}
					add(namespace, pod.name, own, "selector: {matchLabels: {app: "+pod.name+"}}", fmt.Sprintf("portLevelMtls: {9092: {mode: %s}, 9093: {mode: %s}}", port, other))
					m.pods = append(m.pods, pod)
					m.kubernetes = append(m.kubernetes, object("v1", "Pod", namespace, pod.name, ", labels: {app: "+pod.name+"}", "containers: []")+running(pod.ip))
				}
			}
			z := ztunnel{t, startIstiod(t, m).AmbientIndex}
			state := surroundingstest.Whole{Files: surroundingstest.Files(t, append(m.istio, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: '{}'}\n")...)}
			for _, pod := range m.pods {
				for _, port := range []int{9092, 9094} {
					_, strict := z.decide(pod.ip, client{port: port})
					got, _ := mesh.ZtunnelPeerMode(t.Context(), state, mesh.Inbound{Namespace: pod.namespace, Labels: documenttest.Parse(t, "app: "+pod.name), Port: port})
					if want := map[bool]string{true: "STRICT", false: "PERMISSIVE"}[strict]; got.Mode != want {
						t.Errorf("namespace %s, workload-9092-9093 %s, port %d: Istio says %s, and we %q", pod.namespace, pod.name, port, want, got.Mode)
					}
				}
			}
		})
	}
}
