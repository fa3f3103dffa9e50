package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	kinds "github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
)

// reviewedCluster is a control plane of its own with the chart's reviewer. It runs no controllers, so a workload
// only has the pods that the test gives it.
type reviewedCluster struct {
	*installation
	t        *testing.T
	reviewer *served
	// settingsFile is what the reviewer and the CLI read. It starts as the chart renders it.
	settingsFile, kubeconfig string
	// setup makes changes that the reviewer never receives, and user those that it does.
	setup, user client.Client
	warned      *warnings
}

// newReviewedCluster installs the chart with values in YAML, and starts nothing.
func newReviewedCluster(t *testing.T, valuesText string) *reviewedCluster {
	t.Helper()
	freshPlane(t)
	var definitions []*apiextensionsv1.CustomResourceDefinition
	for _, kind := range slices.Concat(kinds.Kinds, kinds.Context) {
		if strings.Contains(kind.Group, ".") && !strings.HasSuffix(kind.Group, "k8s.io") && !strings.Contains(kind.Group, "calico") || kind.Group == surroundings.KubernetesGateway.Group {
			definitions = append(definitions, definitionOf(kind))
		}
	}
	if _, err := envtest.InstallCRDs(plane.config, envtest.CRDInstallOptions{CRDs: definitions, MaxTime: time.Minute}); err != nil {
		t.Fatal(err)
	}
	c := &reviewedCluster{t: t, installation: &installation{namespace: newNamespace(t, nil, nil), balancer: newBalancer(t), alone: true}}
	c.setup, _ = clientAs(t, "system:kube-controller-manager", "system:masters")
	c.user, c.warned = clientAs(t, "admin", "system:masters")
	if err := plane.controllers.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = plane.controllers.Wait() // the error only reports the kill
	plane.controllers = nil
	values := map[string]any{}
	if err := yaml.Unmarshal([]byte(valuesText), &values); err != nil {
		t.Fatal(err)
	}
	if err := charts.Set(values, "reviewer.enabled", true); err != nil {
		t.Fatal(err)
	}
	c.upgrade(t, values)
	var settings corev1.ConfigMap
	c.one(t, "ConfigMap", &settings)
	c.settingsFile, c.kubeconfig = filepath.Join(t.TempDir(), "settings.yaml"), adminConfig(t)
	c.must(os.WriteFile(c.settingsFile, []byte(settings.Data["settings.yaml"]), 0o600))
	return c
}

// definitionOf returns a CRD without a schema, in the versions that manifests use.
func definitionOf(kind surroundings.Kind) *apiextensionsv1.CustomResourceDefinition {
	definition := operatorKind(kind.Group, kind.Name)
	definition.Name, definition.Annotations = kind.Resource(), map[string]string{"api-approved.kubernetes.io": "unapproved, for a test"}
	definition.Spec.Names.Plural, _, _ = strings.Cut(kind.Resource(), ".")
	if kind.ClusterScoped() {
		definition.Spec.Scope = apiextensionsv1.ClusterScoped
	}
	for _, name := range []string{"v1alpha1", "v1alpha2", "v1alpha3", "v1beta1", "v1beta2", "v2"} {
		version := definition.Spec.Versions[0]
		version.Name, version.Storage = name, false
		definition.Spec.Versions = append(definition.Spec.Versions, version)
	}
	return definition
}

func clientAs(t *testing.T, user string, groups ...string) (client.Client, *warnings) {
	t.Helper()
	config, given := rest.CopyConfig(plane.config), &warnings{}
	config.QPS, config.WarningHandler, config.Impersonate = -1, given, rest.ImpersonationConfig{UserName: user, Groups: groups}
	c, err := client.New(config, client.Options{Scheme: scheme.Scheme})
	if err != nil {
		t.Fatal(err)
	}
	return c, given
}

// startReviewer replaces a running one. It runs it with the arguments, memory limit and service account of its Deployment, and waits until the
// API server calls it.
func (c *reviewedCluster) startReviewer(flags ...string) {
	t, name := c.t, c.namespace+"-reviewer"
	t.Helper()
	var deployment appsv1.Deployment
	var configuration admissionregistrationv1.ValidatingWebhookConfiguration
	if c.reviewer != nil {
		_ = c.reviewer.process.Process.Kill() // it may have exited
	}
	reviewer := newServed(t, "system:serviceaccount:"+c.namespace+":"+name)
	c.reviewer = reviewer
	c.must(plane.client.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: name}, &deployment))
	c.must(plane.client.Get(t.Context(), client.ObjectKey{Name: name}, &configuration))
	configuration.Webhooks[0].ClientConfig.URL = new("https://" + c.reviewer.listen + "/review")
	c.must(plane.client.Update(t.Context(), &configuration))

	container := &deployment.Spec.Template.Spec.Containers[0]
	c.reviewer.command, c.reviewer.environment = container.Args[0], []string{"GOMEMLIMIT=" + env(container, "GOMEMLIMIT")}
	c.reviewer.run(t, slices.Concat(container.Args[1:], []string{
		"--settings", c.settingsFile, "--namespace", c.namespace, "--host", "127.0.0.1", "--listen", c.reviewer.listen, "--metrics", c.reviewer.metrics, "--health", c.reviewer.health,
	}, flags))
	t.Cleanup(func() {
		if reviewer.stop(); t.Failed() {
			t.Log(regexp.MustCompile(`(?m)^.*"level":"(DEBUG|INFO)".*\n`).ReplaceAllString(reviewer.wait(t).stderr, ""))
		}
	})
	// Loading 12,000 pods takes longer than ready waits.
	for end := time.Now().Add(3 * waitTimeout); os.Getenv("SLUICE_BENCH") != "" && time.Now().Before(end); time.Sleep(time.Second) {
		if status, _, _ := reviewer.get(t.Context(), reviewer.health, "/readyz"); status == http.StatusOK {
			break
		}
	}
	c.reviewer.ready(t, http.StatusOK, "")
	c.put("{apiVersion: v1, kind: Namespace, metadata: {name: probe}}")
	eventually(t, "the first review", func(context.Context) error {
		if c.try("{apiVersion: v1, kind: Service, metadata: {name: probe, namespace: probe}, spec: {clusterIP: None}}"); c.metric(`sluice_admission_requests_total{dry_run="true"`) == 0 {
			return errors.New("the API server does not call yet")
		}
		return nil
	})
}

func (c *reviewedCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// metric returns the sum of the reviewer's series that start with a text.
func (c *reviewedCluster) metric(prefix string) (sum float64) {
	c.t.Helper()
	_, text, err := c.reviewer.get(c.t.Context(), c.reviewer.metrics, "/metrics")
	c.must(err)
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, prefix) {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			c.must(err)
			sum += value
		}
	}
	return sum
}

func (c *reviewedCluster) decode(manifests string) (all []*unstructured.Unstructured) {
	c.t.Helper()
	for decoder := utilyaml.NewYAMLToJSONDecoder(strings.NewReader(manifests)); ; {
		var text json.RawMessage
		if err := decoder.Decode(&text); errors.Is(err, io.EOF) {
			return all
		} else if c.must(err); len(text) > len("null") {
			object := &unstructured.Unstructured{}
			if c.must(object.UnmarshalJSON(text)); !object.IsList() {
				all = append(all, object)
				continue
			}
			list, err := object.ToList()
			c.must(err)
			for i := range list.Items {
				all = append(all, &list.Items[i])
			}
		}
	}
}

func (c *reviewedCluster) read(file string) string {
	c.t.Helper()
	text, err := os.ReadFile(file)
	c.must(err)
	return string(text)
}

// write creates or replaces an object. The webhooks get the namespaces that the tests write.
func (c *reviewedCluster) write(as client.Client, object *unstructured.Unstructured, dryRun bool) error {
	object, stored := object.DeepCopy(), object.DeepCopy()
	if object.GetKind() == "Namespace" {
		labels := map[string]string{stage: c.namespace}
		maps.Copy(labels, object.GetLabels())
		object.SetLabels(labels)
	}
	if dryRun {
		as = client.NewDryRunClient(as)
	}
	if err := c.setup.Get(c.t.Context(), client.ObjectKeyFromObject(object), stored); err != nil {
		return as.Create(c.t.Context(), object)
	}
	object.SetResourceVersion(stored.GetResourceVersion())
	return as.Update(c.t.Context(), object)
}

// put writes objects without a review. A namespace gets its default service account.
func (c *reviewedCluster) put(manifests string) {
	c.t.Helper()
	for _, object := range c.decode(manifests) {
		c.must(c.putObject(object))
	}
}

func (c *reviewedCluster) putObject(object *unstructured.Unstructured) error {
	if err := c.write(c.setup, object, false); err != nil || object.GetKind() != "Namespace" {
		return err
	}
	return client.IgnoreAlreadyExists(c.setup.Create(c.t.Context(), &corev1.ServiceAccount{ObjectMeta: named(object.GetName(), "default")}))
}

// said returns what kubectl would print of Sluice's answer to a request.
func (c *reviewedCluster) said(err error) string {
	lines := slices.DeleteFunc(c.warned.all(), func(text string) bool { return !strings.HasPrefix(text, "sluice") })
	if err != nil {
		lines = append(lines, "error: "+err.Error())
	}
	return strings.Join(lines, "\n")
}

// try applies objects as a dry run, and apply for real.
func (c *reviewedCluster) try(manifests string) string   { return c.send(manifests, true) }
func (c *reviewedCluster) apply(manifests string) string { return c.send(manifests, false) }

func (c *reviewedCluster) send(manifests string, dryRun bool) string {
	c.t.Helper()
	var failed error
	for _, object := range c.decode(manifests) {
		failed = errors.Join(failed, c.write(c.user, object, dryRun))
	}
	return c.said(failed)
}

// tryDelete deletes an object as a dry run.
func (c *reviewedCluster) tryDelete(manifest string, options ...client.DeleteOption) string {
	c.t.Helper()
	return c.said(c.user.Delete(c.t.Context(), c.decode(manifest)[0], append(options, client.DryRunAll)...))
}

// settle waits until the reviewer has seen all changes. It must see an object before it answers an update of it.
func (c *reviewedCluster) settle(objects ...*unstructured.Unstructured) {
	seen := map[string]bool{}
	for _, object := range slices.Backward(objects) {
		if !seen[object.GetKind()] {
			touched := object.DeepCopy()
			touched.SetAnnotations(map[string]string{"settled": "true"})
			seen[object.GetKind()] = true
			c.said(c.write(c.user, touched, true))
		}
	}
	time.Sleep(50 * time.Millisecond) // for deletions, and the kinds that are only watched
}

// runPod gives a Deployment or StatefulSet a running pod, with the sidecar that Istio injects if it is meshed.
func (c *reviewedCluster) runPod(workload client.Object, ordinal int, template *corev1.PodTemplateSpec, meshed bool) error {
	owner := workload.GetName()
	pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: *template.Spec.DeepCopy()}
	pod.Namespace, pod.Name, pod.Labels["pod-template-hash"] = workload.GetNamespace(), fmt.Sprintf("%s-7d9f-%d", owner, ordinal), "7d9f"
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: owner + "-7d9f", UID: "0", Controller: new(true)}}
	if set, ok := workload.(*appsv1.StatefulSet); ok {
		delete(pod.Labels, "pod-template-hash")
		pod.Name, pod.OwnerReferences[0].Kind, pod.OwnerReferences[0].Name = fmt.Sprint(owner, "-", ordinal), "StatefulSet", owner
		pod.Spec.Hostname, pod.Spec.Subdomain, pod.Labels[appsv1.StatefulSetPodNameLabel], pod.Labels[appsv1.PodIndexLabel] = pod.Name, set.Spec.ServiceName, pod.Name, strconv.Itoa(ordinal)
		for i := range set.Spec.VolumeClaimTemplates {
			pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: set.Spec.VolumeClaimTemplates[i].Name})
		}
	}
	if meshed {
		var injected corev1.PodTemplateSpec
		if err := yaml.UnmarshalStrict([]byte(strings.ReplaceAll(injectedSidecar, "$WORKLOAD", owner)), &injected); err != nil {
			return err
		}
		maps.Copy(pod.Labels, injected.Labels)
		maps.Copy(injected.Annotations, pod.Annotations)
		pod.Annotations, pod.Spec.Volumes = injected.Annotations, append(pod.Spec.Volumes, injected.Spec.Volumes...)
		pod.Spec.InitContainers = append(injected.Spec.InitContainers, pod.Spec.InitContainers...)
	}
	if err := c.setup.Create(c.t.Context(), pod); err != nil {
		return err
	}
	number := podNumber.Add(1)
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: fmt.Sprintf("10.1.%d.%d", number/250, number%250+1)}
	for _, condition := range []corev1.PodConditionType{corev1.PodInitialized, corev1.PodReady, corev1.ContainersReady, corev1.PodScheduled} {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: condition, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()})
	}
	return c.setup.Status().Update(c.t.Context(), pod)
}

var podNumber atomic.Int64

// runDeployment creates a Deployment with its service account and running pods. Without an address it is no client.
func (c *reviewedCluster) runDeployment(namespace, name, address string, pods int, meshed bool) error {
	deployment := &appsv1.Deployment{}
	err := errors.Join(yaml.Unmarshal([]byte(deploymentText(namespace, name, address)), deployment),
		c.setup.Create(c.t.Context(), &corev1.ServiceAccount{ObjectMeta: named(namespace, name)}), c.setup.Create(c.t.Context(), deployment))
	for i := 0; i < pods && err == nil; i++ {
		err = c.runPod(deployment, i, &deployment.Spec.Template, meshed)
	}
	return err
}

func deploymentText(namespace, name, address string) string {
	variable := "{name: KAFKA_BOOTSTRAP_SERVERS, value: '" + address + "'}"
	if address == "" {
		variable = "{name: DATABASE, value: 'postgres:5432'}"
	}
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[2]s, namespace: %[1]s}, spec: {selector: {matchLabels: {app: %[2]s}},
  template: {metadata: {labels: {app: %[2]s}}, spec: {serviceAccountName: %[2]s, containers: [{name: app, image: 'example.org/%[2]s:1.0', env: [%[3]s]}]}}}}`, namespace, name, variable)
}

// injectedSidecar has about the size of what Istio adds to a pod, and like it names the workload.
const injectedSidecar = `
metadata:
  labels: {security.istio.io/tlsMode: istio, service.istio.io/canonical-name: $WORKLOAD, service.istio.io/canonical-revision: latest}
  annotations:
    istio.io/rev: default
    kubectl.kubernetes.io/default-container: app
    prometheus.io/path: /stats/prometheus
    prometheus.io/port: "15020"
    checksum/config: $WORKLOAD
    sidecar.istio.io/status: '{"initContainers":["istio-init","istio-proxy"],"volumes":["workload-socket","credential-socket","workload-certs","istio-envoy"],"revision":"default"}'
spec:
  initContainers:
  - name: istio-init
    image: istio/proxyv2:1.30.0
    args: [istio-iptables, -p, "15001", -z, "15006", -u, "1337", -m, REDIRECT, -i, "*", -x, "", -b, "*", -d, "15090,15021,15020"]
    resources: &resources {limits: {cpu: "2", memory: 1Gi}, requests: {cpu: 100m, memory: 128Mi}}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {add: [NET_ADMIN, NET_RAW], drop: [ALL]}, privileged: false, runAsGroup: 0, runAsUser: 0}
  - name: istio-proxy
    image: istio/proxyv2:1.30.0
    restartPolicy: Always
    args: [proxy, sidecar, --domain, $(POD_NAMESPACE).svc.cluster.local, --proxyLogLevel=warning, --log_output_level=default:info]
    env:
    - {name: PILOT_CERT_PROVIDER, value: istiod}
    - {name: CA_ADDR, value: "istiod.istio-system.svc:15012"}
    - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
    - {name: INSTANCE_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: SERVICE_ACCOUNT, valueFrom: {fieldRef: {fieldPath: spec.serviceAccountName}}}
    - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
    - {name: ISTIO_META_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    - {name: ISTIO_CPU_LIMIT, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
    - {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
    - {name: PROXY_CONFIG, value: "{}"}
    - {name: ISTIO_META_POD_PORTS, value: "[]"}
    - {name: ISTIO_META_APP_CONTAINERS, value: app}
    - {name: ISTIO_META_CLUSTER_ID, value: Kubernetes}
    - {name: ISTIO_META_INTERCEPTION_MODE, value: REDIRECT}
    - {name: ISTIO_META_WORKLOAD_NAME, value: $WORKLOAD}
    - {name: ISTIO_META_OWNER, value: "kubernetes://apis/apps/v1/deployments/$WORKLOAD"}
    - {name: ISTIO_META_MESH_ID, value: cluster.local}
    - {name: TRUST_DOMAIN, value: cluster.local}
    ports: [{name: http-envoy-prom, containerPort: 15090}]
    readinessProbe: &probe {httpGet: {path: /healthz/ready, port: 15021}, failureThreshold: 4, periodSeconds: 15, timeoutSeconds: 3}
    startupProbe: *probe
    lifecycle: {preStop: {exec: {command: [pilot-agent, request, --debug-port=15020, POST, drain]}}}
    resources: *resources
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true, runAsGroup: 1337, runAsNonRoot: true, runAsUser: 1337}
    volumeMounts:
    - {name: workload-socket, mountPath: /var/run/secrets/workload-spiffe-uds}
    - {name: credential-socket, mountPath: /var/run/secrets/credential-uds}
    - {name: workload-certs, mountPath: /var/run/secrets/workload-spiffe-credentials}
    - {name: istiod-ca-cert, mountPath: /var/run/secrets/istio}
    - {name: istio-envoy, mountPath: /etc/istio/proxy}
    - {name: istio-token, mountPath: /var/run/secrets/tokens}
    - {name: istio-podinfo, mountPath: /etc/istio/pod}
  volumes:
  - {name: workload-socket, emptyDir: {}}
  - {name: credential-socket, emptyDir: {}}
  - {name: workload-certs, emptyDir: {}}
  - {name: istio-envoy, emptyDir: {medium: Memory}}
  - {name: istio-podinfo, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}, {path: annotations, fieldRef: {fieldPath: metadata.annotations}}]}}
  - {name: istio-token, projected: {sources: [{serviceAccountToken: {audience: istio-ca, expirationSeconds: 43200, path: istio-token}}]}}
  - {name: istiod-ca-cert, configMap: {name: istio-ca-root-cert}}
`

// identityValues are for the brokers of examples/identity.
const identityValues = "identity: {ports: [9092, 9093, 9094], assumeProxy: true}"

// putKafka adds those brokers, and the mesh config.
func (c *reviewedCluster) putKafka() {
	c.t.Helper()
	for _, name := range []string{"namespaces.yaml", "kafka.yaml"} {
		c.put(c.read(filepath.Join("..", "..", "examples", "identity", name)))
	}
	c.put("{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: 'trustDomain: cluster.local'}}")
}

func meshedNamespace(name string) string {
	return "{apiVersion: v1, kind: Namespace, metadata: {name: " + name + ", labels: {istio-injection: enabled}}}"
}

// policyText returns an AuthorizationPolicy in Kafka's namespace. more is added to its metadata.
func policyText(name, more string, accounts ...string) string {
	return fmt.Sprintf("{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: %s, namespace: kafka, %s}, spec: {rules: [{from: [{source: {principals: [%s]}}]}]}}",
		name, more, strs.Join(accounts, ", ", func(account string) string {
			return "'cluster.local/ns/" + strings.Replace(account, "/", "/sa/", 1) + "'"
		}))
}

func roleText(namespace, name, topic, verb string) string {
	return fmt.Sprintf("{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: %s, namespace: %s}, "+
		"rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ['%s'], verbs: [%s]}]}", name, namespace, topic, verb)
}

func bindingText(namespace, name, more, subject string) string {
	return fmt.Sprintf("{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: %s, namespace: %s, %s}, "+
		"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %[1]s}, subjects: [%[4]s]}", name, namespace, more, subject)
}

func accountText(namespace, name string) string {
	return "{kind: ServiceAccount, namespace: " + namespace + ", name: " + name + "}"
}

func waiverText(rules ...string) string {
	return "annotations: {sluice.dev/waive: '[" + strs.Join(rules, ", ", func(rule string) string { return "{rule: " + rule + ", reason: planned, expires: 2099-01-01}" }) + "]'}"
}
