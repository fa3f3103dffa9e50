package live

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/workload"
)

// meshIdentity stands for the protocol of a listener that expects the PROXY header.
const meshIdentity = "mesh identity"

// listener is a port on which a broker serves clients. Its name and protocol are empty if the config
// does not show them.
type listener struct {
	workload.Listener
	protocol string
	// tokens is nil unless its clients are named after their service account tokens.
	tokens *broker.Tokens
}

func (l listener) String() string {
	return broker.Describe(broker.Listener{Listener: l.Listener}) + " (" + cmp.Or(l.protocol, "unknown protocol") + ")"
}

// listeners returns the broker's client listeners. The inter-broker listener comes last, because it
// often takes other credentials. For a dedicated controller it returns the controller listeners.
func (b *Broker) listeners() (all []listener) {
	config, labeled := broker.Of(b.Process), nodeidentity.Ports(b.Pod)
	configured := slices.Clone(config.Listeners())
	for _, port := range labeled {
		if listener := config.ListenerOn(port); listener.Name == "" {
			configured = append(configured, *listener)
		}
	}
	notForClients := append(slices.Clone(b.Process.ControllerListeners()), strings.ToUpper(config.Value(broker.ControlPlaneProperty).Text))
	if b.Process.Role == catalogue.Controller {
		notForClients = nil
	}
	var internal []listener
	for _, each := range configured {
		one := listener{Listener: each.Listener, protocol: each.Protocol}
		if each.PrincipalFrom() == broker.AuthToken {
			one.tokens = each.Tokens
		}
		if each.MeshIdentity || slices.Contains(labeled, each.Port) { // the label is there even if the config cannot be read
			one.protocol = meshIdentity
		}
		switch {
		case one.Port == 0, one.Name != "" && slices.Contains(notForClients, one.Name):
		case slices.Contains(b.Process.NodeListeners(), one.Name):
			internal = append(internal, one)
		default:
			all = append(all, one)
		}
	}
	return append(all, internal...)
}

// chooseListener returns the listener with the wanted name or port, if set, that a client with that
// security can use. A client without TLS and SASL prefers mesh identity, and uses a token last.
func (b *Broker) chooseListener(wanted string, security kafka.Options) (listener, error) {
	all, protocol := b.listeners(), security.Protocol()
	usesToken := security.NeedsToken || security.SASL != nil && security.SASL.Name() == "OAUTHBEARER"
	candidates := slices.DeleteFunc(slices.Clone(all), func(l listener) bool {
		return wanted != "" && !strings.EqualFold(l.Name, wanted) && strconv.Itoa(l.Port) != wanted
	})
	if port, err := strconv.ParseUint(wanted, 10, 16); err == nil && port > 0 && len(candidates) == 0 {
		return listener{Listener: workload.Listener{Port: int(port)}}, nil
	}
	forTokens := slices.IndexFunc(candidates, func(l listener) bool {
		return l.tokens != nil && strings.TrimPrefix(l.protocol, "SASL_") == strings.TrimPrefix(protocol, "SASL_")
	})
	if usesToken && forTokens >= 0 {
		return candidates[forTokens], nil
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
	case forTokens >= 0 && security.SASL == nil:
		return candidates[forTokens], nil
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
	return strs.Join(listeners, ", ", listener.String)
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
