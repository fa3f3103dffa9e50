package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ZoneSpread shows how the brokers or voters of one cluster are spread across zones.
type ZoneSpread struct {
	// Workloads lists the pods' owners, such as "StatefulSet streams/kafka".
	Workloads []string `json:"workloads"`
	// Serve is the pods' role: "brokers", "voters" or "brokers and voters".
	Serve string `json:"serve"`
	// Zones lists the zones with at least one pod, sorted by name.
	Zones []Zone `json:"zones"`
	// Zoneless lists the pods without a zone label.
	Zoneless []string `json:"zoneless"`
}

// Zone is a zone and the pods in it.
type Zone struct {
	Name string   `json:"name"`
	Pods []string `json:"pods"`
}

// zoneLabel is copied from the node to a pod at binding time, since Kubernetes 1.35.
const zoneLabel = "topology.kubernetes.io/zone"

// member describes a pod's role in its Kafka or ZooKeeper cluster.
type member struct {
	// serve is as in ZoneSpread.Serve, or empty for other pods.
	serve string
	// node is nil for a ZooKeeper server.
	node *topology.Node
	rack mesh.Answer
}

func memberOf(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) member {
	m := member{node: topology.NodeOf(ctx, w, state)}
	var broker, voter bool
	for _, process := range w.Processes {
		if process.Role == catalogue.Broker {
			broker, m.rack = true, process.HasRack()
		}
		voter = voter || process.Controller || process.Role == catalogue.ZooKeeper
	}
	switch {
	case broker && voter:
		m.serve = "brokers and voters"
	case broker:
		m.serve = "brokers"
	case voter:
		m.serve = "voters"
	}
	return m
}

// clusterKeys returns for each pod a key of its Kafka cluster, or else of its workload.
func (r *Report) clusterKeys() []string {
	nodes := make([]*topology.Node, len(r.Pods))
	for i := range r.Pods {
		nodes[i] = r.Pods[i].member.node
	}
	index := topology.NewIndex(nodes)
	keys := make([]string, len(nodes))
	for i, node := range nodes {
		if pod := &r.Pods[i]; node == nil {
			keys[i] = pod.Object.Namespace + "/" + pod.workload()
		} else {
			keys[i] = fmt.Sprint(pod.Object.Namespace, " ", index.ClusterOf(node))
		}
	}
	return keys
}

// checkZones fills Zones and reports brokers that lack a rack while others in their cluster have
// one.
func (r *Report) checkZones() {
	clusters := r.clusterKeys()
	at := map[string]int{}
	racked := map[string]string{}
	for i := range r.Pods {
		pod := &r.Pods[i]
		if pod.member.serve == "" {
			continue
		}
		if pod.member.rack == mesh.Yes && racked[clusters[i]] == "" {
			racked[clusters[i]] = pod.Object.Name
		}
		key := clusters[i] + " " + pod.member.serve
		if _, known := at[key]; !known {
			at[key] = len(r.Zones)
			r.Zones = append(r.Zones, ZoneSpread{Serve: pod.member.serve, Zones: []Zone{}, Zoneless: []string{}})
		}
		r.Zones[at[key]].add(pod)
	}
	for i := range r.Pods {
		if pod := &r.Pods[i]; pod.member.rack == mesh.No && racked[clusters[i]] != "" {
			pod.Problems = append(pod.Problems, Problem{verdict.AuditWithoutRack, verdict.Warning,
				"has no rack, while other brokers of its cluster have one, such as " + racked[clusters[i]]})
		}
	}
}

func (s *ZoneSpread) add(pod *Pod) {
	if name := pod.workload(); !slices.Contains(s.Workloads, name) {
		s.Workloads = append(s.Workloads, name)
	}
	zone := pod.labels[zoneLabel]
	if zone == "" {
		s.Zoneless = append(s.Zoneless, pod.Object.Name)
		return
	}
	at, found := slices.BinarySearchFunc(s.Zones, zone, func(one Zone, name string) int { return cmp.Compare(one.Name, name) })
	if !found {
		s.Zones = slices.Insert(s.Zones, at, Zone{Name: zone})
	}
	s.Zones[at].Pods = append(s.Zones[at].Pods, pod.Object.Name)
}

// Sentence formats the spread: "3 in 2 zones (a: 2, b: 1), kafka-2 without a zone".
func (s *ZoneSpread) Sentence() string {
	var each []string
	count := 0
	for _, zone := range s.Zones {
		each = append(each, fmt.Sprintf("%s: %d", zone.Name, len(zone.Pods)))
		count += len(zone.Pods)
	}
	without := strings.Join(s.Zoneless, ", ") + " without a zone"
	switch {
	case count == 0:
		return strs.Count(len(s.Zoneless), "pod") + " without a zone"
	case len(s.Zoneless) == 0:
		without = ""
	default:
		without = ", " + without
	}
	return fmt.Sprintf("%d in %s (%s)%s", count, strs.Count(len(s.Zones), "zone"), strings.Join(each, ", "), without)
}

// ZonesUnknown reports whether no pod has a zone label. The report then prints NoZones instead of a
// table.
func (r *Report) ZonesUnknown() bool {
	return len(r.Zones) > 0 && !slices.ContainsFunc(r.Zones, func(s ZoneSpread) bool { return len(s.Zones) > 0 })
}

// NoZones returns the message for a report in which no pod has a zone label.
func (*Report) NoZones() string {
	return "No pod has a zone label. Either the nodes lack " + zoneLabel + ", or Kubernetes is older than 1.35 and does not copy it to pods."
}

func (r *Report) writeZones(out *strings.Builder, style report.Style) {
	if len(r.Zones) == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s\n", style.Heading("Zones"))
	if r.ZonesUnknown() {
		fmt.Fprintf(out, "  %s\n", indented(r.NoZones(), style, "  "))
		return
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for i := range r.Zones {
		one := &r.Zones[i]
		fmt.Fprintf(table, "  %s\t%s\t%s\n", strings.Join(one.Workloads, ", "), one.Serve, one.Sentence())
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
}
