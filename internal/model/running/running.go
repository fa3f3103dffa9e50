// Package running records the data plane mode of the running Kafka and ZooKeeper pods in a context
// export, and reads that record. A namespace's labels only say what the next pod gets.
package running

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// recordKind is the kind of the record. It has no Pod objects, which all commands and earlier releases
// would take for workloads.
var recordKind = surroundings.Kind{Group: "sluice.dev", Name: "RunningServers"}

// Role is what the pods run. It is empty if that is not recognized.
type Role string

// The values of Role. Kafka is a broker or a KRaft controller.
const (
	Kafka     Role = "kafka"
	ZooKeeper Role = "zookeeper"
)

// RoleOf returns the role of a pod with these processes.
func RoleOf(processes []*workload.Process) (role Role) {
	for _, process := range processes {
		switch {
		case process.Role.ServesKafka():
			return Kafka
		case process.Role.Serves():
			role = ZooKeeper
		}
	}
	return role
}

// Pods are the pods of one workload that have the same mode and labels.
type Pods struct {
	// Owner is their controller, or the pod itself. It has no API version.
	Owner verdict.Object
	Mode  mesh.Mode
	Role  Role
	// Clusters names the Kafka cluster of a node, or those that use a ZooKeeper server.
	Clusters []string
	// Labels lacks those that differ between the pods or revisions of a workload.
	Labels *document.Node
}

// Read returns the recorded pods. recorded is false without an export, or if the export is from an
// earlier release or a user who may not list pods.
func Read(ctx context.Context, state surroundings.Surroundings) (all []Pods, recorded bool) {
	records, _ := state.Objects(ctx, recordKind, "")
	// The exports of a mesh's clusters differ, and the servers may run in any of them.
	for _, gap := range surroundings.Gaps(ctx, state, recordKind, "") {
		records = slices.Concat(records, gap.Versions)
	}
	for _, record := range records {
		servers := record.Root.Get("servers")
		recorded = recorded || servers != nil && servers.Kind == document.Sequence
		for _, entry := range servers.Items() {
			all = append(all, readPods(entry))
		}
	}
	return all, recorded
}

func readPods(entry *document.Node) Pods {
	p := Pods{
		Owner: verdict.Object{Kind: entry.Get("kind").Text(), Namespace: entry.Get("namespace").Text(), Name: entry.Get("name").Text()},
		Mode:  mesh.Mode(entry.Get("mode").Text()), Role: Role(entry.Get("role").Text()), Labels: entry.Get("labels"),
	}
	if !slices.Contains([]mesh.Mode{mesh.SidecarMode, mesh.AmbientMode, mesh.NoMesh}, p.Mode) {
		p.Mode = mesh.UnknownMode
	}
	for _, name := range entry.Get("clusters").Items() {
		p.Clusters = append(p.Clusters, name.Text())
	}
	return p
}

// entry is the inverse of readPods.
func (p *Pods) entry() map[string]any {
	entry := map[string]any{"kind": p.Owner.Kind, "namespace": p.Owner.Namespace, "name": p.Owner.Name, "mode": p.Mode}
	if p.Role != "" {
		entry["role"] = p.Role
	}
	if len(p.Clusters) > 0 {
		entry["clusters"] = p.Clusters
	}
	if labels := surroundings.Labels(p.Labels); len(labels) > 0 {
		entry["labels"] = labels
	}
	return entry
}
