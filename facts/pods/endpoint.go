package pods

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// endpoint is a port on which a process listens.
type endpoint struct {
	process *process
	port    int
	// serves is the protocol on the port, one of the constants below.
	serves string
	// listener is the listener name, if the port has one.
	listener string
	// quorum is true for ports that quorum members use to connect to each other.
	quorum bool
	// followers is true for the port on which a ZooKeeper leader accepts followers.
	followers bool
	// tls is true if the process terminates TLS on the port, and mutual if it may also authenticate
	// clients by certificate or SASL. certain is true if the config that determines both is known.
	tls, mutual, certain bool
}

// The protocols that an endpoint can serve.
const (
	servesKafka     = "kafka"
	servesZooKeeper = "zookeeper"
	servesHTTP      = "http"
)

// endpoints returns the known ports on which the pod's processes listen.
func (p *pod) endpoints() []endpoint {
	var all []endpoint
	for _, one := range p.processes {
		switch {
		case one.Role.ServesKafka():
			all = append(all, one.kafkaEndpoints()...)
		case one.Role == catalogue.ZooKeeper:
			all = append(all, one.zooKeeperEndpoints()...)
		default:
			all = append(all, one.restEndpoints()...)
		}
	}
	return all
}

// kafkaEndpoints returns the configured listeners or, if there are none, the distribution's default
// ports.
func (p *process) kafkaEndpoints() []endpoint {
	var all []endpoint
	for _, listener := range p.listeners() {
		secured := listener.Certain && listener.TerminatesTLS()
		all = append(all, endpoint{
			process: p, port: listener.Port, serves: servesKafka, listener: listener.Name, quorum: listener.Controller, certain: listener.Certain,
			tls: secured, mutual: secured && (listener.UsesSASL() || listener.Certificate != mesh.No),
		})
	}
	if all != nil {
		return all
	}
	if port := p.brokerConfig().LegacyPort(); port != 0 {
		return []endpoint{{process: p, port: port, serves: servesKafka, listener: "PLAINTEXT", certain: true}}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Distribution.Ports)) {
		all = append(all, endpoint{process: p, port: p.Distribution.Ports[name], serves: servesKafka, quorum: name == "controller" && p.Controller})
	}
	return all
}

// listeners returns the entries of the property listeners, which Connect and Schema Registry have too.
func (p *process) listeners() []broker.Listener { return p.brokerConfig().Listeners() }

func (p *process) zooKeeperEndpoints() []endpoint {
	port := func(property, name string) int {
		if setting, ok := p.Property(property); ok && setting.Known {
			if number, err := strconv.Atoi(strings.TrimSpace(setting.Value)); err == nil {
				return number
			}
		}
		return p.Distribution.Ports[name]
	}
	secured, seen := p.isOn("sslQuorum"), p.Complete()
	plainPort, securePort := port("clientPort", "client"), port("secureClientPort", "")
	if _, set := p.Property("clientPort"); !set && plainPort == securePort {
		plainPort = 0 // the default client port uses TLS
	}
	all := []endpoint{
		{process: p, port: plainPort, serves: servesZooKeeper, certain: seen},
		{process: p, port: securePort, serves: servesZooKeeper, certain: seen, tls: true, mutual: true},
		{process: p, port: port("admin.serverPort", "admin"), serves: servesHTTP, certain: seen},
	}
	// quorum maps each quorum port to whether it is the follower port.
	quorum := map[int]bool{}
	for _, server := range p.servers() {
		for i, number := range server.ports {
			quorum[number] = quorum[number] || i == 0
		}
	}
	if p.isStandalone() {
		clear(quorum)
	} else if len(quorum) == 0 {
		quorum[p.Distribution.Ports["election"]], quorum[p.Distribution.Ports["follower"]] = false, true
	}
	for _, number := range slices.Sorted(maps.Keys(quorum)) {
		all = append(all, endpoint{
			process: p, port: number, serves: servesZooKeeper, quorum: true, followers: quorum[number], certain: seen, tls: secured, mutual: secured,
		})
	}
	return slices.DeleteFunc(all, func(e endpoint) bool { return e.port == 0 })
}

// isOn reports whether a property is known to be true.
func (p *process) isOn(property string) bool {
	setting, ok := p.Property(property)
	return ok && setting.Known && isTrue(setting)
}

// restEndpoints returns the ports of a process that serves HTTP.
func (p *process) restEndpoints() []endpoint {
	var all []endpoint
	for _, listener := range p.listeners() {
		all = append(all, endpoint{process: p, port: listener.Port, serves: servesHTTP, listener: listener.Name, tls: strings.EqualFold(listener.Name, "https")})
	}
	if port := p.Distribution.Ports["rest"]; all == nil && port != 0 {
		all = append(all, endpoint{process: p, port: port, serves: servesHTTP})
	}
	return all
}

// endpointAt returns the endpoint on a port, or nil. The first call fills p.ends.
func (p *pod) endpointAt(port int) *endpoint {
	if p.ends == nil {
		p.ends = p.endpoints()
	}
	i := slices.IndexFunc(p.ends, func(e endpoint) bool { return e.port == port })
	if i < 0 {
		return nil
	}
	return &p.ends[i]
}

// target returns the pod port that a Service port targets, or 0 if it targets a name that no
// container declares.
func (p *pod) target(port *document.Node) int { return workload.TargetPort(p.Pod, port) }
