package unread

import "testing"

func TestAnItemAffectsOnlyWhatItCouldChange(t *testing.T) {
	const policy = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: closed\n"
	for name, test := range map[string]struct {
		scope             Scope
		policies, clients bool
	}{
		"a known chart":                  {OfChart("grafana.github.io/helm-charts/grafana", nil, "shop"), false, false},
		"its name in another repository": {OfChart("example.com/grafana", nil, "shop"), false, true},
		"a name with a known word":       {OfChart("grafana.github.io/helm-charts/grafana-access", nil, "shop"), true, true},
		"a base with a known word":       {OfRemote("example.com/acme/aws-platform", "shop"), true, true},
		"a known base":                   {OfRemote("github.com/kubernetes-sigs/gateway-api/config", ""), false, true},
		"a question":                     {Scope{Undecided: true}, false, false},
		"one whose values name a broker": {OfChart("grafana.github.io/helm-charts/grafana", []byte("url: queue:9092"), "shop"), false, true},
		"one whose values have a policy": {OfChart("charts.bitnami.com/bitnami/redis", []byte(policy), "shop"), true, false},
		"an unknown chart":               {OfChart("example.com/platform", nil, "shop"), true, true},
		"one in another namespace":       {OfChart("example.com/platform", nil, "tools"), false, true},
		"one without a namespace":        {OfChart("example.com/platform", nil, ""), true, true},
		"Kafka's policies":               {OfChart("example.com/kafka-policies", nil, "shop"), true, true},
		"a policy that is not placed":    {OfText([]byte(policy), ""), true, true},
		"a policy for another namespace": {OfText([]byte(policy+"  namespace: tools\n"), ""), false, true},
		"a policy with a variable one":   {OfText([]byte(policy+"  namespace: {{ .Values.to }}\n"), "tools"), true, true},
	} {
		if policies, clients := test.scope.HasPoliciesFor("shop", "events"), test.scope.MayHideClients(); policies != test.policies || clients != test.clients {
			t.Errorf("%s: policies %t and clients %t, want %t and %t", name, policies, clients, test.policies, test.clients)
		}
	}
}

func TestAnItemIsOneLineWithoutEscapeCodes(t *testing.T) {
	item := Item{File: "a\nb.yaml", Line: 3, Message: "the chart \x1b[2Jx\r\n::error:: was not read", Remedy: "pass it"}
	if got, want := item.String(), "a?b.yaml:3: the chart ?[2Jx??::error:: was not read; pass it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProgramsAreListedIfTheyCouldDeploySomething(t *testing.T) {
	for _, test := range []struct {
		name, text       string
		listed, policies bool
	}{
		{"network.tf", `resource "aws_vpc" "main" {}`, false, false},
		{"apps.tf", `resource "helm_release" "shop" {}`, true, false},
		{"guard.tf", "resource \"helm_release\" \"a\" {\n  chart = \"guard\"\n}", true, true},
		{"rules.tf", `resource "kubernetes_network_policy_v1" "closed" {}`, true, true},
		{"colors.libsonnet", `{ red: 1 }`, false, false},
		{"gate.jsonnet", `{ kind: 'AuthorizationPolicy' }`, true, true},
		{"helmfile.yaml.gotmpl", "releases:\n- chart: grafana/loki", true, false},
		{"helmfile.d/shop.yaml", "releases:\n- chart: ../charts/shop", true, true},
	} {
		item, listed := OfProgram(test.name, []byte(test.text))
		if ToolOf(test.name) == "" || listed != test.listed || item.HasPoliciesFor("shop") != test.policies || !item.MayHideACLs() {
			t.Errorf("%s: listed %t with %+v", test.name, listed, item.Scope)
		}
	}
}
