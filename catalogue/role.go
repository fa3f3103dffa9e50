package catalogue

import "slices"

// Role is the function of a process in or around a Kafka or ZooKeeper cluster.
type Role string

// The roles. A combined KRaft node is a Broker with Process.Controller set.
const (
	Broker         Role = "broker"
	Controller     Role = "controller"
	ZooKeeper      Role = "zookeeper"
	Connect        Role = "connect"
	MirrorMaker    Role = "mirrormaker"
	SchemaRegistry Role = "schema-registry"
	CruiseControl  Role = "cruise-control"
	// Bridge forwards requests to brokers. Strimzi's bridge and Confluent's REST Proxy accept HTTP,
	// and Kroxylicious accepts the Kafka protocol.
	Bridge Role = "bridge"
	// Client is any other workload that is declared to depend on Kafka.
	Client Role = "client"
)

// Combined is the process.roles value of a node that is both broker and controller.
const Combined = string(Broker + "," + Controller)

// roles is in startup order.
var roles = []Role{ZooKeeper, Controller, Broker, SchemaRegistry, Connect, MirrorMaker, CruiseControl, Bridge, Client}

// Roles returns all roles, with the cluster's own servers first.
func Roles() []Role { return slices.Clone(roles) }

// Serves reports whether the role is a server of the cluster itself, rather than a client of its
// brokers.
func (r Role) Serves() bool { return r == Broker || r == Controller || r == ZooKeeper }

// ServesKafka reports whether the role is Broker or Controller.
func (r Role) ServesKafka() bool { return r == Broker || r == Controller }
