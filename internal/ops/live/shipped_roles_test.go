package live

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/identity"
)

// rbacObject has the fields of both roles and bindings.
type rbacObject struct {
	rbacv1.ClusterRole
	RoleRef  rbacv1.RoleRef   `json:"roleRef"`
	Subjects []rbacv1.Subject `json:"subjects"`
}

func (o *rbacObject) allows(resource, name string, verbs ...string) bool {
	has := func(list []string, wanted ...string) bool {
		return slices.ContainsFunc(list, func(item string) bool { return item == "*" || slices.Contains(wanted, item) })
	}
	return slices.ContainsFunc(o.Rules, func(rule rbacv1.PolicyRule) bool {
		return has(rule.APIGroups, "") && has(rule.Resources, resource) && has(rule.Verbs, verbs...) && (len(rule.ResourceNames) == 0 || name == "" || has(rule.ResourceNames, name))
	})
}

// No role may enter a pod. Only the webhook, which maintains the Secret, may read it.
func TestShippedRolesDoNotAllowLive(t *testing.T) {
	release := charts.Release{Name: "sluice", Namespace: "sluice-system", Service: "Helm"}
	text, err := charts.Render(release, map[string]any{
		"identity": map[string]any{"namespaces": []any{"events"}},
		"settings": map[string]any{"identity": map[string]any{"ports": []any{9092}}},
		"rbacSync": map[string]any{"enabled": true, "clusters": []any{map[string]any{"namespace": "events", "bootstrap": "kafka.events:9092"}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	var all []*rbacObject
	for decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096); ; {
		object := &rbacObject{}
		if err := decoder.Decode(object); err == io.EOF { //nolint:errorlint // not wrapped
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(object.APIVersion, rbacv1.GroupName) {
			all = append(all, object)
		}
	}
	var readers []string
	for _, role := range all {
		for _, resource := range []string{"pods/portforward", "pods/exec", "pods/attach", "pods/proxy"} {
			if role.allows(resource, "", "get", "create") {
				t.Errorf("%s %s allows %s", role.Kind, role.Name, resource)
			}
		}
		if role.RoleRef.Name != "" && !slices.ContainsFunc(all, func(other *rbacObject) bool {
			return other.Kind == role.RoleRef.Kind && other.Name == role.RoleRef.Name
		}) {
			t.Errorf("%s %s binds a role that is not in the chart", role.Kind, role.Name)
		}
		if !role.allows("secrets", identity.SecretName, "get", "list", "watch") {
			continue
		}
		if role.Kind != "Role" {
			t.Errorf("%s %s can read the Secret, and could be aggregated or bound anywhere", role.Kind, role.Name)
		}
		for _, binding := range all {
			for _, subject := range binding.Subjects {
				if binding.RoleRef.Name == role.Name {
					readers = append(readers, subject.Kind+" "+subject.Namespace+"/"+subject.Name)
				}
			}
		}
	}
	if !slices.Equal(readers, []string{"ServiceAccount sluice-system/sluice"}) {
		t.Errorf("the Secret can be read by %q", readers)
	}
}
