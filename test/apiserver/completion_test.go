package apiserver

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
)

func TestCompletionReadsTheCluster(t *testing.T) {
	t.Setenv("KUBECONFIG", adminConfig(t))
	namespace := newNamespace(t, nil, nil)
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: selector.MatchLabels}, Spec: webPod(namespace, "").Spec}
	for _, object := range []client.Object{
		&appsv1.Deployment{ObjectMeta: named(namespace, "till"), Spec: appsv1.DeploymentSpec{Replicas: new(int32(0)), Selector: selector, Template: template}},
		&appsv1.StatefulSet{ObjectMeta: named(namespace, "events"), Spec: appsv1.StatefulSetSpec{Replicas: new(int32(0)), Selector: selector, Template: template}},
		&corev1.ServiceAccount{ObjectMeta: named(namespace, "kiosk")},
	} {
		if err := plane.client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct{ command, typed, offered, omitted string }{
		{"audit -n", "", namespace, "till"},
		{"can-connect -n " + namespace, "", "deployment/till", "till"},
		{"can-connect", namespace + "/", namespace + "/till", "deployment/till"},
		{"acl grant produce orders -n " + namespace + " --as", "sa/", "sa/kiosk", "deployment/till"},
		{"restart -n " + namespace, "", "statefulset/events", "deployment/till"},
	} {
		var out, errs bytes.Buffer
		arguments := slices.Concat([]string{"__complete"}, strings.Fields(test.command), []string{test.typed})
		code := cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &errs)
		if words := strings.Fields(out.String()); code != 0 || !slices.Contains(words, test.offered) || slices.Contains(words, test.omitted) {
			t.Errorf("%q: exit code %d, and %q; want %s and not %s", arguments, code, words, test.offered, test.omitted)
		}
	}
}
