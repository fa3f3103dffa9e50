// Package chart tests the Helm chart with Helm 3 and Helm 4, from $HELM and $HELM4 or bin/tools.
package chart

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
)

const directory = "../../charts/sluice"

// kubernetes is a supported version and policy is one of its APIs, because Helm has no cluster to
// query here.
const (
	kubernetes = "1.36.0"
	policy     = "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy"
)

// helm runs Helm 3 with empty state and no cluster.
func helm(t *testing.T, stdin string, arguments ...string) (stdout, stderr string, err error) {
	t.Helper()
	return run(t, "helm", stdin, arguments...)
}

// helms lists the Helm versions, by their names in bin/tools.
var helms = []string{"helm", "helm4"}

// run does the same for one of helms.
func run(t *testing.T, name, stdin string, arguments ...string) (stdout, stderr string, err error) {
	t.Helper()
	program := os.Getenv(strings.ToUpper(name))
	if program == "" {
		program = "../../bin/tools/" + name
	}
	if _, err := os.Stat(program); err != nil {
		t.Fatalf("%v: run \"make test-tools\" in the root of the project, or set %s", err, strings.ToUpper(name))
	}
	home := t.TempDir()
	command := exec.Command(program, arguments...)
	command.Env = []string{"HELM_CACHE_HOME=" + home, "HELM_CONFIG_HOME=" + home, "HELM_DATA_HOME=" + home, "KUBECONFIG=" + home + "/none"}
	command.Stdin = strings.NewReader(stdin)
	var out, failed bytes.Buffer
	command.Stdout, command.Stderr = &out, &failed
	err = command.Run()
	return out.String(), failed.String(), err
}

// template runs helm template, without the chart's tests, which sluice install also omits.
func template(t *testing.T, values string, arguments ...string) string {
	t.Helper()
	stdout, stderr, err := helm(t, values, append([]string{"template", "sluice", directory, "--namespace", "sluice-system", "--kube-version", kubernetes, "--api-versions", policy, "--values", "-"}, arguments...)...)
	if err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	return stdout
}

// variants are sets of values that together cover every line of the templates.
var variants = map[string]string{
	"defaults":       "{}",
	"cert-manager":   "{certificates: {provider: cert-manager}}",
	"issuer":         "{certificates: {provider: cert-manager, certManager: {issuerRef: {name: ours, kind: ClusterIssuer, group: cert-manager.io}}}}",
	"monitoring":     "{metrics: {serviceMonitor: {enabled: true, labels: {a: b}}, rules: {enabled: true, labels: {a: b}}, dashboards: {enabled: true}}}",
	"little":         "{replicas: 1, guard: {enabled: false}, networkPolicy: {enabled: false}, webhooks: {templates: false}, topologySpreadConstraints: [], nodeSelector: null, goMemoryLimit: ''}",
	"shadow":         "{settings: {mode: shadow, mutators: {service-links: 'off'}, mesh: {rootNamespace: mesh}}}",
	"rows":           `{settings: {distributions: [{name: r, title: "it's ours: r", product: kafka, images: [{repository: "team*/our-kafka"}], starts: [{program: start-our-kafka.sh, anywhere: true}, {class: com.example.kafka.Main, anywhere: true}, {program: run.sh}], serviceLinks: ignored}]}}`,
	"init ordering":  "{initOrdering: {enabled: true}, settings: {identity: {clients: true, trustDomain: cluster.local}}}",
	"pinned images":  "{initOrdering: {enabled: true}, settings: {images: {wait: 'w:v1'}, identity: {image: 'w:v1'}}}",
	"idle tunnels":   "{shutdownOrder: {closeIdleTunnels: true}}",
	"OpenShift":      "{openShift: true}",
	"in the mesh":    "{istio: {sidecar: true}}",
	"names":          "{fullnameOverride: gate, serviceAccount: {name: robot, annotations: {a: b}}, webhooks: {mutatingName: ab, validatingName: cd}, image: {digest: 'sha256:" + strings.Repeat("1", 64) + "'}}",
	"scheduling":     "{priorityClassName: high, tolerations: [{key: a, operator: Exists}], affinity: {podAntiAffinity: {}}, hostNetwork: true, imagePullSecrets: [a], podLabels: {a: b}, podAnnotations: {c: d}, commonLabels: {e: f}}",
	"namespaces":     "{webhooks: {excludedNamespaces: [a, b], namespaceRequirements: [{key: stage, operator: In, values: [one]}]}, guard: {action: Deny}}",
	"reviewer":       "{reviewer: {enabled: true, replicas: 2, podLabels: {a: b}}, hostNetwork: true, metrics: {serviceMonitor: {enabled: true}, rules: {enabled: true}}}",
	"reviewer alone": "{reviewer: {enabled: true}, replicas: 0, admissionPolicy: {enabled: false}, certificates: {provider: cert-manager}, metrics: {rules: {enabled: true}}}",
	"controller":     "{rbacSync: {enabled: true}, identity: {namespaces: [a, b]}, settings: {identity: {ports: [9092], trustDomain: td}}, metrics: {rules: {enabled: true}}}",
	"controller, listed": "{rbacSync: {enabled: true, removalDelay: 0s, replicas: 2, podLabels: {a: b}, podAnnotations: {a: b}, clusters: [{namespace: a, bootstrap: 'a:1', secret: s}, " +
		"{namespace: a, name: c, bootstrap: 'c:1', principalName: '{namespace}/{service-account}'}]}, istio: {cni: true}, commonLabels: {c: d}, imagePullSecrets: [a], priorityClassName: high, tolerations: [{operator: Exists}]}",
	"metrics from":   "{networkPolicy: {metricsFrom: [{namespaceSelector: {matchLabels: {a: b}}}]}}",
	"quotes and all": `{podAnnotations: {a: "it's \"quoted\": {}", b: "true", c: "1"}}`,
}

func TestHelmLintsTheChart(t *testing.T) {
	for name, values := range variants {
		t.Run(name, func(t *testing.T) {
			for _, version := range helms {
				stdout, stderr, err := run(t, version, values, "lint", "--strict", "--kube-version", kubernetes, "--values", "-", directory)
				if err != nil || strings.Contains(stdout, "[WARNING]") || strings.Contains(stdout, "[ERROR]") {
					t.Errorf("%s: %v\n%s%s", version, err, stdout, stderr)
				}
			}
		})
	}
}

// sluice install --dry-run must print the same bytes as helm template.
func TestInstallPrintsWhatHelmDoes(t *testing.T) {
	all := maps.Clone(variants)
	all["without servers"] = "{replicas: 0}" // helm lint does not know the cluster's APIs
	for name, values := range all {
		t.Run(name, func(t *testing.T) {
			var given map[string]any
			if err := yaml.Unmarshal([]byte(values), &given); err != nil {
				t.Fatal(err)
			}
			got, err := charts.Render(charts.Release{Name: "sluice", Namespace: "sluice-system", Service: "Helm"}, given)
			if err != nil {
				t.Fatal(err)
			}
			if want := template(t, values, "--skip-tests"); string(got) != want {
				file := filepath.Join(t.TempDir(), "helm.yaml")
				_ = os.WriteFile(file, []byte(want), 0o600)
				difference := exec.Command("diff", "-u", file, "-")
				difference.Stdin = bytes.NewReader(got)
				text, _ := difference.Output()
				t.Errorf("they differ:\n%s", text)
			}
		})
	}
}

func TestHelmRendersTheSameBytesTwice(t *testing.T) {
	for name, values := range variants {
		t.Run(name, func(t *testing.T) {
			if first, second := template(t, values), template(t, values); first != second {
				t.Error("they differ")
			}
		})
	}
}

func TestHelmRejectsInvalidValues(t *testing.T) {
	for _, values := range []string{"{replica: 2}", "{webhooks: {timeoutSeconds: 60}}", "{settings: {mode: maybe}}", `{settings: {distributions: [{name: r, title: R, product: kafka, images: [{repository: 'a") || ("'}], starts: [{program: x}], serviceLinks: ignored}]}}`} {
		stdout, stderr, err := helm(t, values, "template", "sluice", directory, "--kube-version", kubernetes, "--values", "-")
		if _, failed := errors.AsType[*exec.ExitError](err); !failed || !strings.Contains(stderr, "don't meet the specifications of the schema") {
			t.Errorf("%s: %v\n%s%s", values, err, stdout, stderr)
		}
	}
}

// A schema cannot check totals or duplicate names, so the templates do.
func TestHelmRejectsTooManyDistributions(t *testing.T) {
	row := func(name string, images int) string {
		return "{name: " + name + ", title: R, product: kafka, images: [" + strings.Repeat("{repository: team/ours}, ", images) + "], starts: [{program: x}], serviceLinks: ignored}"
	}
	for values, want := range map[string]string{
		row("r", 16) + ", " + row("s", 17): "at most 32 images are allowed across all entries, got 33",
		row("r", 1) + ", " + row("r", 1):   `duplicate name "r"`,
	} {
		_, stderr, err := helm(t, "{settings: {distributions: ["+values+"]}}", "template", "sluice", directory, "--kube-version", kubernetes, "--values", "-")
		if err == nil || !strings.Contains(stderr, want) {
			t.Errorf("%s: %v\n%s", values, err, stderr)
		}
	}
}
