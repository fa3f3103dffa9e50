package webhook

import (
	"cmp"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/workload"
)

// MutatingName and ValidatingName are the names of the webhook configurations. The API server calls
// mutating webhooks in name order, and Sluice must sort before istio-sidecar-injector, which reads
// the annotations that Sluice sets.
const (
	MutatingName   = "aa-sluice"
	ValidatingName = "sluice"
)

// timeoutSeconds is how long the API server waits for the webhook. A review takes well under a
// millisecond, so a timeout means that the webhook is down, and then it delays the creation of
// every Kafka pod.
const timeoutSeconds = 2

// Endpoint describes how the API server reaches the webhook.
type Endpoint struct {
	// Namespace is the namespace that Sluice runs in. It is exempt from admission.
	Namespace string
	// Service is the name of Sluice's Service in that namespace.
	Service string
	// Port is the Service port. Zero means 443.
	Port int32
	// URL, such as https://192.0.2.1:9443, is used instead of the Service if the webhook runs
	// outside the cluster.
	URL string
	// CABundle holds the PEM certificates of the CAs that may have signed the serving certificate.
	// If it is empty, the API server uses its system trust roots.
	CABundle []byte
	// Expression is the CEL expression that selects pods, from the MatchExpression of the webhook's
	// catalogue. If it is empty, the built-in catalogue is used.
	Expression string
}

// expression returns Expression or its default.
func (e Endpoint) expression() string {
	return cmp.Or(e.Expression, workload.By(catalogue.BuiltIn()).MatchExpression())
}

// template describes a kind that contains a pod template.
type template struct {
	group, version, kind, resource string
	// path is the location of the template in the object.
	path []string
}

// templates lists the kinds whose pod templates are validated. Pods are validated directly.
var templates = []template{
	{"", "v1", "PodTemplate", "podtemplates", []string{"template"}},
	{"", "v1", "ReplicationController", "replicationcontrollers", []string{"spec", "template"}},
	{"apps", "v1", "DaemonSet", "daemonsets", []string{"spec", "template"}},
	{"apps", "v1", "Deployment", "deployments", []string{"spec", "template"}},
	{"apps", "v1", "ReplicaSet", "replicasets", []string{"spec", "template"}},
	{"apps", "v1", "StatefulSet", "statefulsets", []string{"spec", "template"}},
	{"batch", "v1", "CronJob", "cronjobs", []string{"spec", "jobTemplate", "spec", "template"}},
	{"batch", "v1", "Job", "jobs", []string{"spec", "template"}},
}

// MutatingConfiguration returns the configuration that makes the API server send pods to the
// endpoint's MutatePath.
func MutatingConfiguration(endpoint Endpoint) *admissionregistrationv1.MutatingWebhookConfiguration {
	return &admissionregistrationv1.MutatingWebhookConfiguration{
		TypeMeta:   metav1.TypeMeta{APIVersion: "admissionregistration.k8s.io/v1", Kind: "MutatingWebhookConfiguration"},
		ObjectMeta: metav1.ObjectMeta{Name: MutatingName},
		Webhooks: []admissionregistrationv1.MutatingWebhook{{
			Name:         "pods.sluice.dev",
			ClientConfig: endpoint.client(MutatePath),
			Rules:        []admissionregistrationv1.RuleWithOperations{rule("", "v1", "pods", admissionregistrationv1.Create)},
			// Istio injects the sidecar after Sluice runs, and some changes need the sidecar, so
			// the webhook must be called again if a later one changes the pod.
			ReinvocationPolicy: new(admissionregistrationv1.IfNeededReinvocationPolicy),
			// Fail open. An unpatched pod can be fixed, but a cluster that needs Sluice to start
			// its pods, including Sluice's own, cannot recover.
			FailurePolicy: new(admissionregistrationv1.Ignore),
			// A review may create an Event on the pod's owner, except in a dry run.
			SideEffects:             new(admissionregistrationv1.SideEffectClassNoneOnDryRun),
			TimeoutSeconds:          new(int32(timeoutSeconds)),
			MatchPolicy:             new(admissionregistrationv1.Equivalent),
			NamespaceSelector:       endpoint.namespaces(),
			MatchConditions:         podConditions(endpoint.expression()),
			AdmissionReviewVersions: []string{"v1"},
		}},
	}
}

// ValidatingConfiguration returns the configuration that makes the API server send pods and pod
// templates to the endpoint's ValidatePath. Comments mark where it differs from
// MutatingConfiguration.
func ValidatingConfiguration(endpoint Endpoint) *admissionregistrationv1.ValidatingWebhookConfiguration {
	webhook := func(name string, conditions []admissionregistrationv1.MatchCondition, rules ...admissionregistrationv1.RuleWithOperations) admissionregistrationv1.ValidatingWebhook {
		return admissionregistrationv1.ValidatingWebhook{
			Name:         name,
			ClientConfig: endpoint.client(ValidatePath),
			Rules:        rules,
			// Fail open. An audit finds whatever was admitted while the webhook was unavailable,
			// whereas a cluster that rejects all changes cannot be fixed.
			FailurePolicy:           new(admissionregistrationv1.Ignore),
			SideEffects:             new(admissionregistrationv1.SideEffectClassNoneOnDryRun),
			TimeoutSeconds:          new(int32(timeoutSeconds)),
			MatchPolicy:             new(admissionregistrationv1.Equivalent),
			NamespaceSelector:       endpoint.namespaces(),
			MatchConditions:         conditions,
			AdmissionReviewVersions: []string{"v1"},
		}
	}
	webhooks := []admissionregistrationv1.ValidatingWebhook{
		webhook("pods.sluice.dev", podConditions(endpoint.expression()), rule("", "v1", "pods", admissionregistrationv1.Create)),
	}
	// Each kind needs its own webhook, because the match condition contains the path of the
	// template. Updates are validated too.
	for _, t := range templates {
		webhooks = append(webhooks, webhook(t.resource+".sluice.dev", t.conditions(endpoint.expression()),
			rule(t.group, t.version, t.resource, admissionregistrationv1.Create, admissionregistrationv1.Update)))
	}
	if endpoint.Namespace != "" && endpoint.Service != "" {
		webhooks = append(webhooks, endpoint.settings())
	}
	return &admissionregistrationv1.ValidatingWebhookConfiguration{
		TypeMeta:   metav1.TypeMeta{APIVersion: "admissionregistration.k8s.io/v1", Kind: "ValidatingWebhookConfiguration"},
		ObjectMeta: metav1.ObjectMeta{Name: ValidatingName},
		Webhooks:   webhooks,
	}
}

// settings returns the webhook for the settings ConfigMap, which has the same name as the Service.
// It is the only object in Sluice's namespace that is sent. If the call fails, the ConfigMap is
// admitted, and the replicas detect errors when they load it.
func (e Endpoint) settings() admissionregistrationv1.ValidatingWebhook {
	return admissionregistrationv1.ValidatingWebhook{
		Name:           "settings.sluice.dev",
		ClientConfig:   e.client(SettingsPath),
		Rules:          []admissionregistrationv1.RuleWithOperations{rule("", "v1", "configmaps", admissionregistrationv1.Create, admissionregistrationv1.Update)},
		FailurePolicy:  new(admissionregistrationv1.Ignore),
		SideEffects:    new(admissionregistrationv1.SideEffectClassNone),
		TimeoutSeconds: new(int32(timeoutSeconds)),
		MatchPolicy:    new(admissionregistrationv1.Equivalent),
		NamespaceSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{
			Key: corev1.LabelMetadataName, Operator: metav1.LabelSelectorOpIn, Values: []string{e.Namespace},
		}}},
		MatchConditions:         []admissionregistrationv1.MatchCondition{{Name: "holds-the-settings", Expression: "object.metadata.name == '" + e.Service + "'"}},
		AdmissionReviewVersions: []string{"v1"},
	}
}

// client returns the client config for the handler at path.
func (e Endpoint) client(path string) admissionregistrationv1.WebhookClientConfig {
	config := admissionregistrationv1.WebhookClientConfig{CABundle: e.CABundle}
	if e.URL != "" {
		config.URL = new(strings.TrimSuffix(e.URL, "/") + path)
		return config
	}
	config.Service = &admissionregistrationv1.ServiceReference{Namespace: e.Namespace, Name: e.Service, Path: &path}
	if e.Port != 0 {
		config.Service.Port = new(e.Port)
	}
	return config
}

// namespaces excludes the namespaces that the handlers would exempt anyway, so that they do not
// depend on Sluice at all.
func (e Endpoint) namespaces() *metav1.LabelSelector {
	exempt := slices.Clone(systemNamespaces)
	if e.Namespace != "" {
		exempt = append(exempt, e.Namespace)
	}
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{
		// The API server sets this label on every namespace and does not allow changing it.
		Key: "kubernetes.io/metadata.name", Operator: metav1.LabelSelectorOpNotIn, Values: exempt,
	}}}
}

// rule matches operations on one namespaced resource.
func rule(group, version, resource string, operations ...admissionregistrationv1.OperationType) admissionregistrationv1.RuleWithOperations {
	return admissionregistrationv1.RuleWithOperations{
		Operations: operations,
		Rule: admissionregistrationv1.Rule{
			APIGroups: []string{group}, APIVersions: []string{version}, Resources: []string{resource},
			Scope: new(admissionregistrationv1.NamespacedScope),
		},
	}
}

// podConditions filters out pods that run neither Kafka nor ZooKeeper, so that they do not depend
// on Sluice.
func podConditions(expression string) []admissionregistrationv1.MatchCondition {
	return []admissionregistrationv1.MatchCondition{notMirrored(), {Name: "may-run-kafka-or-zookeeper", Expression: expression}}
}

func notMirrored() admissionregistrationv1.MatchCondition {
	return admissionregistrationv1.MatchCondition{
		Name:       "not-the-image-of-a-static-pod",
		Expression: "!has(object.metadata.annotations) || !('" + mirrorAnnotation + "' in object.metadata.annotations)",
	}
}

// conditions applies the pod expression to a template. The exists macro rebinds the name object to
// the template.
func (t template) conditions(expression string) []admissionregistrationv1.MatchCondition {
	place := "object." + strings.Join(t.path, ".")
	return []admissionregistrationv1.MatchCondition{{
		Name:       "may-run-kafka-or-zookeeper",
		Expression: "[" + place + "].exists(object, " + expression + ")",
	}}
}
