package broker

import (
	"strconv"

	"github.com/sluice-dev/sluice/workload"
)

// RESTListeners returns the HTTP listeners of Connect, a registry or a bridge, which have the syntax of
// Kafka's. Without any, the process listens on rest.port, as Connect did before Kafka 3, or on defaultPort.
func (c *Config) RESTListeners(defaultPort int) (all []workload.Listener) {
	for _, listener := range c.Listeners() {
		all = append(all, listener.Listener)
	}
	if port, err := strconv.ParseUint(c.Value("rest.port").Text, 10, 16); err == nil && all == nil && int(port) != defaultPort {
		return []workload.Listener{{Port: int(port)}, {Port: defaultPort}}
	}
	if all == nil && defaultPort != 0 {
		return []workload.Listener{{Port: defaultPort}}
	}
	return all
}
