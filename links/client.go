package links

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Client is any workload that may open connections.
type Client struct {
	*End
	// Processes lists the recognized processes in its pods.
	Processes []*workload.Process
	// Logins lists the usernames in its JAAS configurations. Secrets holds the names of the Secrets
	// that its pods use.
	Logins  []string
	Secrets map[string]bool
	// Dials lists the addresses in its configuration, as written. Some may not be outgoing
	// connections.
	Dials []Address
	// Accounts lists the service accounts that its configuration refers to, for example in a job
	// that creates ACLs.
	Accounts []string

	// targets holds the Service ports that it refers to, as NAMESPACE/NAME:PORT.
	targets map[string]bool
	// unresolved holds every possible target of the addresses whose Service does not exist, or not
	// yet.
	unresolved map[string]bool
	// hosts holds the Services that it may refer to without a usable port, as NAMESPACE/NAME.
	hosts map[string]bool
	// usages holds an entry for each address in Dials, and for those of other profiles.
	usages     map[Address]Usage
	unreadable []Unresolved
	configMaps []string
}

// Address is a host and port.
type Address struct {
	Host string
	Port int
}

// maxAddresses limits the addresses extracted from one text.
const maxAddresses = 1000

var (
	// addressForm matches HOST:PORT in URLs, lists and properties. A ZooKeeper server's entry has a
	// second port, for leader election.
	addressForm = regexp.MustCompile(`([A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?\.?):([0-9]{2,5})\b(?::([0-9]{3,5})\b)?`)
	// computedLabel matches the part of a hostname that a shell or template fills in, with the rest of
	// its label: $HOSTNAME, kafka-$i, or the -0 of ${NAME}-0.
	computedLabel = regexp.MustCompile(`\$\w[\w-]*|[})` + "`" + `][-0-9][\w-]*`)
	// identityForm captures the service account of a SPIFFE ID.
	identityForm = regexp.MustCompile(`spiffe://[^/\s"']+/(ns/[a-z0-9-]+/sa/[a-z0-9.-]+)`)
	// loginForm captures the username in a client's JAAS configuration, unless it comes from a
	// variable.
	loginForm = regexp.MustCompile(`(?:Plain|Scram)LoginModule\s+required[^;]*?\busername\s*=\s*\\?["']([^"'\\$]+)\\?["']`)
)

// NewClient collects the addresses that an end's pods may connect to, from the environment
// variables and command lines of its containers and from the ConfigMaps it uses. Secrets among the
// manifests count only for bootstrap and security settings. w is the recognized workload, or nil.
func NewClient(ctx context.Context, end *End, w *workload.Workload, state surroundings.Surroundings) *Client {
	client := newClient(end)
	if w != nil {
		client.Processes = w.Processes
	}
	client.Secrets = secretNames(end.Pod.Get("spec"))
	reader := clientconfig.NewReader(state, end.In, end.Object.Namespace)
	reader.ReadPod(ctx, end.Pod, client.Processes)
	client.addConfig(ctx, &reader.Config, state)
	return client
}

// NewAsking returns a client whose Kafka bootstrap addresses are those in text.
func NewAsking(ctx context.Context, end *End, text string, state surroundings.Surroundings) *Client {
	client := newClient(end)
	for list := range strings.SplitSeq(text, ",") {
		if addresses, _ := clientconfig.Parse(list, clientconfig.KafkaPort); len(addresses) == 1 && !strings.Contains(list, "spiffe://") {
			client.add(ctx, Address(addresses[0]), Usage{Protocol: Kafka}, state)
		}
	}
	client.read(ctx, text, Usage{Protocol: Kafka}, state)
	return client
}

func newClient(end *End) *Client {
	return &Client{End: end, targets: map[string]bool{}, unresolved: map[string]bool{}, hosts: map[string]bool{}, usages: map[Address]Usage{}}
}

// addConfig adds the addresses in a config, bootstrap addresses first.
func (c *Client) addConfig(ctx context.Context, config *clientconfig.Config, state surroundings.Surroundings) {
	for i := range config.Bootstraps {
		usage := usageOf(&config.Bootstraps[i])
		usage.list = i + 1
		for _, to := range config.Bootstraps[i].Addresses {
			c.add(ctx, Address(to), usage, state)
		}
	}
	// Policies must allow the alternatives, but a failure to reach one is not a finding.
	certain := len(c.Dials)
	for i := range config.Alternatives {
		for _, to := range config.Alternatives[i].Addresses {
			if !slices.Contains(c.Dials[:certain], Address(to)) {
				c.add(ctx, Address(to), usageOf(&config.Alternatives[i]), state)
			}
		}
	}
	c.Dials = c.Dials[:certain]
	// A row shows the first address of a Service port, so a script's "${POD}.SERVICE" comes last.
	for _, scripted := range []bool{false, true} {
		for _, text := range config.Texts {
			if isScripted(text.Value) == scripted {
				c.read(ctx, text.Value, Usage{Container: text.Container}, state)
			}
		}
	}
	for _, host := range config.Hosts {
		c.addHost(ctx, host, state)
	}
	for _, setting := range config.Unresolved {
		c.AddUnresolved(setting)
	}
	c.configMaps = config.ConfigMaps
}

// isScripted reports whether a text may have a hostname whose first label is computed.
func isScripted(text string) bool {
	return strings.Contains(text, "}.") || strings.Contains(text, "$") && computedLabel.MatchString(text)
}

func usageOf(found *clientconfig.Bootstrap) Usage {
	usage := Usage{Protocol: Kafka, Container: found.Container, Security: found.Security}
	if found.ZooKeeper {
		usage.Protocol = ZooKeeper
	}
	return usage
}

// ServesKafka reports whether the workload runs brokers or controllers.
func (c *Client) ServesKafka() bool {
	return slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() })
}

// commentForm matches comment lines in a configuration file.
var commentForm = regexp.MustCompile(`(?m)^[ \t]*#.*$`)

// read extracts addresses, SPIFFE IDs and usernames from text.
func (c *Client) read(ctx context.Context, text string, usage Usage, state surroundings.Surroundings) {
	if strings.Contains(text, "#") {
		text = commentForm.ReplaceAllString(text, "")
	}
	// The expression is slow, and few lines have a port.
	for line := range strings.Lines(text) {
		if !mayHavePort(line) {
			continue
		}
		if strings.ContainsAny(line, "$})`") {
			line = computedLabel.ReplaceAllString(line, computed)
		}
		c.readLine(ctx, line, usage, state)
	}
	c.Accounts = appendMatches(c.Accounts, identityForm, "spiffe://", text)
	c.Logins = appendMatches(c.Logins, loginForm, "LoginModule", text)
}

// computed replaces a computedLabel. What remains of $HOSTNAME.SERVICE:PORT is the Service.
const computed = "\x00"

func (c *Client) readLine(ctx context.Context, line string, usage Usage, state surroundings.Surroundings) {
	serves := slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role.Serves() })
	for _, at := range addressForm.FindAllStringIndex(line, maxAddresses) {
		host, numbers, _ := strings.Cut(line[at[0]:at[1]], ":")
		for number := range strings.SplitSeq(numbers, ":") {
			switch port, err := strconv.ParseUint(number, 10, 16); {
			case err != nil:
			case serves && strings.HasSuffix(line[:at[0]], computed+"."):
				// A server computes its own name to advertise it. Policies must still let its peers in.
				c.addTargets(ctx, Address{host, int(port)}, state)
			default:
				c.add(ctx, Address{host, int(port)}, usage, state)
			}
		}
	}
}

// mayHavePort reports whether a digit follows a colon.
func mayHavePort(text string) bool {
	for {
		_, rest, ok := strings.Cut(text, ":")
		if !ok || rest != "" && '0' <= rest[0] && rest[0] <= '9' {
			return ok
		}
		text = rest
	}
}

// appendMatches appends what an expression captures, without duplicates. Each match contains hint.
func appendMatches(all []string, form *regexp.Regexp, hint, text string) []string {
	if !strings.Contains(text, hint) {
		return all
	}
	for _, found := range form.FindAllStringSubmatch(text, maxAddresses) {
		if !slices.Contains(all, found[1]) {
			all = append(all, found[1])
		}
	}
	return all
}

// add records an address and the Service port behind it.
func (c *Client) add(ctx context.Context, to Address, usage Usage, state surroundings.Surroundings) {
	if before, ok := c.usages[to]; ok {
		c.usages[to] = before.merge(usage)
		return
	}
	if len(c.Dials) < maxAddresses {
		c.Dials, c.usages[to] = append(c.Dials, to), usage
	}
	c.addTargets(ctx, to, state)
	if usage.Protocol != OtherProtocol {
		c.addHost(ctx, to.Host, state)
	}
}

func (c *Client) addTargets(ctx context.Context, to Address, state surroundings.Surroundings) {
	port, resolution := strconv.Itoa(to.Port), topology.Resolve(ctx, state, c.origin(), to.Host)
	for _, host := range resolution.Services {
		c.targets[targetOf(host.Namespace, host.Name, port)] = true
	}
	for _, host := range resolution.Missing {
		c.unresolved[targetOf(host.Namespace, host.Name, port)] = true
	}
}

func (c *Client) addHost(ctx context.Context, name string, state surroundings.Surroundings) {
	for _, host := range append(c.origin().Meanings(name), topology.Resolve(ctx, state, c.origin(), name).Candidates()...) {
		c.hosts[host.Namespace+"/"+host.Name] = true
	}
}

// NamesHost reports whether the client may refer to a Service, in a bootstrap address with any port
// or in a hostname without one.
func (c *Client) NamesHost(namespace, service string) bool { return c.hosts[namespace+"/"+service] }

// ConfigMaps returns the names of the ConfigMaps that the client uses.
func (c *Client) ConfigMaps() []string { return c.configMaps }

// Names reports whether the client refers to a Service port. The Service does not have to exist.
func (c *Client) Names(namespace, service string, port int) bool {
	target := targetOf(namespace, service, strconv.Itoa(port))
	return c.targets[target] || c.unresolved[target]
}

// Shares reports whether both clients refer to the same Service port.
func (c *Client) Shares(other *Client) bool {
	for target := range c.targets {
		if other.targets[target] {
			return true
		}
	}
	return false
}

func targetOf(namespace, service, port string) string { return namespace + "/" + service + ":" + port }

// secretNames returns the names of the Secrets that a pod uses.
func secretNames(spec *document.Node) map[string]bool {
	names := map[string]bool{}
	for _, volume := range spec.Get("volumes").Items() {
		names[volume.At("secret", "secretName").Text()] = true
		for _, source := range volume.At("projected", "sources").Items() {
			names[source.At("secret", "name").Text()] = true
		}
	}
	for _, container := range slices.Concat(spec.Get("initContainers").Items(), spec.Get("containers").Items()) {
		for _, from := range container.Get("envFrom").Items() {
			names[from.At("secretRef", "name").Text()] = true
		}
		for _, variable := range container.Get("env").Items() {
			names[variable.At("valueFrom", "secretKeyRef", "name").Text()] = true
		}
	}
	delete(names, "")
	return names
}
