package pods

import (
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/about"
	"github.com/sluice-dev/sluice/mesh"
)

// first returns the first of a list, or the zero value.
func first[T any](all []T) (one T) {
	if len(all) > 0 {
		return all[0]
	}
	return one
}

// Occurrences implements about.Lister.
func (p *process) Occurrences(fact string) []about.Item {
	switch fact {
	case "super_user_malformed":
		return about.Values(fact, p.superUsersWith(lacksType))
	case "super_users_joined":
		return about.Values(fact, p.superUsersWith(isJoinedByComma))
	case "super_user_default_account":
		return about.Values(fact, p.superUsersWith(p.isDefaultAccount))
	case "super_user_gateway":
		return about.Values(fact, p.superUsersWith(mesh.IsGateway))
	case "super_user_spiffe":
		return about.Values(fact, p.superUsersWith(isSPIFFE))
	case "waypoint":
		return about.Each(fact, p.superUsersWith(p.isWaypoint), p.waypointOf)
	case "unknowable_account":
		return about.Each(fact, p.unmatchedGrants(), func(g Grant) string { return g.Principal.Text })
	case "disagreement":
		return about.Each(fact, p.disagreements(), func(d disagreement) string { return d.property })
	case "broken_tls_version":
		return about.Each(fact, p.findItems(p.versionProperties(), isBrokenVersion), func(i propertyItem) string { return i.value })
	case "broken_cipher":
		return about.Each(fact, p.findItems(p.cipherProperties(), isBrokenCipher), func(i propertyItem) string { return i.value })
	case "capability":
		return about.Each(fact, p.addedCapabilities(), (*document.Node).Text)
	case "host_namespace":
		return about.Each(fact, p.sharedNamespaces(), func(n *document.Node) string { return n.Key })
	case "pod_security_breach":
		return about.Each(fact, p.restrictedViolations(), func(v violation) string { return v.text })
	case "unreachable_member":
		return about.Each(fact, p.unreachableMembers(), func(u unreachable) string { return u.name })
	case "temporary_data":
		return about.Each(fact, p.temporaryDirectories(), func(d dataDirectory) string { return d.path })
	case "copied":
		return about.Values(fact, p.replication().what)
	case "address_limit":
		return about.Values(fact, p.addressLimitsSet())
	case "tcp_probe":
		return about.Values(fact, p.tcpProbes())
	case "refused_probe":
		return about.Each(fact, p.rejectedRequests(), func(r request) string { return r.name })
	default:
		return p.listenerOccurrences(fact)
	}
}

// listenerOccurrences is Occurrences for the facts about listeners and ports.
func (p *process) listenerOccurrences(fact string) []about.Item {
	number := func(port placedPort) string { return strconv.Itoa(port.number) }
	switch fact {
	case "open_listener":
		var all []about.Item
		for _, exposed := range p.exposedListeners() {
			all = append(all, about.Item{fact: exposed.listener, "open_listener_refuses": about.Text(exposed.refuses)})
		}
		return all
	case "password_listener_in_clear":
		return about.Values(fact, p.clearPasswordListeners())
	case "advertised_name":
		return about.Each(fact, p.unknownAddresses(), func(a advertisement) string { return a.name })
	case "shared_name":
		return about.Values(fact, p.sharedNames())
	case "tells_localhost":
		return about.Values(fact, p.localhostListeners())
	case "unreached_listener":
		return about.Each(fact, p.unreachedListeners(), func(l boundListener) string { return l.name })
	case "plain_port":
		_, ports := p.weakestPlaintextPorts()
		return about.Each(fact, ports, strconv.Itoa)
	case "excluded_port":
		var all []about.Item
		for _, excluded := range p.exclusions() {
			all = append(all, about.Item{fact: strconv.Itoa(excluded.end.port), "excluded_way": excluded.way})
		}
		return all
	case "reserved_port":
		return about.Each(fact, p.reservedInUse(), number)
	case "host_port":
		return about.Each(fact, p.hostPorts(), number)
	case "tls_inside":
		return about.Each(fact, p.tlsInsidePorts(), strconv.Itoa)
	case "headerless_port":
		return about.Each(fact, p.headerlessPorts(), strconv.Itoa)
	default:
		return nil
	}
}

// Occurrences implements about.Lister.
func (c *certificate) Occurrences(fact string) []about.Item {
	if fact != "lacking_name" {
		return nil
	}
	return about.Values(fact, c.lackingNames())
}
