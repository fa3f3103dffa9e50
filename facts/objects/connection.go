package objects

import (
	"cmp"
	"fmt"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// connectionTable is the fact table of a connection.
var connectionTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Connection)},
		"always the same",
		(*Connection).subject, (*Connection).place),
	facts.Text("target", nil,
		"whom the client dials, as host:port",
		(*Connection).target, (*Connection).place),
	facts.Boolean("cut_off",
		"whether it ends at what a DestinationRule, a PeerAuthentication or an AuthorizationPolicy says, or for want of a sidecar",
		(*Connection).cutOff, (*Connection).place),
	facts.Text("client_kind", []string{"client", string(NodeClient), string(OperatorClient)},
		"node for a connection between Strimzi's Kafka or ZooKeeper pods, operator for one from its Cluster Operator or Entity Operator, and client for all others",
		(*Connection).clientKind, (*Connection).place),
	facts.Text("depends_on", dependencies,
		"for one of Strimzi's own connections that a visible policy may block, what else decides: policies that are not visible, whether the nodes have sidecars, or the sidecar and identity of an operator that is not visible; empty if the result is certain",
		(*Connection).dependsOn, (*Connection).place),
	facts.Boolean("lacks_rule",
		"whether DestinationRules that sluice companions writes let it through: its servers have no sidecar, and a rule for all hosts makes clients send mTLS",
		(*Connection).lacksRule, (*Connection).lacksRulePlace),
	facts.Boolean("told_inside",
		"whether a client outside of the cluster comes through a gateway, and is then told an address that only the cluster knows",
		(*Connection).toldInside, (*Connection).place),
	facts.Boolean("one_route",
		"whether a client outside of the cluster dials a name that a gateway leads to the Service of another one: it has one route for all names where it takes off TLS, or gets none",
		(*Connection).oneRoute, (*Connection).place),
	facts.Text("because", nil,
		"why it ends there, in half a sentence",
		(*Connection).because, (*Connection).place),
	facts.Text("mend", nil,
		"what lets it through, as sluice can-connect says it; empty where that takes a decision",
		(*Connection).mend, (*Connection).place),
	facts.Number("port",
		"the port of the Service that is dialled",
		(*Connection).port, (*Connection).protocolPlace),
	facts.Text("protocol_kind", []string{"", mesh.Sniffed},
		"sniffed where nobody but the client's proxy has to guess the protocol of that port, since the servers have none; empty otherwise",
		(*Connection).protocolKind, (*Connection).protocolPlace),
	facts.Text("protocol", []string{"", mesh.Sniffed},
		"as protocol_kind, and where the name of the port is written",
		(*Connection).protocolKind, (*Connection).protocolPlace),
	facts.Text("app_protocol", nil,
		"the value of that port's appProtocol; empty for a port without it",
		(*Connection).appProtocol, (*Connection).appProtocolPlace),
	facts.Text("serves", []string{"kafka", "zookeeper"},
		"what is spoken there",
		(*Connection).serves, (*Connection).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the client has a sidecar",
		(*Connection).inMesh, (*Connection).place),
}

// Connection is one that a pod makes, and that certainly ends before it is answered.
type Connection struct {
	facts.Home
	*links.Connection
	// Others are how many other clients end at the same place.
	Others int
	// Missing are the DestinationRules that let it through; nil where none do.
	Missing *facts.Companion
	Kind    ClientKind
	// DependsOn is empty if the connection certainly fails. Doubt is then nil, too; otherwise it is the
	// undecided step of a connection that has no failed one.
	DependsOn Dependency
	Doubt     *links.Hop
}

// ClientKind is the part that the client of a connection has in the server's own cluster.
type ClientKind string

// The kinds of client.
const (
	OtherClient    ClientKind = ""
	NodeClient     ClientKind = "node"
	OperatorClient ClientKind = "operator"
)

// Rule is the rule that reports a failed connection of such a client.
func (k ClientKind) Rule() string {
	return map[ClientKind]string{OtherClient: "mesh/client-cut-off", NodeClient: "mesh/nodes-cut-off", OperatorClient: "mesh/operator-cut-off"}[k]
}

// Dependency is something that is not visible, and decides whether a connection fails.
type Dependency string

// The dependencies.
const (
	OnPolicies Dependency = "policies"
	OnOperator Dependency = "operator"
	OnSidecars Dependency = "sidecars"
)

// dependencies are the values of the fact depends_on.
var dependencies = []string{"", string(OnPolicies), string(OnOperator), string(OnSidecars)}

// Hop is the step that a finding is about.
func (c *Connection) Hop() *links.Hop { return cmp.Or(Ending(c.Connection), c.Doubt, c.Guessed()) }

// Ending is the step at which a connection ends; nil where none does.
func Ending(c *links.Connection) *links.Hop {
	for i := range c.Hops {
		if c.Hops[i].Answer == mesh.No {
			return &c.Hops[i]
		}
	}
	return nil
}

// Named is the name by which rules choose it.
func (c *Connection) Named() facts.Subject { return facts.Connection }

// Called is what a person calls it.
func (c *Connection) Called() string { return "the connection of " + c.Name.String() + " to " + c.To }

// Within is the client.
func (c *Connection) Within() facts.Home { return c.Home }

func (c *Connection) subject() any { return string(facts.Connection) }
func (c *Connection) target() any  { return c.To }
func (c *Connection) cutOff() any {
	return c.DependsOn == "" && Ending(c.Connection) != nil && !c.endsBy(verdict.LinkAdvertised) && !c.endsBy(verdict.LinkOneRoute)
}

func (c *Connection) clientKind() any { return cmp.Or(string(c.Kind), "client") }
func (c *Connection) dependsOn() any  { return string(c.DependsOn) }

func (c *Connection) endsBy(code verdict.Code) bool {
	ending := Ending(c.Connection)
	return ending != nil && ending.Code == code
}

func (c *Connection) toldInside() any { return c.endsBy(verdict.LinkAdvertised) }
func (c *Connection) oneRoute() any   { return c.endsBy(verdict.LinkOneRoute) }

func (c *Connection) because() any {
	because := c.Because
	if ending := Ending(c.Connection); ending != nil && (ending.Code == verdict.LinkNoPort || ending.Code == verdict.LinkNotListening) {
		because += ", which " + c.From.Object.Name + " dials"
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
		return because + "; so it is for 1 other client"
	default:
		return fmt.Sprintf("%s; so it is for %d other clients", because, c.Others)
	}
}

func (c *Connection) mend() any { return c.Fix }

func (c *Connection) lacksRule() any { return c.Missing != nil }

func (c *Connection) lacksRulePlace() facts.Place {
	at := c.place()
	at.Companion = c.Missing
	return at
}

// place is where somebody can change it.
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
