package pods

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// startFacts describe how quorum members start.
var startFacts = []facts.Row{
	facts.Boolean("ordered_start",
		"whether a StatefulSet starts the quorum members one at a time, each after the previous one is ready",
		(*process).orderedStart, (*process).orderedStartPlace),
	facts.Boolean("recreates_all",
		"whether a StatefulSet with several replicas has the update strategy Recreate",
		(*process).recreatesAll, (*process).updateStrategyPlace),
	facts.Boolean("ready_needs_quorum",
		"whether the readiness probe cannot succeed without a quorum",
		(*process).readyNeedsQuorum, (*process).readinessPlace),
}

func (p *process) orderedStart() any {
	return p.Root.Get("kind").Text() == "StatefulSet" && p.inQuorum() && p.replicas() > 1 &&
		p.Root.At("spec", "podManagementPolicy").Text() != "Parallel"
}

func (p *process) orderedStartPlace() facts.Place {
	return facts.Nearest(p.Root, "spec", "podManagementPolicy")
}

func (p *process) recreatesAll() any {
	return p.Root.Get("kind").Text() == "StatefulSet" && p.replicas() > 1 && p.Root.At("spec", "updateStrategy", "type").Text() == "Recreate"
}

func (p *process) updateStrategyPlace() facts.Place {
	return facts.Nearest(p.Root, "spec", "updateStrategy", "type")
}

func (p *process) readyNeedsQuorum() any { return p.waitingProbe() != nil }

func (p *process) readinessPlace() facts.Place {
	if probe := p.waitingProbe(); probe != nil {
		return facts.At(probe)
	}
	return facts.Nearest(p.Container, "readinessProbe")
}

// waitingProbe returns the readiness or startup probe that cannot succeed without a quorum, or nil.
// A server without peers is its own quorum.
func (p *process) waitingProbe() *document.Node {
	if !p.inQuorum() || p.Role == catalogue.ZooKeeper && p.Complete() && p.voters() < 2 {
		return nil
	}
	for _, name := range []string{"readinessProbe", "startupProbe"} {
		probe := p.Container.Get(name)
		if p.waitsForPort(probe.At("tcpSocket", "port")) || slices.ContainsFunc(script.Needed(probe.Get("exec")), p.waitsFor) {
			return probe
		}
	}
	return nil
}

// waitsForPort reports whether a port only opens once there is a quorum. A combined node opens its
// broker ports after registering with the quorum, while ZooKeeper opens its port immediately.
func (p *process) waitsForPort(port *document.Node) bool {
	if port == nil || !p.Controller || p.Role != catalogue.Broker {
		return false
	}
	at := p.endpointAt(workload.ContainerPort(p.Container, port))
	return at != nil && !at.quorum
}

// waitsFor reports whether a pipeline fails until there is a quorum.
func (p *process) waitsFor(pipeline script.Pipeline) bool {
	if p.Role == catalogue.ZooKeeper {
		return checksMode(pipeline)
	}
	return queriesBroker(pipeline, p.Role == catalogue.Broker)
}

// checksMode reports whether a pipeline checks that ZooKeeper is a leader or follower. Without a
// quorum, ZooKeeper answers srvr, stat and mntr with "This ZooKeeper instance is not currently
// serving requests", which makes zkServer.sh status fail. It always answers ruok.
func checksMode(pipeline script.Pipeline) bool {
	last := pipeline[len(pipeline)-1]
	if isProgram(last, "zkServer.sh") && slices.Contains(last, "status") {
		return true
	}
	if !isProgram(last, "grep") || !slices.ContainsFunc(last[1:], matchesMode) || slices.ContainsFunc(last[1:], inverts) {
		return false
	}
	return slices.ContainsFunc(pipeline[:len(pipeline)-1], func(program []string) bool {
		return isProgram(program, "zkServer.sh") && slices.Contains(program, "status") ||
			slices.ContainsFunc(program[1:], func(word string) bool { return facts.IsOneOf(strings.TrimSpace(word), "srvr", "stat", "mntr") })
	})
}

// matchesMode reports whether a grep pattern looks for output that only a server with a quorum
// produces.
func matchesMode(pattern string) bool {
	return slices.ContainsFunc([]string{"Mode", "leader", "follower", "zk_server_state"}, func(word string) bool { return strings.Contains(pattern, word) })
}

// inverts reports whether an option inverts grep's match.
func inverts(option string) bool {
	return option == "--invert-match" || len(option) > 1 && option[0] == '-' && option[1] != '-' && strings.ContainsAny(option, "vL")
}

// queriesBroker reports whether a pipeline queries the quorum's leader, or the broker of a combined
// node, which only responds after registering with the quorum.
func queriesBroker(pipeline script.Pipeline, combined bool) bool {
	last := pipeline[len(pipeline)-1]
	if isProgram(last, "grep") && !slices.ContainsFunc(last[1:], inverts) && len(pipeline) > 1 {
		last = pipeline[len(pipeline)-2] // grep fails if the previous command does
	}
	name := strings.TrimSuffix(path.Base(last[0]), ".sh")
	asks := func(option string) bool {
		return slices.ContainsFunc(last, func(word string) bool { return word == option || strings.HasPrefix(word, option+"=") })
	}
	return combined && slices.Contains(catalogue.BrokerTools, name) && asks("--bootstrap-server") ||
		name == catalogue.QuorumTool && (asks("--bootstrap-controller") || combined && asks("--bootstrap-server"))
}

func isProgram(words []string, name string) bool { return path.Base(words[0]) == name }

// timeoutFacts describe how long a server waits for its quorum.
var timeoutFacts = []facts.Row{
	facts.Boolean("gives_up_early",
		"whether the quorum timeout is set below ten seconds, which sidecars may need to start",
		(*process).givesUpEarly, (*process).timeoutPlace),
	facts.Text("patience_property", nil,
		"the property that sets the quorum timeout; empty if it is not set explicitly",
		(*process).timeoutProperty, (*process).timeoutPlace),
	facts.Number("patience_ms",
		"that timeout in milliseconds; 0 if it is not set explicitly",
		(*process).timeoutMS, (*process).timeoutPlace),
}

// proxyStartMS is how long the sidecars of a quorum may take to start.
const proxyStartMS = 10_000

func (p *process) givesUpEarly() any {
	_, ms := p.quorumTimeout()
	return 0 < ms && ms < proxyStartMS
}

func (p *process) timeoutProperty() any {
	property, _ := p.quorumTimeout()
	return property
}

func (p *process) timeoutMS() any {
	_, ms := p.quorumTimeout()
	return ms
}

func (p *process) timeoutPlace() facts.Place { return p.settingPlace(p.timeoutProperty().(string)) }

// quorumTimeout returns the explicitly configured quorum timeout, if any. The defaults are long
// enough.
func (p *process) quorumTimeout() (property string, ms int) {
	switch {
	case p.Role == catalogue.ZooKeeper:
		ticks, set := p.milliseconds("initLimit")
		tick, known := p.milliseconds("tickTime")
		if !known {
			tick = 2000 // the value that all images configure
		}
		if property = "initLimit"; set && p.voters() > 1 {
			return property, ticks * tick
		}
	case p.Role != catalogue.Broker:
	default:
		properties := []string{"zookeeper.connection.timeout.ms", "zookeeper.session.timeout.ms"} // the first defaults to the second
		if p.KRaft {
			properties = []string{"initial.broker.registration.timeout.ms"}
		}
		for _, property := range properties {
			if ms, set := p.milliseconds(property); set {
				return property, ms
			}
		}
	}
	return "", 0
}

// milliseconds returns the value of a property that is explicitly set to a positive 32-bit integer.
func (p *process) milliseconds(property string) (ms int, set bool) {
	setting, _ := p.Property(property)
	ms, err := strconv.Atoi(strings.TrimSpace(setting.Value))
	return ms, err == nil && setting.Node != nil && 0 < ms && ms < 1<<31
}
