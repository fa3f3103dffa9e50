package operator

import (
	"cmp"
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

const podSet = "StrimziPodSet"

// roller is the part of an Operator that concerns rolling restarts.
type roller interface {
	// RollCommand returns a shell command or comment that makes the operator restart the pods of parent.
	// It is empty if the operator is not theirs, or has no special way.
	RollCommand(owner *catalogue.Owner, parent verdict.Object, role catalogue.Role) string
}

// RollCommand returns a shell command, or else a shell comment, that makes the operator of a pod or of
// a template roll its pods. An operator has checks of its own, and evicting its pods would race with
// them. The result is empty if they have no operator.
func RollCommand(w *workload.Workload) string {
	owner := w.MadeBy()
	if owner == nil {
		if parent := workload.ControllerOf(w.Root); parent != nil && w.Pod != w.Root {
			return fmt.Sprintf("# restart it through the operator of its owner, %s %q", parent.Get("kind").Text(), parent.Get("name").Text())
		}
		return ""
	}
	parent, role := w.Object, w.Processes[0].Role
	if w.Pod == w.Root {
		parent = workload.OwnerOf(w.Root)
		parent.Namespace = w.Object.Namespace
	}
	if !role.Serves() && parent.Kind != podSet {
		return "" // these pods hold no data, and their workload may be restarted like any other
	}
	for _, one := range all {
		if command := one.RollCommand(owner, parent, role); command != "" {
			return command
		}
	}
	return fmt.Sprintf("# add or change an annotation in %s of the %s; %s then rolls the pods", cmp.Or(owner.Annotations, "the pod template"), owner.Resource, owner.Operator)
}

func kubectl(in verdict.Object, arguments string) string {
	return "kubectl -n " + in.Namespace + " " + arguments
}

func (strimziOperator) RollCommand(owner *catalogue.Owner, parent verdict.Object, _ catalogue.Role) string {
	kind := "strimzipodset"
	if parent.Kind != podSet {
		if owner.Operator != "Strimzi" {
			return ""
		}
		kind = "statefulset"
	}
	return kubectl(parent, "annotate --overwrite "+kind+" "+parent.Name+" strimzi.io/manual-rolling-update=true")
}

func (koperator) RollCommand(*catalogue.Owner, verdict.Object, catalogue.Role) string { return "" }

func (confluent) RollCommand(owner *catalogue.Owner, parent verdict.Object, role catalogue.Role) string {
	switch {
	case owner.Operator != "Confluent for Kubernetes":
		return ""
	case role == catalogue.ZooKeeper:
		return kubectl(parent, "rollout restart statefulset/"+parent.Name)
	default:
		return fmt.Sprintf("# give kafkacluster-manual-roll a new value in %s of the %s %s", owner.Annotations, owner.Resource, parent.Name)
	}
}

func (pravega) RollCommand(owner *catalogue.Owner, parent verdict.Object, _ catalogue.Role) string {
	if owner.Resource != "ZookeeperCluster" {
		return ""
	}
	return kubectl(parent, "patch zookeepercluster "+parent.Name+` --type merge -p '{"spec":{"triggerRollingRestart":true}}'`)
}
