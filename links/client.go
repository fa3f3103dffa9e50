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

// Client is a workload that may dial others, whatever it runs.
type Client struct {
	*End
	// Processes are those that are recognised in its pods.
	Processes []*workload.Process
	// Logins are the user names in its JAAS configurations, and Secrets the names of those that
	// its pods have.
	Logins  []string
	Secrets map[string]bool
	// Dials are the addresses that it names, as they are written. Some are none of others.
	Dials []Address
	// Accounts are those that its configuration names, as one does that writes ACLs.
	Accounts []string

	// targets are the ports of Services that it names, as NAMESPACE/NAME:PORT.
	targets map[string]bool
	// unseen are those of Services that are not there, or not yet: all that a name can mean.
	unseen map[string]bool
}

// Address is a host and its port.
type Address struct {
	Host string
	Port int
}

// maxAddresses bounds those of one text.
const maxAddresses = 1000

var (
	// addressForm takes hosts with a port from URLs, lists and properties.
	addressForm = regexp.MustCompile(`([A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?):([0-9]{2,5})\b`)
	// identityForm takes the account from an identity of the mesh.
	identityForm = regexp.MustCompile(`spiffe://[^/\s"']+/(ns/[a-z0-9-]+/sa/[a-z0-9.-]+)`)
	// loginForm takes the user from a client's JAAS configuration, unless a variable says it.
	loginForm = regexp.MustCompile(`(?:Plain|Scram)LoginModule\s+required[^;]*?\busername\s*=\s*\\?["']([^"'\\$]+)\\?["']`)
)

// NewClient reads whom the pods of an end may dial: every address in the variables and command lines of
// its containers, and in the ConfigMaps that it names. w is what was recognised of it, or nil.
func NewClient(ctx context.Context, end *End, w *workload.Workload, around surroundings.Surroundings) *Client {
	client := &Client{End: end, targets: map[string]bool{}, unseen: map[string]bool{}}
	if w != nil {
		client.Processes = w.Processes
	}
	spec := end.Pod.Get("spec")
	read := func(text string) { client.read(ctx, text, around) }
	eachText(spec, read)
	client.Secrets = named(spec, secretReferences)
	for _, name := range slices.Sorted(maps.Keys(named(spec, configMapReferences))) {
		found, _ := around.ConfigMap(ctx, end.Object.Namespace, name)
		for _, key := range slices.Sorted(maps.Keys(found.Data)) {
			read(found.Data[key].Value)
		}
	}
	return client
}

// NewAsking is a client whose servers are those that a text names.
func NewAsking(ctx context.Context, end *End, text string, around surroundings.Surroundings) *Client {
	client := &Client{End: end, targets: map[string]bool{}, unseen: map[string]bool{}}
	client.read(ctx, text, around)
	return client
}

// ServesKafka reports whether it runs brokers or controllers.
func (c *Client) ServesKafka() bool {
	return slices.ContainsFunc(c.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() })
}

// eachText calls read with all texts below a node. It leaves out images, which the node pulls, and the
// sidecar, whose connection to istiod does not go through the mesh.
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

// commentForm takes lines that say nothing to whoever reads a configuration.
var commentForm = regexp.MustCompile(`(?m)^[ \t]*#.*$`)

// read takes addresses of Services and identities from a text.
func (c *Client) read(ctx context.Context, text string, around surroundings.Surroundings) {
	if strings.Contains(text, "#") {
		text = commentForm.ReplaceAllString(text, "")
	}
	for _, found := range addressForm.FindAllStringSubmatch(text, maxAddresses) {
		if port, err := strconv.ParseUint(found[2], 10, 16); err == nil && len(c.Dials) < maxAddresses {
			if at := (Address{found[1], int(port)}); !slices.Contains(c.Dials, at) {
				c.Dials = append(c.Dials, at)
			}
		}
		if host, known := mesh.ResolveHost(ctx, around, found[1], c.Object.Namespace); known == surroundings.Found {
			c.targets[targetOf(host.Namespace, host.Name, found[2])] = true
			continue
		}
		for _, host := range mesh.Meanings(found[1], c.Object.Namespace) {
			c.unseen[targetOf(host.Namespace, host.Name, found[2])] = true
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

// Names reports whether it names a port of a Service, which need not be there yet.
func (c *Client) Names(namespace, service string, port int) bool {
	target := targetOf(namespace, service, strconv.Itoa(port))
	return c.targets[target] || c.unseen[target]
}

// Shares reports whether both name the same port of a Service.
func (c *Client) Shares(other *Client) bool {
	for target := range c.targets {
		if other.targets[target] {
			return true
		}
	}
	return false
}

func targetOf(namespace, service, port string) string { return namespace + "/" + service + ":" + port }

// references are the fields by which a pod names objects of a kind: in a volume, and in a source
// of a projected one, from envFrom and from a variable.
type references struct{ volume, source, from, variable []string }

var (
	configMapReferences = references{[]string{"configMap", "name"}, []string{"configMap", "name"}, []string{"configMapRef", "name"}, []string{"valueFrom", "configMapKeyRef", "name"}}
	secretReferences    = references{[]string{"secret", "secretName"}, []string{"secret", "name"}, []string{"secretRef", "name"}, []string{"valueFrom", "secretKeyRef", "name"}}
)

// named are the names of the ConfigMaps, or of the Secrets, from which a pod takes something.
func named(spec *document.Node, by references) map[string]bool {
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
