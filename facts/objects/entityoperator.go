package objects

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
)

// entityOperatorTable holds the facts about the Topic Operator or User Operator of a cluster.
var entityOperatorTable = []facts.Row{
	facts.Text("subject", []string{string(facts.StrimziEntityOperator)},
		"the subject name (constant)",
		func(*entityOperator) any { return string(facts.StrimziEntityOperator) }, (*entityOperator).root),
	facts.Boolean("watches_elsewhere",
		"whether its watchedNamespace differs from the Kafka resource's namespace",
		(*entityOperator).watchesElsewhere, (*entityOperator).watchedPlace),
	facts.Text("watched_namespace", nil,
		"watchedNamespace; empty if unset",
		(*entityOperator).watched, (*entityOperator).watchedPlace),
	facts.Boolean("deletes_mesh_acls",
		"whether it is a User Operator that deletes the ACLs of service accounts, in a cluster that has mesh identity or is migrating to it",
		func(o *entityOperator) any { return o.risk.kind == riskPattern || o.risk.kind == riskCertain }, (*entityOperator).root),
	facts.Text("mesh_identity", nil,
		"the SPIFFE ID of the first service account that is a super user of the cluster or gets an ACL from a Job in the namespace; empty if there is none",
		func(o *entityOperator) any { return o.identity }, (*entityOperator).root),
	facts.Text("ignored_users", nil,
		"the User Operator's STRIMZI_IGNORED_USERS_PATTERN, which matches the users whose ACLs it keeps; empty if unset",
		func(o *entityOperator) any { return o.ignored.Pattern }, (*entityOperator).ignoredUsersPlace),
	facts.Boolean("ignored_users_set",
		"whether the resource has that variable, even without a value",
		func(o *entityOperator) any { return o.ignored.Entry != nil }, (*entityOperator).ignoredUsersPlace),
	facts.Text("acl_risk", []string{"", riskPattern, riskCertain, riskPossible},
		"whether a User Operator deletes the ACLs of service accounts. pattern: yes, and setting the variable in the resource fixes it; certain: yes, and the fix takes more; "+
			"possible: it is unknown, mesh identity is only planned, or it concerns tokens; empty: no",
		func(o *entityOperator) any { return o.risk.kind }, (*entityOperator).root),
	facts.Text("acl_risk_detail", nil,
		"the risk and its cause, in one sentence",
		func(o *entityOperator) any { return o.risk.detail }, (*entityOperator).root),
	facts.Text("acl_risk_remedy", nil,
		"how to remove this risk on a running cluster",
		func(o *entityOperator) any { return o.risk.remedy }, (*entityOperator).root),
}

// entityOperator is the Topic Operator or the User Operator of a Kafka resource.
type entityOperator struct {
	facts.Home
	node *document.Node
	// identity is a SPIFFE ID that has permissions in the cluster.
	identity string
	ignored  strimzi.IgnoredUsers
	risk     aclRisk
}

func (k *kafkaResource) entityOperators(ctx context.Context, state surroundings.Surroundings) (all []facts.Instance) {
	accounts, ignored := k.serviceAccounts(ctx, state), strimzi.ReadIgnoredUsers(ctx, k.Root, k.Name.Namespace, state)
	for _, name := range []string{"topicOperator", "userOperator"} {
		operator := &entityOperator{Home: k.Home, node: k.Root.At("spec", "entityOperator", name), identity: cmp.Or(accounts...), ignored: ignored}
		if name == "userOperator" {
			operator.risk = cmp.Or(k.aclRisk(accounts, ignored), k.tokenRisk(ignored))
		}
		if operator.node != nil {
			all = append(all, operator)
		}
	}
	return all
}

func (o *entityOperator) Named() facts.Subject { return facts.StrimziEntityOperator }
func (o *entityOperator) Called() string       { return "the Entity Operator of " + o.Name.String() }
func (o *entityOperator) Within() facts.Home   { return o.Home }

func (o *entityOperator) root() facts.Place         { return facts.At(o.node) }
func (o *entityOperator) watched() any              { return o.node.Get("watchedNamespace").Text() }
func (o *entityOperator) watchedPlace() facts.Place { return facts.Nearest(o.node, "watchedNamespace") }

// watchesElsewhere returns false if the Kafka resource sets no namespace, because it could be
// applied to any.
func (o *entityOperator) watchesElsewhere() any {
	own := o.Root.At("metadata", "namespace").Text()
	return own != "" && o.watched() != "" && o.watched() != own
}

// ignoredUsersPlace returns the variable's value, or the env list if it is unset.
func (o *entityOperator) ignoredUsersPlace() facts.Place {
	if entry := o.ignored.Entry; entry != nil {
		return facts.Nearest(entry, "value")
	}
	return facts.Nearest(o.Root, "spec", "entityOperator", "template", "userOperatorContainer", "env")
}
