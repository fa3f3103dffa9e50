// Package live reaches the brokers of a Kafka cluster with only a kubeconfig. It finds their pods,
// reads their config, and connects through port-forward, which bypasses the sidecar.
package live

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/workload"
)

// Cluster is a Kafka cluster that has broker pods.
type Cluster struct {
	*inventory.Cluster
	// Pods lists all broker pods by name, whether they run or not.
	Pods []*Broker

	config *rest.Config
}

// Broker is a pod that runs a broker.
type Broker struct {
	*workload.Workload
	Process       *workload.Process
	Authorization *pods.Authorization
}

// Running returns the brokers whose container runs. They need not be ready.
func (c *Cluster) Running() []*Broker {
	return slices.DeleteFunc(slices.Clone(c.Pods), func(b *Broker) bool {
		return !slices.ContainsFunc(b.Root.At("status", "containerStatuses").Items(), func(status *document.Node) bool {
			return status.Get("name").Text() == b.Process.Name() && status.At("state", "running") != nil
		})
	})
}

// find returns the Kafka clusters in a namespace, or in all if it is empty. It lists pods, and gets the
// ConfigMaps of those that run Kafka.
func find(ctx context.Context, config *rest.Config, s settings.Settings, namespace string) (*inventory.Inventory, error) {
	finder, err := NewFinder(ctx, config, workload.By(s.Catalogue()))
	if err != nil {
		return nil, err
	}
	running := system.Live{Settings: s, State: finder.state}
	err = finder.Each(ctx, corev1.SchemeGroupVersion.WithKind("Pod"), namespace, func(_ *unstructured.Unstructured, pod *workload.Workload) error {
		if pipeline.BrokerOf(pod) != nil && !slices.Contains([]string{"Succeeded", "Failed"}, pod.Root.At("status", "phase").Text()) {
			running.Pods = append(running.Pods, pipeline.Request{Root: pod.Root, SkipMutators: true})
		}
		return nil
	})
	return system.Load(running.OnlyPods()).Inventory(ctx), err
}

// withPods returns a cluster whose brokers were read from pods.
func withPods(config *rest.Config, found *inventory.Cluster) *Cluster {
	c := &Cluster{Cluster: found, config: config}
	for _, one := range found.Brokers {
		c.Pods = append(c.Pods, &Broker{Workload: one.Workload, Process: one.Process, Authorization: one.Authorization})
	}
	slices.SortFunc(c.Pods, func(a, b *Broker) int { return cmp.Compare(a.Object.Name, b.Object.Name) })
	return c
}

// Node locates a workload in its Kafka cluster. It returns nil if the workload runs no Kafka node.
func (f *Finder) Node(ctx context.Context, w *workload.Workload) *topology.Node {
	return topology.NodeOf(ctx, w, f.state)
}
