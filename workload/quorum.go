package workload

import (
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
)

// ControllerListeners returns the uppercase names of the KRaft controller listeners.
// controller.listener.names has no default, so this falls back to CONTROLLER, which all of Kafka's
// sample configs use.
func (p *Process) ControllerListeners() []string {
	if setting, ok := p.Property("controller.listener.names"); ok && setting.Known {
		return strings.FieldsFunc(listenerName(setting.Value), func(r rune) bool { return r == ',' || r == ' ' })
	}
	return []string{"CONTROLLER"}
}

// NodeListeners returns the uppercase names of the listeners used between nodes, or nil if they are
// unknown.
func (p *Process) NodeListeners() (names []string) {
	if p.KRaft {
		names = append(names, p.ControllerListeners()...)
	}
	if p.Role == catalogue.Controller {
		return names
	}
	for _, property := range []string{"inter.broker.listener.name", "security.inter.broker.protocol"} {
		setting, set := p.Property(property)
		if set && !setting.Known || !set && !p.Complete() {
			return nil
		}
		if name := strings.TrimSpace(setting.Value); name != "" {
			return append(names, listenerName(name))
		}
	}
	return append(names, "PLAINTEXT")
}
