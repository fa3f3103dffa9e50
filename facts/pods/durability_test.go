package pods_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

// threeReplicas returns a three-replica StatefulSet with extra spec and pod spec fields.
func threeReplicas(spec, pod string) string {
	return fmt.Sprintf(`apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec:
  replicas: 3
  selector: {matchLabels: {app: zk}}
  %s
  template:
    metadata: {labels: {app: zk, tier: quorum}}
    spec: {enableServiceLinks: false, %s}
`, spec, pod)
}

func TestDisruptionBudget(t *testing.T) {
	const own = "selector: {matchLabels: {app: zk}}"
	tests := []struct {
		name, budget, want string
		atOnce             int
	}{
		{"one at a time", own + ", maxUnavailable: 1", "some", 1},
		{"no evictions", own + ", maxUnavailable: 0", "blocks", 0},
		{"no evictions, as a percentage", own + ", maxUnavailable: 0%", "blocks", 0},
		{"a percentage that is rounded up to all", own + ", minAvailable: 80%", "blocks", 0},
		{"a percentage that is rounded up to two", own + ", minAvailable: 50%", "some", 1},
		{"maxUnavailable percentage rounded up", own + ", maxUnavailable: 10%", "some", 1},
		{"all must be available", own + ", minAvailable: 3", "blocks", 0},
		{"minAvailable above replicas", own + ", minAvailable: 5", "blocks", 0},
		{"two evictions", own + ", maxUnavailable: 2", "majority", 2},
		{"half can be evicted", own + ", maxUnavailable: 50%", "majority", 2},
		{"one must be available", own + ", minAvailable: 1", "majority", 2},
		{"maxUnavailable above replicas", own + ", maxUnavailable: 9", "majority", 3},
		{"invalid number", own + ", maxUnavailable: few", "unknown", 0},
		{"above 100 percent", own + ", minAvailable: 120%", "unknown", 0},
		{"neither", own, "unknown", 0},
		{"both fields", own + ", maxUnavailable: 1, minAvailable: 1", "unknown", 0},
		{"expressions that select", "selector: {matchExpressions: [{key: tier, operator: Exists}, {key: app, operator: In, values: [zk]}]}, maxUnavailable: 0", "blocks", 0},
		{"expressions that select others", "selector: {matchExpressions: [{key: app, operator: NotIn, values: [zk]}]}, maxUnavailable: 0", "unknown", 0},
		{"invalid expressions", "selector: {matchExpressions: [{key: app, operator: Like, values: [zk]}]}, maxUnavailable: 0", "unknown", 0},
		{"selects everything", "selector: {}, maxUnavailable: 1", "some", 1},
		{"selects nothing", "maxUnavailable: 0", "unknown", 0},
		{"shared budget that may suffice", "selector: {matchLabels: {tier: quorum}}, minAvailable: 3", "unknown", 0},
		{"shared budget without evictions", "selector: {matchLabels: {tier: quorum}}, minAvailable: 100%", "blocks", 0},
		{"shared budget with two evictions", "selector: {matchLabels: {tier: quorum}}, maxUnavailable: 2", "majority", 2},
		{"one of two values", "selector: {matchExpressions: [{key: app, operator: In, values: [zk, kafka]}]}, minAvailable: 3", "unknown", 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			state := factstest.Described(t, "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: b}\nspec: {"+test.budget+"}\n")
			values := valuesOf(t, threeReplicas("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), state)
			if got := values["disruption_budget"]; got != test.want {
				t.Errorf("disruption_budget is %q, want %q", got, test.want)
			}
			if got := values["evicted_at_once"]; got != test.atOnce {
				t.Errorf("evicted_at_once is %v, want %d", got, test.atOnce)
			}
		})
	}
}

func TestOverlappingAndLegacyBudgets(t *testing.T) {
	const budget = "apiVersion: %s\nkind: PodDisruptionBudget\nmetadata: {name: %s}\nspec: {maxUnavailable: 1, selector: {%s}}\n---\n"
	tests := []struct{ name, state, want string }{
		{"two", fmt.Sprintf(budget+budget, "policy/v1", "a", "", "policy/v1", "b", "matchLabels: {app: zk}"), "several"},
		{"one for all pods before policy/v1", fmt.Sprintf(budget, "policy/v1beta1", "a", ""), "unknown"},
		{"empty selector matches nothing before policy/v1", fmt.Sprintf(budget+budget, "policy/v1beta1", "a", "", "policy/v1", "b", "matchLabels: {app: zk}"), "some"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeReplicas("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Described(t, test.state))["disruption_budget"]; got != test.want {
				t.Errorf("disruption_budget is %q, want %q", got, test.want)
			}
		})
	}
}

// noBudgets is cluster state with a complete, empty list of PodDisruptionBudgets.
type noBudgets struct{ surroundings.None }

func (noBudgets) Objects(_ context.Context, kind surroundings.Kind, _ string) ([]surroundings.Object, bool) {
	return nil, kind == surroundings.PodDisruptionBudget
}

func TestNoBudget(t *testing.T) {
	three := threeReplicas("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers))
	if got := valuesOf(t, three, noBudgets{})["disruption_budget"]; got != "none" {
		t.Errorf("disruption_budget is %q without a budget", got)
	}
	if got := valuesOf(t, three, factstest.Modern)["disruption_budget"]; got != "unknown" {
		t.Errorf("disruption_budget is %q with unknown budgets", got)
	}
}

func TestSpreading(t *testing.T) {
	const own = "labelSelector: {matchLabels: {app: zk}}"
	anti := func(term string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, " + term + "}]}}"
	}
	tests := []struct{ name, spec, want string }{
		{"no constraints", "priority: 1", "no"},
		{"an anti-affinity", anti(own), "yes"},
		{"preferred anti-affinity", "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {" + own + "}}]}}", "yes"},
		{"anti-affinity with an expression", anti("labelSelector: {matchExpressions: [{key: app, operator: In, values: [zk]}]}"), "yes"},
		{"anti-affinity for other pods", anti("labelSelector: {matchLabels: {app: kafka}}"), "no"},
		{"anti-affinity without a selector", anti("matchLabelKeys: [app]"), "no"},
		{"anti-affinity in another namespace", anti(own + ", namespaces: [others]"), "no"},
		{"anti-affinity in this and another namespace", anti(own + ", namespaces: [others, kafka]"), "yes"},
		{"anti-affinity with a namespace selector", anti(own + ", namespaces: [others], namespaceSelector: {matchLabels: {team: a}}"), "yes"},
		{"mismatchLabelKeys", anti(own + ", mismatchLabelKeys: [tier]"), "no"},
		{"matchLabelKeys", anti(own + ", matchLabelKeys: [tier]"), "yes"},
		{"a constraint", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, " + own + "}]", "yes"},
		{"constraint for other pods", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, labelSelector: {matchLabels: {app: kafka}}}]", "no"},
		{"constraint without a selector", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone}]", "no"},
		{"required affinity to one node", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, " + own + "}]}}", ""},
		{"preferred affinity to one node", "affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 9, podAffinityTerm: {topologyKey: kubernetes.io/hostname, " + own + "}}]}}", ""},
		{"affinity to other pods", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: disks}}}]}}", ""},
		{"affinity to a zone", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone, " + own + "}]}}", "no"},
		{"on a node by its name", "nodeSelector: {kubernetes.io/hostname: big-1}", ""},
		{"on a node by an affinity", "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [big-1]}]}]}}}", ""},
		{"on one of two nodes", "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [big-1, big-2]}]}]}}}", "no"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeReplicas("", test.spec+", "+factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Modern)["spread"]; got != test.want {
				t.Errorf("spread is %q, want %q", got, test.want)
			}
		})
	}
}

func TestSpreadIsReportedOncePerPod(t *testing.T) {
	zk := `{name: zk, image: "zookeeper:3.8.4"}`
	w, _ := factstest.Recognised(t, threeReplicas("", "containers: ["+zk+", "+factstest.Kafka+"]"))
	var got []any
	for _, sheet := range policies.Facts(t.Context(), w, factstest.Modern)[:2] {
		got = append(got, factstest.Named(sheet)["spread"])
	}
	if !slices.Equal(got, []any{"no", ""}) {
		t.Errorf("spread values are %q", got)
	}
}

func TestDataOnVolumes(t *testing.T) {
	const mounted = `containers: [{name: zk, image: "zookeeper:3.8.4", volumeMounts: [{name: data, mountPath: /data}]}]`
	tests := []struct {
		name, spec, pod string
		want            bool
	}{
		{"on the image", "", `containers: [{name: zk, image: "zookeeper:3.8.4"}]`, false},
		{"on an emptyDir", "", "volumes: [{name: data, emptyDir: {}}], " + mounted, true},
		{"on a claim", "volumeClaimTemplates: [{metadata: {name: data}}]", mounted, false},
		{"claim overrides an emptyDir", "volumeClaimTemplates: [{metadata: {name: data}}]", "volumes: [{name: data, emptyDir: {}}], " + mounted, false},
		{"next to a claim", "volumeClaimTemplates: [{metadata: {name: other}}]", "volumes: [{name: data, emptyDir: {}}], " + mounted, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeReplicas(test.spec, test.pod), factstest.Modern)["data_is_temporary"]; got != test.want {
				t.Errorf("data_is_temporary is %v, want %v", got, test.want)
			}
		})
	}
}

func TestSnapshotPurging(t *testing.T) {
	tests := []struct{ name, container, want string }{
		{"official image default", `{name: zk, image: "zookeeper:3.8.4"}`, "no"},
		{"Bitnami default", `{name: zk, image: "bitnami/zookeeper:3.8.4"}`, "no"},
		{"each day", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "24"}]}`, "yes"},
		{"never", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "-1"}]}`, "no"},
		{"invalid number", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "daily"}]}`, "unknown"},
		{"from a Secret", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, valueFrom: {secretKeyRef: {name: s, key: k}}}]}`, "unknown"},
		{"unknown config file", `{name: zk, image: "x", command: [zkServer.sh, start-foreground]}`, "unknown"},
		{"image with an unknown default", `{name: zk, image: "x", command: [/opt/kafka/zookeeper_run.sh]}`, "unknown"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, factstest.PodOf(factstest.Held, "containers: ["+test.container+"]"), factstest.Modern)["snapshots_purged"]; got != test.want {
				t.Errorf("snapshots_purged is %q, want %q", got, test.want)
			}
		})
	}
}
