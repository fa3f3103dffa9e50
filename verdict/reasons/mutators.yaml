shared:
  whyHold: >-
    Istio redirects a pod's traffic before its containers start, so an application that starts before the sidecar has
    no network. A ZooKeeper-mode broker exits after 18 seconds (ZooKeeperClientTimeoutException), a KRaft broker exits
    after 60, and ZooKeeper doubles its election timeout up to a minute.
  whyListen: >-
    ZooKeeper binds its quorum and election ports to the address of its own server entry, which is the pod IP. If the
    sidecar forwards to localhost (Istio before 1.10, inboundTrafficPolicy LOCALHOST, or a Sidecar resource with a
    localhost endpoint), peers get EOFException instead of "connection refused" and no quorum forms. In other meshes
    the setting is harmless.
  whyShutdown: >-
    A sidecar that receives SIGTERM along with its broker exits after five seconds, which is only enough for a lightly
    loaded broker without a preStop hook. Any other KRaft broker waits up to five minutes for the controller to
    approve its shutdown, is killed when the grace period ends, and starts uncleanly. A Connect worker or MirrorMaker
    cannot commit its last offsets and processes those records again.
  whyLinks: >-
    The kubelet sets environment variables for each Service in the namespace. A Service named "kafka" produces
    KAFKA_PORT=tcp://…, which Kafka images treat as config: some fail to start, and others write port=tcp://… to
    server.properties.
  doMalformed: >-
    Fix the annotation proxy.istio.io/config and run Sluice again. It must be a YAML or JSON mapping; Istio would
    reject it too.
reasons:
  - code: hold-application/already
    outcome: skip
    title: The application already waits for the sidecar
    why: >-
      The pod's proxy.istio.io/config annotation already sets holdApplicationUntilProxyStarts: true.
    do: No action is needed.
  - code: hold-application/declined
    outcome: skip
    title: The pod opts out of waiting for the sidecar
    why: >-
      The pod's annotation sets holdApplicationUntilProxyStarts: false, or its istio-proxy has a custom postStart hook.
      Neither is a default, so Sluice treats it as intentional. {{whyHold}}
    do: >-
      Remove the key or the hook to let Sluice set its own. To keep it and silence the rule, set the annotation
      sluice.dev/hold-application: "off".
  - code: hold-application/malformed-annotation
    outcome: skip
    title: The proxy config annotation is malformed
    why: >-
      The annotation proxy.istio.io/config cannot be parsed, so Sluice cannot merge into it without losing its content.
    do: >-
      {{doMalformed}}
  - code: hold-application/merged
    outcome: change
    title: Merged holdApplicationUntilProxyStarts into the pod's proxy config
    why: >-
      {{whyHold}} The annotation's existing keys are preserved.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/hold-application: "off" on the pod or its
      namespace.
  - code: hold-application/native-sidecar
    outcome: skip
    title: A native sidecar already starts first
    why: >-
      The sidecar is, or will be, an init container with restartPolicy Always. The kubelet waits for its startup probe
      before starting the application, so holdApplicationUntilProxyStarts has no effect.
    do: No action is needed.
  - code: hold-application/reordered
    outcome: change
    title: Made istio-proxy the first container
    why: >-
      {{whyHold}} The sidecar was already injected, so it is too late for the annotation. The kubelet starts containers
      in the order in which they are listed.
    do: Run Sluice's webhook before Istio's, so that Istio orders the containers itself.
  - code: hold-application/set
    outcome: change
    title: The application now waits for the sidecar
    why: >-
      {{whyHold}} With the annotation proxy.istio.io/config: {"holdApplicationUntilProxyStarts": true}, Istio puts the
      sidecar first and blocks the next container until the sidecar is ready. Native sidecars ignore the setting. A
      sidecar that is not ready within a minute is restarted (FailedPostStartHook), and the kubelet then starts the
      application anyway.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/hold-application: "off" on the pod or its
      namespace.
  - code: hold-application/waits
    outcome: change
    title: Added a postStart hook that waits for istio-proxy
    why: >-
      {{whyHold}} The sidecar was already injected, without the postStart hook "pilot-agent wait". The kubelet only
      starts the next container after that hook returns.
    do: Run Sluice's webhook before Istio's, so that Istio adds the hook itself.
  - code: quorum-listen/advertised-would-change
    outcome: skip
    title: Rebinding would change the controller's advertised address
    why: >-
      The controller listener specifies a host. Unless the quorum is static (only controller.quorum.voters) or the
      listener has an entry in advertised.listeners, that host is also advertised to the other nodes, so removing it
      would change the address that they connect to. Kafka 3.9 to 4.2 does this with static voters too: a leader whose
      listener has no host advertises its pod name, which only pods of the same StatefulSet can resolve.
    do: >-
      Add the controller listener to advertised.listeners with its current address. Then remove the host from listeners,
      as in CONTROLLER://:9093.
  - code: quorum-listen/already
    outcome: skip
    title: The quorum already listens on all addresses
    why: quorumListenOnAllIPs is already set, or the controller listener has no host.
    do: No action is needed.
  - code: quorum-listen/appended
    outcome: change
    title: Appended the quorum listen setting to existing config
    why: >-
      {{whyListen}} The existing content of the variable, command line or script is preserved. In a script, a line is
      added to the config file that it writes at startup.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: "off" on the pod or its namespace.
  - code: quorum-listen/flipped
    outcome: change
    title: Changed a setting so that the quorum listens on all addresses
    why: >-
      {{whyListen}} Charts often set the default explicitly (ZOO_LISTEN_ALLIPS_ENABLED=no), so Sluice does not treat
      "no" as intentional.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: "off" on the pod or its namespace.
  - code: quorum-listen/foreign-command
    outcome: skip
    title: The container's command ignores the image's environment variables
    why: >-
      The image has a variable for this setting, but only its start script reads it, and the container runs a different
      command. Setting the variable would have no effect. {{whyListen}}
    do: >-
      Add quorumListenOnAllIPs=true to the config that the command writes or reads, or have the command run the image's
      start script.
  - code: quorum-listen/mounted-config
    outcome: skip
    title: A mounted config file overrides the environment variables
    why: >-
      The image ignores its variables when a config file is mounted, and patching the pod cannot change that file.
      {{whyListen}}
    do: >-
      Edit the file at its source, in the ConfigMap or the chart's values. For ZooKeeper, add quorumListenOnAllIPs=true.
  - code: quorum-listen/no-route
    outcome: skip
    title: The property cannot be set from the pod spec
    why: >-
      ZooKeeper only reads quorumListenOnAllIPs from its config file. There is no variable, argument or system property
      for it, so patching the pod cannot set it. {{whyListen}}
    do: Add the property to the config file named on the command line. The message includes the file if it is known.
  - code: quorum-listen/rebound
    outcome: change
    title: Removed the host from the controller listener
    why: >-
      A KRaft controller that binds one address is unreachable if the sidecar forwards to another. Without a host, the
      listener binds all addresses. The address that other nodes use comes from the voters or advertised.listeners and
      does not change.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: "off" on the pod or its namespace.
  - code: quorum-listen/script
    outcome: skip
    title: The start script was not modified
    why: >-
      {{whyListen}} Here the property can only be set in the script in the container's command. Sluice only rewrites
      such a script on request, or if the mesh is known to forward to localhost, because otherwise the change has no
      benefit.
    do: >-
      No action is needed if the mesh forwards to the pod IP, the default since Istio 1.10. To rewrite the script
      anyway, set the annotation sluice.dev/quorum-listen: "enforce" on the pod or its namespace, or mutators:
      {quorum-listen: enforce} in the settings.
  - code: quorum-listen/set
    outcome: change
    title: The quorum now listens on all addresses
    why: >-
      {{whyListen}}
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/quorum-listen: "off" on the pod or its namespace.
  - code: quorum-listen/unknown-value
    outcome: skip
    title: The setting's value is unknown
    why: >-
      The value comes from a Secret, ConfigMap or file that Sluice cannot read, so it is left unchanged. {{whyListen}}
    do: >-
      Check the value at its source: quorumListenOnAllIPs must be true, and a controller listener must have no host.
  - code: service-links/already
    outcome: skip
    title: Service links are already disabled
    why: >-
      The pod already sets enableServiceLinks: false.
    do: No action is needed.
  - code: service-links/disabled
    outcome: change
    title: Disabled service links
    why: >-
      {{whyLinks}} The API server defaults enableServiceLinks to true before webhooks run, so an explicit true is
      indistinguishable from the default.
    do: >-
      No action is needed. If a container relies on these variables, set the annotation sluice.dev/service-links: "off".
  - code: service-links/harmless
    outcome: skip
    title: Service links are harmless in this pod
    why: >-
      The pod runs neither a broker nor ZooKeeper, and its image does not build config from these variables. The
      application may rely on them, so they stay enabled.
    do: No action is needed.
  - code: service-links/in-use
    outcome: skip
    title: The pod uses a service link variable
    why: >-
      A value, command or mounted script refers to a variable such as ZOOKEEPER_SERVICE_HOST that the pod does not
      define. Without service links, a broker would try to connect to the literal host $(ZOOKEEPER_SERVICE_HOST).
    do: >-
      Replace the variable with the Service name, such as zookeeper:2181. Sluice then disables service links, which
      images can mistake for config.
  - code: service-links/unseen
    outcome: skip
    title: The image may depend on service links
    why: >-
      The container was only recognized as Kafka or ZooKeeper by its image name and ports. Its start script may locate
      ZooKeeper through a variable such as ZOOKEEPER_SERVICE_HOST, which only service links set.
    do: >-
      If the image does not use such variables, set enableServiceLinks: false in the pod spec, so that a Service named
      kafka cannot be mistaken for config.
  - code: shutdown-order/already
    outcome: skip
    title: The sidecar already waits for connections to close
    why: The pod's proxy.istio.io/config annotation already sets EXIT_ON_ZERO_ACTIVE_CONNECTIONS to true.
    do: No action is needed.
  - code: shutdown-order/declined
    outcome: skip
    title: The pod configures its own sidecar shutdown
    why: >-
      EXIT_ON_ZERO_ACTIVE_CONNECTIONS has a value other than true, in the annotation or on the istio-proxy container.
      That is not a default, so Sluice treats it as intentional. {{whyShutdown}}
    do: >-
      Remove the key to let Sluice set it. To keep it, set the annotation sluice.dev/shutdown-order: "off".
  - code: shutdown-order/idle-tunnels
    outcome: change
    title: The pod is labeled so that its sidecar closes idle HBONE tunnels
    why: >-
      A sidecar that waits for its last connection also waits for the tunnels of ambient clients, which ztunnel keeps
      for five minutes. The label sluice.dev/close-idle-tunnels selects an EnvoyFilter that closes a tunnel without
      connections.
    do: >-
      No action is needed if the chart has settings.identity.ports, because it then creates that filter. Otherwise set
      the chart value shutdownOrder.closeIdleTunnels, or apply the filter from sluice companions. To opt out, set the
      label to "false".
  - code: shutdown-order/malformed-annotation
    outcome: skip
    title: The proxy config annotation is malformed
    why: >-
      The annotation proxy.istio.io/config cannot be parsed, so Sluice cannot merge into it without losing its content.
    do: >-
      {{doMalformed}}
  - code: shutdown-order/merged
    outcome: change
    title: Merged EXIT_ON_ZERO_ACTIVE_CONNECTIONS into the pod's proxy config
    why: >-
      {{whyShutdown}} The annotation's existing keys are preserved.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/shutdown-order: "off" on the pod or its namespace.
  - code: shutdown-order/native-sidecar
    outcome: skip
    title: A native sidecar already exits last
    why: >-
      The sidecar is, or will be, an init container with restartPolicy Always. The kubelet stops it after the
      application containers have exited.
    do: No action is needed.
  - code: shutdown-order/proxy-env
    outcome: change
    title: Configured the injected istio-proxy to exit last
    why: >-
      {{whyShutdown}} The sidecar was already injected, so it is too late for the annotation. Sluice sets the variable
      EXIT_ON_ZERO_ACTIVE_CONNECTIONS on the container instead.
    do: Run Sluice's webhook before Istio's, so that Istio sets the variable itself.
  - code: shutdown-order/set
    outcome: change
    title: The sidecar now exits last
    why: >-
      {{whyShutdown}} With EXIT_ON_ZERO_ACTIVE_CONNECTIONS, the sidecar runs until the last connection closes or the
      grace period ends.
    do: >-
      No action is needed. To opt out, set the annotation sluice.dev/shutdown-order: "off" on the pod or its namespace.
  - code: sluice/ambient-mode
    outcome: skip
    title: The pod is in ambient mode and has no sidecar
    why: >-
      The node's ztunnel is running before the pod starts and after it stops, and forwards to the pod IP, so the changes
      for sidecars are not needed. Mutators that apply in ambient mode still run.
    do: >-
      No action is needed, unless the pod is a Kafka node that should use mesh identity. That needs a sidecar: run
      sluice inject on its manifest, or label its pod template with sidecar.istio.io/inject: "true".
  - code: sluice/invalid-mode
    outcome: skip
    title: An annotation has an invalid mode
    why: >-
      The value of a sluice.dev annotation is not enforce, shadow or off. It was presumably meant to override the
      default, so Sluice changes nothing. In YAML, an unquoted off is the boolean false, which is not a valid annotation
      value.
    do: Use "enforce", "shadow" or "off", with the quotes.
  - code: sluice/not-in-mesh
    outcome: skip
    title: The pod is not in the mesh
    why: The pod gets no sidecar and is not known to be in ambient mode, so the mesh-related changes do not apply.
    do: >-
      No action is needed if this is intended. The message shows why the pod gets no sidecar. If the namespace's
      injection or ambient label is set outside these manifests, pass the Namespace with --context-file to enable the
      mesh rules.
  - code: sluice/not-recognised
    outcome: skip
    title: The pod runs neither Kafka nor ZooKeeper
    why: >-
      The API server sent the pod to the webhook because something in it, such as an image name, mentions Kafka or
      ZooKeeper. None of its containers runs a server that Sluice recognizes; it may be an exporter, a UI or a client.
      The only change is the annotation sluice.dev/summary, which records that the pod was checked.
    do: >-
      No action is needed if that is correct. If the pod runs a distribution that Sluice does not support yet, set its
      role with an annotation, such as sluice.dev/role: broker, or sluice.dev/role: client for a client.
  - code: sluice/not-spliced
    outcome: skip
    title: The change could not be written to the file
    why: >-
      Sluice edits the file in place and parses the result to verify it. If the result does not match the patched
      object, for example because a YAML alias shares the value, the document is left unchanged.
    do: >-
      Inline the value at the location in the message, or make the change manually. The webhook still patches the pod in
      the cluster.
  - code: sluice/off
    outcome: skip
    title: The mutator is disabled
    why: The mutator is turned off by a pod annotation, a namespace annotation or the settings.
    do: No action is needed if this is intended. The message shows where it was disabled.
  - code: sluice/operator-owned
    outcome: skip
    title: An operator manages this field
    why: >-
      An operator creates this pod from a custom resource. It restarts the pod whenever these fields differ from the
      desired state, so patching them would cause a restart loop. The operator also generates the server config, in a
      ConfigMap.
    do: >-
      Set the field named in the message in the operator's resource. Sluice sees the result when the operator recreates
      the pod.
  - code: sluice/operators-object
    outcome: skip
    title: An operator manages this object
    why: >-
      The operator generates this object from a custom resource and reverts changes to it. It does not compare the
      annotations of the pods, so the webhook can patch those when the pods are created. Sluice still computes and
      checks the changes that it would make.
    do: No action is needed if the webhook is installed. Otherwise add the settings to the operator's resource.
  - code: sluice/resource-cannot-say
    outcome: skip
    title: The operator's resource has no field for this change
    why: >-
      Waiting for other servers requires an extra container, which this custom resource cannot specify. In a cluster,
      the webhook adds the container when the pods are created, and the operator does not revert it.
    do: No action is needed if the webhook is installed.
  - code: sluice/role-contradicted
    outcome: skip
    title: The role annotation contradicts the pod
    why: >-
      The annotation sluice.dev/role is meant for unrecognized images and commands. Here the image or command indicates
      a different role, which takes precedence.
    do: Fix or remove the annotation.
  - code: sluice/role-invalid
    outcome: skip
    title: The role annotation is invalid
    why: >-
      The annotation sluice.dev/role names an unknown role, or it is unclear which container it applies to. The
      annotation is ignored.
    do: >-
      Fix it as described in the message. For example, set sluice.dev/role: broker and, if the pod has several
      containers, sluice.dev/container: app.
  - code: sluice/template-inherited
    outcome: skip
    title: The pods inherit their template from another resource
    why: >-
      A KafkaNodePool without a template uses the template of its Kafka resource. A template in the pool replaces that
      one entirely, so adding an annotation here would discard everything that is set there.
    do: No action is needed. Changes to spec.kafka.template in the Kafka resource also apply to this pool.
