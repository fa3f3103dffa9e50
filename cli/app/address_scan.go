package app

import (
	"bytes"
	"net"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// addresses is the set of strings in the inputs that look like HOST:PORT. It is a cheap test for
// whether tracing all connections is worthwhile.
type addresses map[string]struct{}

// read adds the addresses found in data.
func (a addresses) read(data []byte) {
	for at := 0; ; at++ {
		next := bytes.IndexByte(data[at:], ':')
		if next < 0 {
			return
		}
		at += next
		end := at + 1
		for end < len(data) && isDigit(data[end]) {
			end++
		}
		if end < at+3 || end > at+6 {
			continue // not a port; most colons follow a YAML key
		}
		start := at
		for start > 0 && isHostChar(data[start-1]) {
			start--
		}
		if start == at {
			continue
		}
		if _, known := a[string(data[start:end])]; !known {
			a[string(data[start:end])] = struct{}{}
		}
	}
}

func isHostChar(c byte) bool {
	return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z' || c == '.' || c == '-'
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// hasUnknownPort reports whether an address names a Service that does not expose that port. Such a
// connection fails regardless of policies.
func (a addresses) hasUnknownPort(state *surroundings.Files) bool {
	for address := range a {
		host, number, _ := net.SplitHostPort(address)
		port, _ := strconv.Atoi(number)
		for _, candidate := range mesh.Meanings(host, "") {
			if slices.ContainsFunc(state.Offers(candidate.Name), func(service surroundings.ServicePorts) bool {
				return (candidate.Namespace == "" || candidate.Namespace == service.Namespace) && !service.Headless && !slices.Contains(service.Ports, port)
			}) {
				return true
			}
		}
	}
	return false
}
