package incluster

import (
	"errors"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/mesh"
)

// The cleanup finds objects by their label, and an installation shares some cluster-wide names with others.
func TestEveryObjectBelongsToTheDemoAlone(t *testing.T) {
	in := &istio{revision: "1-30", trustDomain: "corp.example"}
	installed, err := installation(charts.Release{Name: Namespace, Namespace: SystemNamespace, Service: "sluice"}, map[string]any{"fullnameOverride": "sluice"}, in)
	if err != nil {
		t.Fatal(err)
	}
	running, err := workloads(in, ports)
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range append(installed, running...) {
		text, err := o.MarshalJSON()
		switch name := install.DisplayName(o); {
		case err != nil || !isOwn(o):
			t.Errorf("%s lacks the demo's label: %v", name, err)
		case !isInsideDemo(o) && !strings.Contains(o.GetName(), Namespace):
			t.Errorf("%s could be an object of another installation", name)
		case strings.Contains(string(text), "TRUST_DOMAIN") || strings.Contains(string(text), "WAIVER_EXPIRES"):
			t.Errorf("%s still has a placeholder", name)
		}
	}
	if got := installed[0].GetLabels()[mesh.RevisionLabel]; got != in.revision {
		t.Errorf("the demo's namespace selects the revision %q", got)
	}
}

func TestChooseInjector(t *testing.T) {
	injector := func(revision, label, value string) admissionregistrationv1.MutatingWebhookConfiguration {
		return admissionregistrationv1.MutatingWebhookConfiguration{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{mesh.RevisionLabel: revision}},
			Webhooks: []admissionregistrationv1.MutatingWebhook{{
				Name: "namespace.sidecar-injector.istio.io", NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{label: value}},
			}},
		}
	}
	older, newer := injector("1-29", mesh.RevisionLabel, "1-29"), injector("1-30", mesh.RevisionLabel, "1-30")
	for name, test := range map[string]struct {
		injectors []admissionregistrationv1.MutatingWebhookConfiguration
		want      istio
	}{
		"the default":     {[]admissionregistrationv1.MutatingWebhookConfiguration{newer, injector("1-29", mesh.InjectionLabel, "enabled")}, istio{revision: "1-29", isDefault: true}},
		"else the newest": {[]admissionregistrationv1.MutatingWebhookConfiguration{newer, older}, istio{revision: "1-30"}},
	} {
		if got := chooseInjector(test.injectors); got == nil || *got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
	if got := chooseInjector([]admissionregistrationv1.MutatingWebhookConfiguration{injector("default", "istio.io/deactivated", "never-match")}); got != nil {
		t.Errorf("got %+v for an injector that is turned off", got)
	}
}

func TestOnlyAnAuthorizationExceptionIsADenial(t *testing.T) {
	exit := errors.New("exit code 1")
	if denied, ok := errors.AsType[deniedError](toolError("producer", exit, "org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized\n")); !ok || denied != "TopicAuthorizationException" {
		t.Errorf("got the denial %q", denied)
	}
	err := toolError("producer", exit, "TimeoutException: Topic orders not present\n\tat Sender.run\n")
	if _, denied := errors.AsType[deniedError](err); denied || !strings.Contains(err.Error(), "Topic orders not present") {
		t.Errorf("a timeout is reported as %v", err)
	}
}
