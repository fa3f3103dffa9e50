package verdict

// Reason codes reported by the audit.
const (
	AuditLate            Code = "audit/after-istio"
	AuditClientBlocked   Code = "audit/client-blocked"
	AuditComesLater      Code = "audit/comes-later"
	AuditNextPodDenied   Code = "audit/next-pod-denied"
	AuditNodeDown        Code = "audit/node-down"
	AuditNotEnrolled     Code = "audit/not-enrolled"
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
		Code: "audit/acls-differ", Outcome: OutcomeProblem,
		Title: "Kafka's ACLs differ from the Roles",
		Why: "The Roles controller withholds a declared ACL that it cannot write safely, or that Kafka rejects. Other changes wait " +
			"for rbacSync.removalDelay, or are not made because of shadow mode.",
		Do: "For withheld ACLs, kubectl events --all-namespaces --types Warning names each binding and the reason. Waiting changes need no action.",
	},
	{
		Code: "audit/binding-not-applied", Outcome: OutcomeProblem,
		Title: "A RoleBinding is not fully applied in Kafka",
		Why:   "The Roles controller has refused a part of it, waits for another team's approval, or cannot reach Kafka. The audit checks this for the namespaces of -n.",
		Do:    "sluice acl status -n NAMESPACE shows the reason.",
	},
	{
		Code: "audit/incomplete", Outcome: OutcomeProblem,
		Title: "Parts of the cluster could not be read",
		Why:   "With the permissions of one namespace, the audit cannot see Istio, Sluice, or the brokers and policies in other namespaces. It reports no problems of theirs.",
		Do:    "Ask for the permissions in the message, or ask a cluster administrator to run the same audit.",
	},
	{
		Code: AuditLate, Outcome: OutcomeProblem,
		Title: "Sluice's webhook runs after Istio's",
		Why: "The API server calls mutating webhooks in order of their configuration names. If Istio's runs first, it " +
			"injects the sidecar before Sluice has set the annotations that configure it.",
		Do: "Rename the MutatingWebhookConfiguration so that it sorts before Istio's. The default name is aa-sluice.",
	},
	{
		Code: AuditClientBlocked, Outcome: OutcomeProblem,
		Title: "A client cannot connect to Kafka or ZooKeeper",
		Why:   "The client's config names this address, but the mesh or the broker blocks the connection.",
		Do:    "Run sluice can-connect with the client and the address. It shows the step that fails, and the fix.",
	},
	{
		Code: AuditComesLater, Outcome: OutcomeProblem,
		Title: "Another webhook may modify pods after Sluice",
		Why: "A later mutating webhook can undo Sluice's changes. Sluice is reinvoked after such changes unless its " +
			"reinvocationPolicy is Never, but the last webhook to run still wins.",
		Do: "The audit checks the running pods, so no action is needed if it reports no findings for them. Otherwise exclude these pods from the other webhook.",
	},
	{
		Code: "audit/controller-fails", Outcome: OutcomeProblem,
		Title: "The Roles controller is not applying the Roles",
		Why: "It has no ready pod, cannot reach Kafka, or has stopped completing rounds. Kafka keeps its current ACLs, so new RoleBindings " +
			"grant nothing, and deleted ones are not revoked. This is a warning before Kafka is deployed, and in the first seconds of a failure.",
		Do: "The message has the controller's error. For the usual causes, see SluiceRBACSyncStale in docs/runbooks.md.",
	},
	{
		Code: "audit/controller-unknown", Outcome: OutcomeProblem,
		Title: "The state of the Roles controller is unknown",
		Why:   "The controller publishes its state in a Lease in Sluice's namespace. You may not read it, the controller is starting, or it is of an earlier release.",
		Do:    "The message names the permission or the step that settles it. To compare the ACLs yourself, use sluice can-i with and without --live.",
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
		Code: AuditNotEnrolled, Outcome: OutcomeProblem,
		Title: "A pod that should be in ambient mode is outside the mesh",
		Why: "The pod's or its namespace's labels select ambient mode, but the pod lacks the annotation ambient.istio.io/redirection, " +
			"which istio-cni sets. It sends and accepts plaintext, and no PeerAuthentication or AuthorizationPolicy protects it.",
		Do: "Make sure that Istio is installed with ambient mode, and that istio-cni and ztunnel are ready on the pod's node.",
	},
	{
		Code: AuditNotInjected, Outcome: OutcomeProblem,
		Title: "The pod is missing its sidecar",
		Why: "The labels of the pod or its namespace enable injection, but the running pod has no istio-proxy container. It " +
			"was created while Istio's webhook was unavailable, or before the label was set. It sends plaintext, which " +
			"STRICT mTLS rejects.",
		Do: "Recreate the pod as sluice plan shows, which checks the policies first. If the pod should stay outside the mesh, label it sidecar.istio.io/inject: \"false\".",
	},
	{
		Code: AuditNotInstalled, Outcome: OutcomeProblem,
		Title: "Sluice's webhook is not installed",
		Why:   "No MutatingWebhookConfiguration sends pods to Sluice, so new pods are not patched.",
		Do:    "Install it with sluice install or helm install. Until then, the findings show what the pods are missing.",
	},
	{
		Code: AuditNotSeen, Outcome: OutcomeProblem,
		Title: "The pod was admitted without Sluice",
		Why: "Sluice adds the annotation sluice.dev/summary to every pod that it may patch, and this pod does not have it. " +
			"It was created before Sluice was installed or while the webhook was unavailable.",
		Do: "Recreate the pod. sluice plan shows whether that would change it, and the restart order.",
	},
	{
		Code: AuditNotSent, Outcome: OutcomeProblem,
		Title: "The webhook configuration excludes the pod",
		Why:   "The pod does not match the webhook's namespaceSelector or objectSelector, so the API server does not send it to Sluice.",
		Do:    "No action is needed if this is intended, such as during a gradual rollout. Otherwise fix webhooks.excludedNamespaces or webhooks.namespaceRequirements.",
	},
	{
		Code: AuditNotTrusted, Outcome: OutcomeProblem,
		Title: "The webhook configuration has no CA bundle",
		Why: "Without caBundle, the API server only trusts the system roots. It rejects the webhook's certificate and admits " +
			"pods unpatched.",
		Do: "Check the log of sluice serve for why it could not write caBundle. With cert-manager, check the cainjector.",
	},
	{
		Code: AuditOperatorUnknown, Outcome: OutcomeProblem,
		Title: "An operator or its resources could not be checked",
		Why: "The audit did not find the operator of a Strimzi or Koperator cluster, or was not allowed to list an operator's resources. It never traces the connections of Confluent's and Pravega's operators. " +
			"An operator that the mesh cuts off, or an error in such a resource, would go unnoticed.",
		Do: "Check that the operator is running, and that Strimzi's STRIMZI_NAMESPACE is a literal value or a field of its pod. Run the audit with permission to list pods and the operator's resources in all namespaces.",
	},
	{
		Code: AuditPluginOutdated, Outcome: OutcomeProblem,
		Title: "The broker runs another plugin version than the webhook injects",
		Why:   "A broker keeps the plugin that it started with. Different versions work together in one cluster.",
		Do:    "Restart the brokers one at a time, before you upgrade Kafka. If sluice inject wrote the plugin into the manifest, update its image there.",
	},
	{
		Code: AuditPolicyDiffers, Outcome: OutcomeProblem,
		Title: "The admission policy is out of sync with the settings",
		Why: "The MutatingAdmissionPolicy uses the mutator modes from the time of installation, and the settings have " +
			"changed since. The webhook reverts changes that the policy should not have made, but the old modes apply while " +
			"the webhook is unavailable.",
		Do: "Run sluice install to update the policy.",
	},
	{
		Code: "audit/restart-cuts-off-clients", Outcome: OutcomeProblem,
		Title: "A change of mesh mode would cut off clients",
		Why: "A restart would add or remove the pods' sidecars. They would still reach each other, but a policy or DestinationRule would " +
			"block a client that works now. Even a client with a sidecar sends plaintext to a headless Service while one of its pods has none.",
		Do: "Change the objects in the message, and restart. To accept the outage of these clients, run sluice restart with --all and --allow-downtime.",
	},
	{
		Code: "audit/restart-cuts-off-peers", Outcome: OutcomeProblem,
		Title: "A change of mesh mode would cut the pods off",
		Why: "A restart would add or remove the pods' sidecars. Until all have restarted, pods with and without a sidecar exchange plaintext, " +
			"and sidecars send plaintext to every pod of a headless Service. STRICT mTLS and policies that require an identity reject that, " +
			"and a DestinationRule with ISTIO_MUTUAL makes the pods without a sidecar unreachable. The first pod can rejoin and look healthy, " +
			"because it only connects to others. Partitions then go offline when it becomes their leader.",
		Do: "Change the objects in the message, wait until the sidecars have drained (45 seconds by default), and restart. Require mTLS again only " +
			"when all pods are in the mesh. If the change of mode is not intended, restore the labels of the namespace or pod template.",
	},
	{
		Code: "audit/restart-unknown", Outcome: OutcomeProblem,
		Title: "A change of mesh mode may cut the pods off",
		Why: "A restart would add or remove the pods' sidecars, and a policy that decides whether they still reach their peers " +
			"cannot be read or evaluated.",
		Do: "Supply what the message names. Or check yourself that the pods accept plaintext from each other and that no DestinationRule " +
			"requires mTLS, and then run sluice restart with --all and --allow-downtime.",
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
		Title: "A webhook pod is not running",
		Why:   "Its Deployment has no ready pod, its image cannot be pulled, or the container keeps exiting. If no webhook pod is ready, pods are admitted unpatched.",
		Do:    "The message names the Deployment, the image or the pod. Change the image with sluice install --set image.repository and image.tag. For a crash, check kubectl logs --previous.",
	},
	{
		Code: AuditSettingsUnread, Outcome: OutcomeProblem,
		Title: "The webhook's settings were not checked",
		Why:   "The settings are in a ConfigMap in Sluice's namespace. You do not have permission to read it, or the read failed.",
		Do:    "No action is needed if another team operates Sluice. Otherwise run the audit with permission to get ConfigMaps in that namespace.",
	},
	{
		Code: AuditSettingsWrong, Outcome: OutcomeProblem,
		Title: "The webhook's settings are invalid",
		Why: "The webhook keeps using the last valid settings, even across restarts, so later changes have no effect. If it " +
			"has never had valid settings, it fails to start.",
		Do: "Fix the ConfigMap by running sluice install or helm upgrade with valid values, or with kubectl edit. The webhook reloads it within a minute or two.",
	},
	{
		Code: "audit/shadow-mode", Outcome: OutcomeProblem,
		Title: "Sluice is not making all of its changes",
		Why:   "In shadow mode, the webhook reports patches without applying them, and the Roles controller reports ACL changes without making them.",
		Do:    "No action is needed during a trial. Afterwards, run sluice install with --set settings.mode=enforce for the webhook, or --set rbacSync.shadow=false for the controller.",
	},
	{
		Code: AuditTimeouts, Outcome: OutcomeProblem,
		Title: "The combined webhook timeouts exceed the request deadline",
		Why: "The API server calls mutating webhooks sequentially and allows 34 seconds for the whole request. If several " +
			"webhooks are unavailable, their timeouts add up and the pod is rejected, even if each has failurePolicy " +
			"Ignore.",
		Do: "Reduce timeoutSeconds of the listed webhooks. Sluice's timeout is 2 seconds.",
	},
	{
		Code: "audit/user-operator-stopped", Outcome: OutcomeProblem,
		Title: "An ACL stops Strimzi's User Operator",
		Why: "The operator fails on any ACL on delegation tokens or users, or for TwoPhaseCommit. It then reconciles no KafkaUser, so a deleted " +
			"user keeps its access. Sluice removes only the ACLs that it owns.",
		Do: "Remove the ACLs with kafka-acls.sh --remove, and from the tool that wrote them. sluice acl convert --live lists all ACLs. The operator then recovers by itself.",
	},
	{
		Code: AuditWithoutRack, Outcome: OutcomeProblem,
		Title: "Only some brokers in the cluster have a rack",
		Why: "Kafka treats all brokers without a rack as one rack, which concentrates new partitions on a few brokers. In " +
			"ZooKeeper mode, topic creation fails. This is temporary during a rollout, but persists if a broker pod was " +
			"created while the webhook was unavailable.",
		Do: "Wait for the rollout to finish. If this broker still has no rack, delete its pod so that the webhook patches the replacement. To avoid depending on the webhook, write the change to the manifest with sluice inject.",
	},
	{
		Code: AuditWithoutServers, Outcome: OutcomeProblem,
		Title: "Sluice is installed without the webhook",
		Why: "replicas is 0, so only the MutatingAdmissionPolicy is active. It makes applications wait for their sidecar, " +
			"disables service links and binds the ZooKeeper quorum to all addresses. Rule checks, startup ordering and mesh " +
			"identity are not available.",
		Do: "No action is needed if that is sufficient. To run the webhook, use sluice install --set replicas=2.",
	},
}
