package links

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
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
}

// Address is a host and port.
type Address struct {
	Host string
	Port int
}

// maxAddresses limits the addresses extracted from one text.
const maxAddresses = 1000

var (
	// addressForm matches HOST:PORT in URLs, lists and properties.
	addressForm = regexp.MustCompile(`([A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?):([0-9]{2,5})\b`)
	// identityForm captures the service account of a SPIFFE ID.
	identityForm = regexp.MustCompile(`spiffe://[^/\s"']+/(ns/[a-z0-9-]+/sa/[a-z0-9.-]+)`)
	// loginForm captures the username in a client's JAAS configuration, unless it comes from a
	// variable.
	loginForm = regexp.MustCompile(`(?:Plain|Scram)LoginModule\s+required[^;]*?\busername\s*=\s*\\?["']([^"'\\$]+)\\?["']`)
)

// NewClient collects the addresses that an end's pods may connect to, from the environment
// variables and command lines of its containers and from the ConfigMaps it uses. w is the
// recognized workload, or nil.
func NewClient(ctx context.Context, end *End, w *workload.Workload, state surroundings.Surroundings) *Client {
	client := &Client{End: end, targets: map[string]bool{}, unresolved: map[string]bool{}}
	if w != nil {
		client.Processes = w.Processes
	}
	spec := end.Pod.Get("spec")
	read := func(text string) { client.read(ctx, text, state) }
	eachText(spec, read)
	client.Secrets = referencedNames(spec, secretReferences)
	for _, name := range slices.Sorted(maps.Keys(referencedNames(spec, configMapReferences))) {
		found, _ := state.ConfigMap(ctx, end.Object.Namespace, name)
		for _, key := range slices.Sorted(maps.Keys(found.Data)) {
			read(found.Data[key].Value)
		}
	}
	return client
}

// NewAsking returns a client that connects to the addresses in text.
func NewAsking(ctx context.Context, end *End, text string, state surroundings.Surroundings) *Client {
	client := &Client{End: end, targets: map[string]bool{}, unresolved: map[string]bool{}}
	client.read(ctx, text, state)
	return client
}

// ServesKafka reports whether the workload runs brokers or controllers.
func (c *Client) ServesKafka() bool {
	return slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() })
}

// eachText calls read with every string under node. It skips images, which the kubelet pulls, and
// the sidecar, whose connection to istiod does not go through the mesh.
func eachText(node *document.Node, read func(text string)) {
	if node != nil && node.Key == "image" || node.Get("name").Text() == "istio-proxy" && node.Get("image") != nil {
		return
	}
	if text := node.Text(); text != "" {
		read(text)
	}
	for _, children := range [][]*document.Node{node.Entries(), node.Items()} {
		for _, child := range children {
			eachText(child, read)
		}
	}
}

// commentForm matches comment lines in a configuration file.
var commentForm = regexp.MustCompile(`(?m)^[ \t]*#.*$`)

// read extracts addresses, SPIFFE IDs and usernames from text.
func (c *Client) read(ctx context.Context, text string, state surroundings.Surroundings) {
	if strings.Contains(text, "#") {
		text = commentForm.ReplaceAllString(text, "")
	}
	for _, found := range addressForm.FindAllStringSubmatch(text, maxAddresses) {
		if port, err := strconv.ParseUint(found[2], 10, 16); err == nil && len(c.Dials) < maxAddresses {
			if at := (Address{found[1], int(port)}); !slices.Contains(c.Dials, at) {
				c.Dials = append(c.Dials, at)
			}
		}
		if host, known := mesh.ResolveHost(ctx, state, found[1], c.Object.Namespace); known == surroundings.Found {
			c.targets[targetOf(host.Namespace, host.Name, found[2])] = true
			continue
		}
		for _, host := range mesh.Meanings(found[1], c.Object.Namespace) {
			c.unresolved[targetOf(host.Namespace, host.Name, found[2])] = true
		}
	}
	for _, found := range identityForm.FindAllStringSubmatch(text, maxAddresses) {
		if !slices.Contains(c.Accounts, found[1]) {
			c.Accounts = append(c.Accounts, found[1])
		}
	}
	for _, found := range loginForm.FindAllStringSubmatch(text, maxAddresses) {
		if !slices.Contains(c.Logins, found[1]) {
			c.Logins = append(c.Logins, found[1])
		}
	}
}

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

// references holds the field paths by which a pod refers to objects of one kind: in a volume, a
// projected volume source, envFrom and env.
type references struct{ volume, source, from, variable []string }

var (
	configMapReferences = references{[]string{"configMap", "name"}, []string{"configMap", "name"}, []string{"configMapRef", "name"}, []string{"valueFrom", "configMapKeyRef", "name"}}
	secretReferences    = references{[]string{"secret", "secretName"}, []string{"secret", "name"}, []string{"secretRef", "name"}, []string{"valueFrom", "secretKeyRef", "name"}}
)

// referencedNames returns the names of the ConfigMaps or Secrets that a pod uses.
func referencedNames(spec *document.Node, by references) map[string]bool {
	names := map[string]bool{}
	for _, volume := range spec.Get("volumes").Items() {
		names[volume.At(by.volume...).Text()] = true
		for _, source := range volume.At("projected", "sources").Items() {
			names[source.At(by.source...).Text()] = true
		}
	}
	for _, container := range slices.Concat(spec.Get("initContainers").Items(), spec.Get("containers").Items()) {
		for _, from := range container.Get("envFrom").Items() {
			names[from.At(by.from...).Text()] = true
		}
		for _, variable := range container.Get("env").Items() {
			names[variable.At(by.variable...).Text()] = true
		}
	}
	delete(names, "")
	return names
}
