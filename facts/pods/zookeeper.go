package pods

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// zooKeeperFacts describe a ZooKeeper server's access control. They are empty for other processes.
var zooKeeperFacts = []facts.Row{
	facts.Text("four_letter_words", nil,
		"the explicitly set 4lw.commands.whitelist, or just * if the list contains it; \"unknown\" if Sluice cannot read it, empty if unset",
		(*process).fourLetterWords, (*process).fourLetterWordsPlace),
	facts.Boolean("skips_acls",
		"whether skipACL disables ACL checks",
		(*process).skipsACLs, (*process).skipsACLsPlace),
	facts.Boolean("operator_skips_acls",
		"whether the pod is managed by Pravega's operator, which sets skipACL=yes for every cluster",
		(*process).operatorSkipsACLs, (*process).container),
	facts.Boolean("super_digest",
		"whether a superuser password digest is configured",
		(*process).superDigest, (*process).superDigestPlace),
	facts.Text("admin_server_way", nil,
		"how the AdminServer port is exposed outside the cluster, such as \"Service zk of type NodePort\"; empty if no exposure is known",
		(*process).adminServerWay, (*process).adminServerPlace),
	facts.Boolean("quorum_sasl",
		"whether quorum.auth.enableSasl enables SASL between the quorum members",
		(*process).quorumSASL, (*process).quorumSASLPlace),
}

const (
	fourLetterWordsProperty = "4lw.commands.whitelist"
	quorumSASLProperty      = "quorum.auth.enableSasl"
	adminServerProperty     = "admin.enableServer"
	adminAddressProperty    = "admin.serverAddress"
	adminPortProperty       = "admin.serverPort"

	// defaultAdminPort is ZooKeeper's default (JettyAdminServer).
	defaultAdminPort = 8080
)

func (p *process) fourLetterWords() any {
	if setting, _ := p.Property(fourLetterWordsProperty); p.Role != catalogue.ZooKeeper || setting.Source == script.FromDefault {
		return ""
	}
	words := p.textOf(fourLetterWordsProperty)
	if slices.ContainsFunc(strings.Split(words, ","), func(word string) bool { return strings.TrimSpace(word) == "*" }) {
		return "*"
	}
	return words
}

func (p *process) fourLetterWordsPlace() facts.Place { return p.settingPlace(fourLetterWordsProperty) }

// zooKeeperOption returns where a matching value is set for a ZooKeeper system property, either as
// a JVM option or in zoo.cfg without the "zookeeper." prefix.
func (p *process) zooKeeperOption(name string, fits func(value string) bool) (at script.Place, ok bool) {
	if p.Role != catalogue.ZooKeeper {
		return script.Place{}, false
	}
	if value, at, set := p.option("-Dzookeeper." + name + "="); set && fits(value) {
		return at, true
	}
	setting, set := p.Property(name)
	return setting.Place, set && fits(setting.Value)
}

func isYes(value string) bool { return facts.IsOneOf(strings.TrimSpace(value), "yes") }

func (p *process) skipsACLs() any {
	_, ok := p.zooKeeperOption("skipACL", isYes)
	return ok
}

// operatorSkipsACLs follows makeZkConfigString in pkg/zk/generators.go of
// pravega/zookeeper-operator, which writes skipACL after all user-supplied config.
func (p *process) operatorSkipsACLs() any { return p.Distribution.Name == "pravega-zookeeper" }

func (p *process) skipsACLsPlace() facts.Place {
	at, _ := p.zooKeeperOption("skipACL", isYes)
	return p.orWritten(at)
}

// orWritten converts at to a Place, or returns the container if at is zero.
func (p *process) orWritten(at script.Place) facts.Place {
	if at.Node == nil {
		return p.container()
	}
	return facts.PlaceOf(at)
}

const superDigestOption = "DigestAuthenticationProvider.superDigest"

func isSet(value string) bool { return value != "" }

func (p *process) superDigest() any {
	_, ok := p.zooKeeperOption(superDigestOption, isSet)
	return ok
}

func (p *process) superDigestPlace() facts.Place {
	at, _ := p.zooKeeperOption(superDigestOption, isSet)
	return p.orWritten(at)
}

func (p *process) adminServer() (way string, at facts.Place) {
	if p.Role != catalogue.ZooKeeper || facts.IsOneOf(p.textOf(adminServerProperty), "false") ||
		facts.IsOneOf(p.textOf(adminAddressProperty), "127.0.0.1", "localhost") {
		return "", p.container()
	}
	if number := catalogue.VersionNumber(p.Version); number != 0 && !catalogue.ZooKeeperServesAdmin.Of(number) {
		return "", p.container() // this version has no AdminServer
	}
	port := defaultAdminPort
	if number, err := strconv.Atoi(p.textOf(adminPortProperty)); err == nil {
		port = number
	}
	if way, at = p.exposure(port); way == "" {
		at = p.container()
	}
	return way, at
}

func (p *process) adminServerWay() any {
	way, _ := p.adminServer()
	return way
}

func (p *process) adminServerPlace() facts.Place {
	_, at := p.adminServer()
	return at
}

func (p *process) quorumSASL() any {
	return p.Role == catalogue.ZooKeeper && strings.EqualFold(p.textOf(quorumSASLProperty), "true")
}

func (p *process) quorumSASLPlace() facts.Place { return p.settingPlace(quorumSASLProperty) }

// quorumTLSFacts describe ZooKeeper's quorum TLS.
var quorumTLSFacts = []facts.Row{
	facts.Text("quorum_checks_names", []string{"", "yes", "no", "unknown"},
		"whether a ZooKeeper server verifies a peer's certificate against its source address, which in the mesh is the sidecar's; empty without quorum TLS, or if quorum traffic bypasses the sidecar",
		(*process).quorumChecksNames, (*process).quorumChecksNamesPlace),
}

const (
	quorumTLSProperty = "sslQuorum"
	fipsProperty      = "fips-mode"
)

// nameChecks are the properties that disable hostname verification, for all peers or only for
// inbound ones.
var nameChecks = []string{"ssl.quorum.hostnameVerification", "ssl.quorum.clientHostnameVerification"}

// quorumChecksNames follows X509Util and ZKTrustManager in apache/zookeeper. With fips-mode, the
// default since 3.9.0, ZooKeeper uses the JVM's trust manager instead of the one that verifies
// hostnames.
func (p *process) quorumChecksNames() any {
	if p.Role != catalogue.ZooKeeper || !p.isOn(quorumTLSProperty) || !p.quorumIsProxied() {
		return ""
	}
	for _, name := range nameChecks {
		if answer := p.boolOption(name, mesh.Yes); answer != mesh.Yes {
			return string(answer)
		}
	}
	switch p.boolOption(fipsProperty, p.fipsByDefault()) {
	case mesh.Yes:
		return string(mesh.No)
	case mesh.No:
		return string(mesh.Yes)
	default:
		return string(mesh.Unknown)
	}
}

// quorumIsProxied reports whether connections to a quorum port come from the sidecar's address.
// With TPROXY the server sees the peer's address, and with NONE there is no interception.
func (p *process) quorumIsProxied() bool {
	if mode, _ := p.Sidecar.Interception(); mode != "" && mode != mesh.Redirect {
		return false
	}
	for _, end := range p.ownEndpoints() {
		if _, ok := p.intercepted(end.port); ok && end.quorum {
			return true
		}
	}
	return false
}

// boolOption returns the value of a ZooKeeper option that can be set in zoo.cfg or as a JVM option,
// or otherwise if it is known to be unset.
func (p *process) boolOption(name string, otherwise mesh.Answer) mesh.Answer {
	value, _, ok := p.option("-Dzookeeper." + name + "=")
	if setting, set := p.Property(name); set { // zoo.cfg takes precedence
		value, ok = setting.Value, true
		if !setting.Known {
			return mesh.Unknown
		}
	} else if !p.Complete() || p.HidesJavaOptions() {
		return mesh.Unknown
	}
	switch {
	case !ok:
		return otherwise
	case strings.EqualFold(strings.TrimSpace(value), "true"):
		return mesh.Yes
	default:
		return mesh.No
	}
}

// fipsByDefault reports whether fips-mode is on by default, based on the major and minor version.
func (p *process) fipsByDefault() mesh.Answer {
	major, rest, _ := strings.Cut(p.Version, ".")
	minor, _, _ := strings.Cut(rest, ".")
	first, wrong := strconv.Atoi(major)
	second, err := strconv.Atoi(minor)
	switch {
	case wrong != nil || err != nil:
		return mesh.Unknown
	case first > 3 || first == 3 && second >= 9:
		return mesh.Yes
	default:
		return mesh.No
	}
}

func (p *process) quorumChecksNamesPlace() facts.Place {
	return p.settingPlace(nameChecks[0], nameChecks[1], quorumTLSProperty)
}
