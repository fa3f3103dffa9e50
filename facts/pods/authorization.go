package pods

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Authorization holds the broker settings that affect authorization, other than the ACLs
// themselves.
type Authorization struct {
	// Brokers is the workload, or the operator's resource that describes it.
	Brokers verdict.Object
	// Cluster names the operator's resource if Operated is true, and the pods' owner otherwise.
	Cluster  ClusterName
	Operated bool
	access.Config
	// Undecided explains why ACLs alone do not determine access, or is nil if they do. At is the
	// relevant node.
	Undecided error
	At        *document.Node
	// Unseen lists the properties whose values are unknown.
	Unseen []string
	// Proxied is true if connections reach the brokers from their sidecar's address.
	Proxied bool
	// Keeps is true if an operator deletes ACLs that no KafkaUser declares.
	Keeps bool
}

// builtInAuthorizers are the simple names of the classes that decide by ACLs alone.
var builtInAuthorizers = []string{"StandardAuthorizer", "AclAuthorizer", "SimpleAclAuthorizer"}

var errNoAuthorizer = errors.New("this cluster has no authorizer, so it ignores ACLs and allows every request")

// requireACLAuthorizer returns an error unless the class decides by ACLs alone.
func requireACLAuthorizer(class string) error {
	class = cmp.Or(countedAuthorizers[class], class)
	if slices.Contains(builtInAuthorizers, class[strings.LastIndexByte(class, '.')+1:]) {
		return nil
	}
	return fmt.Errorf("this cluster's authorizer is %s, which does not decide by ACLs alone", class)
}

// requireManagedACLs returns an error unless a Strimzi authorization of type custom behaves like
// type simple.
func requireManagedACLs(authorization *document.Node) error {
	class := authorization.Get("authorizerClass").Text()
	if class == "" {
		return errors.New("this cluster's custom authorization has no authorizerClass")
	}
	if err := requireACLAuthorizer(class); err != nil {
		return err
	}
	if !authorization.Get("supportsAdminApi").IsTrue() {
		return errors.New("this cluster's custom authorization does not set supportsAdminApi: true, so Strimzi does not apply the ACLs of KafkaUsers")
	}
	return nil
}

// authorization reads the authorization settings from a broker's config.
func (p *process) authorization() *Authorization {
	owner := workload.OwnerOf(p.Root)
	owner.Namespace = p.Object.Namespace
	a := &Authorization{Brokers: owner, Cluster: ClusterName{owner.Namespace, owner.Name}, At: p.Root}
	mode, _ := p.Sidecar.Interception()
	a.Proxied = p.membership.Answer == mesh.Yes && (mode == "" || mode == mesh.Redirect)
	if p.Owner != nil {
		for _, key := range p.Owner.Labels {
			if name := p.Pod.At("metadata", "labels", key).Text(); name != "" {
				a.Cluster.Name, a.Operated = name, true
			}
		}
	}
	read := func(property string) string {
		text := p.textOf(property)
		if text == string(mesh.Unknown) {
			a.Unseen = append(a.Unseen, property)
			return ""
		}
		return text
	}
	switch class := p.authorizerText(); {
	case class == "":
		a.Undecided = errNoAuthorizer
		return a
	case class != string(mesh.Unknown):
		a.Undecided = requireACLAuthorizer(class)
	}
	for user := range strings.SplitSeq(read(superUsersProperty), ";") {
		if user = strings.TrimSpace(user); user != "" {
			a.SuperUsers = append(a.SuperUsers, user)
		}
	}
	a.AllowIfNone = strings.EqualFold(read(allowEveryoneProperty), "true")
	return a
}

// strimziAuthorization reads the authorization settings from a Strimzi Kafka resource.
func strimziAuthorization(in facts.Home) *Authorization {
	kafka := in.Root.At("spec", "kafka")
	a := &Authorization{Brokers: in.Name, Cluster: ClusterName{in.Name.Namespace, in.Name.Name}, Operated: true, At: in.Root}
	authorization := kafka.Get("authorization")
	operator := in.Root.At("spec", "entityOperator")
	managesAllUsers := operator.Get("userOperator") != nil && document.EnvEntry(operator.At("template", "userOperatorContainer"), operators.IgnoredUsersVariable) == nil
	switch kind := authorization.Get("type").Text(); kind {
	case "simple":
		a.Keeps = managesAllUsers
	case "custom":
		if err := requireManagedACLs(authorization); err != nil {
			a.At, a.Undecided = authorization, err
		} else {
			a.Keeps = managesAllUsers
		}
	case "":
		a.Undecided = errNoAuthorizer
	default:
		a.At, a.Undecided = authorization, fmt.Errorf("this cluster's authorization type is %s, which does not decide by ACLs alone", kind)
	}
	for _, user := range authorization.Get("superUsers").Items() {
		a.SuperUsers = append(a.SuperUsers, "User:"+user.Text())
	}
	open := kafka.At("config", allowEveryoneProperty)
	a.AllowIfNone = open.IsTrue() || strings.EqualFold(open.Text(), "true")
	return a
}

// Described returns the listeners and authorization settings of a Strimzi Kafka resource, or nil
// for any other object.
func Described(root *document.Node, namespace string) ([]ClientListener, *Authorization) {
	if surroundings.KindOf(root) != surroundings.StrimziKafka {
		return nil, nil
	}
	in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
	return strimziListeners(in), strimziAuthorization(in)
}
