package apiserver

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
)

const identityPort = 9092

func (r *oldRelease) addHBONEFilterWithInstall(t *testing.T) {
	user := newUpgrading(t)
	installKind(t, meshKind("EnvoyFilter"))
	install := r.program + " install --set 'settings.identity.ports=[9092]'" + pinnedToDev
	shell(t, install)
	first := protectedFilter(t, identity.FilterName(identityPort))

	user.install(t, "--set", "image.tag=v2")
	second := protectedFilter(t, identity.HBONEFilterName(identityPort))
	wantUntouched(t, "the upgrade", first)
	shell(t, install)
	wantUntouched(t, "the rollback", first, second)
	user.install(t, "--set", "image.tag=v2")
	user.sluice(t, "uninstall")
	wantUntouched(t, "uninstall", first, second)
}

func (r *oldRelease) addHBONEFilterWithHelm(t *testing.T) {
	newUpgrading(t)
	installKind(t, meshKind("EnvoyFilter"))
	const upgrade = "helm upgrade sluice charts/sluice -n sluice-system --reuse-values --set image.tag=v2"
	shell(t, "helm install sluice "+r.chart+" -n sluice-system --create-namespace --set 'settings.identity.ports={9092}'"+pinnedToDev)
	first := protectedFilter(t, identity.FilterName(identityPort))

	shell(t, upgrade)
	second := protectedFilter(t, identity.HBONEFilterName(identityPort))
	wantUntouched(t, "the upgrade", first)
	shell(t, "helm rollback sluice -n sluice-system")
	wantUntouched(t, "the rollback", first, second)
	shell(t, upgrade)
	shell(t, "helm uninstall sluice -n sluice-system")
	wantUntouched(t, "uninstall", first, second)
}

// protectedFilter returns an identity filter, once the admission policy denies deleting it.
func protectedFilter(t *testing.T, name string) *unstructured.Unstructured {
	t.Helper()
	filter := get(t, &unstructured.Unstructured{Object: map[string]any{"apiVersion": "networking.istio.io/v1alpha3", "kind": "EnvoyFilter"}}, meshNamespace, name)
	eventually(t, "the policy for "+name, func(ctx context.Context) error {
		return deniedWith(plane.client.Delete(ctx, filter.DeepCopy(), client.DryRunAll), "sluice.dev/unused=true")
	})
	return filter
}

// wantUntouched checks that filters were neither edited nor recreated, either of which makes
// sidecars drain their connections.
func wantUntouched(t *testing.T, step string, filters ...*unstructured.Unstructured) {
	t.Helper()
	for _, before := range filters {
		if now := get(t, before.DeepCopy(), meshNamespace, before.GetName()); now.GetUID() != before.GetUID() || now.GetGeneration() != before.GetGeneration() {
			t.Errorf("%s changed %s:\n%s", step, before.GetName(), text(t, now))
		}
	}
}
