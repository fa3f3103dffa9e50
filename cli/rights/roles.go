package rights

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
)

// aclRoles holds the Roles that define ACLs, and their bindings.
type aclRoles struct {
	// rules maps each Role to its rules.
	rules  map[roleKey][]access.RoleRule
	bound  []boundRole
	listed []listedACLs
}

// newRoles returns nil if trustDomain is empty, which means that the command ignores Roles.
func newRoles(trustDomain string) *aclRoles {
	if trustDomain == "" {
		return nil
	}
	return &aclRoles{rules: map[roleKey][]access.RoleRule{}}
}

type roleKey struct{ namespace, name string }

// boundRole is one subject of a RoleBinding.
type boundRole struct {
	roleKey
	access.RoleSubject
	at document.Position
}

// listedACLs holds the ACLs in a Role's annotation, which RBAC rules cannot express.
type listedACLs struct {
	namespace string
	bindings  []access.Binding
}

// add records an object if it is a Role or RoleBinding.
func (r *aclRoles) add(doc *document.Document, root *document.Node, namespace string) error {
	if r == nil || !strings.HasPrefix(root.Get("apiVersion").Text(), "rbac.authorization.k8s.io/") {
		return nil
	}
	metadata := root.Get("metadata")
	key := roleKey{cmp.Or(metadata.Get("namespace").Text(), namespace), metadata.Get("name").Text()}
	if root.Get("kind").Text() == "RoleBinding" && root.At("roleRef", "kind").Text() == "Role" {
		key.name = root.At("roleRef", "name").Text()
		for _, subject := range root.Get("subjects").Items() {
			r.bound = append(r.bound, boundRole{key, access.RoleSubject{
				Kind: subject.Get("kind").Text(), Namespace: cmp.Or(subject.Get("namespace").Text(), key.namespace), Name: subject.Get("name").Text(),
			}, doc.Position(subject)})
		}
		return nil
	}
	for _, rule := range root.Get("rules").Items() {
		// A wildcard API group does not grant Kafka permissions.
		if !slices.Contains(textsOf(rule.Get("apiGroups")), access.RoleGroup) {
			continue
		}
		if root.Get("kind").Text() != "Role" {
			return fmt.Errorf("%s: ACLs must be defined in a Role in the Kafka cluster's namespace, not in a %s", doc.Position(rule), root.Get("kind").Text())
		}
		one := access.RoleRule{Resources: textsOf(rule.Get("resources")), Names: textsOf(rule.Get("resourceNames")), Verbs: textsOf(rule.Get("verbs"))}
		if _, err := one.Bindings(access.Everybody); err != nil {
			return fmt.Errorf("%s: %w", doc.Position(rule), err)
		}
		r.rules[key] = append(r.rules[key], one)
	}
	if rest := metadata.At("annotations", access.RoleAnnotation); rest != nil {
		bindings, err := access.ReadList(doc.Position(rest).String()+", line", rest.Text())
		r.listed = append(r.listed, listedACLs{key.namespace, bindings})
		return err
	}
	return nil
}

func textsOf(list *document.Node) (texts []string) {
	for _, item := range list.Items() {
		texts = append(texts, item.Text())
	}
	return texts
}

// bindings returns the ACLs that Roles define for a cluster. All of them must be in one namespace.
func (r *aclRoles) bindings(cluster, trustDomain string) (all []access.Binding, err error) {
	if r == nil {
		return nil, nil
	}
	wanted, _, chosen := strings.Cut(cluster, "/")
	var namespaces []string
	counts := func(namespace string) bool {
		if chosen && namespace != wanted {
			return false
		}
		namespaces = append(namespaces, namespace)
		return true
	}
	for _, listed := range r.listed {
		if counts(listed.namespace) {
			all = append(all, listed.bindings...)
		}
	}
	var errs []error
	for _, bound := range r.bound {
		rules := r.rules[bound.roleKey]
		if len(rules) == 0 || !counts(bound.namespace) {
			continue
		}
		principal, err := bound.Principal(trustDomain)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", bound.at, err))
			continue
		}
		for _, rule := range rules {
			bindings, err := rule.Bindings(principal)
			all, errs = append(all, bindings...), append(errs, err)
		}
	}
	slices.Sort(namespaces)
	if namespaces = slices.Compact(namespaces); len(namespaces) > 1 {
		errs = append(errs, fmt.Errorf("found Roles with ACLs in several namespaces (%s); select one with --cluster NAMESPACE/NAME", strings.Join(namespaces, ", ")))
	}
	return all, errors.Join(errs...)
}
