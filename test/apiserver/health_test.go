package apiserver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/internal/acl/rbacstatus"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/webhook"
)

// byService adds a webhook configuration that names the installation's Service and matches no pod,
// because the installation's own points at this machine.
func (i *installation) byService(t *testing.T) *admissionregistrationv1.MutatingWebhookConfiguration {
	t.Helper()
	configuration := webhook.MutatingConfiguration(webhook.Endpoint{Namespace: i.namespace, Service: i.namespace})
	configuration.Name = "zz-written-" + i.namespace
	configuration.Webhooks[0].ClientConfig.CABundle = []byte("unused")
	only(configuration.Webhooks[0].NamespaceSelector, i.namespace+"-none")
	createForTest(t, configuration)
	return configuration
}

// setPodsReady sets the readiness of a Deployment's pods, and waits until its status shows that.
func (i *installation) setPodsReady(t *testing.T, name string, ready corev1.ConditionStatus) {
	t.Helper()
	eventually(t, "the readiness of "+name, func(ctx context.Context) error {
		var deployment appsv1.Deployment
		var list corev1.PodList
		if err := plane.client.Get(ctx, client.ObjectKey{Namespace: i.namespace, Name: name}, &deployment); err != nil {
			return err
		}
		if err := plane.client.List(ctx, &list, client.InNamespace(i.namespace), client.MatchingLabels(deployment.Spec.Selector.MatchLabels)); err != nil {
			return err
		}
		for at := range list.Items {
			if err := setReady(ctx, client.ObjectKeyFromObject(&list.Items[at]), ready); err != nil {
				return err
			}
		}
		if len(list.Items) == 0 || (deployment.Status.ReadyReplicas > 0) != (ready == corev1.ConditionTrue) || health.RollingOut(&deployment) {
			return fmt.Errorf("its status is %+v", deployment.Status)
		}
		return nil
	})
}

// watched is an installation with the Roles controller, for two Kafka clusters that are not deployed.
type watched struct {
	*installation
	controller, configuration, kafka, admin string
}

func installWatched(t *testing.T) *watched {
	t.Helper()
	w := &watched{kafka: newNamespace(t, nil, nil), admin: adminConfig(t)}
	w.installation = installChart(t, map[string]any{
		"settings": map[string]any{"mutators": map[string]any{"service-links": "shadow"}, "identity": map[string]any{"ports": []any{float64(9092)}}},
		"identity": map[string]any{"filters": false, "policies": false},
		"rbacSync": map[string]any{"enabled": true, "clusters": []any{map[string]any{"namespace": w.kafka, "name": "events"}, map[string]any{"namespace": w.kafka, "name": "ledger"}}},
	})
	w.start(t)
	w.controller, w.configuration = w.namespace+"-rbac-sync", w.byService(t).Name
	return w
}

// both runs verify and audit, which must agree.
func (w *watched) both(t *testing.T, namespace, says string, code int) {
	t.Helper()
	for _, command := range []string{"verify", "audit"} {
		asked(t, command+" --mutating-configuration "+w.configuration, namespace, w.admin, says, code)
	}
}

func TestVerifyAndAuditCheckSluicesOwnComponents(t *testing.T) {
	w := installWatched(t)
	namespace := w.namespaceOf(t, nil)
	w.both(t, namespace, "the webhook is unavailable: Deployment "+w.namespace+"/"+w.namespace+" has no ready pod", 1)
	if audit.WebhookNotReady(t.Context(), plane.config, w.configuration) == "" {
		t.Error("restart would go ahead without a ready webhook pod")
	}
	w.setPodsReady(t, w.namespace, corev1.ConditionTrue)
	w.both(t, namespace, "only report their changes: service-links", 0)

	// A leader that publishes nothing, as in earlier releases.
	w.setPodsReady(t, w.controller, corev1.ConditionTrue)
	host, _ := os.Hostname()
	createForTest(t, &coordinationv1.Lease{ObjectMeta: named(w.namespace, w.controller), Spec: coordinationv1.LeaseSpec{
		HolderIdentity: new(host + "_1"), RenewTime: &metav1.MicroTime{Time: time.Now().Add(time.Hour)},
	}})
	w.both(t, namespace, "publishes no status", 0)

	// The writer has only the chart's permissions.
	config, err := kube.Cluster{Kubeconfig: newServed(t, "system:serviceaccount:"+w.namespace+":"+w.controller).config}.Config()
	if err != nil {
		t.Fatal(err)
	}
	own, err := kube.NewClient(config)
	if err != nil {
		t.Fatal(err)
	}
	writer := rbacstatus.NewWriter(own, own, w.namespace, w.controller, false, time.Minute, slog.Default())
	go writer.Start(t.Context())
	publish := func(events rbacstatus.Cluster) {
		t.Helper()
		events.Name, events.Namespace = "events", w.kafka
		writer.Record(rbacstatus.Cluster{Name: "ledger", Namespace: w.kafka, LastRound: time.Now(), LastSuccess: time.Now(), Declared: 2})
		writer.Record(events)
		eventually(t, "the status", func(ctx context.Context) error {
			var lease coordinationv1.Lease
			err := plane.client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: rbacstatus.LeaseName(w.controller)}, &lease)
			if status, _ := rbacstatus.Of(&lease); status == nil || len(status.Clusters) < 2 || !status.Clusters[0].LastRound.Equal(events.LastRound) {
				return fmt.Errorf("it is %+v: %w", status, err)
			}
			return nil
		})
	}
	publish(rbacstatus.Cluster{LastRound: time.Now(), Error: "no Service"})
	w.both(t, namespace, "waiting for Kafka cluster events", 0)
	publish(rbacstatus.Cluster{LastRound: time.Now(), LastSuccess: time.Now(), Declared: 5, Withheld: 1})
	w.both(t, namespace, "events differ from the Roles: 5 declared, 1 withheld", 0)
	w.both(t, namespace, "ledger match the Roles (2 declared", 0)
	publish(rbacstatus.Cluster{LastRound: time.Now().Add(-time.Minute), Error: "no broker responds"})
	w.both(t, namespace, "ago: no broker responds", 1)

	team := restrictedConfig(t, namespace, []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"pods"}, Verbs: []string{"create"}}})
	asked(t, "verify --mutating-configuration "+w.configuration, namespace, team, "Roles controller is unknown; it needs permission to get MutatingWebhookConfiguration", 0)
	viewer := restrictedConfig(t, namespace+"-viewer", []rbacv1.PolicyRule{{
		APIGroups: []string{"", "apps", "admissionregistration.k8s.io"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"},
	}})
	asked(t, "audit --mutating-configuration "+w.configuration, namespace, viewer, "reaches Kafka is unknown; it needs permission to get Leases in namespace "+w.namespace, 0)
}

// kraftPod is a broker with a listener for clients on port 9092.
func kraftPod(namespace string) *corev1.Pod {
	pod := webPod(namespace, "kafka-0")
	pod.Labels = map[string]string{"app": "kafka"}
	pod.Spec.Containers[0].Image = "apache/kafka:4.3.1"
	pod.Spec.Containers[0].Env = []corev1.EnvVar{
		{Name: "KAFKA_PROCESS_ROLES", Value: "broker,controller"}, {Name: "KAFKA_CONTROLLER_LISTENER_NAMES", Value: "CONTROLLER"},
		{Name: "KAFKA_LISTENERS", Value: "PLAINTEXT://:9092,CONTROLLER://:9093"},
	}
	return pod
}

func TestWhoCanSeesAControllerThatIsScaledToZero(t *testing.T) {
	w := installWatched(t)
	createForTest(t, &rbacv1.Role{ObjectMeta: named(w.kafka, "rides"), Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{"kafka.sluice.dev"}, Resources: []string{"topics"}, ResourceNames: []string{"rides"}, Verbs: []string{"write"}},
	}})
	createForTest(t, &rbacv1.RoleBinding{
		ObjectMeta: named(w.kafka, "rides"), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "rides"},
		Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: w.kafka, Name: "dispatch"}},
	})
	deployment := &appsv1.Deployment{ObjectMeta: named(w.namespace, w.controller)}
	if err := plane.client.Patch(t.Context(), deployment, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`))); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the end of its pods", func(ctx context.Context) error {
		var list corev1.PodList
		if err := plane.client.List(ctx, &list, client.InNamespace(w.namespace), client.MatchingLabels(deployment.Spec.Selector.MatchLabels)); err != nil || len(list.Items) > 0 {
			return errors.Join(err, errors.New("one is left"))
		}
		return nil
	})
	file := filepath.Join(t.TempDir(), "settings.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "roles: {namespaces: [%s], controller: %s/%s}", w.kafka, w.namespace, w.controller), 0o600); err != nil {
		t.Fatal(err)
	}
	asked(t, "who-can write topic rides --cluster "+w.kafka+"/events --settings "+file, w.kafka, w.admin, "the Roles controller has no pods", 2)
}

func TestAuditOfKafkasNamespaceFindsAPolicyThatCutsOffTheController(t *testing.T) {
	w := installWatched(t)
	w.setPodsReady(t, w.controller, corev1.ConditionTrue)
	runPod(t, kraftPod(w.kafka), 1, nil)
	createForTest(t, &corev1.Service{ObjectMeta: named(w.kafka, "bootstrap"), Spec: corev1.ServiceSpec{
		Selector: map[string]string{"app": "kafka"}, Ports: []corev1.ServicePort{{Name: "tcp-clients", Port: 9092}},
	}})
	createForTest(t, &networkingv1.NetworkPolicy{ObjectMeta: named(w.kafka, "closed"), Spec: networkingv1.NetworkPolicySpec{
		Ingress: []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}}},
	}})
	asked(t, "audit", w.kafka, w.admin, fmt.Sprintf("Deployment %s/%s cannot connect to bootstrap.%s.svc:9092", w.namespace, w.controller, w.kafka), 1)
}
