package istio

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// features must each occur in at least one random mesh per run.
var features = []string{
	"a headless Service", "a port that it does not have", "a targetPort", "a port without a protocol in its name",
	"a pod without a sidecar", "a pod with tlsMode disabled", "a pod of the root namespace",
	"enableAutoMtls: false", "another root namespace", "another trust domain", "an alias of it",
	"DestinationRule: short host", "DestinationRule: whole host", "DestinationRule: wide host", "DestinationRule: same host again",
	"DestinationRule: only subsets", "DestinationRule: portLevelSettings", "DestinationRule: port without tls", "DestinationRule: tls without a mode",
	"DestinationRule: credentialName", "DestinationRule: PASSTHROUGH", "DestinationRule: workloadSelector", "DestinationRule: exportTo",
	"PeerAuthentication: of the mesh", "PeerAuthentication: of a namespace", "PeerAuthentication: selector", "PeerAuthentication: portLevelMtls",
	"AuthorizationPolicy: ALLOW", "AuthorizationPolicy: DENY", "AuthorizationPolicy: AUDIT", "AuthorizationPolicy: dry-run", "AuthorizationPolicy: selector",
	"AuthorizationPolicy: of the mesh", "AuthorizationPolicy: no rules", "AuthorizationPolicy: empty rule", "AuthorizationPolicy: several rules",
	"Sidecar: of the mesh", "Sidecar: workloadSelector", "Sidecar: port", "Sidecar: outboundTrafficPolicy", "REGISTRY_ONLY",
	"from", "to", "when", "not", "HTTP", "a wildcard", "another trust domain in a principal",
	"sent as plaintext", "sent as TLS", "sent as the mesh's mTLS", "not sent", "refused by a proxy", "refused by a policy with an identity", "refused by a policy without one",
}

// randomPod is a pod, and randomService is a Service that selects pods by their app label.
type (
	randomPod struct {
		namespace, name, account, ip string
		labels                       map[string]string
		mode                         mesh.Mode
		// sendsNoHBONE is true for a sidecar with ISTIO_META_DISABLE_HBONE_SEND.
		sendsNoHBONE bool
	}
	randomPort    struct{ number, target int }
	randomService struct {
		namespace, name, app, ip string
		headless                 bool
		ports                    []randomPort
	}
)

// randomMesh is a small mesh generated from a seed.
type randomMesh struct {
	*rand.Rand
	had map[string]int
	// ambient is true if istiod has ambient mode enabled.
	ambient bool

	namespaces                []string
	root, trustDomain, config string
	aliases                   []string
	pods                      []randomPod
	services                  []randomService
	// kubernetes has the Service and pod manifests, and istio the Istio resources.
	kubernetes, istio []string
}

// newMesh generates a mesh, and counts its features in had.
func newMesh(seed uint64, ambient bool, had map[string]int) *randomMesh {
	m := &randomMesh{Rand: rand.New(rand.NewPCG(seed, 0)), had: had, ambient: ambient, namespaces: []string{"events", "orders", "audit"}[:2+seed%2]}
	m.configure()
	if ambient {
		m.addWaypoints()
	}
	for i := range 5 {
		m.addPod(i)
	}
	for i := range 2 {
		m.addService(i)
	}
	for range m.IntN(4) {
		m.addDestinationRule()
	}
	for range m.IntN(4) {
		m.addPeerAuthentication()
	}
	for range 1 + m.IntN(4) {
		m.addAuthorizationPolicy()
	}
	for range max(0, m.IntN(5)-2) {
		m.addSidecar()
	}
	return m
}

// String returns the mesh's manifests.
func (m *randomMesh) String() string {
	var text strings.Builder
	for _, pod := range m.pods {
		fmt.Fprintf(&text, "%s.%s: account %s, %s, %s\n", pod.name, pod.namespace, pod.account, pod.mode, flow(pod.labels))
	}
	for _, service := range m.services {
		fmt.Fprintf(&text, "%s.%s: app %s, headless %v, ports %v\n", service.name, service.namespace, service.app, service.headless, service.ports)
	}
	text.WriteString(strings.Join(m.istio, ""))
	return text.String()
}

// some returns true with the given percent probability, and then counts the feature.
func (m *randomMesh) some(percent int, feature string) bool {
	if m.IntN(100) >= percent {
		return false
	}
	m.had[feature]++
	return true
}

func one[T any](m *randomMesh, of ...T) T { return of[m.IntN(len(of))] }

// object formats a manifest, with its spec in flow style.
func object(version, kind, namespace, name, metadata string, spec ...string) string {
	return fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s, namespace: %s%s}\nspec: {%s}\n", version, kind, name, namespace, metadata, strings.Join(spec, ", "))
}

func (m *randomMesh) configure() {
	m.root, m.trustDomain = "istio-system", "cluster.local"
	if m.some(20, "another root namespace") {
		m.root = "istio-config"
	}
	settings := []string{"rootNamespace: " + m.root}
	if m.some(40, "another trust domain") {
		m.trustDomain = "new.example"
		settings = append(settings, "trustDomain: "+m.trustDomain)
		if m.some(50, "an alias of it") {
			m.aliases = []string{"old.example"}
			settings = append(settings, "trustDomainAliases: [old.example]")
		}
	}
	if m.some(10, "enableAutoMtls: false") {
		settings = append(settings, "enableAutoMtls: false")
	}
	if m.some(10, "REGISTRY_ONLY") {
		settings = append(settings, "outboundTrafficPolicy: {mode: REGISTRY_ONLY}")
	}
	m.config = "{" + strings.Join(settings, ", ") + "}"
}

func (m *randomMesh) addPod(i int) {
	pod := randomPod{namespace: one(m, m.namespaces...), name: fmt.Sprintf("pod-%d", i), account: one(m, "default", "app"), ip: fmt.Sprintf("10.0.0.%d", i+1), mode: mesh.SidecarMode}
	if m.some(5, "a pod of the root namespace") {
		pod.namespace = m.root
	}
	pod.labels = map[string]string{"app": one(m, "kafka", "kafka", "shop"), "rack": one(m, "a", "b"), "security.istio.io/tlsMode": "istio"}
	if i == 1 { // so that most Services have several pods
		pod.namespace, pod.labels["app"] = m.pods[0].namespace, m.pods[0].labels["app"]
	}
	annotations, env := "", ""
	switch {
	case m.ambient && m.some(50, "an ambient pod"):
		pod.mode, annotations = mesh.AmbientMode, ", annotations: {ambient.istio.io/redirection: enabled}"
	case m.some(20, "a pod without a sidecar"):
		pod.mode = mesh.NoMesh
	case m.some(5, "a pod with tlsMode disabled"):
		pod.labels["security.istio.io/tlsMode"] = "disabled"
	}
	containers := "{name: app, image: app}"
	if pod.mode != mesh.SidecarMode {
		delete(pod.labels, "security.istio.io/tlsMode")
	} else {
		if m.ambient && !m.some(25, "a sidecar without HBONE") {
			pod.labels[mesh.TunnelLabel] = "http"
		}
		if pod.sendsNoHBONE = m.ambient && m.some(10, "a sidecar that sends no HBONE"); pod.sendsNoHBONE {
			env = ", env: [{name: ISTIO_META_DISABLE_HBONE_SEND, value: 'true'}]"
		}
		containers += ", {name: istio-proxy, image: 'istio/proxyv2:1.31.0'" + env + "}"
	}
	m.pods = append(m.pods, pod)
	m.kubernetes = append(m.kubernetes, object("v1", "Pod", pod.namespace, pod.name, ", labels: "+flow(m.waypointLabels(10, "a waypoint of a pod", pod.labels))+annotations,
		"serviceAccountName: "+pod.account, "containers: ["+containers+"]")+running(pod.ip))
}

func running(ip string) string {
	return fmt.Sprintf("status: {phase: Running, podIP: %s, podIPs: [{ip: %[1]s}], conditions: [{type: Ready, status: 'True'}]}\n", ip)
}

// flow writes labels in one line.
func flow(labels map[string]string) string {
	var all []string
	for key, value := range labels {
		all = append(all, key+": "+value)
	}
	slices.Sort(all)
	return "{" + strings.Join(all, ", ") + "}"
}

// behind returns the pods that a Service selects.
func (m *randomMesh) behind(service randomService) (pods []randomPod) {
	for _, pod := range m.pods {
		if pod.namespace == service.namespace && pod.labels["app"] == service.app {
			pods = append(pods, pod)
		}
	}
	return pods
}

// serviceRange is the prefix of cluster IPs.
const serviceRange = "10.96.0."

func (m *randomMesh) addService(i int) {
	like := one(m, m.pods...) // so that it selects a pod
	service := randomService{namespace: like.namespace, name: fmt.Sprintf("service-%d", i), app: like.labels["app"]}
	service.ip = fmt.Sprint(serviceRange, i+1)
	if m.some(40, "a headless Service") {
		service.headless, service.ip = true, "None"
	}
	port, name := randomPort{9092, 9092}, "tcp-kafka"
	if m.some(20, "a targetPort") {
		port.target = 19092
	}
	if m.some(20, "a port without a protocol in its name") {
		name = "kafka"
	}
	service.ports = []randomPort{port}
	ports, slice := fmt.Sprintf("{name: %s, port: 9092, targetPort: %d}", name, port.target), fmt.Sprintf("{name: %s, port: %d, protocol: TCP}", name, port.target)
	if m.IntN(2) == 0 {
		service.ports = append(service.ports, randomPort{9093, 9093})
		ports, slice = ports+", {name: tcp-other, port: 9093}", slice+", {name: tcp-other, port: 9093, protocol: TCP}"
	}
	if service.headless && m.some(30, "a port that it does not have") {
		service.ports = append(service.ports, randomPort{9099, 9099})
	}
	m.services = append(m.services, service)
	m.kubernetes = append(m.kubernetes, object("v1", "Service", service.namespace, service.name, ", labels: "+flow(m.waypointLabels(15, "a waypoint of a Service", map[string]string{})),
		"clusterIP: "+service.ip, "selector: {app: "+service.app+"}", "ports: ["+ports+"]"),
		m.endpoints(service, slice))
}

// endpoints writes the endpoints that Kubernetes would create.
func (m *randomMesh) endpoints(service randomService, ports string) string {
	var all []string
	for _, pod := range m.behind(service) {
		all = append(all, fmt.Sprintf("{addresses: [%s], conditions: {ready: true}, targetRef: {kind: Pod, name: %s, namespace: %s}}", pod.ip, pod.name, pod.namespace))
	}
	return fmt.Sprintf("apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: %s, namespace: %s, labels: {kubernetes.io/service-name: %s}}\naddressType: IPv4\nendpoints: [%s]\nports: [%s]\n",
		service.name, service.namespace, service.name, strings.Join(all, ", "), ports)
}

// add adds an Istio resource. Creation dates come from a small set, so that ties occur.
func (m *randomMesh) add(version, kind, namespace, annotations string, spec ...string) {
	metadata := fmt.Sprintf(", creationTimestamp: '2026-01-0%dT00:00:00Z'%s", 1+m.IntN(4), annotations)
	if m.ambient && kind == "PeerAuthentication" { // for ztunnel, istiod breaks ties at random
		metadata = strings.Replace(metadata, "T00:", fmt.Sprintf("T%02d:", len(m.istio)), 1)
	}
	m.istio = append(m.istio, object(version, kind, namespace, fmt.Sprintf("%s-%d", strings.ToLower(kind[:4]), len(m.istio)), metadata, spec...))
}

// place picks a namespace: usually one with a server, and sometimes the root namespace.
func (m *randomMesh) place() string {
	places := append(slices.Clone(m.namespaces), m.root)
	for _, service := range m.services {
		places = append(places, service.namespace, service.namespace)
	}
	return one(m, places...)
}

func (m *randomMesh) selector(field string) string {
	return field + ": {matchLabels: {" + one(m, "app: kafka", "app: shop", "rack: a", "rack: b") + "}}"
}

func (m *randomMesh) addPeerAuthentication() {
	namespace, mode := m.place(), func() string {
		return "{mode: " + one(m, "STRICT", "STRICT", "STRICT", "PERMISSIVE", "DISABLE", "UNSET") + "}"
	}
	var spec []string
	switch {
	case m.some(50, "PeerAuthentication: selector"):
		spec = append(spec, m.selector("selector"))
		if m.some(50, "PeerAuthentication: portLevelMtls") {
			ports := fmt.Sprintf("%d: %s", one(m, 9092, 9092, 9093, 19092), mode())
			if m.ambient && m.IntN(2) == 0 { // istiod's conversion for ztunnel looks at all ports together
				ports += ", 9099: " + mode()
			}
			spec = append(spec, "portLevelMtls: {"+ports+"}")
		}
	case namespace == m.root:
		m.had["PeerAuthentication: of the mesh"]++
	default:
		m.had["PeerAuthentication: of a namespace"]++
	}
	if m.IntN(4) > 0 {
		spec = append(spec, "mtls: "+mode())
	}
	m.add("security.istio.io/v1", "PeerAuthentication", namespace, "", spec...)
}
