package pods

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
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
	// Authorizer is the simple name of the authorizer class, or empty if it is unset or unknown.
	Authorizer string
	// UserOperator is that of a Strimzi Kafka resource, or nil.
	UserOperator *strimzi.UserOperator
}

// builtInAuthorizers are the classes that decide by ACLs alone.
var builtInAuthorizers = []string{
	"org.apache.kafka.metadata.authorizer.StandardAuthorizer", "kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer",
}

func simpleName(class string) string {
	class = cmp.Or(countedAuthorizers[class], class)
	return class[strings.LastIndexByte(class, '.')+1:]
}

// ErrNoAuthorizer is the value of Undecided for brokers that allow everything.
var ErrNoAuthorizer = errors.New("this cluster has no authorizer, so it ignores ACLs and allows every request")

// requireACLAuthorizer returns an error unless the class decides by ACLs alone.
func requireACLAuthorizer(class string) error {
	class = cmp.Or(countedAuthorizers[class], class)
	if slices.Contains(builtInAuthorizers, class) {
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
	a.readProperties(p.textOf)
	return a
}

// readProperties reads the settings from a broker config. textOf returns "unknown" for an unknown value.
func (a *Authorization) readProperties(textOf func(property string) string) {
	read := func(property string) string {
		text := textOf(property)
		if text == string(mesh.Unknown) {
			a.Unseen = append(a.Unseen, property)
			return ""
		}
		return text
	}
	switch class := read(identity.AuthorizerProperty); {
	case class != "":
		a.Authorizer, a.Undecided = simpleName(class), requireACLAuthorizer(class)
	case len(a.Unseen) == 0:
		a.Undecided = ErrNoAuthorizer
		return
	}
	for user := range strings.SplitSeq(read(superUsersProperty), ";") {
		if user = strings.TrimSpace(user); user != "" {
			a.SuperUsers = append(a.SuperUsers, user)
		}
	}
	a.AllowIfNone = strings.EqualFold(read(allowEveryoneProperty), "true")
}

// koperatorAuthorization reads the authorization settings from a Koperator KafkaCluster. A property
// that a single broker overrides is unknown.
func koperatorAuthorization(in facts.Home) *Authorization {
	spec := in.Root.Get("spec")
	a := &Authorization{Brokers: in.Name, Cluster: ClusterName{in.Name.Namespace, in.Name.Name}, Operated: true, At: in.Root}
	settingsOf := func(holder *document.Node) map[string]workload.Setting {
		return workload.ReadSettings(script.ContentOf(&script.ConfigText{Text: document.Text{Value: holder.Get("readOnlyConfig").Text()}}, holder))
	}
	shared := settingsOf(spec)
	a.readProperties(func(property string) string {
		for _, broker := range spec.Get("brokers").Items() {
			if own, set := settingsOf(broker)[property]; set && own.Value != shared[property].Value {
				return string(mesh.Unknown)
			}
		}
		return strings.TrimSpace(shared[property].Value)
	})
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
		a.Authorizer = simpleName(authorization.Get("authorizerClass").Text())
		if err := requireManagedACLs(authorization); err != nil {
			a.At, a.Undecided = authorization, err
		} else {
			a.Keeps = managesAllUsers
		}
	case "":
		a.Undecided = ErrNoAuthorizer
	default:
		a.At, a.Undecided = authorization, fmt.Errorf("this cluster's authorization type is %s, which does not decide by ACLs alone", kind)
	}
	// With other authentication than its own certificates, Strimzi's super users depend on its version.
	if strimzi.ReadInternalSecurity(context.Background(), in.Root, in.Name.Namespace, surroundings.None{}).Authenticated != mesh.Yes {
		a.Unseen = []string{superUsersProperty}
	} else {
		a.SuperUsers = strimzi.OwnSuperUsers(in.Name.Name)
	}
	for _, user := range authorization.Get("superUsers").Items() {
		a.SuperUsers = append(a.SuperUsers, "User:"+script.Scalar(user))
	}
	open := kafka.At("config", allowEveryoneProperty)
	a.AllowIfNone = open.IsTrue() || strings.EqualFold(open.Text(), "true")
	return a
}

// Described returns the listeners and authorization settings of a Strimzi Kafka resource, the
// authorization settings of a Koperator KafkaCluster, or nil for any other object.
func Described(root *document.Node, namespace string) ([]ClientListener, *Authorization) {
	switch surroundings.KindOf(root) {
	case surroundings.StrimziKafka:
		in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
		return strimziListeners(in), strimziAuthorization(in)
	case surroundings.KoperatorCluster:
		return nil, koperatorAuthorization(facts.HomeOf(surroundings.Object{Root: root}, namespace))
	default:
		return nil, nil
	}
}
