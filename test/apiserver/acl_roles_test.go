package apiserver

import (
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/cli"
)

const aclList = "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=*, patternType=LITERAL)`:\n" +
	"\t(principal=User:*, host=*, operation=DESCRIBE, permissionType=ALLOW)\n" +
	"\t(principal=User:*, host=10.0.0.1, operation=ALL, permissionType=DENY)\n\n" +
	"Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`:\n" +
	"\t(principal=User:CN=alice,O=Example, host=*, operation=READ, permissionType=ALLOW)\n\n" +
	"Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=pay, patternType=PREFIXED)`:\n" +
	"\t(principal=User:spiffe://cluster.local/ns/shop/sa/checkout, host=*, operation=ALTER_CONFIGS, permissionType=ALLOW)\n\n" +
	"Current ACLs for resource `ResourcePattern(resourceType=CLUSTER, name=kafka-cluster, patternType=LITERAL)`:\n" +
	"\t(principal=User:CN=alice,O=Example, host=*, operation=ALL, permissionType=ALLOW)\n"

// sluice runs a CLI command with the given stdin.
func sluice(t *testing.T, input string, arguments ...string) string {
	t.Helper()
	var out, output strings.Builder
	if code := cli.Run(t.Context(), arguments, strings.NewReader(input), &out, &output); code != 0 {
		t.Fatalf("exit code %d: %s", code, output.String())
	}
	return out.String()
}

// Roles that hold ACLs are ordinary RBAC objects. The API server stores them unchanged, and can
// evaluate their literal names.
func TestTheAPIServerKeepsACLsInRoles(t *testing.T) {
	namespace := newNamespace(t, nil, nil)
	applyText(t, sluice(t, aclList, "acl", "convert", "--to", "roles", "--cluster", namespace+"/events", "-"))

	var kept strings.Builder
	var roles rbacv1.RoleList
	var bindings rbacv1.RoleBindingList
	for _, list := range []client.ObjectList{&roles, &bindings} {
		if err := plane.client.List(t.Context(), list, client.InNamespace(namespace)); err != nil {
			t.Fatal(err)
		}
	}
	write := func(kind string, object any) {
		text, err := yaml.Marshal(object)
		if err != nil {
			t.Fatal(err)
		}
		kept.WriteString("---\napiVersion: rbac.authorization.k8s.io/v1\nkind: " + kind + "\n" + string(text))
	}
	for i := range roles.Items {
		write("Role", &roles.Items[i])
	}
	for i := range bindings.Items {
		write("RoleBinding", &bindings.Items[i])
	}
	if got := sluice(t, kept.String(), "acl", "convert", "-"); got != aclList {
		t.Errorf("got\n%s\nof\n%s", got, kept.String())
	}

	for _, test := range []struct {
		user, group, verb, resource, name string
		allowed                           bool
	}{
		{"User:CN=alice,O=Example", "", "read", "topics", "orders", true},
		{"User:CN=alice,O=Example", "", "write", "topics", "orders", false},
		{"User:CN=alice,O=Example", "", "alter", "clusters", "kafka-cluster", true},
		{"somebody", "system:authenticated", "describe", "topics", "orders", true},
		{"system:serviceaccount:shop:checkout", "", "alterconfigs", "topics", "pay*", true},
		// Kubernetes treats a prefix pattern as a literal name.
		{"system:serviceaccount:shop:checkout", "", "alterconfigs", "topics", "payments", false},
	} {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: test.user, Groups: []string{test.group},
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: test.verb, Group: "kafka.sluice.dev", Resource: test.resource, Name: test.name},
		}}
		if err := plane.client.Create(t.Context(), review); err != nil {
			t.Fatal(err)
		}
		if review.Status.Allowed != test.allowed {
			t.Errorf("%s %s of %s %s: allowed is %t, %s", test.user, test.verb, test.resource, test.name, review.Status.Allowed, review.Status.Reason)
		}
	}
}
