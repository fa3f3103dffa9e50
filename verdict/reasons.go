package verdict

// Reason codes, grouped by mutator. Codes with the subject "sluice" apply to all mutators.
const (
	HoldAlready          Code = "hold-application/already"
	HoldDeclined         Code = "hold-application/declined"
	HoldMalformed        Code = "hold-application/malformed-annotation"
	HoldMerged           Code = "hold-application/merged"
	HoldNative           Code = "hold-application/native-sidecar"
	HoldReordered        Code = "hold-application/reordered"
	HoldSet              Code = "hold-application/set"
	HoldWaits            Code = "hold-application/waits"
	ListenAdvertised     Code = "quorum-listen/advertised-would-change"
	ListenAlready        Code = "quorum-listen/already"
	ListenAppended       Code = "quorum-listen/appended"
	ListenFlipped        Code = "quorum-listen/flipped"
	ListenForeignCommand Code = "quorum-listen/foreign-command"
	ListenMountedConfig  Code = "quorum-listen/mounted-config"
	ListenNoRoute        Code = "quorum-listen/no-route"
	ListenRebound        Code = "quorum-listen/rebound"
	ListenScript         Code = "quorum-listen/script"
	ListenSet            Code = "quorum-listen/set"
	ListenUnknownValue   Code = "quorum-listen/unknown-value"
	LinksAlready         Code = "service-links/already"
	LinksDisabled        Code = "service-links/disabled"
	LinksHarmless        Code = "service-links/harmless"
	LinksInUse           Code = "service-links/in-use"
	LinksUnseen          Code = "service-links/unseen"
	ShutdownAlready      Code = "shutdown-order/already"
	ShutdownDeclined     Code = "shutdown-order/declined"
	ShutdownIdleTunnels  Code = "shutdown-order/idle-tunnels"
	ShutdownMalformed    Code = "shutdown-order/malformed-annotation"
	ShutdownMerged       Code = "shutdown-order/merged"
	ShutdownNative       Code = "shutdown-order/native-sidecar"
	ShutdownProxyEnv     Code = "shutdown-order/proxy-env"
	ShutdownSet          Code = "shutdown-order/set"
	AmbientMode          Code = "sluice/ambient-mode"
	ModeInvalid          Code = "sluice/invalid-mode"
	NotInMesh            Code = "sluice/not-in-mesh"
	NotRecognised        Code = "sluice/not-recognised"
	NotSpliced           Code = "sluice/not-spliced"
	ModeOff              Code = "sluice/off"
	OperatorOwned        Code = "sluice/operator-owned"
	OperatorsObject      Code = "sluice/operators-object"
	ResourceCannotSay    Code = "sluice/resource-cannot-say"
	RoleContradicted     Code = "sluice/role-contradicted"
	RoleInvalid          Code = "sluice/role-invalid"
	TemplateInherited    Code = "sluice/template-inherited"
)

// Text shared by several reasons.
const (
	whyHold = "Istio redirects a pod's traffic before its containers start, so an application that starts before the sidecar " +
		"has no network. A ZooKeeper-mode broker exits after 18 seconds (ZooKeeperClientTimeoutException), a KRaft " +
		"broker exits after 60, and ZooKeeper doubles its election timeout up to a minute."
	whyListen = "ZooKeeper binds its quorum and election ports to the address of its own server entry, which is the pod IP. If " +
		"the sidecar forwards to localhost (Istio before 1.10, inboundTrafficPolicy LOCALHOST, or a Sidecar resource " +
		"with a localhost endpoint), peers get EOFException instead of \"connection refused\" and no quorum forms. In " +
		"other meshes the setting is harmless."
	whyShutdown = "A sidecar that receives SIGTERM along with its broker exits after five seconds, which is only enough for a " +
		"lightly loaded broker without a preStop hook. Any other KRaft broker waits up to five minutes for the " +
		"controller to approve its shutdown, is killed when the grace period ends, and starts uncleanly. A Connect " +
		"worker or MirrorMaker cannot commit its last offsets and processes those records again."
	whyLinks = "The kubelet sets environment variables for each Service in the namespace. A Service named \"kafka\" produces " +
		"KAFKA_PORT=tcp://…, which Kafka images treat as config: some fail to start, and others write port=tcp://… to " +
		"server.properties."
	doMalformed = "Fix the annotation proxy.istio.io/config and run Sluice again. It must be a YAML or JSON mapping; Istio would reject it too."
)

// reasons is sorted by code, like the lists in the other files. docs/reasons/ is generated from all
// of them.
var reasons = []Reason{
	{
		Code: HoldAlready, Outcome: OutcomeSkip,
		Title: "The application already waits for the sidecar",
		Why:   "The pod's proxy.istio.io/config annotation already sets holdApplicationUntilProxyStarts: true.",
		Do:    "No action is needed.",
	},
	{
		Code: HoldDeclined, Outcome: OutcomeSkip,
		Title: "The pod opts out of waiting for the sidecar",
		Why: "The pod's annotation sets holdApplicationUntilProxyStarts: false, or its istio-proxy has a custom postStart " +
			"hook. Neither is a default, so Sluice treats it as intentional. " + whyHold,
		Do: "Remove the key or the hook to let Sluice set its own. To keep it and silence the rule, set the annotation sluice.dev/hold-application: \"off\".",
	},
	{
		Code: HoldMalformed, Outcome: OutcomeSkip,
		Title: "The proxy config annotation is malformed",
		Why:   "The annotation proxy.istio.io/config cannot be parsed, so Sluice cannot merge into it without losing its content.",
		Do:    doMalformed,
	},
	{
		Code: HoldMerged, Outcome: OutcomeChange,
		Title: "Merged holdApplicationUntilProxyStarts into the pod's proxy config",
		Why:   whyHold + " The annotation's existing keys are preserved.",
		Do:    "No action is needed. To opt out, set the annotation sluice.dev/hold-application: \"off\" on the pod or its namespace.",
	},
	{
		Code: HoldNative, Outcome: OutcomeSkip,
		Title: "A native sidecar already starts first",
		Why: "The sidecar is, or will be, an init container with restartPolicy Always. The kubelet waits for its startup " +
			"probe before starting the application, so holdApplicationUntilProxyStarts has no effect.",
		Do: "No action is needed.",
	},
	{
		Code: HoldReordered, Outcome: OutcomeChange,
		Title: "Made istio-proxy the first container",
		Why: whyHold + " The sidecar was already injected, so it is too late for the annotation. The kubelet starts containers in the " +
			"order in which they are listed.",
		Do: "Run Sluice's webhook before Istio's, so that Istio orders the containers itself.",
	},
	{
		Code: HoldSet, Outcome: OutcomeChange,
		Title: "The application now waits for the sidecar",
		Why: whyHold + " With the annotation proxy.istio.io/config: {\"holdApplicationUntilProxyStarts\": true}, Istio puts the " +
			"sidecar first and blocks the next container until the sidecar is ready. Native sidecars ignore the setting. A " +
			"sidecar that is not ready within a minute is restarted (FailedPostStartHook), and the kubelet then starts the " +
			"application anyway.",
		Do: "No action is needed. To opt out, set the annotation sluice.dev/hold-application: \"off\" on the pod or its namespace.",
	},
	{
		Code: HoldWaits, Outcome: OutcomeChange,
		Title: "Added a postStart hook that waits for istio-proxy",
		Why: whyHold + " The sidecar was already injected, without the postStart hook \"pilot-agent wait\". The kubelet only starts " +
			"the next container after that hook returns.",
		Do: "Run Sluice's webhook before Istio's, so that Istio adds the hook itself.",
	},
	{
		Code: ListenAdvertised, Outcome: OutcomeSkip,
		Title: "Rebinding would change the controller's advertised address",
		Why: "The controller listener specifies a host. Unless the quorum is static (only controller.quorum.voters) or the " +
			"listener has an entry in advertised.listeners, that host is also advertised to the other nodes, so removing it " +
			"would change the address that they connect to. Kafka 3.9 to 4.2 does this with static voters too: a leader " +
			"whose listener has no host advertises its pod name, which only pods of the same StatefulSet can resolve.",
		Do: "Add the controller listener to advertised.listeners with its current address. Then remove the host from listeners, as in CONTROLLER://:9093.",
	},
	{
		Code: ListenAlready, Outcome: OutcomeSkip,
		Title: "The quorum already listens on all addresses",
		Why:   "quorumListenOnAllIPs is already set, or the controller listener has no host.",
		Do:    "No action is needed.",
	},
	{
		Code: ListenAppended, Outcome: OutcomeChange,
		Title: "Appended the quorum listen setting to existing config",
		Why: whyListen + " The existing content of the variable, command line or script is preserved. In a script, a line is added to " +
			"the config file that it writes at startup.",
		Do: "No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: \"off\" on the pod or its namespace.",
	},
	{
		Code: ListenFlipped, Outcome: OutcomeChange,
		Title: "Changed a setting so that the quorum listens on all addresses",
		Why:   whyListen + " Charts often set the default explicitly (ZOO_LISTEN_ALLIPS_ENABLED=no), so Sluice does not treat \"no\" as intentional.",
		Do:    "No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: \"off\" on the pod or its namespace.",
	},
	{
		Code: ListenForeignCommand, Outcome: OutcomeSkip,
		Title: "The container's command ignores the image's environment variables",
		Why: "The image has a variable for this setting, but only its start script reads it, and the container runs a " +
			"different command. Setting the variable would have no effect. " + whyListen,
		Do: "Add quorumListenOnAllIPs=true to the config that the command writes or reads, or have the command run the image's start script.",
	},
	{
		Code: ListenMountedConfig, Outcome: OutcomeSkip,
		Title: "A mounted config file overrides the environment variables",
		Why: "The image ignores its variables when a config file is mounted, and patching the pod cannot change that file. " +
			whyListen,
		Do: "Edit the file at its source, in the ConfigMap or the chart's values. For ZooKeeper, add quorumListenOnAllIPs=true.",
	},
	{
		Code: ListenNoRoute, Outcome: OutcomeSkip,
		Title: "The property cannot be set from the pod spec",
		Why: "ZooKeeper only reads quorumListenOnAllIPs from its config file. There is no variable, argument or system " +
			"property for it, so patching the pod cannot set it. " + whyListen,
		Do: "Add the property to the config file named on the command line. The message includes the file if it is known.",
	},
	{
		Code: ListenRebound, Outcome: OutcomeChange,
		Title: "Removed the host from the controller listener",
		Why: "A KRaft controller that binds one address is unreachable if the sidecar forwards to another. Without a host, " +
			"the listener binds all addresses. The address that other nodes use comes from the voters or " +
			"advertised.listeners and does not change.",
		Do: "No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: \"off\" on the pod or its namespace.",
	},
	{
		Code: ListenScript, Outcome: OutcomeSkip,
		Title: "The start script was not modified",
		Why: whyListen + " Here the property can only be set in the script in the container's command. Sluice only rewrites such a " +
			"script on request, or if the mesh is known to forward to localhost, because otherwise the change has no " +
			"benefit.",
		Do: "No action is needed if the mesh forwards to the pod IP, the default since Istio 1.10. To rewrite the script " +
			"anyway, set the annotation sluice.dev/quorum-listen: \"enforce\" on the pod or its namespace, or mutators: " +
			"{quorum-listen: enforce} in the settings.",
	},
	{
		Code: ListenSet, Outcome: OutcomeChange,
		Title: "The quorum now listens on all addresses",
		Why:   whyListen,
		Do:    "No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: \"off\" on the pod or its namespace.",
	},
	{
		Code: ListenUnknownValue, Outcome: OutcomeSkip,
		Title: "The setting's value is unknown",
		Why: "The value comes from a Secret, ConfigMap or file that Sluice cannot read, so it is left unchanged. " +
			whyListen,
		Do: "Check the value at its source: quorumListenOnAllIPs must be true, and a controller listener must have no host.",
	},
	{
		Code: LinksAlready, Outcome: OutcomeSkip,
		Title: "Service links are already disabled",
		Why:   "The pod already sets enableServiceLinks: false.",
		Do:    "No action is needed.",
	},
	{
		Code: LinksDisabled, Outcome: OutcomeChange,
		Title: "Disabled service links",
		Why: whyLinks + " The API server defaults enableServiceLinks to true before webhooks run, so an explicit true is " +
			"indistinguishable from the default.",
		Do: "No action is needed. If a container relies on these variables, set the annotation sluice.dev/service-links: \"off\".",
	},
	{
		Code: LinksHarmless, Outcome: OutcomeSkip,
		Title: "Service links are harmless in this pod",
		Why: "The pod runs neither a broker nor ZooKeeper, and its image does not build config from these variables. The " +
			"application may rely on them, so they stay enabled.",
		Do: "No action is needed.",
	},
	{
		Code: LinksInUse, Outcome: OutcomeSkip,
		Title: "The pod uses a service link variable",
		Why: "A value, command or mounted script refers to a variable such as ZOOKEEPER_SERVICE_HOST that the pod does not " +
			"define. Without service links, a broker would try to connect to the literal host $(ZOOKEEPER_SERVICE_HOST).",
		Do: "Replace the variable with the Service name, such as zookeeper:2181. Sluice then disables service links, which images can mistake for config.",
	},
	{
		Code: LinksUnseen, Outcome: OutcomeSkip,
		Title: "The image may depend on service links",
		Why: "The container was only recognized as Kafka or ZooKeeper by its image name and ports. Its start script may " +
			"locate ZooKeeper through a variable such as ZOOKEEPER_SERVICE_HOST, which only service links set.",
		Do: "If the image does not use such variables, set enableServiceLinks: false in the pod spec, so that a Service named kafka cannot be mistaken for config.",
	},
	{
		Code: ShutdownAlready, Outcome: OutcomeSkip,
		Title: "The sidecar already waits for connections to close",
		Why:   "The pod's proxy.istio.io/config annotation already sets EXIT_ON_ZERO_ACTIVE_CONNECTIONS to true.",
		Do:    "No action is needed.",
	},
	{
		Code: ShutdownDeclined, Outcome: OutcomeSkip,
		Title: "The pod configures its own sidecar shutdown",
		Why: "EXIT_ON_ZERO_ACTIVE_CONNECTIONS has a value other than true, in the annotation or on the istio-proxy " +
			"container. That is not a default, so Sluice treats it as intentional. " + whyShutdown,
		Do: "Remove the key to let Sluice set it. To keep it, set the annotation sluice.dev/shutdown-order: \"off\".",
	},
	{
		Code: ShutdownIdleTunnels, Outcome: OutcomeChange,
		Title: "The pod is labeled so that its sidecar closes idle HBONE tunnels",
		Why: "A sidecar that waits for its last connection also waits for the tunnels of ambient clients, which ztunnel keeps for " +
			"five minutes. The label sluice.dev/close-idle-tunnels selects an EnvoyFilter that closes a tunnel without connections.",
		Do: "No action is needed if the chart has settings.identity.ports, because it then creates that filter. Otherwise set " +
			"the chart value shutdownOrder.closeIdleTunnels, or apply the filter from sluice companions. To opt out, set the label to \"false\".",
	},
	{
		Code: ShutdownMalformed, Outcome: OutcomeSkip,
		Title: "The proxy config annotation is malformed",
		Why:   "The annotation proxy.istio.io/config cannot be parsed, so Sluice cannot merge into it without losing its content.",
		Do:    doMalformed,
	},
	{
		Code: ShutdownMerged, Outcome: OutcomeChange,
		Title: "Merged EXIT_ON_ZERO_ACTIVE_CONNECTIONS into the pod's proxy config",
		Why:   whyShutdown + " The annotation's existing keys are preserved.",
		Do:    "No action is needed. To opt out, set the annotation sluice.dev/shutdown-order: \"off\" on the pod or its namespace.",
	},
	{
		Code: ShutdownNative, Outcome: OutcomeSkip,
		Title: "A native sidecar already exits last",
		Why: "The sidecar is, or will be, an init container with restartPolicy Always. The kubelet stops it after the " +
			"application containers have exited.",
		Do: "No action is needed.",
	},
	{
		Code: ShutdownProxyEnv, Outcome: OutcomeChange,
		Title: "Configured the injected istio-proxy to exit last",
		Why:   whyShutdown + " The sidecar was already injected, so it is too late for the annotation. Sluice sets the variable EXIT_ON_ZERO_ACTIVE_CONNECTIONS on the container instead.",
		Do:    "Run Sluice's webhook before Istio's, so that Istio sets the variable itself.",
	},
	{
		Code: ShutdownSet, Outcome: OutcomeChange,
		Title: "The sidecar now exits last",
		Why: whyShutdown + " With EXIT_ON_ZERO_ACTIVE_CONNECTIONS, the sidecar runs until the last connection closes or the grace period " +
			"ends.",
		Do: "No action is needed. To opt out, set the annotation sluice.dev/shutdown-order: \"off\" on the pod or its namespace.",
	},
	{
		Code: AmbientMode, Outcome: OutcomeSkip,
		Title: "The pod is in ambient mode and has no sidecar",
		Why: "The node's ztunnel is running before the pod starts and after it stops, and forwards to the pod IP, so the changes " +
			"for sidecars are not needed. Mutators that apply in ambient mode still run.",
		Do: "No action is needed, unless the pod is a Kafka node that should use mesh identity. That needs a sidecar: run sluice " +
			"inject on its manifest, or label its pod template with sidecar.istio.io/inject: \"true\".",
	},
	{
		Code: ModeInvalid, Outcome: OutcomeSkip,
		Title: "An annotation has an invalid mode",
		Why: "The value of a sluice.dev annotation is not enforce, shadow or off. It was presumably meant to override the " +
			"default, so Sluice changes nothing. In YAML, an unquoted off is the boolean false, which is not a valid " +
			"annotation value.",
		Do: "Use \"enforce\", \"shadow\" or \"off\", with the quotes.",
	},
	{
		Code: NotInMesh, Outcome: OutcomeSkip,
		Title: "The pod is not in the mesh",
		Why:   "The pod gets no sidecar and is not known to be in ambient mode, so the mesh-related changes do not apply.",
		Do: "No action is needed if this is intended. The message shows why the pod gets no sidecar. If the namespace's " +
			"injection or ambient label is set outside these manifests, pass the Namespace with --context-file to enable the mesh rules.",
	},
	{
		Code: NotRecognised, Outcome: OutcomeSkip,
		Title: "The pod runs neither Kafka nor ZooKeeper",
		Why: "The API server sent the pod to the webhook because something in it, such as an image name, mentions Kafka or " +
			"ZooKeeper. None of its containers runs a server that Sluice recognizes; it may be an exporter, a UI or a " +
			"client. The only change is the annotation sluice.dev/summary, which records that the pod was checked.",
		Do: "No action is needed if that is correct. If the pod runs a distribution that Sluice does not support yet, set its role with an annotation, such as sluice.dev/role: broker, or sluice.dev/role: client for a client.",
	},
	{
		Code: NotSpliced, Outcome: OutcomeSkip,
		Title: "The change could not be written to the file",
		Why: "Sluice edits the file in place and parses the result to verify it. If the result does not match the patched " +
			"object, for example because a YAML alias shares the value, the document is left unchanged.",
		Do: "Inline the value at the location in the message, or make the change manually. The webhook still patches the pod in the cluster.",
	},
	{
		Code: ModeOff, Outcome: OutcomeSkip,
		Title: "The mutator is disabled",
		Why:   "The mutator is turned off by a pod annotation, a namespace annotation or the settings.",
		Do:    "No action is needed if this is intended. The message shows where it was disabled.",
	},
	{
		Code: OperatorOwned, Outcome: OutcomeSkip,
		Title: "An operator manages this field",
		Why: "An operator creates this pod from a custom resource. It restarts the pod whenever these fields differ from the " +
			"desired state, so patching them would cause a restart loop. The operator also generates the server config, in " +
			"a ConfigMap.",
		Do: "Set the field named in the message in the operator's resource. Sluice sees the result when the operator recreates the pod.",
	},
	{
		Code: OperatorsObject, Outcome: OutcomeSkip,
		Title: "An operator manages this object",
		Why: "The operator generates this object from a custom resource and reverts changes to it. It does not compare the " +
			"annotations of the pods, so the webhook can patch those when the pods are created. Sluice still computes and " +
			"checks the changes that it would make.",
		Do: "No action is needed if the webhook is installed. Otherwise add the settings to the operator's resource.",
	},
	{
		Code: ResourceCannotSay, Outcome: OutcomeSkip,
		Title: "The operator's resource has no field for this change",
		Why: "Waiting for other servers requires an extra container, which this custom resource cannot specify. In a " +
			"cluster, the webhook adds the container when the pods are created, and the operator does not revert it.",
		Do: "No action is needed if the webhook is installed.",
	},
	{
		Code: RoleContradicted, Outcome: OutcomeSkip,
		Title: "The role annotation contradicts the pod",
		Why: "The annotation sluice.dev/role is meant for unrecognized images and commands. Here the image or command " +
			"indicates a different role, which takes precedence.",
		Do: "Fix or remove the annotation.",
	},
	{
		Code: RoleInvalid, Outcome: OutcomeSkip,
		Title: "The role annotation is invalid",
		Why: "The annotation sluice.dev/role names an unknown role, or it is unclear which container it applies to. The " +
			"annotation is ignored.",
		Do: "Fix it as described in the message. For example, set sluice.dev/role: broker and, if the pod has several containers, sluice.dev/container: app.",
	},
	{
		Code: TemplateInherited, Outcome: OutcomeSkip,
		Title: "The pods inherit their template from another resource",
		Why: "A KafkaNodePool without a template uses the template of its Kafka resource. A template in the pool replaces " +
			"that one entirely, so adding an annotation here would discard everything that is set there.",
		Do: "No action is needed. Changes to spec.kafka.template in the Kafka resource also apply to this pool.",
	},
}
