package objects

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/network/strimzinet"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// operatorTable holds the facts about an operator's pod.
var operatorTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Operator)},
		"the subject name (constant)",
		(*operator).subject, (*operator).pod),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		(*operator).inMesh, (*operator).inMeshPlace),
	facts.MeshMode("the pod", func(o *operator) mesh.Mode { return o.membership.Mode() }, (*operator).inMeshPlace),
	facts.Text("strict_cluster", nil,
		"the first cluster in the input that it manages and whose servers require mTLS; empty if there is none",
		(*operator).strictCluster, (*operator).inMeshPlace),
	facts.Boolean("cut_off",
		"whether there is such a cluster, and the pod is not in the mesh or its mode cannot use mTLS to those servers",
		(*operator).cutOff, (*operator).inMeshPlace),
	facts.Text("because", nil,
		"why it is cut off; empty if it is not",
		(*operator).because, (*operator).inMeshPlace),
	facts.Text("mend", nil,
		"the fix, with all ports that the operator needs; empty if it is not cut off",
		(*operator).fix, (*operator).inMeshPlace),
	facts.Text("client_kind", []string{string(OperatorClient)},
		"always operator, as for an operator's connection",
		(*operator).clientKind, (*operator).pod),
	facts.Text("depends_on", dependencies,
		"always empty: only certain results are reported for the pod",
		(*operator).dependsOn, (*operator).pod),
}

// operator is the pod of an operator that connects to the servers of its clusters.
type operator struct {
	facts.Home
	*workload.Workload
	membership mesh.Membership
	// strict returns the first resource that it manages whose pods require mTLS, or nil.
	strict func() *strictCluster
}

// strictCluster is a resource whose pods require mTLS on the ports that its operator needs.
type strictCluster struct {
	name  verdict.Object
	ports []int
	// model is nil unless Strimzi manages the resource.
	model *strimzi.Model
	// unreachableFrom is a mode of the mesh from which the operator still sends plaintext, or empty. It
	// is not set for Strimzi, whose connections are traced.
	unreachableFrom mesh.Mode
}

// operatorKind describes how to recognize an operator and what it connects to.
type operatorKind struct {
	// program is the container's command, and option is a flag unique to it. option is empty if the
	// program name is enough.
	program, option string
	// watched is the variable or flag that lists the watched namespaces.
	watched  string
	clusters surroundings.Kind
	// servers is the role of the pods that it connects to.
	servers catalogue.Role
	port    func(cluster *document.Node) int
	// labels returns those pods' labels for a cluster name.
	labels func(name string) map[string]string
}

// operatorKinds are the operators other than Strimzi's that connect directly to their servers.
// Sources: pkg/util/client/common.go in banzaicloud/koperator,
// controllers/zookeepercluster_controller.go in pravega/zookeeper-operator, and both projects'
// charts.
var operatorKinds = []operatorKind{
	{
		program: "manager", option: "--cert-manager-namespace", watched: "--namespaces", clusters: surroundings.KoperatorCluster, servers: catalogue.Broker,
		port:   koperatorPort,
		labels: func(name string) map[string]string { return map[string]string{"app": "kafka", "kafka_cr": name} },
	},
	{
		program: "zookeeper-operator", watched: "WATCH_NAMESPACE", clusters: surroundings.PravegaCluster, servers: catalogue.ZooKeeper,
		port:   pravegaPort,
		labels: func(name string) map[string]string { return map[string]string{"app": name, "kind": "ZookeeperMember"} },
	},
}

// koperatorPort returns the port of the inter-broker listener, or 0.
func koperatorPort(cluster *document.Node) int {
	listeners := cluster.At("spec", "listenersConfig")
	for _, listener := range slices.Concat(listeners.Get("internalListeners").Items(), listeners.Get("externalListeners").Items()) {
		if port, ok := listener.Get("containerPort").Int(); ok && listener.Get("usedForInnerBrokerCommunication").IsTrue() {
			return int(port)
		}
	}
	return 0
}

func pravegaPort(cluster *document.Node) int {
	for _, port := range cluster.At("spec", "ports").Items() {
		if number, ok := port.Get("containerPort").Int(); ok && port.Get("name").Text() == "client" {
			return int(number)
		}
	}
	return 2181
}

func operatorPods(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	strict := strictSearch(ctx, in, state)
	if strict == nil {
		return nil
	}
	return []facts.Instance{&operator{Home: in, Workload: w, membership: w.InMesh(ctx, state), strict: sync.OnceValue(strict)}}
}

// RunsOperator reports whether an object's pods run a supported operator.
func RunsOperator(root *document.Node) bool {
	return strictSearch(context.Background(), facts.HomeOf(surroundings.Object{Root: root}, ""), surroundings.None{}) != nil
}

// strictSearch returns the search for operator.strict, or nil for an object that runs no operator.
func strictSearch(ctx context.Context, in facts.Home, state surroundings.Surroundings) func() *strictCluster {
	if found := strimzi.ReadOperator(in.Object, in.Name.Namespace); found != nil {
		return func() *strictCluster { return strictResource(ctx, found, state) }
	}
	for i := range operatorKinds {
		kind := &operatorKinds[i]
		for _, command := range workload.Commands(in.Root, kind.program) {
			if options := script.ReadOptions(command.Words[1:]); kind.option == "" || options.First(kind.option) != nil {
				return func() *strictCluster {
					return kind.firstStrict(ctx, kind.watchedNamespaces(command.Container, options, in.Name.Namespace, state), state)
				}
			}
		}
	}
	return nil
}

// strictResource finds the first resource whose pods reject Strimzi's operator if it has no sidecar.
func strictResource(ctx context.Context, operator *strimzi.Operator, state surroundings.Surroundings) *strictCluster {
	for _, kind := range strimzi.Kinds {
		for _, namespace := range state.NamespacesWith(kind, "") {
			resources, _ := state.Objects(ctx, kind, namespace)
			for _, resource := range resources {
				if !operator.Manages(resource.Root, namespace) {
					continue
				}
				m := strimzi.Describe(ctx, resource, namespace, state)
				var ports []int
				for _, to := range m.StrictTargets(ctx, state) {
					ports = append(ports, strimzi.OperatorPorts(to.Group.Component)...)
				}
				if ports != nil {
					return &strictCluster{name: m.Object, ports: ports, model: m}
				}
			}
		}
	}
	return nil
}

func (k *operatorKind) firstStrict(ctx context.Context, namespaces []string, state surroundings.Surroundings) *strictCluster {
	for _, namespace := range namespaces {
		clusters, _ := state.Objects(ctx, k.clusters, namespace)
		for _, object := range clusters {
			if found := k.requiringMTLS(ctx, facts.HomeOf(object, namespace), state); found != nil {
				return found
			}
		}
	}
	return nil
}

// watchedNamespaces returns the namespaces that an operator watches. If none is configured, it
// watches all of them.
func (k *operatorKind) watchedNamespaces(container *document.Node, given script.Options, own string, state surroundings.Surroundings) []string {
	variable := document.EnvEntry(container, k.watched)
	if source := variable.Get("valueFrom"); source != nil {
		if source.At("fieldRef", "fieldPath").Text() == "metadata.namespace" {
			return []string{own}
		}
		return nil // the value comes from a source that cannot be read
	}
	var all []string
	for name := range strings.SplitSeq(given.First(k.watched).Or(variable.Get("value").Text()), ",") {
		if name = strings.TrimSpace(name); name != "" && name != "*" {
			all = append(all, name)
		}
	}
	if all == nil {
		return state.NamespacesWith(k.clusters, "")
	}
	return all
}

// requiringMTLS returns the cluster if its servers are known to require mTLS on the operator's port,
// and otherwise nil.
func (k *operatorKind) requiringMTLS(ctx context.Context, cluster facts.Home, state surroundings.Surroundings) (found *strictCluster) {
	port, namespace := k.port(cluster.Root), cluster.Name.Namespace
	read := operators.ReadResource(cluster.Root)
	if port == 0 || read == nil {
		return nil
	}
	for i := range read.Parts {
		part := &read.Parts[i]
		if part.Role != k.servers {
			continue
		}
		labels := k.labelsOf(cluster.Name.Name, part)
		metadata := []*document.Node{labels.WithKey("labels")}
		if annotations := part.Node.At(part.Annotations...); annotations != nil {
			metadata = append(metadata, annotations.Copy().WithKey("annotations"))
		}
		proxy := mesh.FindSidecar(document.NewMapping(document.NewMapping(metadata...).WithKey("metadata")))
		mode, peerMode := mesh.Of(ctx, proxy, namespace, state).Mode(), mesh.PeerMode
		found = &strictCluster{name: cluster.Name, ports: []int{port}}
		switch {
		case mode == mesh.AmbientMode:
			if peerMode = mesh.ZtunnelPeerMode; cluster.Root.At("spec", "headlessServiceEnabled").IsTrue() {
				found.unreachableFrom = mesh.SidecarMode
			}
		case mode != mesh.SidecarMode || mesh.InboundBypass(proxy.Pod, port) != nil:
			return nil
		case mesh.HBONEOf(ctx, proxy, namespace, state).Accepted == mesh.No:
			found.unreachableFrom = mesh.AmbientMode
		}
		if required, known := peerMode(ctx, state, mesh.Inbound{Namespace: namespace, Labels: labels, Port: port}); known != surroundings.Found || required.Mode != "STRICT" {
			return nil
		}
	}
	return found
}

// labelsOf returns the labels of the pods that an operator creates for a part of its resource.
func (k *operatorKind) labelsOf(cluster string, part *operators.Part) *document.Node {
	var all []*document.Node
	for name, value := range k.labels(cluster) {
		all = append(all, document.NewString(value).WithKey(name))
	}
	for _, label := range part.Node.At(part.Labels...).Entries() {
		all = append(all, document.NewString(label.Text()).WithKey(label.Key))
	}
	return document.NewMapping(all...)
}

func (o *operator) Named() facts.Subject { return facts.Operator }
func (o *operator) Called() string       { return o.Name.String() }
func (o *operator) Within() facts.Home   { return o.Home }

func (o *operator) subject() any     { return string(facts.Operator) }
func (o *operator) pod() facts.Place { return facts.At(o.Pod) }
func (o *operator) inMesh() any      { return string(o.membership.Answer) }

func (o *operator) inMeshPlace() facts.Place { return facts.At(o.membership.Node) }

func (o *operator) strictCluster() any {
	if cluster := o.strict(); cluster != nil {
		return cluster.name.Namespace + "/" + cluster.name.Name
	}
	return ""
}

func (o *operator) clientKind() any { return string(OperatorClient) }
func (o *operator) dependsOn() any  { return "" }

func (o *operator) cutOff() any {
	mode := o.membership.Mode()
	return o.strict() != nil && (mode == mesh.NoMesh || mode == o.strict().unreachableFrom)
}

// Occurrences implements about.Lister. The fact "because" only words what strict_cluster identifies.
func (*operator) Occurrences(fact string) []about.Item {
	if fact != "because" {
		return nil
	}
	return []about.Item{{}}
}

func (o *operator) because() any {
	if o.cutOff() == false {
		return ""
	}
	return fmt.Sprintf(map[mesh.Mode]string{
		mesh.NoMesh:      "this operator has no sidecar, but the servers of %s accept only mTLS",
		mesh.AmbientMode: "this operator is in ambient mode, but the sidecars of %s accept only mTLS, and no HBONE",
		mesh.SidecarMode: "this operator's sidecar sends no HBONE to a headless Service, but the servers of %s are in ambient mode and require it",
	}[o.membership.Mode()], o.strictCluster())
}

func (o *operator) fix() any {
	if o.cutOff() == false {
		return ""
	}
	restart := "with a sidecar"
	if o.strict().unreachableFrom == mesh.SidecarMode {
		restart = "in ambient mode"
	}
	if m := o.strict().model; m != nil && m.Unguarded() != nil {
		return strimzinet.KeepClosed(m, "restart the operator "+restart)
	}
	return fmt.Sprintf("restart the operator %s, or set portLevelMtls to PERMISSIVE for %s in a PeerAuthentication that selects those pods", restart, strimzinet.PortList(o.strict().ports))
}
