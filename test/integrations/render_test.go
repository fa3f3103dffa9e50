package integrations

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// changed is the text that inject adds to the ZooKeeper example.
var changed = []string{"enableServiceLinks: false", `proxy.istio.io/config: '{"holdApplicationUntilProxyStarts":true}'`}

func TestHelmRendersThroughInject(t *testing.T) {
	chart := written(t, map[string]string{
		"Chart.yaml":               "apiVersion: v2\nname: events\nversion: 0.1.0\n",
		"templates/zookeeper.yaml": example(t, "zookeeper.yaml"),
	})
	home := t.TempDir()
	stdout, stderr, err := in(chart, []string{"HELM_CACHE_HOME=" + home, "HELM_CONFIG_HOME=" + home, "HELM_DATA_HOME=" + home},
		tool(t, "HELM", "helm"), "template", "events", ".",
		"--post-renderer", sluice(t), "--post-renderer-args", "inject", "--post-renderer-args", "-")
	if err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	contains(t, stdout, append(changed, "# the chart's default")...)
}

func TestHelm4RendersThroughThePlugin(t *testing.T) {
	zookeeper := example(t, "zookeeper.yaml")
	chart := written(t, map[string]string{
		"Chart.yaml":               "apiVersion: v2\nname: events\nversion: 0.1.0\n",
		"templates/zookeeper.yaml": zookeeper,
		"templates/hook.yaml": `apiVersion: v1
kind: Pod
metadata:
  name: hook
  annotations: {helm.sh/hook: post-install}
spec:
  containers: [{name: zookeeper, image: "zookeeper:3.9"}]
`,
		"settings.yaml": "mutators: {service-links: 'off'}\n",
	})
	home, program := t.TempDir(), tool(t, "HELM4", "helm4")
	helm := func(path string, arguments ...string) (string, string, error) {
		return in(chart, []string{"HELM_CACHE_HOME=" + home, "HELM_CONFIG_HOME=" + home, "HELM_DATA_HOME=" + home, "KUBECONFIG=" + os.DevNull, "PATH=" + path}, program, arguments...)
	}
	path := filepath.Dir(sluice(t))
	if _, stderr, err := helm(path, "plugin", "install", absolute(t, root+"/charts/helm-plugin")); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	render := func(more ...string) string {
		t.Helper()
		stdout, stderr, err := helm(path, append([]string{"template", "events", ".", "--post-renderer", "sluice"}, more...)...)
		if err != nil {
			t.Fatalf("%v: %s", err, stderr)
		}
		return stdout
	}
	// Helm maps documents back to their files by an annotation, and finds hooks by another.
	contains(t, render("--no-hooks"), append(changed, "# Source: events/templates/zookeeper.yaml")...)
	contains(t, render("--show-only", "templates/hook.yaml"), "helm.sh/hook: post-install", "holdApplicationUntilProxyStarts")
	if text := render("--post-renderer-args", "--settings=settings.yaml"); strings.Contains(text, changed[0]) || !strings.Contains(text, changed[1]) || strings.Contains(text, "postrenderer.helm.sh") {
		t.Errorf("with settings:\n%s", text)
	}

	_, stderr, err := helm(home, "template", "events", ".", "--post-renderer", "sluice")
	if err == nil {
		t.Error("Helm succeeded without sluice on PATH")
	}
	contains(t, stderr, `"sluice": executable file not found in $PATH`)
}

// A KRM function reads a ResourceList from stdin and writes it to stdout.
func TestKustomizeBuildsThroughInject(t *testing.T) {
	directory := written(t, map[string]string{
		"kustomization.yaml": "resources: [zookeeper.yaml]\ntransformers: [sluice.yaml]\n",
		"zookeeper.yaml":     example(t, "zookeeper.yaml"),
		"sluice.yaml": `apiVersion: sluice.dev/v1
kind: Sluice
metadata:
  name: sluice
  annotations:
    config.kubernetes.io/function: |
      exec:
        path: ` + sluice(t) + `
        args: [inject, "-"]
`,
	})
	stdout, stderr, err := in(directory, nil, tool(t, "KUSTOMIZE", "kustomize"), "build", "--enable-alpha-plugins", "--enable-exec", ".")
	if err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	contains(t, stdout, changed...)
}
