package workload

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Protocols maps listener names to security protocols, like listener.security.protocol.map. It
// preserves the order and spelling of the entries.
type Protocols struct {
	names []string
	// by is keyed by normalized listener name.
	by map[string]string
}

const protocolMapProperty = "listener.security.protocol.map"

// securityProtocols lists Kafka's security protocols. By default, each maps to the listener of the
// same name.
var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// Protocols parses listener.security.protocol.map. If it is unset, Kafka's default applies: a
// listener named after a protocol uses that protocol, and other controller listeners use PLAINTEXT.
// An explicit map replaces the default entirely. ok is false if the value is unknown.
func (p *Process) Protocols(listeners []Listener) (read Protocols, ok bool) {
	setting, set := p.Property(protocolMapProperty)
	if set && !setting.Known {
		return read, false
	}
	if set {
		for entry := range strings.SplitSeq(setting.Value, ",") {
			if name, protocol, ok := strings.Cut(strings.TrimSpace(entry), ":"); ok {
				read.Set(name, strings.ToUpper(protocol))
			}
		}
		return read, true
	}
	for _, listener := range listeners {
		if slices.Contains(securityProtocols, listener.Name) {
			read.Set(listener.Name, listener.Name)
		}
	}
	if p.KRaft {
		for _, name := range p.ControllerListeners() {
			protocol := "PLAINTEXT"
			if slices.Contains(securityProtocols, name) {
				protocol = name
			}
			read.Set(name, protocol)
		}
	}
	return read, true
}

// Of returns a listener's protocol, or "" if the map has no entry for it.
func (p *Protocols) Of(listener string) string { return p.by[listenerName(listener)] }

// Set sets a listener's protocol.
func (p *Protocols) Set(listener, protocol string) {
	if p.by == nil {
		p.by = map[string]string{}
	}
	name := listenerName(listener)
	if _, ok := p.by[name]; !ok {
		p.names = append(p.names, listener)
	}
	p.by[name] = protocol
}

// String formats the map as a property value.
func (p *Protocols) String() string {
	return strs.Join(p.names, ",", func(name string) string { return name + ":" + p.Of(name) })
}

// SetsForListeners reports whether any per-listener property may be set.
func (p *Process) SetsForListeners() bool {
	if !p.Complete() || len(p.environment.From) > 0 || len(p.file.hidden) > 0 {
		return true
	}
	for name := range p.Lines() {
		if strings.HasPrefix(name, catalogue.ListenerPrefix) {
			return true
		}
	}
	for name := range p.Variables() {
		if strings.Contains(name, "LISTENER_NAME_") {
			return true
		}
	}
	return false
}

// ListenerProperty returns the name of the per-listener form of a property.
func ListenerProperty(listener, name string) string {
	return catalogue.ListenerPrefix + strings.ToLower(listener) + "." + name
}

// IsTLS reports whether a Kafka security protocol uses TLS.
func IsTLS(protocol string) bool { return protocol == "SSL" || protocol == "SASL_SSL" }
