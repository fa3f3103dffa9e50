reasons:
  - code: companions/already
    outcome: companion
    title: The object already exists
    why: The companion object is already in the manifests or the context.
    do: No action is needed.
  - code: companions/ambient
    outcome: companion
    title: The object is only for pods with a sidecar
    why: >-
      The pods are in ambient mode. An EnvoyFilter has no effect on ztunnel. A DestinationRule with ISTIO_MUTUAL for
      their headless Service would make sidecars send TLS that ztunnel passes on to Kafka or ZooKeeper unchanged.
    do: No action is needed. Delete such objects if they were generated while the pods had sidecars.
  - code: companions/authorization-policy
    outcome: companion
    title: Generated an AuthorizationPolicy for the ZooKeeper quorum
    why: >-
      Without quorum TLS or SASL, ZooKeeper accepts any peer on its follower and election ports as a member with full
      write access. The policy denies these ports to everything except the members' service account, including clients
      without mTLS. It uses DENY and leaves other ports alone, because an ALLOW policy would have to list every client.
    do: Commit it with the workload. Members that run outside this workload must use the same service account.
  - code: companions/blocks-client
    outcome: companion
    title: The object would break a connection
    why: >-
      Sluice traces each connection between the manifests before and after it adds an object, as can-connect does. With
      this one, a client could no longer connect. Usually its traffic bypasses its sidecar, or a Sidecar resource hides
      the Service, so that it sends plaintext.
    do: Change the client as the message describes, and run sluice companions again.
  - code: companions/bypasses-proxy
    outcome: companion
    title: A Service port bypasses the sidecar
    why: >-
      The port does not accept mTLS, because a pod annotation excludes it from the sidecar or a PeerAuthentication
      disables mTLS on a port that is not Kafka's or ZooKeeper's. A DestinationRule that enables mTLS for the Service
      would cut clients off from that port. Likewise, if the pods bypass their sidecars to reach each other, requiring
      mTLS would disconnect them.
    do: >-
      Remove the port from the annotation in the message, such as traffic.sidecar.istio.io/excludeInboundPorts, and run
      sluice companions again. Alternatively, write a DestinationRule with portLevelSettings.
  - code: companions/client-outside-mesh
    outcome: companion
    title: A client is not in the mesh
    why: >-
      A client needs a sidecar or ambient mode to use mTLS and present its service account identity. The policies would
      cut this client off, so Sluice generates no AuthorizationPolicy for the port and no PeerAuthentication for the
      pods.
    do: Add the client to the mesh and run sluice companions again.
  - code: companions/client-policy
    outcome: companion
    title: Generated an AuthorizationPolicy for clients and nodes
    why: >-
      Without a policy, any workload in the mesh can connect to brokers, controllers and ZooKeeper. This policy
      restricts each port to the cluster's nodes and to workloads that reference its address in a variable, a command
      line or a ConfigMap. Clients that are not in the manifests would be denied, so the policy has the annotation
      istio.io/dry-run, and Istio evaluates it without enforcing it.
    do: >-
      Commit it, and follow Istio's "Dry Run" task to see which clients would be denied. Add their service accounts, or
      include their manifests. Then remove the annotation. With --all-clients, the policy is generated without it.
  - code: companions/clients-in-plaintext
    outcome: companion
    title: Clients send plaintext in this namespace or mesh
    why: >-
      Client sidecars choose mTLS based on the namespace-wide or mesh-wide PeerAuthentication, and ignore policies with
      a selector. They send plaintext if that policy is DISABLE or the mesh has enableAutoMtls: false. A policy that
      requires mTLS or an identity for only these pods would cut off clients and brokers, so it is not generated.
    do: >-
      Set the namespace-wide or mesh-wide policy to PERMISSIVE, or enableAutoMtls to true, and run sluice companions
      again. To keep plaintext elsewhere, first add a DestinationRule with ISTIO_MUTUAL for each Service of these pods,
      including headless ones.
  - code: companions/clients-unknown
    outcome: companion
    title: The clients of a port are not all known
    why: >-
      Sluice finds clients by their bootstrap addresses, in workloads, ConfigMaps and custom resources. If no object in
      the manifests refers to a port, it generates no policy for it, because that would block every client. If a
      client's address cannot be read, has none of the pods' ports, or belongs to unknown pods, the policy is generated
      with a warning that names the client.
    do: >-
      Pass the clients, and the ConfigMaps and Secrets with their addresses, as manifests or with --context-file. To
      export workloads, run kubectl get -o yaml deployment,statefulset,job,cronjob -A. If a client in a warning uses
      these pods, add its service account to the policy.
  - code: companions/controlled
    outcome: companion
    title: The pod is managed by a controller
    why: >-
      The controller sets the pod's labels and may change them with each revision. Companion objects are generated for
      the owning workload instead.
    do: Run sluice companions on the StatefulSet or Deployment.
  - code: companions/default-account
    outcome: companion
    title: The pods have no dedicated service account
    why: >-
      Policies distinguish members and clients by service account. The default account is shared by every pod in the
      namespace that does not set one.
    do: Set serviceAccountName to a dedicated service account and run sluice companions again.
  - code: companions/destination-rule
    outcome: companion
    title: Generated a DestinationRule for a Service
    why: >-
      Istio decides whether clients use mTLS from a Service's endpoints. A sidecar that discovers a headless Service
      while it has no endpoints keeps sending plaintext after pods appear, and STRICT pods reset its connections until
      the client pod is recreated (see mesh/headless-without-destination-rule). If the namespace or mesh makes clients
      send plaintext, STRICT pods reset connections through any Service, headless or not (see
      mesh/clients-without-mtls).
    do: Commit it with the Service.
  - code: companions/server-without-sidecar
    outcome: companion
    title: Generated a DestinationRule for servers without a sidecar
    why: >-
      A wildcard DestinationRule, such as one for *.local, makes client sidecars use mTLS for Kafka too. The Kafka pods
      have no sidecar to terminate it and close the connection (see mesh/client-cut-off). A DestinationRule for one
      Service takes precedence over the wildcard, and tls.mode DISABLE passes the application's traffic through
      unchanged.
    do: Commit it with the Kafka resource or the Service.
  - code: companions/disruption-budget
    outcome: companion
    title: Generated a PodDisruptionBudget
    why: >-
      Without a budget, a drain evicts all pods on a node, and several nodes can be drained at once. A quorum stops if
      it loses its majority, and writes fail if fewer than min.insync.replicas replicas remain.
    do: Commit it with the workload.
  - code: companions/election-retry
    outcome: companion
    title: Generated an EnvoyFilter that speeds up ZooKeeper elections
    why: >-
      A follower can connect to the new leader before it listens on the follower port, 2888. Without a mesh, the
      connection is refused and retried every second. In a mesh, the sidecar accepts and then closes it (EOFException in
      "Exception when following the leader"), so the follower starts a new election while the leader waits for initLimit
      x tickTime. Some elections then take 23 to 49 seconds instead of five. The filter makes the leader's sidecar retry
      for a few seconds. It does not apply to proxies before Istio 1.28, which cannot back off between attempts.
    do: Commit it with the workload.
  - code: companions/exposed
    outcome: companion
    title: Generated the objects that route external clients to the brokers
    why: >-
      Kafka clients connect to each broker directly, so every broker needs its own hostname. A Gateway accepts hostnames
      under the domain from the annotation sluice.dev/expose or --expose, with TLS passthrough. A VirtualService and one
      Service per broker route the connections, and an AuthorizationPolicy restricts the listener to the gateway.
    do: >-
      Commit them with the workload, point the DNS records for the domain and its subdomains at the gateway, and add
      these hostnames to the brokers' certificate.
  - code: companions/idle-tunnels
    outcome: companion
    title: Generated an EnvoyFilter that closes idle HBONE tunnels
    why: >-
      The shutdown-order mutator keeps a classic sidecar running until its last connection closes. The sidecar counts an
      ambient client's tunnel, which ztunnel keeps for five minutes after its last use. The filter makes the sidecar
      close a tunnel that has carried no connection for five seconds.
    do: Commit it with the workload. It is not needed with the chart value shutdownOrder.closeIdleTunnels.
  - code: companions/members-unknown
    outcome: companion
    title: Not all quorum members are known
    why: >-
      A policy for the quorum ports would cut off any member that it omits. It is only generated if the config lists as
      many members as there are replicas, and all of them are pods of the StatefulSet.
    do: Write the AuthorizationPolicy manually, with the service accounts of all members.
  - code: companions/mesh-unknown
    outcome: companion
    title: It is unknown whether the pods have a sidecar or are in ambient mode, or which policies apply
    why: >-
      Objects that require mTLS would cut off pods outside the mesh, so they are not generated if the manifests do not
      show which mode the servers and their clients are in. A policy also needs namespace names to refer to service
      accounts. Nor does Sluice generate an object that could override or depend on a PeerAuthentication,
      AuthorizationPolicy or DestinationRule that has conflicting definitions or could not be listed. The
      PodDisruptionBudget does not depend on the mesh and is still generated.
    do: >-
      Pass the Namespaces and the clients' pods with --context-file. If the manifests set no namespace, also pass
      --namespace. Pass one definition of each object, and export the context with permission to list the kind in the
      message.
  - code: companions/name-taken
    outcome: companion
    title: The object's name is already in use
    why: >-
      The manifests contain an object of the same kind and name that serves another purpose, or several conflicting
      versions of it. Applying the generated object would replace it.
    do: >-
      Fix the existing object, or pass only the manifests for one cluster. The reason code in the message describes what
      the object needs.
  - code: companions/no-budget
    outcome: companion
    title: A PodDisruptionBudget would have no effect
    why: >-
      A budget that allows one unavailable pod does not protect a single-pod workload, and maxUnavailable only works for
      pods of a controller with replicas. If each server is a separate workload, one budget has to cover all of them.
    do: >-
      Run more than one replica. For servers in separate workloads, write a budget whose selector matches all of them.
  - code: companions/no-selector
    outcome: companion
    title: The workload has no name or selector labels
    why: >-
      Companion objects are named after the workload and select its pods by its matchLabels or, for a bare pod, its
      labels. The name or the labels are missing.
    do: Set a name, and give the pods unique labels.
  - code: companions/no-server
    outcome: companion
    title: The pod does not run a server
    why: Companion objects are only generated for brokers, controllers and ZooKeeper. Their clients do not need any.
    do: No action is needed.
  - code: companions/restart-first
    outcome: companion
    title: The running pods differ from their template
    why: >-
      Istio objects take effect at once, but a pod gets or loses its sidecar, and starts to accept HBONE, only when it
      is created. The context export or the manifests show a running server of the cluster that is in another mode than
      the template, or whose sidecar does not accept HBONE from an ambient client. Objects that suit the template could
      cut off that pod or its clients, so they are not generated.
    do: Restart the pods with sluice restart, run sluice context export again, and then sluice companions.
  - code: companions/no-tunnel
    outcome: companion
    title: A client in the mesh sends plaintext, because it is in another mode than the pods
    why: >-
      Between a sidecar and an ambient pod, mTLS needs an HBONE tunnel. ztunnel opens none to a sidecar that does not
      accept HBONE, and a sidecar opens none to pods behind a headless Service. A policy that requires mTLS or an
      identity would cut off such a client, so it is not generated.
    do: >-
      For servers with a sidecar, set ISTIO_META_ENABLE_HBONE to "true" in the mesh's proxyMetadata and restart them.
      For ambient servers, move the client to ambient mode. Then run sluice companions again.
  - code: companions/not-exposed
    outcome: companion
    title: The brokers are not reachable from outside the mesh yet
    why: >-
      The annotation sluice.dev/expose or the flag --expose requests external access to each broker. That requires a TLS
      listener that authenticates clients and advertises the brokers' gateway hostnames. The message shows what is
      missing and whether the other objects were generated.
    do: >-
      Follow the message. With the annotation on the pod template, sluice inject and the webhook add the listener. Then
      run sluice companions again.
  - code: companions/offered-outside
    outcome: companion
    title: A plaintext port is exposed outside the cluster
    why: >-
      A hostPort, or a NodePort or LoadBalancer Service, exposes a port that does not appear to use TLS. STRICT mTLS
      would reject its external clients, so no PeerAuthentication is generated.
    do: >-
      Enable TLS on the listener or stop exposing it, and run sluice companions again. A TLS port is exempted from
      STRICT mTLS.
  - code: companions/operator
    outcome: companion
    title: An operator manages the companion objects
    why: >-
      Operators create the Services, PodDisruptionBudgets and labels of their pods themselves, and revert changes to
      them.
    do: >-
      Request these objects in the operator's resource. For Strimzi, which creates no Istio objects, run sluice
      companions on the Kafka resource and its KafkaNodePools.
  - code: companions/operator-ports
    outcome: companion
    title: Strimzi's own ports are left open to its operators
    why: >-
      The Cluster Operator connects to Kafka nodes on ports 9090, 9091 and 8443, and to ZooKeeper on 2181. STRICT mTLS
      would cut it off unless it uses Istio mTLS, and an AuthorizationPolicy has to name its service account. The same
      holds for the Entity Operator, Cruise Control and the exporter on 9091. These ports stay protected by Strimzi's
      own mutual TLS. If strimzi.io/internal-cluster-security turns that off, no PeerAuthentication is generated instead
      of one that opens them, and the AuthorizationPolicy admits only Strimzi's components on 9090 and 9091.
    do: >-
      Run the operator in the mesh, in ambient mode if the nodes are, pass its Deployment and its Namespace with
      --context-file, and generate the objects again in place of the earlier ones.
  - code: companions/outside-mesh
    outcome: companion
    title: The pods are not in the mesh
    why: >-
      The pods have neither a sidecar nor ambient mode, for the reason given in the message. Clients could not reach
      them over mTLS, so no mesh objects are generated.
    do: No action is needed if this is intended.
  - code: companions/own-policy
    outcome: companion
    title: An existing PeerAuthentication conflicts with the generated object
    why: >-
      A PeerAuthentication that selects these pods accepts plaintext, or disables mTLS on a port. Istio uses the oldest
      policy that selects a pod, so a new one would have no effect. Or the pods need a port exception, which would
      override a STRICT policy of the namespace or mesh. Sluice never loosens an existing policy.
    do: >-
      Set mtls.mode to STRICT in the policy that selects the pods. If a port needs an exception from STRICT, add it to
      portLevelMtls yourself.
  - code: companions/own-rule
    outcome: companion
    title: An existing DestinationRule does not enable mTLS
    why: >-
      A DestinationRule for the Service does not use mesh mTLS on every port. Sluice treats that as intentional, and a
      second rule for the same host would not reliably apply. Policies that require mTLS or an identity would cut off
      the Service's clients, so they are not generated.
    do: Set trafficPolicy.tls.mode to ISTIO_MUTUAL in that rule.
  - code: companions/peer-authentication
    outcome: companion
    title: Generated a PeerAuthentication that requires mTLS
    why: >-
      Without such a policy, the sidecar or ztunnel accepts unauthenticated plaintext from anywhere on the network. With
      it, clients outside the mesh are rejected, such as a Prometheus that scrapes the pod. portLevelMtls exempts ports
      that external clients reach over the application's own TLS, and probe ports if Istio does not rewrite probes.
    do: >-
      Before you commit it, check for clients that send plaintext: they have connection_security_policy=none in Istio's
      metrics. Add any ports that they still need to portLevelMtls.
  - code: companions/port-unserved
    outcome: companion
    title: No headless Service lists a port that is reached by pod DNS name
    why: >-
      Sidecars only use mTLS for the ports that a headless Service lists, and send plaintext to the pods' other ports. A
      policy that requires mTLS or an identity on such a port would cut off quorum members and broker clients.
    do: Add the port to the headless Service with a name that starts with tcp-, and run sluice companions again.
  - code: companions/ports-unknown
    outcome: companion
    title: The Service's ports are unknown
    why: >-
      The StatefulSet's Service is not in the manifests. Sluice cannot generate it, because neither the server config
      nor the container's ports are known.
    do: Include the Service's manifest, or declare the container's ports.
  - code: companions/rest-policy
    outcome: companion
    title: Roles for the REST API of Connect or a registry
    why: >-
      Any client of these APIs can run a connector with the worker's Kafka permissions, or delete a subject. The
      AuthorizationPolicy denies each request that no Role allows, by the verb and the name with which the EnvoyFilter
      marks it.
    do: >-
      Apply both objects. Remove the annotation istio.io/dry-run once the sidecar logs no denial of a legitimate client.
      List the policy in rbacSync.restPolicies, or print it again whenever a Role changes.
  - code: companions/rest-policy-skipped
    outcome: companion
    title: Roles cannot be enforced on this REST API
    why: >-
      The policy needs a sidecar that sees HTTP paths, the service accounts of the server and its operator, and all
      Roles of its Kafka cluster. Without one of them it would deny legitimate requests, or none.
    do: Make the change that the message describes, and run sluice companions again.
  - code: companions/rest-policy-warning
    outcome: companion
    title: The policy for a REST API may deny a client, or admit all
    why: >-
      The policy is printed, but it has no room for a RoleBinding, denies a client in the input, or is in shadow mode.
      Sluice keeps the mode and the grants of an existing policy only if that is in the input.
    do: >-
      Pass the output of sluice context export with --context-file, and make the change that the message describes
      before you enforce the policy.
  - code: companions/root-namespace
    outcome: companion
    title: The pods are in Istio's root namespace
    why: >-
      Objects in the root namespace apply to the whole mesh. Istio ignores a PeerAuthentication with a selector there,
      and applies an AuthorizationPolicy or EnvoyFilter to matching pods in all namespaces, which could block the nodes
      of other Kafka clusters.
    do: Run Kafka and ZooKeeper in a dedicated namespace.
  - code: companions/running-unknown
    outcome: companion
    title: It is unknown whether running servers are in the mesh
    why: >-
      A namespace's label only gives new pods a sidecar. ISTIO_MUTUAL, STRICT and policies on identities take effect at
      once, and cut off servers that have none yet. The objects were generated for the template, because the input does
      not show the running pods: it has no context export, one from Sluice 0.3 or earlier, or one made without
      permission to list pods.
    do: >-
      For a new cluster, no action is needed. Otherwise pass the output of sluice context export with --context-file, or
      check that every server is in the mesh before you apply the objects.
  - code: companions/service
    outcome: companion
    title: Generated the StatefulSet's headless Service
    why: >-
      StatefulSet pods only get DNS names through the Service in serviceName, which is not in the manifests. The
      generated Service prefixes its port names with tcp- to avoid protocol detection, and publishes unready pods so
      that quorum members can find each other.
    do: >-
      Commit it with the StatefulSet. If the Service is defined elsewhere, include that manifest and discard this one.
  - code: companions/waypoint
    outcome: companion
    title: A waypoint hides the clients of a port
    why: >-
      Ambient clients reach the port through a waypoint, so the pods see the waypoint's identity. A policy for the
      clients' service accounts would deny them all, and one for the waypoint would allow them all.
    do: >-
      Label the servers' Services and pods istio.io/use-waypoint: none, and run sluice companions again.
  - code: companions/wrong-protocol
    outcome: companion
    title: A Service port is not declared as TCP
    why: >-
      Istio reads a port's protocol from appProtocol or the port name, and otherwise auto-detects it. The Service is
      already in the manifests, so it is not generated again. See the rules mesh/service-port-without-protocol and
      mesh/service-port-wrong-protocol.
    do: >-
      Prefix the port name with tcp-, or set appProtocol: tcp.
