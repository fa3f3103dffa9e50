package apiserver

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kube"
)

func TestCompanionsFollowTheRunningServers(t *testing.T) {
	run := func(input []byte, arguments ...string) (stdout, stderr string) {
		t.Helper()
		var out, warnings strings.Builder
		if code := cli.Run(t.Context(), arguments, bytes.NewReader(input), &out, &warnings); code != 0 {
			t.Fatalf("%q: exit code %d: %s", arguments, code, &warnings)
		}
		return out.String(), warnings.String()
	}
	// servers starts one pod in a labeled namespace, and returns the manifest of its StatefulSet.
	servers := func(change func(*corev1.Pod) *corev1.Pod) []byte {
		namespace := newNamespace(t, inMesh, nil)
		runPod(t, change(zookeeperPod(namespace, "zookeeper-0")), 1, map[string]string{"example.com/token": "hunter2"})
		set := statefulSet(namespace, zookeeper())
		set.APIVersion, set.Kind = "apps/v1", "StatefulSet"
		manifest, err := json.Marshal(set)
		if err != nil {
			t.Fatal(err)
		}
		return manifest
	}
	restarted, waiting := servers(withSidecar), servers(func(pod *corev1.Pod) *corev1.Pod { return pod })
	admin := adminConfig(t)
	t.Setenv("KUBECONFIG", admin)
	export := func(config, warning string) string {
		text, warnings := run(nil, "context", "export", "--kubeconfig", config)
		if wantText(t, warnings, warning); strings.Contains(text, "hunter2") {
			t.Error("the export has a pod's annotation")
		}
		file := filepath.Join(t.TempDir(), "context.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	withoutPods := restrictedConfig(t, "exports-without-pods", []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"namespaces", "services", "configmaps"}, Verbs: []string{"get", "list", "watch"}},
		{APIGroups: []string{"security.istio.io", "networking.istio.io"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"}},
	})
	complete := export(admin, "")
	for _, test := range []struct {
		manifest      []byte
		context, says string
		strict        bool
	}{
		{restarted, complete, "", true},
		{waiting, complete, "[companions/restart-first]", false},
		{waiting, kube.Cluster{Kubeconfig: admin}.Contexts()[0], "[companions/restart-first]", false},
		{waiting, export(withoutPods, "the export omits pods"), "[companions/running-unknown]", true},
	} {
		objects, said := run(test.manifest, "companions", "--context", test.context, "-")
		if wantText(t, said, test.says); strings.Contains(objects, "mode: STRICT") != test.strict {
			t.Errorf("with %s, want STRICT: %t\n%s%s", test.context, test.strict, objects, said)
		}
	}
}
