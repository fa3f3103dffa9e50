package koperator

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// Config returns the config that a KafkaCluster gives its nodes.
func Config(resource *document.Node) *broker.Config {
	spec := resource.Get("spec")
	properties := readOnlyConfig{shared: operated.Properties(spec.Get("readOnlyConfig"))}
	declared := broker.Declared{
		ZooKeeper:     len(spec.Get("zkAddresses").Items()) > 0 && !spec.Get("kRaft").IsTrue(),
		VersionRemedy: "set spec.clusterImage to an image whose tag shows the Kafka version",
	}
	for _, one := range spec.Get("brokers").Items() {
		group := spec.At("brokerConfigGroups", one.Get("brokerConfigGroup").Text())
		image := cmp.Or(one.At("brokerConfig", "image"), group.Get("image"), spec.Get("clusterImage"))
		declared.Versions = append(declared.Versions, operated.VersionOf("koperator-kafka", image))
		properties.brokers = append(properties.brokers, operated.Properties(one.Get("readOnlyConfig")))
	}
	if declared.Versions == nil {
		declared.Versions = []string{operated.VersionOf("koperator-kafka", spec.Get("clusterImage"))}
	}
	undeclared := broker.OfResource(properties, declared)
	for _, listener := range Listeners(resource) {
		declared.Listeners = append(declared.Listeners, listener.read(undeclared))
	}
	return broker.OfResource(properties, declared)
}

// readOnlyConfig holds that field of a KafkaCluster, and that of each of its brokers.
type readOnlyConfig struct {
	shared  map[string]workload.Setting
	brokers []map[string]workload.Setting
}

// Value is unknown if the brokers differ.
func (k readOnlyConfig) Value(name string) (value broker.Value) {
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

func (k readOnlyConfig) All(yield func(string, broker.Value) bool) {
	for _, settings := range slices.Insert(slices.Clone(k.brokers), 0, k.shared) {
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			if !yield(name, broker.ValueOf(settings[name]).Resolved()) {
				return
			}
		}
	}
}

// read returns the Kafka listener that Koperator generates. For the type ssl, it overrides ssl.client.auth
// with sslClientAuth, or else requires a certificate.
func (l Listener) read(config *broker.Config) broker.Listener {
	name := strings.ToUpper(l.Name)
	found := broker.Listener{
		Listener: workload.Listener{Name: name, Port: l.Port}, Protocol: strings.ToUpper(l.Node.Get("type").Text()),
		Controller: l.ForControllers(), Certificate: mesh.No, Builder: broker.CustomBuilder(config.ForListener(name, broker.PrincipalBuilderProperty)),
	}
	found.Certain = slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, found.Protocol)
	engine := config.Value(workload.ListenerProperty(name, identity.EngineFactoryProperty))
	switch found.MeshIdentity = engine.Text == broker.MeshEngineFactory; {
	case found.MeshIdentity:
		found.Certificate = mesh.Yes
	case !found.Certain || !engine.IsEmpty():
		found.Certain, found.Certificate, found.Auth = false, mesh.Unknown, broker.AuthUnknown
		return found
	case found.Protocol == "SSL":
		found.Certificate = broker.RequiresCertificate(broker.Value{Text: cmp.Or(l.Node.Get("sslClientAuth").Text(), "required")})
	}
	if mechanisms := config.ForListener(name, broker.MechanismsProperty); found.UsesSASL() && !mechanisms.Unknown {
		found.Mechanisms = strings.ToUpper(strings.Join(mechanisms.List(), ","))
	}
	found.ReadOAuth(config.PropertiesOf(name))
	found.Tokens = nil // only the validator is checked: this resource gives Roles no further principals
	found.Auth = broker.AuthOf(found.Protocol, found.Certificate)
	return found
}
