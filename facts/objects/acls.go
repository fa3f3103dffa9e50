package objects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ACLSource is an object that says who may do what in a cluster: the KafkaUser of an operator, or a pod
// with the command kafka-acls.
type ACLSource struct {
	Object verdict.Object
	// Cluster is that of the cluster's resource, and Principal whom a KafkaUser is about. Of the
	// cluster that a pod speaks to only the namespace may be known.
	Cluster   pods.ClusterName
	Principal string
	ACLs      []access.Binding
	// Unreadable says what nobody can tell of it, and At where that is written: it may be what
	// denies.
	Unreadable error
	At         *document.Node
}

// Granters are the kinds of objects that write ACLs, or say that a cluster goes by them, but for pods.
var Granters = []surroundings.Kind{surroundings.StrimziKafka, surroundings.StrimziUser, surroundings.KoperatorUser, supertubesACL, surroundings.Job}

// elsewhere is the way out where manifests do not tell.
const elsewhere = ": give what kafka-acls.sh --list prints instead"

// Grants reads what an object grants; nil if that is not its business. around is asked for what other
// objects say.
func Grants(ctx context.Context, root *document.Node, namespace string, around surroundings.Surroundings) *ACLSource {
	in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
	g := &ACLSource{Object: in.Name, At: root}
	switch surroundings.KindOf(root) {
	case surroundings.StrimziUser:
		g.Cluster = pods.ClusterName{Namespace: in.Name.Namespace, Name: strimzi.ClusterOf(root)}
		g.Principal = strimziPrincipal(in)
		g.add(strimziACLs(in), (*acl).bindings)
	case surroundings.KoperatorUser:
		g.Cluster, g.Principal = koperatorClusterName(in), koperatorPrincipal(in)
		g.add(koperatorACLs(ctx, in, around), (*acl).koperatorBindings)
	case supertubesACL:
		g.Cluster = koperatorClusterName(in)
		g.Unreadable = errors.New("what the roles of a KafkaACL allow is not known" + elsewhere)
	default:
		if !g.addCommands(ctx, in, around) {
			return nil
		}
	}
	return g
}

func koperatorClusterName(in facts.Home) pods.ClusterName {
	return pods.ClusterName{Namespace: referencedNamespace(in), Name: in.Root.At("spec", "clusterRef", "name").Text()}
}

// add takes ACLs up to the first that cannot be read.
func (g *ACLSource) add(all []*acl, read func(*acl) ([]access.Binding, error)) {
	for _, a := range all {
		bindings, err := read(a)
		if err != nil {
			g.At, g.Unreadable = cmp.Or(a.entry.Place().Node, g.At), err
			return
		}
		g.ACLs = append(g.ACLs, bindings...)
	}
}

// addCommands takes the ACLs that the commands of a pod add. It reports whether there are such
// commands.
func (g *ACLSource) addCommands(ctx context.Context, in facts.Home, around surroundings.Surroundings) (found bool) {
	for i, command := range workload.Commands(in.Root, catalogue.ACLTools...) {
		options := script.ReadOptions(command.Words[1:])
		if at := clusterAt(ctx, links.ReadKafkaTool(command.Words[1:]).Host, in.Name.Namespace, around); i == 0 {
			g.Cluster.Namespace = at
		} else if g.Cluster.Namespace != at {
			g.Cluster.Namespace = ""
		}
		if removes := options.First("--remove"); removes != nil {
			found, g.At = true, removes.Node
			g.Unreadable = errors.New("this takes ACLs away, and whether others come before or after it is not known" + elsewhere)
			return found
		}
		if options.First("--add") != nil {
			found = true
			added := aclsOf(options, in)
			g.add(added, (*acl).bindings)
			if len(added) > maxACLs {
				g.Unreadable = fmt.Errorf("the commands here add more than %d ACLs%s", maxACLs, elsewhere)
			}
		}
	}
	return found
}

// clusterAt is the namespace of a cluster that a pod dials; empty where the name leaves it open.
func clusterAt(ctx context.Context, host, own string, around surroundings.Surroundings) string {
	if service, known := mesh.ResolveHost(ctx, around, host, own); known == surroundings.Found {
		return service.Namespace
	}
	meanings := mesh.Meanings(host, own)
	if host == "" || strings.ContainsAny(host, "$`") || len(meanings) != 1 {
		return ""
	}
	return meanings[0].Namespace
}

// bindings are what Kafka gets of an ACL.
func (a *acl) bindings() ([]access.Binding, error) {
	for _, text := range []string{a.principal, a.name, a.operation, a.host} {
		if strings.ContainsAny(text, "$`") {
			return nil, fmt.Errorf("what %s stands for is not known%s", text, elsewhere)
		}
	}
	resource := a.exactly
	if resource == 0 {
		resource, _ = access.ResourceNamed(a.resource)
	}
	if resource == 0 || a.pattern == "filter" || a.permission != "allow" && a.permission != "deny" {
		return nil, errors.New("what this ACL is about is not known" + elsewhere)
	}
	operation, unknownOperation := access.OperationNamed(a.operation)
	b := access.Binding{
		Pattern:   access.Pattern{Resource: resource, Name: a.name, Prefixed: a.pattern == "prefixed"},
		Principal: a.principal, Host: a.host, Operation: operation, Deny: a.permission == "deny",
	}
	return []access.Binding{b}, errors.Join(unknownOperation, b.Validate())
}

// koperatorBindings are the ACLs that Koperator makes of a grant to read or to write.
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
		return nil, fmt.Errorf("grants of Koperator are to read and to write, and not for %s", a.operation)
	}
}
