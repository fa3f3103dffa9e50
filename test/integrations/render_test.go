package integrations

import "testing"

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
