package apiserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/audit"
)

const onlyTheReviewer = "reviewer.enabled=true,replicas=0,admissionPolicy.enabled=false"

func wantReviewerObjects(t *testing.T, want bool) {
	t.Helper()
	left := slices.DeleteFunc(remaining(t), func(name string) bool { return !strings.HasSuffix(name, "-reviewer") })
	if want != (len(left) > 0) || want != strings.Contains(settingsOf(t).Data["settings.yaml"], "reviewChanges: true") {
		t.Errorf("the reviewer's objects are %q, and the settings\n%s", left, settingsOf(t).Data["settings.yaml"])
	}
}

func TestInstallTheReviewerAloneAndThenTheWebhook(t *testing.T) {
	user := newUpgrading(t)
	run := func(code int, want string, arguments ...string) {
		t.Helper()
		output, got := user.output(t, arguments...)
		if wantText(t, output, want); got != code {
			t.Fatalf("%q ended with %d, want %d", arguments, got, code)
		}
	}
	run(1, "the reviewer is unavailable", "install", "--wait=1s", "--set", onlyTheReviewer+",settings.actions.default=audit")
	run(1, "sluice-reviewer has no ready pod", "verify")
	if used, ok, err := audit.ServersSettings(t.Context(), plane.config, "aa-sluice"); !ok || used.Actions.Default != "audit" {
		t.Errorf("audit does not find the settings: %v", err)
	}

	runNode(t, "sluice-system")
	run(0, "only the reviewer is installed", "install", "--wait=1m")
	run(0, "ok: the reviewer is ready", "verify")
	run(0, "replicas: 0 -> 1", "install", "--wait=1m", "--set", "replicas=1,admissionPolicy.enabled=true")
	run(0, "ok: the reviewer is ready", "verify")
	wantReviewerObjects(t, true)
	run(0, "reviewer.enabled: true -> false", "install", "--set", "reviewer.enabled=false")
	wantReviewerObjects(t, false)
	run(0, "removed deployment sluice in", "install", "--set", onlyTheReviewer)
	run(0, "removed deployment sluice-reviewer", "uninstall")
	nothingLeft(t)
}

func TestHelmTurnsTheReviewerOnAndOff(t *testing.T) {
	for _, version := range []string{"helm", "helm4"} {
		t.Run(version, func(t *testing.T) {
			freshPlane(t)
			useHelm(t, version)
			const upgrade = "helm upgrade --install sluice charts/sluice -n sluice-system --create-namespace --reuse-values "
			wantText(t, shell(t, upgrade+"--set "+onlyTheReviewer), "Only the reviewer is installed")
			shell(t, upgrade+"--set reviewer.enabled=false,replicas=1")
			wantReviewerObjects(t, false)
			shell(t, upgrade+"--set reviewer.enabled=true")
			wantReviewerObjects(t, true)
			shell(t, "helm rollback sluice 2 -n sluice-system")
			wantReviewerObjects(t, false)
		})
	}
}

// With the failure policy Fail and no pod, the error shows whether a request was sent, or a match condition failed.
func TestAPIServerSendsTheReviewerOnlyWhatUsersChange(t *testing.T) {
	user := newUpgrading(t)
	user.install(t, "--set", onlyTheReviewer)
	const (
		pod     = "{apiVersion: v1, kind: Pod, spec: {containers: [{name: a, image: a}]}, metadata: {namespace: default, "
		job     = "{apiVersion: batch/v1, kind: Job, spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}, metadata: {namespace: default, "
		owned   = "ownerReferences: [{apiVersion: example.com/v1, kind: Owner, name: a, uid: a"
		rbac    = "{apiVersion: rbac.authorization.k8s.io/v1, "
		service = "{apiVersion: v1, kind: Service, spec: {ports: [{port: 1}]}, metadata: {namespace: "
		all     = "create update delete"
	)
	tests := []struct{ object, as, sent string }{
		{pod + "}}", "", all},
		{pod + owned + "}]}}", "", all},
		{pod + owned + ", controller: true}]}}", "", ""},
		{strings.Replace(pod, "spec: {", "spec: {nodeName: a, ", 1) + "annotations: {kubernetes.io/config.mirror: a}}}", "", ""},
		{job + "}}", "", all},
		{job + owned + ", controller: true}]}}", "", ""},
		{rbac + "kind: ClusterRole}", "", ""},
		{rbac + "kind: ClusterRole, rules: [{nonResourceURLs: [/a], verbs: [get]}]}", "", ""},
		{rbac + "kind: ClusterRole, rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], verbs: [read]}]}", "", all},
		{rbac + "kind: ClusterRole, metadata: {annotations: {kafka.sluice.dev/acls: ''}}}", "", all},
		{rbac + "kind: RoleBinding, metadata: {namespace: default}, roleRef: {kind: ClusterRole, name: view}}", "", all},
		{"{apiVersion: v1, kind: Namespace}", "", "create update"},
		{"{apiVersion: v1, kind: ConfigMap, metadata: {namespace: default}}", "", ""},
		{service + "default, " + owned + ", controller: true}]}}", "", all},
		{service + "kube-system}}", "", ""},
		{service + "default}}", "system:kube-controller-manager", ""},
		{service + "default}}", "system:serviceaccount:kube-system:generic-garbage-collector", ""},
		{service + "default}}", "system:serviceaccount:kube-system:namespace-controller", ""},
	}
	object := func(i int, suffix string) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(tests[i].object), &o.Object); err != nil {
			t.Fatal(err)
		}
		o.SetName(fmt.Sprint("case-", i, suffix))
		return o
	}
	for i := range tests {
		eventually(t, tests[i].object, func(ctx context.Context) error { return plane.client.Create(ctx, object(i, "")) })
	}
	failClosed := client.RawPatch(types.JSONPatchType, []byte(`[{"op": "replace", "path": "/webhooks/0/failurePolicy", "value": "Fail"}]`))
	if err := plane.client.Patch(t.Context(), &admissionregistrationv1.ValidatingWebhookConfiguration{ObjectMeta: named("", "sluice-reviewer")}, failClosed); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the new failure policy", func(ctx context.Context) error {
		if plane.client.Create(ctx, object(0, "-new"), client.DryRunAll) == nil {
			return fmt.Errorf("%s is still admitted", tests[0].object)
		}
		return nil
	})
	label := client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"labels": {"a": "b"}}}`))
	for i, test := range tests {
		config := rest.CopyConfig(plane.config)
		if test.as != "" {
			config.Impersonate = rest.ImpersonationConfig{UserName: test.as, Groups: []string{"system:masters"}}
		}
		c, err := client.New(config, client.Options{DryRun: new(true), Mapper: plane.client.RESTMapper()})
		if err != nil {
			t.Fatal(err)
		}
		for verb, err := range map[string]error{
			"create": c.Create(t.Context(), object(i, "-new")), "update": c.Patch(t.Context(), object(i, ""), label), "delete": c.Delete(t.Context(), object(i, "")),
		} {
			sent := strings.Contains(fmt.Sprint(err), `failed calling webhook "changes.sluice.dev"`)
			if sent != strings.Contains(test.sent, verb) || !sent && err != nil {
				t.Errorf("%s %s as %q: %v", verb, test.object, test.as, err)
			}
		}
	}
}
