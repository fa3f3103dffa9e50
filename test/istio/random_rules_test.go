package istio

import (
	"fmt"
	"strings"
)

func (m *randomMesh) addDestinationRule() {
	service, namespace := one(m, m.services...), m.place()
	host := ""
	switch {
	case m.some(25, "DestinationRule: short host"):
		host, namespace = service.name, service.namespace
	case m.some(50, "DestinationRule: whole host"):
		host = service.name + "." + service.namespace + ".svc.cluster.local"
	case m.some(100, "DestinationRule: wide host"):
		host = one(m, "*", "*.local", "*.svc.cluster.local", "*."+service.namespace+".svc.cluster.local")
	}
	spec := []string{"host: '" + host + "'"}
	switch {
	case m.some(15, "DestinationRule: only subsets"):
		spec = append(spec, "subsets: [{name: a, labels: {rack: a}}]")
	default:
		spec = append(spec, "trafficPolicy: {"+strings.Join(m.trafficPolicy(), ", ")+"}")
	}
	switch {
	case m.some(20, "DestinationRule: workloadSelector"):
		spec = append(spec, m.selector("workloadSelector"))
	case m.some(40, "DestinationRule: exportTo"):
		spec = append(spec, m.exportTo(namespace))
	}
	m.add("networking.istio.io/v1", "DestinationRule", namespace, "", spec...)
	if m.some(25, "DestinationRule: same host again") {
		again := []string{spec[0], "trafficPolicy: {" + strings.Join(m.trafficPolicy(), ", ") + "}"}
		if m.IntN(2) == 0 {
			again = append(again, m.exportTo(namespace))
		}
		m.add("networking.istio.io/v1", "DestinationRule", namespace, "", again...)
	}
}

func (m *randomMesh) exportTo(own string) string {
	other := m.place()
	for other == own {
		other = m.place()
	}
	return "exportTo: [" + one(m, "'*'", ".", own, other, "., "+other, own+", "+other) + "]"
}

func (m *randomMesh) trafficPolicy() []string {
	policy := m.trafficSettings()
	if m.some(25, "DestinationRule: portLevelSettings") {
		settings := m.trafficSettings()
		if !strings.Contains(settings[0], "tls") {
			m.had["DestinationRule: port without tls"]++
		}
		policy = append(policy, "portLevelSettings: [{"+strings.Join(append(settings, "port: {number: 9092}"), ", ")+"}]")
	}
	return policy
}

func (m *randomMesh) trafficSettings() (settings []string) {
	const own = ", clientCertificate: /etc/client.pem, privateKey: /etc/client.key}"
	switch {
	case m.IntN(3) == 0:
		settings = append(settings, "connectionPool: {tcp: {maxConnections: 10}}")
	case m.some(5, "DestinationRule: tls without a mode"):
		settings = append(settings, "tls: {sni: kafka}")
	case m.some(10, "DestinationRule: credentialName"):
		settings = append(settings, "tls: {mode: "+one(m, "SIMPLE", "MUTUAL")+", credentialName: kafka}")
	default:
		settings = append(settings, "tls: {mode: "+one(m, "ISTIO_MUTUAL}", "ISTIO_MUTUAL}", "DISABLE}", "SIMPLE}", "MUTUAL"+own))
	}
	if m.some(20, "DestinationRule: PASSTHROUGH") {
		settings = append(settings, "loadBalancer: {simple: PASSTHROUGH}")
	}
	return settings
}

func (m *randomMesh) addAuthorizationPolicy() {
	namespace, annotations := m.place(), ""
	if namespace == m.root {
		m.had["AuthorizationPolicy: of the mesh"]++
	}
	action := one(m, "ALLOW", "ALLOW", "ALLOW", "DENY", "DENY", "AUDIT")
	m.had["AuthorizationPolicy: "+action]++
	spec := []string{"action: " + action}
	if action != "AUDIT" && m.some(10, "AuthorizationPolicy: dry-run") {
		annotations = ", annotations: {istio.io/dry-run: 'true'}"
	}
	if m.some(30, "AuthorizationPolicy: selector") {
		spec = append(spec, m.selector("selector"))
	}
	var rules []string
	switch {
	case action == "ALLOW" && m.some(10, "AuthorizationPolicy: no rules"):
	case m.some(10, "AuthorizationPolicy: empty rule"):
		rules = append(rules, "{}")
	default:
		rules = append(rules, m.rule())
		if m.some(40, "AuthorizationPolicy: several rules") {
			rules = append(rules, m.rule())
		}
	}
	if len(rules) > 0 {
		spec = append(spec, "rules: ["+strings.Join(rules, ", ")+"]")
	}
	m.add("security.istio.io/v1", "AuthorizationPolicy", namespace, annotations, spec...)
}

func (m *randomMesh) rule() string {
	var parts []string
	if m.some(70, "from") {
		sources := []string{"{source: {" + m.fields(m.source) + "}}"}
		if m.IntN(4) == 0 {
			sources = append(sources, "{source: {"+one(m, "serviceAccounts", "notServiceAccounts")+": ["+m.serviceAccount()+"]}}")
		}
		parts = append(parts, "from: ["+strings.Join(sources, ", ")+"]")
	}
	if m.some(30, "to") {
		parts = append(parts, "to: [{operation: {"+m.fields(m.operation)+"}}]")
	}
	if m.some(25, "when") {
		parts = append(parts, "when: [{"+m.condition()+"}]")
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// fields writes one or two fields, sometimes negated.
func (m *randomMesh) fields(field func() (name, value string)) string {
	var all []string
	for range 1 + m.IntN(2) {
		name, value := field()
		if m.some(20, "not") {
			name = "not" + strings.ToUpper(name[:1]) + name[1:]
		}
		if !strings.Contains(strings.Join(all, " "), name+":") {
			all = append(all, name+": ["+value+"]")
		}
	}
	return strings.Join(all, ", ")
}

func (m *randomMesh) source() (name, value string) {
	switch {
	case m.some(4, "HTTP"):
		return "requestPrincipals", "'*'"
	case m.IntN(3) == 0:
		return "namespaces", m.namespace()
	case m.IntN(8) == 0:
		return "trustDomains", m.domain()
	default:
		return "principals", m.principals()
	}
}

func (m *randomMesh) operation() (name, value string) {
	if m.some(25, "HTTP") {
		return one(m, "methods", "paths", "hosts"), "GET"
	}
	return "ports", one(m, "'9092'", "'9093'", "'9092', '9093'", "'19092'")
}

func (m *randomMesh) condition() string {
	var key, value string
	switch m.IntN(6) {
	case 0:
		m.had["HTTP"]++
		key, value = "request.headers[x-team]", "events"
	case 1:
		key, value = "destination.port", one(m, "'9092'", "'9093'")
	case 2:
		key, value = "source.namespace", m.namespace()
	case 3:
		key, value = "source.serviceAccount", m.serviceAccount()
	case 4:
		key, value = "source.trustDomain", m.domain()
	default:
		key, value = "source.principal", m.principals()
	}
	values := "values"
	if m.some(25, "not") {
		values = "notValues"
	}
	return fmt.Sprintf("key: '%s', %s: [%s]", key, values, value)
}

func (m *randomMesh) namespace() string {
	if m.some(25, "a wildcard") {
		return one(m, "'*'", "'ev*'", "'*ers'", "'e*s'", "'*a'")
	}
	return m.place()
}

func (m *randomMesh) serviceAccount() string {
	return one(m, "app", "default", "events/app", "orders/default", "events/default")
}

func (m *randomMesh) domain() string {
	return one(m, "'*'", "cluster.local", "new.example", "old.example", "other.example", "'*.example'", "'new.*'")
}

func (m *randomMesh) principals() string {
	all := []string{m.principal()}
	if m.IntN(3) == 0 {
		all = append(all, m.principal())
	}
	return strings.Join(all, ", ")
}

func (m *randomMesh) principal() string {
	domain := one(m, "cluster.local", "cluster.local", m.trustDomain)
	if m.some(20, "another trust domain in a principal") {
		domain = one(m, "old.example", "other.example", "*.example", "new.*")
	}
	pod := one(m, m.pods...)
	if m.some(30, "a wildcard") {
		return "'" + one(m, "*", "*/ns/"+pod.namespace+"/sa/"+pod.account, "*/sa/"+pod.account, domain+"/ns/"+pod.namespace+"/*", domain+"/ns/"+pod.namespace+"/sa/*", domain+"/*") + "'"
	}
	return "'" + domain + "/ns/" + pod.namespace + "/sa/" + pod.account + "'"
}

func (m *randomMesh) addSidecar() {
	namespace, spec := m.place(), []string(nil)
	switch {
	case namespace == m.root:
		m.had["Sidecar: of the mesh"]++
	case m.some(40, "Sidecar: workloadSelector"):
		spec = append(spec, "workloadSelector: {labels: {"+one(m, "app: kafka", "app: shop", "rack: a")+"}}")
	}
	policy := m.some(25, "Sidecar: outboundTrafficPolicy")
	if policy {
		spec = append(spec, "outboundTrafficPolicy: {"+one(m, "", "mode: ALLOW_ANY", "mode: REGISTRY_ONLY")+"}")
	}
	if !policy || m.IntN(3) > 0 { // Istio rejects an empty one
		egress := []string{"{hosts: [" + m.hosts() + "]}"}
		if m.some(25, "Sidecar: port") {
			egress = append([]string{"{port: {number: 9092, protocol: TCP, name: kafka}, hosts: [" + m.hosts() + "]}"}, egress...)
		}
		spec = append(spec, "egress: ["+strings.Join(egress, ", ")+"]")
	}
	m.add("networking.istio.io/v1", "Sidecar", namespace, "", spec...)
}

func (m *randomMesh) hosts() string {
	service := one(m, m.services...)
	host := func() string {
		return one(m, "./*", "*/*", service.namespace+"/*", "*/"+service.name+"."+service.namespace+".svc.cluster.local", "*/*."+service.namespace+".svc.cluster.local", m.root+"/*")
	}
	if m.IntN(2) == 0 {
		return "'" + host() + "'"
	}
	return "'*/*', '~" + one(m, service.namespace, ".") + "/" + one(m, "*", service.name+"."+service.namespace+".svc.cluster.local") + "'"
}
