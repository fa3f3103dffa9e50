package objects

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

var answersOrEmpty = append([]string{""}, facts.Answers...)

// mirrorSyncFacts describe what a flow copies besides records. The properties and their defaults
// are from MirrorSourceConfig, MirrorCheckpointConfig and MirrorMakerConfig in apache/kafka.
var mirrorSyncFacts = []facts.Row{
	facts.Text("syncs_acls", answersOrEmpty,
		"whether it copies topic ACLs to the target; empty if the object has no source connector",
		(*mirror).syncsACLs, (*mirror).aclsPlace),
	facts.Text("syncs_offsets", answersOrEmpty,
		"whether it commits the offsets of consumer groups in the target; empty for a KafkaConnector other than the checkpoint connector",
		func(m *mirror) any { return m.unless(m.offsets().holds, mesh.No) }, (*mirror).offsetsPlace),
	facts.Text("offsets_need", nil,
		"the change that would make it do so, or what to verify if syncs_offsets is unknown; otherwise empty",
		(*mirror).offsetsNeed, (*mirror).offsetsPlace),
	facts.Boolean("keeps_names",
		"whether it is known to use IdentityReplicationPolicy, as a standby does",
		(*mirror).keepsNames, (*mirror).place),
	facts.Text("internal_rest", append(slices.Clone(answersOrEmpty), "unsupported", "unknown-version"),
		"whether the replicas of a dedicated MirrorMaker can reach their leader; unsupported if its version cannot; unknown-version if that is enabled but the version is unknown; empty for one replica or a Connect cluster",
		(*mirror).internalREST, (*mirror).restPlace),
}

// connectorConfig looks up a property of a connector. An unset property is Known, with an empty
// Value and the Place where it belongs.
type connectorConfig func(name string) workload.Setting

// is reports whether a boolean property is true. Kafka ignores its case.
func (c connectorConfig) is(name string, otherwise bool) mesh.Answer {
	switch setting := c(name); {
	case !setting.Known:
		return mesh.Unknown
	case strings.EqualFold(setting.Value, "true"), setting.Value == "" && otherwise:
		return mesh.Yes
	default:
		return mesh.No
	}
}

// runs reports whether all of a connector's periodic tasks run, and the property that decides it.
// A negative interval also disables a task.
func (c connectorConfig) runs(tasks ...string) (answer mesh.Answer, property string) {
	answer, property = mesh.Yes, tasks[0]+".enabled"
	for _, task := range tasks {
		enabled, interval := c.is(task+".enabled", task != groupOffsetsTask), c(task+".interval.seconds")
		seconds, _ := strconv.Atoi(interval.Value)
		switch {
		case enabled == mesh.No:
			return mesh.No, task + ".enabled"
		case seconds < 0:
			return mesh.No, task + ".interval.seconds"
		case enabled == mesh.Unknown && answer == mesh.Yes:
			answer, property = mesh.Unknown, task+".enabled"
		}
	}
	return answer, property
}

const (
	topicACLsTask    = "sync.topic.acls"
	groupOffsetsTask = "sync.group.offsets"
	offsetPairsTask  = "emit.offset-syncs"
	mirrorPackage    = "org.apache.kafka.connect.mirror."
	policyProperty   = "replication.policy.class"
	defaultPolicy    = mirrorPackage + "DefaultReplicationPolicy"
	restProperty     = "dedicated.mode.enable.internal.rest"
)

// connectors is the config of a flow's connectors.
type connectors struct {
	// source and checkpoint are nil if the object does not have that connector.
	source, checkpoint connectorConfig
	// partial is true if the other connector may be in another object.
	partial bool
	// separate is true for a KafkaMirrorMaker2, in which each connector has its own config.
	separate bool
	// doubtful is true if the flow may be disabled.
	doubtful bool
	// worker is the global config of a dedicated MirrorMaker with several replicas, or nil.
	worker connectorConfig
	// version is the Kafka version number, or 0.
	version int
	// unversioned is true if the version is unknown and may be too old for a setting. Strimzi's
	// default version is recent enough.
	unversioned bool
	// halted is the field that pauses or stops the checkpoint connector while records may be
	// mirrored, or nil.
	halted *document.Node
}

// isDedicatedMirrorMaker excludes MirrorMaker 1, and Strimzi's pods, whose connectors are in its resource.
func isDedicatedMirrorMaker(p *workload.Process) bool {
	return p.Role == catalogue.MirrorMaker && p.Distribution.Owner == nil && !slices.Contains(
		[]string{"kafka-mirror-maker.sh", "kafka-mirror-maker", "kafka.tools.MirrorMaker"}, p.Program())
}

// dedicatedConfig returns the config of the flow with a prefix such as "A->B.", whose properties
// override the global ones.
func dedicatedConfig(p *workload.Process, prefix string) connectorConfig {
	return func(name string) workload.Setting {
		for _, property := range []string{prefix + name, name} {
			if setting, set := p.Property(property); set {
				if setting.Node == nil {
					setting.Place = script.At(p.Container)
				}
				return setting
			}
			if !p.Complete() {
				break
			}
		}
		return workload.Setting{Known: p.Complete(), Place: script.At(p.Container)}
	}
}

// dedicatedConnectors returns the connectors of a flow of a dedicated MirrorMaker.
func dedicatedConnectors(w *workload.Workload, p *workload.Process, config connectorConfig) connectors {
	version := bundledKafka(p)
	all := connectors{source: config, checkpoint: config, version: version, unversioned: version == 0}
	if replicas, _ := w.Root.At("spec", "replicas").Int(); replicas > 1 {
		all.worker = dedicatedConfig(p, "")
	}
	return all
}

// bundledKafka returns the version number of the Kafka that MirrorMaker runs from, or 0.
// MirrorMaker has no image of its own, so it is started in a broker's or Connect's.
func bundledKafka(p *workload.Process) int {
	if number := p.VersionNumber(); number != 0 {
		return number
	}
	image := catalogue.ParseReference(p.Container.Get("image").Text())
	rows := catalogue.BuiltIn().ByImage(image, p.Container)
	if slices.ContainsFunc(rows, func(row *catalogue.Distribution) bool { return row.Name == "confluent-connect" }) {
		// Only the broker's entry lists every Confluent Platform release.
		rows = catalogue.BuiltIn().ByImage(catalogue.ParseReference("confluentinc/cp-kafka"), p.Container)
	}
	for _, row := range rows {
		if number := releaseNumber(row.Version.Of(image.Tag)); number != 0 && row.Product == catalogue.KafkaProduct {
			return number
		}
	}
	return 0
}

// releaseNumber is catalogue.VersionNumber, but also accepts a version without a patch number.
func releaseNumber(version string) int {
	return cmp.Or(catalogue.VersionNumber(version), catalogue.VersionNumber(version+".0"))
}

// dedicatedFlowRuns reports whether the flow with a prefix such as "A->B." is enabled. Connectors
// inherit a global "enabled", but they only exist if the flow enables itself or emits heartbeats
// (clusterPairs and connectorBaseConfig in MirrorMakerConfig.java).
func dedicatedFlowRuns(p *workload.Process, prefix string) mesh.Answer {
	config := dedicatedConfig(p, prefix)
	enabled := config.is("enabled", false)
	if _, own := p.Property(prefix + "enabled"); own {
		return enabled
	}
	return mesh.All(enabled, config.is("emit.heartbeats.enabled", true))
}

// haltedBy returns the field that pauses or stops a connector in a Strimzi resource, or nil. The
// state takes precedence over the deprecated pause.
func haltedBy(connector *document.Node) *document.Node {
	switch state, pause := connector.Get("state"), connector.Get("pause"); {
	case state.Text() == "paused", state.Text() == "stopped":
		return state
	case state.Text() == "" && pause.IsTrue():
		return pause
	default:
		return nil
	}
}

// resourceConfig returns the config of a connector in a Strimzi resource, or nil if there is none.
func resourceConfig(connector *document.Node) connectorConfig {
	if connector == nil || connector.Kind != document.Mapping {
		return nil
	}
	return func(name string) workload.Setting {
		node := connector.At("config", name)
		switch {
		case node == nil:
			return workload.Setting{Known: true, Place: script.At(cmp.Or(connector.Get("config"), connector))}
		case node.Kind == document.Bool:
			return workload.Setting{Value: strconv.FormatBool(node.IsTrue()), Known: true, Place: script.At(node)}
		case strings.Contains(node.Text(), "${"): // a config provider
			return workload.Setting{Place: script.At(node)}
		default:
			return workload.Setting{Value: strings.TrimSpace(script.Scalar(node)), Known: true, Place: script.At(node)}
		}
	}
}

// connectorMirrors returns the flow of a KafkaConnector with one of MirrorMaker's classes. Connect
// also accepts a class's simple name, with or without "Connector".
func connectorMirrors(_ context.Context, in facts.Home, _ surroundings.Surroundings) []facts.Instance {
	spec := in.Root.Get("spec")
	config := resourceConfig(spec)
	m := &mirror{Home: in, at: script.At(spec), connectors: connectors{partial: true}}
	switch strings.TrimSuffix(strings.TrimPrefix(spec.Get("class").Text(), mirrorPackage), "Connector") {
	case "MirrorSource":
		m.connectors.source = config
	case "MirrorCheckpoint":
		m.connectors.checkpoint, m.connectors.halted = config, haltedBy(spec)
	default:
		return nil
	}
	enabled := config.is("enabled", true)
	if enabled == mesh.No {
		return nil
	}
	m.connectors.doubtful = enabled == mesh.Unknown
	m.from, m.to = cmp.Or(config("source.cluster.alias").Value, "source"), cmp.Or(config("target.cluster.alias").Value, "target")
	return []facts.Instance{m}
}

// unless returns an answer, or unknown if it is the reported one and the flow may be disabled.
func (m *mirror) unless(answer, reported mesh.Answer) string {
	if answer == reported && m.connectors.doubtful {
		return string(mesh.Unknown)
	}
	return string(answer)
}

func (m *mirror) syncsACLs() any {
	if m.connectors.source == nil {
		return ""
	}
	answer, _ := m.connectors.source.runs(topicACLsTask)
	return m.unless(answer, mesh.Yes)
}

func (m *mirror) aclsPlace() facts.Place {
	if m.connectors.source == nil {
		return m.place()
	}
	return facts.PlaceOf(m.connectors.source(topicACLsTask + ".enabled").Place)
}

func (m *mirror) keepsNames() any {
	return slices.ContainsFunc([]connectorConfig{m.connectors.source, m.connectors.checkpoint}, func(config connectorConfig) bool {
		return config != nil && strings.HasSuffix(config(policyProperty).Value, "IdentityReplicationPolicy")
	})
}

func (m *mirror) internalREST() any {
	switch c := m.connectors; {
	case c.worker == nil:
		return ""
	case catalogue.KafkaMirrorLacksREST.Of(c.version):
		return "unsupported"
	case c.unversioned && c.worker.is(restProperty, false) == mesh.Yes:
		return "unknown-version"
	default:
		return string(c.worker.is(restProperty, false))
	}
}

func (m *mirror) restPlace() facts.Place { return facts.Nearest(m.Root, "spec", "replicas") }
