package broker

import (
	"cmp"
	"strconv"

	"github.com/sluice-dev/sluice/workload"
)

// Kafka 3.0 removed the properties from before named listeners, and ignores them since.
const (
	legacyHostProperty, legacyPortProperty = "advertised.host.name", "advertised.port"
	withoutLegacyListener                  = 30000
)

// LegacyAdvertised returns the address from advertised.host.name, or nil if Kafka does not use that. Its
// port is 0 if it is unknown.
//
// Source: advertisedListeners in KafkaConfig.scala of Kafka 2.8.
func (c *Config) LegacyAdvertised() *workload.Listener {
	host := c.Value(legacyHostProperty)
	if !host.Set || host.IsEmpty() || !c.Value(AdvertisedProperty).IsEmpty() {
		return nil
	}
	// An image of unknown version is only taken to be old if nothing else configures its listeners.
	if version := c.process.VersionNumber(); version >= withoutLegacyListener || version == 0 && !c.Value(ListenersProperty).IsEmpty() {
		return nil
	}
	listener := &workload.Listener{Name: "PLAINTEXT", Host: cmp.Or(host.Written(), workload.HiddenPart), Port: c.legacyPort()}
	if port := c.Value(legacyPortProperty); !port.IsEmpty() {
		listener.Port, _ = strconv.Atoi(port.Text)
	}
	return listener
}

// LegacyPort returns the port of the only listener, PLAINTEXT, of a broker that has advertised.host.name
// and no listeners. It returns 0 for another broker, and if the port is unknown.
func (c *Config) LegacyPort() int {
	if c.LegacyAdvertised() == nil || !c.Value(ListenersProperty).IsEmpty() {
		return 0
	}
	return c.legacyPort()
}

func (c *Config) legacyPort() int {
	port := c.Value("port")
	if port.IsEmpty() {
		return 9092
	}
	number, _ := strconv.Atoi(port.Text)
	return number
}
