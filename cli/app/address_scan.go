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

// brokerMark is among the addresses if the inputs mention Kafka or a listener setting.
const brokerMark = ""

var brokerWords = []string{"kafka", "KAFKA", "advertised.listeners", "ADVERTISED_LISTENERS"}

// read adds the addresses found in data.
func (a addresses) read(data []byte) {
	if slices.ContainsFunc(brokerWords, func(word string) bool { return bytes.Contains(data, []byte(word)) }) {
		a[brokerMark] = struct{}{}
	}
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

// mayFail reports whether an address names a Service that does not expose that port, or any Service
// if the inputs may have a broker. Such a connection can fail regardless of policies.
func (a addresses) mayFail(state *surroundings.Files) bool {
	_, hasBroker := a[brokerMark]
	for address := range a {
		host, number, _ := net.SplitHostPort(address)
		port, _ := strconv.Atoi(number)
		for _, candidate := range mesh.Meanings(host, "") {
			if slices.ContainsFunc(state.Offers(candidate.Name), func(service surroundings.ServicePorts) bool {
				return (candidate.Namespace == "" || candidate.Namespace == service.Namespace) && (hasBroker || !service.Headless && !slices.Contains(service.Ports, port))
			}) {
				return true
			}
		}
	}
	return false
}
