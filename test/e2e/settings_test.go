package e2e

// Proves: cli/cluster/upgrade.go charts/stored.go internal/webhook/settings.go internal/webhook/last_settings.go internal/webhook/validate_settings.go

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// second is a separate Sluice installation for one namespace.
type second struct {
	// name is the name of its namespace and its objects.
	name, sees string
}

// flags are the install flags that isolate it from the main installation.
func (s *second) flags() []string {
	repository, tag := image()
	flags := []string{"--namespace", s.name, "--name", s.name}
	for _, value := range []string{
		"image.repository=" + repository, "image.tag=" + tag, "replicas=1",
		"webhooks.mutatingName=aa-" + s.name, "webhooks.validatingName=" + s.name,
		fmt.Sprintf("webhooks.namespaceRequirements=[{key: %s, operator: In, values: [%s]}]", corev1.LabelMetadataName, s.sees),
	} {
		flags = append(flags, "--set", value)
	}
	return flags
}

// installSecond installs it in shadow mode.
func installSecond(t *testing.T, name string) *second {
	t.Helper()
	s := &second{name: name, sees: newNamespace(t, without)}
	t.Cleanup(func() {
		if _, err := sluice(context.WithoutCancel(t.Context()), "uninstall", "--name", name); err != nil {
			t.Error(err)
		}
		deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
	})
	if _, err := sluice(t.Context(), append([]string{"install", "--set", "settings.mode=shadow"}, s.flags()...)...); err != nil {
		t.Fatal(err)
	}
	s.decides(t, "shadow")
	return s
}

// decides waits until the rollout has finished and new pods get this mode.
func (s *second) decides(t *testing.T, mode string) {
	t.Helper()
	eventually(t, "the new servers alone", func(ctx context.Context) error {
		var servers appsv1.Deployment
		if err := testCluster.Get(ctx, client.ObjectKey{Namespace: s.name, Name: s.name}, &servers); err != nil {
			return err
		}
		if now := servers.Status; now.ObservedGeneration != servers.Generation || now.UpdatedReplicas != 1 || now.Replicas != 1 || now.AvailableReplicas != 1 {
			return fmt.Errorf("%+v", now)
		}
		return nil
	})
	eventually(t, "a pod that meets the mode "+mode, func(ctx context.Context) error {
		warned.take()
		pod := zooKeeperPod(s.sees)
		if err := testCluster.Create(ctx, pod, client.DryRunAll); err != nil {
			return err
		}
		found := "nobody"
		if touched(pod) {
			found = "enforce"
		} else if strings.Contains(strings.Join(warned.take(), "\n"), "shadow mode") {
			found = "shadow"
		}
		if found != mode {
			return fmt.Errorf("it met %s", found)
		}
		return nil
	})
}

// write edits the settings ConfigMap directly. The webhook does not validate settings that are
// labeled for another version.
func (s *second) write(ctx context.Context, text, version string) error {
	change := fmt.Sprintf(`{"metadata":{"labels":{"app.kubernetes.io/version":%q}},"data":{"settings.yaml":%q}}`, version, text)
	return testCluster.Patch(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: s.name}}, client.RawPatch(types.MergePatchType, []byte(change)))
}

// restart deletes the webhook pods.
func (s *second) restart(t *testing.T) {
	t.Helper()
	if err := testCluster.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(s.name), client.MatchingLabels{releaseLabel: s.name}); err != nil {
		t.Fatal(err)
	}
}

func TestUpgradeKeepsValues(t *testing.T) {
	claim := prove(t, settings, "`sluice install --set` keeps the values that were set earlier")
	s := installSecond(t, "sluice-upgraded")
	if _, err := sluice(t.Context(), "install", "--namespace", s.name, "--name", s.name, "--set", "drain=2s"); err != nil {
		t.Fatal(err)
	}
	s.decides(t, "shadow")
	claim.saw(with, "the webhook stays in shadow mode")
	shell(t.Context(), t, "kubectl sluice install --dry-run --set drain=3s '"+strings.Join(s.flags(), "' '")+"' | kubectl apply --server-side --force-conflicts -f -")
	s.decides(t, "enforce")
	claim.saw(without, "applying manifests rendered from the new flags alone drops shadow mode, and pods are patched")
}

func TestInvalidSettingsAreIgnored(t *testing.T) {
	claim := prove(t, settings, "The last valid settings survive an invalid edit and a webhook restart")
	s := installSecond(t, "sluice-mistaken")
	const mistake = "mode: enforced"
	if err := s.write(t.Context(), mistake, "next"); err != nil {
		t.Fatal(err)
	}
	s.restart(t)
	s.decides(t, "shadow")
	output, err := sluice(t.Context(), "audit", "-n", s.sees, "--fail-on", "never", "--mutating-configuration", "aa-"+s.name, "--validating-configuration", s.name)
	if err != nil || !strings.Contains(output, `"enforced" is not allowed here`) {
		t.Errorf("the audit does not tell the mistake: %v\n%s", err, output)
	}
	claim.saw(with, "the webhook restarts with the last valid settings, and the audit reports the error")

	last := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: s.name + "-last-settings"}}
	if err := testCluster.Patch(t.Context(), last, client.RawPatch(types.MergePatchType, []byte(`{"data":null}`))); err != nil {
		t.Fatal(err)
	}
	s.restart(t)
	eventually(t, "a server that ends", func(ctx context.Context) error {
		var pods corev1.PodList
		if err := testCluster.List(ctx, &pods, client.InNamespace(s.name), client.MatchingLabels{releaseLabel: s.name}); err != nil {
			return err
		}
		for i := range pods.Items {
			if status(&pods.Items[i], sluiceName).RestartCount > 0 {
				return nil
			}
		}
		return errors.New("none has ended")
	})
	claim.saw(without, "without the saved settings, a restarted webhook exits and pods are created unpatched")
	if err := s.write(t.Context(), "mode: enforce", "next"); err != nil {
		t.Fatal(err)
	}
	s.decides(t, "enforce")
}
