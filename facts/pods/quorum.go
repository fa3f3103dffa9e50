package pods

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/workload"
)

// quorumFacts describe a ZooKeeper or KRaft quorum.
var quorumFacts = []facts.Row{
	facts.Text("quorum_listens_on_all", []string{"", "yes", "no", "unknown"},
		"whether the ZooKeeper or KRaft quorum ports are bound to all addresses; empty for a process without a quorum",
		(*process).quorumListensOnAll, (*process).quorumListensOnAllPlace),
	facts.Number("quorum_size",
		"the number of servers in ZooKeeper's config; 0 if none is visible or the server is standalone",
		(*process).quorumSize, (*process).serversPlace),
	facts.Boolean("wildcard_server",
		"whether a ZooKeeper server's own entry is a wildcard address such as 0.0.0.0",
		func(p *process) any { return p.hasWildcard() }, (*process).serversPlace),
	facts.Text("zookeeper_version", nil,
		"the ZooKeeper version, such as 3.8.4; empty if the image does not indicate it",
		(*process).zookeeperVersion, (*process).imagePlace),
	facts.Number("zookeeper_version_number",
		"the ZooKeeper version as a comparable number: 30804 for 3.8.4; 0 if unknown",
		func(p *process) any { return p.zookeeperNumber() }, (*process).imagePlace),
	facts.Boolean("dials_sent_address",
		"whether this ZooKeeper version connects back to the address that a peer sent, even a wildcard",
		func(p *process) any { return catalogue.ZooKeeperDialsSentAddress.Of(p.zookeeperNumber()) }, (*process).imagePlace),
	facts.Boolean("quorum_ignores_sasl",
		"whether this ZooKeeper version allows bypassing quorum SASL",
		func(p *process) any { return catalogue.ZooKeeperQuorumIgnoresSASL.Of(p.zookeeperNumber()) }, (*process).imagePlace),
}

// Properties that determine where a quorum listens.
const (
	listenOnAllProperty = "quorumListenOnAllIPs"
	standaloneProperty  = "standaloneEnabled"
	// serversProperty is a catalogue pseudo-property that combines all server.N entries.
	serversProperty = "servers"
)

func (p *process) quorumListensOnAll() any {
	switch {
	case p.Role == catalogue.ZooKeeper:
		return p.zooKeeperListensOnAll()
	case p.Controller:
		return p.controllerListensOnAll()
	default:
		return ""
	}
}

func (p *process) zooKeeperListensOnAll() string {
	setting, set := p.Property(listenOnAllProperty)
	servers, named := p.Property(serversProperty)
	switch {
	case set && !setting.Known, !set && p.Reading != workload.Read && !p.Complete():
		return "unknown"
	case set && isTrue(setting), p.hasWildcard():
		return "yes"
	case !named, servers.Known && p.countServers() < 2:
		// A single server opens no quorum ports, or has no peers that use them.
		return ""
	default:
		return "no"
	}
}

func (p *process) controllerListensOnAll() string {
	setting, set := p.Property(broker.ListenersProperty)
	names := p.ControllerListeners()
	if !set || !setting.Known || !workload.NamesListeners(setting.Value, names) {
		return "unknown"
	}
	if _, bound := workload.RebindListeners(setting.Value, names); bound {
		return "no"
	}
	return "yes"
}

func (p *process) quorumListensOnAllPlace() facts.Place {
	if p.Role == catalogue.ZooKeeper {
		return p.settingPlace(listenOnAllProperty)
	}
	return p.settingPlace(broker.ListenersProperty)
}

func (p *process) quorumSize() any {
	size := p.countServers()
	alone, set := p.Property(standaloneProperty)
	if size == 1 && (!set || isTrue(alone)) {
		// ZooKeeper ignores a single entry unless standaloneEnabled is false.
		return 0
	}
	return size
}

// isStandalone reports whether a ZooKeeper server is known to have no peers, and therefore no
// quorum ports. It is false under an operator, whose script may add servers that the pod does not
// show.
func (p *process) isStandalone() bool {
	if p.Role != catalogue.ZooKeeper || !p.Complete() || p.replicas() > 1 || p.Distribution.Owner != nil {
		return false
	}
	if alone, set := p.Property(standaloneProperty); set && !isTrue(alone) {
		return false
	}
	for name := range p.Properties() {
		if strings.HasPrefix(name, "server.") || name == "dynamicConfigFile" {
			return false
		}
	}
	servers, named := p.Property(serversProperty)
	return !named || servers.Known && p.countServers() == 1
}

func (p *process) countServers() int {
	count := len(p.servers())
	if setting, _ := p.Property(serversProperty); count == 0 && setting.Known && !strings.Contains(setting.Value, ":") {
		return countNames(setting.Value)
	}
	return count
}

// countNames counts the servers in a value from which a start script builds the server list: either
// a number or a list of names without ports.
func countNames(text string) int {
	if number, err := strconv.Atoi(strings.TrimSpace(text)); err == nil {
		return max(number, 0)
	}
	return len(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,\n\t", r) }))
}

// hasWildcard checks every entry, because a wildcard is only usable as a server's own address.
func (p *process) hasWildcard() bool {
	return slices.ContainsFunc(p.servers(), func(s server) bool { return s.host == "0.0.0.0" || s.host == "[::]" })
}

func (p *process) serversPlace() facts.Place { return p.settingPlace(serversProperty) }

// server is the address of a quorum member.
type server struct {
	host string
	// ports are the quorum ports: two for ZooKeeper, one for KRaft.
	ports []int
	// bootstrap is true for an entry from controller.quorum.bootstrap.servers.
	bootstrap bool
}

// servers returns the voting servers in a ZooKeeper process's config.
func (p *process) servers() []server {
	if !p.cache.hasServers {
		if setting, ok := p.Property(serversProperty); ok && p.Role == catalogue.ZooKeeper {
			p.cache.servers = readServers(setting.Value)
		}
		p.cache.hasServers = true
	}
	return p.cache.servers
}

// readServers parses a server list and omits observers. Formats differ between distributions, but
// each entry contains host:port:port, optionally after "server.N=" or before a client port, ID or
// role.
func readServers(list string) (all []server) {
	for entry := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ' ' || r == ',' || r == ';' || r == '\n' || r == '\t' }) {
		if _, address, found := strings.Cut(entry, "="); found {
			entry = address
		}
		host, ports, ok := cutHost(entry)
		if ok && strings.Contains(ports, ":") && !strings.HasSuffix(ports, ":observer") {
			all = append(all, server{host: host, ports: readPorts(ports)})
		}
	}
	return all
}

// members returns the quorum members in the process's config. known is false if there are none or
// they are unknown.
func (p *process) members() (all []server, known bool) {
	if p.Role == catalogue.ZooKeeper {
		return p.servers(), len(p.servers()) > 0
	}
	for _, member := range p.brokerConfig().Controllers() {
		if member.Port != 0 {
			host, _, _ := cutHost(net.JoinHostPort(member.Host, ""))
			all = append(all, server{host: host, ports: []int{member.Port}, bootstrap: member.Property == broker.BootstrapProperty})
		}
	}
	return all, len(all) > 0
}

// readPorts parses the one or two port numbers at the start of rest.
func readPorts(rest string) (ports []int) {
	parts := strings.SplitN(rest, ":", 3)
	for _, part := range parts[:min(len(parts), 2)] {
		number, err := strconv.Atoi(strings.TrimSpace(part))
		if err == nil {
			ports = append(ports, number)
		}
	}
	return ports
}

// cutHost splits host:rest. An IPv6 address keeps its brackets.
func cutHost(address string) (host, rest string, ok bool) {
	if end := strings.IndexByte(address, ']'); strings.HasPrefix(address, "[") && end > 0 {
		rest, ok = strings.CutPrefix(address[end+1:], ":")
		return address[:end+1], rest, ok
	}
	return strings.Cut(address, ":")
}

func (p *process) zookeeperVersion() any {
	if p.Role != catalogue.ZooKeeper {
		return ""
	}
	return p.Version
}

func (p *process) zookeeperNumber() int {
	if p.Role != catalogue.ZooKeeper {
		return 0
	}
	return catalogue.VersionNumber(p.Version)
}

func (p *process) imagePlace() facts.Place { return facts.Nearest(p.Container, "image") }

func isTrue(setting workload.Setting) bool {
	return strings.EqualFold(strings.TrimSpace(setting.Value), "true")
}
