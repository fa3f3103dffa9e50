// Package identitychange enables and disables mesh identity on a running Kafka cluster, and rotates
// its Secret. It keeps no journal: each run derives the remaining steps from the annotations, the
// Secret and the running pods, so it can be killed at any point.
package identitychange

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/ops/revision"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const (
	pageSize    = 500
	manualSteps = "docs/identity-migration.md#manual-steps"
)

// Restarter restarts pods without taking a partition or a quorum offline.
type Restarter interface {
	Check(ctx context.Context, pods []types.NamespacedName) error
	Roll(ctx context.Context, pods []types.NamespacedName, templates *revision.Review) error
	Settle(ctx context.Context, pods []types.NamespacedName) error
}

// Brokers sends requests to the running brokers.
type Brokers interface {
	// ACLs returns all ACLs of the cluster.
	ACLs(ctx context.Context) ([]access.Binding, error)
	// Reach connects to the broker in one pod, and returns how it connected.
	Reach(ctx context.Context, pod string) (string, error)
}

// Target is a Kafka cluster and the means to change it.
type Target struct {
	Namespace string
	// Names are the workloads of the brokers. The controllers' are found from their quorum.
	Names []string

	Client    client.Client
	State     surroundings.Surroundings
	Settings  settings.Settings
	Restarter Restarter
	Brokers   Brokers
	// Network returns the clients and servers in all namespaces.
	Network func(context.Context) (*graph.Network, error)
	// Out receives the progress.
	Out io.Writer
}

func (t *Target) String() string { return t.Namespace + "/" + t.Names[0] }

// cluster is one observation of a Target.
type cluster struct {
	*Target
	namespace *corev1.Namespace
	pools     []*pool
	// shared is true if the namespace has other Kafka nodes, which its annotations would reach.
	shared bool
	// unlisted is the error from listing the StatefulSets of other namespaces.
	unlisted error
}

// pool is a StatefulSet of brokers or controllers.
type pool struct {
	set *appsv1.StatefulSet
	// written is the pod template before admission.
	written *workload.Workload
	nodes   []node
}

type node struct {
	pod *corev1.Pod
	*workload.Workload
}

func (p *pool) String() string { return "StatefulSet " + p.set.Name }

func (p *pool) replicas() int {
	if p.set.Spec.Replicas == nil {
		return 1
	}
	return int(*p.set.Spec.Replicas)
}

func (p *pool) runs(role catalogue.Role) bool { return runs(p.written, role) }

func runs(w *workload.Workload, role catalogue.Role) bool {
	return slices.ContainsFunc(w.Processes, func(process *workload.Process) bool { return process.Role == role })
}

// property returns a property of a Kafka node, or "" if it is unset or unknown.
func property(w *workload.Workload, name string) string {
	setting, _ := nodeidentity.KafkaProcess(w).Property(name)
	return strings.TrimSpace(setting.Value)
}

// recognize returns nil unless the object runs a broker or controller.
func (t *Target) recognize(ctx context.Context, object client.Object) (*workload.Workload, error) {
	root, err := kube.Tree(object)
	if err != nil {
		return nil, err
	}
	if w := workload.By(t.Settings.Catalogue()).Recognise(ctx, root, object.GetNamespace(), t.State); w != nil && nodeidentity.KafkaProcess(w) != nil {
		return w, nil
	}
	return nil, nil //nolint:nilnil // most objects are not Kafka
}

// observe finds the StatefulSets and pods of the cluster.
func (t *Target) observe(ctx context.Context) (*cluster, error) {
	c := &cluster{Target: t, namespace: &corev1.Namespace{}}
	if err := t.Client.Get(ctx, client.ObjectKey{Name: t.Namespace}, c.namespace); err != nil {
		return nil, fmt.Errorf("reading namespace %s: %w", t.Namespace, err)
	}
	all, err := t.kafkaSets(ctx, metav1.NamespaceAll)
	if apierrors.IsForbidden(err) {
		c.unlisted = err
		all, err = t.kafkaSets(ctx, t.Namespace)
	}
	if err != nil {
		return nil, fmt.Errorf("listing StatefulSets: %w", err)
	}
	named := func(p *pool) bool { return p.set.Namespace == t.Namespace && slices.Contains(t.Names, p.set.Name) }
	for _, one := range all {
		member := named(one) || slices.ContainsFunc(all, func(p *pool) bool { return named(p) && t.sameCluster(ctx, p.written, one.written) })
		switch {
		case !member:
			c.shared = c.shared || one.set.Namespace == t.Namespace
		case one.set.Namespace != t.Namespace:
			return nil, fmt.Errorf("%s has the same quorum as Kafka cluster %s, and these commands cover one namespace; follow %s", one.written.Object, t, manualSteps)
		default:
			c.pools = append(c.pools, one)
		}
	}
	if err := c.readPods(ctx); err != nil {
		return nil, err
	}
	err = c.checkComplete()
	return c, err
}

func (t *Target) sameCluster(ctx context.Context, a, b *workload.Workload) bool {
	return topology.NodeOf(ctx, a, t.State).SameCluster(topology.NodeOf(ctx, b, t.State)) == mesh.Yes
}

func (t *Target) kafkaSets(ctx context.Context, namespace string) (all []*pool, err error) {
	err = kube.Each(ctx, t.Client, &appsv1.StatefulSetList{}, pageSize, func(set *appsv1.StatefulSet) error {
		w, err := t.recognize(ctx, set)
		if w != nil {
			all = append(all, &pool{set: set, written: w})
		}
		return err
	}, client.InNamespace(namespace))
	return all, err
}

func (c *cluster) readPods(ctx context.Context) error {
	return kube.Each(ctx, c.Client, &corev1.PodList{}, pageSize, func(pod *corev1.Pod) error {
		if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
			return nil
		}
		w, err := c.recognize(ctx, pod)
		if w == nil {
			return err
		}
		owner := workload.OwnerOf(w.Root)
		at := slices.IndexFunc(c.pools, func(p *pool) bool { return owner.Kind == "StatefulSet" && owner.Name == p.set.Name })
		switch {
		case at >= 0:
			c.pools[at].nodes = append(c.pools[at].nodes, node{pod, w})
		case slices.Contains(c.Names, owner.Name), slices.ContainsFunc(c.pools, func(p *pool) bool { return c.sameCluster(ctx, p.written, w) }):
			return fmt.Errorf("pod %s of Kafka cluster %s does not belong to a StatefulSet that runs Kafka, so it cannot be restarted safely; follow %s", pod.Name, c, manualSteps)
		default:
			c.shared = true
		}
		return nil
	}, client.InNamespace(c.Namespace))
}

// checkComplete fails if the cluster has nodes that were not found: they would stay in an old phase.
func (c *cluster) checkComplete() error {
	if len(c.pools) == 0 {
		return fmt.Errorf("found no StatefulSet of Kafka cluster %s; check the name", c)
	}
	hasControllers := slices.ContainsFunc(c.pools, func(p *pool) bool {
		return p.runs(catalogue.Controller) || strings.Contains(property(p.written, "process.roles"), "controller")
	})
	if !hasControllers && !c.usesZooKeeper() {
		return fmt.Errorf("cannot find the controllers of Kafka cluster %s among the StatefulSets of its namespace; "+
			"check that the brokers' quorum config is readable, or follow %s", c, manualSteps)
	}
	return nil
}

func (c *cluster) usesZooKeeper() bool {
	return !slices.ContainsFunc(c.pools, func(p *pool) bool {
		_, set := nodeidentity.KafkaProcess(p.written).Property("zookeeper.connect")
		return !set
	})
}

// pods returns the running pods that satisfy wanted.
func (c *cluster) pods(wanted func(*pool, node) bool) (names []types.NamespacedName) {
	for _, p := range c.pools {
		for _, n := range p.nodes {
			if wanted(p, n) {
				names = append(names, client.ObjectKeyFromObject(n.pod))
			}
		}
	}
	return names
}

func everyPod(*pool, node) bool { return true }

func podNames(pods []types.NamespacedName) string {
	return strs.Join(pods, ", ", func(pod types.NamespacedName) string { return pod.Name })
}

// OperatorError explains how to change mesh identity on an operator's pods.
func OperatorError(cluster string, pod *workload.Workload) error {
	owner, page := pod.MadeBy(), "docs/identity.md"
	for _, name := range []string{"strimzi", "koperator", "confluent"} {
		if strings.Contains(strings.ToLower(owner.Operator), name) {
			page = "docs/identity-" + name + ".md"
		}
	}
	return fmt.Errorf("%s manages the pods of Kafka cluster %s, so enable or disable mesh identity in its %s resource: see %s\n"+
		"To rotate the secret, follow docs/operations.md#rotate-the-secret, and roll the pods like this:\n  %s", owner.Operator, cluster, owner.Resource, page, operator.RollCommand(pod))
}
