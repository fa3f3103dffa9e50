package objects

import (
	"cmp"
	"fmt"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// connectionTable holds the facts about a connection.
var connectionTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Connection)},
		"the subject name (constant)",
		func(*Connection) any { return string(facts.Connection) }, (*Connection).place),
	facts.Text("target", nil,
		"the destination, as host:port",
		(*Connection).target, (*Connection).place),
	facts.Boolean("cut_off",
		"whether it is certain to fail, at any step of sluice can-connect",
		(*Connection).cutOff, (*Connection).place),
	facts.Text("client_kind", []string{"client", string(NodeClient), string(OperatorClient), clientconfig.ControllerClient, directClient},
		"node for a connection between an operator's Kafka or ZooKeeper pods or one that a NetworkPolicy blocks between any, operator for one from the operator or from Strimzi's Entity Operator, roles-controller for one from the Roles controller, external for one from outside the cluster that uses no Istio gateway, and client for all others",
		(*Connection).clientKind, (*Connection).place),
	facts.Text("depends_on", dependencies,
		"for one of an operator's or the Roles controller's connections that a visible policy may block, what else decides: policies that are not visible, whether the nodes have sidecars, the sidecar and identity of an operator that is not visible, or the config and labels of a controller that is not visible; empty if the result is certain",
		func(c *Connection) any { return string(c.DependsOn) }, (*Connection).place),
	facts.Boolean("lacks_rule",
		"whether DestinationRules from sluice companions would fix it, because the servers have no sidecar and a wildcard rule makes clients use mTLS",
		func(c *Connection) any { return c.Missing != nil }, (*Connection).lacksRulePlace),
	facts.Boolean("told_inside",
		"whether an external client connects through a gateway and is then given an advertised address that only resolves inside the cluster",
		func(c *Connection) any { return !c.isDirect() && c.failsWith(verdict.LinkAdvertised) }, (*Connection).place),
	facts.Boolean("one_route",
		"whether a gateway routes an external client's hostname to the wrong Service, because it terminates TLS or accepts plaintext and has one route for all hostnames",
		func(c *Connection) any { return c.failsWith(verdict.LinkOneRoute) }, (*Connection).place),
	facts.Text("obstacle", []string{"", string(links.ClosedHBONEPort), string(links.HeadlessAddress), string(links.LiteralDomain), string(links.DeniedWaypoint)},
		"what blocks a whole class of clients in a mesh with ambient mode, none of which need be visible; the other facts then describe the server. Empty for the connection of one client",
		func(c *Connection) any { return string(c.Obstacle) }, (*Connection).place),
	facts.Boolean("clients_seen",
		"for an obstacle, whether it blocks all clients in the mesh, or a visible workload may be among those that it blocks",
		func(c *Connection) any { return c.ClientsSeen }, (*Connection).place),
	facts.Text("because", nil,
		"why the connection fails, as a sentence fragment",
		(*Connection).because, (*Connection).place),
	facts.Text("mend", nil,
		"the fix that sluice can-connect suggests; empty if there is no clear fix",
		func(c *Connection) any { return c.Fix }, (*Connection).place),
	facts.Number("port",
		"the Service port that the client connects to",
		(*Connection).port, (*Connection).protocolPlace),
	facts.Text("protocol_kind", []string{"", mesh.Sniffed},
		"sniffed if the servers have no sidecar and the client's sidecar has to auto-detect the port's protocol; empty otherwise",
		(*Connection).protocolKind, (*Connection).protocolPlace),
	facts.Text("protocol", []string{"", mesh.Sniffed},
		"the same as protocol_kind, but located at the port's name",
		(*Connection).protocolKind, (*Connection).protocolPlace),
	facts.Text("app_protocol", nil,
		"the port's appProtocol; empty if unset",
		(*Connection).appProtocol, (*Connection).appProtocolPlace),
	facts.Text("serves", []string{"kafka", "zookeeper"},
		"the protocol that the destination serves",
		(*Connection).serves, (*Connection).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the client has a sidecar",
		func(c *Connection) any { return string(c.From.Sidecar()) }, (*Connection).place),
	facts.Boolean("istio_seen",
		"whether the client has a sidecar or is in ambient mode",
		func(c *Connection) any { return c.From.Proxy.Meshed() == mesh.Yes }, (*Connection).place),
	facts.MeshMode("the client", func(c *Connection) mesh.Mode { return c.From.Proxy.Mode() }, (*Connection).place),
}

// Connection is an outbound connection from a pod that rules should report, usually because it is
// blocked.
type Connection struct {
	facts.Home
	*links.Connection
	// Others is the number of other clients that are blocked in the same way.
	Others int
	// Merged is the next of the connections that are blocked in the same way, also of the same client.
	// They form a chain, so that a Connection stays comparable.
	Merged *Connection
	// Missing holds the DestinationRules that would fix the connection, or nil.
	Missing *facts.Companion
	Kind    ClientKind
	// DependsOn is empty if the connection certainly fails. Doubt is then nil, too; otherwise it is the
	// undecided step of a connection that has no failed one.
	DependsOn Dependency
	Doubt     *links.Hop
	// Obstacle is set if the connection stands for a class of clients. For ClientsSeen, see its fact.
	Obstacle    links.Obstacle
	ClientsSeen bool
}

// ClientKind is the client's role in the server's own cluster.
type ClientKind string

// The kinds of client.
const (
	OtherClient    ClientKind = ""
	NodeClient     ClientKind = "node"
	OperatorClient ClientKind = "operator"
)

// Rule returns the ID of the rule that reports a failed connection from this kind of client.
func (k ClientKind) Rule() string {
	return map[ClientKind]string{
		OtherClient: "mesh/client-cut-off", NodeClient: "mesh/nodes-cut-off", OperatorClient: "mesh/operator-cut-off", clientconfig.ControllerClient: "acl/controller-cut-off",
	}[k]
}

// Dependency is unknown state that determines whether a connection fails.
type Dependency string

// The dependencies.
const (
	OnPolicies Dependency = "policies"
	OnOperator Dependency = "operator"
	OnSidecars Dependency = "sidecars"
)

// dependencies are the values of the fact depends_on.
var dependencies = []string{"", string(OnPolicies), string(OnOperator), string(OnSidecars), clientconfig.OnController}

// Hop returns the step that a finding refers to.
func (c *Connection) Hop() *links.Hop { return cmp.Or(Ending(c.Connection), c.Doubt, c.Guessed()) }

// Ending returns the step at which a connection fails, or nil.
func Ending(c *links.Connection) *links.Hop {
	for i := range c.Hops {
		if c.Hops[i].Answer == mesh.No {
			return &c.Hops[i]
		}
	}
	return nil
}

// Named implements facts.Instance.
func (c *Connection) Named() facts.Subject { return facts.Connection }

// Called implements facts.Instance.
func (c *Connection) Called() string { return "the connection from " + c.Name.String() + " to " + c.To }

// Within returns the client workload.
func (c *Connection) Within() facts.Home { return c.Home }

// Occurrences implements about.Lister. The fact "because" stands for each blocked connection.
func (c *Connection) Occurrences(fact string) (all []about.Item) {
	if fact != "because" {
		return nil
	}
	for one := c; one != nil; one = one.Merged {
		from, hop := one.From.Object, one.Hop()
		item := about.Item{
			about.Client: from.Name, about.ClientKind: from.Kind, about.ClientNamespace: from.Namespace,
			"target": one.To, about.Cause: cmp.Or(string(hop.Code), hop.Name),
		}
		// If no policy allows a connection, the finding is on whichever comes first.
		if hop.In.Root != nil && hop.Code != verdict.LinkNotAllowed && hop.Code != verdict.LinkNetworkPolicy {
			item["blocked_by"] = workload.Identify(hop.In.Root).String()
		}
		all = append(all, item)
	}
	return all
}

func (c *Connection) target() any { return c.To }
func (c *Connection) cutOff() any {
	return c.DependsOn == "" && c.Obstacle == "" && Ending(c.Connection) != nil && !c.failsWith(verdict.LinkAdvertised) && !c.failsWith(verdict.LinkOneRoute)
}

// directClient is the client_kind of an external client that uses no Istio gateway.
const directClient = "external"

func (c *Connection) isDirect() bool { return c.From.Object == links.Outside && c.Routes() == nil }

func (c *Connection) clientKind() any {
	if c.isDirect() {
		return directClient
	}
	return cmp.Or(string(c.Kind), "client")
}

func (c *Connection) failsWith(code verdict.Code) bool {
	ending := Ending(c.Connection)
	return ending != nil && ending.Code == code
}

func (c *Connection) because() any {
	because := c.Because
	if ending := Ending(c.Connection); ending != nil && (ending.Code == verdict.LinkNoPort || ending.Code == verdict.LinkNotListening) {
		because += ", which " + c.From.Object.Name + " connects to"
	}
	if c.Kind != OtherClient {
		verb := "cannot"
		if c.DependsOn != "" {
			verb = "may be unable to"
		}
		because = fmt.Sprintf("%s %s connect to %s: %s", c.From.Object.Name, verb, c.To, because)
	}
	switch c.Others {
	case 0:
		return because
	case 1:
		return because + "; 1 other client is also affected"
	default:
		return fmt.Sprintf("%s; %d other clients are also affected", because, c.Others)
	}
}

func (c *Connection) lacksRulePlace() facts.Place {
	at := c.place()
	at.Companion = c.Missing
	return at
}

// place returns the setting that blocks the connection, or the client's root if there is none.
func (c *Connection) place() facts.Place {
	ending := cmp.Or(Ending(c.Connection), c.Doubt)
	if ending == nil || ending.In.Root == nil {
		return facts.At(c.Root)
	}
	at := facts.PlaceOf(ending.Place())
	if workload.Identify(ending.In.Root) != workload.Identify(c.Root) {
		home := facts.HomeOf(ending.In, c.Name.Namespace)
		at.In = &home
	}
	return at
}
