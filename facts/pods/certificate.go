package pods

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// certificateTable holds the facts about a cert-manager Certificate whose Secret a process mounts.
var certificateTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Certificate)},
		"the subject name (constant)",
		func(*certificate) any { return string(facts.Certificate) }, (*certificate).root),
	facts.Text("container", nil,
		"the name of the container that mounts its Secret",
		(*certificate).containerName, (*certificate).mountPlace),
	facts.Text("certificate", nil,
		"the name of the Certificate",
		func(c *certificate) any { return c.object.Name.Name }, (*certificate).root),
	facts.Text("renewal_arrives", []string{"yes", "no", "unknown"},
		"whether the process picks up a renewed certificate, by reloading it or because something restarts the pod",
		(*certificate).renewalArrives, (*certificate).mountPlace),
	facts.Text("lacking_name", nil,
		"a hostname that a TLS listener advertises and the Certificate does not cover; empty if there is none",
		func(c *certificate) any { return first(c.lackingNames()) }, (*certificate).namesPlace),
	facts.Boolean("lacks_client_usage",
		"whether it only allows server auth although nodes also use it as a client certificate",
		(*certificate).lacksClientUsage, (*certificate).usagesPlace),
}

// certificate is a Certificate and the process that mounts its Secret.
type certificate struct {
	*process
	object facts.Home
	mount  *document.Node
	// only is true if the process mounts no other Certificate.
	only bool
}

// certificates appends the cert-manager Certificates that the pod's processes mount to all.
func (p *pod) certificates(ctx context.Context, all []facts.Instance, state surroundings.Surroundings) []facts.Instance {
	volumes := p.secretVolumes()
	if len(volumes) == 0 {
		return all
	}
	objects, _ := state.Objects(ctx, surroundings.Certificate, p.Object.Namespace)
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

// secretVolumes maps each volume name to the Secrets that it contains.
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

func (c *certificate) root() facts.Place       { return facts.Place{Node: c.object.Root, In: &c.object} }
func (c *certificate) mountPlace() facts.Place { return facts.At(c.mount) }

// reloaderAnnotations is the annotation prefix of Stakater Reloader, which restarts pods when a
// Secret changes.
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
		return string(mesh.Unknown) // the operator may restart the pod
	case c.Role != catalogue.ZooKeeper:
		return string(mesh.No)
	case c.mount.Get("subPath") != nil:
		return string(mesh.No) // subPath mounts are never updated
	}
	_, quorum := c.zooKeeperOption("sslQuorumReloadCertFiles", isTrueText)
	_, clients := c.zooKeeperOption("client.certReload", isTrueText)
	if quorum || clients {
		return string(mesh.Yes)
	}
	return string(mesh.No)
}

func isTrueText(text string) bool { return facts.IsOneOf(strings.TrimSpace(text), "true") }

// servedBy reports whether a listener presents this Certificate, which is the case if its keystore
// is in the mounted Secret. If the keystore is unknown or not in a Secret, it is assumed to be
// built from the Certificate only if the process has no other.
func (c *certificate) servedBy(listener string) bool {
	volume := c.VolumeAt(c.Container, c.brokerConfig().ForListener(listener, keyStoreProperty).Text).Get("name").Text()
	if len(c.secretVolumes()[volume]) == 0 {
		return c.only
	}
	return volume == c.mount.Get("name").Text()
}

// advertisedHosts returns the advertised hosts of the TLS listeners that present the Certificate.
func (c *certificate) advertisedHosts() (hosts []string) {
	for _, listener := range c.brokerConfig().Advertised() {
		if own := c.brokerConfig().Listener(listener.Name); own.Certain && workload.IsTLS(own.Protocol) && listener.Host != "" && c.servedBy(listener.Name) {
			hosts = append(hosts, listener.Host)
		}
	}
	return hosts
}

func (c *certificate) lackingNames() (hosts []string) {
	if !c.Role.ServesKafka() {
		return nil
	}
	names := strs.Of(c.object.Root.At("spec", "dnsNames").Items(), (*document.Node).Text)
	if common := c.object.Root.At("spec", "commonName").Text(); len(names) == 0 && common != "" {
		names = []string{common}
	}
	for _, host := range c.advertisedHosts() {
		if !slices.ContainsFunc(names, func(name string) bool { return covers(name, host) }) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// covers reports whether a certificate name matches host. If the first label of host is a variable,
// any name in the same domain matches.
func covers(name, host string) bool {
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return true // IP addresses are listed in another field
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

// inCertificate returns a place in the Certificate instead of the pod.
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
	for _, name := range c.NodeListeners() {
		if listener := c.brokerConfig().Listener(name); listener.Certain && listener.Protocol == "SSL" && listener.Certificate != mesh.No && c.servedBy(name) {
			return true
		}
	}
	return false
}

func (c *certificate) usagesPlace() facts.Place { return c.inCertificate("spec", "usages") }
