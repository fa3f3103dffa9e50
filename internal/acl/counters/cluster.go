package counters

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/common/model"
)

// Cluster is what is known about the wanted Kafka cluster. Without a selector, it needs Namespace.
type Cluster struct {
	// Name is that of the StatefulSet or operator's resource, after which the pods are named.
	Namespace, Name string
	// Pods lists the running brokers.
	Pods []string
}

// has reports whether a target is a node of the cluster. selected is true if the user chose the target,
// which then needs no Kubernetes labels.
func (c Cluster) has(target model.Metric, selected bool) bool {
	namespace, pod := string(target["namespace"]), string(target["pod"])
	switch {
	case len(c.Pods) > 0:
		return namespace == c.Namespace && slices.Contains(c.Pods, pod)
	case selected:
		return true
	case namespace != c.Namespace || c.Name == "":
		return namespace == c.Namespace
	case target["strimzi_io_cluster"] != "":
		return string(target["strimzi_io_cluster"]) == c.Name
	default:
		rest, ok := strings.CutPrefix(pod, c.Name)
		return ok && podSuffix.MatchString(rest)
	}
}

// podSuffix matches what a StatefulSet, Koperator or a Deployment appends to a name, after the word that
// charts and node pools use for a role. Any other word may be part of another cluster's name.
var podSuffix = regexp.MustCompile(`^(-(kafka|brokers?|controllers?))?(-\d+(-[b-df-hj-np-tv-z2-9]{5})?|-[b-df-hj-np-tv-z2-9]{6,10}-[a-z0-9]{5})?$`)

// nodeOf names the node behind a target. A pod keeps its name, but not its address.
func nodeOf(target model.Metric) string { return string(cmp.Or(target["pod"], target["instance"])) }

// matcherOf selects the series of a target's node.
func matcherOf(target model.Metric) string {
	if target["pod"] == "" {
		return fmt.Sprintf(`pod="",instance=%q`, target["instance"])
	}
	return fmt.Sprintf("pod=%q", target["pod"])
}

// choose limits the queries to one Kafka cluster, or explains why it cannot.
func (r *reading) choose(ctx context.Context, cluster Cluster) (gap string) {
	targets := r.vector(ctx, `count by (namespace, pod, instance, kafka_cluster_id, strimzi_io_cluster) (last_over_time($cluster[$since]))`)
	slices.SortFunc(targets, func(a, b *model.Sample) int { return cmp.Compare(nodeOf(b.Metric), nodeOf(a.Metric)) })
	// Copies of a manifest share their cluster ID.
	key := func(target model.Metric) model.LabelValue {
		return target["namespace"] + "/" + target["kafka_cluster_id"]
	}
	all, matching := map[model.LabelValue]string{}, map[model.LabelValue]string{}
	var chosen model.Metric
	for _, target := range targets {
		name := strings.TrimPrefix(string(target.Metric["namespace"])+"/"+nodeOf(target.Metric), "/")
		if all[key(target.Metric)] = name; cluster.has(target.Metric, r.selector != "") {
			chosen, matching[key(target.Metric)] = target.Metric, name
		}
	}
	switch {
	case len(all) == 0:
		return "Prometheus has no series " + strings.TrimSuffix(r.expand("$cluster"), "{}") + "; scrape the brokers with Sluice's current JMX exporter rules"
	case len(matching) == 0:
		advice := "scrape its brokers with the labels namespace and pod"
		if len(cluster.Pods) == 0 {
			advice += ", or name their series with --prometheus-selector"
		}
		return fmt.Sprintf("%s matches none of the Kafka clusters in Prometheus, those of %s; %s", strings.Trim(cluster.Namespace+"/"+cluster.Name, "/"), examples(all), advice)
	case len(matching) > 1:
		return fmt.Sprintf("Prometheus has several Kafka clusters, those of %s; select one with --prometheus-selector", examples(matching))
	}
	if own := fmt.Sprintf("namespace=%q", chosen["namespace"]); !slices.Contains(r.matchers, own) {
		r.matchers = append(r.matchers, own)
	}
	var pods []string
	shared := false
	for _, target := range targets {
		if key(target.Metric) == key(chosen) {
			pods = append(pods, regexp.QuoteMeta(string(target.Metric["pod"])))
		} else if target.Metric["namespace"] == chosen["namespace"] {
			shared = true
		}
	}
	if slices.Sort(pods); shared {
		r.matchers = append(r.matchers, fmt.Sprintf("pod=~%q", strings.Join(slices.Compact(pods), "|")))
	}
	return ""
}

func examples(nodes map[model.LabelValue]string) string {
	return fmt.Sprintf("%.300s", strings.Join(slices.Sorted(maps.Values(nodes)), ", "))
}
