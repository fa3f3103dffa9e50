package workload

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// Property returns the effective setting of a Kafka or ZooKeeper property, such as
// "quorumListenOnAllIPs". ok is false if no visible source sets it, although an unreadable config
// file still might.
//
// If a source sets the property to an unknown value, ok is true and Known is false. That applies to
// a secretKeyRef, a reference to one, and envFrom unless its ConfigMap is available. An explicit
// variable takes precedence over envFrom.
func (p *Process) Property(name string) (setting Setting, ok bool) {
	for _, o := range slices.Backward(p.overrides) {
		if o.name == name {
			return o.setting, true
		}
	}
	if setting, ok := p.fromRewrite(name); ok {
		return setting, true
	}
	switch p.Reading {
	case Read:
		if setting, ok := p.file.get(name); ok && p.generated() {
			return setting, true // appended after the lines generated from variables
		}
		return p.fromEnvironment(name)
	case Unclear:
		// It is unknown whether the script reads the variable.
		if at, ok := p.setBy(name); ok {
			return Setting{Place: at.variable.Place, Source: script.FromEnv, doubtful: true}, true
		}
		return Setting{}, false
	default:
		return p.fromFile(name)
	}
}

// Sets reports whether the config gives a property a value, even one that cannot be read. It is
// Unknown if a source that cannot be read may or may not set the property.
func (p *Process) Sets(name string) mesh.Answer {
	switch setting, ok := p.Property(name); {
	case setting.doubtful, !ok && !p.Complete():
		return mesh.Unknown
	case ok && (!setting.Known || strings.TrimSpace(setting.Value) != ""):
		return mesh.Yes
	default:
		return mesh.No
	}
}

// fromFile looks up a property in the config file. If the whole file is known and does not set it,
// the server's default applies.
func (p *Process) fromFile(name string) (Setting, bool) {
	if setting, ok := p.file.get(name); ok {
		return setting, true
	}
	if !p.file.complete {
		return Setting{}, false
	}
	value, ok := serverDefaults[p.Distribution.Product][name]
	return Setting{Value: value, Known: ok, Source: script.FromDefault}, ok
}

// serverDefaults holds the servers' built-in defaults, from QuorumPeerConfig and ServerCnxnFactory
// in apache/zookeeper and SocketServerConfigs in apache/kafka.
var serverDefaults = map[catalogue.Product]map[string]string{
	catalogue.ZooKeeperProduct: {"quorumListenOnAllIPs": "false", "standaloneEnabled": "true", "maxClientCnxns": "60", "admin.enableServer": "true", "autopurge.purgeInterval": "0"},
	catalogue.KafkaProduct:     {"listeners": "PLAINTEXT://:9092"},
}

// Properties yields every property that the pod sets or that has a known default, sorted by name,
// with the values that Property returns.
func (p *Process) Properties() iter.Seq2[string, Setting] {
	names := make(map[string]bool)
	for _, o := range p.overrides {
		names[o.name] = true
	}
	for name := range p.file.settings {
		names[name] = true
	}
	if contract := p.Distribution.Environment; contract != nil {
		for v := range p.environment.All {
			for i := range contract.Sources {
				for _, name := range propertiesOf(&contract.Sources[i], v) {
					names[name] = true
				}
			}
		}
		for name := range contract.BuiltIn {
			names[name] = true
		}
		if contract.Security != nil {
			names[contract.Security.Property] = true
		}
	}
	for name := range p.Distribution.Defaults {
		names[name] = true
	}
	for _, derived := range p.Distribution.Derived {
		names[derived.Property] = true
	}
	return func(yield func(string, Setting) bool) {
		for _, name := range slices.Sorted(maps.Keys(names)) {
			if setting, ok := p.Property(name); ok && !yield(name, setting) {
				return
			}
		}
	}
}

// Ignored yields the container variables that the image would convert into properties if the
// command or a mounted file did not bypass them, each with its property name.
func (p *Process) Ignored() iter.Seq2[*document.Node, string] {
	return func(yield func(*document.Node, string) bool) {
		if p.Reading != Bypassed && p.Reading != Hidden {
			return
		}
		for v := range p.environment.All {
			for i := range p.Distribution.Environment.Sources {
				for _, name := range propertiesOf(&p.Distribution.Environment.Sources[i], v) {
					if !v.Commanded && !yield(v.Place.Node, name) {
						return
					}
				}
			}
		}
	}
}
