package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	kinds "github.com/sluice-dev/sluice/internal/rules/reviewed"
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
