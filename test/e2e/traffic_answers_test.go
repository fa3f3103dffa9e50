package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/cli"
)

var scenarioFiles = flag.String("scenario-files", "", "`directory` in which to keep each connection scenario's files, to repeat can-connect without a cluster")

// compare checks can-connect against what the client saw, and returns its answer. It asks in three
// ways: the cluster, the workloads with the cluster's export, and the manifests alone.
func (b *testbed) compare(t *testing.T, s scenario, seen experience) string {
	t.Helper()
	from := outsideClient
	if s.from != outsideClient {
		from = b.pods[s.from][0].Namespace + "/" + s.from
	}
	file := b.writeFiles(t, s)
	offline := []string{"--settings", file("settings.yaml"), "-f", file("workloads.yaml")}
	wrong := "yes"
	if seen.outcome == reachesAll {
		wrong = "no"
	}
	var answers []string
	var report strings.Builder
	ways := [][]string{nil, slices.Concat(offline, []string{"--context-file", file("context.yaml")}), slices.Concat(offline, []string{"-f", file("objects.yaml")})}
	for i, way := range ways {
		ways[i] = slices.Concat([]string{"can-connect", from, s.to}, way)
		answers = append(answers, answerOf(t.Context(), ways[i]))
	}
	t.Logf("can-connect answers %s from the cluster, %s from its export, and %s from the manifests", answers[0], answers[1], answers[2])
	agreed := slices.Min(answers) == slices.Max(answers)
	if agreed && answers[0] != wrong && (answers[0] == "yes" || answers[0] == "no") {
		return answers[0]
	}
	for i, arguments := range ways {
		if i == 0 || !agreed {
			out, complaints := runSluice(t.Context(), arguments)
			fmt.Fprintf(&report, "$ sluice %s\n%s%s", strings.Join(arguments, " "), out, complaints)
		}
	}
	if agreed && answers[0] == "unknown" {
		t.Log(report.String())
	} else {
		t.Errorf("mismatch in %s: the client %s\n%s", s.name, seen, report.String())
	}
	return answers[0]
}

func runSluice(ctx context.Context, arguments []string) (out, complaints string) {
	var stdout, stderr bytes.Buffer
	cli.Run(ctx, arguments, strings.NewReader(""), &stdout, &stderr)
	return stdout.String(), stderr.String()
}

// answerOf returns yes, no or unknown, or else what is wrong with the output.
func answerOf(ctx context.Context, arguments []string) string {
	out, _ := runSluice(ctx, slices.Concat(arguments, []string{"-o", "json"}))
	var rows []struct {
		Answer string `json:"answer"`
	}
	if err := json.Unmarshal([]byte(out), &rows); err != nil || len(rows) != 1 {
		return fmt.Sprintf("%d rows", len(rows))
	}
	return rows[0].Answer
}

// writeFiles writes the input of the offline runs, and returns a function that gives a file's path.
func (b *testbed) writeFiles(t *testing.T, s scenario) (path func(name string) string) {
	t.Helper()
	directory := t.TempDir()
	if *scenarioFiles != "" {
		directory = filepath.Join(*scenarioFiles, s.name)
	}
	exported, err := sluice(t.Context(), "context", "export", "--mutating-configuration", mutatingName, "--validating-configuration", sluiceNamespace)
	if err != nil {
		t.Fatal(err)
	}
	var workloads []*unstructured.Unstructured
	for _, name := range s.needs() {
		workloads = append(workloads, b.workloads[name]...)
	}
	ports, _ := json.Marshal(identityPorts) //nolint:errchkjson // numbers
	repository, tag := image()
	if err := os.MkdirAll(directory, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"settings.yaml":  fmt.Sprintf("identity: {ports: %s, assumeProxy: true, image: '%s:%s'}\n", ports, repository, tag),
		"context.yaml":   exported,
		"workloads.yaml": yamlStream(t, workloads),
		"objects.yaml":   yamlStream(t, slices.Concat(b.namespaces, []*unstructured.Unstructured{meshManifest(t)}, b.applied.sorted())),
	} {
		if err := os.WriteFile(filepath.Join(directory, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return func(name string) string { return filepath.Join(directory, name) }
}

// meshManifest returns Istio's ConfigMap as a repository would have it.
func meshManifest(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	live := &corev1.ConfigMap{}
	if err := testCluster.Get(t.Context(), client.ObjectKey{Namespace: meshNamespace, Name: meshConfigMap}, live); err != nil {
		t.Fatal(err)
	}
	manifest := object("v1", "ConfigMap", meshNamespace, meshConfigMap)
	manifest.Object["data"] = map[string]any{"mesh": live.Data["mesh"]}
	return manifest
}

func yamlStream(t *testing.T, objects []*unstructured.Unstructured) string {
	t.Helper()
	var stream strings.Builder
	for _, o := range objects {
		text, err := yaml.Marshal(o.Object)
		if err != nil {
			t.Fatal(err)
		}
		stream.WriteString("---\n" + string(text))
	}
	return stream.String()
}
