package inventory

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// Endpoint is a listener and an address that reaches it.
type Endpoint struct {
	To       pods.Address
	Listener *pods.ClientListener
	// Written is that address as the client writes it.
	Written links.Address
}

// Endpoints returns the endpoints that a client's configuration refers to, one per listener.
func (inv *Inventory) Endpoints(client *links.Client) []Endpoint {
	all := inv.endpointsMatching(func(at pods.Address) bool { return client.Names(at.Namespace, at.Service, at.Port) })
	for i := range all {
		one := &all[i]
		one.Written = links.Address{Host: strings.TrimSuffix(one.To.Service+"."+one.To.Namespace, "."), Port: one.To.Port}
		for _, address := range client.Dials {
			if address.Port == one.To.Port && slices.ContainsFunc(inv.EndpointsAt(OriginOf(client), address), func(at Endpoint) bool { return at.Listener == one.Listener }) {
				one.Written = address
				break
			}
		}
	}
	return all
}

// EndpointsOf returns the endpoints of a client at an address, or those in its configuration if the
// address is zero.
func (inv *Inventory) EndpointsOf(client *links.Client, to links.Address) []Endpoint {
	if to.Host == "" {
		return inv.Endpoints(client)
	}
	return inv.EndpointsAt(OriginOf(client), to)
}

// OriginOf returns a client as the origin of name lookups.
func OriginOf(client *links.Client) topology.Origin {
	return topology.Origin{Namespace: client.Object.Namespace, Pod: client.Pod}
}

// EndpointsAt returns the endpoints that an address resolves to for a pod.
func (inv *Inventory) EndpointsAt(from topology.Origin, to links.Address) []Endpoint {
	meanings := from.Meanings(to.Host)
	if inv.Resolve != nil {
		meanings = inv.Resolve(from, to.Host).Candidates()
	}
	all := inv.endpointsMatching(func(at pods.Address) bool {
		return at.Port == to.Port && slices.ContainsFunc(meanings, func(candidate mesh.Host) bool {
			return candidate.Namespace == at.Namespace && candidate.Name == at.Service
		})
	})
	for i := range all {
		all[i].Written = to
	}
	return all
}

func (inv *Inventory) endpointsMatching(fits func(pods.Address) bool) (all []Endpoint) {
	for i := range inv.Listeners {
		if at := slices.IndexFunc(inv.Listeners[i].Addresses, fits); at >= 0 {
			all = append(all, Endpoint{To: inv.Listeners[i].Addresses[at], Listener: &inv.Listeners[i]})
		}
	}
	return all
}

// rejections are the failures in which a connection arrives, and is not authenticated.
var rejections = []verdict.Code{
	verdict.LinkIdentityRejected, verdict.LinkWrongProtocol, verdict.LinkNoSidecar, verdict.LinkPlainToStrict, verdict.LinkTLSDisabled, verdict.LinkBypassed,
}

// Rejection returns why the brokers reject a client's connection, or "".
func (inv *Inventory) Rejection(client *links.Client, to Endpoint) (because, fix string) {
	if inv.Connect == nil || to.Written.Host == "" {
		return "", ""
	}
	for _, c := range inv.Connect(client.Object, to.Written) {
		// A policy or a missing route does not change who the client is.
		if failed := objects.Ending(c); failed != nil && slices.Contains(rejections, failed.Code) {
			return c.Because, c.Fix
		}
	}
	return "", ""
}
