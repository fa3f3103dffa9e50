package objects

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// userTable holds the facts about a user or topic of an operator-managed cluster.
var userTable = []facts.Row{
	facts.Text("subject", []string{string(facts.StrimziUser), string(facts.StrimziTopic), string(facts.KoperatorUser), string(facts.KoperatorTopic), string(facts.SupertubesACL)},
		"the kind of resource",
		func(u *user) any { return string(u.kind) }, (*user).root),
	facts.Text("cluster", nil,
		"the name of its cluster's resource; empty if it names none",
		func(u *user) any { return u.cluster.name }, (*user).clusterPlace),
	facts.Boolean("cluster_out_of_reach",
		"whether the input only has that cluster in another namespace, where the operator does not match it to this resource",
		func(u *user) any { return u.cluster.foundIn != "" }, (*user).namespacePlace),
	facts.Text("cluster_namespace", nil,
		"that namespace; empty otherwise",
		func(u *user) any { return u.cluster.foundIn }, (*user).namespacePlace),
	facts.Boolean("has_acls",
		"whether it has ACLs",
		func(u *user) any { return len(u.acls) > 0 }, (*user).authorizationPlace),
	facts.Text("cluster_authorizes", facts.Answers,
		"whether that cluster has an authorizer",
		func(u *user) any { return string(u.cluster.authorizes) }, (*user).authorizationPlace),
	facts.Text("super_user_without_cn", nil,
		"the name of a Strimzi user with TLS authentication if its cluster's superUsers list that name, but not CN=NAME; empty otherwise",
		(*user).superUserWithoutCN, (*user).authenticationPlace),
	facts.Boolean("reads_without_group",
		"whether the user can read a topic but has no ACL on any group; Koperator grants its users access to all groups",
		(*user).readsWithoutGroup, (*user).readPlace),
	facts.Text("transaction_without_write", nil,
		"the first transactional ID on which the user has an ACL but no Write permission; empty if there is none, or if the user can write to no topic",
		(*user).transactionWithoutWrite, (*user).transactionPlace),
	facts.Boolean("writes_without_idempotence",
		"whether the user can write to a topic but lacks IdempotentWrite",
		(*user).writesWithoutIdempotence, (*user).writePlace),
	facts.Text("broker_version", nil,
		"the Kafka version in the cluster's resource; empty if unknown",
		func(u *user) any { return u.cluster.version }, (*user).root),
	facts.Number("broker_version_number",
		"that version as a comparable number: 20700 for 2.7.0; 0 if unknown",
		func(u *user) any { return catalogue.VersionNumber(u.cluster.version) }, (*user).root),
	facts.Boolean("idempotence_needs_right",
		"whether that version denies idempotent producers without IdempotentWrite on the cluster",
		(*user).idempotenceNeedsRight, (*user).root),
}

// user is a user with its ACLs, or a topic.
type user struct {
	facts.Home
	kind facts.Subject
	acls []*acl
	// grants is the location of the ACLs, even if there are none.
	grants  facts.Place
	cluster userCluster
}

// userCluster is the cluster that a user or topic belongs to.
type userCluster struct {
	name string
	// at is the location of the cluster name, and in is the location of the namespace that is
	// searched.
	at, in facts.Place
	// foundIn is the cluster's namespace if the operator does not look there.
	foundIn    string
	authorizes mesh.Answer
	version    string
	superUsers []string
}

func (c *userCluster) setAuthorizes(enabled bool) {
	if c.authorizes = mesh.No; enabled {
		c.authorizes = mesh.Yes
	}
}

// misplacedCluster returns another namespace that has a cluster with the given name, if namespace
// has none. It returns "" if serves reports that such a cluster's operator watches the object
// anyway, or if either object sets no namespace.
func misplacedCluster(ctx context.Context, in facts.Home, state surroundings.Surroundings, kind surroundings.Kind, namespace, name string, serves func(surroundings.Object) bool) string {
	namespaces := state.NamespacesWith(kind, name)
	if len(namespaces) == 0 || in.Root.At("metadata", "namespace") == nil || slices.Contains(namespaces, namespace) {
		return ""
	}
	for _, other := range namespaces {
		cluster, known := state.Object(ctx, kind, other, name)
		if known != surroundings.Found || cluster.Root.At("metadata", "namespace") == nil || serves(cluster) {
			return ""
		}
	}
	return namespaces[0]
}

func (u *user) Named() facts.Subject { return u.kind }
func (u *user) Called() string       { return u.Name.String() }
func (u *user) Within() facts.Home   { return u.Home }

func (u *user) root() facts.Place               { return facts.At(u.Root) }
func (u *user) clusterPlace() facts.Place       { return u.cluster.at }
func (u *user) namespacePlace() facts.Place     { return u.cluster.in }
func (u *user) authorizationPlace() facts.Place { return u.grants }

func (u *user) authenticationPlace() facts.Place {
	return facts.Nearest(u.Root, "spec", "authentication", "type")
}

func (u *user) superUserWithoutCN() any {
	name, listed := u.Name.Name, u.cluster.superUsers
	if u.kind != facts.StrimziUser || strimziPrincipal(u.Home) != "User:CN="+name || !slices.Contains(listed, name) || slices.Contains(listed, "CN="+name) {
		return ""
	}
	return name
}

// allowed returns the operations that the user's ACLs allow on at least one resource that matches.
func (u *user) allowed(resource access.Resource, name string) access.Operations {
	if len(u.acls) == 0 {
		return 0
	}
	return indexOf(u.acls).Somewhere(u.acls[0].principal, access.Pattern{Resource: resource, Name: name})
}

// allowing returns the place of the first ACL that allows one of the operations on a resource type.
func (u *user) allowing(resource string, operations ...string) facts.Place {
	for _, a := range u.acls {
		if a.permission == "allow" && a.void != "deny" && a.resource == resource && facts.IsOneOf(a.operation, operations...) {
			return a.atOperation
		}
	}
	return u.authorizationPlace()
}

// readsWithoutGroup accepts any permission on a group as intentional; MirrorMaker, for example,
// only describes groups. An unresolved selector may also select a group.
func (u *user) readsWithoutGroup() any {
	return u.kind != facts.KoperatorUser && u.allowed(access.Topic, access.Anything)&access.Read != 0 && u.allowed(access.Group, access.Anything) == 0 &&
		!slices.ContainsFunc(u.acls, func(a *acl) bool { return a.resource == "selector" })
}

func (u *user) readPlace() facts.Place { return u.allowing("topic", "Read", "All") }

// unwritableTransaction returns an ACL on a transactional ID that the user cannot write to, or nil.
func (u *user) unwritableTransaction() *acl {
	if all := u.unwritableTransactions(); len(all) > 0 {
		return all[0]
	}
	return nil
}

// Occurrences implements about.Lister.
func (u *user) Occurrences(fact string) []about.Item {
	if fact != "transaction_without_write" {
		return nil
	}
	return about.Each(fact, u.unwritableTransactions(), func(a *acl) string { return a.name })
}

// unwritableTransactions only counts the ACLs of producers. A user that writes to no topic runs no
// transactions, and consoles describe all transactional IDs in order to list them (KIP-664).
func (u *user) unwritableTransactions() (all []*acl) {
	if u.allowed(access.Topic, access.Anything)&access.Write == 0 {
		return nil
	}
	index := indexOf(u.acls)
	for _, a := range u.acls {
		written, err := a.bindings()
		if err == nil && a.permission == "allow" && written[0].Resource == access.TransactionalID &&
			index.Somewhere(a.principal, written[0].Pattern)&access.Write == 0 {
			all = append(all, a)
		}
	}
	return all
}

func (u *user) transactionWithoutWrite() any {
	if unwritable := u.unwritableTransaction(); unwritable != nil {
		return unwritable.name
	}
	return ""
}

func (u *user) transactionPlace() facts.Place {
	if unwritable := u.unwritableTransaction(); unwritable != nil {
		return unwritable.atOperation
	}
	return u.authorizationPlace()
}

func (u *user) writesWithoutIdempotence() any {
	return u.allowed(access.Topic, access.Anything)&access.Write != 0 && u.allowed(access.Cluster, access.ClusterName)&access.IdempotentWrite == 0
}

func (u *user) writePlace() facts.Place { return u.allowing("topic", "Write", "All") }

func (u *user) idempotenceNeedsRight() any {
	return catalogue.KafkaWantsIdempotentWrite.Of(catalogue.VersionNumber(u.cluster.version))
}
