package aclsource

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
)

// CrossplaneKinds are the cluster-scoped and the namespaced ACL of Crossplane's provider-kafka.
var CrossplaneKinds = []surroundings.Kind{
	{Group: "acl.kafka.crossplane.io", Name: "AccessControlList"}, {Group: "acl.kafka.m.crossplane.io", Name: "AccessControlList"},
}

func readCrossplane(root *document.Node) *Source {
	s := &Source{At: root}
	spec := root.Get("spec")
	s.Reconciled, s.Target.Provider = true, cmp.Or(spec.At("providerConfigRef", "name").Text(), "default")
	field := func(name string) string { return spec.At("forProvider", name).Text() }
	s.add(spec.Get("forProvider"), access.BindingText{
		Principal: field("resourcePrincipal"), Host: field("resourceHost"), Resource: field("resourceType"), Name: field("resourceName"),
		Pattern: field("resourcePatternTypeFilter"), Operation: field("resourceOperation"), Permission: field("resourcePermissionType"),
	})
	if len(s.ACLs) == 0 {
		return s
	}
	b := &s.ACLs[0]
	if b.Resource == access.Cluster {
		b.Name = access.ClusterName // the provider ignores the name
		s.entries[0].Name = b.Name
	}
	why := crossplanePending(root)
	if b.Deny { // buildACLBuilder in the provider's internal/clients/kafka/acl
		allow := *b
		allow.Deny = false
		s.ACLs, why = append(s.ACLs, allow), errors.New("provider-kafka is known to ignore resourcePermissionType, and to create an Allow ACL instead of this Deny")
	}
	s.Suspend(&s.ACLs, why)
	return s
}

// The kinds of Jikkou that hold ACLs.
var (
	JikkouAuthorization = surroundings.Kind{Group: "kafka.jikkou.io", Name: "KafkaPrincipalAuthorization"}
	jikkouRole          = surroundings.Kind{Group: JikkouAuthorization.Group, Name: "KafkaPrincipalRole"}
)

// readJikkou reads a KafkaPrincipalAuthorization, whose name is the principal, or a KafkaPrincipalRole.
func readJikkou(root *document.Node) *Source {
	s := &Source{At: root}
	principal := root.At("metadata", "name").Text()
	if surroundings.KindOf(root) == jikkouRole {
		s.Role, principal = principal, access.Everybody
	} else {
		s.Member = principal
	}
	for _, role := range s.list(root.At("spec", "roles")) {
		s.Roles = append(s.Roles, role.Text())
	}
	for _, entry := range s.list(root.At("spec", "acls")) {
		s.addJikkou(principal, entry)
	}
	for _, name := range []string{"jikkou.io/delete", "jikkou.io/ignore"} {
		if value := root.At("metadata", "annotations", name); value.IsTrue() || strings.EqualFold(value.Text(), "true") {
			s.Suspend(&s.ACLs, fmt.Errorf("it has the annotation %s, so Jikkou does not create its ACLs", name))
		}
	}
	return s
}

func (s *Source) addJikkou(principal string, entry *document.Node) {
	resource := entry.Get("resource")
	if pattern := resource.Get("patternType"); strings.EqualFold(pattern.Text(), "match") {
		s.fail(pattern, errors.New("this pattern is a regular expression, which Jikkou matches against the topics that exist when it runs"+ListHint))
	}
	operations := s.list(entry.Get("operations"))
	if len(operations) == 0 {
		s.fail(entry, errors.New("this ACL has no operations"))
	}
	for _, operation := range operations {
		s.add(entry, access.BindingText{
			Principal: principal, Host: cmp.Or(entry.Get("host").Text(), access.Anywhere), Resource: resource.Get("type").Text(),
			Name: resource.Get("pattern").Text(), Pattern: resource.Get("patternType").Text(), Operation: operation.Text(), Permission: entry.Get("type").Text(),
		})
	}
}

func (s *Source) list(node *document.Node) []*document.Node {
	s.fail(node, RequireList(node))
	return node.Items()
}

// RequireList returns an error if a field is set to anything but a list.
func RequireList(node *document.Node) error {
	if node == nil || node.Kind == document.Null || node.Kind == document.Sequence {
		return nil
	}
	return fmt.Errorf("%s must be a list", node.Key)
}

// readConfigMap returns a source with only a doubt, which stands unless a pod accounts for the ConfigMap.
func readConfigMap(in facts.Home) *Source {
	for _, entry := range in.Root.Get("data").Entries() {
		if MayDefineACLs(entry.Text()) {
			doubt := fmt.Errorf("%s appears to define ACLs, but no pod in the input is seen to run it as a script", entry.Key)
			return &Source{At: entry, Conditions: Conditions{Doubts: []error{doubt}}}
		}
	}
	return nil
}

var (
	kafkaVendor = regexp.MustCompile(`(?i)kafka|confluent|redpanda|\bmsk\b|eventstreams`)
	aclKind     = regexp.MustCompile(`ACL|Acl|AccessControl|^ConfluentRolebinding$`)
)

// definesACLs reports whether an object is some tool's resource for Kafka ACLs.
func definesACLs(object *document.Node) bool {
	kind := surroundings.KindOf(object)
	if kind.Name == "" || !kafkaVendor.MatchString(kind.Group+" "+kind.Name) || strings.HasPrefix(kind.Name, "SchemaRegistry") {
		return false
	}
	spec := object.Get("spec")
	return spec != nil && (aclKind.MatchString(kind.Name) || spec.Get("acls") != nil || spec.At("authorization", "acls") != nil || spec.Get("topicGrants") != nil)
}

// holdsACLs reports whether a node within any object declares ACLs, runs kafka-acls or patches a KafkaUser.
func holdsACLs(node *document.Node) bool {
	switch node.Key {
	case "acls", "topicGrants":
		return len(node.Children) > 0 && aboutKafka.MatchString(flatten(node))
	case "command":
		if slices.ContainsFunc(node.Items(), func(word *document.Node) bool { return isTool(word.Text()) }) {
			return true
		}
	case "target":
		return node.Get("kind").Text() == surroundings.StrimziUser.Name
	}
	return definesACLs(node) || MayDefineACLs(node.Text())
}

// readOther rejects an object that defines ACLs in a way that is not read: the resource of another
// tool, or a template, workflow or Helm release with such resources or with commands in it.
func readOther(root *document.Node) *Source {
	kind := surroundings.KindOf(root)
	if kind.Name == "CustomResourceDefinition" || kind.Group == "kustomize.config.k8s.io" || kind == surroundings.AuthorizationPolicy {
		return nil
	}
	var find func(node *document.Node) *document.Node
	find = func(node *document.Node) *document.Node {
		if holdsACLs(node) {
			return node
		}
		for _, child := range node.Children {
			if child.Key == "metadata" || child.Key == "status" {
				continue
			}
			if found := find(child); found != nil {
				return found
			}
		}
		return nil
	}
	found := find(root)
	if found == nil {
		return nil
	}
	return &Source{At: found, Unreadable: fmt.Errorf("this %s defines ACLs in a form that Sluice cannot read%s", cmp.Or(kind.Name, "document"), ListHint)}
}
