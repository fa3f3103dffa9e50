package links_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// authorizationPolicy returns a policy in the namespace events; lines form its spec.
func authorizationPolicy(name string, lines ...string) string {
	return "apiVersion: security.istio.io/v1\nkind: AuthorizationPolicy\nmetadata: {name: " + name + ", namespace: events}\nspec:\n  " + strings.Join(lines, "\n  ") + "\n"
}

// allow returns an ALLOW policy with one rule.
func allow(rule string) string { return authorizationPolicy("allow", "rules:", "- "+rule) }

// deny returns a DENY policy with one rule.
func deny(rule string) string {
	return authorizationPolicy("deny", "action: DENY", "rules:", "- "+rule)
}

// A test in test/istio checks these cases against Istio's own code.
func TestAdmits(t *testing.T) {
	others := allow("from: [{source: {principals: [cluster.local/ns/shop/sa/payments]}}]")
	for _, test := range []struct {
		name, policies string
		want           mesh.Answer
		because        string
	}{
		{"no policy", "", mesh.Yes, "no AuthorizationPolicy blocks the client"},
		{"listed principal", allow("from: [{source: {principals: [cluster.local/ns/shop/sa/orders]}}]"), mesh.Yes, "events/allow allows the client"},
		{"unlisted principal", others, mesh.No, "events/allow does not allow"},
		{"one of several", others + "---\n" + authorizationPolicy("orders", "rules:", "- from: [{source: {namespaces: [payments]}}, {source: {namespaces: [shop]}}]"), mesh.Yes, "events/orders"},
		{"allow all", allow("{}"), mesh.Yes, ""},
		{"allow nothing", authorizationPolicy("nobody", "{}"), mesh.No, "events/nobody"},
		{"all but one are denied", deny("from: [{source: {notPrincipals: ['*/sa/orders']}}]"), mesh.Yes, ""},
		{"denied, though allowed", allow("{}") + "---\n" + deny("from: [{source: {namespaces: [shop]}}]"), mesh.No, "events/deny denies orders"},

		// With an HTTP-only condition, an ALLOW rule never matches and a DENY rule ignores the
		// condition.
		{"allowed by a method", allow("to: [{operation: {methods: [GET]}}]"), mesh.No, ""},
		{"allowed by a header", allow("when: [{key: 'request.headers[x-team]', values: [orders]}]"), mesh.No, ""},
		{"denied by a method", deny("to: [{operation: {methods: [DELETE]}}]"), mesh.No, "Istio ignores HTTP conditions"},
		{"denied by a method, on another port", deny("to: [{operation: {methods: [DELETE], ports: ['8080']}}]"), mesh.Yes, ""},

		{"AUDIT action", authorizationPolicy("audit", "action: AUDIT", "rules: [{}]"), mesh.Yes, ""},
		{"dry run", strings.Replace(deny("{}"), "{name: deny", "{annotations: {istio.io/dry-run: 'true'}, name: deny", 1), mesh.Yes, ""},
		{"CUSTOM action", authorizationPolicy("asks", "action: CUSTOM", "provider: {name: opa}", "rules: [{}]"), mesh.Unknown, "events/asks delegates to an external authorizer"},
		{"CUSTOM action on another port", authorizationPolicy("asks", "action: CUSTOM", "provider: {name: opa}", "rules: [{to: [{operation: {ports: ['8080']}}]}]"), mesh.Yes, ""},
		{"for other pods", authorizationPolicy("other", "selector: {matchLabels: {app: zookeeper}}"), mesh.Yes, ""},
		{"for these pods", authorizationPolicy("these", ofKafka), mesh.No, ""},
		{"for a gateway", authorizationPolicy("gateway", "targetRefs: [{kind: Gateway, group: gateway.networking.k8s.io, name: public}]"), mesh.Yes, ""},
		{"for the whole mesh", strings.Replace(deny("{}"), "namespace: events", "namespace: istio-system", 1), mesh.No, "istio-system/deny"},
		{"for another namespace", strings.Replace(deny("{}"), "namespace: events", "namespace: shop", 1), mesh.Yes, ""},

		{"on this port", allow("to: [{operation: {ports: ['9092']}}]"), mesh.Yes, ""},
		{"on all ports but this", allow("to: [{operation: {notPorts: ['9092']}}]"), mesh.No, ""},
		{"on this port, by a condition", allow("when: [{key: destination.port, values: ['9092']}]"), mesh.Yes, ""},

		{"a namespace prefix", allow("from: [{source: {namespaces: ['sh*']}}]"), mesh.Yes, ""},
		{"a namespace wildcard that matches the rest of the ID", allow("from: [{source: {namespaces: ['*a']}}]"), mesh.Yes, ""},
		{"an account of the policy's namespace", allow("from: [{source: {serviceAccounts: [orders]}}]"), mesh.No, ""},
		{"an account in another namespace", allow("from: [{source: {serviceAccounts: [shop/orders]}}]"), mesh.Yes, ""},
		{"an account with a namespace's whole path", allow("when: [{key: source.principal, values: ['cluster.local/ns/shop/*']}]"), mesh.Yes, ""},

		{"allowed by an address", allow("from: [{source: {ipBlocks: [10.0.0.0/8]}}]"), mesh.Unknown, "may allow the client"},
		{"allowed by an address, or anyway", allow("from: [{source: {ipBlocks: [10.0.0.0/8]}}, {source: {namespaces: [shop]}}]"), mesh.Yes, ""},
		{"denied by an address", deny("when: [{key: remote.ip, notValues: [10.0.0.0/8]}]"), mesh.Unknown, "may deny the client"},
		{"denied by an address, and not allowed", deny("from: [{source: {ipBlocks: [10.0.0.0/8]}}]") + "---\n" + others, mesh.No, "does not allow"},
		{"with a field from a later release", allow("to: [{operation: {ports: ['9092'], colours: [red]}}]"), mesh.Yes, ""},
		{"by an unknown attribute", allow("when: [{key: source.weather, values: [rain]}]"), mesh.Unknown, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, meshConfig("{}"), test.policies)
			got := links.Admits(t.Context(), c.state, links.Mutual, c.ends["orders"], c.ends["kafka"], 9092)
			if got.Answer != test.want || !strings.Contains(got.Because, test.because) {
				t.Errorf("got %s: %s", got.Answer, got.Because)
			}
			if denied := strings.Contains(got.Because, "denies"); got.Answer == mesh.No && (got.Code == verdict.LinkDenied) != denied {
				t.Errorf("got %s for %s", got.Code, got.Because)
			}
		})
	}
}

func TestIdentityRequiresIstioMTLS(t *testing.T) {
	for policy, want := range map[string]mesh.Answer{
		allow("from: [{source: {principals: ['*']}}]"):                               mesh.No,
		allow("from: [{source: {notNamespaces: [payments]}}]"):                       mesh.Yes,
		deny("from: [{source: {notPrincipals: [cluster.local/ns/shop/sa/orders]}}]"): mesh.No,
		allow("from: [{source: {serviceAccounts: [shop/orders]}}]"):                  mesh.No,
	} {
		c := clusterOf(t, shop, policy)
		if got := links.Admits(t.Context(), c.state, links.Plain, c.ends["orders"], c.ends["kafka"], 9092); got.Answer != want {
			t.Errorf("got %s: %s\n%s", got.Answer, got.Because, policy)
		}
	}
}

func TestServiceAccountDefaultsToPolicyNamespace(t *testing.T) {
	const local = `
apiVersion: v1
kind: Pod
metadata: {name: local, namespace: events}
spec: {serviceAccountName: orders, containers: [{name: local, image: "local:1"}]}
`
	c := clusterOf(t, shop, local, allow("from: [{source: {serviceAccounts: [orders]}}]"))
	if got := links.Admits(t.Context(), c.state, links.Mutual, c.ends["local"], c.ends["kafka"], 9092); got.Answer != mesh.Yes {
		t.Errorf("got %s: %s", got.Answer, got.Because)
	}
}

func TestRootNamespacePolicyAppliesOnce(t *testing.T) {
	const istiod = "apiVersion: v1\nkind: Pod\nmetadata: {name: istiod, namespace: istio-system}\nspec: {containers: [{name: discovery, image: 'pilot:1'}]}\n"
	c := clusterOf(t, shop, istiod, strings.Replace(deny("{}"), "namespace: events", "namespace: istio-system", 1))
	if got := links.Admits(t.Context(), c.state, links.Mutual, c.ends["orders"], c.ends["istiod"], 15012); got.Answer != mesh.No {
		t.Errorf("got %s: %s", got.Answer, got.Because)
	}
}

func TestTrustDomains(t *testing.T) {
	const moved = "{trustDomain: new.example, trustDomainAliases: [old.example]}"
	principal := func(pattern string) string { return "from: [{source: {principals: ['" + pattern + "']}}]" }
	domain := func(pattern string) string { return "from: [{source: {trustDomains: ['" + pattern + "']}}]" }
	for _, test := range []struct {
		mesh, rule string
		want       mesh.Answer
	}{
		{moved, principal("new.example/ns/shop/sa/orders"), mesh.Yes},
		{moved, principal("old.example/ns/shop/sa/orders"), mesh.Yes},
		{moved, principal("cluster.local/ns/shop/sa/orders"), mesh.Yes},
		{moved, principal("other.example/ns/shop/sa/orders"), mesh.No},
		{moved, principal("*/ns/shop/sa/orders"), mesh.Yes},
		{moved, principal("cluster.local/ns/shop/sa/*"), mesh.Yes},
		{moved, principal("cluster.local/ns/shop/*"), mesh.No}, // not a complete principal
		{moved, domain("old.example"), mesh.Yes},
		{moved, domain("cluster.local"), mesh.No},
		{moved, domain("*.example"), mesh.Yes},
		{"", principal("cluster.local/ns/shop/sa/orders"), mesh.Yes},
		{"", principal("prod.example/ns/shop/sa/orders"), mesh.Unknown},
		{"", principal("prod.example/ns/shop/sa/payments"), mesh.No},
		{"", domain("prod.example"), mesh.Unknown},
		{"", domain("*"), mesh.Yes},
	} {
		manifests := []string{shop, allow(test.rule)}
		if test.mesh != "" {
			manifests = append(manifests, meshConfig(test.mesh))
		}
		c := clusterOf(t, manifests...)
		if got := links.Admits(t.Context(), c.state, links.Mutual, c.ends["orders"], c.ends["kafka"], 9092); got.Answer != test.want {
			t.Errorf("mesh %q, %s: got %s: %s", test.mesh, test.rule, got.Answer, got.Because)
		}
	}
}

func TestAdmitsWithIncompletePolicies(t *testing.T) {
	const homeless = "apiVersion: v1\nkind: Pod\nmetadata: {name: homeless}\nspec: {containers: [{name: homeless, image: 'homeless:1'}]}\n"
	for _, test := range []struct {
		from, policy string
		want         mesh.Answer
	}{
		{"orders", allow("{}"), mesh.Unknown},
		{"orders", deny("{}"), mesh.No},
		{"orders", allow("to: [{operation: {ports: ['8080']}}]"), mesh.Unknown},
		{"homeless", allow("from: [{source: {namespaces: [shop]}}]"), mesh.Unknown},
	} {
		c := clusterOf(t, shop, homeless, test.policy).inPart()
		if got := links.Admits(t.Context(), c.state, links.Mutual, c.ends[test.from], c.ends["kafka"], 9092); got.Answer != test.want {
			t.Errorf("%s: got %s: %s\n%s", test.from, got.Answer, got.Because, test.policy)
		}
	}
}
