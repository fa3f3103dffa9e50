package operator

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// koperator is Koperator, from Banzai Cloud and later Adobe.
type koperator struct{}

func (koperator) Config(resource *document.Node) *broker.Config {
	if surroundings.KindOf(resource) != surroundings.KoperatorCluster {
		return nil
	}
	spec := resource.Get("spec")
	properties := koperatorProperties{shared: Properties(spec.Get("readOnlyConfig"))}
	declared := broker.Declared{
		ZooKeeper:     len(spec.Get("zkAddresses").Items()) > 0 && !spec.Get("kRaft").IsTrue(),
		VersionRemedy: "set spec.clusterImage to an image whose tag shows the Kafka version",
	}
	for _, one := range spec.Get("brokers").Items() {
		group := spec.At("brokerConfigGroups", one.Get("brokerConfigGroup").Text())
		image := cmp.Or(one.At("brokerConfig", "image"), group.Get("image"), spec.Get("clusterImage"))
		declared.Versions = append(declared.Versions, versionOf("koperator-kafka", image))
		properties.brokers = append(properties.brokers, Properties(one.Get("readOnlyConfig")))
	}
	if declared.Versions == nil {
		declared.Versions = []string{versionOf("koperator-kafka", spec.Get("clusterImage"))}
	}
	for _, listener := range koperatorListeners(spec) {
		declared.Listeners = append(declared.Listeners, properties.listener(listener))
	}
	return broker.OfResource(properties, declared)
}

func koperatorListeners(spec *document.Node) []*document.Node {
	return slices.Concat(spec.At("listenersConfig", "internalListeners").Items(), spec.At("listenersConfig", "externalListeners").Items())
}

// koperatorProperties holds the readOnlyConfig of a KafkaCluster, and that of each of its brokers.
type koperatorProperties struct {
	shared  map[string]workload.Setting
	brokers []map[string]workload.Setting
}

// Value is unknown if the brokers differ.
func (k koperatorProperties) Value(name string) (value broker.Value) {
	if setting, set := k.shared[name]; set {
		value = broker.ValueOf(setting).Resolved()
	}
	for _, settings := range k.brokers {
		if own, set := settings[name]; set && strings.TrimSpace(own.Value) != value.Text {
			return broker.Value{Set: true, Unknown: true, Place: own.Place}
		}
	}
	return value
}

func (k koperatorProperties) All(yield func(string, broker.Value) bool) {
	for _, settings := range slices.Insert(slices.Clone(k.brokers), 0, k.shared) {
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			if !yield(name, broker.ValueOf(settings[name]).Resolved()) {
				return
			}
		}
	}
}

// listener leaves the authentication of a listener unknown. It depends on the Secrets that the operator
// creates, and on whether the image is Banzai Cloud's fork of Kafka.
func (k koperatorProperties) listener(field *document.Node) broker.Listener {
	port, _ := field.Get("containerPort").Int()
	name := strings.ToUpper(field.Get("name").Text())
	factory := k.shared[workload.ListenerProperty(name, identity.EngineFactoryProperty)]
	return broker.Listener{
		Listener:     workload.Listener{Name: name, Port: int(port)},
		Protocol:     strings.ToUpper(field.Get("type").Text()),
		Controller:   field.Get("usedForControllerCommunication").IsTrue(),
		MeshIdentity: strings.TrimSpace(factory.Value) == broker.MeshEngineFactory,
		Auth:         broker.AuthUnknown,
		Certificate:  mesh.Unknown,
	}
}
