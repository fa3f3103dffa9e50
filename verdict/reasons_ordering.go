package verdict

// Reason codes of the init-ordering mutator.
const (
	OrderAlready          Code = "init-ordering/already"
	OrderDefaultContainer Code = "init-ordering/default-container"
	OrderFirst            Code = "init-ordering/first"
	OrderGate             Code = "init-ordering/gate"
	OrderHeadless         Code = "init-ordering/headless"
	OrderInit             Code = "init-ordering/init-container"
	OrderJob              Code = "init-ordering/job"
	OrderLimitRange       Code = "init-ordering/limit-range"
	OrderMalformed        Code = "init-ordering/malformed-annotation"
	OrderNoImage          Code = "init-ordering/no-image"
	OrderNoProxy          Code = "init-ordering/no-proxy"
	OrderNoService        Code = "init-ordering/no-service"
	OrderNotAsked         Code = "init-ordering/not-asked"
	OrderNotForBrokers    Code = "init-ordering/not-for-brokers"
	OrderNotHeld          Code = "init-ordering/not-held"
	OrderOwnTarget        Code = "init-ordering/own-target"
	OrderPullSecret       Code = "init-ordering/pull-secret"
	OrderUnconfigured     Code = "init-ordering/unconfigured"
	OrderUnknown          Code = "init-ordering/unknown-target"
)

// Text shared by several init-ordering reasons.
const (
	whyOrder = "A broker exits if it starts before its quorum is up, and so does a Connect worker that starts before its " +
		"brokers. Every cold start then causes restarts, backoff and alerts. Sidecars accept connections even if the " +
		"server is down, so Sluice waits for a protocol response: a ZooKeeper session (which requires a quorum), " +
		"Kafka's API versions, or a ServerHello on a TLS port. After a timeout, the application starts anyway."
	doOrder = "No action is needed. To opt out, set the annotation sluice.dev/init-ordering: \"off\" on the pod or its namespace."
)

var orderReasons = []Reason{
	{
		Code: OrderAlready, Outcome: OutcomeSkip,
		Title: "The pod already waits for its dependencies",
		Why:   "The pod already has a container named sluice-wait or sluice-gate, added manually or by an earlier pass.",
		Do:    "No action is needed.",
	},
	{
		Code: OrderDefaultContainer, Outcome: OutcomeChange,
		Title: "Set the default container for kubectl",
		Why:   "kubectl logs and kubectl exec use the pod's first container unless the annotation kubectl.kubernetes.io/default-container is set. Without it, they would select the gate instead of the application.",
		Do:    "No action is needed. An existing annotation is preserved.",
	},
	{
		Code: OrderFirst, Outcome: OutcomeSkip,
		Title: "Quorum members never wait",
		Why: "Brokers wait for ZooKeeper or the controllers, and other workloads wait for brokers. ZooKeeper servers and " +
			"controllers, including combined nodes, never wait, because quorum members that wait for each other would " +
			"deadlock.",
		Do: "Remove the annotation sluice.dev/wait-for.",
	},
	{
		Code: OrderGate, Outcome: OutcomeChange,
		Title: "Added a gate container that delays the application",
		Why: whyOrder + " With a classic sidecar, init containers have no network, so Sluice adds a gate container between istio-proxy " +
			"and the application. The kubelet starts containers in order and waits for each postStart hook. The gate uses a " +
			"few megabytes and keeps running, because the kubelet would otherwise restart it. After a timeout, it fails " +
			"its startup probe once to emit a Warning Event with the reason. The kubelet cannot terminate a pod while the " +
			"hook runs, so the gate exits the hook when the pod is deleted: immediately if the service account can get " +
			"pods, and otherwise a minute after the grace period.",
		Do: doOrder,
	},
	{
		Code: OrderHeadless, Outcome: OutcomeSkip,
		Title: "Waiting for a headless Service would never succeed",
		Why: "Istio configures a sidecar to send plaintext to a headless Service that has no pods yet. A sidecar that starts " +
			"before the first pod keeps that config, and STRICT peers reject it until it restarts. If another Service has " +
			"the same selector and a cluster IP, Sluice waits on that one instead.",
		Do: "Once all pods of the headless Service have a sidecar, add a DestinationRule for it with trafficPolicy.tls.mode: ISTIO_MUTUAL. " +
			"The application needs it for the same reason. Until then, keep its ports PERMISSIVE.",
	},
	{
		Code: OrderInit, Outcome: OutcomeChange,
		Title: "Added an init container that waits for dependencies",
		Why: whyOrder + " Init containers can connect through the mesh in ambient mode and after a native sidecar. The result is " +
			"in the init container's termination message. A timeout also emits a Warning Event if the pod's service " +
			"account can create events.",
		Do: doOrder,
	},
	{
		Code: OrderJob, Outcome: OutcomeSkip,
		Title: "A gate would prevent the pod from completing",
		Why: "A pod with restartPolicy Never or OnFailure, such as a Job's, completes when all its containers exit, but a " +
			"gate keeps running. With a classic sidecar, an init container cannot wait instead because it has no network. " +
			"With a native sidecar, Sluice adds an init container.",
		Do: "Enable native sidecars with the annotation sidecar.istio.io/nativeSidecar: \"true\", or have the application retry.",
	},
	{
		Code: OrderLimitRange, Outcome: OutcomeSkip,
		Title: "A gate container does not fit the LimitRange",
		Why:   "The gate keeps running, so its requests and limits add to the pod's. A LimitRange of type Pod would then reject the pod.",
		Do:    "Raise the LimitRange, lower the pod's resources, or use native sidecars, with which an init container waits instead.",
	},
	{
		Code: OrderMalformed, Outcome: OutcomeSkip,
		Title: "The annotation sluice.dev/wait-for is malformed",
		Why: "The value must list addresses as protocol://host:port, where protocol is kafka (the default), zookeeper or " +
			"tls. Commas separate alternatives, one of which must respond, and semicolons separate groups, all of which " +
			"must respond. If any part is invalid, the pod does not wait at all.",
		Do: "Fix it as described in the message. For example: sluice.dev/wait-for: \"kafka.events:9092; zookeeper://zookeeper.events:2181\".",
	},
	{
		Code: OrderNoImage, Outcome: OutcomeSkip,
		Title: "The pod requests waiting, but no wait image is configured",
		Why:   "The pod has the annotation sluice.dev/wait-for, but the settings do not specify an image for the wait container.",
		Do:    "Install with --set initOrdering.enabled=true. When working on manifests, set images.wait in the settings to Sluice's image, in a registry that the nodes can pull from.",
	},
	{
		Code: OrderNoProxy, Outcome: OutcomeSkip,
		Title: "The wait container can only be added after sidecar injection",
		Why: "A native sidecar needs an init container, and a classic sidecar needs a gate. The sidecar type is only known " +
			"once Istio injects it. In a cluster, the webhook is reinvoked after Istio's. Manifests without an injected " +
			"sidecar are left unchanged.",
		Do: "No action is needed if the webhook is installed.",
	},
	{
		Code: OrderNoService, Outcome: OutcomeSkip,
		Title: "The Service was not found",
		Why: "The hostname looks like a Service or a pod behind one, but that Service is not in the cluster yet or not in " +
			"the manifests. Sluice needs to know whether it is headless before it can wait for it.",
		Do: "Check the hostname for typos. Create Services before the pods that need them, and pass them to the command as manifests or with --context-file.",
	},
	{
		Code: OrderNotAsked, Outcome: OutcomeSkip,
		Title: "Clients only wait on request",
		Why:   "Many applications handle unavailable brokers themselves, so Sluice does not delay them by default.",
		Do:    "No action is needed. To wait, set the annotation sluice.dev/wait-for, for example to \"kafka.events:9092\".",
	},
	{
		Code: OrderNotForBrokers, Outcome: OutcomeSkip,
		Title: "Brokers ignore the wait-for annotation",
		Why:   "The annotation sluice.dev/wait-for is for workloads that depend on brokers. A broker only waits for the quorum in its config, because brokers that wait for each other would deadlock.",
		Do:    "Remove the annotation.",
	},
	{
		Code: OrderNotHeld, Outcome: OutcomeSkip,
		Title: "The sidecar does not delay the other containers",
		Why:   "The gate connects through istio-proxy, so the sidecar must be the first container and block the next one until it is ready. Here it does not, because the pod opts out or hold-application is disabled.",
		Do:    "Enable hold-application for the pod, and remove any setting that overrides it.",
	},
	{
		Code: OrderOwnTarget, Outcome: OutcomeSkip,
		Title: "The pod would wait for itself",
		Why:   "The dependency is, or may be, the pod itself: localhost, its own hostname, or a Service that selects it. Waiting would deadlock.",
		Do:    "No action is needed.",
	},
	{
		Code: OrderPullSecret, Outcome: OutcomeChange,
		Title: "Added an image pull secret",
		Why:   "The settings specify this Secret for the images that Sluice adds. A pod can have several pull secrets.",
		Do:    "Make sure that the Secret exists in the pod's namespace.",
	},
	{
		Code: OrderUnconfigured, Outcome: OutcomeSkip,
		Title: "Init ordering is not configured",
		Why:   "Waiting requires an extra container, with an image that the cluster's nodes can pull. This mutator does nothing unless images.wait is set in the settings.",
		Do:    "To enable init ordering, install with --set initOrdering.enabled=true. When working on manifests, set images.wait in the settings to Sluice's image.",
	},
	{
		Code: OrderUnknown, Outcome: OutcomeSkip,
		Title: "The pod's dependencies are unknown",
		Why:   "The setting that lists them is in a file, Secret or ConfigMap that Sluice cannot read, or its value cannot be parsed.",
		Do:    "No action is needed. For workloads other than brokers, you can list the dependencies in the annotation sluice.dev/wait-for.",
	},
}
