package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
)

// identityFacts describe a node's authorization settings.
var identityFacts = []facts.Row{
	facts.Text("authorizer", nil,
		"authorizer.class.name, or the Kafka class that Sluice's plugin delegates to; \"unknown\" if Sluice cannot read it, empty if unset",
		func(p *process) any { return p.authorizerText() }, (*process).authorizerPlace),
	facts.Text("allow_everyone", facts.Answers,
		"allow.everyone.if.no.acl.found",
		(*process).allowEveryone, (*process).allowEveryonePlace),
	facts.Text("super_users", []string{"absent", "known", "unknown"},
		"whether super.users is set",
		(*process).superUsersSeen, (*process).superUsersPlace),
	facts.Boolean("super_users_anonymous",
		"whether super.users includes User:ANONYMOUS",
		func(p *process) any { return p.brokerConfig().IsSuperUser(broker.Anonymous) == mesh.Yes }, (*process).superUsersPlace),
	facts.Boolean("anonymous_removable",
		"always false: only a Strimzi resource shows that no client or node needs that entry",
		func(*process) any { return false }, (*process).superUsersPlace),
	facts.Text("anonymous_remedy", nil,
		"always empty: only a Strimzi resource has specific steps to remove that entry",
		func(*process) any { return "" }, (*process).superUsersPlace),
	facts.Text("super_user_malformed", nil,
		"a super.users entry that is not of the form Type:name; empty if there is none",
		func(p *process) any { return p.superUserWith(lacksType) }, (*process).superUsersPlace),
	facts.Text("super_users_joined", nil,
		"a super.users entry that contains several comma-separated users; empty if there is none",
		func(p *process) any { return p.superUserWith(isJoinedByComma) }, (*process).superUsersPlace),
	facts.Text("super_user_default_account", nil,
		"a super user that is a namespace's default service account; empty if there is none",
		func(p *process) any { return p.superUserWith(p.isDefaultAccount) }, (*process).superUsersPlace),
	facts.Text("super_user_gateway", nil,
		"a super user that is a gateway's SPIFFE ID, recognized by service account or namespace name; empty if there is none",
		func(p *process) any { return p.superUserWith(mesh.IsGateway) }, (*process).superUsersPlace),
	facts.Text("waypoint", nil,
		"the waypoint, as NAMESPACE/NAME, whose service account is a super user; empty if there is none",
		func(p *process) any { return p.waypointOf(p.superUserWith(p.isWaypoint)) }, (*process).superUsersPlace),
	facts.Text("super_user_spiffe", nil,
		"the first super user that is a SPIFFE ID; empty if there is none",
		func(p *process) any { return p.superUserWith(isSPIFFE) }, (*process).superUsersPlace),
	facts.Text("coordination", []string{"", "kraft", "zookeeper", "unknown"},
		"the metadata mode of a broker or controller; empty for other processes",
		(*process).coordination, (*process).coordinationPlace),
	facts.Text("kafka_version", nil,
		"the Kafka version, such as 3.9.1 or 3.9; empty if the image does not indicate it",
		(*process).kafkaVersion, (*process).imagePlace),
	facts.Number("kafka_version_number",
		"the Kafka version as a comparable number: 30901 for 3.9.1, 30900 for 3.9; 0 if unknown",
		func(p *process) any { return p.kafkaNumber() }, (*process).imagePlace),
	facts.Text("principal_serde_needed", []string{"", "start", "forward"},
		"when this Kafka version requires the principal builder to implement KafkaPrincipalSerde: at startup, or when forwarding a request; empty if it does not or the version is unknown",
		(*process).principalSerdeNeeded, (*process).imagePlace),
	facts.Boolean("simple_acl_authorizer_gone",
		"whether SimpleAclAuthorizer is known to be removed in this Kafka version",
		(*process).simpleACLAuthorizerGone, (*process).imagePlace),
}

func (p *process) authorizerText() string { return factText(p.brokerConfig().Authorizer()) }

// textOf returns a property as a fact.
func (p *process) textOf(property string) string { return factText(p.brokerConfig().Value(property)) }

// factText returns "unknown" for a value that cannot be determined, and "" for one that is unset.
func factText(value broker.Value) string {
	if value.Unknown {
		return string(mesh.Unknown)
	}
	return value.Text
}

func (p *process) authorizerPlace() facts.Place { return p.settingPlace(identity.AuthorizerProperty) }

func (p *process) superUsersSeen() any {
	switch text := p.textOf(broker.SuperUsersProperty); text {
	case "":
		return "absent"
	case string(mesh.Unknown):
		return text
	default:
		return "known"
	}
}

// superUserWith returns the first matching entry of super.users, or "".
func (p *process) superUserWith(fits func(user string) bool) string {
	return first(p.superUsersWith(fits))
}

// superUsersWith returns the matching entries of super.users.
func (p *process) superUsersWith(fits func(user string) bool) []string {
	return slices.DeleteFunc(p.brokerConfig().SuperUsers(), func(user string) bool { return !fits(user) })
}

func lacksType(user string) bool { return !strings.Contains(user, ":") }

func isJoinedByComma(user string) bool {
	_, rest, joined := strings.Cut(user, ",")
	return joined && strings.Contains(strings.ReplaceAll(rest, ", ", ","), "User:")
}

func (p *process) isDefaultAccount(user string) bool {
	joined := "User:" + p.Object.Namespace + "-default"
	_, account, _ := satoken.Account(user)
	return isSPIFFE(user) && strings.HasSuffix(user, "/sa/default") || account == topology.DefaultAccount ||
		p.Object.Namespace != "" && (user == joined || user == strings.Replace(joined, ":", ":CN=", 1))
}

func (p *process) isWaypoint(user string) bool { return p.waypointOf(user) != "" }

func isSPIFFE(user string) bool { return strings.HasPrefix(user, "User:spiffe://") }

func (p *process) superUsersPlace() facts.Place { return p.settingPlace(broker.SuperUsersProperty) }

func (p *process) allowEveryone() any { return string(p.brokerConfig().AllowsEveryone()) }

func (p *process) allowEveryonePlace() facts.Place {
	return p.settingPlace(broker.AllowEveryoneProperty)
}

// coordination returns "zookeeper" only if zookeeper.connect may be set and process.roles is known
// to be unset.
func (p *process) coordination() any {
	switch {
	case !p.Role.ServesKafka():
		return ""
	case p.KRaft:
		return "kraft"
	case p.textOf(broker.ZooKeeperProperty) != "" && p.textOf(broker.RolesProperty) == "":
		return "zookeeper"
	default:
		return string(mesh.Unknown)
	}
}

func (p *process) coordinationPlace() facts.Place {
	if p.KRaft {
		return p.settingPlace(broker.RolesProperty)
	}
	return p.settingPlace(broker.ZooKeeperProperty)
}

func (p *process) kafkaVersion() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	return p.Version
}

func (p *process) kafkaNumber() int {
	if !p.Role.ServesKafka() {
		return 0
	}
	return p.VersionNumber()
}

func (p *process) principalSerdeNeeded() any {
	switch number := p.kafkaNumber(); {
	case catalogue.KafkaStartsWithSerde.Of(number):
		return "start"
	case catalogue.KafkaForwardsWithSerde.Of(number):
		return "forward"
	default:
		return ""
	}
}

func (p *process) simpleACLAuthorizerGone() any {
	number := p.kafkaNumber()
	return number != 0 && !catalogue.KafkaHasSimpleACLAuthorizer.Of(number)
}

// settingPlace returns where the first of properties that is set is defined, or the container if
// none is set.
func (p *process) settingPlace(properties ...string) facts.Place {
	for _, property := range properties {
		if setting, ok := p.Property(property); ok && setting.Node != nil {
			at := facts.PlaceOf(setting.Place)
			at.Value = setting.Value
			return at
		}
	}
	at := p.container()
	at.Unset, at.Process = properties[0], p.Process
	return at
}
