package apiserver

import (
	"context"
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The webhook sees no StatefulSets, so it has to find the brokers by their pods, with the chart's permissions.
func TestARoleWithAPartitionGrantIsCheckedAgainstRunningBrokers(t *testing.T) {
	installKind(t, meshKind("EnvoyFilter"))
	haveFilters(t, []int{9092})
	values := map[string]any{
		"settings": map[string]any{"identity": map[string]any{"ports": []any{float64(9092)}}}, "identity": map[string]any{"filters": false},
	}
	i := installChart(t, values)
	i.start(t)
	namespace := i.namespaceOf(t, map[string]string{"sluice.dev/principal-builder": "enforce"})
	injectSidecars(t, namespace, "istio/proxyv2:1.31.0")
	runBrokers(t, namespace)
	values["rbacSync"] = map[string]any{"enabled": true, "clusters": []any{map[string]any{"namespace": namespace, "bootstrap": "kafka:9092"}}}
	i.upgrade(t, values)
	user, heard := newClient(t)
	eventually(t, "a warning about the grant", func(ctx context.Context) error {
		role := &rbacv1.Role{ObjectMeta: named(namespace, "till"), Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{"kafka.sluice.dev"}, Resources: []string{"topics"}, ResourceNames: []string{"orders#3"}, Verbs: []string{"write"}},
		}}
		err := user.Create(ctx, role, client.DryRunAll)
		if text := strings.Join(heard.take(), "\n"); err == nil && !strings.Contains(text, "partition ACLs are off on Pod") {
			return fmt.Errorf("warnings: %q", text)
		}
		return err
	})
}
