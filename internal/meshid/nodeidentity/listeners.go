package nodeidentity

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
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

// isPluginClass reports whether one of the properties names a class of the broker plugin.
func isPluginClass(process *workload.Process, properties ...string) bool {
	return slices.ContainsFunc(properties, func(property string) bool {
		setting, _ := process.Property(property)
		return strings.HasPrefix(strings.TrimSpace(setting.Value), identity.PlugInPackage)
	})
}

func (n *node) config() *broker.Config {
	if n.cachedConfig == nil {
		n.cachedConfig = broker.Of(n.process)
	}
	return n.cachedConfig
}
