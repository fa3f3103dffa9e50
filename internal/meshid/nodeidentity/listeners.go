package nodeidentity

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/workload"
)

// KafkaProcess returns the broker or controller that principal-builder acts on, or nil.
func KafkaProcess(w *workload.Workload) *workload.Process {
	for _, process := range w.Processes {
		if process.Role.ServesKafka() {
			return process
		}
	}
	return nil
}

// Ports returns the sorted ports for which a pod has an identity label. For a running pod the
// labels are more reliable than its config: a ConfigMap may have changed since it started.
func Ports(pod *document.Node) []int { return labelledPorts(pod.At("metadata", "labels")) }

func labelledPorts(labels *document.Node) (ports []int) {
	for _, label := range labels.Entries() {
		if number, ok := strings.CutPrefix(label.Key, identity.LabelPrefix); ok && label.Text() == identity.LabelValue {
			if port, err := strconv.Atoi(number); err == nil {
				ports = append(ports, port)
			}
		}
	}
	slices.Sort(ports)
	return ports
}

// listenersOf returns the listeners of a process, or none if they are not visible.
func listenersOf(process *workload.Process) []workload.Listener {
	if process == nil {
		return nil
	}
	setting, _ := process.Property("listeners")
	return workload.ReadListeners(setting.Written())
}

// ListenerOn returns the listener on a port. Its name is empty if the config does not show one.
func ListenerOn(process *workload.Process, port int) workload.Listener {
	for _, listener := range listenersOf(process) {
		if listener.Port == port {
			return listener
		}
	}
	return workload.Listener{Port: port}
}

// Describe formats listeners for a message, as in "CLIENTS:9092, 9093".
func Describe(listeners []workload.Listener) string {
	names := make([]string, len(listeners))
	for i, listener := range listeners {
		names[i] = strings.TrimPrefix(listener.Name+":"+strconv.Itoa(listener.Port), ":")
	}
	return strings.Join(names, ", ")
}

// isPlaintext reports whether a listener is known to have the protocol PLAINTEXT.
func isPlaintext(process *workload.Process, listener string) bool {
	protocols, _ := process.Protocols(listenersOf(process))
	return protocols.Of(listener) == "PLAINTEXT"
}

// isPluginClass reports whether one of the properties names a class of the broker plugin.
func isPluginClass(process *workload.Process, properties ...string) bool {
	return slices.ContainsFunc(properties, func(property string) bool {
		setting, _ := process.Property(property)
		return strings.HasPrefix(strings.TrimSpace(setting.Value), identity.PlugInPackage)
	})
}

// usesPlugin reports whether a listener authenticates clients with the broker plugin.
func usesPlugin(process *workload.Process, listener string) bool {
	return isPluginClass(process, workload.ListenerProperty(listener, identity.EngineFactoryProperty), identity.EngineFactoryProperty)
}
