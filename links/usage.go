package links

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// Protocol is the application protocol of a connection.
type Protocol string

// The values of Protocol. OtherProtocol covers everything that is not known to be one of the others.
const (
	Kafka         Protocol = "kafka"
	ZooKeeper     Protocol = "zookeeper"
	OtherProtocol Protocol = ""
)

// Usage is what a client's config says about one of its addresses.
type Usage struct {
	// Protocol is Kafka for a bootstrap address, and ZooKeeper for a connect string.
	Protocol Protocol
	// Container is the container that has the address in its config, or nil if that is unknown.
	Container *document.Node
	Security  Security
}

// Security is a Kafka client's security config. Each answer is empty if the config does not state
// it, and unknown if it does so in a way that cannot be read.
type Security struct {
	// TLS and SASL are the two parts of security.protocol. Certificate is whether the client has a
	// keystore.
	TLS, SASL, Certificate mesh.Answer
	// Mechanism is sasl.mechanism in uppercase, or empty.
	Mechanism string
	// Unread explains an unknown answer, as in "KAFKA_SECURITY_PROTOCOL comes from Secret kafka".
	Unread string
	// At is the position of the deciding setting in the object In.
	In surroundings.Object
	At script.Place
}

// Unresolved is a bootstrap setting whose address cannot be read.
type Unresolved struct {
	// Setting is its name, such as KAFKA_BOOTSTRAP_SERVERS.
	Setting string
	// Because is a clause that says where the value is, followed after a semicolon by what would settle it.
	Because string
	// Node is the setting in the object In.
	In   surroundings.Object
	Node *document.Node
}

// UsageOf returns what the client's config says about an address. For one that is not among Dials,
// Security and Container are set if they are the same for all of the client's bootstrap addresses.
func (c *Client) UsageOf(to Address) Usage { _ = to; return Usage{} }

// UnresolvedBootstraps returns the client's bootstrap settings whose addresses cannot be read.
func (c *Client) UnresolvedBootstraps() []Unresolved { return nil }
