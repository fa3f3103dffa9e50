package verdict

// The codes of the audit.
const (
	AuditLate            Code = "audit/after-istio"
	AuditClientBlocked   Code = "audit/client-blocked"
	AuditComesLater      Code = "audit/comes-later"
	AuditNextPodDenied   Code = "audit/next-pod-denied"
	AuditNodeDown        Code = "audit/node-down"
	AuditNotInjected     Code = "audit/not-injected"
	AuditNotInstalled    Code = "audit/not-installed"
	AuditNotSeen         Code = "audit/not-seen"
	AuditNotSent         Code = "audit/not-sent"
	AuditNotTrusted      Code = "audit/not-trusted"
	AuditOperatorUnknown Code = "audit/operator-unknown"
	AuditPluginOutdated  Code = "audit/plugin-outdated"
	AuditPolicyDiffers   Code = "audit/policy-differs"
	AuditSecretMissing   Code = "audit/secret-missing"
	AuditSecretOutdated  Code = "audit/secret-outdated"
	AuditServerFails     Code = "audit/server-fails"
	AuditSettingsUnread  Code = "audit/settings-unread"
	AuditSettingsWrong   Code = "audit/settings-wrong"
	AuditTimeouts        Code = "audit/time-outs"
	AuditWithoutRack     Code = "audit/without-rack"
	AuditWithoutServers  Code = "audit/without-servers"
)

// auditReasons are sorted by code.
var auditReasons = []Reason{
	{
		Code: AuditLate, Outcome: OutcomeProblem,
		Title: "Sluice's webhook comes after Istio's",
		Why: "The API server calls mutating webhooks in the order of the names of their configurations. Istio reads annotations that Sluice sets, " +
			"and has read them already when Sluice comes second.",
		Do: "Name the MutatingWebhookConfiguration so that it sorts before Istio's: aa-sluice is the default.",
	},
	{
		Code: AuditClientBlocked, Outcome: OutcomeProblem,
		Title: "A client cannot connect to Kafka or ZooKeeper",
		Why:   "The client's config names this address, but the mesh or the broker blocks the connection.",
		Do:    "Run sluice can-connect with the client and the address. It shows the step that fails, and the fix.",
	},
	{
		Code: AuditComesLater, Outcome: OutcomeProblem,
		Title: "Another webhook may change pods after Sluice",
		Why: "A mutating webhook that comes later can undo what Sluice did. Sluice is asked again after each change, unless its reinvocation policy is Never, " +
			"but the last word belongs to whoever comes last.",
		Do: "Nothing, if the pods have what they need: the findings of this audit are those of the pods that run. Otherwise exclude these pods from that webhook.",
	},
	{
		Code: AuditNextPodDenied, Outcome: OutcomeProblem,
		Title: "The next pod would lose mesh identity and be denied",
		Why:   "The running pods are unaffected, but a change to their template, their namespace, the mesh or the settings means that a pod that is deleted or evicted will not come back.",
		Do:    "Fix the cause before the next restart or node drain. sluice explain identity/would-be-lost describes the override.",
	},
	{
		Code: AuditNodeDown, Outcome: OutcomeProblem,
		Title: "A Kafka or ZooKeeper server is missing or failing",
		Why:   "A container crashes or cannot start, or a StatefulSet has fewer pods than replicas.",
		Do:    "Pipe kubectl logs --all-containers --previous into sluice diagnose. For a missing pod, read the StatefulSet's FailedCreate Events.",
	},
	{
		Code: AuditNotInjected, Outcome: OutcomeProblem,
		Title: "The pod should have a sidecar and has none",
		Why: "The labels of the namespace or of the pod ask for Istio's sidecar, and the pod that runs has no container istio-proxy: it was created " +
			"while Istio's webhook was away, or before the label was set. It speaks plaintext, and a mesh with STRICT mTLS does not hear it.",
		Do: "Create the pod again: sluice plan says in which order. If it was meant to stay outside, label it sidecar.istio.io/inject: \"false\".",
	},
	{
		Code: AuditNotInstalled, Outcome: OutcomeProblem,
		Title: "Sluice's webhook is not installed",
		Why:   "There is no MutatingWebhookConfiguration that sends pods to Sluice, so that no pod is changed when it is created.",
		Do:    "Install it: sluice install, or helm install. Until then findings tell what pods lack.",
	},
	{
		Code: AuditNotSeen, Outcome: OutcomeProblem,
		Title: "The pod was created without Sluice",
		Why: "Sluice leaves the annotation sluice.dev/summary on each pod that it may change, and this one has none: it was created before Sluice was installed, or " +
			"while it was away.",
		Do: "Create the pod again: sluice plan says whether that would change it, and in which order.",
	},
	{
		Code: AuditNotSent, Outcome: OutcomeProblem,
		Title: "The webhook configuration leaves the pod out",
		Why:   "The namespaceSelector or objectSelector of Sluice's webhook does not match, so that the API server does not send such pods to Sluice.",
		Do:    "Nothing, if that is meant, as while Sluice is introduced step by step. Otherwise correct webhooks.excludedNamespaces or webhooks.namespaceRequirements.",
	},
	{
		Code: AuditNotTrusted, Outcome: OutcomeProblem,
		Title: "The webhook configuration has no authority",
		Why: "Sluice's webhook has no caBundle. The API server then trusts only what every program on its machine trusts, does not accept Sluice's certificate, and admits " +
			"pods without it.",
		Do: "Look at the log of sluice serve: it says why it could not write caBundle. With cert-manager look at its cainjector.",
	},
	{
		Code: AuditOperatorUnknown, Outcome: OutcomeProblem,
		Title: "An operator or its resources could not be checked",
		Why: "The audit did not find the Cluster Operator of a Strimzi cluster, or was not allowed to list an operator's resources. " +
			"An operator that the mesh cuts off, or an error in such a resource, would go unnoticed.",
		Do: "Check that the operator is running, and that STRIMZI_NAMESPACE is a literal value or a field of its pod. Run the audit with permission to list pods and the operator's resources in all namespaces.",
	},
	{
		Code: AuditPluginOutdated, Outcome: OutcomeProblem,
		Title: "The broker runs another plugin version than the webhook injects",
		Why:   "A broker keeps the plugin that it started with. Different versions work together in one cluster.",
		Do:    "Restart the brokers one at a time, before you upgrade Kafka. If sluice inject wrote the plugin into the manifest, update its image there.",
	},
	{
		Code: AuditPolicyDiffers, Outcome: OutcomeProblem,
		Title: "The policy does not go by the settings",
		Why: "The MutatingAdmissionPolicy that needs no server has the modes of the settings when Sluice was installed, and the settings were changed since. A server that " +
			"answers takes back what the policy should not have done; while none does, the old modes count.",
		Do: "sluice install takes over what was changed.",
	},
	{
		Code: AuditSecretMissing, Outcome: OutcomeProblem,
		Title: "The Secret for mesh identity is missing",
		Why:   "Brokers with mesh identity mount the Secret sluice-identity. Without it, a new pod hangs in Init.",
		Do:    "Add the namespace to the chart value identity.namespaces, or create the Secret with sluice identity secret. If brokers with mesh identity are already running, restore its old value instead: with a new one they reject every connection (see wrong-secret in docs/runbooks.md).",
	},
	{
		Code: AuditSecretOutdated, Outcome: OutcomeProblem,
		Title: "A proxy may not hold the current identity secret",
		Why:   "A proxy keeps the value that it started with, and brokers accept the last two values. After one more rotation this broker rejects every connection.",
		Do:    "Restart the brokers one at a time; sluice plan lists them. If they already log wrong-secret, follow the runbook in docs/runbooks.md.",
	},
	{
		Code: AuditServerFails, Outcome: OutcomeProblem,
		Title: "A server of Sluice does not run",
		Why:   "Its image cannot be pulled, or the program ends. Without any server pods are created as if there were no Sluice.",
		Do:    "The message names the image or the pod. An image that is not there is given with sluice install --set image.repository and image.tag; why a program ended is in kubectl logs --previous.",
	},
	{
		Code: AuditSettingsUnread, Outcome: OutcomeProblem,
		Title: "The settings of the servers were not looked at",
		Why:   "They are in a ConfigMap beside the servers, which you may not read, or which could not be read.",
		Do:    "Nothing, if somebody else looks after Sluice. Otherwise take the right to get ConfigMaps in its namespace.",
	},
	{
		Code: AuditSettingsWrong, Outcome: OutcomeProblem,
		Title: "The servers do not use the settings that are written",
		Why: "There is a mistake in them. The servers go on with the last settings that were right, also when they start again, and whatever was decided since has no " +
			"effect. Servers that have never had others do not start.",
		Do: "Correct the ConfigMap with sluice install or helm upgrade and right values, or with kubectl edit: the servers read it again within a minute or two.",
	},
	{
		Code: AuditTimeouts, Outcome: OutcomeProblem,
		Title: "The time-outs of all webhooks exceed the time of a request",
		Why: "The API server calls mutating webhooks one after the other and gives the whole request 34 seconds. When several servers are gone at the same time, their time-outs add up, " +
			"and the pod is refused although every single webhook is to be ignored.",
		Do: "Shorten timeoutSeconds of the webhooks in the list. Sluice's own is 2 seconds.",
	},
	{
		Code: AuditWithoutRack, Outcome: OutcomeProblem,
		Title: "Only some brokers of the cluster have a rack",
		Why: "Kafka takes the brokers without a rack for a rack of their own, and puts most of the new partitions on few. With ZooKeeper no topic can be created. " +
			"It is so while brokers get their racks one after the other, and stays so where one was created while Sluice was away.",
		Do: "Let the rollout end. If this broker is left over, delete its pod: Sluice gives the next one its zone. sluice inject writes that into the manifest, so that no broker depends on Sluice for it.",
	},
	{
		Code: AuditWithoutServers, Outcome: OutcomeProblem,
		Title: "Sluice is installed without servers",
		Why: "replicas is 0, so that a MutatingAdmissionPolicy makes the simple changes alone: applications wait for their proxy, service links are off, ZooKeeper's quorum " +
			"listens on all addresses. Nobody judges pods, makes them wait for each other or gives them the mesh's identity.",
		Do: "Nothing, if that is enough. sluice install --set replicas=2 brings servers.",
	},
}
