package health

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/acl/rbacstatus"
	"github.com/sluice-dev/sluice/verdict"
)

var now = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

func ago(d time.Duration) time.Time { return now.Add(-d) }

// world is a cluster with a healthy installation for two Kafka clusters.
type world struct {
	webhook, controller *appsv1.Deployment
	reviewer            *appsv1.Deployment
	// reviews holds the reviewer's configuration, if there is one.
	reviews          []admissionregistrationv1.ValidatingWebhookConfiguration
	pods             []corev1.Pod
	leader           coordinationv1.LeaseSpec
	status           *rbacstatus.Status
	settings, config string
	// inKafka is the image of a ready pod in Kafka's namespace.
	inKafka string
	// forbidden lists the types that cannot be read.
	forbidden   string
	uninstalled bool
}

func newWorld() *world {
	deployment := func() *appsv1.Deployment {
		return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(ago(time.Hour))}, Status: appsv1.DeploymentStatus{ReadyReplicas: 1}}
	}
	entry := func(name string) rbacstatus.Entry {
		return rbacstatus.Entry{Cluster: rbacstatus.Cluster{Name: name, Namespace: name, LastRound: ago(time.Minute), LastSuccess: ago(time.Minute), Declared: 4}}
	}
	return &world{
		webhook: deployment(), controller: deployment(), inKafka: "apache/kafka:4.3.1",
		pods:     []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{Name: "sluice-rbac-sync-a"}}},
		leader:   coordinationv1.LeaseSpec{HolderIdentity: new("sluice-rbac-sync-a_1"), RenewTime: &metav1.MicroTime{Time: now}, AcquireTime: &metav1.MicroTime{Time: ago(time.Hour)}},
		status:   &rbacstatus.Status{Host: "sluice-rbac-sync-a", Started: ago(time.Hour), IntervalSeconds: 60, Clusters: []rbacstatus.Entry{entry("kafka"), entry("ledger")}},
		settings: "{mode: enforce, roles: {controller: ns/sluice-rbac-sync}}", config: "clusters: [{namespace: kafka}, {namespace: ledger}]",
	}
}

func (w *world) denies(object any) error {
	if name := reflect.TypeOf(object).Elem().Name(); strings.Contains(w.forbidden, name) {
		return apierrors.NewForbidden(schema.GroupResource{Resource: name}, "", errors.New("no"))
	}
	return nil
}

func (w *world) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if err := w.denies(into); err != nil {
		return err
	}
	missing := apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	switch into := into.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		if w.uninstalled {
			return missing
		}
		service := &admissionregistrationv1.ServiceReference{Namespace: "ns", Name: "sluice"}
		into.Webhooks = []admissionregistrationv1.MutatingWebhook{{ClientConfig: admissionregistrationv1.WebhookClientConfig{Service: service}}}
	case *appsv1.Deployment:
		found := map[string]*appsv1.Deployment{"sluice": w.webhook, "sluice-rbac-sync": w.controller, "sluice-reviewer": w.reviewer}[key.Name]
		if found == nil {
			return missing
		}
		*into = *found
	case *corev1.ConfigMap:
		into.Data = map[string]string{"settings.yaml": w.settings, "config.yaml": w.config}
	case *coordinationv1.Lease:
		if key.Name == "sluice-rbac-sync" {
			into.Spec = w.leader
		} else if text, _ := json.Marshal(w.status); w.status != nil {
			into.Annotations = map[string]string{rbacstatus.Annotation: string(text)}
		}
	}
	return nil
}

func (w *world) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	if err := w.denies(into); err != nil {
		return err
	}
	switch into := into.(type) {
	case *admissionregistrationv1.ValidatingWebhookConfigurationList:
		into.Items = w.reviews
	case *corev1.PodList:
		if strings.Contains((&client.ListOptions{}).ApplyOptions(options).LabelSelector.String(), "rbac-sync") {
			into.Items = w.pods
		}
	case *unstructured.UnstructuredList:
		return into.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "PodList", "items": [{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"},
			"spec": {"containers": [{"name": "a", "image": %q}]}}]}`, w.inKafka))
	}
	return nil
}

// review adds a reviewer with this many ready pods.
func (w *world) review(ready int32) {
	w.settings, w.reviewer = "reviewChanges: true", &appsv1.Deployment{Status: appsv1.DeploymentStatus{ReadyReplicas: ready}}
	w.reviews = []admissionregistrationv1.ValidatingWebhookConfiguration{{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{instanceLabel: "sluice"}}}}
}

// fail makes the rounds for the first cluster fail.
func (w *world) fail(since time.Duration) *rbacstatus.Entry {
	entry := &w.status.Clusters[0]
	entry.Error, entry.LastRound, entry.FailingSince = "no broker\n\x1b[2Jresponds", now, ago(since)
	return entry
}

func TestCheck(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*world)
		// want lists the severities and codes, and says is in one of the messages.
		want, says string
		starting   bool
	}{
		"healthy":       {change: func(*world) {}, says: "ledger match the Roles (4 declared, checked 60s ago)"},
		"not installed": {change: func(w *world) { w.uninstalled = true }},
		"no controller": {change: func(w *world) { w.controller, w.pods, w.settings = nil, nil, "mode: enforce" }},
		"pods stand in for forbidden Deployments": {change: func(w *world) { w.pods, w.settings, w.forbidden = nil, "mode: enforce", "Deployment" },
			want: "error server-fails", says: "has no ready pod"},

		"webhook not ready": {change: func(w *world) { w.webhook.Status.ReadyReplicas = 0 }, want: "error server-fails", says: "ns/sluice has no ready pod"},
		"webhook deleted":   {change: func(w *world) { w.webhook = nil }, want: "error server-fails", says: "does not exist"},
		"webhook in shadow": {change: func(w *world) { w.settings = "mode: shadow" }, want: "info shadow-mode"},
		"mutator in shadow": {change: func(w *world) { w.settings = "{mode: enforce, mutators: {service-links: shadow}}" }, want: "info shadow-mode", says: ": service-links"},

		"reviewer ready":      {change: func(w *world) { w.review(1) }},
		"reviewer not ready":  {change: func(w *world) { w.review(0) }, want: "error server-fails", says: "ns/sluice-reviewer has no ready pod"},
		"reviewer not called": {change: func(w *world) { w.review(1); w.reviews = nil }, want: "error server-fails", says: "receives no changes"},
		"reviewer alone, in shadow mode": {change: func(w *world) {
			w.review(0)
			w.uninstalled, w.webhook, w.settings, w.reviews[0].Annotations = true, nil, "mode: shadow", map[string]string{"sluice.dev/settings": "ns/sluice"}
		}, want: "error server-fails", says: "the reviewer is unavailable"},

		"controller deleted":   {change: func(w *world) { w.controller, w.pods = nil, nil }, want: "error controller-fails", says: "does not exist"},
		"controller not ready": {change: func(w *world) { w.controller.Status.ReadyReplicas = 0 }, want: "error controller-fails", says: "no ready pod"},
		"controller just installed": {change: func(w *world) {
			w.controller = &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(now)}}
		}, want: "info controller-unknown", starting: true},
		"just installed, and its pods are rejected": {change: func(w *world) {
			w.controller = &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(now)}}
			w.controller.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: "violates PodSecurity"}}
		}, want: "error controller-fails error controller-fails", says: "violates PodSecurity"},
		"no leader":       {change: func(w *world) { w.leader.RenewTime.Time = ago(time.Hour) }, want: "error controller-fails", says: "no pod renews"},
		"leader replaced": {change: func(w *world) { w.pods[0].Name = "sluice-rbac-sync-b" }, want: "info controller-unknown", starting: true},
		"new leader":      {change: func(w *world) { w.status.Host, w.leader.AcquireTime.Time = "old", now }, want: "info controller-unknown", starting: true},
		"earlier release": {change: func(w *world) { w.status = nil }, want: "info controller-unknown", says: "upgrade its image"},
		"rolled back":     {change: func(w *world) { w.fail(time.Hour); w.status.Host = "old" }, want: "info controller-unknown", says: "earlier release"},
		"earlier release in shadow mode": {change: func(w *world) { w.status, w.config = nil, w.config+"\nshadow: true" },
			want: "info controller-unknown info shadow-mode"},

		"one cluster unreachable": {change: func(w *world) { w.fail(time.Minute) }, want: "error controller-fails", says: "kafka, and last did so 60s ago: no broker  [2Jresponds"},
		"one failed round":        {change: func(w *world) { w.fail(time.Second) }, want: "warning controller-fails", starting: true},
		"all brokers gone":        {change: func(w *world) { w.fail(time.Minute); w.inKafka = "nginx" }, want: "error controller-fails"},
		"never reached":           {change: func(w *world) { w.fail(time.Minute).LastSuccess = time.Time{} }, want: "error controller-fails", says: "has never applied"},
		"Kafka not deployed": {change: func(w *world) { w.fail(time.Hour).LastSuccess, w.inKafka = time.Time{}, "zookeeper:3.9" },
			want: "warning controller-fails", says: "waiting for Kafka cluster kafka"},
		"reinstalled before Kafka": {change: func(w *world) { w.fail(time.Hour).LastSuccess, w.inKafka = ago(48*time.Hour), "nginx" }, want: "warning controller-fails"},
		"external Kafka never reached": {change: func(w *world) {
			w.fail(time.Hour).LastSuccess, w.inKafka = time.Time{}, "nginx"
			w.config = "clusters: [{namespace: kafka, bootstrap: 'b-1.msk.example.com:9094'}]"
		}, want: "error controller-fails"},
		"rounds stopped":     {change: func(w *world) { w.status.Clusters[1].LastRound = ago(5 * time.Minute) }, want: "error controller-fails", says: "ledger was 5m ago"},
		"long interval":      {change: func(w *world) { w.status.Clusters[1].LastRound, w.status.IntervalSeconds = ago(5*time.Minute), 300 }},
		"never catches up":   {change: func(w *world) { w.status.Clusters[1].LastSuccess = ago(time.Hour) }, want: "error controller-fails", says: "stale"},
		"first round hangs":  {change: func(w *world) { w.status.Clusters = w.status.Clusters[:1] }, want: "error controller-fails", says: "Kafka cluster ledger in 60m"},
		"first round is due": {change: func(w *world) { w.status.Clusters, w.status.Started = w.status.Clusters[:1], now }, want: "info controller-unknown", starting: true},

		"withheld":                         {change: func(w *world) { w.status.Clusters[0].Withheld = 1 }, want: "warning acls-differ", says: "4 declared, 1 withheld"},
		"ACL that stops the User Operator": {change: func(w *world) { w.status.Clusters[0].Unreadable.Count = 1 }, want: "error user-operator-stopped"},
		"removals wait":                    {change: func(w *world) { w.status.Clusters[0].Pending = 2 }, want: "info acls-differ", says: "2 waiting"},
		"shadow":                           {change: func(w *world) { w.status.Clusters[0].Pending, w.status.Shadow = 2, true }, want: "info shadow-mode warning acls-differ"},

		"Leases forbidden":     {change: func(w *world) { w.fail(time.Hour); w.forbidden = "Lease" }, want: "info controller-unknown", says: "get Leases in namespace ns"},
		"namespace forbidden":  {change: func(w *world) { w.forbidden = "ConfigMap Deployment PodList Lease" }, want: "info settings-unread info server-fails info controller-unknown"},
		"everything forbidden": {change: func(w *world) { w.forbidden = "MutatingWebhookConfiguration" }, want: "info controller-unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			test.change(w)
			report := Check(t.Context(), w, "aa-sluice", now)
			var got []string
			for _, problem := range report.Problems {
				got = append(got, string(problem.Severity)+" "+strings.TrimPrefix(string(problem.Code), "audit/"))
				if _, ok := verdict.Lookup(problem.Code); !ok {
					t.Errorf("%s has no page", problem.Code)
				}
			}
			if strings.Join(got, " ") != test.want || !strings.Contains(fmt.Sprint(report), test.says) || report.Starting != test.starting {
				t.Errorf("got %+v", report)
			}
		})
	}
}
