package unread

import "testing"

func TestAnItemAffectsOnlyWhatItCouldChange(t *testing.T) {
	const policy = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: closed\n"
	for name, test := range map[string]struct {
		scope             Scope
		policies, clients bool
	}{
		"a dashboard chart":              {OfRemote("example.com/grafana", nil, "shop"), false, false},
		"one whose values name a broker": {OfRemote("example.com/grafana", []byte("url: queue:9092"), "shop"), false, true},
		"one whose values have a policy": {OfRemote("example.com/redis", []byte(policy), "shop"), true, false},
		"an unknown chart":               {OfRemote("example.com/platform", nil, "shop"), true, true},
		"one in another namespace":       {OfRemote("example.com/platform", nil, "tools"), false, true},
		"one without a namespace":        {OfRemote("example.com/platform", nil, ""), true, true},
		"Kafka's policies":               {OfRemote("example.com/kafka-policies", nil, "shop"), true, true},
		"a policy that is not placed":    {OfText([]byte(policy), ""), true, false},
		"a policy for another namespace": {OfText([]byte(policy+"  namespace: tools\n"), ""), false, false},
		"a policy with a variable one":   {OfText([]byte(policy+"  namespace: {{ .Values.to }}\n"), "tools"), true, false},
	} {
		if policies, clients := test.scope.HasPoliciesFor("shop", "events"), test.scope.MayHideClients(); policies != test.policies || clients != test.clients {
			t.Errorf("%s: policies %t and clients %t, want %t and %t", name, policies, clients, test.policies, test.clients)
		}
	}
}
