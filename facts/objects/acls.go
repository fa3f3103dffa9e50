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

// ACLSource is an object that declares ACLs: an operator's KafkaUser, or a pod that runs
// kafka-acls.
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
}

// Granters are the kinds of objects that declare ACLs or enable authorization, other than arbitrary
// pods.
var Granters = []surroundings.Kind{surroundings.StrimziKafka, surroundings.StrimziUser, surroundings.KoperatorUser, supertubesACL, surroundings.Job}

// listACLsHint ends the errors for ACLs that cannot be determined from manifests.
const listACLsHint = "; pass the output of kafka-acls.sh --list instead"

// Grants returns the ACLs that an object declares, or nil if it is not an ACL source. References to
// other objects are resolved in state.
func Grants(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) *ACLSource {
	in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
	g := &ACLSource{Object: in.Name, At: root}
	switch surroundings.KindOf(root) {
	case surroundings.StrimziUser:
		g.Cluster = pods.ClusterName{Namespace: in.Name.Namespace, Name: strimzi.ClusterOf(root)}
		g.Principal = strimziPrincipal(in)
		g.add(strimziACLs(in), (*acl).bindings)
	case surroundings.KoperatorUser:
		g.Cluster, g.Principal = koperatorClusterName(in), koperatorPrincipal(in)
		g.add(koperatorACLs(ctx, in, state), (*acl).koperatorBindings)
	case supertubesACL:
		g.Cluster = koperatorClusterName(in)
		g.Unreadable = errors.New("the permissions of a KafkaACL's roles are unknown" + listACLsHint)
	default:
		if !g.addCommands(ctx, in, state) {
			return nil
		}
	}
	return g
}

func koperatorClusterName(in facts.Home) pods.ClusterName {
	return pods.ClusterName{Namespace: referencedNamespace(in), Name: in.Root.At("spec", "clusterRef", "name").Text()}
}

// add appends ACLs and stops at the first one that cannot be resolved.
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

// addCommands appends the ACLs that a pod's kafka-acls commands add. It reports whether any command
// adds or removes ACLs.
func (g *ACLSource) addCommands(ctx context.Context, in facts.Home, state surroundings.Surroundings) (found bool) {
	for i, command := range workload.Commands(in.Root, catalogue.ACLTools...) {
		options := script.ReadOptions(command.Words[1:])
		if at := clusterAt(ctx, links.ReadKafkaTool(command.Words[1:]).Host, in.Name.Namespace, state); i == 0 {
			g.Cluster.Namespace = at
		} else if g.Cluster.Namespace != at {
			g.Cluster.Namespace = ""
		}
		if removes := options.First("--remove"); removes != nil {
			found, g.At = true, removes.Node
			g.Unreadable = errors.New("this command removes ACLs, and its order relative to other changes is unknown" + listACLsHint)
			return found
		}
		if options.First("--add") != nil {
			found = true
			added := aclsOf(options, in)
			g.add(added, (*acl).bindings)
			if len(added) > maxACLs {
				g.Unreadable = fmt.Errorf("these commands add more than %d ACLs%s", maxACLs, listACLsHint)
			}
		}
	}
	return found
}

// clusterAt returns the namespace of the cluster at host, or "" if the hostname is ambiguous.
func clusterAt(ctx context.Context, host, own string, state surroundings.Surroundings) string {
	if service, known := mesh.ResolveHost(ctx, state, host, own); known == surroundings.Found {
		return service.Namespace
	}
	meanings := mesh.Meanings(host, own)
	if host == "" || strings.ContainsAny(host, "$`") || len(meanings) != 1 {
		return ""
	}
	return meanings[0].Namespace
}

// bindings converts the ACL to Kafka ACL bindings. It returns an error if a field is unknown or
// invalid.
func (a *acl) bindings() ([]access.Binding, error) {
	for _, text := range []string{a.principal, a.name, a.operation, a.host} {
		if strings.ContainsAny(text, "$`") {
			return nil, fmt.Errorf("the value of %s is unknown%s", text, listACLsHint)
		}
	}
	resource := a.resourceKind
	if resource == 0 {
		resource, _ = access.ResourceNamed(a.resource)
	}
	if resource == 0 || a.pattern == "filter" || a.permission != "allow" && a.permission != "deny" {
		return nil, errors.New("this ACL has an unknown resource, pattern or permission type" + listACLsHint)
	}
	operation, unknownOperation := access.OperationNamed(a.operation)
	b := access.Binding{
		Pattern:   access.Pattern{Resource: resource, Name: a.name, Prefixed: a.pattern == "prefixed"},
		Principal: a.principal, Host: a.host, Operation: operation, Deny: a.permission == "deny",
	}
	return []access.Binding{b}, errors.Join(unknownOperation, b.Validate())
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
