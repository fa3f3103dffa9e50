// Package operator holds what Sluice knows about all operators alike. That is how to make one
// restart its pods: it has checks of its own, and evicting its pods would race with them.
package operator

import (
	"cmp"
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/workload"
)

// RollCommand returns a shell command, or else a shell comment, that makes the operator of a pod or of
// a template roll its pods. It returns "" if they have no operator.
func RollCommand(w *workload.Workload) string {
	owner, namespace := w.MadeBy(), w.Object.Namespace
	if owner == nil {
		if parent := workload.ControllerOf(w.Root); parent != nil && w.Pod != w.Root {
			return fmt.Sprintf("# restart it through the operator of its owner, %s %q", parent.Get("kind").Text(), parent.Get("name").Text())
		}
		return ""
	}
	kubectl, parent := "kubectl -n "+namespace+" ", workload.OwnerOf(w.Root)
	if w.Pod != w.Root {
		parent = w.Object
	}
	switch process := w.Processes[0]; {
	case parent.Kind == "StrimziPodSet":
		return kubectl + "annotate --overwrite strimzipodset " + parent.Name + " strimzi.io/manual-rolling-update=true"
	case !process.Role.Serves():
		return "" // these pods hold no data, and their workload may be restarted like any other
	case owner.Operator == "Strimzi":
		return kubectl + "annotate --overwrite statefulset " + parent.Name + " strimzi.io/manual-rolling-update=true"
	case owner.Resource == "ZookeeperCluster":
		return kubectl + "patch zookeepercluster " + parent.Name + ` --type merge -p '{"spec":{"triggerRollingRestart":true}}'`
	case owner.Operator == "Confluent for Kubernetes" && process.Role == catalogue.ZooKeeper:
		return kubectl + "rollout restart statefulset/" + parent.Name
	case owner.Operator == "Confluent for Kubernetes":
		return fmt.Sprintf("# give kafkacluster-manual-roll a new value in %s of the %s %s", owner.Annotations, owner.Resource, parent.Name)
	default:
		return fmt.Sprintf("# add or change an annotation in %s of the %s; %s then rolls the pods", cmp.Or(owner.Annotations, "the pod template"), owner.Resource, owner.Operator)
	}
}
