package clientconfig

import (
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The ports that clients use for a host without one.
const (
	KafkaPort     = 9092
	zooKeeperPort = 2181
)

var (
	kafkaWords     = setOf("kafka msk redpanda")
	zooKeeperWords = setOf("zookeeper zk")
	// addressWords end the name of a setting that holds addresses.
	addressWords = setOf("addr address addresses addrs bootstrap broker brokers connection endpoint endpoints host hosts list nodes " +
		"seed seeds server servers string uri uris url urls")
	// qualifiers may stand between the product's name and addressWords. With any other word, as in
	// KAFKA_CONNECT_URL or KAFKA_ADVERTISED_HOST, the address is something else.
	qualifiers = setOf("binder cfg client cluster clusters config consumer default external input internal metadata output plain plaintext producer " +
		"properties sasl service sink source spec ssl target tls")
	// serverWords mark a server's own addresses.
	serverWords = setOf("advertised controller listener listeners quorum")
)

// NamesKafka reports whether one of the words in a name stands for Kafka.
func NamesKafka(name string) bool { return slices.ContainsFunc(wordsOf(name), kafkaWords.has) }

// purpose is what the name of a setting says about its value.
type purpose struct {
	// port is the default port of the product, or 0 if the setting has no addresses of either.
	port int
	// standard is true for the names that Kafka defines, such as bootstrap.servers.
	standard bool
	// scope holds the words that tell the settings of several clusters apart.
	scope []string
}

func purposeOf(words []string) purpose {
	for len(words) > 1 && (isNumber(words[len(words)-1]) || words[len(words)-1] == "config") {
		words = words[:len(words)-1]
	}
	if scope, ok := cutSuffix(words, []string{"bootstrap", "servers"}, []string{"bootstrap", "server"}, []string{"metadata", "broker", "list"}); ok {
		if slices.Contains(scope, "quorum") {
			return purpose{}
		}
		return purpose{KafkaPort, true, scope}
	}
	if slices.Equal(words, []string{"broker", "list"}) {
		return purpose{KafkaPort, true, nil}
	}
	end := len(words)
	for end > 0 && addressWords[words[end-1]] {
		end--
	}
	if end == len(words) && (end == 0 || words[end-1] != "connect" && !zooKeeperWords[words[end-1]]) {
		return purpose{} // the common case
	}
	return purposeOfProduct(words[:end], words[end:])
}

// purposeOfProduct is purposeOf for a name that has to include the product's name.
func purposeOfProduct(scope, suffix []string) purpose {
	if slices.ContainsFunc(scope, serverWords.has) {
		return purpose{}
	}
	for i, word := range slices.Backward(scope) {
		between := slices.DeleteFunc(qualifiers.removeFrom(scope[i+1:]), isNumber)
		switch {
		case zooKeeperWords[word] && (len(between) == 0 || slices.Equal(between, []string{"connect"})):
			return purpose{port: zooKeeperPort}
		case kafkaWords[word] && len(suffix) > 0 && (len(between) == 0 || suffix[0] == "bootstrap" || suffix[0] == "brokers"):
			return purpose{port: KafkaPort, scope: scope}
		}
	}
	return purpose{}
}

// hostForm matches a hostname. Uppercase words are placeholders more often than hosts.
var hostForm = regexp.MustCompile(`^[a-z0-9]([A-Za-z0-9.-]{0,251}[a-z0-9.])?$`)

// notHosts are the values of switches, whose names can look like those of addresses.
var notHosts = setOf("auto disabled enabled false no none null off on true yes")

// otherSchemes are the URL schemes of other protocols. Any other scheme is a listener's name.
var otherSchemes = setOf("amqp amqps file grpc http https mqtt mqtts nats pulsar redis rediss sqs unix ws wss")

// Parse splits a list of addresses. port applies to hosts without one. It returns nil if the text is
// anything else. scheme is the uppercase prefix that all addresses share, as in SSL://kafka:9093.
func Parse(list string, port int) (all []Address, scheme string) {
	for i, entry := range strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(",; \t\r\n[]\"'", r) }) {
		prefix, rest, ok := strings.Cut(entry, "://")
		if !ok {
			prefix, rest = "", entry
		}
		if prefix = strings.ToUpper(prefix); i == 0 {
			scheme = prefix
		} else if prefix != scheme {
			scheme = ""
		}
		rest, _, _ = strings.Cut(rest[strings.LastIndexByte(rest, '@')+1:], "/")
		at := Address{rest, port}
		if host, number, err := net.SplitHostPort(rest); err == nil {
			parsed, _ := strconv.ParseUint(number, 10, 16)
			if at = (Address{host, int(parsed)}); strconv.Itoa(at.Port) != number {
				return nil, ""
			}
		}
		if otherSchemes[strings.ToLower(prefix)] || at.Port == 0 || !hostForm.MatchString(at.Host) || isNumber(at.Host) || notHosts[at.Host] || i == maxSettings {
			return nil, ""
		}
		all = append(all, at)
	}
	return all, scheme
}

// isLocal reports whether an address is in the pod itself.
func isLocal(at Address) bool {
	ip, err := netip.ParseAddr(at.Host)
	return at.Host == "localhost" || err == nil && (ip.IsLoopback() || ip.IsUnspecified())
}

// bootstrap is a setting with addresses.
type bootstrap struct {
	*setting
	purpose
	// addresses is empty if they are unknown.
	addresses []Address
	scheme    string
}

// maxBootstraps limits the bootstrap settings of a container.
const maxBootstraps = 100

// conclude adds what the container's settings say to the Config.
func (c *container) conclude() {
	dropped := c.dropInactive()
	if c.properties != nil {
		c.collectProperties()
	}
	serves := c.process != nil && c.process.Role.Serves()
	var all []*bootstrap
	for _, s := range c.settings {
		use := purposeOf(s.words)
		if serves && !use.standard && !strings.HasSuffix(s.key, "zookeeperconnect") {
			continue // a server's config is full of its own addresses
		}
		if use.port == 0 {
			c.readOtherAddress(s)
		} else if b := c.readBootstrap(s, use, serves); b != nil && len(all) < maxBootstraps {
			all = append(all, b)
		}
	}
	c.addBootstraps(all)
	c.addDropped(dropped)
	if len(all) == 0 && !serves {
		c.reportHidden()
	}
	for _, text := range c.texts {
		c.Texts = append(c.Texts, Text{(&expansion{container: c}).expand(text), c.node})
	}
}

// addBootstraps adds the settings whose addresses are known to the Config.
func (c *container) addBootstraps(all []*bootstrap) {
	for i, security := range c.securityOf(all) {
		b := all[i]
		found := Bootstrap{b.addresses, b.port == zooKeeperPort, c.node, security}
		switch condition := c.conditionOf(b, all); {
		case len(b.addresses) == 0:
		case condition == "":
			c.Bootstraps = append(c.Bootstraps, found)
		default:
			c.Alternatives = append(c.Alternatives, found)
			c.reportCondition(b, condition, all)
		}
	}
}

// readBootstrap returns nil for a setting that has no addresses after all.
func (c *container) readBootstrap(s *setting, use purpose, serves bool) *bootstrap {
	b := &bootstrap{setting: s, purpose: use}
	value, unread := c.resolve(s)
	if unread == "" {
		port := use.port
		if !strings.Contains(value[strings.LastIndexByte(value, '/')+1:], ":") {
			port, unread = c.portOf(s, port)
		}
		b.addresses, b.scheme = Parse(value, port)
	}
	switch {
	case len(b.addresses) > 0:
		b.addresses = slices.DeleteFunc(b.addresses, isLocal)
		return b
	case unread == "" && (value == "" || !use.standard):
		return nil
	case unread == "":
		unread = "is not a list of HOST:PORT; correct it, or " + askDirectly
	}
	// A server's scripts pass its own address to Kafka's tools.
	if use.port == KafkaPort && !serves && !c.repeats(unread) {
		c.Unresolved = append(c.Unresolved, Unresolved{Setting: s.name, Because: s.name + " " + unread, In: c.in, Node: s.place.Node})
	}
	return b
}

// repeats reports whether a setting is unknown only because it uses one that is already reported.
func (c *container) repeats(unread string) bool {
	return len(c.Unresolved) == maxBootstraps || slices.ContainsFunc(c.Unresolved, func(other Unresolved) bool {
		return strings.HasPrefix(unread, "uses "+other.Setting+",") || strings.HasSuffix(other.Because, " "+unread) && strings.HasPrefix(unread, "comes from")
	})
}

// portOf returns the port in the setting that goes with a host, as KAFKA_PORT does with KAFKA_HOST. It
// returns fallback if there is none.
func (c *container) portOf(host *setting, fallback int) (port int, unread string) {
	e := expansion{container: c}
	for end := len(host.words); end > 0; end-- {
		stem := strings.Join(host.words[:end], " ")
		for _, name := range []string{stem + " port", stem + " default broker port"} { // the latter is Spring Cloud Stream's
			s := e.find(name)
			if s == nil {
				continue
			}
			value, unread := c.resolve(s)
			if unread != "" {
				return 0, "has its port in " + s.name + ", which " + unread
			}
			if number, err := strconv.ParseUint(value, 10, 16); err == nil {
				return int(number), ""
			}
		}
		if !addressWords[host.words[end-1]] {
			break
		}
	}
	return fallback, ""
}

// readOtherAddress reads a host whose port is in another setting, or not set at all. Its name does
// not say what it is for, but the server may.
func (c *container) readOtherAddress(s *setting) {
	if s.secret || len(s.words) == 0 {
		return
	}
	if addressWords[s.words[len(s.words)-1]] {
		host := (&expansion{container: c, active: []*setting{s}}).expand(s.value)
		if port, _ := c.portOf(s, 0); port != 0 && hostForm.MatchString(host) {
			c.addText(net.JoinHostPort(host, strconv.Itoa(port)))
			return
		}
	}
	if strings.Contains(s.value, ".") && !strings.ContainsAny(s.value, ":/ ") && len(c.Hosts) < maxBootstraps && hostForm.MatchString(s.value) {
		c.Hosts = append(c.Hosts, s.value)
	}
}

// reportHidden reports the sources that could hold the address that was not found: those that should
// have been readable, and variables that are named after Kafka.
func (c *container) reportHidden() {
	for _, h := range c.hidden {
		if unread := h.missing(""); (h.gap != "" || h.variables && NamesKafka(h.name)) && !c.repeats(unread) {
			c.Unresolved = append(c.Unresolved, Unresolved{Setting: h.String(), Because: "part of the config " + unread, In: c.in, Node: h.ref})
		}
	}
}
