// Package access evaluates Kafka ACLs in the same way as Kafka's StandardAuthorizer. A test in
// test/servers compares the two.
package access

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// The wildcards for an ACL's principal, literal resource name and host.
const (
	Everybody = "User:*"
	Anything  = "*"
	Anywhere  = "*"
)

// ClusterName is the name of the only resource of type Cluster.
const ClusterName = "kafka-cluster"

// Pattern selects resources by exact name, by prefix, or with the literal wildcard "*".
type Pattern struct {
	Resource Resource
	Name     string
	Prefixed bool
}

// Binding is an ACL. In Kafka, each ACL has a single operation, which may be All.
type Binding struct {
	Pattern
	Principal string
	Host      string
	Operation Operations
	Deny      bool
}

// Compare orders bindings by pattern and then by principal.
func (b Binding) Compare(other Binding) int {
	return cmp.Or(b.compare(other.Pattern), strings.Compare(b.Principal, other.Principal), strings.Compare(b.Host, other.Host),
		compareBool(b.Deny, other.Deny), cmp.Compare(b.Operation, other.Operation))
}

// compare orders a pattern before all patterns that it contains.
func (p Pattern) compare(other Pattern) int {
	compareNames := strings.Compare
	if p.Resource == Topic {
		compareNames = compareTopics
	}
	return cmp.Or(cmp.Compare(p.Resource, other.Resource), compareBool(other.everything(), p.everything()),
		compareNames(p.Name, other.Name), compareBool(other.Prefixed, p.Prefixed))
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	default:
		return 1
	}
}

// Validate returns an error if Kafka would reject the binding.
func (b Binding) Validate() error {
	kind, _, typed := strings.Cut(b.Principal, ":")
	switch {
	case !typed || kind == "":
		return fmt.Errorf("principal %q has no type; use User:%[1]s", b.Principal)
	case b.Name == "":
		return errors.New("the resource name is empty")
	case b.Host == "":
		return errors.New("the host is empty; use * for all hosts")
	}
	return nil
}

// effectiveOperations returns the operations that a binding allows or denies. Only Allow ACLs imply
// other operations.
func (b Binding) effectiveOperations() Operations {
	switch {
	case b.Operation == All:
		return every
	case b.Deny:
		return b.Operation
	case b.Operation&(Read|Write|Delete|Alter) != 0:
		return b.Operation | Describe
	case b.Operation == AlterConfigs:
		return b.Operation | DescribeConfigs
	default:
		return b.Operation
	}
}

// String describes the binding: "User:a may not Read topics x*".
func (b Binding) String() string {
	may, from := "may", ""
	if b.Deny {
		may = "may not"
	}
	if b.Host != Anywhere {
		from = " from " + b.Host
	}
	return fmt.Sprintf("%s %s %s %s%s", b.Principal, may, b.Operation, b.Pattern, from)
}

// everything reports whether the pattern matches all resources of its type.
func (p Pattern) everything() bool { return !p.Prefixed && p.Name == Anything }

// String describes the pattern: "topic orders", "topics ord*", "all topics" or
// "partition orders#3".
func (p Pattern) String() string {
	kind := p.Resource.Word()
	if _, ok := p.Partition(); ok {
		kind = "partition"
	}
	switch {
	case p.Resource == Cluster:
		return "the cluster"
	case p.everything():
		return "all " + kind + "s"
	case p.Prefixed:
		return kind + "s " + p.Name + "*"
	default:
		return kind + " " + p.Name
	}
}
