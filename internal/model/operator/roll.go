package operator

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// The kinds that own an operator's pods directly.
const podSet, kafkaCluster = "StrimziPodSet", "KafkaCluster"

const strimziRoll = "strimzi.io/manual-rolling-update=true"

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

// RollPods is like RollCommand for some pods of one owner, and leaves its other pods running where the
// operator allows that. every is true if it has no others.
func RollPods(pods []*workload.Workload, every bool, read Lookup) []string {
	owner := workload.OwnerOf(pods[0].Root)
	switch {
	case owner.Kind == podSet && !every:
		return []string{kubectl(owner, "annotate --overwrite pod "+strs.Join(pods, " ", func(pod *workload.Workload) string { return pod.Object.Name })+" "+strimziRoll)}
	case owner.Kind == kafkaCluster:
		if commands := taintBrokers(owner, pods, read); commands != nil {
			return commands
		}
	}
	return []string{RollCommand(pods[0])}
}

// taintLabel marks the pods that Koperator is to replace, unless the resource has its own selector.
const taintLabel = "sluice.dev/restart"

// taintBrokers returns commands that make spec.taintedBrokersSelector match the pods. Koperator replaces
// those one at a time, after its health check, and a new pod lacks the label (handleRollingUpgrade in
// pkg/resources/kafka/kafka.go). It returns nil if they might overwrite or miss the user's selector.
func taintBrokers(cluster verdict.Object, pods []*workload.Workload, read Lookup) (commands []string) {
	resource, err := read(cluster)
	selector := resource.At("spec", "taintedBrokersSelector")
	if err != nil || len(selector.Get("matchExpressions").Items()) > 0 {
		return nil
	}
	var taints, ids []string
	for _, label := range selector.Get("matchLabels").Entries() {
		taints = append(taints, label.Key+"="+label.Text())
	}
	if taints == nil {
		taints = []string{taintLabel + "=true"}
		commands = []string{kubectl(cluster, fmt.Sprintf(
			`patch kafkaclusters.kafka.banzaicloud.io %s --type merge -p '{"spec":{"taintedBrokersSelector":{"matchLabels":{%q:"true"}}}}'`, cluster.Name, taintLabel))}
	}
	// A pod's name changes when it is replaced, and its ID does not.
	for _, pod := range pods {
		ids = append(ids, pod.Pod.At("metadata", "labels", "brokerId").Text())
	}
	if slices.Contains(ids, "") || slices.ContainsFunc(taints, func(taint string) bool { return !plainLabel.MatchString(taint) }) {
		return nil
	}
	slices.Sort(ids)
	return append(commands, kubectl(cluster, fmt.Sprintf("label --overwrite pods -l 'app=kafka,kafka_cr=%s,brokerId in (%s)' %s",
		cluster.Name, strings.Join(ids, ","), strings.Join(taints, " "))))
}

// plainLabel matches a label that needs no quotes in a shell. The API server does not validate the
// selector of a custom resource.
var plainLabel = regexp.MustCompile(`^\w[\w./-]*=([\w.-]*\w)?$`)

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
	return kubectl(parent, "annotate --overwrite "+kind+" "+parent.Name+" "+strimziRoll)
}

func (koperatorOperator) RollCommand(*catalogue.Owner, verdict.Object, catalogue.Role) string {
	return ""
}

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
