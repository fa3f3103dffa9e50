package objects

import (
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

// protocolKind reports protocol detection for a mesh client of servers outside the mesh, where only
// the client's sidecar needs the port's protocol.

func (c *Connection) protocolKind() any {
	if c.Guessed() != nil && Ending(c.Connection) == nil {
		return mesh.Sniffed
	}
	return ""
}

func (c *Connection) port() any {
	if guessed := c.Guessed(); guessed != nil {
		number, _ := guessed.Node.Get("port").Int()
		return int(number)
	}
	return 0
}

func (c *Connection) appProtocol() any {
	if guessed := c.Guessed(); guessed != nil {
		return guessed.Node.Get("appProtocol").Text()
	}
	return ""
}

func (c *Connection) protocolPlace() facts.Place { return c.portPlace("name") }

func (c *Connection) appProtocolPlace() facts.Place { return c.portPlace("appProtocol") }

// portPlace returns the place of a field in the Service port.
func (c *Connection) portPlace(field string) facts.Place {
	guessed := c.Guessed()
	if guessed == nil {
		return c.place()
	}
	at, home := facts.Nearest(guessed.Node, field), facts.HomeOf(guessed.In, c.Server.Object.Namespace)
	at.In = &home
	return at
}

func (c *Connection) serves() any {
	if c.Protocol == links.Kafka {
		return "kafka"
	}
	return "zookeeper"
}
