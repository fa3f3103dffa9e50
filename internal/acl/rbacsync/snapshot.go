package rbacsync

import (
	"context"
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube"
)

const pageSize = 500

// snapshot lists the Roles that concern Kafka and their bindings, all as of one resource version.
// Two caches could each lag, and together show a grant that never existed or miss one that still
// does. Any failure fails the whole snapshot. It also has the bindings whose UID is a key of known.
func snapshot(ctx context.Context, reader client.Reader, known map[string]reported) (objects *kafkaroles.Objects, err error) {
	// If the version expires, all kinds are listed again, so that versions never mix.
	err = kube.Relist(pageSize, func(limit int64) error {
		objects, err = listRoles(ctx, reader, limit, known)
		return err
	})
	return objects, err
}

// listRoles is one attempt at a snapshot.
func listRoles(ctx context.Context, reader client.Reader, limit int64, known map[string]reported) (*kafkaroles.Objects, error) {
	objects := &kafkaroles.Objects{}
	type key struct{ kind, namespace, name string }
	relevant := map[key]bool{}
	add := func(role *kafkaroles.Role) {
		if role.Relevant() {
			objects.Roles = append(objects.Roles, role)
			relevant[key{role.Kind, role.Namespace, role.Name}] = true
		}
	}
	version, err := eachPage(ctx, reader, limit, "", func(page *rbacv1.RoleList) {
		for i := range page.Items {
			role := &page.Items[i]
			add(roleOf(kafkaroles.RoleKind.Name, &role.ObjectMeta, role.Rules))
			objects.AddDeclined(role.Namespace, role.Annotations[kafkaroles.DeclineAnnotation])
		}
	})
	if err != nil {
		return nil, fmt.Errorf("listing Roles: %w", err)
	}
	// ClusterRoles grant nothing. They are only read to say so on their bindings.
	if _, err = eachPage(ctx, reader, limit, "", func(page *rbacv1.ClusterRoleList) {
		for i := range page.Items {
			if role := &page.Items[i]; !kafkaroles.Aggregates(role.Labels, role.AggregationRule != nil) {
				add(roleOf(kafkaroles.ClusterRoleKind.Name, &role.ObjectMeta, role.Rules))
			}
		}
	}); err != nil {
		return nil, fmt.Errorf("listing ClusterRoles: %w", err)
	}
	if _, err = eachPage(ctx, reader, limit, version, func(page *rbacv1.RoleBindingList) {
		for i := range page.Items {
			binding := &page.Items[i]
			_, wasRelevant := known[string(binding.UID)]
			if ref := binding.RoleRef; wasRelevant || relevant[key{ref.Kind, binding.Namespace, ref.Name}] || relevant[key{ref.Kind, "", ref.Name}] {
				objects.Bindings = append(objects.Bindings, bindingOf(binding))
			}
		}
	}); err != nil {
		return nil, fmt.Errorf("listing RoleBindings: %w", err)
	}
	return objects, nil
}

// eachPage lists a kind in all namespaces, at a resource version or, if that is empty, at the
// latest. It returns the version that it read.
func eachPage[T any, List interface {
	*T
	client.ObjectList
}](ctx context.Context, reader client.Reader, limit int64, version string, use func(List)) (string, error) {
	options := &client.ListOptions{Limit: limit}
	if version != "" {
		options.Raw = &metav1.ListOptions{ResourceVersion: version, ResourceVersionMatch: metav1.ResourceVersionMatchExact}
	}
	for {
		page := List(new(T))
		if err := reader.List(ctx, page, options); err != nil {
			return "", err
		}
		use(page)
		if page.GetContinue() == "" {
			return page.GetResourceVersion(), nil
		}
		options = &client.ListOptions{Limit: limit, Continue: page.GetContinue()} // the token holds the version
	}
}

func objectOf(kind string, meta *metav1.ObjectMeta) kafkaroles.Object {
	return kafkaroles.Object{
		Kind: kind, Namespace: meta.Namespace, Name: meta.Name,
		Cluster: meta.Labels[kafkaroles.ClusterLabel], UID: string(meta.UID), Version: meta.ResourceVersion, Created: meta.CreationTimestamp.Time,
	}
}

func roleOf(kind string, meta *metav1.ObjectMeta, rules []rbacv1.PolicyRule) *kafkaroles.Role {
	role := &kafkaroles.Role{Object: objectOf(kind, meta), Listed: meta.Annotations[access.RoleAnnotation]}
	for i := range rules {
		words := access.RoleRule{Resources: rules[i].Resources, Names: rules[i].ResourceNames, Verbs: rules[i].Verbs}
		if rule, ok := kafkaroles.NewRule(rules[i].APIGroups, words); ok {
			role.Rules = append(role.Rules, rule)
		}
	}
	return role
}

func bindingOf(binding *rbacv1.RoleBinding) *kafkaroles.Binding {
	result := &kafkaroles.Binding{Object: objectOf(kafkaroles.BindingKind.Name, &binding.ObjectMeta), RoleKind: binding.RoleRef.Kind, Role: binding.RoleRef.Name}
	for _, subject := range binding.Subjects {
		result.Subjects = append(result.Subjects, kafkaroles.Subject{RoleSubject: access.RoleSubject{Kind: subject.Kind, Namespace: subject.Namespace, Name: subject.Name}})
	}
	return result
}
