package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ZoneSpread says how the brokers, or the voters, of a cluster lie in zones.
type ZoneSpread struct {
	// Workloads made them, as in "StatefulSet streams/kafka".
	Workloads []string `json:"workloads"`
	// Serve is what they are: brokers, voters, or brokers and voters.
	Serve string `json:"serve"`
	// Zones are those with one of them, by name.
	Zones []Zone `json:"zones"`
	// Zoneless are the pods that say no zone.
	Zoneless []string `json:"zoneless"`
}

// Zone is a zone with some of the pods.
type Zone struct {
	Name string   `json:"name"`
	Pods []string `json:"pods"`
}

// zoneLabel is on pods since Kubernetes 1.35, from the time when they are bound to a node that has it.
const zoneLabel = "topology.kubernetes.io/zone"

// member is what a pod is in its cluster.
type member struct {
	// serve is as in a Spread; empty for all others.
	serve string
	// cluster is the text by which the nodes find each other; empty where it cannot be seen.
	cluster string
	rack    mesh.Answer
}

func memberOf(w *workload.Workload) (m member) {
	var broker, voter bool
	for _, process := range w.Processes {
		if process.Role == catalogue.Broker {
			broker, m.rack = true, process.HasRack()
		}
		voter = voter || process.Controller || process.Role == catalogue.ZooKeeper
		if process.Role.ServesKafka() {
			m.cluster = cmp.Or(m.cluster, process.Cluster())
		}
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

// home is the cluster of a pod: where that cannot be seen, the workload.
func (p *Pod) home() string {
	return p.Object.Namespace + "/" + cmp.Or(p.member.cluster, p.workload())
}

// spread looks at the zones of all pods that keep data, and at their racks.
func (r *Report) spread() {
	at := map[string]int{}
	racked := map[string]string{}
	for i := range r.Pods {
		pod := &r.Pods[i]
		if pod.member.serve == "" {
			continue
		}
		if pod.member.rack == mesh.Yes && racked[pod.home()] == "" {
			racked[pod.home()] = pod.Object.Name
		}
		key := pod.home() + " " + pod.member.serve
		if _, known := at[key]; !known {
			at[key] = len(r.Zones)
			r.Zones = append(r.Zones, ZoneSpread{Serve: pod.member.serve, Zones: []Zone{}, Zoneless: []string{}})
		}
		r.Zones[at[key]].add(pod)
	}
	for i := range r.Pods {
		if pod := &r.Pods[i]; pod.member.rack == mesh.No && racked[pod.home()] != "" {
			pod.Problems = append(pod.Problems, Problem{verdict.AuditWithoutRack, verdict.Warning,
				"has no rack, while other brokers of its cluster have one, such as " + racked[pod.home()]})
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

// Sentence says it for people: "3 in 2 zones (a: 2, b: 1), kafka-2 in none".
func (s *ZoneSpread) Sentence() string {
	var each []string
	count := 0
	for _, zone := range s.Zones {
		each = append(each, fmt.Sprintf("%s: %d", zone.Name, len(zone.Pods)))
		count += len(zone.Pods)
	}
	without := strings.Join(s.Zoneless, ", ") + " in none"
	switch {
	case count == 0:
		return many(len(s.Zoneless), "pod") + " without a zone"
	case len(s.Zoneless) == 0:
		without = ""
	default:
		without = ", " + without
	}
	return fmt.Sprintf("%d in %s (%s)%s", count, many(len(s.Zones), "zone"), strings.Join(each, ", "), without)
}

// ZonesUnknown reports whether no pod at all says its zone, which is one thing to say, and no list.
func (r *Report) ZonesUnknown() bool {
	return len(r.Zones) > 0 && !slices.ContainsFunc(r.Zones, func(s ZoneSpread) bool { return len(s.Zones) > 0 })
}

// NoZones is what to say then.
func (*Report) NoZones() string {
	return "No pod says its zone: the nodes have no label " + zoneLabel + ", or Kubernetes is older than 1.35, which copies it."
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
	_ = table.Flush() // a strings.Builder takes everything
}
