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

// threeOf is a StatefulSet of three pods, with more in its spec and in that of its pods.
func threeOf(spec, pod string) string {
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

func TestBudgetsOfAQuorum(t *testing.T) {
	const own = "selector: {matchLabels: {app: zk}}"
	tests := []struct {
		name, budget, want string
		atOnce             int
	}{
		{"one at a time", own + ", maxUnavailable: 1", "some", 1},
		{"none", own + ", maxUnavailable: 0", "blocks", 0},
		{"none, as a percentage", own + ", maxUnavailable: 0%", "blocks", 0},
		{"a percentage that is rounded up to all", own + ", minAvailable: 80%", "blocks", 0},
		{"a percentage that is rounded up to two", own + ", minAvailable: 50%", "some", 1},
		{"a percentage of those that may go, rounded up", own + ", maxUnavailable: 10%", "some", 1},
		{"all have to stay", own + ", minAvailable: 3", "blocks", 0},
		{"more than there are have to stay", own + ", minAvailable: 5", "blocks", 0},
		{"two may go", own + ", maxUnavailable: 2", "majority", 2},
		{"half may go", own + ", maxUnavailable: 50%", "majority", 2},
		{"one has to stay", own + ", minAvailable: 1", "majority", 2},
		{"more than there are may go", own + ", maxUnavailable: 9", "majority", 3},
		{"no number", own + ", maxUnavailable: few", "unknown", 0},
		{"more than all", own + ", minAvailable: 120%", "unknown", 0},
		{"neither", own, "unknown", 0},
		{"both", own + ", maxUnavailable: 1, minAvailable: 1", "unknown", 0},
		{"expressions that select", "selector: {matchExpressions: [{key: tier, operator: Exists}, {key: app, operator: In, values: [zk]}]}, maxUnavailable: 0", "blocks", 0},
		{"expressions that select others", "selector: {matchExpressions: [{key: app, operator: NotIn, values: [zk]}]}, maxUnavailable: 0", "unknown", 0},
		{"expressions of no sense", "selector: {matchExpressions: [{key: app, operator: Like, values: [zk]}]}, maxUnavailable: 0", "unknown", 0},
		{"everything", "selector: {}, maxUnavailable: 1", "some", 1},
		{"nothing", "maxUnavailable: 0", "unknown", 0},
		{"others, too, that may be enough", "selector: {matchLabels: {tier: quorum}}, minAvailable: 3", "unknown", 0},
		{"others, too, and all have to stay", "selector: {matchLabels: {tier: quorum}}, minAvailable: 100%", "blocks", 0},
		{"others, too, and two may go", "selector: {matchLabels: {tier: quorum}}, maxUnavailable: 2", "majority", 2},
		{"one of two values", "selector: {matchExpressions: [{key: app, operator: In, values: [zk, kafka]}]}, minAvailable: 3", "unknown", 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			state := factstest.Described(t, "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: b}\nspec: {"+test.budget+"}\n")
			values := valuesOf(t, threeOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), state)
			if got := values["disruption_budget"]; got != test.want {
				t.Errorf("disruption_budget is %q, want %q", got, test.want)
			}
			if got := values["evicted_at_once"]; got != test.atOnce {
				t.Errorf("evicted_at_once is %v, want %d", got, test.atOnce)
			}
		})
	}
}

func TestBudgetsOfOthersAndOfOldVersions(t *testing.T) {
	const budget = "apiVersion: %s\nkind: PodDisruptionBudget\nmetadata: {name: %s}\nspec: {maxUnavailable: 1, selector: {%s}}\n---\n"
	tests := []struct{ name, state, want string }{
		{"two", fmt.Sprintf(budget+budget, "policy/v1", "a", "", "policy/v1", "b", "matchLabels: {app: zk}"), "several"},
		{"one for all pods before policy/v1", fmt.Sprintf(budget, "policy/v1beta1", "a", ""), "unknown"},
		{"the empty one is none before policy/v1", fmt.Sprintf(budget+budget, "policy/v1beta1", "a", "", "policy/v1", "b", "matchLabels: {app: zk}"), "some"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Described(t, test.state))["disruption_budget"]; got != test.want {
				t.Errorf("disruption_budget is %q, want %q", got, test.want)
			}
		})
	}
}

// listed is a world of which all budgets are known: there is none.
type listed struct{ surroundings.None }

func (listed) Objects(_ context.Context, kind surroundings.Kind, _ string) ([]surroundings.Object, bool) {
	return nil, kind == surroundings.PodDisruptionBudget
}

func TestNoBudget(t *testing.T) {
	three := threeOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers))
	if got := valuesOf(t, three, listed{})["disruption_budget"]; got != "none" {
		t.Errorf("disruption_budget is %q where there is none", got)
	}
	if got := valuesOf(t, three, factstest.Modern)["disruption_budget"]; got != "unknown" {
		t.Errorf("disruption_budget is %q where there may be one", got)
	}
}

func TestSpreading(t *testing.T) {
	const own = "labelSelector: {matchLabels: {app: zk}}"
	anti := func(term string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, " + term + "}]}}"
	}
	tests := []struct{ name, spec, want string }{
		{"nothing", "priority: 1", "no"},
		{"an anti-affinity", anti(own), "yes"},
		{"a preferred one", "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {" + own + "}}]}}", "yes"},
		{"one with an expression", anti("labelSelector: {matchExpressions: [{key: app, operator: In, values: [zk]}]}"), "yes"},
		{"one about others", anti("labelSelector: {matchLabels: {app: kafka}}"), "no"},
		{"one about nobody", anti("matchLabelKeys: [app]"), "no"},
		{"one about pods in another namespace", anti(own + ", namespaces: [others]"), "no"},
		{"one about pods in this one and another", anti(own + ", namespaces: [others, kafka]"), "yes"},
		{"one about pods in namespaces with some label", anti(own + ", namespaces: [others], namespaceSelector: {matchLabels: {team: a}}"), "yes"},
		{"one about those that differ", anti(own + ", mismatchLabelKeys: [tier]"), "no"},
		{"one about those that are alike", anti(own + ", matchLabelKeys: [tier]"), "yes"},
		{"a constraint", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, " + own + "}]", "yes"},
		{"a constraint about others", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, labelSelector: {matchLabels: {app: kafka}}}]", "no"},
		{"a constraint about nobody", "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone}]", "no"},
		{"bound together on a node", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, " + own + "}]}}", ""},
		{"bound together where that is possible", "affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 9, podAffinityTerm: {topologyKey: kubernetes.io/hostname, " + own + "}}]}}", ""},
		{"bound to others on their nodes", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: disks}}}]}}", ""},
		{"bound together in a zone, on any node there", "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone, " + own + "}]}}", "no"},
		{"on a node by its name", "nodeSelector: {kubernetes.io/hostname: big-1}", ""},
		{"on a node by an affinity", "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [big-1]}]}]}}}", ""},
		{"on one of two nodes", "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [big-1, big-2]}]}]}}}", "no"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeOf("", test.spec+", "+factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Modern)["spread"]; got != test.want {
				t.Errorf("spread is %q, want %q", got, test.want)
			}
		})
	}
}

func TestOneProcessSaysForAllOfAPodHowItIsSpread(t *testing.T) {
	zk := `{name: zk, image: "zookeeper:3.8.4"}`
	w, _ := factstest.Recognised(t, threeOf("", "containers: ["+zk+", "+factstest.Kafka+"]"))
	var explicit []any
	for _, sheet := range policies.Facts(t.Context(), w, factstest.Modern)[:2] {
		explicit = append(explicit, factstest.Named(sheet)["spread"])
	}
	if !slices.Equal(explicit, []any{"no", ""}) {
		t.Errorf("they say %q", explicit)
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
		{"on a claim that takes the place of an emptyDir", "volumeClaimTemplates: [{metadata: {name: data}}]", "volumes: [{name: data, emptyDir: {}}], " + mounted, false},
		{"beside a claim", "volumeClaimTemplates: [{metadata: {name: other}}]", "volumes: [{name: data, emptyDir: {}}], " + mounted, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeOf(test.spec, test.pod), factstest.Modern)["data_is_temporary"]; got != test.want {
				t.Errorf("data_is_temporary is %v, want %v", got, test.want)
			}
		})
	}
}

func TestPurgingOfSnapshots(t *testing.T) {
	tests := []struct{ name, container, want string }{
		{"the image's own way", `{name: zk, image: "zookeeper:3.8.4"}`, "no"},
		{"Bitnami's own way", `{name: zk, image: "bitnami/zookeeper:3.8.4"}`, "no"},
		{"each day", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "24"}]}`, "yes"},
		{"never", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "-1"}]}`, "no"},
		{"no number", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "daily"}]}`, "unknown"},
		{"from a Secret", `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_AUTOPURGE_PURGEINTERVAL, valueFrom: {secretKeyRef: {name: s, key: k}}}]}`, "unknown"},
		{"a file that cannot be seen", `{name: zk, image: "x", command: [zkServer.sh, start-foreground]}`, "unknown"},
		{"an image whose own way is not known", `{name: zk, image: "x", command: [/opt/kafka/zookeeper_run.sh]}`, "unknown"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, factstest.PodOf(factstest.Held, "containers: ["+test.container+"]"), factstest.Modern)["snapshots_purged"]; got != test.want {
				t.Errorf("snapshots_purged is %q, want %q", got, test.want)
			}
		})
	}
}
