# Log lines with several possible causes, quoted from the programs that log them. "..." matches any
# text. A line that only one rule explains is listed under signs in that rule instead.
#
# says describes the line, causes lists the most likely cause first, and normal describes when a
# healthy server logs the line too. The first matching entry wins, so specific patterns must come
# before general ones.

# Proxies
- lines: ['filter_chain_not_found...:9091 ']
  says: Strimzi's port for brokers and operators requires mTLS, but received other traffic.
  causes: [operator, plaintext, no-proxy]
- lines: ['filter_chain_not_found...:2888 ', 'filter_chain_not_found...:3888 ']
  says: A ZooKeeper quorum port requires mTLS, but received other traffic.
  causes: [no-proxy, plaintext]
- lines: [filter_chain_not_found]
  says: A port that requires mTLS received other traffic.
  causes: [plaintext, no-proxy, guessed-protocol, unknown-address, other-tls, no-hbone]
- lines: ['UF..."127.0.0.1:...inbound|']
  says: istio-proxy forwards to localhost, as it did before Istio 1.10, and nothing is listening there.
  causes: [localhost-quorum, out-of-reach, server-gone]
- lines: ['delayed connect error: 111']
  says: Nothing is listening at the destination address.
  causes: [server-gone, out-of-reach, unknown-address, probe]
- lines: ['UF...inbound|']
  says: istio-proxy cannot connect to the application in its pod.
  normal: while the server starts
  causes: [out-of-reach, server-gone, probe]
- lines: [BlackHoleCluster]
  says: The client's istio-proxy only allows destinations in the mesh's service registry, and this address is not in it.
  causes: [unregistered, unknown-address]
- lines: ['UF...outbound|', ' UH ', '"UH"', no_healthy_upstream]
  says: The client's istio-proxy cannot reach any endpoint of the Service.
  causes: [server-gone, mtls-to-outside, no-service, network-policy, hbone-blocked]
- lines: [' UO ', '"UO"', 'upstream_reset_before_response_started{overflow}']
  says: A connection limit in the mesh was reached.
  causes: [connection-limit]
- lines: ['rbac_access_denied_matched_policy[none]']
  says: AuthorizationPolicies apply to this server, and none of them allows the client.
  causes: [not-allowed, plaintext, no-proxy, no-hbone, waypoint-identity]
- lines: ['rbac_access_denied_matched_policy[', 'RBAC: access denied']
  says: An AuthorizationPolicy denied the client. The line names it in the form ns[NAMESPACE]-policy[NAME].
  causes: [http-fields, denied]
- lines: [Incorrect istio-peer-exchange ALPN magic]
  says: One side of a connection has no istio-proxy. On its own, this is harmless.
  normal: when clients or servers are outside the mesh
  causes: [no-proxy, outside-names]
- lines: ['buildSidecarOutboundListeners: ...conflict']
  says: Two Services or ServiceEntries without their own addresses share a TCP port, so only one of them works.
  causes: [shared-port]
- lines: ['connection_security_policy="none"', 'securityProtocol:PLAINTEXT,principal:User:ANONYMOUS']
  says: A client connected without mTLS, or its identity was not passed to Kafka.
  normal: in Kafka's own log, because a plaintext listener treats every client as ANONYMOUS even when the mesh uses mTLS
  causes: [no-strict, plaintext, no-proxy]
- lines: ["lds: add/update listener '"]
  says: istio-proxy received a new listener config.
  normal: whenever the mesh config changes
  causes: [old-proxy]
- lines: ['Startup probe failed: ...connection refused']
  says: The kubelet's startup probe could not connect to the container.
  normal: while the container starts
  causes: [stuck-sidecar, probe]
- lines: ['Readiness probe failed: ...dial tcp ']
  says: The kubelet's readiness probe could not connect to the container.
  normal: while the container starts or stops
  causes: [server-gone, out-of-reach]
- lines: ['Liveness probe failed: ...dial tcp ']
  says: The kubelet's liveness probe could not connect to the container. Repeated failures restart it.
  causes: [early-liveness-probe, server-gone, out-of-reach]

# DNS and controllers
- lines:
    - java.net.UnknownHostException
    - Couldn't resolve server
    - ': no such host'
    - "server can't find ...NXDOMAIN"
    - No resolvable bootstrap urls
    - Error connecting to node
    - 'Cannot open channel to ...<unresolved>'
    - getaddrinfo ENOTFOUND
    - DNS lookup failed for
    - 'Unable connect to ...[Errno -2]'
  says: A hostname could not be resolved.
  causes: [not-ready-names, short-name, no-service, cluster-domain, wrong-member, dns-blocked, first-port]
- lines: ['lookup ...: i/o timeout', getaddrinfo EAI_AGAIN, 'Unable connect to ...[Errno -3]', "Failed to resolve '...Temporary failure in name resolution"]
  says: The DNS server did not answer.
  causes: [dns-blocked, app-first]
- lines: ['RaftManager ...could not be established', 'RaftManager ...due to socket connection setup timeout']
  says: A node cannot reach a controller.
  normal: until the other nodes have started
  causes: [server-gone, app-first, not-ready-names, wrong-member, localhost-quorum, network-policy, headless-ambient, hbone-blocked]

# Strimzi's operators. Ports 9090 and 9091 of its Services are closed to other clients.
- lines:
    - 'Reconciliation #... Kafka(...SslAuthenticationException'
    - 'Reconciliation #... Kafka(...SSLHandshakeException'
    - 'Reconciliation #... Kafka(...PKIX path building failed'
    - 'Error getting broker config: ...SslAuthenticationException'
    - 'Error getting controller config: ...SslAuthenticationException'
    - '[AdminClient ...-kafka-brokers...:9090) failed authentication due to: SSL handshake failed'
    - '[AdminClient ...-kafka-brokers...:9091) failed authentication due to: SSL handshake failed'
    - '[AdminClient ...-kafka-bootstrap...:9091) failed authentication due to: SSL handshake failed'
  says: >-
    A Strimzi operator failed the TLS handshake with a Kafka node. Under STRICT mTLS, istio-proxy answers it with a mesh
    certificate. That also explains "PKIX path building failed" in this log, and no truststore change fixes it.
  causes: [operator, plaintext, strimzi-ca]
- lines:
    - An error while trying to determine the active controller
    - An error while trying to determine the quorum leader id
    - An error while trying to determine the possibility of updating Kafka
    - Error while trying to determine the cluster controller from pod
    - 'Reconciliation #...Error determining the active controller'
    - 'Reconciliation #...Error determining the controller quorum leader id'
  says: Strimzi's Cluster Operator got no answer on port 9090 or 9091, so it cannot roll the Kafka nodes safely.
  causes: [operator, server-gone]
- lines:
    - 'Problem: Error getting broker config'
    - 'Problem: Error getting controller config'
    - 'Reconciliation #...failed to connect to zookeeper'
  says: Strimzi's Cluster Operator got no answer from a Kafka or ZooKeeper node.
  normal: for a moment while a node restarts
  causes: [operator, server-gone]
- lines: ['Reconciliation #...Failed to get broker state', Failed to send HTTP request to Kafka Agent]
  says: Strimzi's Cluster Operator could not ask the Kafka agent on port 8443 why a pod is not ready.
  normal: while a node starts
  causes: [server-gone, operator]

# The client's protocol differs from the listener's
- lines: ['Unexpected Kafka request of type ... during SASL handshake']
  says: A client sent a request to a SASL listener without authenticating first.
  causes: [no-sasl]
- lines: ['Unexpected handshake request with client mechanism', 'equest is not valid given the current SASL state', 'Request not valid in current SASL state']
  says: The client tried to authenticate with SASL on a listener that does not use it.
  causes: [unwanted-sasl]
- lines:
    - Client SASL mechanism ... not enabled in the server
    - 'Failed authentication with ...Unsupported SASL mechanism'
    - 'Broker: Unsupported SASL mechanism'
    - broker does not support the requested SASL mechanism
    - UnsupportedSaslMechanismError
  says: The listener does not offer the client's SASL mechanism.
  causes: [other-mechanism]
- lines: ['is SASL missing?', broker might require SASL authentication]
  says: The broker, or a proxy in front of it, closed the connection at the client's first request.
  causes: [no-sasl, plaintext, authorization-policy, server-gone]

# Timeouts. Behind a sidecar the TCP connection always succeeds, so the first request times out instead.
- lines:
    - Connection setup timed out in state
    - due to socket connection setup timeout
    - 'dial tcp ...: i/o timeout'
    - 'dial tcp ...: connect: connection timed out'
    - 'KafkaJSConnectionError: Connection timeout'
    - '"logger":"kafkajs"...Connection timeout'
    - connect ETIMEDOUT
    - Connection attempt timed out
    - 'Connect to ... failed: Connection timed out'
  says: The connection attempt got no answer and was not rejected either, which usually means that its packets are dropped.
  causes: [network-policy, no-service-port, firewall, server-gone]

# Kafka clients
- lines:
    - Bootstrap broker ... disconnected
    - 'requesting ApiVersion: might be caused by'
    - verify that security.protocol is correctly configured
    - 'client has run out of available brokers to talk to: EOF'
    - 'Failed to connect to seed broker...Closed connection'
    - ECONNRESET
    - an immediate EOF, which often means
    - received EOF during api versions discovery
    - broker closed the connection immediately
    - 'at org.apache.kafka.common.network.NetworkReceive.readFrom'
  says: A proxy accepted the connection and then closed it. Run sluice can-connect, or read the logs of the broker and its istio-proxy.
  causes: [plaintext, no-proxy, authorization-policy, identity-rejected, server-gone, out-of-reach, other-tls, no-sasl, guessed-protocol, unregistered, network-policy, headless-ambient, no-hbone, hbone-blocked]
- lines: ['SSL handshake failed...Connection reset by peer', 'SSL handshake failed: Disconnected', socket disconnected before secure TLS connection was established]
  says: The connection was closed during the TLS handshake, before any certificate was checked. A proxy on the way may have closed it.
  causes: [unregistered, other-tls, mtls-to-outside, plaintext, authorization-policy]
- lines: [terminated during authentication]
  says: The broker, or a proxy on the way, closed the connection during the TLS or SASL handshake.
  causes: [mtls-to-outside, other-tls, unregistered, network-policy]
- lines: [Failed to send SSL Close message, WRONG_VERSION_NUMBER]
  says: Only one side uses TLS, or the two sides use different TLS layers.
  causes: [mtls-to-outside, other-tls]
- lines: [SSL handshake failed]
  says: The handshake on an SSL listener failed. Kafka also logs this when mesh identity rejects a connection.
  causes: [untrusted, proxy-certificate, identity-rejected, mtls-to-outside, other-tls]
- lines: [PKIX path building failed]
  says: A Java client does not trust the certificate that it received.
  causes: [untrusted, proxy-certificate]
- lines: ['could not connect to kafka brokers: ']
  says: Koperator could not reach any broker.
  causes: [operator, server-gone]
- lines: ['Received request for api with key 0 (Produce) and unsupported version']
  says: The broker closed the connection, because the client produced with a request version that Kafka 4 no longer supports.
  causes: [old-protocol, old-default, old-client, unlisted-old-producer]
- lines: ['Received request for api with key ... and unsupported version']
  says: The broker closed the connection, because the client used a request version that this Kafka no longer supports.
  causes: [old-protocol, old-default, old-client]
- lines: ['does not support ...with version in range', The broker is too new to support, Required feature not supported by broker]
  says: The client and the broker have no version of a request in common.
  causes: [old-client, new-client, old-protocol]
- lines:
    - client has run out of available brokers to talk to
    - NoBrokersAvailable
    - Unable to bootstrap from
    - 'Connect to ... failed: Connection refused'
    - 'dial tcp ...: connect: connection refused'
    - brokers are down
    - Expected ... brokers but found only
  says: The client could not reach any broker.
  causes: [app-first, init-first, server-gone, plaintext, no-proxy, network-policy]
- lines: [Connection to node -1 ...could not be established]
  says: The address in bootstrap.servers did not respond.
  causes: [server-gone, app-first, no-proxy, plaintext, network-policy]
- lines: [could not be established. ... may not be available]
  says: The node at this address did not respond.
  normal: while servers start or restart
  causes: [server-gone, app-first, unknown-address, no-proxy, network-policy]
- lines: [Timed out waiting for a node assignment]
  says: An admin client timed out before it reached a broker.
  causes: [init-first, operator, empty-check, plaintext, server-gone, network-policy, headless-ambient]
- lines: [not present in metadata after]
  says: The producer got no metadata for this topic. Either the topic does not exist or no broker responded.
  causes: [no-topic, plaintext, server-gone, network-policy]
- lines: [=LEADER_NOT_AVAILABLE]
  says: The topic has no reachable leader.
  normal: for a moment after a topic is created
  causes: [server-gone, unknown-address]
- lines: [Created remote topic]
  says: MirrorMaker created a remote topic to replicate into.
  normal: once per topic
  causes: [mirrored-mirror]
- lines:
    - 'Error: NOT_LEADER_OR_FOLLOWER'
    - NotLeaderOrFollowerException
    - NotLeaderForPartition
    - 'Broker: Not leader for partition'
    - to a replica that is not the leader for some partition
    - This server is not the leader for that topic-partition
  says: The client sent a request to a broker that is not the partition's leader.
  normal: for a moment when brokers restart
  causes: [one-route, shared-address, shared-port, server-gone]
- lines: ['Expiring ... record(s) for', 'Local: Message timed out']
  says: The producer could not deliver records to a partition's leader in time. If only some partitions are affected, check the addresses that their leaders advertise.
  causes: [unreachable-broker, server-gone, network-policy, shared-address, unregistered, headless-ambient, mutual-to-ambient]
- lines: ['Failed to acquire metadata: Local: Broker transport failure', "Failed to resolve '....svc"]
  says: The bootstrap connection may work, but the address that the broker advertises does not.
  causes: [outside-names, not-ready-names, cluster-domain, plaintext]
- lines: ["Failed to resolve '"]
  says: The client's DNS server cannot resolve this hostname.
  causes: [no-gateway, short-name, no-service, not-ready-names, first-port]
- lines: [StoreInitializationException, Timed out waiting for join group to complete]
  says: Schema Registry timed out before it reached Kafka.
  causes: [app-first, plaintext, no-proxy, server-gone]

# Servers
- lines: [Cannot open channel to ... at election address]
  says: A ZooKeeper server cannot reach one of its peers.
  normal: until the other servers have started
  causes: [app-first, localhost-quorum, no-proxy, wrong-member, server-gone, network-policy]
- lines: ['Connection broken for id ...my id =', QuorumCnxManager$RecvWorker.run]
  says: A connection between ZooKeeper servers was closed.
  normal: when one of them restarts
  causes: [localhost-quorum, server-gone, no-proxy]
- lines: [Exception when following the leader]
  says: A ZooKeeper follower lost its leader, or connected before the leader was ready.
  normal: when the leader restarts
  causes: [slow-election, server-gone]
- lines: [Timeout while waiting for epoch from quorum]
  says: The ZooKeeper leader timed out waiting for its followers.
  causes: [impatient, app-first, slow-election]
- lines: ['Have smaller server identifier, so dropping the connection']
  says: Two ZooKeeper servers connected to each other, and one of the two connections was dropped.
  normal: in every election; look further only if a server never rejoins the quorum
  causes: [wildcard]
- lines: [Not sufficient followers synced, 'Shutdown called. For the reason']
  says: The quorum lost its majority.
  causes: [lost-majority, killed]
- lines: [not found! Creating with a reasonable default of, Formatting ... directory]
  says: A server started with an empty data directory.
  normal: on its first start
  causes: [empty-dir]
- lines:
    - 'Timed out waiting for connection while in state: CONNECTING'
    - Timed out waiting for connection to Zookeeper server
  says: The broker timed out connecting to ZooKeeper.
  causes: [app-first, impatient, plaintext, no-proxy, network-policy, server-gone]
- lines: [Session 0x0 for, Unable to read additional data from server sessionid]
  says: ZooKeeper, or a proxy in front of it, closed the connection before a session was established.
  causes: [plaintext, no-proxy, app-first, server-gone]
- lines: ['KeeperErrorCode = ConnectionLoss']
  says: A ZooKeeper client had no connection to a server when it sent a request.
  normal: for a moment when a ZooKeeper server restarts
  causes: [server-gone, app-first, plaintext, no-proxy, network-policy]
- lines: [unable to register with the controller quorum]
  says: The broker could not reach an active controller and gave up.
  causes: [app-first, impatient, cold-start, server-gone, network-policy, headless-ambient, hbone-blocked]
- lines: [Unable to register the broker because the RPC got timed out]
  says: The broker could not reach an active controller.
  normal: while the controllers start
  causes: [cold-start, app-first, server-gone, network-policy]
- lines: [Error contacting service. It is probably not running]
  says: This ZooKeeper server has no quorum.
  normal: while the other servers start
  causes: [cold-start, server-gone]
- lines: ['Expiring session 0x']
  says: ZooKeeper expired a session, because the client sent no heartbeat within the session timeout.
  normal: when a client exits without closing its session
  causes: [old-proxy, server-gone]

# Authorization
- lines: ['Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION']
  says: Kafka denied a broker or controller that is not authenticated.
  causes: [unknown-nodes, unseen-super-user]
- lines: ['Principal = ... is Denied operation = CLUSTER_ACTION']
  says: Kafka denied a broker or controller that is not a super user.
  causes: [no-super-user, joined-super-users]
- lines: [Received cluster authorization error]
  says: A controller denied this node CLUSTER_ACTION, which is fatal. The controller's authorizer log names the principal.
  causes: [node-principal, unknown-nodes, joined-super-users]
- lines: [UNKNOWN_SERVER_ERROR in VOTE response]
  says: >-
    Another controller failed to process this node's vote request. Until a quorum has loaded the ACLs, a controller only
    serves super users, and logs AuthorizerNotReadyException for all others.
  causes: [voter-principal, unknown-nodes, joined-super-users]
- lines: ['Principal = User:ANONYMOUS is Denied']
  says: Kafka denied an unauthenticated client.
  causes: [no-login, unseen-account, blind-builder, no-mapping]
- lines: ['Principal = User:spiffe://... is Denied']
  says: Kafka denied a service account.
  causes: [no-acl, deleted-acl, missing-account, impossible-account, waypoint-identity]
- lines: ['Principal = ... is Denied']
  says: Kafka denied this user.
  causes: [no-acl, acl-address, twice-typed, bare-super-user]
- lines: ['TopicAuthorizationException: Not authorized to access topics:', 'Broker: Topic authorization failed']
  says: Kafka denied the client. The broker's authorizer log shows its principal.
  causes: [no-acl, no-login, unseen-account, missing-account, acl-address, waypoint-identity, partition-acls-off, mistaken-partition]
- lines:
    - 'requirement failed: advertised.listeners '
    - 'requirement failed: controller.listener.names '
    - 'requirement failed: If process.roles contains '
    - 'requirement failed: The listeners config must only contain'
    - 'requirement failed: There must be at least one broker advertised listener'
    - 'requirement failed: broker.id must be'
    - 'Each listener must have a different '
    - 'If you have two listeners on the same port'
    - 'Error creating broker listeners from '
    - 'not found in listener.security.protocol.map'
    - 'Error parsing configuration property ''listener.security.protocol.map'''
    - 'ConfigException: Invalid security protocol '
    - 'ConfigException: Only one of inter.broker.listener.name and'
    - 'ConfigException: You must set `node.id` to the same value'
    - 'ConfigException: If using process.roles, either'
    - 'ConfigException: Duplicate role names'
    - 'ConfigException: Failed to parse ...controller.quorum.'
    - 'ConfigException: Failed to parse voter ID'
    - 'ConfigException: Invalid configuration value for controller.quorum.voters'
    - 'ConfigException: Invalid value ...for configuration node.id'
    - 'ConfigException: Invalid value ...for configuration broker.id'
    - 'ConfigException: Invalid value ...for configuration process.roles'
    - 'ConfigException: Invalid value ...for configuration security.inter.broker.protocol'
    - 'ConfigException: Missing ...node.id'
    - 'ConfigException: Missing ...process.roles'
    - 'ConfigException: Missing ...zookeeper.connect'
    - 'ConfigException: Missing ...controller.listener.names'
    - 'ConfigException: Configuration ''...listeners'' '
    - 'ConfigException: Configuration ''process.roles'' '
    - 'ConfigException: Configuration ''controller.listener.names'' '
  says: Kafka rejected its config at startup. The line names the property.
  causes: [invalid-config]
- lines: [DuplicateBrokerRegistrationException]
  says: Another broker has registered with this node ID.
  normal: for a few seconds after a broker was killed, until its old session expires
  causes: [invalid-config]
- lines: [AuthorizerNotReadyException]
  says: Kafka has not loaded its ACLs yet, which requires a quorum.
  causes: [unknown-nodes, voter-principal, other-authorizer]
- lines: ['SecurityDisabledException: No Authorizer is configured']
  says: No authorizer is configured, so ACLs are disabled.
  causes: [no-authorizer, controllers-differ]
- lines: ['resourceType=TOPIC, resourceName=*, patternType=LITERAL, ..., operation=READ, permissionType=ALLOW']
  says: An ACL allows this user to read every topic.
  normal: for backups, mirrors and consoles
  causes: [reads-all, redundant-acl]
- lines: [Loaded client limits from, Read the limits of clients from]
  says: The broker now applies the client limits in this file.
  normal: whenever the file changes; look further only if a client is not limited
  causes: [idle-limit]
- lines: ['secret "..." not found']
  says: A pod references a Secret that does not exist.
  causes: [no-secret, no-cluster, far-cluster]

# Pods and nodes
- lines: ['The node was low on resource: memory', 'Out of memory: Killed process']
  says: The node ran out of memory.
  causes: [node-heap, no-limit]
- lines: ['Recovering unflushed segment ...__cluster_metadata-', '__cluster_metadata-...Recovering unflushed segment']
  says: Kafka is checking its metadata log.
  normal: at every restart of a KRaft node, even after a clean shutdown
  causes: [unclean-shutdown]
- lines:
    - since no clean shutdown file was found
    - Recovering unflushed segment
    - Exit Code:...137
  says: The server was killed.
  causes: [killed, out-of-memory]
- lines: [There are still ... active connections]
  says: A terminating sidecar waits for its last connection to close.
  normal: until the application has exited
  causes: [idle-tunnel]
- lines: [No space left on device]
  says: A volume is full.
  causes: [snapshots, retention]
- lines: ['java.net.BindException: Address already in use']
  says: Another process is already listening on this port.
  causes: [same-port, reserved]
- lines: ['1/2 ...NotReady', 'failed post-install: ...timed out waiting for the condition', 'failed pre-install: ...timed out waiting for the condition']
  says: A Job does not complete.
  causes: [job, job-fails]
- lines: ['Init:CrashLoopBackOff', 'Init:Error', 'curl: (7) Failed to connect', 'curl: (56) Recv failure']
  says: A command failed to connect. In an init container, it may have run before istio-proxy started.
  causes: [init-first, server-gone, plaintext]
- lines: ['cannot configure ...host because it is not Route or Ingress based listener']
  says: This Strimzi listener type does not accept a host.
  causes: [strimzi-host]

# Replication
- lines: [since there are fewer in-sync replicas than required, 'is insufficient to satisfy the min.isr requirement']
  says: A partition has fewer in-sync replicas than min.insync.replicas, so writes with acks=all fail.
  causes: [unpaced-restart, server-gone]
- lines: ['sync.group.offsets.enabled = false']
  says: MirrorMaker does not commit the offsets of consumer groups in the target of this flow.
  normal: for a disabled flow, or if consumers never move to the target
  causes: [no-offset-sync]

# Generic network errors
- lines: [The server disconnected before a response was received]
  says: The broker, or a proxy in front of it, closed the connection without responding.
  normal: when a broker restarts
  causes: [server-gone, old-client, plaintext, no-proxy, headless-ambient]
- lines: [org.apache.kafka.common.errors.DisconnectException]
  says: The broker, or a proxy in front of it, closed the connection. Check the log of the broker's istio-proxy.
  causes: [plaintext, no-proxy, unknown-address, server-gone, headless-ambient]
- lines: [Connection reset by peer, connection reset by peer]
  says: The peer or its istio-proxy reset the connection. Check the log of that proxy.
  causes: [plaintext, no-proxy, server-gone, unregistered, old-proxy, headless-ambient, hbone-blocked]
- lines: ['write: broken pipe', 'java.io.IOException: Broken pipe', write EPIPE, BrokenPipeError]
  says: The client wrote to a connection that the peer or a proxy had already closed.
  normal: when a server restarts, or once after a connection was idle
  causes: [idle-timeout, server-gone, plaintext, other-tls, no-sasl]
- lines: [java.io.EOFException]
  says: The peer or a proxy closed the connection. The surrounding lines show which connection it was.
  normal: when a server restarts
  causes: [localhost-quorum, slow-election, plaintext]
