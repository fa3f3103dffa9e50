package workload

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// reference matches a variable or command in a partly known value.
var reference = regexp.MustCompile("\\$\\(\\(.*?\\)\\)|\\$\\([^)]*\\)|\\$\\{[^}]*\\}|\\$\\w+|`[^`]*`")

// Advertised returns the HOST:PORT that a Kafka process advertises, by listener name. Unknown parts
// are HiddenPart. fqdn is the host that Kafka uses if none is set. If complete is true, no other
// listener is advertised.
func (p *Process) Advertised(fqdn string) (addresses map[string]string, complete bool) {
	setting, set := p.Property("advertised.listeners")
	if !set && !p.Complete() {
		return nil, false
	}
	if !set || setting.Known && strings.TrimSpace(setting.Value) == "" {
		setting, _ = p.Property("listeners")
	}
	text := setting.Value
	if !setting.Known {
		if !reference.MatchString(setting.Shape) {
			return nil, false // something later may replace the value
		}
		text = reference.ReplaceAllStringFunc(setting.Shape, func(written string) string {
			if variable, _ := p.Variable(strings.Trim(written, "$(){}")); variable.Known && variable.Value != "" {
				return variable.Value
			}
			return HiddenPart
		})
	}
	addresses = map[string]string{}
	listeners := ReadListeners(text)
	for _, listener := range listeners {
		if !setting.Known && p.isContested(listener.Name, setting.Shape) {
			listener.Host = HiddenPart
		}
		port := HiddenPart
		if listener.Port != 0 {
			port = strconv.Itoa(listener.Port)
		}
		addresses[listener.Name] = net.JoinHostPort(cmp.Or(strings.Trim(listener.Host, "[]"), fqdn), port)
	}
	return addresses, setting.Known && len(listeners) == strings.Count(text, ",")+1
}

// isContested reports whether a script may leave advertised.listeners with another address for a
// listener than the one in written.
func (p *Process) isContested(listener, written string) bool {
	entries := func(text string) []Listener {
		return slices.DeleteFunc(ReadListeners(text), func(other Listener) bool { return other.Name != listener })
	}
	own := entries(written)
	return slices.ContainsFunc(p.file.rivals["advertised.listeners"], func(rival string) bool { return !slices.Equal(entries(rival), own) })
}
