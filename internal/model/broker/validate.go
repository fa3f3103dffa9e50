package broker

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// Problem is a reason why Kafka exits at startup.
type Problem struct {
	// Property is the one to change.
	Property string
	// Message names the cause and Fix the remedy. Both are clauses.
	Message, Fix string
	// Uncertain is true for a manifest that gives a KRaft node no ID at all. The ID differs for each pod, so
	// an overlay or another webhook often adds it, along with any other property that is missing.
	Uncertain bool

	// omission is true if a property is missing, rather than wrong.
	omission bool
}

// Problem returns the first reason why Kafka would reject the config, or nil. It
// repeats what Kafka's class KafkaConfig checks about listeners, roles, voters and the node ID. A check
// is left out if it depends on an unknown value, or on an unknown version.
func (c *Config) Problem() *Problem {
	p := c.process
	// An operator generates valid values, and so does an image that runs with its own config.
	if p == nil || !p.Role.ServesKafka() || p.Distribution.Owner != nil || c.Value(RolesProperty).Default {
		return nil
	}
	v := &validator{config: c, version: p.VersionNumber(), values: make(map[string]Value, 14)}
	for _, check := range []func() *Problem{
		v.checkReferences, v.checkRoles, v.checkNodeID, v.checkQuorum, v.checkProtocolMap, v.checkListeners,
		v.checkControllerListeners, v.checkInterBrokerListener, v.checkAdvertised,
	} {
		if found := check(); found != nil && (!found.omission || !v.lacksID()) {
			return found
		}
	}
	if v.lacksID() {
		return &Problem{
			Property:  NodeIDProperty,
			Message:   NodeIDProperty + " is not set, which KRaft mode requires",
			Fix:       "give each node its own number, unless an overlay or another webhook does",
			Uncertain: true,
		}
	}
	return nil
}

// The versions in which KafkaConfig differs, in the form of catalogue.VersionNumber.
const (
	// strictKRaft added most checks of the controller listeners.
	strictKRaft = 30100
	// dynamicQuorum is known to read controller.quorum.bootstrap.servers.
	dynamicQuorum = 30900
	// onlyKRaft removed ZooKeeper mode.
	onlyKRaft = 40000
	// strictLists is known to trim the entries of lists, and to reject empty ones and loose addresses.
	strictLists = 40300
)

// validator holds what the checks have established so far.
type validator struct {
	config  *Config
	version int
	values  map[string]Value

	// roles is empty in ZooKeeper mode. modeKnown is false if process.roles is unknown.
	roles     []string
	modeKnown bool
	// protocols is nil, and the lists are not known, unless they could be read.
	protocols             map[string]string
	listeners, advertised endpoints
}

func problem(property, fix, format string, arguments ...any) *Problem {
	return &Problem{Property: property, Message: fmt.Sprintf(format, arguments...), Fix: fix}
}

// missing returns the problem of a property that is not set.
func missing(property, fix, format string, arguments ...any) *Problem {
	found := problem(property, fix, format, arguments...)
	found.omission = true
	return found
}

// lacksID reports whether a node has no ID, and no ZooKeeper that would generate one.
func (v *validator) lacksID() bool {
	isUnset := func(property string) bool { return !v.value(property).Set && !v.value(property).Unknown }
	return isUnset(NodeIDProperty) && isUnset(BrokerIDProperty) && (v.isKRaft() || isUnset(RolesProperty) && isUnset(ZooKeeperProperty))
}

// verbatimImages have start scripts that set no property of their own, apart from the catalogue's defaults.
var verbatimImages = []string{"apache-kafka", "confluent-kafka"}

// placeholder matches what a tool may replace before Kafka reads it: ${env:HOST}, {{ .Values.host }},
// _{HOSTNAME_COMMAND}, <host> or %HOST%.
var placeholder = regexp.MustCompile("[${<`]|%\\w+%|__[A-Z_]+__")

// hasPlaceholder tries substrings first, because the expression is slow and runs at admission.
func hasPlaceholder(text string) bool {
	return (strings.ContainsAny(text, "${<`%") || strings.Contains(text, "__")) && placeholder.MatchString(text)
}

// value is stricter than Config.Value, because an error has to be certain.
func (v *validator) value(name string) Value {
	value, cached := v.values[name]
	if cached {
		return value
	}
	value = v.config.Value(name)
	if p := v.config.process; (!value.Set || value.Default) && !slices.Contains(verbatimImages, p.Distribution.Name) {
		value.Unknown = value.Unknown || p.Reading == workload.Read || p.Distribution.Rewrite != nil
	}
	value.Unknown = value.Unknown || hasPlaceholder(value.Text)
	v.values[name] = value
	return value
}

func (v *validator) has(role catalogue.Role) bool { return slices.Contains(v.roles, string(role)) }

func (v *validator) isKRaft() bool { return len(v.roles) > 0 }

// servesClients is true for a broker in either mode.
func (v *validator) servesClients() bool {
	return v.modeKnown && (!v.isKRaft() || v.has(catalogue.Broker))
}

// shellReference matches $NAME, ${NAME} and $(NAME), but not a config provider's ${env:NAME}.
var shellReference = regexp.MustCompile(`\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:[#%][^}]*)?\}|\(([A-Za-z_]\w*)\))`)

// checkReferences finds a variable of the container that nothing expands. A reference to any other name
// may be meant for a tool that renders the manifest.
func (v *validator) checkReferences() *Problem {
	p := v.config.process
	for _, property := range []string{NodeIDProperty, BrokerIDProperty, ListenersProperty, AdvertisedProperty, VotersProperty, BootstrapProperty} {
		value := v.config.Value(property)
		if value.Unknown || value.Default || !strings.Contains(value.Text, "$") || !isEnvValue(value, p) {
			continue
		}
		for _, match := range shellReference.FindAllStringSubmatch(value.Text, -1) {
			name := cmp.Or(match[1], match[2], match[3])
			switch defined := document.EnvEntry(p.Container, name) != nil; {
			case defined && match[3] != "":
				return problem(property, "define "+name+" earlier in env", "%s contains %s literally, because Kubernetes only expands variables that are defined earlier in env", property, match[0])
			case defined, name == "HOSTNAME":
				return problem(property, "define the variable earlier in env and write $("+name+"), or set the property in a shell script",
					"%s contains %s literally, because no shell reads the value", property, match[0])
			}
		}
	}
	return nil
}

// isEnvValue reports whether a value goes from the container's env to the image's start script unchanged.
func isEnvValue(value Value, p *workload.Process) bool {
	return p.Reading == workload.Read && slices.ContainsFunc(p.Container.Get("env").Items(), func(entry *document.Node) bool {
		return value.Node != nil && (entry == value.Node || entry.Get("value") == value.Node)
	})
}

func (v *validator) checkRoles() *Problem {
	value := v.value(RolesProperty)
	if v.modeKnown = !value.Unknown; value.Unknown {
		return nil
	}
	const fix = "set it to broker, controller or broker,controller"
	if value.Text != "" {
		for role := range strings.SplitSeq(value.Text, ",") {
			role = strings.TrimSpace(role)
			if role != string(catalogue.Broker) && role != string(catalogue.Controller) {
				return problem(RolesProperty, fix, "%s has the unknown role %.40q", RolesProperty, role)
			}
			if slices.Contains(v.roles, role) && v.version != 0 && v.version < onlyKRaft {
				return problem(RolesProperty, fix, "%s lists %s twice", RolesProperty, role)
			}
			v.roles = append(v.roles, role)
		}
		return nil
	}
	if v.version >= onlyKRaft {
		v.modeKnown = false
		return missing(RolesProperty, fix, "%s is not set, and Kafka 4 has no ZooKeeper mode", RolesProperty)
	}
	if connect := v.value(ZooKeeperProperty); !connect.Set && !connect.Unknown {
		v.modeKnown = false
		return missing(RolesProperty, "set it for KRaft mode, or else "+ZooKeeperProperty, "neither %s nor %s is set", RolesProperty, ZooKeeperProperty)
	}
	return nil
}

func (v *validator) checkNodeID() *Problem {
	ids := map[string]int{}
	for _, property := range []string{NodeIDProperty, BrokerIDProperty} {
		if value := v.value(property); value.Set && !value.Unknown {
			id, ok := parseInt(value.Text)
			if !ok {
				return problem(property, "set it to a number, such as the pod's label apps.kubernetes.io/pod-index", "%s is %.64q, which is not an integer", property, value.Text)
			}
			ids[property] = id
		}
	}
	if len(ids) == 2 && ids[NodeIDProperty] != ids[BrokerIDProperty] && (v.version == 0 || v.version >= strictKRaft) {
		return problem(BrokerIDProperty, "set only one of them", "%s is %d, but its synonym %s is %d", NodeIDProperty, ids[NodeIDProperty], BrokerIDProperty, ids[BrokerIDProperty])
	}
	property, _ := v.config.nodeID()
	id, known := ids[property]
	switch {
	case !v.modeKnown:
		return nil
	case known && (id < -1 || id < 0 && v.isKRaft()):
		return problem(property, "give each node its own number", "%s is negative", property)
	case known && !v.isKRaft() && id > defaultMaxBrokerID && v.value(maxBrokerIDProperty).IsEmpty() && v.value(generateIDProperty).IsEmpty():
		return problem(property, "use a lower ID, or raise "+maxBrokerIDProperty, "%s is %d, and the IDs above %d are reserved for generated ones", property, id, defaultMaxBrokerID)
	}
	return nil
}

// In ZooKeeper mode, a broker without an ID generates one above the maximum.
const (
	maxBrokerIDProperty = "reserved.broker.max.id"
	generateIDProperty  = "broker.id.generation.enable"
	defaultMaxBrokerID  = 1000
)

// The forms of a controller's address in Utils.getHost and getPort. Kafka 3.9 ignores any prefix.
var (
	strictAddress  = regexp.MustCompile(`^(?:[0-9a-zA-Z\-%._]*://)?\[?[0-9a-zA-Z\-%._:]*\]?:[0-9]+$`)
	lenientAddress = regexp.MustCompile(`:[0-9]+$`)
)

func (v *validator) isAddress(text string) bool {
	if v.version >= strictLists {
		return strictAddress.MatchString(text)
	}
	return lenientAddress.MatchString(text)
}

func (v *validator) checkQuorum() *Problem {
	voters, bootstrap := v.value(VotersProperty), v.value(BootstrapProperty)
	var ids []int
	if !voters.Unknown && voters.Text != "" {
		for entry := range strings.SplitSeq(voters.Text, ",") {
			text, address, _ := strings.Cut(strings.TrimSpace(entry), "@")
			id, ok := parseInt(text)
			if !ok || !v.isAddress(address) {
				return problem(VotersProperty, "write each as ID@HOST:PORT", "%s has the invalid entry %.100q", VotersProperty, strings.TrimSpace(entry))
			}
			ids = append(ids, id)
		}
	}
	if !bootstrap.Unknown && bootstrap.Text != "" && v.version >= dynamicQuorum {
		for entry := range strings.SplitSeq(bootstrap.Text, ",") {
			if !v.isAddress(strings.TrimSpace(entry)) {
				return problem(BootstrapProperty, "write each as HOST:PORT", "%s has the invalid entry %.100q", BootstrapProperty, strings.TrimSpace(entry))
			}
		}
	}
	if !v.isKRaft() {
		return nil
	}
	if voters.IsEmpty() && bootstrap.IsEmpty() {
		return missing(VotersProperty, "list the controllers in one of them", "neither %s nor %s is set", VotersProperty, BootstrapProperty)
	}
	property, _ := v.config.nodeID()
	id, known := v.config.NodeID()
	switch {
	case !known || v.value(property).Unknown || len(ids) == 0:
		return nil
	case v.has(catalogue.Controller) && !slices.Contains(ids, id):
		return problem(VotersProperty, "add it to the voters, or correct its "+property, "node %d is a controller, but not among the voters in %s", id, VotersProperty)
	case !v.has(catalogue.Controller) && slices.Contains(ids, id):
		return problem(property, "give the brokers other IDs than the controllers", "node %d is only a broker, but its %s is that of a voter in %s", id, property, VotersProperty)
	}
	return nil
}
