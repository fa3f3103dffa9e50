package pods

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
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
	return class[strings.LastIndexByte(class, '.')+1:]
}

// ErrNoAuthorizer is the value of Undecided for brokers that allow everything.
var ErrNoAuthorizer = errors.New("this cluster has no authorizer, so it ignores ACLs and allows every request")

// requireACLAuthorizer returns an error unless the class decides by ACLs alone.
func requireACLAuthorizer(class string) error {
	if slices.Contains(builtInAuthorizers, class) {
		return nil
	}
	return fmt.Errorf("this cluster's authorizer is %s, which does not decide by ACLs alone", class)
}

// requireManagedACLs returns an error unless a Strimzi authorization of type custom behaves like
// type simple.
func requireManagedACLs(authorization *document.Node, class string) error {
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
	a.read(p.brokerConfig())
	return a
}

// read takes the settings from a broker config.
func (a *Authorization) read(config *broker.Config) {
	switch class := config.Authorizer(); {
	case class.Unknown:
		a.Unseen = append(a.Unseen, identity.AuthorizerProperty)
	case class.Text == "":
		a.Undecided = ErrNoAuthorizer
		return
	default:
		a.Authorizer, a.Undecided = simpleName(class.Text), requireACLAuthorizer(class.Text)
	}
	a.readExceptions(config)
}

// readExceptions takes the settings that allow a request without an ACL.
func (a *Authorization) readExceptions(config *broker.Config) {
	for _, property := range []string{broker.SuperUsersProperty, broker.AllowEveryoneProperty} {
		if config.Value(property).Unknown {
			a.Unseen = append(a.Unseen, property)
		}
	}
	a.SuperUsers = config.SuperUsers()
	a.AllowIfNone = config.AllowsEveryone() == mesh.Yes
}

// readStrimzi takes the settings from a Strimzi Kafka resource, whose authorization type also decides
// whether the operator manages ACLs.
func (a *Authorization) readStrimzi(resource *document.Node, config *broker.Config) {
	authorization := resource.At("spec", "kafka", "authorization")
	entity := resource.At("spec", "entityOperator")
	managesAllUsers := entity.Get("userOperator") != nil && document.EnvEntry(entity.At("template", "userOperatorContainer"), operators.IgnoredUsersVariable) == nil
	switch kind := authorization.Get("type").Text(); kind {
	case "simple":
		a.Keeps = managesAllUsers
	case "custom":
		class := config.Authorizer().Text
		a.Authorizer = simpleName(class)
		if err := requireManagedACLs(authorization, class); err != nil {
			a.At, a.Undecided = authorization, err
		} else {
			a.Keeps = managesAllUsers
		}
	case "":
		a.Undecided = ErrNoAuthorizer
	default:
		a.At, a.Undecided = authorization, fmt.Errorf("this cluster's authorization type is %s, which does not decide by ACLs alone", kind)
	}
	a.readExceptions(config)
}

// Described returns the client listeners and authorization settings of a Strimzi Kafka or a Koperator
// KafkaCluster, or nil for any other object.
func Described(root *document.Node, namespace string) ([]ClientListener, *Authorization) {
	config := operator.Config(root)
	if config == nil {
		return nil, nil
	}
	in := facts.HomeOf(surroundings.Object{Root: root}, namespace)
	a := &Authorization{Brokers: in.Name, Cluster: ClusterName{in.Name.Namespace, in.Name.Name}, Operated: true, At: root}
	if surroundings.KindOf(root) == surroundings.StrimziKafka {
		a.readStrimzi(root, config)
	} else {
		a.read(config)
	}
	return describedListeners(in, config), a
}
