package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
)

// With the chart's RBAC, invalid settings are reported on their ConfigMap, and the last valid ones
// stay in use across a restart.
func TestInvalidSettingsAreReportedAndIgnored(t *testing.T) {
	i := installChart(t, map[string]any{})
	file := filepath.Join(t.TempDir(), "settings.yaml")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("mode: shadow")
	first := i.start(t, "--settings", file)
	first.ready(t, http.StatusOK, "[+]namespaces ok")
	eventually(t, "the settings that are kept", func(ctx context.Context) error {
		var kept corev1.ConfigMap
		err := plane.client.Get(ctx, types.NamespacedName{Namespace: i.namespace, Name: i.namespace + "-last-settings"}, &kept)
		if err == nil && kept.Data["settings.yaml"] != "mode: shadow" {
			err = fmt.Errorf("they are %q", kept.Data)
		}
		return err
	})

	write("mode: enforced")
	var written corev1.ConfigMap
	if err := plane.client.Get(t.Context(), types.NamespacedName{Namespace: i.namespace, Name: i.namespace}, &written); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the event at the ConfigMap", func(ctx context.Context) error {
		var list eventsv1.EventList
		if err := plane.client.List(ctx, &list, client.InNamespace(i.namespace)); err != nil {
			return err
		}
		for _, event := range list.Items {
			if event.Reason == "SettingsBroken" && event.Regarding.UID == written.UID && strings.Contains(event.Note, `settings.yaml:1:7: "enforced" is not allowed here`) {
				return nil
			}
		}
		return fmt.Errorf("none among %d", len(list.Items))
	})
	if _, metrics, err := first.get(t.Context(), first.metrics, "/metrics"); err != nil || !strings.Contains(metrics, "\nsluice_settings_broken 1\n") {
		t.Errorf("/metrics does not tell: %v", err)
	}

	second := i.start(t, "--settings", file)
	second.ready(t, http.StatusOK, "[+]namespaces ok")
	namespace := newNamespace(t, inMesh, nil)
	for _, server := range []*served{first, second} {
		eventually(t, "an answer by the last settings", func(ctx context.Context) error {
			answer, err := server.mutate(ctx, t, namespace)
			if err == nil && !strings.Contains(strings.Join(answer.Warnings, "\n"), "shadow mode") {
				err = fmt.Errorf("it warns of %q", answer.Warnings)
			}
			return err
		})
	}
	write("mode: enforce")
	for _, server := range []*served{first, second} {
		eventually(t, "an answer by the settings that were put right", func(ctx context.Context) error {
			answer, err := server.mutate(ctx, t, namespace)
			if err == nil && len(answer.Warnings) > 0 {
				err = fmt.Errorf("it warns of %q", answer.Warnings)
			}
			return err
		})
		server.stop()
		if ended := server.wait(t); strings.Contains(ended.stderr, "forbidden") {
			t.Errorf("the chart's RBAC is insufficient: %s", ended.stderr)
		}
	}
}

func TestVerifyAndAuditReportInvalidSettings(t *testing.T) {
	i := installChart(t, map[string]any{})
	i.start(t)
	namespace := i.namespaceOf(t, nil)
	leads := i.byService(t)
	i.setPodsReady(t, i.namespace, corev1.ConditionTrue)
	verify := func(flags ...string) (code int, output string) {
		t.Helper()
		var out bytes.Buffer
		arguments := append([]string{"verify", "-n", namespace, "--mutating-configuration", leads.Name, "--kubeconfig", adminConfig(t)}, flags...)
		return cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &out), out.String()
	}
	if code, output := verify(); code != 0 || !strings.Contains(output, "ok: the webhook receives pods") || strings.Contains(output, "settings") {
		t.Errorf("exit code %d: %s", code, output)
	}

	written := &corev1.ConfigMap{ObjectMeta: named(i.namespace, i.namespace)}
	patch := func(labels string) error {
		return plane.client.Patch(t.Context(), written, client.RawPatch(types.MergePatchType,
			[]byte(`{"metadata": {"labels": {`+labels+`}}, "data": {"settings.yaml": "mode: enforced\nactions: {rules: {mash: deny}}"}}`)))
	}
	if err := patch(""); err == nil || !strings.Contains(err.Error(), `denied the request: `) || !strings.Contains(err.Error(), `settings.yaml:1:7: "enforced" is not allowed here`) {
		t.Errorf("an invalid edit returned %v", err)
	}
	// Settings for another version are not validated.
	if err := patch(`"app.kubernetes.io/version": "0.0.1"`); err != nil {
		t.Fatal(err)
	}
	code, output := verify()
	for _, want := range []string{"ok: the webhook receives pods", "error: the configured settings are invalid", `settings.yaml:1:7: "enforced" is not allowed here`, "settings.yaml:2:19: ", i.namespace} {
		if code != 1 || !strings.Contains(output, want) {
			t.Errorf("exit code %d, no %q in: %s", code, want, output)
		}
	}
	report, _ := audited(t, leads.Name)
	if got := problemCodes(report.Problems); strings.Count(got, "audit/settings-wrong") != 2 {
		t.Errorf("the audit says %s", got)
	}
}

func TestWebhookServesWithoutPermissionToSaveSettings(t *testing.T) {
	grant(t, "sluice-unkept")
	file := filepath.Join(t.TempDir(), "settings.yaml")
	if err := os.WriteFile(file, []byte("mode: shadow"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := serve(t, "sluice-unkept", "--settings", file, "--settings-configmap", "sluice")
	s.ready(t, http.StatusOK, "[+]namespaces ok")
	namespace := newNamespace(t, inMesh, nil)
	for _, mode := range []string{"enforce", "shadow"} {
		if err := os.WriteFile(file, []byte("mode: "+mode), 0o600); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the settings", func(ctx context.Context) error {
			answer, err := s.mutate(ctx, t, namespace)
			if err == nil && (len(answer.Warnings) > 0) != (mode == "shadow") {
				err = fmt.Errorf("it warns of %q", answer.Warnings)
			}
			return err
		})
	}
	s.stop()
	if ended := s.wait(t); ended.code != 0 || strings.Count(ended.stderr, "cannot save the last valid settings") != 1 {
		t.Errorf("the server ended with %d: %s", ended.code, ended.stderr)
	}
}
