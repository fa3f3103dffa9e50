// Package kafkaroles turns Kubernetes Roles and RoleBindings into Kafka ACLs. The CLI, the rules
// and the controller all use it, so that they agree on what a Role grants.
package kafkaroles

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
)

// ClusterLabel limits a RoleBinding, or the annotation of a Role, to the Kafka cluster of that name.
const ClusterLabel = access.RoleGroup + "/cluster"

// The RBAC kinds.
var (
	RoleKind        = surroundings.Role
	BindingKind     = surroundings.Kind{Group: RoleKind.Group, Name: "RoleBinding"}
	ClusterRoleKind = surroundings.Kind{Group: RoleKind.Group, Name: "ClusterRole"}
)

// Object identifies a Role, ClusterRole or RoleBinding.
type Object struct {
	Kind, Namespace, Name string
	// Cluster is the value of ClusterLabel.
	Cluster string
	// UID, Version and Created are only set for objects from the API server, and Document only for
	// manifests. Version is the resource version.
	UID, Version string
	Created      time.Time
	Document     *document.Document
	// Context is true for an object that only counts for the names that it delegates.
	Context bool
}

func (o *Object) String() string {
	if o.Namespace == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// Role is the part of a Role or ClusterRole that concerns Kafka.
type Role struct {
	Object
	Rules []Rule
	// Listed is the value of access.RoleAnnotation, and ListedAt its node in a manifest.
	Listed   string
	ListedAt *document.Node
}

// Relevant reports whether the Role has anything to do with Kafka.
func (r *Role) Relevant() bool { return len(r.Rules) > 0 || r.HasListed() }

// HasListed reports whether the Role's annotation has any content.
func (r *Role) HasListed() bool { return r.Listed != "" || !isText(r.ListedAt) }

// Binding is a RoleBinding.
type Binding struct {
	Object
	RoleKind, Role string
	Subjects       []Subject
	// At is its root in a manifest.
	At *document.Node
}

// Subject is a subject of a RoleBinding. At is its node in a manifest.
type Subject struct {
	access.RoleSubject
	At *document.Node
}

// Objects holds the Roles that concern Kafka, and the bindings that may refer to them.
type Objects struct {
	Roles    []*Role
	Bindings []*Binding
	// Declined holds the IDs of the requests that each namespace has declined. Only the controller reads them.
	Declined map[string]map[string]bool
}

// Aggregates reports whether a ClusterRole's Kafka rules only exist to let namespace administrators
// write Roles: it is aggregated into others, or is the result of aggregation.
func Aggregates(labels map[string]string, hasAggregationRule bool) bool {
	return hasAggregationRule || slices.ContainsFunc([]string{"admin", "edit", "view"}, func(role string) bool {
		return labels[RoleKind.Group+"/aggregate-to-"+role] == "true"
	})
}

// AddContext is like Add for an object that only counts for the names that it delegates.
func (o *Objects) AddContext(doc *document.Document, root *document.Node, namespace string) {
	roles, bindings := len(o.Roles), len(o.Bindings)
	o.Add(doc, root, namespace)
	for _, role := range o.Roles[roles:] {
		role.Context = true
	}
	for _, binding := range o.Bindings[bindings:] {
		binding.Context = true
	}
}

// Add records an object if it is a RoleBinding, or a Role or ClusterRole that concerns Kafka. doc
// may be nil, and namespace is used if the object has none.
func (o *Objects) Add(doc *document.Document, root *document.Node, namespace string) {
	if role := ReadRole(doc, root, namespace); role != nil {
		o.Roles = append(o.Roles, role)
	}
	if surroundings.KindOf(root) != BindingKind {
		return
	}
	o.Bindings = append(o.Bindings, &Binding{
		Object: readObject(doc, root, namespace), RoleKind: root.At("roleRef", "kind").Text(), Role: root.At("roleRef", "name").Text(),
		Subjects: subjectsOf(root), At: root,
	})
}

func subjectsOf(binding *document.Node) (all []Subject) {
	for _, subject := range binding.Get("subjects").Items() {
		all = append(all, Subject{access.RoleSubject{
			Kind: subject.Get("kind").Text(), Namespace: subject.Get("namespace").Text(), Name: subject.Get("name").Text(),
		}, subject})
	}
	return all
}

// ReadRole returns nil unless the object is a Role or ClusterRole that concerns Kafka.
func ReadRole(doc *document.Document, root *document.Node, namespace string) *Role {
	switch surroundings.KindOf(root) {
	case RoleKind:
	case ClusterRoleKind:
		if Aggregates(surroundings.Labels(root.At("metadata", "labels")), root.Get("aggregationRule") != nil) {
			return nil
		}
	default:
		return nil
	}
	role := &Role{Object: readObject(doc, root, namespace), ListedAt: root.At("metadata", "annotations", access.RoleAnnotation)}
	role.Listed = role.ListedAt.Text()
	for _, field := range root.Entries() {
		if field.Key != "metadata" && (field.Key != "rules" || field.Kind != document.Sequence) && mentionsGroup(field) {
			role.Rules = append(role.Rules, Rule{At: field, misplaced: true})
		}
	}
	for _, rule := range root.Get("rules").Items() {
		groups := textsOf(rule.Get("apiGroups"))
		if len(groups) == 0 && mentionsGroup(rule) { // a malformed rule is kept, so that it is reported
			groups = []string{access.RoleGroup}
		}
		if read, ok := NewRule(groups, access.RoleRule{
			Resources: textsOf(rule.Get("resources")), Names: textsOf(rule.Get("resourceNames")), Verbs: textsOf(rule.Get("verbs")),
		}); ok {
			read.At = rule
			role.Rules = append(role.Rules, read)
		}
	}
	if !role.Relevant() {
		return nil
	}
	return role
}

func readObject(doc *document.Document, root *document.Node, namespace string) Object {
	metadata := root.Get("metadata")
	object := Object{
		Kind: root.Get("kind").Text(), Name: metadata.Get("name").Text(), Version: metadata.Get("resourceVersion").Text(),
		Cluster: metadata.At("labels", ClusterLabel).Text(), Document: doc,
	}
	if object.Kind != ClusterRoleKind.Name {
		object.Namespace = cmp.Or(metadata.Get("namespace").Text(), namespace)
	}
	return object
}

func textsOf(list *document.Node) []string { return strs.Of(list.Items(), (*document.Node).Text) }

// resemblesGroup reports whether an API group was meant to be Sluice's, as in kafka.sluice.dev/v1 or
// kafka.sluice.io.
func resemblesGroup(group string) bool {
	return strings.HasPrefix(strings.ToLower(strings.TrimSpace(group)), "kafka.sluice")
}

func mentionsGroup(node *document.Node) bool {
	return node.Text() == access.RoleGroup || slices.ContainsFunc(node.Children, mentionsGroup)
}

func isText(n *document.Node) bool {
	return n == nil || n.Kind == document.String || n.Kind == document.Null
}

// malformed returns an error if a manifest's node has a field that the API server rejects, other
// than texts, lists of strings and others. Read as absent, a namespace would default to another one,
// and resourceNames to all names.
func malformed(node *document.Node, texts, lists, others []string) error {
	for _, field := range node.Entries() {
		switch {
		case slices.Contains(texts, field.Key):
			if !isText(field) {
				return fmt.Errorf("%s is not a string; put it in quotes", field.Key)
			}
		case slices.Contains(lists, field.Key):
			if field.Kind != document.Null && field.Kind != document.Sequence || slices.ContainsFunc(field.Items(), func(item *document.Node) bool { return !isText(item) }) {
				return fmt.Errorf("%s is not a list of strings; write it as ['NAME', ...]", field.Key)
			}
		case !slices.Contains(others, field.Key):
			return fmt.Errorf("unknown field %.64q; use %s", field.Key, strings.Join(slices.Concat(texts, lists, others), ", "))
		}
	}
	return nil
}

// malformed returns an error if the binding's manifest would be read as having no subjects.
func (b *Binding) malformed() error {
	if subjects := b.At.Get("subjects"); subjects != nil && subjects.Kind != document.Null && subjects.Kind != document.Sequence {
		return errors.New("subjects is not a list")
	}
	return malformed(b.At, []string{"apiVersion", "kind"}, nil, []string{"metadata", "roleRef", "subjects"})
}
