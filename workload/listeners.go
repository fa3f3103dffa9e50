package workload

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// Listener is one entry of a Kafka listeners property.
type Listener struct {
	// Name is the listener name in uppercase, as Kafka compares it.
	Name string
	// Host is empty for a listener on all addresses.
	Host string
	// Port is 0 if it is a variable reference, as it may be in the result of Setting.Written.
	Port int
}

// listenerName normalizes a listener name as Kafka's ListenerName.normalised does.
func listenerName(name string) string { return strings.ToUpper(name) }

// ReadListeners parses a listeners value, omitting entries that Kafka would reject.
func ReadListeners(listeners string) []Listener {
	var read []Listener
	for entry := range strings.SplitSeq(listeners, ",") {
		name, host, number, ok := splitListener(entry)
		port, err := strconv.Atoi(number)
		// A variable reference may expand to a valid port.
		if ok && (err == nil || strings.Contains(number, "$")) {
			read = append(read, Listener{listenerName(name), host, port})
		}
	}
	return read
}

// RebindListeners removes the host from the named listeners, which makes Kafka bind them to all
// addresses: "CONTROLLER://kafka-0:9093" becomes "CONTROLLER://:9093". The names must be uppercase.
// changed is false if no listener needed the change.
func RebindListeners(listeners string, names []string) (rebound string, changed bool) {
	entries := strings.Split(listeners, ",")
	for i, entry := range entries {
		name, host, port, ok := splitListener(entry)
		if !ok || !slices.Contains(names, listenerName(name)) || listensOnAll(host) {
			continue
		}
		start := strings.Index(entry, "://") + len("://")
		entries[i], changed = entry[:start]+":"+port, true
	}
	return strings.Join(entries, ","), changed
}

// NamesListeners reports whether a listeners value has an entry for each of the uppercase names.
func NamesListeners(listeners string, names []string) bool {
	for _, wanted := range names {
		if !slices.ContainsFunc(strings.Split(listeners, ","), func(entry string) bool {
			name, _, _, ok := splitListener(entry)
			return ok && listenerName(name) == wanted
		}) {
			return false
		}
	}
	return true
}

// splitListener splits NAME://host:port. The host may be empty or a bracketed IPv6 address.
func splitListener(entry string) (name, host, port string, ok bool) {
	name, address, ok := strings.Cut(strings.TrimSpace(entry), "://")
	if !ok {
		return "", "", "", false
	}
	colon := strings.LastIndexByte(address, ':')
	if colon < 0 {
		return "", "", "", false
	}
	return name, address[:colon], strings.TrimSpace(address[colon+1:]), true
}

// listensOnAll reports whether host is a wildcard address.
func listensOnAll(host string) bool {
	return host == "" || host == "0.0.0.0" || host == "[::]"
}

// IsLoopback reports whether host is localhost or a loopback address.
func IsLoopback(host string) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return strings.EqualFold(host, "localhost") || err == nil && address.IsLoopback()
}
