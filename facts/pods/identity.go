package pods

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
)

// identityFacts are the facts about who may do what.
var identityFacts = []facts.Row{
	facts.Text("authorizer", nil,
		"authorizer.class.name, or the class of Kafka's that Sluice's plug-in asks in its place; \"unknown\" when it comes from where Sluice cannot look, empty when nothing sets it",
		(*process).authorizer, (*process).authorizerPlace),
	facts.Text("allow_everyone", facts.Answers,
		"allow.everyone.if.no.acl.found",
		(*process).allowEveryone, (*process).allowEveryonePlace),
	facts.Text("super_users", []string{"absent", "known", "unknown"},
		"whether super.users names somebody",
		(*process).superUsersSeen, (*process).superUsersPlace),
	facts.Boolean("super_users_anonymous",
		"whether super.users names User:ANONYMOUS",
		(*process).superUsersAnonymous, (*process).superUsersPlace),
	facts.Boolean("anonymous_removable",
		"always false: only a Strimzi resource shows that no client or node needs that entry",
		func(*process) any { return false }, (*process).superUsersPlace),
	facts.Text("anonymous_remedy", nil,
		"always empty: only a Strimzi resource has specific steps to remove that entry",
		func(*process) any { return "" }, (*process).superUsersPlace),
	facts.Text("super_user_malformed", nil,
		"the entry of super.users that is no Type:name; empty when there is none",
		(*process).superUserMalformed, (*process).superUsersPlace),
	facts.Text("super_users_joined", nil,
		"the entry of super.users that holds several users with a comma between them; empty when there is none",
		(*process).superUsersJoined, (*process).superUsersPlace),
	facts.Text("super_user_default_account", nil,
		"the super user that is a namespace's service account default; empty when there is none",
		(*process).superUserDefaultAccount, (*process).superUsersPlace),
	facts.Text("super_user_gateway", nil,
		"the super user that is the SPIFFE id of a gateway, by the name of its service account or namespace; empty when there is none",
		(*process).superUserGateway, (*process).superUsersPlace),
	facts.Text("super_user_spiffe", nil,
		"the first super user that is a SPIFFE id; empty when there is none",
		(*process).superUserSpiffe, (*process).superUsersPlace),
	facts.Text("coordination", []string{"", "kraft", "zookeeper", "unknown"},
		"who keeps the metadata of a Kafka cluster, as far as the process tells; empty for other processes",
		(*process).coordination, (*process).coordinationPlace),
	facts.Text("kafka_version", nil,
		"the version of Kafka as in 3.9.1 or 3.9; empty when the image does not tell",
		(*process).kafkaVersion, (*process).imagePlace),
	facts.Number("kafka_version_number",
		"the same to compare with: 30901, and 30900 for 3.9; 0 when the image does not tell",
		(*process).kafkaVersionNumber, (*process).imagePlace),
	facts.Text("principal_serde_needed", []string{"", "start", "forward"},
		"whether Kafka needs a principal builder that can write principals to start, or to forward a request; empty for versions that need none, and when the image does not tell",
		(*process).principalSerdeNeeded, (*process).imagePlace),
	facts.Boolean("simple_acl_authorizer_gone",
		"whether this version of Kafka certainly has no SimpleAclAuthorizer",
		(*process).simpleACLAuthorizerGone, (*process).imagePlace),
}

// The properties that decide who may do what.
const (
	superUsersProperty    = "super.users"
	allowEveryoneProperty = "allow.everyone.if.no.acl.found"
	zooKeeperProperty     = "zookeeper.connect"
	rolesProperty         = "process.roles"
)

// countedAuthorizers are those of the plug-in, which leave the decision to Kafka's own.
var countedAuthorizers = map[string]string{
	identity.CountingAuthorizer:    identity.StandardAuthorizer,
	identity.CountingACLAuthorizer: identity.ACLAuthorizer,
}

func (p *process) authorizer() any { return p.authorizerText() }

func (p *process) authorizerText() string {
	class := p.textOf(identity.AuthorizerProperty)
	return cmp.Or(countedAuthorizers[class], class)
}

// textOf is the value of a property: "unknown" where Sluice cannot look, empty when
// certainly nothing sets it.
func (p *process) textOf(property string) string {
	setting, ok := p.Property(property)
	if ok && !setting.Known || !ok && !p.Complete() {
		return string(mesh.Unknown)
	}
	return strings.TrimSpace(setting.Value)
}

func (p *process) authorizerPlace() facts.Place { return p.settingPlace(identity.AuthorizerProperty) }

func (p *process) superUsersSeen() any {
	switch text := p.textOf(superUsersProperty); text {
	case "":
		return "absent"
	case string(mesh.Unknown):
		return text
	default:
		return "known"
	}
}

// superUserWith returns the first entry of super.users that fits. Kafka splits at
// semicolons, for a DN has commas, and leaves out what is empty.
func (p *process) superUserWith(fits func(user string) bool) string {
	setting, _ := p.Property(superUsersProperty)
	for user := range strings.SplitSeq(setting.Value, ";") {
		if user = strings.TrimSpace(user); user != "" && fits(user) {
			return user
		}
	}
	return ""
}

func (p *process) superUsersAnonymous() any {
	return p.superUserWith(func(user string) bool { return user == "User:ANONYMOUS" }) != ""
}

func (p *process) superUserMalformed() any {
	return p.superUserWith(func(user string) bool { return !strings.Contains(user, ":") })
}

func (p *process) superUsersJoined() any {
	return p.superUserWith(func(user string) bool {
		_, rest, joined := strings.Cut(user, ",")
		return joined && strings.Contains(strings.ReplaceAll(rest, ", ", ","), "User:")
	})
}

// superUserDefaultAccount knows a SPIFFE id, and the names that are made of a namespace
// and an account, of which only those of the pod's own namespace are certain.
func (p *process) superUserDefaultAccount() any {
	joined := "User:" + p.Object.Namespace + "-default"
	return p.superUserWith(func(user string) bool {
		return strings.HasPrefix(user, "User:spiffe://") && strings.HasSuffix(user, "/sa/default") ||
			p.Object.Namespace != "" && (user == joined || user == strings.Replace(joined, ":", ":CN=", 1))
	})
}

func (p *process) superUserGateway() any { return p.superUserWith(mesh.IsGateway) }

func (p *process) superUserSpiffe() any {
	return p.superUserWith(func(user string) bool { return strings.HasPrefix(user, "User:spiffe://") })
}

func (p *process) superUsersPlace() facts.Place { return p.settingPlace(superUsersProperty) }

func (p *process) allowEveryone() any {
	switch text := p.textOf(allowEveryoneProperty); {
	case text == string(mesh.Unknown):
		return text
	case strings.EqualFold(text, "true"):
		return string(mesh.Yes)
	default:
		return string(mesh.No)
	}
}

func (p *process) allowEveryonePlace() facts.Place { return p.settingPlace(allowEveryoneProperty) }

// coordination is "zookeeper" only where the process is told of a ZooKeeper and of
// nothing else: what it is told may be out of sight.
func (p *process) coordination() any {
	switch {
	case !p.Role.ServesKafka():
		return ""
	case p.KRaft:
		return "kraft"
	case p.textOf(zooKeeperProperty) != "" && p.textOf(rolesProperty) == "":
		return "zookeeper"
	default:
		return string(mesh.Unknown)
	}
}

func (p *process) coordinationPlace() facts.Place {
	if p.KRaft {
		return p.settingPlace(rolesProperty)
	}
	return p.settingPlace(zooKeeperProperty)
}

func (p *process) kafkaVersion() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	return p.Version
}

func (p *process) kafkaVersionNumber() any { return p.kafkaNumber() }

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

// settingPlace is where a property is set, or the container that nowhere sets it.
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
