package charts

import "slices"

// valueReaders infers each value in values.yaml from the live objects. A reader returns nil if the
// value cannot be inferred. test.namespace is omitted because only Helm uses it.
var valueReaders = []struct {
	path string
	read func(*liveObjects) any
	// byPresence marks values inferred only from whether an object exists, which may have other
	// causes.
	byPresence bool
}{
	{path: "fullnameOverride", read: func(f *liveObjects) any { return f.unless(f.name, f.release.Name) }},
	{path: "commonLabels", read: func(f *liveObjects) any {
		if f.labels == nil {
			return nil
		}
		return f.labels
	}},
	{path: "image.repository", read: func(f *liveObjects) any { return f.image().repository }},
	{path: "image.tag", read: func(f *liveObjects) any { return f.image().tag }},
	{path: "image.digest", read: func(f *liveObjects) any { return f.image().digest }},
	{path: "image.pullPolicy", read: func(f *liveObjects) any { return f.container.at("imagePullPolicy") }},
	{path: "imagePullSecrets", read: func(f *liveObjects) any { return f.pod("imagePullSecrets", each("name")) }},
	{path: "replicas", read: func(f *liveObjects) any {
		if f.byReviewer && f.flag("--pod-webhook") != "" {
			return nil // the webhook's Deployment was deleted
		}
		if f.byReviewer || f.deployment == nil && f.webhook() == nil && f.one("MutatingAdmissionPolicy", f.name) != nil {
			return 0.0 // an installation without the webhook
		}
		return f.deployment.at("spec", "replicas")
	}},
	{path: "settings", read: (*liveObjects).parsedSettings},
	{path: "initOrdering.enabled", read: func(f *liveObjects) any {
		if f.settings == nil {
			return nil
		}
		_, enabled := f.chartWaitImage()
		return enabled
	}},
	{path: "log.format", read: flagValue("--log-format")},
	{path: "log.level", read: flagValue("--log-level")},
	{path: "certificates.provider", read: func(f *liveObjects) any {
		if f.container == nil {
			return nil
		}
		if f.flag("--cert") != nil {
			return "cert-manager"
		}
		return "self-managed"
	}},
	{path: "certificates.selfManaged.secretName", read: flagValue("--certificate-secret")},
	{path: "certificates.selfManaged.caLifetime", read: flagValue("--ca-lifetime")},
	{path: "certificates.selfManaged.lifetime", read: flagValue("--cert-lifetime")},
	{path: "certificates.certManager.issuerRef", read: func(f *liveObjects) any {
		if f.one("Issuer", f.name) != nil {
			return map[string]any{}
		}
		return f.withDeployment("Certificate").at("spec", "issuerRef")
	}},
	{path: "certificates.certManager.lifetime", read: func(f *liveObjects) any { return f.withDeployment("Certificate").at("spec", "duration") }},
	{path: "webhooks.mutatingName", read: configurationName("MutatingWebhookConfiguration", "--mutating-configuration")},
	{path: "webhooks.validatingName", read: configurationName("ValidatingWebhookConfiguration", "--pod-validating-configuration")},
	{path: "webhooks.failurePolicy", read: func(f *liveObjects) any { return f.webhook().at("failurePolicy") }},
	{path: "webhooks.timeoutSeconds", read: func(f *liveObjects) any { return f.webhook().at("timeoutSeconds") }},
	{path: "webhooks.reinvocationPolicy", read: func(f *liveObjects) any { return f.webhook().at("reinvocationPolicy") }},
	{path: "webhooks.excludedNamespaces", read: func(f *liveObjects) any {
		expressions := f.namespaceExpressions()
		if len(expressions) == 0 {
			return nil
		}
		names := listOf(at(expressions[0], "values"))
		if len(names) > 0 && names[len(names)-1] == f.release.Namespace {
			names = names[:len(names)-1] // the chart always appends the webhook's namespace
		}
		return names
	}},
	{path: "webhooks.namespaceRequirements", read: func(f *liveObjects) any {
		expressions := f.namespaceExpressions()
		if len(expressions) == 0 {
			return nil
		}
		return expressions[1:]
	}},
	{path: "webhooks.templates", read: func(f *liveObjects) any {
		if f.one("ValidatingWebhookConfiguration", "") == nil {
			return nil
		}
		// Helm may have kept the webhook without rules, or put it in a configuration of its own.
		return slices.ContainsFunc(f.objects, func(configuration object) bool {
			return slices.ContainsFunc(listOf(configuration["webhooks"]), func(webhook any) bool {
				return at(webhook, "name") == "statefulsets.sluice.dev" && at(webhook, "rules") != nil
			})
		})
	}},
	{path: "shutdownOrder.closeIdleTunnels", byPresence: true, read: func(f *liveObjects) any {
		filter := f.one("EnvoyFilter", f.name+"-idle-tunnels")
		return filter != nil && filter.at("spec", "workloadSelector") == nil
	}},
	{path: "identity.filters", byPresence: true, read: func(f *liveObjects) any { return f.hasIdentityObject("EnvoyFilter") }},
	{path: "identity.policies", byPresence: true, read: func(f *liveObjects) any { return f.hasIdentityObject("ValidatingAdmissionPolicy") }},
	{path: "identity.namespaces", read: func(f *liveObjects) any {
		if f.container == nil {
			return nil
		}
		return f.flags("--identity-namespace")
	}},
	{path: "reviewer", read: (*liveObjects).reviewer},
	{path: "rbacSync", read: (*liveObjects).rbacSync},
	{path: "policies.configMap", read: func(f *liveObjects) any {
		for _, volume := range listOf(f.deployment.at("spec", "template", "spec", "volumes")) {
			if at(volume, "name") == "policies" {
				return at(volume, "configMap", "name")
			}
		}
		return f.unless("", "")
	}},
	{path: "admissionPolicy.enabled", byPresence: true, read: func(f *liveObjects) any {
		switch {
		case f.one("MutatingAdmissionPolicy", f.name) != nil:
			return true
		case f.flag("--pod-webhook") == "":
			return false // the reviewer is alone
		}
		return nil // the cluster may not serve the kind, or the release may predate the policy
	}},
	{path: "guard.enabled", byPresence: true, read: func(f *liveObjects) any {
		if f.settings == nil || at(f.parsedSettings(), "mode") != "enforce" {
			return nil
		}
		return f.one("ValidatingAdmissionPolicy", f.name+"-guard") != nil
	}},
	{path: "guard.action", read: func(f *liveObjects) any {
		actions := listOf(f.one("ValidatingAdmissionPolicyBinding", f.name+"-guard").at("spec", "validationActions"))
		if len(actions) == 0 {
			return nil
		}
		return actions[0]
	}},
	{path: "resources", read: func(f *liveObjects) any { return f.resources(f.deployment, f.container, "resources") }},
	{path: "goMemoryLimit", read: func(f *liveObjects) any {
		return f.unless(goMemoryLimit(f.container), "")
	}},
	{path: "podDisruptionBudget.enabled", byPresence: true, read: func(f *liveObjects) any {
		if replicas, ok := f.deployment.at("spec", "replicas").(float64); !ok || replicas < 2 {
			return nil
		}
		return f.withDeployment("PodDisruptionBudget") != nil
	}},
	{path: "podDisruptionBudget.maxUnavailable", read: func(f *liveObjects) any { return f.withDeployment("PodDisruptionBudget").at("spec", "maxUnavailable") }},
	{path: "topologySpreadConstraints", read: func(f *liveObjects) any {
		return f.pod("topologySpreadConstraints", func(constraint any) any {
			mapping, _ := constraint.(map[string]any)
			return without(mapping, map[string]any{"labelSelector": nil})
		})
	}},
	{path: "priorityClassName", read: func(f *liveObjects) any {
		return f.unless(f.deployment.at("spec", "template", "spec", "priorityClassName"), "")
	}},
	{path: "nodeSelector", read: func(f *liveObjects) any { return f.podMapping("nodeSelector") }},
	{path: "tolerations", read: func(f *liveObjects) any { return f.pod("tolerations", each()) }},
	{path: "affinity", read: func(f *liveObjects) any { return f.podMapping("affinity") }},
	{path: "podAnnotations", read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		own := map[string]any{"sluice.dev/settings-checksum": nil, "sluice.dev/installer-version": nil}
		if f.sidecar() {
			own["traffic.sidecar.istio.io/excludeInboundPorts"], own["proxy.istio.io/config"] = nil, nil
		}
		return f.ours(f.deployment, "podAnnotations", without(mappingOf(f.deployment.at("spec", "template", "metadata", "annotations")), own),
			"f:spec", "f:template", "f:metadata", "f:annotations")
	}},
	{path: "podLabels", read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		labels := without(mappingOf(f.deployment.at("spec", "template", "metadata", "labels")), f.labels)
		delete(labels, "sidecar.istio.io/inject")
		return f.ours(f.deployment, "podLabels", labels, "f:spec", "f:template", "f:metadata", "f:labels")
	}},
	{path: "hostNetwork", read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		return f.deployment.at("spec", "template", "spec", "hostNetwork") == true
	}},
	{path: "openShift", byPresence: true, read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		// Fixed IDs on OpenShift are not a choice: earlier charts always set them.
		if !f.release.OpenShift && f.deployment.at("spec", "template", "spec", "securityContext", "runAsUser") == nil {
			return true
		}
		return "auto"
	}},
	{path: "drain", read: flagValue("--drain")},
	{path: "ports.webhook", read: port("--listen")},
	{path: "ports.metrics", read: port("--metrics")},
	{path: "ports.health", read: port("--health")},
	{path: "serviceAccount.name", read: func(f *liveObjects) any {
		return f.unless(f.deployment.at("spec", "template", "spec", "serviceAccountName"), f.name)
	}},
	{path: "serviceAccount.annotations", read: func(f *liveObjects) any {
		account := f.one("ServiceAccount", "")
		if account == nil {
			return nil
		}
		return f.ours(account, "serviceAccount.annotations", without(mappingOf(account.at("metadata", "annotations")), nil), "f:metadata", "f:annotations")
	}},
	{path: "networkPolicy.enabled", read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		return f.withDeployment("NetworkPolicy") != nil
	}},
	{path: "networkPolicy.metricsFrom", read: func(f *liveObjects) any {
		ingress := listOf(f.withDeployment("NetworkPolicy").at("spec", "ingress"))
		if len(ingress) < 2 {
			return nil
		}
		return listOf(at(ingress[1], "from"))
	}},
	{path: "networkPolicy.apiServerPorts", read: func(f *liveObjects) any {
		egress := listOf(f.withDeployment("NetworkPolicy").at("spec", "egress"))
		if len(egress) == 0 {
			return nil
		}
		return mapped(listOf(at(egress[0], "ports")), each("port"))
	}},
	{path: "istio.sidecar", read: func(f *liveObjects) any {
		if f.deployment == nil {
			return nil
		}
		return f.sidecar()
	}},
	{path: "istio.cni", read: (*liveObjects).usesCNI},
	{path: "metrics.serviceMonitor.enabled", byPresence: true, read: func(f *liveObjects) any { return f.one("ServiceMonitor", f.name) != nil }},
	{path: "metrics.serviceMonitor.labels", read: func(f *liveObjects) any {
		return f.extraLabels("ServiceMonitor", f.name, "metrics.serviceMonitor.labels")
	}},
	{path: "metrics.serviceMonitor.interval", read: func(f *liveObjects) any {
		endpoints := listOf(f.one("ServiceMonitor", f.name).at("spec", "endpoints"))
		if len(endpoints) == 0 {
			return nil
		}
		return at(endpoints[0], "interval")
	}},
	{path: "metrics.rules.enabled", byPresence: true, read: func(f *liveObjects) any { return f.one("PrometheusRule", f.name) != nil }},
	{path: "metrics.rules.labels", read: func(f *liveObjects) any { return f.extraLabels("PrometheusRule", f.name, "metrics.rules.labels") }},
	{path: "metrics.dashboards.enabled", byPresence: true, read: func(f *liveObjects) any { return f.one("ConfigMap", f.name+"-dashboards") != nil }},
	{path: "metrics.dashboards.labels", read: func(f *liveObjects) any {
		return f.extraLabels("ConfigMap", f.name+"-dashboards", "metrics.dashboards.labels")
	}},
}
