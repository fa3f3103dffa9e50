package audit

import (
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Webhook is an admission webhook that the API server may call when a Kafka or ZooKeeper pod is
// created.
type Webhook struct {
	Configuration string `json:"configuration"`
	Name          string `json:"name"`
	// Kind is mutating or validating.
	Kind           string `json:"kind"`
	TimeoutSeconds int    `json:"timeoutSeconds"`
	FailurePolicy  string `json:"failurePolicy"`
	// Ours is true for Sluice's webhooks.
	Ours bool `json:"ours"`
}

// requestSeconds is the API server's upper limit for a request, regardless of the client's timeout
// (k8s.io/apiserver/pkg/endpoints/handlers, requestTimeoutUpperBound).
const requestSeconds = 34

// defaultTimeout is the default for a webhook's timeoutSeconds.
const defaultTimeout = 10

// istioConfigurations are the name prefixes of the Istio injector's configurations, for revisions
// and for revision tags.
var istioConfigurations = []string{"istio-sidecar-injector", "istio-revision-tag-"}

// hook is a mutating or validating webhook.
type hook struct {
	Webhook
	rules               []admissionregistrationv1.RuleWithOperations
	namespaces, objects *metav1.LabelSelector
	bundle              []byte
	// needsBundle is true if the API server cannot trust the webhook without a caBundle.
	needsBundle bool
}

// hooks returns the webhooks for pod creation, in the order in which the API server calls them.
func (c *Cluster) hooks() []hook {
	var list []hook
	for i := range c.mutating {
		for j := range c.mutating[i].Webhooks {
			w := &c.mutating[i].Webhooks[j]
			h := newHook("mutating", c.mutating[i].Name, w.Name, w.TimeoutSeconds, w.FailurePolicy, w.ClientConfig)
			h.Ours = c.mutating[i].Name == c.names.MutatingConfiguration
			h.rules, h.namespaces, h.objects = w.Rules, w.NamespaceSelector, w.ObjectSelector
			list = append(list, h)
		}
	}
	for i := range c.validating {
		for j := range c.validating[i].Webhooks {
			w := &c.validating[i].Webhooks[j]
			h := newHook("validating", c.validating[i].Name, w.Name, w.TimeoutSeconds, w.FailurePolicy, w.ClientConfig)
			h.Ours = c.validating[i].Name == c.names.ValidatingConfiguration
			h.rules, h.namespaces, h.objects = w.Rules, w.NamespaceSelector, w.ObjectSelector
			list = append(list, h)
		}
	}
	return slices.DeleteFunc(list, func(h hook) bool { return !slices.ContainsFunc(h.rules, createsPods) })
}

func newHook(kind, configuration, name string, timeout *int32, policy *admissionregistrationv1.FailurePolicyType, client admissionregistrationv1.WebhookClientConfig) hook {
	h := hook{Webhook: Webhook{Configuration: configuration, Name: name, Kind: kind, TimeoutSeconds: defaultTimeout, FailurePolicy: string(admissionregistrationv1.Fail)}}
	if timeout != nil {
		h.TimeoutSeconds = int(*timeout)
	}
	if policy != nil {
		h.FailurePolicy = string(*policy)
	}
	// A webhook addressed by URL may have a publicly trusted certificate.
	h.bundle, h.needsBundle = client.CABundle, client.Service != nil
	return h
}

// createsPods reports whether a rule matches pod creation.
func createsPods(rule admissionregistrationv1.RuleWithOperations) bool {
	has := func(list []string, wanted ...string) bool {
		return slices.ContainsFunc(list, func(each string) bool { return slices.Contains(wanted, each) })
	}
	return has(rule.APIGroups, "", "*") && has(rule.Resources, "pods", "*", "*/*") &&
		slices.ContainsFunc(rule.Operations, func(o admissionregistrationv1.OperationType) bool {
			return o == admissionregistrationv1.Create || o == admissionregistrationv1.OperationAll
		})
}

// excludedBy returns the name of the selector that excludes a pod, or "" if both match.
func (h *hook) excludedBy(namespace, pod map[string]string) string {
	for _, each := range []struct {
		what     string
		selector *metav1.LabelSelector
		labels   map[string]string
	}{{"namespaceSelector", h.namespaces, namespace}, {"objectSelector", h.objects, pod}} {
		if each.selector == nil {
			continue
		}
		selector, err := metav1.LabelSelectorAsSelector(each.selector)
		if err != nil || !selector.Matches(labels.Set(each.labels)) {
			return each.what
		}
	}
	return ""
}

// installed reports whether Sluice's MutatingWebhookConfiguration exists.
func (c *Cluster) installed() bool {
	return slices.ContainsFunc(c.mutating, func(m admissionregistrationv1.MutatingWebhookConfiguration) bool {
		return m.Name == c.names.MutatingConfiguration
	})
}

// exclusionReason returns the reason why the webhook does not receive a workload's pods, or "".
func (c *Cluster) exclusionReason(w *workload.Workload) string {
	for _, h := range c.hooks() {
		if !h.Ours || h.Kind != "mutating" {
			continue
		}
		if selector := h.excludedBy(c.namespaces[w.Object.Namespace].labels, surroundings.Labels(w.Pod.At("metadata", "labels"))); selector != "" {
			return fmt.Sprintf("excluded by the %s of %s", selector, h.Configuration)
		}
	}
	return ""
}

// checkWebhooks checks the order, CA bundles and timeouts of the webhooks that receive the report's
// pods. It does not evaluate matchConditions, so a listed webhook may skip these pods.
func (r *Report) checkWebhooks(c *Cluster, reviewerRuns bool) {
	add := func(code verdict.Code, severity verdict.Severity, format string, arguments ...any) {
		r.Problems = append(r.Problems, Problem{code, severity, fmt.Sprintf(format, arguments...)})
	}
	switch {
	case c.WithoutServers():
		add(verdict.AuditWithoutServers, verdict.Info, "no webhook runs; only MutatingAdmissionPolicy %s patches pods", c.policy.Name)
	case reviewerRuns && !c.installed():
		add(verdict.AuditNotInstalled, verdict.Info, "only the reviewer is installed, so no pod is patched")
	case !c.installed():
		add(verdict.AuditNotInstalled, verdict.Warning, "MutatingWebhookConfiguration %s not found", c.names.MutatingConfiguration)
	}
	oursSeen := false
	budget, validating := 0, 0
	for _, h := range c.hooks() {
		if !c.receivesAny(&h, r.Pods) {
			continue
		}
		r.Webhooks = append(r.Webhooks, h.Webhook)
		if h.Kind == "validating" {
			validating = max(validating, h.TimeoutSeconds)
			continue
		}
		budget += h.TimeoutSeconds
		switch {
		case h.Ours:
			oursSeen = true
		case slices.ContainsFunc(istioConfigurations, func(name string) bool { return strings.HasPrefix(h.Configuration, name) }):
			if !oursSeen && c.installed() {
				add(verdict.AuditLate, verdict.Error, "%s is called before %s", h.Configuration, c.names.MutatingConfiguration)
			}
		case oursSeen:
			add(verdict.AuditComesLater, verdict.Info, "%s (%s) is called after Sluice and may change the same pods", h.Name, h.Configuration)
		}
	}
	for _, h := range c.hooks() {
		if h.Ours && h.needsBundle && len(h.bundle) == 0 {
			add(verdict.AuditNotTrusted, verdict.Error, "%s of %s has no caBundle", h.Name, h.Configuration)
		}
	}
	if budget+validating > requestSeconds {
		add(verdict.AuditTimeouts, verdict.Warning, "mutating webhooks may take %d seconds and validating webhooks %d, which exceeds the request limit of %d seconds", budget, validating, requestSeconds)
	}
}

// receivesAny reports whether a webhook's selectors match any of the pods.
func (c *Cluster) receivesAny(h *hook, pods []Pod) bool {
	return slices.ContainsFunc(pods, func(pod Pod) bool {
		return h.excludedBy(c.namespaces[pod.Object.Namespace].labels, pod.labels) == ""
	})
}
