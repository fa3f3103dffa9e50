package running

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// volatileLabels are left out, so that the record has no entry for each pod, and survives a restart.
var volatileLabels = []string{
	workload.PodNameLabel, "apps.kubernetes.io/pod-index", "strimzi.io/pod-name", "controller-revision-hash", "pod-template-hash",
}

// Recorder builds the record from the pods of a cluster. It keeps names, labels and modes, and nothing
// from a pod's annotations or spec.
type Recorder struct {
	recogniser workload.Recogniser
	state      surroundings.Surroundings
	// groups has a nil entry for pods that are not recorded.
	groups map[string]*group
}

type group struct {
	Pods
	// node is set for Kafka, and zooKeeper for ZooKeeper.
	node      *topology.Node
	zooKeeper *workload.Workload
}

// NewRecorder returns a Recorder without pods.
func NewRecorder(recogniser workload.Recogniser, state surroundings.Surroundings) *Recorder {
	return &Recorder{recogniser, state, map[string]*group{}}
}

// Add records a pod, unless it has finished or cannot be a server.
func (r *Recorder) Add(ctx context.Context, pod *document.Node) {
	if phase := pod.At("status", "phase").Text(); phase == "Succeeded" || phase == "Failed" {
		return
	}
	p := Pods{Owner: workload.OwnerOf(pod), Mode: mesh.SidecarMode}
	p.Owner.APIVersion = ""
	if proxy := mesh.FindSidecar(pod); proxy.Container == nil {
		p.Mode = mesh.Membership{Answer: mesh.No, Ambient: mesh.Of(ctx, proxy, p.Owner.Namespace, r.state).Ambient}.Mode()
	}
	p.Labels = document.View(slices.DeleteFunc(slices.Clone(pod.At("metadata", "labels").Entries()), func(label *document.Node) bool {
		return slices.Contains(volatileLabels, label.Key)
	})...)
	key := fmt.Sprint(p.Owner.Namespace, " ", p.Owner.Name, " ", p.Owner.Kind, " ", p.Mode, " ", surroundings.Labels(p.Labels))
	if _, seen := r.groups[key]; !seen {
		r.groups[key] = r.newGroup(ctx, p, pod)
	}
}

func (r *Recorder) newGroup(ctx context.Context, p Pods, pod *document.Node) *group {
	w := r.recogniser.Recognise(ctx, pod, "", r.state)
	if w != nil {
		p.Role = RoleOf(w.Processes)
	}
	g := &group{Pods: p}
	// A server with a private image is only recognized with settings that a later command may have, so
	// the pods that could be one are recorded too.
	switch {
	case p.Role == Kafka:
		g.node = topology.NodeOf(ctx, w, r.state)
	case p.Role == ZooKeeper:
		g.zooKeeper = w
	case operator.ParentOf(pod).Name != "" && p.Owner.Kind != surroundings.Deployment.Name:
	case p.Owner.Kind == surroundings.StatefulSet.Name:
		g.Labels = document.View(slices.DeleteFunc(p.Labels.Entries(), func(label *document.Node) bool { return label.Key != mesh.TunnelLabel })...)
	default:
		return nil
	}
	return g
}

// Record returns the record as an object to marshal.
func (r *Recorder) Record() map[string]any {
	var groups []*group
	var nodes []*topology.Node
	for _, key := range slices.Sorted(maps.Keys(r.groups)) {
		if g := r.groups[key]; g != nil {
			groups, nodes = append(groups, g), append(nodes, g.node)
		}
	}
	index, names := topology.NewIndex(nodes), map[topology.Cluster]string{}
	for _, g := range groups {
		if g.node == nil {
			continue
		}
		cluster := index.ClusterOf(g.node)
		if names[cluster] == "" {
			names[cluster] = g.Owner.Namespace + "/" + g.Owner.Name
		}
		for _, member := range groups {
			if (member == g || member.zooKeeper != nil && g.node.Uses(member.zooKeeper)) && !slices.Contains(member.Clusters, names[cluster]) {
				member.Clusters = append(member.Clusters, names[cluster])
			}
		}
	}
	servers := make([]map[string]any, len(groups))
	for i, g := range groups {
		servers[i] = g.entry()
	}
	return map[string]any{"apiVersion": recordKind.Group + "/v1", "kind": recordKind.Name, "metadata": map[string]any{"name": "cluster"}, "servers": servers}
}
