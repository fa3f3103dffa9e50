package istio

import (
	"slices"
	"strings"
	"testing"

	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pkg/util/sets"
	"istio.io/istio/pkg/workloadapi"
	"istio.io/istio/pkg/workloadapi/security"
)

// ztunnel stands in for the node proxy, which is not written in Go. It takes workloads, Services and
// policies from istiod, and only does the routing and matching itself. TestStandInAgreesWithZtunnel
// compares that with results from the real program.
type ztunnel struct {
	t     *testing.T
	index model.AmbientIndexes
}

func (z ztunnel) lookUp(ip string) *workloadapi.Address {
	z.t.Helper()
	found, _ := z.index.AddressInformation(sets.New("/" + ip))
	for _, one := range found {
		if workload := one.GetWorkload(); workload == nil || !strings.HasPrefix(ip, serviceRange) {
			return one.Address
		}
	}
	z.t.Fatalf("istiod does not know %s", ip)
	return nil
}

// route returns how a connection to an address leaves for a pod behind it.
func (z ztunnel) route(address, pod string) (waypoint, tunnel bool) {
	z.t.Helper()
	workload := z.lookUp(pod).GetWorkload()
	if address == pod {
		waypoint = workload.GetWaypoint() != nil
	} else {
		waypoint = z.lookUp(address).GetService().GetWaypoint() != nil
	}
	return waypoint, workload.GetTunnelProtocol() == workloadapi.TunnelProtocol_HBONE
}

// decide applies a pod's policies. strict is true if a converted PeerAuthentication denies the client.
func (z ztunnel) decide(pod string, who client) (admitted, strict bool) {
	z.t.Helper()
	workload := z.lookUp(pod).GetWorkload()
	var denied, hasAllow, allowed bool
	for _, each := range z.index.Policies(nil) {
		policy := each.Authorization
		applies := policy.GetScope() == security.Scope_GLOBAL || policy.GetScope() == security.Scope_NAMESPACE && policy.GetNamespace() == workload.GetNamespace() ||
			slices.Contains(workload.GetAuthorizationPolicies(), each.ResourceName())
		if !applies || policy.GetDryRun() {
			continue
		}
		matched := slices.ContainsFunc(policy.GetGroups(), func(group *security.Group) bool { return who.inGroup(z.t, group) })
		switch {
		case policy.GetAction() == security.Action_ALLOW:
			hasAllow, allowed = true, allowed || matched
		case matched && strings.Contains(policy.GetName(), "converted_"):
			strict = true
		case matched:
			denied = true
		}
	}
	return !denied && (allowed || !hasAllow), strict
}

func (c client) inGroup(t *testing.T, group *security.Group) bool {
	t.Helper()
	return !slices.ContainsFunc(group.GetRules(), func(clause *security.Rules) bool {
		return len(clause.GetMatches()) > 0 && !slices.ContainsFunc(clause.GetMatches(), func(match *security.Match) bool { return c.fits(t, match) })
	})
}

// fits reports whether a client has all attributes of a match. One without attributes fits none.
func (c client) fits(t *testing.T, m *security.Match) bool {
	t.Helper()
	if len(m.GetSourceIps())+len(m.GetNotSourceIps())+len(m.GetDestinationIps())+len(m.GetNotDestinationIps()) > 0 {
		t.Fatalf("not read: %v", m)
	}
	principal := strings.TrimPrefix(c.identity, "spiffe://")
	parts := append(strings.Split(principal, "/"), "", "", "", "")
	namespace, account := parts[2], parts[4]
	text := func(value string) func(*security.StringMatch) bool {
		return func(pattern *security.StringMatch) bool {
			switch kind := pattern.GetMatchType().(type) {
			case *security.StringMatch_Exact:
				return value == kind.Exact
			case *security.StringMatch_Prefix:
				return strings.HasPrefix(value, kind.Prefix)
			case *security.StringMatch_Suffix:
				return strings.HasSuffix(value, kind.Suffix)
			default:
				return value != ""
			}
		}
	}
	set := 0
	fitting := []bool{
		among(&set, m.GetPrincipals(), m.GetNotPrincipals(), text(principal)),
		among(&set, m.GetNamespaces(), m.GetNotNamespaces(), text(namespace)),
		among(&set, m.GetDestinationPorts(), m.GetNotDestinationPorts(), func(port uint32) bool { return int(port) == c.port }),
		among(&set, m.GetServiceAccounts(), m.GetNotServiceAccounts(), func(one *security.ServiceAccountMatch) bool {
			return one.GetNamespace() == namespace && one.GetServiceAccount() == account
		}),
	}
	return set > 0 && !slices.Contains(fitting, false)
}

// among matches one attribute, and adds the number of its values to set.
func among[T any](set *int, values, without []T, fits func(T) bool) bool {
	*set += len(values) + len(without)
	return (len(values) == 0 || slices.ContainsFunc(values, fits)) && !slices.ContainsFunc(without, fits)
}

// The expected results were observed with ztunnel 1.31.0-rc.0.
func TestStandInAgreesWithZtunnel(t *testing.T) {
	const checkout, strict = "spiffe://corp.example/ns/shop/sa/checkout", "PeerAuthentication: mtls: {mode: STRICT}"
	deny := func(rule string) string { return "AuthorizationPolicy: action: DENY, rules: [{" + rule + "}]" }
	for _, test := range []struct {
		name, identity string
		policies       []string
		want           bool
	}{
		{"STRICT admits HBONE", checkout, []string{strict}, true},
		{"STRICT denies plaintext", "", []string{strict}, false},
		{"DISABLE admits HBONE", checkout, []string{"PeerAuthentication: mtls: {mode: DISABLE}"}, true},
		{"a port's DISABLE does not lift an inherited STRICT", "", []string{strict, "PeerAuthentication: selector: {matchLabels: {app: kafka}}, portLevelMtls: {9092: {mode: DISABLE}}"}, false},
		{"an ALLOW rule with an HTTP field is dropped", checkout, []string{"AuthorizationPolicy: rules: [{to: [{operation: {ports: ['9092'], methods: [GET]}}]}]"}, false},
		{"a DENY on an HTTP field alone matches nothing", checkout, []string{deny("to: [{operation: {methods: [POST]}}]")}, true},
		{"with ports it denies", checkout, []string{deny("to: [{operation: {methods: [POST], ports: ['9092']}}]")}, false},
		{"cluster.local is literal", checkout, []string{deny("from: [{source: {notPrincipals: [cluster.local/ns/shop/sa/checkout]}}]")}, false},
		{"the trust domain works", checkout, []string{deny("from: [{source: {notPrincipals: [corp.example/ns/shop/sa/checkout]}}]")}, true},
		{"service accounts work", checkout, []string{deny("from: [{source: {notServiceAccounts: [shop/checkout]}}]")}, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := &randomMesh{config: "{trustDomain: corp.example}", ambient: true, kubernetes: []string{
				object("v1", "Pod", "events", "kafka", ", labels: {app: kafka}, annotations: {ambient.istio.io/redirection: enabled}", "containers: []") + running("10.0.0.1"),
			}}
			for i, policy := range test.policies {
				kind, spec, _ := strings.Cut(policy, ": ")
				m.istio = append(m.istio, object("security.istio.io/v1", kind, "events", "policy-"+string(rune('a'+i)), "", spec))
			}
			admitted, strict := ztunnel{t, startIstiod(t, m).AmbientIndex}.decide("10.0.0.1", client{test.identity, 9092})
			if got := admitted && !strict; got != test.want {
				t.Errorf("admitted is %t, want %t", got, test.want)
			}
		})
	}
}
