package objects

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/mesh"
)

// aclTable holds the facts about an ACL, which covers one operation on one resource.
var aclTable = append([]facts.Row{
	facts.Text("subject", []string{string(facts.ACL)},
		"the subject name (constant)",
		func(*acl) any { return string(facts.ACL) }, (*acl).whole),
	facts.Text("origin", []string{"strimzi", "koperator", "supertubes", "command", "role", "jikkou", "crossplane"},
		"the source of the ACL: a Strimzi or Koperator KafkaUser, a Supertubes KafkaACL, a kafka-acls command, a RoleBinding or the annotation of a Role, or a resource of Jikkou or Crossplane",
		func(a *acl) any { return a.origin }, (*acl).whole),
	facts.Text("namespace_in_mesh", facts.Answers,
		"whether the pods in the namespace have a sidecar",
		func(a *acl) any { return string(a.inMesh) }, (*acl).whole),
	facts.MeshMode("pods in the namespace that have no label of their own", func(a *acl) mesh.Mode { return a.mode }, (*acl).whole),
	facts.Text("principal", nil,
		"the principal, such as User:alice; variables that cannot be resolved are left as written",
		func(a *acl) any { return a.principal }, (*acl).principalPlace),
	facts.Text("principal_kind", []string{"everyone", "anonymous", "named", "unknown"},
		"everyone for User:*, anonymous for User:ANONYMOUS, named for any other known principal",
		(*acl).principalKind, (*acl).principalPlace),
	facts.Boolean("principal_is_gateway",
		"whether the principal is a gateway's service account, which all of its clients share; recognized by account or namespace name",
		func(a *acl) any { return a.isAccount() && slices.ContainsFunc(a.accounts, serviceAccount.isGateway) }, (*acl).principalPlace),
	facts.Text("waypoint", nil,
		"the waypoint, as NAMESPACE/NAME, whose service account this ACL allows; empty if there is none",
		func(a *acl) any { return a.waypoint }, (*acl).principalPlace),
	facts.Text("ambiguous_account", nil,
		"the two service accounts that a NAMESPACE-ACCOUNT principal can refer to; empty if it is unambiguous",
		(*acl).ambiguousAccount, (*acl).principalPlace),
	facts.Text("account", []string{"", "own", "default", "impossible"},
		"the kind of service account that the principal names: own for a dedicated one, default for a namespace's default account, impossible for an invalid SPIFFE ID; empty if it is not a service account",
		(*acl).account, (*acl).principalPlace),
	facts.Text("account_exists", facts.Answers,
		"whether that service account exists; unknown unless the input includes it or has a complete listing of its namespace, as written by sluice context export",
		func(a *acl) any { return string(a.exists) }, (*acl).principalPlace),
	facts.Text("account_namespace", nil,
		"that service account's namespace; empty if the principal is not a service account, unknown if it is ambiguous or has variables",
		func(a *acl) any { return a.accountNamespace.name }, (*acl).principalPlace),
	facts.Text("account_namespace_labels", nil,
		"that namespace's labels as a JSON object, for json.unmarshal; unknown if the Namespace is not visible or does not exist, {} if the principal is not a service account",
		func(a *acl) any { return a.accountNamespace.labelsFact() }, (*acl).principalPlace),
	facts.Text("namespace_labels", nil,
		"the labels of the granting object's namespace as a JSON object; unknown if the Namespace is not visible",
		func(a *acl) any { return a.ownNamespace.labelsFact() }, (*acl).whole),
	facts.Text("other_namespace", nil,
		"the client's namespace if it differs from the cluster's; empty otherwise, or if either is unknown",
		(*acl).otherNamespace, (*acl).principalPlace),
	facts.Text("other_user", nil,
		"a Koperator KafkaUser in another namespace that maps to the same principal, as namespace/name; empty if none is known",
		func(a *acl) any { return a.other }, (*acl).principalPlace),
	facts.Text("permission", []string{"allow", "deny"},
		"the permission type",
		func(a *acl) any { return a.permission }, (*acl).whole),
	facts.Text("resource", []string{"topic", "group", "cluster", "transactional-id", "other", "selector"},
		"the resource type; selector for a KafkaResourceSelector that is not in the input",
		func(a *acl) any { return a.resource }, (*acl).resourcePlace),
	facts.Text("resource_name", nil,
		"the resource name or prefix",
		func(a *acl) any { return a.name }, (*acl).namePlace),
	facts.Text("pattern", []string{"literal", "prefixed", "filter"},
		"the pattern type; filter for match and any, which are only valid in filters",
		func(a *acl) any { return a.pattern }, (*acl).patternPlace),
	facts.Text("scope", []string{"all", "broad", "narrow", "unknown"},
		"how many resources it matches: all, broad for a prefix of one or two characters, narrow for anything more specific",
		(*acl).scope, (*acl).namePlace),
	facts.Text("operation", nil,
		"the operation in Kafka's spelling, such as AlterConfigs; \"act as NAME\" for a Supertubes role other than producer or consumer",
		func(a *acl) any { return a.operation }, (*acl).operationPlace),
	facts.Text("host", nil,
		"the client host that it matches; * for all",
		func(a *acl) any { return a.host }, (*acl).hostPlace),
	facts.Text("void_by", []string{"", "deny", "allow"},
		"the kind of ACL that makes it ineffective, for the same principal or User:*: an overriding deny, or an allow that covers it",
		func(a *acl) any { return a.void }, (*acl).operationPlace),
	facts.Text("void_operations", nil,
		"the operations of a grant that are ineffective for the same reason; only set on the first of them, and empty if the grant repeats only part of another",
		func(a *acl) any { return operationsOf(a.voids) }, (*acl).operationPlace),
	facts.Text("changes", nil,
		"the operations of a grant that modify a topic or group; only set on the first of them",
		func(a *acl) any { return operationsOf(a.changes) }, (*acl).operationPlace),
	facts.Boolean("written_twice",
		"whether the ACL that makes it redundant is an exact duplicate",
		func(a *acl) any { return a.void == "allow" && !a.broader }, (*acl).operationPlace),
}, featurefacts.Rows(func(a *acl) *featurefacts.Partitions { return &a.partitions }, (*acl).namePlace)...)

// acl allows or denies one operation on one resource for one principal.
type acl struct {
	facts.Home
	origin     string
	principal  string
	permission string
	resource   string
	name       string
	pattern    string
	operation  string
	host       string
	// resourceKind is the exact resource type, which the fact may only report as "other".
	resourceKind access.Resource

	// clusterNamespace is the cluster's namespace, and clientNamespace is where the principal's
	// credentials are stored. Each is empty if it is unknown.
	clusterNamespace, clientNamespace string
	// byMesh is true if the principal is a mesh identity of the form NAMESPACE-ACCOUNT.
	byMesh   bool
	accounts []serviceAccount
	exists   mesh.Answer
	waypoint string
	// ownNamespace is that of the granting object.
	accountNamespace, ownNamespace labeledNamespace

	inMesh mesh.Answer
	mode   mesh.Mode
	void   string
	// voids are the grant's operations that void applies to, and changes are those that modify a
	// resource. broader is true if the covering ACL grants more than this one, and implied if it
	// grants an operation that implies this one.
	voids, changes   []*acl
	broader, implied bool
	other            string
	partitions       featurefacts.Partitions

	// entry is the location of the whole grant, and the others are the locations of its fields.
	entry, atPrincipal, atResource, atName, atPattern, atOperation, atHost facts.Place
}

func (a *acl) Named() facts.Subject { return facts.ACL }
func (a *acl) Called() string       { return "an ACL in " + a.Name.String() }
func (a *acl) Within() facts.Home   { return a.Home }

func (a *acl) whole() facts.Place          { return a.entry }
func (a *acl) principalPlace() facts.Place { return a.atPrincipal }
func (a *acl) resourcePlace() facts.Place  { return a.atResource }
func (a *acl) namePlace() facts.Place      { return a.atName }
func (a *acl) patternPlace() facts.Place   { return a.atPattern }
func (a *acl) operationPlace() facts.Place { return a.atOperation }
func (a *acl) hostPlace() facts.Place      { return a.atHost }

// operationsOf lists the operations of a grant's ACLs, which repeat them for each principal.
func operationsOf(acls []*acl) string {
	var operations []string
	for _, a := range acls {
		if !slices.Contains(operations, a.operation) {
			operations = append(operations, a.operation)
		}
	}
	return strings.Join(operations, ", ")
}

// Occurrences implements about.Lister.
func (a *acl) Occurrences(fact string) (all []about.Item) {
	var acls []*acl
	switch fact {
	case "changes":
		acls = a.changes
	case "void_operations":
		acls = a.voids
	}
	for _, one := range acls {
		all = append(all, about.Item{"principal": one.principal, "operation": one.operation})
	}
	return all
}

func (a *acl) principalKind() any {
	switch {
	case strings.ContainsAny(a.principal, "$`"):
		return string(mesh.Unknown)
	case a.principal == "User:*":
		return "everyone"
	case a.principal == "User:ANONYMOUS":
		return "anonymous"
	default:
		return "named"
	}
}

// broadPrefix is the longest prefix that is too short to separate one team's topics from another's.
const broadPrefix = 2

func (a *acl) scope() any {
	switch {
	case a.resource == "selector", strings.ContainsAny(a.name, "$`"):
		return string(mesh.Unknown)
	case a.pattern == "literal" && a.name == "*", a.pattern == "prefixed" && a.name == "":
		return "all"
	case a.pattern == "prefixed" && len(a.name) <= broadPrefix:
		return "broad"
	default:
		return "narrow"
	}
}

// operationNamed returns an operation in Kafka's spelling, or text unchanged if it is not an
// operation.
func operationNamed(text string) string {
	if operation, err := access.OperationNamed(text); err == nil {
		return operation.String()
	}
	return text
}

// resourceNamed converts a resource type to its fact value.
func resourceNamed(text string) string {
	switch text {
	case "topic", "group", "cluster":
		return text
	case "transactionalId":
		return "transactional-id"
	default:
		return "other"
	}
}

// patternNamed converts a pattern type to its fact value.
func patternNamed(text string) string {
	switch strings.ToLower(text) {
	case "", "literal":
		return "literal"
	case "prefix", "prefixed":
		return "prefixed"
	default:
		return "filter"
	}
}
