// Package target parses the addresses that sluice-wait probes, as written in an annotation or on
// its command line.
package target

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// Protocol is the protocol used to probe a target.
type Protocol string

// The protocols.
const (
	// Kafka expects a broker or controller to answer an ApiVersions request, which needs no
	// authentication.
	Kafka Protocol = "kafka"
	// ZooKeeper expects a server to grant a session, which requires a quorum.
	ZooKeeper Protocol = "zookeeper"
	// TLS expects a ServerHello. The certificate is not verified.
	TLS Protocol = "tls"
)

// Input limits.
const (
	maxGroups  = 16
	maxTargets = 64
	maxHost    = 253 // RFC 1035
)

// Target is an address to probe.
type Target struct {
	Protocol Protocol
	// Host is a hostname or an IP address, without brackets.
	Host string
	Port uint16
}

// Address returns host:port.
func (t Target) Address() string {
	return net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port)))
}

// String returns protocol://host:port, which Parse accepts.
func (t Target) String() string { return string(t.Protocol) + "://" + t.Address() }

// Parse parses [protocol://]host:port. The default protocol is Kafka.
func Parse(text string) (Target, error) {
	protocol, address, named := strings.Cut(text, "://")
	if !named {
		protocol, address = string(Kafka), text
	}
	target := Target{Protocol: Protocol(protocol)}
	switch target.Protocol {
	case Kafka, ZooKeeper, TLS:
	default:
		return Target{}, fmt.Errorf("%q: unknown protocol %q; use kafka, zookeeper or tls", text, protocol)
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return Target{}, fmt.Errorf("%q: expected host:port", text)
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || number == 0 {
		return Target{}, fmt.Errorf("%q: the port must be a number from 1 to 65535", text)
	}
	target.Host, target.Port = host, uint16(number)
	if !isHost(host) {
		return Target{}, fmt.Errorf("%q: %q is not a valid hostname or IP address", text, host)
	}
	return target, nil
}

// isHost reports whether host is an IP address or a plausible hostname. Underscores are allowed,
// because some resolvers accept them.
func isHost(host string) bool {
	if _, err := netip.ParseAddr(host); err == nil {
		return true
	}
	if len(host) == 0 || len(host) > maxHost || host[0] == '.' || strings.Contains(host, "..") {
		return false
	}
	for _, c := range []byte(host) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '-', c == '_', c == '.':
		default:
			return false
		}
	}
	return true
}

// Group is a set of targets of which one must respond, like Kafka's bootstrap.servers.
type Group []Target

// String returns the comma-separated targets, which ParseGroup accepts.
func (g Group) String() string {
	texts := make([]string, len(g))
	for i, target := range g {
		texts[i] = target.String()
	}
	return strings.Join(texts, ",")
}

// ParseGroup parses comma-separated targets. The error lists every invalid one.
func ParseGroup(text string) (Group, error) {
	var group Group
	var failed []error
	for part := range strings.SplitSeq(text, ",") {
		target, err := Parse(strings.TrimSpace(part))
		if err != nil {
			failed = append(failed, err)
			continue
		}
		group = append(group, target)
	}
	if len(group) > maxTargets {
		failed = append(failed, fmt.Errorf("too many targets in a group: %d, the limit is %d", len(group), maxTargets))
	}
	if len(failed) > 0 {
		return nil, errors.Join(failed...)
	}
	return group, nil
}

// ParseGroups parses semicolon-separated groups, each of which must respond.
func ParseGroups(text string) ([]Group, error) {
	var groups []Group
	var failed []error
	for part := range strings.SplitSeq(text, ";") {
		if strings.TrimSpace(part) == "" {
			continue
		}
		group, err := ParseGroup(part)
		failed = append(failed, err)
		groups = append(groups, group)
	}
	switch {
	case len(groups) == 0:
		failed = append(failed, errors.New("no target given"))
	case len(groups) > maxGroups:
		failed = append(failed, fmt.Errorf("too many groups: %d, the limit is %d", len(groups), maxGroups))
	}
	if err := errors.Join(failed...); err != nil {
		return nil, err
	}
	return groups, nil
}
