package broker

import (
	"cmp"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/workload"
)

// endpoints is a list of listeners that Kafka accepts.
type endpoints struct {
	all   []workload.Listener
	known bool
}

func (e endpoints) has(name string) bool {
	return slices.ContainsFunc(e.all, func(l workload.Listener) bool { return l.Name == name })
}

var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// splitEndpoint splits NAME://HOST:PORT as the expression in Kafka's SocketServerConfigs does, which is too
// slow for admission.
func splitEndpoint(entry string) (name, host, port string, ok bool) {
	scheme, colon := strings.LastIndex(entry, "://"), strings.LastIndexByte(entry, ':')
	if scheme < 0 || scheme == colon {
		return "", "", "", false
	}
	name, host, port = entry[:scheme], strings.TrimSuffix(strings.TrimPrefix(entry[scheme+3:colon], "["), "]"), entry[colon+1:]
	const digits = "0123456789"
	number := strings.TrimPrefix(port, "-")
	return name, host, port, !strings.Contains(name, "\n") && number != "" && strings.Trim(number, digits) == "" &&
		strings.Trim(host, digits+"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-%._:") == ""
}

func (v *validator) checkProtocolMap() *Problem {
	value := v.value(ProtocolMapProperty)
	if value.Unknown || !value.Set {
		return nil
	}
	v.protocols = map[string]string{}
	if value.Text == "" {
		return nil
	}
	for entry := range strings.SplitSeq(strings.TrimRight(value.Text, ", "), ",") {
		colon := strings.LastIndexByte(entry, ':')
		if colon < 0 {
			return problem(ProtocolMapProperty, "write each as NAME:PROTOCOL", "%s has the invalid entry %.100q", ProtocolMapProperty, strings.TrimSpace(entry))
		}
		name, protocol := strings.ToUpper(strings.TrimSpace(entry[:colon])), strings.ToUpper(strings.TrimSpace(entry[colon+1:]))
		v.protocols[name] = protocol
	}
	for _, name := range slices.Sorted(maps.Keys(v.protocols)) {
		if !slices.Contains(securityProtocols, v.protocols[name]) {
			return problem(ProtocolMapProperty, "use "+strings.Join(securityProtocols, ", "), "%s has the unknown protocol %.40q", ProtocolMapProperty, v.protocols[name])
		}
	}
	return nil
}

// useDefaultProtocols applies Kafka's default for the protocol map: a listener that is named after a
// protocol has it, and a controller listener is in plaintext unless some listener is not.
func (v *validator) useDefaultProtocols() {
	names, known := v.controllerListeners()
	if value := v.value(ProtocolMapProperty); value.Set || value.Unknown || !known || !v.modeKnown || !v.listeners.known {
		return
	}
	v.protocols = map[string]string{}
	secured := false
	for _, protocol := range securityProtocols {
		v.protocols[protocol] = protocol
		secured = secured || protocol != "PLAINTEXT" && (v.listeners.has(protocol) || slices.Contains(names, protocol))
	}
	for _, name := range names {
		if v.isKRaft() && !secured {
			v.protocols[name] = "PLAINTEXT"
		}
	}
}

// controllerListeners returns controller.listener.names. Kafka does not convert them to uppercase.
func (v *validator) controllerListeners() (names []string, known bool) {
	value := v.value(ControllerListenersProperty)
	if value.Unknown || value.Text == "" {
		return nil, !value.Unknown
	}
	names = strings.Split(value.Text, ",")
	if trimmed := value.List(); !slices.Equal(names, trimmed) {
		if v.version >= strictLists {
			return trimmed, true
		}
		return names, v.version != 0 && v.version < onlyKRaft && !slices.Contains(names, "")
	}
	return names, true
}

// parseEndpoints parses listeners or advertised.listeners.
func (v *validator) parseEndpoints(property string) (parsed endpoints, found *Problem) {
	value := v.value(property)
	text := value.Text
	if value.Unknown {
		text = v.withoutReferences(v.config.Value(property).Written())
	}
	if text == "" {
		return parsed, nil
	}
	for entry := range strings.SplitSeq(text, ",") {
		if entry = strings.TrimSpace(entry); entry == "" && v.version < strictLists {
			continue
		}
		name, host, port, ok := splitEndpoint(entry)
		if value.Unknown && (!ok || strings.Contains(name, unknownPart)) {
			return endpoints{}, nil // a reference may stand for whole entries
		}
		if !ok {
			return parsed, problem(property, "write each as NAME://HOST:PORT", "%s has the invalid entry %.100q", property, entry)
		}
		listener := workload.Listener{Name: strings.ToUpper(name), Host: host}
		listener.Port, _ = parseInt(port)
		switch {
		case slices.Contains(parsed.all, listener) && (v.version == 0 || v.version >= onlyKRaft):
			continue // Kafka 4.3 drops a repeated entry
		case parsed.has(listener.Name):
			return parsed, problem(property, "give each listener its own name", "%s has two listeners named %s", property, listener.Name)
		}
		parsed.all = append(parsed.all, listener)
	}
	parsed.known = true
	return parsed, nil
}

// unknownPart replaces a reference. It is valid in a host and in a port, where Kafka ignores it.
const unknownPart = "00000"

// withoutReferences returns a partly known list of listeners in a form that can be parsed, because their
// names are usually known. It returns "" if a script may replace the whole value.
func (v *validator) withoutReferences(written string) string {
	if v.config.process.Reading != workload.Read || !reference.MatchString(written) {
		return ""
	}
	return reference.ReplaceAllString(written, unknownPart)
}

var reference = regexp.MustCompile(`\$\(\(.*?\)\)|\$\([^)]*\)|\$\{[^}]*\}|\$\w+`)

func (v *validator) checkListeners() (found *Problem) {
	// The Apache and Confluent images derive the default from advertised.listeners, so report that first.
	if v.advertised, found = v.parseEndpoints(AdvertisedProperty); found != nil {
		return found
	}
	if v.listeners, found = v.parseEndpoints(ListenersProperty); found != nil {
		return found
	}
	for i, one := range v.listeners.all {
		for _, other := range v.listeners.all[:i] {
			if one.Port == other.Port && one.Port != 0 && !isDualStack(one.Host, other.Host) && !strings.Contains(one.Host+other.Host, unknownPart) {
				return problem(ListenersProperty, "give each listener its own port", "listeners %s and %s both have port %d", other.Name, one.Name, one.Port)
			}
		}
	}
	v.useDefaultProtocols()
	for _, listener := range slices.Concat(v.listeners.all, v.advertised.all) {
		if found := v.requireProtocol(listener.Name); found != nil {
			return found
		}
	}
	return nil
}

func (v *validator) requireProtocol(listener string) *Problem {
	if v.protocols == nil || v.protocols[listener] != "" {
		return nil
	}
	found := problem(ProtocolMapProperty, "add it, as in "+listener+":PLAINTEXT", "listener %s is missing from %s", listener, ProtocolMapProperty)
	found.omission = !v.value(ProtocolMapProperty).Set
	return found
}

// isDualStack reports whether one host is an IPv4 address and the other an IPv6 address.
func isDualStack(one, other string) bool {
	a, err := netip.ParseAddr(one)
	b, otherErr := netip.ParseAddr(other)
	return err == nil && otherErr == nil && a.Is4() != b.Is4()
}

// migrationProperty makes a broker in ZooKeeper mode connect to KRaft controllers too.
const migrationProperty = "zookeeper.metadata.migration.enable"

func (v *validator) checkControllerListeners() *Problem {
	const property = ControllerListenersProperty
	names, known := v.controllerListeners()
	switch migrates := v.value(migrationProperty); {
	case !known, !v.modeKnown, v.version != 0 && v.version < strictKRaft:
		return nil
	case !v.isKRaft() && len(names) > 0 && !migrates.Unknown && !migrates.IsTrue() && v.version != 0:
		return problem(property, "remove it, or set "+RolesProperty, "%s is set, but the broker runs in ZooKeeper mode", property)
	case !v.isKRaft():
		return nil
	case len(names) == 0:
		return missing(property, "set it to the name of the controllers' listener, such as CONTROLLER", "%s is not set, which KRaft mode requires", property)
	}
	for _, name := range names {
		if found := v.checkControllerListener(name); found != nil {
			return found
		}
	}
	if v.has(catalogue.Broker) {
		return nil
	}
	for _, listener := range v.listeners.all {
		if !slices.Contains(names, listener.Name) {
			return problem(ListenersProperty, "remove it, or add it to "+property, "the node is only a controller, but listener %s is not in %s", listener.Name, property)
		}
	}
	if inter := strings.ToUpper(v.value(InterBrokerListenerProperty).Text); slices.Contains(names, inter) && v.version >= strictLists {
		return problem(InterBrokerListenerProperty, "name a listener of the brokers", "%s names the controller listener %s", InterBrokerListenerProperty, inter)
	}
	return nil
}

func (v *validator) checkControllerListener(name string) *Problem {
	const property = ControllerListenersProperty
	switch bound := v.listeners.has(name); {
	case v.has(catalogue.Controller) && v.listeners.known && !bound:
		return problem(property, "add it to listeners, or write its name in uppercase", "%s has %.40q, which is not in %s", property, name, ListenersProperty)
	case !v.has(catalogue.Controller) && bound:
		return problem(ListenersProperty, "remove it, or add the role controller", "the node is only a broker, but has the controller listener %s", name)
	case !v.has(catalogue.Controller):
		return v.requireProtocol(strings.ToUpper(name))
	}
	return nil
}

// effectiveAdvertised returns what a broker advertises to clients and other brokers, and its property.
func (v *validator) effectiveAdvertised() (e endpoints, property string) {
	e, property = v.advertised, AdvertisedProperty
	if value := v.value(AdvertisedProperty); !value.Set && !value.Unknown {
		e, property = v.listeners, ListenersProperty
		// Before Kafka 3.0, these properties replace the listeners.
		for _, legacy := range []string{legacyHostProperty, legacyPortProperty} {
			e.known = e.known && (v.version >= withoutLegacyListener || v.value(legacy).IsEmpty())
		}
	}
	names, known := v.controllerListeners()
	if e.known = e.known && known; !e.known {
		return endpoints{}, property
	}
	e.all = slices.DeleteFunc(slices.Clone(e.all), func(l workload.Listener) bool { return slices.Contains(names, l.Name) })
	return e, property
}

func (v *validator) checkInterBrokerListener() *Problem {
	const property = InterBrokerListenerProperty
	name, protocol := v.value(property), v.value(InterBrokerProtocolProperty)
	listener := strings.ToUpper(cmp.Or(name.Text, protocol.Text, "PLAINTEXT"))
	switch {
	case name.Unknown, protocol.Unknown && !name.Set, name.Set && name.Text == "":
		return nil
	case name.Set && protocol.Set && !protocol.Unknown:
		return problem(InterBrokerProtocolProperty, "remove one of them", "both %s and %s are set", property, InterBrokerProtocolProperty)
	case !name.Set && !slices.Contains(securityProtocols, listener):
		return problem(InterBrokerProtocolProperty, "name the listener in "+property+" instead", "%s has the unknown protocol %.40q", InterBrokerProtocolProperty, listener)
	}
	if advertised, from := v.effectiveAdvertised(); v.servesClients() && advertised.known && !advertised.has(listener) {
		if !name.Set {
			return missing(property, "set it to one of the brokers' listeners", "%s is not set, and no listener in %s has the default name %s", property, from, listener)
		}
		return problem(property, "set it to one of the brokers' listeners", "%s is %.40s, which is not a broker listener in %s", property, listener, from)
	}
	if name.Set && (v.version == 0 || v.version >= strictKRaft) {
		return v.requireProtocol(listener)
	}
	return nil
}

func (v *validator) checkAdvertised() *Problem {
	advertised, from := v.effectiveAdvertised()
	for _, listener := range advertised.all {
		if v.servesClients() && v.listeners.known && !v.listeners.has(listener.Name) {
			return problem(AdvertisedProperty, "add it to "+ListenersProperty, "listener %s is advertised, but is not in %s", listener.Name, ListenersProperty)
		}
	}
	for _, listener := range slices.Concat(v.advertised.all, advertised.all) {
		if listener.Host != "0.0.0.0" {
			continue
		}
		const fix = "advertise the pod's DNS name"
		if from == ListenersProperty {
			return problem(AdvertisedProperty, fix, "%s is not set, so listener %s advertises 0.0.0.0", AdvertisedProperty, listener.Name)
		}
		return problem(AdvertisedProperty, fix, "listener %s advertises 0.0.0.0, which Kafka rejects", listener.Name)
	}
	return nil
}
