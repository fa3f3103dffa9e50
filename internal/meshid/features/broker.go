// Package features decides whether the plugin's optional features, old producers and partition ACLs,
// work on a broker, and which properties enable them. Mutators and rules share these decisions.
package features

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Value is the value of a broker property.
type Value struct {
	Text string
	// Set is true even for an empty value. Unknown is true if the value cannot be read, or if a source
	// that cannot be read may set it.
	Set, Unknown bool
	// Place is zero if the property is not written anywhere.
	script.Place
}

// Broker is the part of a broker's image and config that the features depend on.
type Broker struct {
	// Version is the Kafka version, or empty if it is unknown. VersionRemedy is how to make it known.
	Version, VersionRemedy string
	// ConfluentServer and ZooKeeper are only true if that is certain.
	ConfluentServer, ZooKeeper              bool
	OldProducers, PartitionACLs, Authorizer Value
	// MeshIdentity is whether a listener uses one of the plugin's engine factories.
	MeshIdentity mesh.Answer
	// Native is true if the image cannot load the plugin.
	Native bool
	// properties yields at least those that are certainly set and have the prefix of a feature.
	properties iter.Seq2[string, Value]
}

// NativeImage is the reason why nothing that needs the plugin works if [IsNative] is true.
const NativeImage = "the image kafka-native is a native binary, which cannot load the plugin; use apache/kafka"

// IsNative reports whether a process runs Kafka's GraalVM image, from any registry.
func IsNative(p *workload.Process) bool { return imageName(p) == "kafka-native" }

func imageName(p *workload.Process) string {
	return path.Base(catalogue.ParseReference(p.Container.Get("image").Text()).Repository)
}

const tagRemedy = "use an image tag that shows the Kafka version"

// OfProcess describes a broker in a pod.
func OfProcess(p *workload.Process) Broker {
	value := func(name string) Value {
		setting, set := p.Property(name)
		return Value{
			Text: strings.TrimSpace(setting.Value), Set: set, Place: setting.Place,
			Unknown: p.Sets(name) == mesh.Unknown || set && !setting.Known || strings.Contains(setting.Value, "${"),
		}
	}
	return Broker{
		Version: p.Version, VersionRemedy: tagRemedy, MeshIdentity: meshIdentity(p, value),
		ConfluentServer: imageName(p) == "cp-server", Native: IsNative(p),
		properties: func(yield func(string, Value) bool) {
			for name := range p.Properties() {
				if owner(name) != nil && p.Sets(name) == mesh.Yes && !yield(name, value(name)) {
					return
				}
			}
		},
		ZooKeeper:    !p.KRaft && p.Sets("zookeeper.connect") == mesh.Yes && p.Sets("process.roles") == mesh.No,
		OldProducers: value(identity.OldProducersProperty), PartitionACLs: value(identity.PartitionACLsProperty), Authorizer: value(identity.AuthorizerProperty),
	}
}

// SetsAny reports whether a broker has a property of either feature. It is much cheaper than OfProcess.
func SetsAny(p *workload.Process) bool {
	for name := range p.Properties() {
		if owner(name) != nil && p.Sets(name) == mesh.Yes {
			return true
		}
	}
	return false
}

func meshIdentity(p *workload.Process, value func(name string) Value) mesh.Answer {
	setting, _ := p.Property("listeners")
	listeners, answer := workload.ReadListeners(setting.Written()), mesh.No
	if len(listeners) == 0 {
		answer = mesh.Unknown
	}
	factories := []Value{value(identity.EngineFactoryProperty)}
	for _, listener := range listeners {
		factories = append(factories, value(workload.ListenerProperty(listener.Name, identity.EngineFactoryProperty)))
	}
	for _, factory := range factories {
		if strings.HasPrefix(factory.Text, identity.PlugInPackage) {
			return mesh.Yes
		}
		if factory.Unknown {
			answer = mesh.Unknown
		}
	}
	return answer
}

// OfResource describes the brokers of a Strimzi Kafka resource or a Koperator KafkaCluster. ok is false
// for any other object.
func OfResource(root *document.Node) (broker Broker, ok bool) {
	switch surroundings.KindOf(root) {
	case surroundings.StrimziKafka:
		return ofStrimzi(root), true
	case operators.KoperatorCluster:
		return ofKoperator(root.Get("spec")), true
	default:
		return Broker{}, false
	}
}

func ofStrimzi(root *document.Node) Broker {
	kafka := root.At("spec", "kafka")
	value := func(node *document.Node) Value {
		if node == nil {
			return Value{}
		}
		text := strings.TrimSpace(script.Scalar(node))
		return Value{Text: text, Set: true, Unknown: strings.Contains(text, "${"), Place: script.At(node)}
	}
	broker := Broker{
		Version:       cmp.Or(value(kafka.Get("version")).Text, versionOf("strimzi-kafka", kafka.Get("image")), root.At("status", "kafkaVersion").Text()),
		VersionRemedy: "set spec.kafka.version", ZooKeeper: root.At("spec", "zookeeper") != nil && root.At("metadata", "annotations", "strimzi.io/kraft").Text() != "enabled",
		OldProducers: value(kafka.At("config", identity.OldProducersProperty)), PartitionACLs: value(kafka.At("config", identity.PartitionACLsProperty)),
		Authorizer: value(kafka.At("authorization", "type")),
	}
	broker.properties = func(yield func(string, Value) bool) {
		for _, node := range kafka.Get("config").Entries() {
			if owner(node.Key) != nil && !yield(node.Key, value(node)) {
				return
			}
		}
	}
	broker.MeshIdentity = mesh.No
	for _, listener := range kafka.Get("listeners").Items() {
		if strings.HasPrefix(listener.At("authentication", "listenerConfig", identity.EngineFactoryProperty).Text(), identity.PlugInPackage) {
			broker.MeshIdentity = mesh.Yes
		}
	}
	switch broker.Authorizer.Text {
	case "simple":
		broker.Authorizer.Text = identity.StandardAuthorizer
	case "custom":
		broker.Authorizer = value(kafka.At("authorization", "authorizerClass"))
	}
	return broker
}

func ofKoperator(spec *document.Node) Broker {
	shared := operators.Properties(spec.Get("readOnlyConfig"))
	value := func(name string) Value {
		setting, set := shared[name]
		found := Value{Text: strings.TrimSpace(setting.Value), Set: set, Unknown: set && (!setting.Known || strings.Contains(setting.Value, "${")), Place: setting.Place}
		for _, broker := range spec.Get("brokers").Items() {
			if own, set := operators.Properties(broker.Get("readOnlyConfig"))[name]; set && strings.TrimSpace(own.Value) != found.Text {
				return Value{Set: true, Unknown: true, Place: own.Place} // the brokers differ
			}
		}
		return found
	}
	hasIdentity := mesh.No
	for name, setting := range shared {
		if strings.HasSuffix(name, identity.EngineFactoryProperty) && strings.HasPrefix(setting.Value, identity.PlugInPackage) {
			hasIdentity = mesh.Yes
		}
	}
	return Broker{
		properties:   func(yield func(string, Value) bool) { koperatorProperties(spec, yield) },
		MeshIdentity: hasIdentity, Version: koperatorVersion(spec), VersionRemedy: "set spec.clusterImage to an image whose tag shows the Kafka version",
		ZooKeeper:    len(spec.Get("zkAddresses").Items()) > 0 && !spec.Get("kRaft").IsTrue(),
		OldProducers: value(identity.OldProducersProperty), PartitionACLs: value(identity.PartitionACLsProperty), Authorizer: value(identity.AuthorizerProperty),
	}
}

// koperatorVersion returns the version of the first broker that is not known to be supported, or else
// that of the first broker.
func koperatorVersion(spec *document.Node) string {
	var versions []string
	for _, broker := range spec.Get("brokers").Items() {
		group := spec.At("brokerConfigGroups", broker.Get("brokerConfigGroup").Text())
		versions = append(versions, versionOf("koperator-kafka", cmp.Or(broker.At("brokerConfig", "image"), group.Get("image"), spec.Get("clusterImage"))))
	}
	if len(versions) == 0 {
		return versionOf("koperator-kafka", spec.Get("clusterImage"))
	}
	return versions[max(0, slices.IndexFunc(versions, func(version string) bool { return supported(version) != mesh.Yes }))]
}

func versionOf(distribution string, image *document.Node) string {
	return catalogue.BuiltIn().Row(distribution).Version.Of(catalogue.ParseReference(image.Text()).Tag)
}

// versionNumber also accepts a version without a patch level. It returns 0 for an unknown one.
func versionNumber(version string) int {
	return cmp.Or(catalogue.VersionNumber(version), catalogue.VersionNumber(version+".0"))
}

// HasSupportedVersion is false also if the version is unknown.
func (b *Broker) HasSupportedVersion() bool { return supported(b.Version) == mesh.Yes }

// supported reports whether the plugin enables the features on a Kafka version.
func supported(version string) mesh.Answer {
	switch number := versionNumber(version); {
	case number == 0:
		return mesh.Unknown
	case catalogue.KafkaIsCounted.Of(number):
		return mesh.Yes
	default:
		return mesh.No
	}
}

// Accounts returns the entries of a value of sluice.old.producers.
func (v Value) Accounts() (accounts []string) {
	for entry := range strings.SplitSeq(v.Text, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			accounts = append(accounts, entry)
		}
	}
	return accounts
}

// IsTrue reports whether Kafka parses the value as true.
func (v Value) IsTrue() bool { return strings.EqualFold(v.Text, "true") }
