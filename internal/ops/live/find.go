// Package live reaches the brokers of a Kafka cluster with only a kubeconfig. It finds their pods,
// reads their config, and connects through port-forward, which bypasses the sidecar.
package live

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/workload"
)

// Cluster is a Kafka cluster that has broker pods.
type Cluster struct {
	Namespace string
	// Names holds the name of the operator's resource, or else those of the pods' owners, sorted.
	Names []string
	// Brokers lists all broker pods by name, whether they run or not.
	Brokers []*Broker

	config *rest.Config
}

// Broker is a pod that runs a broker.
type Broker struct {
	*workload.Workload
	Process       *workload.Process
	Authorization *pods.Authorization

	node *topology.Node
}

func (c *Cluster) String() string { return c.Namespace + "/" + c.Names[0] }

// Matches reports whether NAME or NAMESPACE/NAME refers to the cluster.
func (c *Cluster) Matches(name string) bool {
	return slices.Contains(c.Names, strings.TrimPrefix(name, c.Namespace+"/"))
}

// Running returns the brokers whose container runs. They need not be ready.
func (c *Cluster) Running() []*Broker {
	return slices.DeleteFunc(slices.Clone(c.Brokers), func(b *Broker) bool {
		return !slices.ContainsFunc(b.Root.At("status", "containerStatuses").Items(), func(status *document.Node) bool {
			return status.Get("name").Text() == b.Process.Name() && status.At("state", "running") != nil
		})
	})
}

// Find returns the Kafka clusters in a namespace, or in all if it is empty, sorted by name. It
// lists pods, and gets the ConfigMaps of those that run Kafka.
func Find(ctx context.Context, config *rest.Config, recogniser workload.Recogniser, namespace string) ([]*Cluster, error) {
	finder, err := NewFinder(ctx, config, recogniser)
	if err != nil {
		return nil, err
	}
	var brokers []*Broker
	err = finder.Each(ctx, corev1.SchemeGroupVersion.WithKind("Pod"), namespace, func(_ *unstructured.Unstructured, pod *workload.Workload) error {
		if broker := finder.brokerIn(ctx, pod); broker != nil {
			brokers = append(brokers, broker)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return group(config, brokers), nil
}

// brokerIn returns the broker that a pod runs, or nil. pod may be nil.
func (f *Finder) brokerIn(ctx context.Context, pod *workload.Workload) *Broker {
	if pod == nil {
		return nil
	}
	at := slices.IndexFunc(pod.Processes, func(p *workload.Process) bool { return p.Role == catalogue.Broker })
	if phase := pod.Root.At("status", "phase").Text(); at < 0 || phase == "Succeeded" || phase == "Failed" {
		return nil
	}
	_, authorization := pods.Doors(ctx, pod, f.state)
	if authorization == nil {
		return nil
	}
	return &Broker{Workload: pod, Process: pod.Processes[at], Authorization: authorization, node: f.Node(ctx, pod)}
}

// Node locates a workload in its Kafka cluster. It returns nil if the workload runs no Kafka node.
func (f *Finder) Node(ctx context.Context, w *workload.Workload) *topology.Node {
	return topology.NodeOf(ctx, w, f.state)
}

// group divides brokers into clusters, within each namespace. Those of an operator belong to its resource.
func group(config *rest.Config, brokers []*Broker) (all []*Cluster) {
	var nodes []*topology.Node
	for _, broker := range brokers {
		if !broker.Authorization.Operated {
			nodes = append(nodes, broker.node)
		}
	}
	type key struct {
		name    pods.ClusterName
		cluster topology.Cluster
	}
	index, byKey := topology.NewIndex(nodes), map[key]*Cluster{}
	slices.SortFunc(brokers, func(a, b *Broker) int { return cmp.Compare(a.Object.Name, b.Object.Name) })
	for _, broker := range brokers {
		name := broker.Authorization.Cluster
		at := key{name: name, cluster: index.ClusterOf(broker.node)}
		if at.cluster != 0 {
			at.name.Name = ""
		}
		if byKey[at] == nil {
			byKey[at] = &Cluster{Namespace: name.Namespace, config: config}
			all = append(all, byKey[at])
		}
		one := byKey[at]
		one.Brokers = append(one.Brokers, broker)
		if i, listed := slices.BinarySearch(one.Names, name.Name); !listed {
			one.Names = slices.Insert(one.Names, i, name.Name)
		}
	}
	slices.SortStableFunc(all, func(a, b *Cluster) int { return cmp.Compare(a.String(), b.String()) })
	return all
}
