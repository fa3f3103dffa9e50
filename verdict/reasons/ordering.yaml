shared:
  whyOrder: >-
    A broker exits if it starts before its quorum is up, and so does a Connect worker that starts before its brokers.
    Every cold start then causes restarts, backoff and alerts. Sidecars accept connections even if the server is down,
    so Sluice waits for a protocol response: a ZooKeeper session (which requires a quorum), Kafka's API versions, or a
    ServerHello on a TLS port. After a timeout, the application starts anyway.
  doOrder: >-
    No action is needed. To opt out, set the annotation sluice.dev/init-ordering: "off" on the pod or its namespace.
reasons:
  - code: init-ordering/already
    outcome: skip
    title: The pod already waits for its dependencies
    why: The pod already has a container named sluice-wait or sluice-gate, added manually or by an earlier pass.
    do: No action is needed.
  - code: init-ordering/default-container
    outcome: change
    title: Set the default container for kubectl
    why: >-
      kubectl logs and kubectl exec use the pod's first container unless the annotation
      kubectl.kubernetes.io/default-container is set. Without it, they would select the gate instead of the application.
    do: No action is needed. An existing annotation is preserved.
  - code: init-ordering/first
    outcome: skip
    title: Quorum members never wait
    why: >-
      Brokers wait for ZooKeeper or the controllers, and other workloads wait for brokers. ZooKeeper servers and
      controllers, including combined nodes, never wait, because quorum members that wait for each other would deadlock.
    do: Remove the annotation sluice.dev/wait-for.
  - code: init-ordering/gate
    outcome: change
    title: Added a gate container that delays the application
    why: >-
      {{whyOrder}} With a classic sidecar, init containers have no network, so Sluice adds a gate container between
      istio-proxy and the application. The kubelet starts containers in order and waits for each postStart hook. The
      gate uses a few megabytes and keeps running, because the kubelet would otherwise restart it. After a timeout, it
      fails its startup probe once to emit a Warning Event with the reason. The kubelet cannot terminate a pod while the
      hook runs, so the gate exits the hook when the pod is deleted: immediately if the service account can get pods,
      and otherwise a minute after the grace period.
    do: >-
      {{doOrder}}
  - code: init-ordering/headless
    outcome: skip
    title: Waiting for a headless Service would never succeed
    why: >-
      Istio configures a sidecar to send plaintext to a headless Service that has no pods yet. A sidecar that starts
      before the first pod keeps that config, and STRICT peers reject it until it restarts. If another Service has the
      same selector and a cluster IP, Sluice waits on that one instead.
    do: >-
      Once all pods of the headless Service have a sidecar, add a DestinationRule for it with trafficPolicy.tls.mode:
      ISTIO_MUTUAL. The application needs it for the same reason. Until then, keep its ports PERMISSIVE.
  - code: init-ordering/init-container
    outcome: change
    title: Added an init container that waits for dependencies
    why: >-
      {{whyOrder}} Init containers can connect through the mesh in ambient mode and after a native sidecar. The result
      is in the init container's termination message. A timeout also emits a Warning Event if the pod's service account
      can create events.
    do: >-
      {{doOrder}}
  - code: init-ordering/job
    outcome: skip
    title: A gate would prevent the pod from completing
    why: >-
      A pod with restartPolicy Never or OnFailure, such as a Job's, completes when all its containers exit, but a gate
      keeps running. With a classic sidecar, an init container cannot wait instead because it has no network. With a
      native sidecar, Sluice adds an init container.
    do: >-
      Enable native sidecars with the annotation sidecar.istio.io/nativeSidecar: "true", or have the application retry.
  - code: init-ordering/limit-range
    outcome: skip
    title: A gate container does not fit the LimitRange
    why: >-
      The gate keeps running, so its requests and limits add to the pod's. A LimitRange of type Pod would then reject
      the pod.
    do: >-
      Raise the LimitRange, lower the pod's resources, or use native sidecars, with which an init container waits
      instead.
  - code: init-ordering/malformed-annotation
    outcome: skip
    title: The annotation sluice.dev/wait-for is malformed
    why: >-
      The value must list addresses as protocol://host:port, where protocol is kafka (the default), zookeeper or tls.
      Commas separate alternatives, one of which must respond, and semicolons separate groups, all of which must
      respond. If any part is invalid, the pod does not wait at all.
    do: >-
      Fix it as described in the message. For example: sluice.dev/wait-for: "kafka.events:9092;
      zookeeper://zookeeper.events:2181".
  - code: init-ordering/no-image
    outcome: skip
    title: The pod requests waiting, but no wait image is configured
    why: >-
      The pod has the annotation sluice.dev/wait-for, but the settings do not specify an image for the wait container.
    do: >-
      Install with --set initOrdering.enabled=true. When working on manifests, set images.wait in the settings to
      Sluice's image, in a registry that the nodes can pull from.
  - code: init-ordering/no-proxy
    outcome: skip
    title: The wait container can only be added after sidecar injection
    why: >-
      A native sidecar needs an init container, and a classic sidecar needs a gate. The sidecar type is only known once
      Istio injects it. In a cluster, the webhook is reinvoked after Istio's. Manifests without an injected sidecar are
      left unchanged.
    do: No action is needed if the webhook is installed.
  - code: init-ordering/no-service
    outcome: skip
    title: The Service was not found
    why: >-
      The hostname looks like a Service or a pod behind one, but that Service is not in the cluster yet or not in the
      manifests. Sluice needs to know whether it is headless before it can wait for it.
    do: >-
      Check the hostname for typos. Create Services before the pods that need them, and pass them to the command as
      manifests or with --context-file.
  - code: init-ordering/not-asked
    outcome: skip
    title: Clients only wait on request
    why: Many applications handle unavailable brokers themselves, so Sluice does not delay them by default.
    do: No action is needed. To wait, set the annotation sluice.dev/wait-for, for example to "kafka.events:9092".
  - code: init-ordering/not-for-brokers
    outcome: skip
    title: Brokers ignore the wait-for annotation
    why: >-
      The annotation sluice.dev/wait-for is for workloads that depend on brokers. A broker only waits for the quorum in
      its config, because brokers that wait for each other would deadlock.
    do: Remove the annotation.
  - code: init-ordering/not-held
    outcome: skip
    title: The sidecar does not delay the other containers
    why: >-
      The gate connects through istio-proxy, so the sidecar must be the first container and block the next one until it
      is ready. Here it does not, because the pod opts out or hold-application is disabled.
    do: Enable hold-application for the pod, and remove any setting that overrides it.
  - code: init-ordering/own-target
    outcome: skip
    title: The pod would wait for itself
    why: >-
      The dependency is, or may be, the pod itself: localhost, its own hostname, or a Service that selects it. Waiting
      would deadlock.
    do: No action is needed.
  - code: init-ordering/pull-secret
    outcome: change
    title: Added an image pull secret
    why: The settings specify this Secret for the images that Sluice adds. A pod can have several pull secrets.
    do: Make sure that the Secret exists in the pod's namespace.
  - code: init-ordering/unconfigured
    outcome: skip
    title: Init ordering is not configured
    why: >-
      Waiting requires an extra container, with an image that the cluster's nodes can pull. This mutator does nothing
      unless images.wait is set in the settings.
    do: >-
      To enable init ordering, install with --set initOrdering.enabled=true. When working on manifests, set images.wait
      in the settings to Sluice's image.
  - code: init-ordering/unknown-target
    outcome: skip
    title: The pod's dependencies are unknown
    why: >-
      The setting that lists them is in a file, Secret or ConfigMap that Sluice cannot read, or its value cannot be
      parsed.
    do: >-
      No action is needed. For workloads other than brokers, you can list the dependencies in the annotation
      sluice.dev/wait-for.
