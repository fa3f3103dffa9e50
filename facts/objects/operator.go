package objects

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/model/operated"
	operatormodel "github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// operatorTable holds the facts about an operator's pod.
var operatorTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Operator)},
		"the subject name (constant)",
		func(*operator) any { return string(facts.Operator) }, (*operator).pod),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		func(o *operator) any { return string(o.membership.Answer) }, (*operator).inMeshPlace),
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
		func(*operator) any { return string(OperatorClient) }, (*operator).pod),
	facts.Text("depends_on", dependencies,
		"always empty: only certain results are reported for the pod",
		func(*operator) any { return "" }, (*operator).pod),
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
	// model is nil for a ZookeeperCluster.
	model operated.Model
	// rejectsAmbient is true if an operator in ambient mode still sends plaintext. It
	// is not set if there is a model, whose connections are traced.
	rejectsAmbient bool
}

// pravegaPort returns the port to which Pravega's operator connects.
//
// Source: controllers/zookeepercluster_controller.go in pravega/zookeeper-operator.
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
	if found := operatormodel.ManagerIn(in.Object, in.Name.Namespace); found != nil {
		return func() *strictCluster { return strictResource(ctx, found, state) }
	}
	if commands := workload.Commands(in.Root, "zookeeper-operator"); len(commands) > 0 {
		return func() *strictCluster {
			return strictEnsemble(ctx, pravegaNamespaces(commands[0].Container, in.Name.Namespace, state), state)
		}
	}
	return nil
}

// strictResource finds the first resource whose pods reject its operator if that has no sidecar.
func strictResource(ctx context.Context, manager operated.Manager, state surroundings.Surroundings) *strictCluster {
	for _, kind := range operatormodel.Kinds {
		for _, namespace := range state.NamespacesWith(kind, "") {
			resources, _ := state.Objects(ctx, kind, namespace)
			for _, resource := range resources {
				if !manager.Manages(resource.Root, namespace) {
					continue
				}
				m := operatormodel.Describe(ctx, resource, namespace, state)
				var ports []int
				for _, to := range operated.StrictTargets(ctx, m, state) {
					ports = append(ports, m.OperatorPorts(to.Group.Component)...)
				}
				if ports != nil {
					return &strictCluster{name: m.Common().Object, ports: ports, model: m}
				}
			}
		}
	}
	return nil
}

// strictEnsemble is strictResource for Pravega's operator.
func strictEnsemble(ctx context.Context, namespaces []string, state surroundings.Surroundings) *strictCluster {
	for _, namespace := range namespaces {
		clusters, _ := state.Objects(ctx, surroundings.PravegaCluster, namespace)
		for _, object := range clusters {
			if found := requiringMTLS(ctx, facts.HomeOf(object, namespace), state); found != nil {
				return found
			}
		}
	}
	return nil
}

// pravegaNamespaces returns the namespaces that Pravega's operator watches. If none is configured, it
// watches all of them.
func pravegaNamespaces(container *document.Node, own string, state surroundings.Surroundings) []string {
	variable := document.EnvEntry(container, "WATCH_NAMESPACE")
	if source := variable.Get("valueFrom"); source != nil {
		if source.At("fieldRef", "fieldPath").Text() == "metadata.namespace" {
			return []string{own}
		}
		return nil // the value comes from a source that cannot be read
	}
	if all := strings.FieldsFunc(variable.Get("value").Text(), func(r rune) bool { return r == ',' || r == ' ' || r == '*' }); len(all) > 0 {
		return all
	}
	return state.NamespacesWith(surroundings.PravegaCluster, "")
}

// requiringMTLS returns a ZookeeperCluster if its servers are known to require mTLS on the operator's port,
// and otherwise nil.
func requiringMTLS(ctx context.Context, cluster facts.Home, state surroundings.Surroundings) *strictCluster {
	port, namespace, template := pravegaPort(cluster.Root), cluster.Name.Namespace, cluster.Root.At("spec", "pod")
	labels := operated.Merge([]*document.Node{operated.Text("app", cluster.Name.Name), operated.Text("kind", "ZookeeperMember")}, template.Get("labels").Entries())
	metadata := document.View(labels.WithKey("labels"), operated.Merge(template.Get("annotations").Entries()).WithKey("annotations"))
	proxy := mesh.FindSidecar(document.View(metadata.WithKey("metadata")))
	found, peerMode := &strictCluster{name: cluster.Name, ports: []int{port}}, mesh.PeerMode
	switch mode := mesh.Of(ctx, proxy, namespace, state).Mode(); {
	case mode == mesh.AmbientMode:
		peerMode = mesh.ZtunnelPeerMode
	case mode != mesh.SidecarMode || mesh.InboundBypass(proxy.Pod, port) != nil:
		return nil
	case mesh.HBONEOf(ctx, proxy, namespace, state).Accepted == mesh.No:
		found.rejectsAmbient = true
	}
	if required, known := peerMode(ctx, state, mesh.Inbound{Namespace: namespace, Labels: labels, Port: port}); known != surroundings.Found || required.Mode != "STRICT" {
		return nil
	}
	return found
}

func (o *operator) Named() facts.Subject { return facts.Operator }
func (o *operator) Called() string       { return o.Name.String() }
func (o *operator) Within() facts.Home   { return o.Home }

func (o *operator) pod() facts.Place { return facts.At(o.Pod) }

func (o *operator) inMeshPlace() facts.Place { return facts.At(o.membership.Node) }

func (o *operator) strictCluster() any {
	if cluster := o.strict(); cluster != nil {
		return cluster.name.Namespace + "/" + cluster.name.Name
	}
	return ""
}

func (o *operator) cutOff() any {
	mode := o.membership.Mode()
	return o.strict() != nil && (mode == mesh.NoMesh || mode == mesh.AmbientMode && o.strict().rejectsAmbient)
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
	}[o.membership.Mode()], o.strictCluster())
}

func (o *operator) fix() any {
	if o.cutOff() == false {
		return ""
	}
	const restart = "restart the operator with a sidecar"
	if m := o.strict().model; m != nil && operated.AnyUnguarded(m, o.strict().ports) {
		return operatornet.KeepClosed(m, restart)
	}
	return fmt.Sprintf("%s, or set portLevelMtls to PERMISSIVE for %s in a PeerAuthentication that selects those pods", restart, operatornet.PortList(o.strict().ports))
}
