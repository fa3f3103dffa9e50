package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// transportFacts describe a process's own TLS settings.
var transportFacts = []facts.Row{
	facts.Boolean("allows_broken_tls",
		"whether a property enables an insecure TLS version",
		func(p *process) any { return p.brokenVersion() != "" }, (*process).brokenVersionPlace),
	facts.Text("broken_tls_version", nil,
		"the first insecure TLS version that is enabled, such as TLSv1; empty if there is none",
		(*process).brokenVersion, (*process).brokenVersionPlace),
	facts.Boolean("allows_broken_cipher",
		"whether a property enables an insecure cipher suite",
		func(p *process) any { return p.brokenCipher() != "" }, (*process).brokenCipherPlace),
	facts.Text("broken_cipher", nil,
		"the first insecure cipher suite that is enabled; empty if there is none",
		(*process).brokenCipher, (*process).brokenCipherPlace),
	facts.Text("password_listener_in_clear", nil,
		"the first listener that uses SASL/PLAIN without TLS; empty if there is none, or in ambient mode, where the node proxy encrypts traffic",
		func(p *process) any { return first(p.clearPasswordListeners()) }, (*process).protocolsPlace),
}

// The Kafka and ZooKeeper properties that select TLS versions and cipher suites.
var (
	versionProperties = []string{"ssl.enabled.protocols", "ssl.protocol"}
	cipherProperties  = []string{"ssl.cipher.suites"}

	zooKeeperVersionProperties = []string{"ssl.enabledProtocols", "ssl.protocol", "ssl.quorum.enabledProtocols", "ssl.quorum.protocol"}
	zooKeeperCipherProperties  = []string{"ssl.ciphersuites", "ssl.quorum.ciphersuites"}
)

// brokenVersions are deprecated by RFC 7568 and RFC 8996.
var brokenVersions = []string{"SSL", "SSLv2", "SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1"}

// brokenCiphers are substrings of the names of suites with no authentication, no encryption or a
// broken cipher (RFC 7465, RFC 9325).
var brokenCiphers = []string{"_NULL_", "_anon_", "_EXPORT", "_RC4_", "_DES_", "_DES40_", "_3DES_", "_RC2_"}

func isBrokenVersion(version string) bool { return facts.IsOneOf(version, brokenVersions...) }

func isBrokenCipher(cipher string) bool {
	return slices.ContainsFunc(brokenCiphers, func(part string) bool {
		return strings.Contains(strings.ToUpper(cipher), strings.ToUpper(part))
	})
}

// findItem returns the first matching item in the given list-valued properties, and its property.
func (p *process) findItem(properties []string, fits func(string) bool) (item, property string) {
	found := first(p.findItems(properties, fits))
	return found.value, found.property
}

// propertyItem is an item of a list-valued property.
type propertyItem struct{ value, property string }

func (p *process) findItems(properties []string, fits func(string) bool) (all []propertyItem) {
	for _, property := range properties {
		for _, item := range listOf(p.textOf(property)) {
			if fits(item) {
				all = append(all, propertyItem{item, property})
			}
		}
	}
	return all
}

// listOf splits text on commas and whitespace.
func listOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' || r == '\t' })
}

func (p *process) versionProperties() []string {
	if p.Role == catalogue.ZooKeeper {
		return zooKeeperVersionProperties
	}
	return p.withListeners(versionProperties)
}

func (p *process) cipherProperties() []string {
	if p.Role == catalogue.ZooKeeper {
		return zooKeeperCipherProperties
	}
	return p.withListeners(cipherProperties)
}

// withListeners returns properties followed by their per-listener variants.
func (p *process) withListeners(properties []string) []string {
	own := p.ownListeners()
	if len(own) == 0 {
		return properties
	}
	all := slices.Clone(properties)
	for _, listener := range own {
		for _, property := range properties {
			all = append(all, workload.ListenerProperty(listener.Name, property))
		}
	}
	return all
}

func (p *process) brokenVersion() any {
	version, _ := p.findItem(p.versionProperties(), isBrokenVersion)
	return version
}

func (p *process) brokenVersionPlace() facts.Place {
	_, property := p.findItem(p.versionProperties(), isBrokenVersion)
	return p.settingPlace(property)
}

func (p *process) brokenCipher() any {
	cipher, _ := p.findItem(p.cipherProperties(), isBrokenCipher)
	return cipher
}

func (p *process) brokenCipherPlace() facts.Place {
	_, property := p.findItem(p.cipherProperties(), isBrokenCipher)
	return p.settingPlace(property)
}

func (p *process) clearPasswordListeners() (names []string) {
	if p.membership.Ambient == mesh.Yes {
		return nil
	}
	for _, listener := range p.knownListeners() {
		if listener.Protocol == "SASL_PLAINTEXT" && slices.Contains(listOf(listener.Mechanisms), "PLAIN") {
			names = append(names, listener.Name)
		}
	}
	return names
}
