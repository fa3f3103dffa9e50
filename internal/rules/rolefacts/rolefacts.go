// Package rolefacts computes the facts about the Kafka rules of a Role. Apart from those about partition
// grants and the brokers, they depend only on the Role and the settings, so that CI and admission give the same verdict.
package rolefacts

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Class describes the subject facts.KafkaRule.
var Class = facts.Class{
	Subjects: []facts.Subject{facts.KafkaRule},
	Meaning:  "a rule for the API group kafka.sluice.dev in a Role or ClusterRole, its annotation kafka.sluice.dev/acls, or an invalid part of a RoleBinding for it",
	Table: append([]facts.Row{
		facts.Text("subject", []string{string(facts.KafkaRule)},
			"the subject name (constant)",
			func(*rule) any { return string(facts.KafkaRule) }, (*rule).place),
		facts.Text("source", []string{"rule", "annotation", "binding"},
			"where the permissions are written; binding for a part of a RoleBinding that the controller rejects",
			func(r *rule) any { return r.source }, (*rule).place),
		facts.Boolean("in_cluster_role",
			"whether it is in a ClusterRole; those that are aggregated into admin, edit or view are not subjects",
			func(r *rule) any { return r.Name.Kind == kafkaroles.ClusterRoleKind.Name }, (*rule).place),
		facts.Text("in_kafka_namespace", facts.Answers,
			"whether the setting roles.namespaces lists the Role's namespace; unknown if either is unset",
			func(r *rule) any { return string(r.inKafkaNamespace) }, (*rule).place),
		facts.Text("invalid", nil,
			"why part of it grants nothing; empty if all of it is valid",
			func(r *rule) any { return r.invalid }, (*rule).place),
		facts.Text("reserved", nil,
			"the first thing in it that only counts in Kafka's namespace, such as the verb grant; empty if there is none",
			(*rule).reserved, (*rule).place),
		facts.Boolean("allows",
			"whether it has an Allow ACL",
			func(r *rule) any { return r.allowed(func(access.Binding) bool { return true }) != "" }, (*rule).place),
		facts.Text("resources", nil,
			"the resources that it allows access to, such as \"topic orders, groups shop.*\"; at most 20 are listed",
			(*rule).resources, (*rule).place),
		facts.Text("operations", nil,
			"the operations that it allows, such as \"Read, Write\"",
			(*rule).operations, (*rule).place),
		facts.Text("administration", nil,
			"the first operation that makes a subject a Kafka administrator: Alter, ClusterAction or All on the cluster; empty if there is none",
			func(r *rule) any { return r.allowed(administers) }, (*rule).place),
		facts.Text("changes_all", nil,
			"the first operation that modifies all topics, such as Write; empty if there is none",
			func(r *rule) any { return r.allowed(changesAllTopics) }, (*rule).place),
		facts.Text("unreadable", nil,
			"the first permission in it that Strimzi's User Operator cannot read, such as \"Describe on all delegation-tokens\"; empty if there is none",
			func(r *rule) any { return r.unreadable }, (*rule).place),
		facts.Boolean("breaks_user_operator",
			"whether it has such a permission, and can apply to a Kafka resource in the input whose User Operator manages ACLs",
			func(r *rule) any { return r.operated != "" }, (*rule).place),
		facts.Text("user_operator", nil,
			"that Kafka resource; empty if there is none",
			func(r *rule) any { return r.operated }, (*rule).place),
		facts.Boolean("unenforced",
			"whether all visible brokers that the Role can apply to have no authorizer; only true for the first subject of a Role",
			func(r *rule) any { return r.openBrokers != "" }, (*rule).place),
		facts.Text("open_brokers", nil,
			"the first object with such brokers; empty if there is none",
			func(r *rule) any { return r.openBrokers }, (*rule).place),
	}, featurefacts.Rows(func(r *rule) *featurefacts.Partitions { return &r.partitions }, (*rule).place)...),
}

// rule is a Kafka rule of a Role, or its annotation.
type rule struct {
	facts.Home
	at               *document.Node
	source, invalid  string
	acls             []access.Binding
	delegated        []kafkaroles.Delegation
	inKafkaNamespace mesh.Answer
	// mistakes holds invalid and any further reasons of the same kind.
	mistakes []string
	// denies holds the Deny ACLs of the annotation.
	denies []access.Binding
	// bound returns the subjects of the Role. Only baselines need them.
	bound      func() []about.Item
	partitions featurefacts.Partitions
	// unreadable is a permission that the User Operator of the Kafka resource operated cannot read.
	unreadable, operated string
	// openBrokers names brokers without an authorizer.
	openBrokers string
}

// maxRules is the number of rules that are checked in one Role.
const maxRules = 512

// Of returns the instances in an object, or nil unless it is a Role with Kafka rules, a faulty or delegating RoleBinding
// for one, or an operator's resource whose ACLs follow Roles.
func Of(ctx context.Context, in facts.Home, state surroundings.Surroundings, features *featurefacts.Checker) (all []facts.Instance) {
	kafkaNamespaces := features.Settings.Roles.Namespaces
	if surroundings.KindOf(in.Root) == kafkaroles.BindingKind {
		bound := kafkaroles.ReadBinding(ctx, state, in.Root, in.Name.Namespace)
		return append(invalidParts(in, &bound), delegationsOf(ctx, in, &bound, state)...)
	}
	role := kafkaroles.ReadRole(nil, in.Root, in.Name.Namespace)
	if role == nil {
		return clusterOf(ctx, in, state, kafkaNamespaces)
	}
	template := rule{Home: in, source: "rule", inKafkaNamespace: mesh.Unknown}
	template.bound = sync.OnceValue(func() []about.Item { return kafkaroles.BoundTo(ctx, state, in.Name) })
	if slices.Contains(kafkaNamespaces, role.Namespace) {
		template.inKafkaNamespace = mesh.Yes
	} else if len(kafkaNamespaces) > 0 && role.Namespace != "" {
		template.inKafkaNamespace = mesh.No
	}
	support := partitionSupport(ctx, features, in, role.Namespace)
	operators := sync.OnceValue(func() []verdict.Object { return userOperators(ctx, state, role, kafkaNamespaces) })
	for i := range role.Rules[:min(len(role.Rules), maxRules)] {
		one, meaning := template, role.Rules[i].Read()
		one.at, one.acls, one.delegated = role.Rules[i].At, summarize(meaning.ACLs), meaning.Delegated
		if len(meaning.Invalid) > 0 {
			for _, mistake := range meaning.Invalid {
				one.mistakes = append(one.mistakes, mistake.Error())
			}
			one.invalid = one.mistakes[0]
		} else if meaning.Impossible != nil {
			one.invalid = meaning.Impossible.Error()
		}
		if i == maxRules-1 && len(role.Rules) > maxRules {
			one.invalid = fmt.Sprintf("only the first %d Kafka rules of a Role are checked; split it", maxRules)
		}
		one.findPartitions(meaning.ACLs, support)
		one.unreadable, one.operated = findUnreadable(meaning.ACLs, role.Namespace, operators)
		all = append(all, &one)
	}
	if role.HasListed() {
		listed, err := role.ReadListed()
		template.source, template.at, template.acls = "annotation", role.ListedAt, summarize(listed)
		template.findPartitions(listed, support)
		template.findMistake(listed)
		template.unreadable, template.operated = findUnreadable(listed, role.Namespace, operators)
		template.denies = slices.DeleteFunc(listed, func(b access.Binding) bool { return !b.Deny })
		template.bound = func() []about.Item { return nil } // its ACLs name their principals
		if err != nil {
			template.invalid, _, _ = strings.Cut(err.Error(), "\n")
		}
		all = append(all, &template)
	}
	if role.Kind == kafkaroles.RoleKind.Name && slices.ContainsFunc(all, func(one facts.Instance) bool { return !one.(*rule).onlyREST() }) {
		all[0].(*rule).openBrokers = features.WithoutAuthorizer(ctx, role.Namespace)
	}
	return all
}

// invalidParts returns the subjects and fields of a RoleBinding that grant nothing.
func invalidParts(in facts.Home, bound *kafkaroles.Bound) (all []facts.Instance) {
	for _, problem := range bound.Invalid {
		all = append(all, &rule{
			Home: in, at: problem.At, source: "binding", invalid: problem.Err.Error(), inKafkaNamespace: mesh.Unknown,
			bound: func() []about.Item { return nil },
		})
	}
	return all
}

// summarize returns the Allow ACLs, with one entry for all operations on a pattern.
func summarize(acls []access.Binding) (allows []access.Binding) {
	for _, b := range acls {
		switch last := len(allows) - 1; {
		case b.Deny:
		case last >= 0 && allows[last].Pattern == b.Pattern && allows[last].Principal == b.Principal:
			allows[last].Operation |= b.Operation
		default:
			allows = append(allows, b)
		}
	}
	return allows
}

func (r *rule) Named() facts.Subject { return facts.KafkaRule }
func (r *rule) Called() string       { return "a Kafka " + r.source + " in " + r.Name.String() }
func (r *rule) Within() facts.Home   { return r.Home }
func (r *rule) place() facts.Place   { return facts.At(r.at) }

// onlyREST reports whether a sidecar enforces all of it, so that it needs no authorizer.
func (r *rule) onlyREST() bool {
	return len(r.acls) > 0 && !slices.ContainsFunc(r.acls, func(b access.Binding) bool { return !restapi.Is(b) })
}

// allowed returns the first single operation that fits, or "".
func (r *rule) allowed(fits func(access.Binding) bool) string {
	for b := range r.eachOperation {
		if fits(b) {
			return b.Operation.String()
		}
	}
	return ""
}

func (r *rule) eachOperation(yield func(access.Binding) bool) {
	for _, b := range r.acls {
		for b.Operation = range b.Operation.Each() {
			if !yield(b) {
				return
			}
		}
	}
}

// Occurrences implements about.Lister.
func (r *rule) Occurrences(fact string) (all []about.Item) {
	switch fact {
	case "invalid":
		return slices.Concat(about.Values(fact, r.mistakes), about.Values(fact, []string{r.invalid}), r.bound())
	case "partitions":
		return about.Values(fact, r.partitions.Granted)
	case "operations":
		return r.grants(func(access.Binding) bool { return true })
	case "administration":
		return about.Combine(r.grants(func(b access.Binding) bool { return administers(b) || changesAllTopics(b) }), about.AndEach(r.bound()))
	case "reserved":
		for _, one := range r.delegated {
			all = append(all, grant("", one.Pattern, kafkaroles.GrantVerb))
		}
		for _, b := range r.denies {
			deny := grant(b.Principal, b.Pattern, b.Operation.String())
			deny["permission"] = "deny"
			all = append(all, deny)
		}
		return slices.Concat(all, r.Occurrences("operations"), r.bound())
	default:
		return nil
	}
}

// grants returns an item for each single operation that fits.
func (r *rule) grants(fits func(access.Binding) bool) (all []about.Item) {
	for b := range r.eachOperation {
		if fits(b) {
			all = append(all, grant(b.Principal, b.Pattern, b.Operation.String()))
		}
	}
	return all
}

// grant uses the names of an ACL's facts, so that a baseline can tell when it has been narrowed.
func grant(principal string, on access.Pattern, operation string) about.Item {
	pattern := "literal"
	if on.Prefixed {
		pattern = "prefixed"
	}
	return about.Item{"principal": principal, "resource": on.Resource.Word(), "resource_name": on.Name, "pattern": pattern, "operation": operation}
}

func (r *rule) reserved() any {
	if r.source == "annotation" {
		return "the annotation " + access.RoleAnnotation
	}
	if len(r.delegated) > 0 {
		return "the verb " + kafkaroles.GrantVerb
	}
	for _, b := range r.acls {
		if !kafkaroles.Delegable(b.Resource) {
			return "the resource " + strings.ToLower(b.Resource.String()) + "s"
		}
	}
	return ""
}

const maxListed = 20

func (r *rule) resources() any {
	return strs.Join(r.acls[:min(len(r.acls), maxListed)], ", ", func(b access.Binding) string { return b.Pattern.String() })
}

func (r *rule) operations() any {
	var all access.Operations
	for _, b := range r.acls {
		all |= b.Operation
	}
	return all.String()
}

func administers(b access.Binding) bool {
	return b.Resource == access.Cluster && b.Operation&(access.All|access.Alter|access.ClusterAction) != 0
}

func changesAllTopics(b access.Binding) bool {
	return b.Pattern == access.Pattern{Resource: access.Topic, Name: access.Anything} &&
		b.Operation&(access.All|access.Write|access.Delete|access.Alter|access.AlterConfigs) != 0
}
