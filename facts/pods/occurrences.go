package pods

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/model/broker"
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
		return inProperties(fact, p.findItems(p.versionProperties(), isBrokenVersion))
	case "broken_cipher":
		return inProperties(fact, p.findItems(p.cipherProperties(), isBrokenCipher))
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
		return p.laxPorts()
	case "super_users_anonymous", "lacks_client_policy":
		return about.AndEach(p.anonymousListeners())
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

// inProperties names each value with its property, which may be that of one listener.
func inProperties(fact string, found []propertyItem) (all []about.Item) {
	for _, one := range found {
		all = append(all, about.Item{fact: one.value, "property": one.property})
	}
	return all
}

// laxPorts returns the plaintext ports that may not require mTLS. One on which it is disabled has a
// second item, so that disabling it is new and enabling it is not.
func (p *process) laxPorts() (all []about.Item) {
	for port, mode := range p.plaintextModes {
		if mode != "strict" {
			all = append(all, about.Item{"plain_port": strconv.Itoa(port)})
		}
		if mode == "disable" {
			all = append(all, about.Item{"plain_port": strconv.Itoa(port), "plain_mtls": mode})
		}
	}
	return all
}

// anonymousListeners returns the listeners that do not authenticate their clients.
func (p *process) anonymousListeners() (all []about.Item) {
	for _, listener := range p.knownListeners() {
		if !listener.MeshIdentity && p.authOf(&listener) == broker.AuthNone {
			all = append(all, about.Item{"listener": listener.Name})
		}
	}
	return all
}

// Occurrences implements about.Lister.
func (s *service) Occurrences(fact string) (all []about.Item) {
	for _, port := range s.ports() {
		if fact == "clients_refused" && s.refuses(port) || fact == "client_tls" && s.mtlsOf(s.target(port)) == "strict" && slices.Contains(s.serverPorts(), port) {
			all = append(all, about.Item{"port": strconv.Itoa(s.target(port))})
		}
	}
	if fact == "client_tls" {
		return about.AndEach(all)
	}
	return all
}

// Occurrences implements about.Lister.
func (c *certificate) Occurrences(fact string) []about.Item {
	if fact != "lacking_name" {
		return nil
	}
	return about.Values(fact, c.lackingNames())
}

// Occurrences implements about.Lister. A server's JAAS config has a password for each of its users.
func (c *credential) Occurrences(fact string) (users []about.Item) {
	if fact != "form" {
		return nil
	}
	for _, found := range jaasSecret.FindAllStringSubmatch(c.jaas, -1) {
		option, _, _ := strings.Cut(found[0], "=")
		if user, ok := strings.CutPrefix(strings.TrimSpace(option), "user_"); ok && isLiteralSecret(found[1]) {
			users = append(users, about.Item{"user": user})
		}
	}
	return about.AndEach(users)
}
