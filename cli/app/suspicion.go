package app

import (
	"bytes"
	"net"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// addresses are the texts of files that look like HOST:PORT, each once. They tell at the price of a glance
// whether it is worth the while to follow the connections of all objects.
type addresses map[string]struct{}

// read takes those of a file.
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
			continue // as most colons, which stand behind a key
		}
		start := at
		for start > 0 && inHost(data[start-1]) {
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

func inHost(c byte) bool {
	return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z' || c == '.' || c == '-'
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// strays reports whether one of them is that of a Service which does not have the port: who dials it does not come
// through, whatever policies say.
func (a addresses) strays(around *surroundings.Files) bool {
	for address := range a {
		host, number, _ := net.SplitHostPort(address)
		port, _ := strconv.Atoi(number)
		for _, meant := range mesh.Meanings(host, "") {
			if slices.ContainsFunc(around.Offers(meant.Name), func(service surroundings.ServicePorts) bool {
				return (meant.Namespace == "" || meant.Namespace == service.Namespace) && !service.Headless && !slices.Contains(service.Ports, port)
			}) {
				return true
			}
		}
	}
	return false
}
