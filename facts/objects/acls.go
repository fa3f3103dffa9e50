package objects

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/files/fieldtable"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// ACLSource is an object that declares ACLs: an operator's KafkaUser, a pod that runs kafka-acls, or
// a resource of Jikkou or Crossplane.
type ACLSource struct {
	Object verdict.Object
	// Cluster names the cluster's resource. For a pod, only the namespace may be known. Principal
	// is only set for a KafkaUser.
	Cluster   pods.ClusterName
	Principal string
	ACLs      []access.Binding
	// Unreadable is set if some ACLs cannot be determined, and At is their location. The missing
	// ACLs could include a Deny.
	Unreadable error
	At         *document.Node
	// PasswordSecret and PasswordKey locate the password of a Strimzi KafkaUser that brings its own.
	PasswordSecret, PasswordKey string
	// Conditions qualify the ACLs. Those that may not be in force are there, and not in ACLs.
	Conditions aclsource.Conditions
}

// Granters are the kinds of objects that declare ACLs or enable authorization, other than arbitrary
// pods.
var Granters = append([]surroundings.Kind{surroundings.StrimziKafka, surroundings.StrimziUser, surroundings.KoperatorUser, supertubesACL, surroundings.Job}, aclsource.CrossplaneKinds...)

// Grants returns the ACLs that an object declares, or nil if it is not an ACL source. References to
// other objects are resolved in state.
func Grants(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) *ACLSource {
	in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
	g := &ACLSource{Object: in.Name, At: root}
	switch surroundings.KindOf(root) {
	case surroundings.StrimziUser:
		g.Cluster = pods.ClusterName{Namespace: in.Name.Namespace, Name: strimzi.ClusterOf(root)}
		g.Principal = strimziPrincipal(in)
		password := root.At("spec", "authentication", "password", "valueFrom", "secretKeyRef")
		g.PasswordSecret, g.PasswordKey = password.Get("name").Text(), password.Get("key").Text()
		g.add(strimziACLs(in), (*acl).bindings)
		g.checkRules(root.At("spec", "authorization"))
		g.doubtFields(root, `spec.authentication spec.authorization.acls spec.authorization.type spec.quotas spec.template`)
		g.Conditions.Reconciled = true
		g.Conditions.Suspend(&g.ACLs, aclsource.StrimziPending(root))
	case surroundings.KoperatorUser:
		g.Cluster, g.Principal = koperatorClusterName(in), koperatorPrincipal(in)
		g.add(koperatorACLs(ctx, in, state), (*acl).koperatorBindings)
		g.fail(root.At("spec", "topicGrants"), aclsource.RequireList(root.At("spec", "topicGrants")))
		g.Conditions.Suspend(&g.ACLs, aclsource.KoperatorPending(root))
		g.doubtFields(root, fieldtable.Below("spec", `annotations clusterRef createCert dnsNames expirationSeconds includeJKS pkiBackendSpec secretName topicGrants`))
	case supertubesACL:
		g.Cluster = koperatorClusterName(in)
		g.Unreadable = errors.New("the permissions of a KafkaACL's roles are unknown" + aclsource.ListHint)
	default:
		source := aclsource.Read(ctx, in, state)
		if source == nil {
			return nil
		}
		g.ACLs, g.Unreadable, g.At, g.Conditions = source.ACLs, source.Unreadable, source.At, source.Conditions
		g.Cluster.Namespace = source.Target.Namespace
	}
	return g
}

// fail records the first reason why the source is unreadable.
func (g *ACLSource) fail(at *document.Node, err error) {
	if g.Unreadable == nil && err != nil {
		g.At, g.Unreadable = cmp.Or(at, g.At), err
	}
}

// doubtFields records a doubt if a user has no ACL and an unknown field, which may be its misspelled or misplaced rules.
func (g *ACLSource) doubtFields(root *document.Node, known string) {
	if len(g.ACLs)+len(g.Conditions.Uncertain) > 0 {
		return
	}
	for _, path := range fieldtable.New(known, `apiVersion kind metadata status`, ``).Unmodeled(root) {
		g.Conditions.Doubts = append(g.Conditions.Doubts, fmt.Errorf("it has no ACLs, and the unknown field %q; check its spelling and indentation", path))
		return
	}
}

// checkRules rejects the authorization of a Strimzi KafkaUser if a rule in it would yield no ACL.
func (g *ACLSource) checkRules(authorization *document.Node) {
	rules := authorization.Get("acls")
	g.fail(rules, aclsource.RequireList(rules))
	if kind := authorization.Get("type"); len(rules.Items()) > 0 && kind != nil && kind.Text() != "simple" {
		g.fail(kind, errors.New("the authorization type of a KafkaUser must be simple"))
	}
	for _, rule := range rules.Items() {
		if (len(rule.Get("operations").Items()) > 0) == (rule.Get("operation") != nil) {
			g.fail(rule, errors.New("this ACL needs either a list in operations, or one operation"))
		}
	}
}

func koperatorClusterName(in facts.Home) pods.ClusterName {
	return pods.ClusterName{Namespace: referencedNamespace(in), Name: in.Root.At("spec", "clusterRef", "name").Text()}
}

// add appends ACLs and stops at the first one that cannot be resolved.
func (g *ACLSource) add(all []*acl, read func(*acl) ([]access.Binding, error)) {
	for _, a := range all {
		bindings, err := read(a)
		if err != nil {
			g.fail(a.entry.Place().Node, err)
			return
		}
		g.ACLs = append(g.ACLs, bindings...)
	}
}

// bindings converts the ACL to Kafka ACL bindings. It returns an error if a field is unknown or
// invalid.
func (a *acl) bindings() ([]access.Binding, error) {
	resource := a.resourceKind
	if resource == 0 {
		resource, _ = access.ResourceNamed(a.resource)
	}
	if resource == 0 || a.pattern == "filter" || a.permission != "allow" && a.permission != "deny" {
		return nil, errors.New("this ACL has an unknown resource, pattern or permission type")
	}
	operation, unknownOperation := access.OperationNamed(a.operation)
	b := access.Binding{
		Pattern:   access.Pattern{Resource: resource, Name: a.name, Prefixed: a.pattern == "prefixed"},
		Principal: a.principal, Host: a.host, Operation: operation, Deny: a.permission == "deny",
	}
	return []access.Binding{b}, errors.Join(unknownOperation, b.Validate(), aclsource.Unresolved(b))
}

// koperatorBindings returns the ACLs that Koperator creates for a read or write grant.
func (a *acl) koperatorBindings() ([]access.Binding, error) {
	granted, err := a.bindings()
	if err != nil {
		return nil, err
	}
	more := func(operations access.Operations) {
		for operation := range operations.Each() {
			one := granted[0]
			one.Operation = operation
			granted = append(granted, one)
		}
	}
	switch granted[0].Operation {
	case access.Read:
		more(access.Describe | access.DescribeConfigs)
		groups := granted[0]
		groups.Pattern = access.Pattern{Resource: access.Group, Name: access.Anything}
		return append(granted, groups), nil
	case access.Write:
		more(access.Describe | access.DescribeConfigs | access.Create)
		return granted, nil
	default:
		return nil, fmt.Errorf("a Koperator grant must be read or write, not %s", a.operation)
	}
}
