package workload

import (
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// hasContract reports whether the container runs a release that reads the distribution's variables.
func (p *Process) hasContract() bool {
	markers := p.Distribution.Environment.OnlyWith
	return len(markers) == 0 || slices.ContainsFunc(markers, func(name string) bool {
		_, set := p.Variable(name)
		return set
	})
}

// securityProtocol computes a client's security protocol as its start script does.
func (p *Process) securityProtocol(from *catalogue.Security) Setting {
	protocol := Setting{Known: true, Source: script.FromDefault}
	enabled := func(names []string, by func(value string) bool) (found bool) {
		for _, name := range names {
			variable, set := p.Variable(name)
			if !set {
				protocol.Known = protocol.Known && !p.Bringer(name)
				continue
			}
			protocol.Known = protocol.Known && variable.Known
			protocol.Place, protocol.Source = variable.Place, script.FromEnv
			found = found || by(variable.Value)
		}
		return found
	}
	sasl := enabled(from.SASL, func(value string) bool { return value != "" })
	tls := enabled(from.TLS, func(value string) bool { return value == "true" })
	if !protocol.Known {
		return protocol
	}
	// Releases from before the variables existed have a fixed protocol.
	if fixed, ok := p.byDefault(from.Property); ok && protocol.Source == script.FromDefault {
		return fixed
	}
	protocol.Value = "PLAINTEXT"
	if tls {
		protocol.Value = "SSL"
	}
	if sasl {
		protocol.Value = "SASL_" + protocol.Value
	}
	return protocol
}
