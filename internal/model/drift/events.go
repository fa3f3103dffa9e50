package drift

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// EventReason is the reason of the Event that the scheduler writes once for each pod. It is the only
// trace of a deleted pod that all operators leave.
const EventReason = "Scheduled"

// A node loops if it had loopPods pods within Window, and the last is no older than settled. A
// migration to mesh identity needs fewer restarts.
const (
	Window   = 30 * time.Minute
	settled  = 10 * time.Minute
	loopPods = 5
)

// Node is a server whose pods an operator creates itself, one after the other.
type Node struct {
	// Name is the name of the pods. It ends with * if they get a random suffix.
	Operator, Namespace, Name string

	pods map[string]bool
	last time.Time
}

// Pods returns the number of its pods within Window.
func (n *Node) Pods() int { return len(n.pods) }

// Nodes counts the pods of each node. The zero value is empty.
type Nodes struct{ byName map[string]*Node }

// Add registers the node of a pod, unless a Kubernetes controller creates it.
func (n *Nodes) Add(w *workload.Workload) {
	owner := w.MadeBy()
	if owner == nil || strings.HasPrefix(workload.ControllerOf(w.Root).Get("apiVersion").Text(), "apps/") {
		return
	}
	name := w.Object.Name
	if prefix := w.Root.At("metadata", "generateName").Text(); prefix != "" {
		name = prefix + "*"
	}
	if n.byName == nil {
		n.byName = map[string]*Node{}
	}
	n.byName[w.Object.Namespace+"/"+name] = &Node{Operator: owner.Operator, Namespace: w.Object.Namespace, Name: name, pods: map[string]bool{}}
}

// Namespaces returns the sorted namespaces of the nodes.
func (n *Nodes) Namespaces() (all []string) {
	for _, node := range n.byName {
		all = append(all, node.Namespace)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Count records an Event with EventReason.
func (n *Nodes) Count(event *document.Node, now time.Time) {
	pod := event.Get("involvedObject")
	name := pod.Get("namespace").Text() + "/" + pod.Get("name").Text()
	node := cmp.Or(n.byName[name], n.byName[name[:strings.LastIndex(name, "-")+1]+"*"])
	at, err := time.Parse(time.RFC3339, cmp.Or(event.Get("eventTime").Text(), event.Get("firstTimestamp").Text()))
	if node == nil || err != nil || now.Sub(at) > Window {
		return
	}
	node.pods[pod.Get("uid").Text()] = true
	if at.After(node.last) {
		node.last = at
	}
}

// Looping returns the nodes that are being replaced again and again, sorted by namespace and name.
func (n *Nodes) Looping(now time.Time) (all []*Node) {
	for _, name := range slices.Sorted(maps.Keys(n.byName)) {
		if node := n.byName[name]; node.Pods() >= loopPods && now.Sub(node.last) <= settled {
			all = append(all, node)
		}
	}
	return all
}
