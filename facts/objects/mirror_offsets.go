package objects

import (
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// offsetCondition is a condition for syncing offsets.
type offsetCondition struct {
	holds mesh.Answer
	// need is the change that would meet it or, if that is unknown, what to verify.
	need string
	at   script.Place
}

// offsets returns the first condition that fails, else the first that is unknown. Its answer is
// empty if the object is not responsible for offsets.
func (m *mirror) offsets() offsetCondition {
	c := m.connectors
	switch {
	case c.checkpoint == nil && c.partial:
		return offsetCondition{at: m.at}
	case c.checkpoint == nil:
		return offsetCondition{mesh.No, "add a checkpointConnector with " + groupOffsetsTask + ".enabled: true", m.at}
	}
	all := []offsetCondition{m.versionSyncsOffsets(), c.checkpoint.taskCondition(groupOffsetsTask, "emit.checkpoints", offsetPairsTask)}
	if c.halted != nil {
		all = append(all, offsetCondition{mesh.No, "set the checkpoint connector's state to running", script.At(c.halted)})
	}
	if c.separate {
		all = append(all, offsetCondition{c.checkpoint.is("enabled", true), "set enabled to true on the checkpoint connector", c.checkpoint("enabled").Place})
	}
	if c.separate && c.source != nil {
		// The checkpoint connector finds the offset pairs and names the target's topics by its own
		// config (offsetSyncsTopic in MirrorCheckpointConfig.java, checkpoint in MirrorCheckpointTask.java).
		all = append(all, c.source.taskCondition(offsetPairsTask), c.agreeOn("offset-syncs.topic.location", "source"),
			c.agreeOn(policyProperty, defaultPolicy), c.agreeOn("replication.policy.separator", "."))
	}
	for _, answer := range []mesh.Answer{mesh.No, mesh.Unknown} {
		for _, condition := range all {
			if condition.holds == answer {
				return condition
			}
		}
	}
	return all[1]
}

func (m *mirror) versionSyncsOffsets() offsetCondition {
	lacking := catalogue.KafkaMirrorLacksOffsetSync
	since := lacking.Spans[0].Until.Version
	// If the setting itself is unreadable, that is reported instead.
	if m.connectors.unversioned && m.connectors.checkpoint.is(groupOffsetsTask+".enabled", false) == mesh.Yes {
		return offsetCondition{mesh.Unknown, "make sure that the image has Kafka " + since + " or later, because older versions ignore " + groupOffsetsTask + ".enabled", m.at}
	}
	return offsetCondition{mesh.AnswerOf(!lacking.Of(m.connectors.version)), "upgrade MirrorMaker to Kafka " + since + " or later", m.at}
}

// taskCondition is the condition that a connector runs all of the periodic tasks.
func (c connectorConfig) taskCondition(tasks ...string) offsetCondition {
	runs, property := c.runs(tasks...)
	need := "set " + property + " to true"
	switch {
	case runs == mesh.Unknown:
		need = "make sure that " + property + " is true, because the config cannot be fully read"
	case !strings.HasSuffix(property, ".enabled"):
		need = "set " + property + " to a positive number"
	}
	return offsetCondition{runs, need, c(property).Place}
}

// agreeOn is the condition that both connectors have the same value for a property.
func (c connectors) agreeOn(property, otherwise string) offsetCondition {
	source, checkpoint := c.source(property), c.checkpoint(property)
	value := func(setting workload.Setting) string {
		// An unset property is placed at its mapping. An empty separator is a value.
		if setting.Value == "" && setting.Node.Kind != document.String {
			return otherwise
		}
		return setting.Value
	}
	one, other := value(source), value(checkpoint)
	unknown := offsetCondition{mesh.Unknown, "make sure that " + property + " is the same on sourceConnector and checkpointConnector", checkpoint.Place}
	switch {
	case !source.Known || !checkpoint.Known:
		if source.Node.Text() != checkpoint.Node.Text() { // not the same config provider reference
			return unknown
		}
	case one == other:
	case property == policyProperty && (isCustomPolicy(one) || isCustomPolicy(other)):
		return unknown // it may name topics as the other one does
	default:
		return offsetCondition{mesh.No, "set " + property + " to " + strconv.Quote(one) + " on checkpointConnector, as on sourceConnector", checkpoint.Place}
	}
	return offsetCondition{holds: mesh.Yes}
}

func isCustomPolicy(class string) bool { return !strings.HasPrefix(class, mirrorPackage) }

func (m *mirror) offsetsNeed() any {
	switch offsets := m.offsets(); {
	case offsets.holds == mesh.No && m.connectors.doubtful:
		return "if the flow is enabled, " + offsets.need
	case offsets.holds == mesh.Yes:
		return ""
	default:
		return offsets.need
	}
}

func (m *mirror) offsetsPlace() facts.Place { return facts.PlaceOf(m.offsets().at) }
