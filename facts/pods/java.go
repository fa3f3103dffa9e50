package pods

import (
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// javaFacts describe the JVM of a process.
var javaFacts = []facts.Row{
	facts.Text("jmx", []string{"", "local", "authenticated", "open", "unknown"},
		"access to remote JMX: local if bound to localhost, open if unauthenticated; empty if there is no JMX port",
		(*process).jmx, (*process).jmxPlace),
	facts.Boolean("debugger_open",
		"whether a debug port is open to the network",
		func(p *process) any { return p.debugger() != "" }, (*process).debuggerPlace),
	facts.Text("debugger", nil,
		"the address of that debug port; empty if there is none or it is bound to localhost",
		(*process).debugger, (*process).debuggerPlace),
	facts.Number("heap_mib",
		"the maximum heap in MiB, from the JVM options or the start script; 0 if unset",
		(*process).heapMiB, (*process).heapPlace),
	facts.Boolean("heap_is_share",
		"whether the heap is set as a fraction of available memory",
		(*process).heapIsShare, (*process).heapPlace),
	facts.Number("memory_limit_mib",
		"the container's memory limit in MiB; 0 if there is none",
		(*process).memoryLimitMiB, (*process).memoryLimitPlace),
	facts.Text("memory_limited", facts.Answers,
		"whether the container has a memory limit, directly or from a LimitRange",
		(*process).memoryLimited, (*process).memoryLimitPlace),
	facts.Boolean("memory_unbounded",
		"whether the container sets resource requests or limits but has no memory limit",
		(*process).memoryUnbounded, (*process).resourcesPlace),
	facts.Text("heap_fits", facts.Answers,
		"whether the maximum heap is smaller than the memory limit",
		(*process).heapFits, (*process).heapPlace),
}

func (p *process) javaOptions() []workload.Option {
	if !p.cache.hasOptions {
		p.cache.options, p.cache.hasOptions = p.JavaOptions(), true
	}
	return p.cache.options
}

// option returns the value of the last JVM option with the given prefix, which is the one that
// takes effect.
func (p *process) option(prefix string) (value string, at script.Place, ok bool) {
	for _, o := range p.javaOptions() {
		if rest, found := strings.CutPrefix(o.Text, prefix); found {
			value, at, ok = rest, o.Place, true
		}
	}
	return value, at, ok
}

// jmxOption is the prefix of the JVM's remote JMX options.
const jmxOption = "-Dcom.sun.management.jmxremote."

func (p *process) jmx() any {
	state, _ := p.remoteJMX()
	return state
}

func (p *process) jmxPlace() facts.Place {
	_, at := p.remoteJMX()
	return at
}

// remoteJMX interprets the JMX variables the way kafka-run-class.sh, zkServer.sh and the images do.
func (p *process) remoteJMX() (state string, at facts.Place) {
	port, opened := p.jmxPort()
	if !opened {
		return "", p.container()
	}
	at = facts.PlaceOf(port.Place)
	if host, _, _ := p.option(jmxOption + "host="); facts.IsOneOf(host, "127.0.0.1", "localhost", "::1") {
		return "local", at
	}
	authenticates, _, explicit := p.option(jmxOption + "authenticate=")
	if !explicit {
		authenticates = p.jmxDefault(port)
	}
	switch authenticates {
	case "true":
		return "authenticated", at
	case "false":
		return "open", at
	default:
		return "unknown", at
	}
}

// jmxPort returns the setting that opens the JMX port: a JVM option, or a variable that a start
// script turns into one.
func (p *process) jmxPort() (port workload.Setting, opened bool) {
	if _, at, ok := p.option(jmxOption + "port="); ok {
		return workload.Setting{Place: at, Source: script.FromArgument}, true
	}
	names := []string{"JMX_PORT"}
	switch {
	case p.Role == catalogue.ZooKeeper && !strings.HasPrefix(p.Distribution.Name, "confluent-"):
		names = []string{"JMXPORT"}
	case strings.HasPrefix(p.Distribution.Name, "confluent-"), p.Distribution.Name == "apache-kafka":
		names = append(names, "KAFKA_JMX_PORT")
	case strings.HasPrefix(p.Distribution.Name, "strimzi-"):
		return p.strimziJMX()
	}
	for _, name := range names {
		if set, ok := p.Variable(name); ok && (set.Value != "" || !set.Known) {
			return set, true
		}
	}
	return workload.Setting{}, false
}

// strimziJMX returns the variable that Strimzi sets for jmxOptions.
func (p *process) strimziJMX() (workload.Setting, bool) {
	for _, name := range []string{"KAFKA_JMX_ENABLED", "STRIMZI_JMX_ENABLED"} {
		if set, ok := p.Variable(name); ok && set.Value == "true" {
			return set, true
		}
	}
	return workload.Setting{}, false
}

// jmxDefault returns the value of jmxremote.authenticate if no JVM option sets it, or "" if that is
// unknown.
func (p *process) jmxDefault(port workload.Setting) string {
	switch {
	case port.Source == script.FromArgument:
		return "true" // the JVM's default
	case strings.HasPrefix(p.Distribution.Name, "strimzi-"):
		for _, name := range []string{"KAFKA_JMX_USERNAME", "STRIMZI_JMX_USERNAME"} {
			if _, ok := p.Variable(name); ok {
				return "true"
			}
		}
		return "false"
	case p.Role == catalogue.ZooKeeper:
		if set, ok := p.Variable("JMXAUTH"); ok {
			return set.Value
		}
		return "false"
	}
	options, set := p.Variable("KAFKA_JMX_OPTS")
	switch {
	case !set && p.Bringer("KAFKA_JMX_OPTS"), set && !options.Known:
		return ""
	case set && options.Value != "":
		return "true" // the JVM's default, because the script no longer sets its own
	default:
		return "false"
	}
}

func (p *process) debugger() any {
	address, _ := p.debugAddress()
	return address
}

func (p *process) debuggerPlace() facts.Place {
	_, at := p.debugAddress()
	return at
}

// debugAddress returns the address of a JDWP agent that is not limited to localhost, or "". A bare
// port means localhost since Java 9.
func (p *process) debugAddress() (address string, at facts.Place) {
	for _, o := range p.javaOptions() {
		if strings.HasPrefix(o.Text, "-agentlib:jdwp") || strings.HasPrefix(o.Text, "-Xrunjdwp") {
			if address, ok := attachable(o.Text); ok {
				return address, facts.PlaceOf(o.Place)
			}
		}
	}
	if debug, ok := p.Variable("KAFKA_DEBUG"); !ok || debug.Known && debug.Value == "" {
		return "", p.container()
	}
	if options, ok := p.Variable("JAVA_DEBUG_OPTS"); ok {
		if address, ok := attachable(options.Value); ok {
			return address, facts.PlaceOf(options.Place)
		}
		return "", p.container()
	}
	if port, ok := p.Variable("JAVA_DEBUG_PORT"); ok && isOpen(port.Value) {
		return port.Value, facts.PlaceOf(port.Place)
	}
	return "", p.container()
}

// attachable returns the address in a JDWP agent's options and whether it is open to the network.
func attachable(options string) (address string, open bool) {
	_, address, _ = strings.Cut(options, "address=")
	address, _, _ = strings.Cut(address, ",")
	return address, isOpen(address)
}

func isOpen(address string) bool {
	colon := strings.LastIndexByte(address, ':')
	return colon > 0 && !facts.IsOneOf(address[:colon], "127.0.0.1", "localhost", "[::1]")
}

// maxHeap returns the maximum heap size in MiB and the option that sets it. The size is 0 if it is
// unset or given as a fraction of memory.
func (p *process) maxHeap() (mebibytes int, at script.Place, share bool) {
	for _, o := range p.javaOptions() {
		switch {
		case strings.HasPrefix(o.Text, "-Xmx"):
			mebibytes, at, share = mebibytesOf(o.Text[len("-Xmx"):]), o.Place, false
		case strings.HasPrefix(o.Text, "-XX:MaxHeapSize="):
			mebibytes, at, share = mebibytesOf(o.Text[len("-XX:MaxHeapSize="):]), o.Place, false
		case strings.HasPrefix(o.Text, "-XX:MaxRAMPercentage="), strings.HasPrefix(o.Text, "-XX:MaxRAMFraction="):
			if mebibytes == 0 { // an absolute size takes precedence
				at, share = o.Place, true
			}
		}
	}
	return mebibytes, at, share
}

// mebibytesOf parses a JVM size, in bytes or with the suffix k, m, g or t. It returns 0 for invalid
// input.
func mebibytesOf(size string) int {
	if size == "" {
		return 0
	}
	shift, digits := -20, size
	switch size[len(size)-1] {
	case 'k', 'K':
		shift = -10
	case 'm', 'M':
		shift = 0
	case 'g', 'G':
		shift = 10
	case 't', 'T':
		shift = 20
	}
	if shift != -20 {
		digits = size[:len(size)-1]
	}
	number, err := strconv.ParseInt(digits, 10, 40)
	if err != nil || number < 0 {
		return 0
	}
	if shift < 0 {
		return int(number >> -shift)
	}
	return int(number << shift)
}

func (p *process) heapMiB() any {
	heap, _, _ := p.maxHeap()
	return heap
}

func (p *process) heapIsShare() any {
	_, _, share := p.maxHeap()
	return share
}

func (p *process) heapPlace() facts.Place {
	if _, at, _ := p.maxHeap(); at.Node != nil {
		return facts.PlaceOf(at)
	}
	return p.container()
}

func (p *process) memoryLimitMiB() any {
	limit := p.Container.At("resources", "limits", "memory")
	if limit == nil {
		return 0
	}
	quantity, err := resource.ParseQuantity(limit.Value)
	if err != nil {
		return 0
	}
	return int(quantity.Value() >> 20)
}

func (p *process) memoryLimitPlace() facts.Place {
	return facts.Nearest(p.Container, "resources", "limits", "memory")
}

func (p *process) memoryLimited() any {
	if p.Container.At("resources", "limits", "memory") != nil {
		return string(mesh.Yes)
	}
	for _, limits := range p.limitRanges {
		for _, limit := range limits.Root.At("spec", "limits").Items() {
			if limit.Get("type").Text() == "Container" && limit.At("default", "memory") != nil {
				return string(mesh.Yes)
			}
		}
	}
	return string(mesh.No)
}

func (p *process) memoryUnbounded() any {
	resources := p.Container.Get("resources")
	return len(resources.Get("requests").Entries())+len(resources.Get("limits").Entries()) > 0 && p.memoryLimited() == string(mesh.No)
}

func (p *process) resourcesPlace() facts.Place { return facts.Nearest(p.Container, "resources") }

func (p *process) heapFits() any {
	heap, _, _ := p.maxHeap()
	limit, _ := p.memoryLimitMiB().(int)
	switch {
	case heap == 0 || limit == 0:
		return string(mesh.Unknown)
	case heap < limit:
		return string(mesh.Yes)
	default:
		return string(mesh.No)
	}
}
