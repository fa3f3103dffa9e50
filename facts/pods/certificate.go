package pods

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// certificateTable is the fact table of a Certificate of cert-manager's whose Secret a
// process has.
var certificateTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Certificate)},
		"always the same",
		(*certificate).subject, (*certificate).root),
	facts.Text("container", nil,
		"the name of the container that has its Secret",
		(*certificate).containerName, (*certificate).mountPlace),
	facts.Text("certificate", nil,
		"the name of the Certificate",
		(*certificate).certificateName, (*certificate).root),
	facts.Text("renewal_arrives", []string{"yes", "no", "unknown"},
		"whether the process takes a renewed certificate: by itself, or because something restarts the pod",
		(*certificate).renewalArrives, (*certificate).mountPlace),
	facts.Text("lacking_name", nil,
		"the host that a listener with TLS advertises and the Certificate does not name; empty when there is none",
		(*certificate).lackingName, (*certificate).namesPlace),
	facts.Boolean("lacks_client_usage",
		"whether it is for servers alone, and nodes use it as clients of each other",
		(*certificate).lacksClientUsage, (*certificate).usagesPlace),
}

// certificate is a Certificate, and the process that has its Secret.
type certificate struct {
	*process
	object facts.Home
	mount  *document.Node
	// only is true when the process has no other one.
	only bool
}

// certificates finds those of cert-manager's that the processes of a pod have.
func (p *pod) certificates(ctx context.Context, all []facts.Instance, around surroundings.Surroundings) []facts.Instance {
	volumes := p.secretVolumes()
	if len(volumes) == 0 {
		return all
	}
	objects, _ := around.Objects(ctx, surroundings.Certificate, p.Object.Namespace)
	for _, one := range p.processes {
		var held []*certificate
		for _, object := range objects {
			secret := object.Root.At("spec", "secretName").Text()
			for _, mount := range one.Container.Get("volumeMounts").Items() {
				if secret != "" && slices.Contains(volumes[mount.Get("name").Text()], secret) {
					held = append(held, &certificate{process: one, object: facts.HomeOf(object, p.Object.Namespace), mount: mount})
				}
			}
		}
		for _, c := range held {
			c.only = !slices.ContainsFunc(held, func(other *certificate) bool { return other.object.Root != c.object.Root })
			all = append(all, c)
		}
	}
	return all
}

// secretVolumes are the names of the Secrets in each volume.
func (p *pod) secretVolumes() map[string][]string {
	found := map[string][]string{}
	for _, volume := range p.Pod.At("spec", "volumes").Items() {
		name := volume.Get("name").Text()
		if secret := volume.At("secret", "secretName").Text(); secret != "" {
			found[name] = append(found[name], secret)
		}
		for _, source := range volume.At("projected", "sources").Items() {
			if secret := source.At("secret", "name").Text(); secret != "" {
				found[name] = append(found[name], secret)
			}
		}
	}
	return found
}

func (c *certificate) Named() facts.Subject { return facts.Certificate }
func (c *certificate) Called() string       { return c.object.Name.String() }

func (c *certificate) subject() any            { return string(facts.Certificate) }
func (c *certificate) root() facts.Place       { return facts.Place{Node: c.object.Root, In: &c.object} }
func (c *certificate) mountPlace() facts.Place { return facts.At(c.mount) }
func (c *certificate) certificateName() any    { return c.object.Name.Name }

// reloaderAnnotations are of controllers that restart a pod when its Secret changes.
const reloaderAnnotations = "reloader.stakater.com/"

func (c *certificate) renewalArrives() any {
	for _, annotations := range []*document.Node{c.Pod.At("metadata", "annotations"), c.Root.At("metadata", "annotations")} {
		for _, annotation := range annotations.Entries() {
			if strings.Contains(annotation.Key, reloaderAnnotations) {
				return string(mesh.Yes)
			}
		}
	}
	switch {
	case c.Owner != nil:
		return string(mesh.Unknown) // an operator may see to it
	case c.Role != catalogue.ZooKeeper:
		return string(mesh.No)
	case c.mount.Get("subPath") != nil:
		return string(mesh.No) // such a file stays what it was
	}
	_, quorum := c.zooKeeperOption("sslQuorumReloadCertFiles", isTrueText)
	_, clients := c.zooKeeperOption("client.certReload", isTrueText)
	if quorum || clients {
		return string(mesh.Yes)
	}
	return string(mesh.No)
}

func isTrueText(text string) bool { return facts.IsOneOf(strings.TrimSpace(text), "true") }

// isOf reports whether a listener shows this Certificate: its key store is where the Secret
// is mounted. One that is in no Secret, or cannot be seen, is made of the only Certificate
// that there is; of several nobody knows which.
func (c *certificate) isOf(listener string) bool {
	volume := c.VolumeAt(c.Container, c.listenerProperty(listener, keyStoreProperty)).Get("name").Text()
	if len(c.secretVolumes()[volume]) == 0 {
		return c.only
	}
	return volume == c.mount.Get("name").Text()
}

// advertisedHosts are the hosts under which the listeners that show it are reached.
func (c *certificate) advertisedHosts() (hosts []string) {
	read := c.listening()
	setting, _ := c.Property("advertised.listeners")
	for _, listener := range workload.ReadListeners(setting.Written()) {
		if strings.HasSuffix(read.protocols.Of(listener.Name), "SSL") && listener.Host != "" && c.isOf(listener.Name) {
			hosts = append(hosts, listener.Host)
		}
	}
	return hosts
}

func (c *certificate) lackingName() any {
	if !c.Role.ServesKafka() {
		return ""
	}
	var names []string
	for _, name := range c.object.Root.At("spec", "dnsNames").Items() {
		names = append(names, name.Text())
	}
	if common := c.object.Root.At("spec", "commonName").Text(); len(names) == 0 && common != "" {
		names = []string{common}
	}
	for _, host := range c.advertisedHosts() {
		if !slices.ContainsFunc(names, func(name string) bool { return covers(name, host) }) {
			return host
		}
	}
	return ""
}

// covers reports whether a name of a certificate is one for a host, whose first label may
// be out of sight: then any name beside it will do.
func covers(name, host string) bool {
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return true // addresses are another field
	}
	label, rest, dotted := strings.Cut(host, ".")
	if strings.ContainsAny(rest, "$`") || !dotted && strings.ContainsAny(host, "$`") {
		return true
	}
	first, behind, _ := strings.Cut(name, ".")
	if strings.ContainsAny(label, "$`") {
		return strings.EqualFold(behind, rest)
	}
	return strings.EqualFold(name, host) || first == "*" && dotted && strings.EqualFold(behind, rest)
}

func (c *certificate) namesPlace() facts.Place { return c.inCertificate("spec", "dnsNames") }

// inCertificate is a place of the Certificate, rather than of the pod.
func (c *certificate) inCertificate(keys ...string) facts.Place {
	at := facts.Nearest(c.object.Root, keys...)
	at.In = &c.object
	return at
}

func (c *certificate) lacksClientUsage() any {
	usages := c.object.Root.At("spec", "usages").Items()
	has := func(usage string) bool {
		return slices.ContainsFunc(usages, func(u *document.Node) bool { return u.Text() == usage })
	}
	if !c.Role.ServesKafka() || !has("server auth") || has("client auth") {
		return false
	}
	read := c.listening()
	for _, name := range c.NodeListeners() {
		if read.known && read.protocols.Of(name) == "SSL" && c.asksCertificate(name) != mesh.No && c.isOf(name) {
			return true
		}
	}
	return false
}

func (c *certificate) usagesPlace() facts.Place { return c.inCertificate("spec", "usages") }
