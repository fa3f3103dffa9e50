package features

import (
	"path"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// Has reports whether PartitionACLs or AuditLog is on in the node as it is configured. why is
// the reason for any answer but yes. A failed self-test of the plugin cannot be seen here.
func (b *Broker) Has(feature *Feature) (answer mesh.Answer, why string) {
	own, version := b.Switch(feature), supported(b.Version)
	switch incompatible, _ := b.incompatible(feature); {
	case incompatible != "":
		return mesh.No, incompatible
	case version == mesh.No:
		return mesh.No, b.unsupported()
	case !own.Unknown && !own.IsTrue():
		return mesh.No, "the broker config lacks " + feature.Property + "=true"
	case !b.Authorizer.Unknown && b.Authorizer.Text != b.CountingAuthorizer():
		return mesh.No, "the broker's authorizer is not " + b.CountingAuthorizer()
	case own.Unknown:
		return mesh.Unknown, "the value of " + feature.Property + " is unknown"
	case b.Authorizer.Unknown:
		return mesh.Unknown, "the value of " + identity.AuthorizerProperty + " is unknown"
	case version == mesh.Unknown:
		return mesh.Unknown, "the Kafka version is unknown; " + b.VersionRemedy
	default:
		return mesh.Yes, ""
	}
}

// PlanSwitch returns the plan for PartitionACLs or AuditLog, which both need a counting authorizer.
func (b *Broker) PlanSwitch(feature *Feature) Plan {
	plan, own := Plan{Feature: feature}, b.Switch(feature)
	bothProperties := feature.Property + "=true and " + identity.AuthorizerProperty + "=" + b.CountingAuthorizer()
	switch why, near := b.incompatible(feature); {
	case own.Set && !own.Unknown && !own.IsTrue():
		return plan.skip(own.Place, "%s: the broker config sets %s=%s", plan.Off, plan.Property, own.Text)
	case why != "":
		return plan.skip(near, "%s: %s", plan.Off, why)
	case own.Unknown:
		return plan.unread(feature.Property, own, bothProperties)
	case b.Authorizer.Unknown:
		return plan.unread(identity.AuthorizerProperty, b.Authorizer, bothProperties)
	}
	if !own.Set {
		plan.Writes = []Write{{feature.Property, "true", "requested " + feature.noun}}
	}
	switch version := supported(b.Version); {
	case version == mesh.No:
		return plan.skip(script.Place{}, "%s: %s", plan.Off, b.unsupported())
	case b.Authorizer.Text == b.CountingAuthorizer():
	case version == mesh.Unknown:
		return plan.skip(b.Authorizer.Place, "%s: the Kafka version is unknown, so the authorizer was not replaced; %s, or choose the authorizer %s yourself",
			plan.Off, b.VersionRemedy, b.CountingAuthorizer())
	default:
		plan.Writes = append(plan.Writes, Write{identity.AuthorizerProperty, b.CountingAuthorizer(), "replaced " + path.Ext(b.kafkaAuthorizer())[1:] + " for " + feature.noun})
	}
	return plan
}

// incompatible returns why no change of Sluice's can enable the feature, apart from the version.
func (b *Broker) incompatible(feature *Feature) (why string, near script.Place) {
	switch class := b.Authorizer.Text; {
	case b.Native:
		return NativeImage, script.Place{}
	case feature == PartitionACLs && b.usesZooKeeper():
		return "they need KRaft, and the broker runs in ZooKeeper mode", script.Place{}
	case feature == PartitionACLs && b.ConfluentServer:
		return "the plugin does not support them on Confluent Server", script.Place{}
	case b.Authorizer.Unknown, b.HasKafkaAuthorizer(), class == b.CountingAuthorizer():
		return "", script.Place{}
	case feature == AuditLog && class == "":
		return "the node has no authorizer, whose decisions the log records", b.Authorizer.Place
	case feature == AuditLog:
		return "the node's authorizer is " + class + ", and only " + b.CountingAuthorizer() + " writes the log", b.Authorizer.Place
	case class == "":
		return "the broker has no authorizer, so it ignores all ACLs", b.Authorizer.Place
	default:
		return "the broker's authorizer is " + class + ", and only " + b.CountingAuthorizer() + " applies them", b.Authorizer.Place
	}
}

// Switch returns the value of the property that requests PartitionACLs or AuditLog.
func (b *Broker) Switch(feature *Feature) broker.Value {
	if feature == AuditLog {
		return b.AuditLog
	}
	return b.PartitionACLs
}

// CountingAuthorizer returns the plugin's authorizer for the node's mode.
func (b *Broker) CountingAuthorizer() string {
	if b.usesZooKeeper() {
		return identity.CountingACLAuthorizer
	}
	return identity.CountingAuthorizer
}

// HasKafkaAuthorizer reports whether the authorizer is the one that CountingAuthorizer can replace.
func (b *Broker) HasKafkaAuthorizer() bool { return b.Authorizer.Text == b.kafkaAuthorizer() }

func (b *Broker) kafkaAuthorizer() string {
	if b.usesZooKeeper() {
		return identity.ACLAuthorizer
	}
	return identity.StandardAuthorizer
}

func (b *Broker) usesZooKeeper() bool {
	return b.ZooKeeper || b.Authorizer.Text == identity.ACLAuthorizer || b.Authorizer.Text == identity.CountingACLAuthorizer
}
