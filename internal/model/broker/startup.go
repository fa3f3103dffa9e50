package broker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// maxPodsChecked bounds the pods of a template whose own config is read. The last one is always among them.
const maxPodsChecked = 8

// StartupProblem returns why a pod of a workload cannot start or join its cluster, or nil. config is that
// of one of its processes. A node ID often depends on the pod's name, so recognize is called with the
// manifest of single pods if the template does not show it.
func StartupProblem(w *workload.Workload, config *Config, recognize func(root *document.Node) *workload.Workload) *Problem {
	process := config.process
	if found := config.Problem(); found != nil || !process.Role.ServesKafka() || process.Distribution.Owner != nil {
		return found
	}
	property, value := config.nodeID()
	if id, known := config.NodeID(); known {
		if count, _ := w.Root.At("spec", "replicas").Int(); count > 1 && w.Pod != w.Root && !value.Default && !config.isStandalone() {
			return problem(property, "derive it from the pod's ordinal, such as the label apps.kubernetes.io/pod-index",
				"all %d replicas have %s %d, and only one node can register with an ID", count, property, id)
		}
		return nil
	}
	// Reading a pod's script again would slow down admission, and its template has been checked.
	if !value.Set || !value.Unknown || w.Pod == w.Root && process.Container.Get("command") != nil {
		return nil
	}
	return replicaProblem(w, config, recognize)
}

// replicaProblem returns the first problem in the configs of a workload's single pods, or nil.
func replicaProblem(w *workload.Workload, config *Config, recognize func(root *document.Node) *workload.Workload) *Problem {
	process := config.process
	replicas := workload.Replicas(w.Root)
	checked := 2 // the IDs of the pods in between lie between theirs
	if process.Controller && len(config.Voters()) != len(replicas) {
		checked = maxPodsChecked
	}
	if len(replicas) > checked {
		replicas = slices.Delete(replicas, checked-1, len(replicas)-1)
	}
	at := slices.Index(w.Processes, process)
	for i := range replicas {
		pod := recognize(replicas[i].Apply(w.Root, w.Object.Namespace))
		if pod == nil || len(pod.Processes) != len(w.Processes) {
			return nil
		}
		own := Of(pod.Processes[at])
		// An ID may also be computed from what only a running pod has, such as its IP address.
		if _, id := own.nodeID(); id.Text != cmp.Or(replicas[i].Name, workload.PodNameHost) {
			if _, known := own.NodeID(); !known {
				return nil
			}
		}
		if found := own.Problem(); found != nil {
			if name := replicas[i].Name; name != "" && w.Pod != w.Root {
				found.Message = fmt.Sprintf("in pod %s, %s", name, found.Message)
			}
			found.Message = strings.ReplaceAll(found.Message, workload.PodNameHost, "POD-NAME")
			return found
		}
	}
	return nil
}
