package audit

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// stubClient serves one webhook configuration, one settings ConfigMap and a list of pods.
type stubClient struct {
	client.Client
	configuration admissionregistrationv1.MutatingWebhookConfiguration
	settings      string
	pods          []corev1.Pod
	// err fails every request but that for the configuration.
	err error
}

func (s *stubClient) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	if _, ok := object.(*admissionregistrationv1.MutatingWebhookConfiguration); !ok && s.err != nil {
		return s.err
	}
	switch object := object.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		if key.Name == s.configuration.Name {
			*object = s.configuration
			return nil
		}
	case *appsv1.Deployment:
		if key.Name == "sluice" {
			object.Status.ReadyReplicas = 1
			return nil
		}
	case *corev1.ConfigMap:
		object.Data = map[string]string{settings.ConfigMapKey: s.settings}
		return nil
	}
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func (s *stubClient) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	selector := (&client.ListOptions{}).ApplyOptions(options).LabelSelector
	if pods, ok := list.(*corev1.PodList); ok && strings.HasSuffix(selector.String(), "name=sluice") {
		pods.Items = s.pods
	}
	return s.err
}

var (
	inCluster = admissionregistrationv1.WebhookClientConfig{Service: &admissionregistrationv1.ServiceReference{Namespace: "sluice-system", Name: "sluice"}}
	external  = admissionregistrationv1.WebhookClientConfig{URL: new("https://sluice.example.com")}
)

func configurationWith(configs ...admissionregistrationv1.WebhookClientConfig) admissionregistrationv1.MutatingWebhookConfiguration {
	configuration := admissionregistrationv1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "aa-sluice"}}
	for _, config := range configs {
		configuration.Webhooks = append(configuration.Webhooks, admissionregistrationv1.MutatingWebhook{ClientConfig: config})
	}
	return configuration
}

func TestWebhookService(t *testing.T) {
	reader := &stubClient{configuration: configurationWith(external, inCluster)}
	if key, ok, err := health.WebhookService(t.Context(), reader, "aa-sluice"); err != nil || !ok || key.String() != "sluice-system/sluice" {
		t.Errorf("got %v, %t, %v", key, ok, err)
	}
	if _, ok, err := health.WebhookService(t.Context(), reader, "other"); ok || !apierrors.IsNotFound(err) {
		t.Errorf("missing configuration: got %t, %v", ok, err)
	}
	reader.configuration = configurationWith(external)
	if _, ok, err := health.WebhookService(t.Context(), reader, "aa-sluice"); ok || err != nil {
		t.Errorf("webhook outside the cluster: got %t, %v", ok, err)
	}
}

func TestCheckInstallation(t *testing.T) {
	crashing := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
		{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}},
	}}}
	forbidden := errors.New("forbidden")
	for name, test := range map[string]struct {
		webhook  admissionregistrationv1.WebhookClientConfig
		reader   stubClient
		codes    []verdict.Code
		severity verdict.Severity
	}{
		"healthy":             {inCluster, stubClient{settings: "mode: enforce"}, nil, ""},
		"crashing pod":        {inCluster, stubClient{settings: "mode: enforce", pods: []corev1.Pod{crashing}}, []verdict.Code{verdict.AuditServerFails}, verdict.Error},
		"invalid settings":    {inCluster, stubClient{settings: "mode: sometimes"}, []verdict.Code{verdict.AuditSettingsWrong}, verdict.Error},
		"no permission":       {inCluster, stubClient{err: forbidden}, []verdict.Code{verdict.AuditSettingsUnread, verdict.AuditServerFails, health.ControllerUnknown, verdict.AuditSettingsUnread}, verdict.Info},
		"outside the cluster": {external, stubClient{err: forbidden}, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var report Report
			test.reader.configuration = configurationWith(test.webhook)
			report.checkInstallation(t.Context(), &Cluster{
				reader: &test.reader, names: Names{MutatingConfiguration: "aa-sluice"},
				mutating: []admissionregistrationv1.MutatingWebhookConfiguration{configurationWith(test.webhook)},
			})
			if !slices.EqualFunc(report.Problems, test.codes, func(problem Problem, code verdict.Code) bool {
				return problem.Code == code && problem.Severity == test.severity
			}) {
				t.Errorf("got %+v, want %v with severity %s", report.Problems, test.codes, test.severity)
			}
		})
	}
}
