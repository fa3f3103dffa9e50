package live

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/workload"
)

// meshIdentity stands for the protocol of a listener that expects the PROXY header.
const meshIdentity = "mesh identity"

// listener is a port on which a broker serves clients. Its name and protocol are empty if the config
// does not show them.
type listener struct {
	workload.Listener
	protocol string
}

func (l listener) String() string {
	return nodeidentity.Describe([]workload.Listener{l.Listener}) + " (" + cmp.Or(l.protocol, "unknown protocol") + ")"
}

// listeners returns the broker's client listeners. The inter-broker listener comes last, because it
// often takes other credentials. For a dedicated controller it returns the controller listeners.
func (b *Broker) listeners() (all []listener) {
	setting, _ := b.Process.Property("listeners")
	configured := workload.ReadListeners(setting.Written())
	protocols, _ := b.Process.Protocols(configured)
	for _, port := range nodeidentity.Ports(b.Pod) {
		if !slices.ContainsFunc(configured, func(l workload.Listener) bool { return l.Port == port }) {
			configured = append(configured, workload.Listener{Port: port})
		}
	}
	controlPlane, _ := b.Process.Property("control.plane.listener.name")
	notForClients := append(slices.Clone(b.Process.ControllerListeners()), strings.ToUpper(controlPlane.Value))
	if b.Process.Role == catalogue.Controller {
		notForClients = nil
	}
	var internal []listener
	for _, each := range configured {
		switch one := (listener{each, cmp.Or(b.identityOn(each), protocols.Of(each.Name))}); {
		case one.Port == 0, one.Name != "" && slices.Contains(notForClients, one.Name):
		case slices.Contains(b.Process.NodeListeners(), one.Name):
			internal = append(internal, one)
		default:
			all = append(all, one)
		}
	}
	return append(all, internal...)
}

// identityOn returns meshIdentity if the listener expects the header. The label is there even if
// the config cannot be read.
func (b *Broker) identityOn(l workload.Listener) string {
	factory, _ := b.Process.ForListener(l.Name, identity.EngineFactoryProperty)
	if slices.Contains(nodeidentity.Ports(b.Pod), l.Port) || strings.HasSuffix(strings.TrimSpace(factory.Value), ".MeshIdentitySslEngineFactory") {
		return meshIdentity
	}
	return ""
}

// chooseListener returns the listener with the wanted name or port, if set, that a client with that
// security protocol can use. A client without TLS and SASL prefers mesh identity.
func (b *Broker) chooseListener(wanted, protocol string) (listener, error) {
	all := b.listeners()
	candidates := slices.DeleteFunc(slices.Clone(all), func(l listener) bool {
		return wanted != "" && !strings.EqualFold(l.Name, wanted) && strconv.Itoa(l.Port) != wanted
	})
	if port, err := strconv.ParseUint(wanted, 10, 16); err == nil && port > 0 && len(candidates) == 0 {
		return listener{Listener: workload.Listener{Port: int(port)}}, nil
	}
	usable := []string{protocol, ""}
	if protocol == "PLAINTEXT" {
		usable = []string{meshIdentity, protocol, ""}
	}
	for _, protocol := range usable {
		if at := slices.IndexFunc(candidates, func(l listener) bool { return l.protocol == protocol }); at >= 0 {
			return candidates[at], nil
		}
	}
	switch {
	case len(all) == 0:
		return listener{}, fmt.Errorf("cannot determine the listeners of %s; check the permission to get its ConfigMaps, or pass a port with --listener", b.Object)
	case len(candidates) == 0:
		return listener{}, fmt.Errorf("--listener: %s has no client listener %s, only %s", b.Object, wanted, describe(all))
	case protocol == "PLAINTEXT":
		return listener{}, fmt.Errorf("%s needs TLS or SASL on %s; pass the client properties with --command-config", b.Object, describe(candidates))
	default:
		return listener{}, fmt.Errorf("--command-config sets security.protocol=%s, but %s listens on %s; change it, or omit --command-config for mesh identity or plaintext", protocol, b.Object, describe(candidates))
	}
}

func describe(listeners []listener) string {
	names := make([]string, len(listeners))
	for i, one := range listeners {
		names[i] = one.String()
	}
	return strings.Join(names, ", ")
}

// serverName returns the name that the listener's certificate should have: the advertised host, or
// else the pod's DNS name.
func (b *Broker) serverName(l listener) string {
	name := b.Object.Name
	if subdomain := b.Pod.At("spec", "subdomain").Text(); subdomain != "" {
		name = cmp.Or(b.Pod.At("spec", "hostname").Text(), name) + "." + subdomain + "." + b.Object.Namespace + ".svc.cluster.local"
	}
	advertised, _ := b.Process.Advertised(name)
	if host, _, err := net.SplitHostPort(advertised[l.Name]); err == nil && host != "" && !strings.Contains(host, workload.HiddenPart) {
		return host
	}
	return name
}
