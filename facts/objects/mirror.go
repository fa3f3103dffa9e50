package objects

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// mirrorTable holds the facts about a replication flow.
var mirrorTable = append([]facts.Row{
	facts.Text("subject", []string{string(facts.Mirror)},
		"the subject name (constant)",
		func(*mirror) any { return string(facts.Mirror) }, (*mirror).place),
	facts.Text("source", nil,
		"the alias of the source cluster; empty for the flows of an unreadable config",
		func(m *mirror) any { return m.from }, (*mirror).place),
	facts.Text("target", nil,
		"the alias of the target cluster",
		func(m *mirror) any { return m.to }, (*mirror).place),
	facts.Text("address", nil,
		"the source's bootstrap servers, as written; empty for a KafkaConnector",
		func(m *mirror) any { return m.source }, (*mirror).place),
	facts.Text("reads_itself", []string{"", "topics", "records"},
		"what grows without bound because source and target are the same cluster: topics, or records if topic names are preserved; empty if there is no loop or it is unknown",
		(*mirror).readsItself, (*mirror).place),
}, mirrorSyncFacts...)

// mirror is a MirrorMaker 2 replication flow from one cluster to another.
type mirror struct {
	facts.Home
	from, to string
	// source and target are bootstrap server lists, and at is the position of source.
	source, target string
	at             script.Place
	// settings returns a property from MirrorMaker's config.
	settings func(name string) string
	// same reports whether source and target are the same cluster.
	same       func() bool
	connectors connectors
}

// mirrors returns the replication flows of a pod's MirrorMaker processes.
func mirrors(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	for _, process := range w.Processes {
		if !isDedicatedMirrorMaker(process) {
			continue
		}
		for _, m := range dedicatedMirrors(w, process, in) {
			m.same = func() bool { return isSameCluster(ctx, state, m.source, m.target, originOf(in)) }
			all = append(all, m)
		}
	}
	return all
}

// dedicatedMirrors returns the flows that are or may be enabled. One without aliases stands for
// those that an unreadable part of the config may hold.
func dedicatedMirrors(w *workload.Workload, process *workload.Process, in facts.Home) (all []*mirror) {
	settings := func(name string) string {
		setting, _ := process.Property(name)
		return setting.Value
	}
	listed := dedicatedConfig(process, "")("clusters")
	clusters := strings.FieldsFunc(listed.Value, isListSeparator)
	unread := !listed.Known || len(clusters) > maxClusters
	clusters = clusters[:min(len(clusters), maxClusters)]
	for _, from := range clusters {
		for _, to := range clusters {
			config := dedicatedConfig(process, from+"->"+to+".")
			enabled := dedicatedFlowRuns(process, from+"->"+to+".")
			if from == to || enabled == mesh.No {
				continue
			}
			if _, set := process.Property(from + "->" + to + ".enabled"); !set && enabled == mesh.Unknown {
				unread = true
				continue
			}
			m := &mirror{Home: in, from: from, to: to, settings: settings, connectors: dedicatedConnectors(w, process, config)}
			m.connectors.doubtful = enabled == mesh.Unknown
			address := dedicatedConfig(process, "")(from + ".bootstrap.servers")
			m.source, m.at, m.target = address.Value, address.Place, settings(to+".bootstrap.servers")
			all = append(all, m)
		}
	}
	if unread && !slices.ContainsFunc(all, func(m *mirror) bool { return m.syncsACLs() == string(mesh.Unknown) }) {
		unknown := func(string) workload.Setting { return workload.Setting{Place: listed.Place} }
		m := &mirror{Home: in, at: listed.Place, connectors: dedicatedConnectors(w, process, unknown)}
		m.connectors.doubtful = true
		all = append(all, m)
	}
	return all
}

// strimziMirrors returns the replication flows of a Strimzi KafkaMirrorMaker2.
func strimziMirrors(ctx context.Context, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	spec := in.Root.Get("spec")
	// Before API v1, a mirror names its clusters by alias.
	cluster := func(described, alias *document.Node) (name string, servers *document.Node) {
		for _, one := range spec.Get("clusters").Items() {
			if alias != nil && one.Get("alias").Text() == alias.Text() {
				described = one
			}
		}
		return cmp.Or(described.Get("alias").Text(), alias.Text()), described.Get("bootstrapServers")
	}
	read := operators.ReadClient(in.Root)
	listed := spec.Get("mirrors").Items()
	for _, one := range listed[:min(len(listed), maxClusters*maxClusters)] {
		from, source := cluster(one.Get("source"), one.Get("sourceCluster"))
		to, target := cluster(spec.Get("target"), one.Get("targetCluster"))
		m := &mirror{
			Home: in, from: from, to: to, source: source.Text(), target: target.Text(), at: script.At(cmp.Or(source, one)),
			settings:   func(name string) string { return read.Settings[name] },
			connectors: strimziConnectors(spec, one),
		}
		m.same = func() bool { return isSameCluster(ctx, state, m.source, m.target, originOf(in)) }
		if source := m.connectors.source; source == nil || source.is("enabled", true) != mesh.No {
			all = append(all, m)
		}
	}
	return all
}

// strimziConnectors returns the connectors of an entry in a KafkaMirrorMaker2's mirrors.
func strimziConnectors(spec, entry *document.Node) connectors {
	source, checkpoint := entry.Get("sourceConnector"), entry.Get("checkpointConnector")
	c := connectors{source: resourceConfig(source), checkpoint: resourceConfig(checkpoint), separate: true, version: releaseNumber(spec.Get("version").Text())}
	c.partial = c.source == nil // such as an entry that only emits heartbeats
	c.doubtful = c.source != nil && c.source.is("enabled", true) == mesh.Unknown
	if haltedBy(source) == nil { // stopping both is a step of a failover
		c.halted = haltedBy(checkpoint)
	}
	return c
}

func isListSeparator(r rune) bool { return r == ',' || r == ' ' }

// maxClusters is the maximum number of clusters checked per MirrorMaker.
const maxClusters = 32

// isSameCluster reports whether two bootstrap server lists share an address or lead to the same brokers.
func isSameCluster(ctx context.Context, state surroundings.Surroundings, one, other string, from topology.Origin) bool {
	for _, a := range strings.FieldsFunc(one, isListSeparator) {
		for _, b := range strings.FieldsFunc(other, isListSeparator) {
			host, _, _ := strings.Cut(a, ":")
			otherHost, _, _ := strings.Cut(b, ":")
			if strings.EqualFold(a, b) || topology.SameServers(ctx, state, from, host, otherHost) {
				return true
			}
		}
	}
	return false
}

// setting returns a property's per-flow value, else its global value, else otherwise.
func (m *mirror) setting(name, otherwise string) string {
	return cmp.Or(m.settings(m.from+"->"+m.to+"."+name), m.settings(name), otherwise)
}

// readsItself looks for a replicated topic whose remote topic also matches the topic filter.
// MirrorMaker only skips topics that carry the target's alias (isCycle in
// MirrorSourceConnector.java).
func (m *mirror) readsItself() any {
	if m.source == "" || m.target == "" || m.connectors.doubtful || !m.same() {
		return ""
	}
	if strings.Contains(m.setting(policyProperty, ""), "IdentityReplicationPolicy") {
		return "records"
	}
	patterns := m.setting("topics", ".*")
	chosen, err := regexp.Compile("^(?:" + strings.Join(strings.FieldsFunc(patterns, isListSeparator), "|") + ")$")
	if err != nil {
		return ""
	}
	for _, pattern := range strings.FieldsFunc(patterns, func(r rune) bool { return isListSeparator(r) || r == '|' }) {
		topic := cmp.Or(strings.NewReplacer(".*", "", ".+", "x", `\.`, ".").Replace(pattern), "x")
		if chosen.MatchString(topic) && chosen.MatchString(m.from+m.setting("replication.policy.separator", ".")+topic) {
			return "topics"
		}
	}
	return ""
}

func (m *mirror) Named() facts.Subject { return facts.Mirror }
func (m *mirror) Within() facts.Home   { return m.Home }

func (m *mirror) Called() string {
	if m.from == "" {
		return "the unreadable mirror config"
	}
	return "the mirror from " + m.from + " to " + m.to
}

func (m *mirror) place() facts.Place { return facts.PlaceOf(m.at) }

// originOf returns the pod of an object as the origin of name lookups.
func originOf(in facts.Home) topology.Origin {
	from := topology.Origin{Namespace: in.Name.Namespace}
	if w := workload.Outline(in.Root, in.Name.Namespace); w != nil {
		from.Pod = w.Pod
	}
	return from
}
