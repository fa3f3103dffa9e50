package charts

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// samples holds a non-default setting for each value, with whatever else it needs to take effect.
var samples = map[string]string{
	"fullnameOverride":                            "{fullnameOverride: gate}",
	"commonLabels":                                "{commonLabels: {team: events}}",
	"image.repository":                            "{image: {repository: 'mirror:5000/sluice'}}",
	"image.tag":                                   "{image: {tag: v1}}",
	"image.digest":                                "{image: {digest: 'sha256:" + strings.Repeat("0", 64) + "'}}",
	"image.pullPolicy":                            "{image: {pullPolicy: Never}}",
	"imagePullSecrets":                            "{imagePullSecrets: [one, two]}",
	"replicas":                                    "{replicas: 5}",
	"settings.mode":                               "{settings: {mode: shadow}}",
	"settings.mutators":                           "{settings: {mutators: {service-links: 'off'}}}",
	"settings.actions.default":                    "{settings: {actions: {default: audit}}}",
	"settings.actions.rules":                      "{settings: {actions: {rules: {mesh/host-port: deny}}}}",
	"settings.actions.namespaces":                 "{settings: {actions: {namespaces: {kafka.test: {rules: {mesh: deny}}}}}}",
	"settings.waivers":                            "{settings: {waivers: [{rule: mesh/host-port, reason: why, expires: '2099-12-31'}]}}",
	"settings.mesh.rootNamespace":                 "{settings: {mesh: {rootNamespace: mesh}}}",
	"settings.mesh.inboundDelivery":               "{settings: {mesh: {inboundDelivery: localhost}}}",
	"settings.identity.clients":                   "{settings: {identity: {clients: true, limits: kafka-limits}}}",
	"settings.identity.ports":                     "{settings: {identity: {ports: [9092, 9093]}}}",
	"settings.identity.trustDomain":               "{settings: {identity: {trustDomain: td}}}",
	"settings.distributions":                      "{settings: {distributions: [{name: ours, title: Ours, product: kafka, images: [{repository: ours/kafka}], starts: [{program: run.sh}], serviceLinks: ignored}]}}",
	"settings.images":                             "{settings: {images: {wait: 'sluice:v1', pullSecrets: [pull]}}}",
	"settings.initOrdering.timeout":               "{settings: {initOrdering: {timeout: 90s}}}",
	"initOrdering.enabled":                        "{initOrdering: {enabled: true}}",
	"shutdownOrder.closeIdleTunnels":              "{shutdownOrder: {closeIdleTunnels: true}}",
	"log.format":                                  "{log: {format: text}}",
	"log.level":                                   "{log: {level: debug}}",
	"certificates.provider":                       "{certificates: {provider: cert-manager}}",
	"certificates.selfManaged.secretName":         "{certificates: {selfManaged: {secretName: keys}}}",
	"certificates.selfManaged.caLifetime":         "{certificates: {selfManaged: {caLifetime: 2000h}}}",
	"certificates.selfManaged.lifetime":           "{certificates: {selfManaged: {lifetime: 100h}}}",
	"certificates.certManager.issuerRef":          "{certificates: {provider: cert-manager, certManager: {issuerRef: {name: ours, kind: ClusterIssuer}}}}",
	"certificates.certManager.lifetime":           "{certificates: {provider: cert-manager, certManager: {lifetime: 24h}}}",
	"webhooks.mutatingName":                       "{webhooks: {mutatingName: ab}}",
	"webhooks.validatingName":                     "{webhooks: {validatingName: ab}}",
	"webhooks.failurePolicy":                      "{webhooks: {failurePolicy: Fail}}",
	"webhooks.timeoutSeconds":                     "{webhooks: {timeoutSeconds: 1}}",
	"webhooks.reinvocationPolicy":                 "{webhooks: {reinvocationPolicy: Never}}",
	"webhooks.excludedNamespaces":                 "{webhooks: {excludedNamespaces: [kube-system, legacy]}}",
	"webhooks.namespaceRequirements":              "{webhooks: {namespaceRequirements: [{key: stage, operator: In, values: [one]}]}}",
	"webhooks.templates":                          "{webhooks: {templates: false}}",
	"identity.filters":                            "{identity: {filters: false}, settings: {identity: {ports: [9092]}}}",
	"identity.policies":                           "{identity: {policies: false}, settings: {identity: {ports: [9092]}}}",
	"identity.namespaces":                         "{identity: {namespaces: [kafka, payments]}}",
	"settings.actions.forbidWaiverAnnotations":    "{settings: {actions: {forbidWaiverAnnotations: [acl, mesh/host-port]}}}",
	"reviewer.enabled":                            withReviewer,
	"reviewer.replicas":                           "{reviewer: {enabled: true, replicas: 2}}",
	"reviewer.timeoutSeconds":                     "{reviewer: {enabled: true, timeoutSeconds: 9}}",
	"reviewer.podLabels":                          "{reviewer: {enabled: true, podLabels: {a: b}}}",
	"reviewer.podAnnotations":                     "{reviewer: {enabled: true, podAnnotations: {a: b}}}",
	"reviewer.resources.requests.cpu":             "{reviewer: {enabled: true, resources: {requests: {cpu: 200m}}}}",
	"reviewer.resources.requests.memory":          "{reviewer: {enabled: true, resources: {requests: {memory: 200Mi}}}}",
	"reviewer.resources.limits.memory":            "{reviewer: {enabled: true, resources: {limits: {memory: 1Gi}}}}",
	"reviewer.goMemoryLimit":                      "{reviewer: {enabled: true, goMemoryLimit: 900MiB}}",
	"rbacSync.enabled":                            withController(""),
	"rbacSync.clusters":                           "{rbacSync: {enabled: true, clusters: [{namespace: a, bootstrap: 'a:1', secret: s}, {namespace: b, name: c, bootstrap: 'b:1'}]}}",
	"rbacSync.shadow":                             withController(", shadow: true"),
	"rbacSync.restPolicies":                       withController(", restPolicies: [{namespace: kafka, name: connect-rest-api}]"),
	"rbacSync.sidecar":                            withController(", sidecar: false"),
	"rbacSync.adopt":                              withController(", adopt: true"),
	"rbacSync.auditLog":                           withController(", auditLog: true"),
	"rbacSync.allowClosing":                       withController(", allowClosing: true"),
	"rbacSync.allowOpening":                       withController(", allowOpening: true"),
	"rbacSync.owner":                              withController(", owner: blue"),
	"rbacSync.interval":                           withController(", interval: 20s"),
	"rbacSync.removalDelay":                       withController(", removalDelay: 0s"),
	"rbacSync.replicas":                           withController(", replicas: 2"),
	"rbacSync.podLabels":                          withController(", podLabels: {istio.io/rev: next}"),
	"rbacSync.podAnnotations":                     withController(", podAnnotations: {a: b}"),
	"rbacSync.resources.requests.cpu":             withController(", resources: {requests: {cpu: 100m}}"),
	"rbacSync.resources.requests.memory":          withController(", resources: {requests: {memory: 100Mi}}"),
	"rbacSync.resources.limits.memory":            withController(", resources: {limits: {memory: 1Gi}}"),
	"istio.cni":                                   withController("}, istio: {cni: true"),
	"policies.configMap":                          "{policies: {configMap: rules}}",
	"guard.enabled":                               "{guard: {enabled: false}}",
	"guard.action":                                "{guard: {action: Deny}}",
	"resources.requests.cpu":                      "{resources: {requests: {cpu: 100m}}}",
	"resources.requests.memory":                   "{resources: {requests: {memory: 100Mi}}}",
	"resources.limits.memory":                     "{resources: {limits: {memory: null, cpu: 500m}}}",
	"goMemoryLimit":                               "{goMemoryLimit: ''}",
	"podDisruptionBudget.enabled":                 "{podDisruptionBudget: {enabled: false}}",
	"podDisruptionBudget.maxUnavailable":          "{podDisruptionBudget: {maxUnavailable: 50%}}",
	"topologySpreadConstraints":                   "{topologySpreadConstraints: [{maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]}",
	"priorityClassName":                           "{priorityClassName: high}",
	"nodeSelector.kubernetes.io/os":               "{nodeSelector: {kubernetes.io/os: null, pool: system}}",
	"tolerations":                                 "{tolerations: [{operator: Exists}]}",
	"affinity":                                    "{affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}}",
	"podAnnotations":                              "{podAnnotations: {a.b/c: d}}",
	"podLabels":                                   "{podLabels: {c: d}}",
	"hostNetwork":                                 "{hostNetwork: true}",
	"openShift":                                   "{openShift: true}",
	"drain":                                       "{drain: 20s}",
	"ports.webhook":                               "{ports: {webhook: 1443}}",
	"ports.metrics":                               "{ports: {metrics: 1080}}",
	"ports.health":                                "{ports: {health: 1081}}",
	"serviceAccount.name":                         "{serviceAccount: {name: robot}}",
	"serviceAccount.annotations":                  "{serviceAccount: {annotations: {a: b}}}",
	"networkPolicy.enabled":                       "{networkPolicy: {enabled: false}}",
	"networkPolicy.metricsFrom":                   "{networkPolicy: {metricsFrom: [{namespaceSelector: {matchLabels: {a: b}}}]}}",
	"networkPolicy.apiServerPorts":                "{networkPolicy: {apiServerPorts: [8443]}}",
	"istio.sidecar":                               "{istio: {sidecar: true}}",
	"metrics.serviceMonitor.enabled":              "{metrics: {serviceMonitor: {enabled: true}}}",
	"metrics.serviceMonitor.labels":               "{metrics: {serviceMonitor: {enabled: true, labels: {a: b}}}}",
	"metrics.serviceMonitor.interval":             "{metrics: {serviceMonitor: {enabled: true, interval: 5s}}}",
	"metrics.rules.enabled":                       "{metrics: {rules: {enabled: true}}}",
	"metrics.rules.labels":                        "{metrics: {rules: {enabled: true, labels: {a: b}}}}",
	"metrics.dashboards.enabled":                  "{metrics: {dashboards: {enabled: true}}}",
	"metrics.dashboards.labels.grafana_dashboard": "{metrics: {dashboards: {enabled: true, labels: {grafana_dashboard: null, dashboards: mine}}}}",
}

// withController returns values that enable the controller, with more keys under rbacSync.
func withController(more string) string {
	return "{identity: {namespaces: [kafka]}, settings: {identity: {ports: [9092]}}, rbacSync: {enabled: true" + more + "}}"
}

// leaves returns the paths of all values that are not maps, or are empty maps.
func leaves(values map[string]any, prefix string) (all []string) {
	for key, value := range values {
		if mapping, ok := value.(map[string]any); ok && len(mapping) > 0 {
			all = append(all, leaves(mapping, prefix+key+".")...)
		} else {
			all = append(all, prefix+key)
		}
	}
	return all
}

// givenBy returns the user values inferred from rendered objects.
func givenBy(t *testing.T, text []byte) map[string]any {
	t.Helper()
	read, err := Read(release, objects(t, text), nil)
	if err != nil {
		t.Fatal(err)
	}
	given, err := read.Given()
	if err != nil {
		t.Fatal(err)
	}
	return given
}

func TestEveryValueIsInferred(t *testing.T) {
	var defaults map[string]any
	if err := read(Sluice(), "values.yaml", &defaults); err != nil {
		t.Fatal(err)
	}
	// Only Helm uses test.namespace, and a cluster may not serve the admission policy's kind.
	want := slices.DeleteFunc(leaves(defaults, ""), func(path string) bool { return path == "test.namespace" || path == "admissionPolicy.enabled" })
	slices.Sort(want)
	if got := slices.Sorted(maps.Keys(samples)); !slices.Equal(got, want) {
		t.Fatalf("samples cover\n%q\nbut the values are\n%q", got, want)
	}
	unchanged := render(t)
	for path, written := range samples {
		t.Run(path, func(t *testing.T) {
			text := render(t, written)
			if bytes.Equal(text, unchanged) {
				t.Fatal("the value has no effect")
			}
			given := givenBy(t, text)
			if want := valuesOf(t, written); !reflect.DeepEqual(given, want) {
				t.Errorf("inferred %v, want %v", given, want)
			}
			again, err := Render(release, given)
			if err != nil || !bytes.Equal(again, text) {
				t.Errorf("the objects differ: %v", err)
			}
		})
	}
}

func TestInferZeroReplicas(t *testing.T) {
	if given := givenBy(t, render(t, "{replicas: 0, settings: {mode: shadow}}")); !reflect.DeepEqual(given, valuesOf(t, "{replicas: 0, settings: {mode: shadow}}")) {
		t.Errorf("inferred %v", given)
	}
}

func TestInferDefaults(t *testing.T) {
	if given := givenBy(t, render(t)); len(given) > 0 {
		t.Errorf("inferred %v", given)
	}
}

// The fixtures are the unedited output of releases that did not store their values.
func TestInferReleasedInstallations(t *testing.T) {
	files, err := filepath.Glob("testdata/released/*.values.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, name := range files {
		t.Run(filepath.Base(name), func(t *testing.T) {
			written, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			text, err := os.ReadFile(strings.TrimSuffix(name, ".values.yaml") + ".objects.yaml")
			if err != nil {
				t.Fatal(err)
			}
			if given, want := givenBy(t, text), valuesOf(t, string(written)); !reflect.DeepEqual(given, want) {
				got, _ := yaml.Marshal(given)
				t.Errorf("inferred\n%s\nwant\n%s", got, written)
			}
		})
	}
}

// The controller of an earlier release rejects unknown keys in its config file.
func TestRemovalDelayIsOnlyWrittenIfItDiffersFromTheDefault(t *testing.T) {
	for more, want := range map[string]string{"": "", ", removalDelay: 10s": "", ", removalDelay: null": "", ", removalDelay: 0s": "0s", ", removalDelay: 1m30s": "1m30s"} {
		_, rest, _ := strings.Cut(string(render(t, withController(more))), "removalDelay: ")
		if got, _, _ := strings.Cut(rest, "\n"); got != want {
			t.Errorf("%q: wrote %q, want %q", more, got, want)
		}
	}
	for delay, valid := range map[string]bool{"500ms": true, "2.5s": true, "300s": true, "5m0s": true, "301s": false, "5m1s": false, "1h": false, "-1s": false, "10": false} {
		if _, err := Render(release, valuesOf(t, withController(", removalDelay: '"+delay+"'"))); (err == nil) != valid {
			t.Errorf("%s: %v", delay, err)
		}
	}
}
