# Lines of logs that may have several causes, in the words of those who write them; "..." stands
# for any text. A line that only one rule explains stands in that rule, under signs.
#
# says is what the line means, and causes are in the order of likelihood. normal says when a healthy
# server writes the line, too. Of several that fit, the first counts: what says more stands above
# what says less.

# Proxies
- lines: ['filter_chain_not_found...:9091 ']
  says: Strimzi's port for brokers and operators accepts only mTLS, and was sent something else.
  causes: [operator, plaintext, no-proxy]
- lines: ['filter_chain_not_found...:2888 ', 'filter_chain_not_found...:3888 ']
  says: A port of ZooKeeper's quorum accepts only mTLS, and was sent something else.
  causes: [no-proxy, plaintext]
- lines: [filter_chain_not_found]
  says: A port that accepts only mTLS was sent something else.
  causes: [plaintext, no-proxy, guessed-protocol, unknown-address, other-tls]
- lines: ['UF..."127.0.0.1:...inbound|']
  says: istio-proxy delivers to localhost, as before Istio 1.10, and nobody listens there.
  causes: [localhost-quorum, out-of-reach, server-gone]
- lines: ['delayed connect error: 111']
  says: The request has reached an address where nobody listens.
  causes: [server-gone, out-of-reach, unknown-address, probe]
- lines: ['UF...inbound|']
  says: istio-proxy finds nobody who listens behind it.
  normal: while the server starts
  causes: [out-of-reach, server-gone, probe]
- lines: [BlackHoleCluster]
  says: The client's istio-proxy may send only to what the mesh knows, and this address is not known.
  causes: [unregistered, unknown-address]
- lines: ['UF...outbound|', ' UH ', '"UH"', no_healthy_upstream]
  says: The client's istio-proxy reaches no server of the Service.
  causes: [server-gone, mtls-to-outside, no-service]
- lines: [' UO ', '"UO"', 'upstream_reset_before_response_started{overflow}']
  says: A limit of connections in the mesh is reached.
  causes: [connection-limit]
- lines: ['rbac_access_denied_matched_policy[none]']
  says: There are AuthorizationPolicies for this server, and none allows the client.
  causes: [not-allowed, plaintext, no-proxy]
- lines: ['rbac_access_denied_matched_policy[', 'RBAC: access denied']
  says: An AuthorizationPolicy denies the client; the line names it, as in ns[NAMESPACE]-policy[NAME].
  causes: [http-fields, denied]
- lines: [Incorrect istio-peer-exchange ALPN magic]
  says: One side of a connection has no istio-proxy. By itself this does no harm.
  normal: where clients or servers are outside of the mesh
  causes: [no-proxy, outside-names]
- lines: ['buildSidecarOutboundListeners: ...conflict']
  says: Two Services or ServiceEntries have one TCP port and no addresses of their own, so that only one works.
  causes: [shared-port]
- lines: ['connection_security_policy="none"', 'securityProtocol:PLAINTEXT,principal:User:ANONYMOUS']
  says: Somebody has connected without mTLS, or Kafka was not told who it is.
  normal: of Kafka itself, which knows nobody over plaintext, whatever the mesh knows
  causes: [no-strict, plaintext, no-proxy]
- lines: ["lds: add/update listener '"]
  says: istio-proxy has got a new configuration.
  normal: whenever the mesh changes
  causes: [old-proxy]
- lines: ['Startup probe failed: ...connection refused']
  says: The kubelet asks a container in vain whether it has started.
  normal: while it starts
  causes: [stuck-sidecar, probe]
- lines: ['Readiness probe failed: ...dial tcp ']
  says: The kubelet's readiness probe could not connect to the container.
  normal: while the container starts or stops
  causes: [server-gone, out-of-reach]
- lines: ['Liveness probe failed: ...dial tcp ']
  says: The kubelet's liveness probe could not connect to the container. Repeated failures restart it.
  causes: [early-liveness-probe, server-gone, out-of-reach]

# Names and controllers
- lines:
    - java.net.UnknownHostException
    - Couldn't resolve server
    - ': no such host'
    - "server can't find ...NXDOMAIN"
    - No resolvable bootstrap urls
    - Error connecting to node
    - 'Cannot open channel to ...<unresolved>'
  says: A name is not known.
  causes: [not-ready-names, no-service, wrong-member, first-port]
- lines: ['RaftManager ...could not be established']
  says: A node does not reach a controller.
  normal: until the others have started
  causes: [server-gone, app-first, not-ready-names, wrong-member, localhost-quorum]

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

# Clients of Kafka
- lines:
    - Bootstrap broker ... disconnected
    - 'requesting ApiVersion: might be caused by'
    - verify that security.protocol is correctly configured
    - 'client has run out of available brokers to talk to: EOF'
    - 'Failed to connect to seed broker...Closed connection'
    - ECONNRESET
    - an immediate EOF, which often means
    - received EOF during api versions discovery
    - 'at org.apache.kafka.common.network.NetworkReceive.readFrom'
  says: A proxy accepted the connection and then closed it. Run sluice can-connect, or read the logs of the broker and its istio-proxy.
  causes: [plaintext, no-proxy, authorization-policy, identity-rejected, server-gone, out-of-reach, other-tls, guessed-protocol]
- lines: [terminated during authentication, Failed to send SSL Close message, WRONG_VERSION_NUMBER]
  says: One side speaks TLS, and the other does not, or another.
  causes: [mtls-to-outside, other-tls]
- lines: [SSL handshake failed]
  says: The handshake on an SSL listener failed. Kafka also logs this when mesh identity rejects a connection.
  causes: [untrusted, proxy-certificate, identity-rejected, mtls-to-outside, other-tls]
- lines: [PKIX path building failed]
  says: A Java client does not trust the certificate that it received.
  causes: [untrusted, proxy-certificate]
- lines: ['could not connect to kafka brokers: ']
  says: Koperator has reached no broker.
  causes: [operator, server-gone]
- lines: ['Received request for api with key ... and unsupported version']
  says: A client sends a request that this version of Kafka no longer has, and was cut off.
  causes: [old-protocol, old-default, old-client]
- lines: ['does not support ...with version in range', The broker is too new to support, Required feature not supported by broker]
  says: Client and broker have no version of a request in common.
  causes: [old-client, new-client, old-protocol]
- lines:
    - client has run out of available brokers to talk to
    - NoBrokersAvailable
    - 'Connect to ... failed: Connection refused'
    - 'dial tcp ...: connect: connection refused'
    - brokers are down
    - Expected ... brokers but found only
  says: The client has reached no broker.
  causes: [app-first, init-first, server-gone, plaintext, no-proxy]
- lines: [Connection to node -1 ...could not be established]
  says: Nobody answers at the address in bootstrap.servers.
  causes: [server-gone, app-first, no-proxy, plaintext]
- lines: [could not be established. ... may not be available]
  says: Nobody answers at this address.
  normal: while servers start or restart
  causes: [server-gone, app-first, unknown-address, no-proxy]
- lines: [Timed out waiting for a node assignment]
  says: An admin client has reached no broker in time.
  causes: [init-first, operator, empty-check, plaintext, server-gone]
- lines: [not present in metadata after]
  says: The producer has not learnt of this topic, since it does not exist or no broker has answered.
  causes: [no-topic, plaintext, server-gone]
- lines: [=LEADER_NOT_AVAILABLE]
  says: The topic has no leader that can be reached.
  normal: for a moment when a topic is new
  causes: [server-gone, unknown-address]
- lines: [Created remote topic]
  says: MirrorMaker has made a topic for its copies of another one.
  normal: once for each topic
  causes: [mirrored-mirror]
- lines: ['Error: NOT_LEADER_OR_FOLLOWER']
  says: The client asks a broker that does not lead this partition.
  normal: for a moment when brokers restart
  causes: [one-route, server-gone]
- lines: ['Failed to acquire metadata: Local: Broker transport failure', "Failed to resolve '....svc"]
  says: The first connection may work, and the address that the broker then tells does not.
  causes: [outside-names, not-ready-names, plaintext]
- lines: ["Failed to resolve '"]
  says: The DNS that the client asks does not know this name.
  causes: [no-gateway, no-service, not-ready-names, first-port]
- lines: [StoreInitializationException, Timed out waiting for join group to complete]
  says: Schema Registry has not reached Kafka in time.
  causes: [app-first, plaintext, no-proxy, server-gone]

# Servers
- lines: [Cannot open channel to ... at election address]
  says: A server of ZooKeeper does not reach another one.
  normal: until the others have started
  causes: [app-first, localhost-quorum, no-proxy, wrong-member, server-gone]
- lines: ['Connection broken for id ...my id =', QuorumCnxManager$RecvWorker.run]
  says: A connection between servers of ZooKeeper was cut.
  normal: when one of them restarts
  causes: [localhost-quorum, server-gone, no-proxy]
- lines: [Exception when following the leader]
  says: A server of ZooKeeper has lost its leader, or has come too early.
  normal: when the leader restarts
  causes: [slow-election, server-gone]
- lines: [Timeout while waiting for epoch from quorum]
  says: The leader of ZooKeeper has waited in vain for its followers.
  causes: [impatient, app-first, slow-election]
- lines: ['Have smaller server identifier, so dropping the connection']
  says: Of two connections between servers of ZooKeeper one is kept.
  normal: always; where a server never rejoins the quorum there is another cause
  causes: [wildcard]
- lines: [Not sufficient followers synced, 'Shutdown called. For the reason']
  says: The quorum has lost its majority.
  causes: [lost-majority, killed]
- lines: [not found! Creating with a reasonable default of, Formatting ... directory]
  says: A server has started without data.
  normal: at its first start
  causes: [empty-dir]
- lines:
    - 'Timed out waiting for connection while in state: CONNECTING'
    - Timed out waiting for connection to Zookeeper server
  says: The broker has reached no ZooKeeper in time.
  causes: [app-first, impatient, plaintext, no-proxy, server-gone]
- lines: [Session 0x0 for, Unable to read additional data from server sessionid]
  says: ZooKeeper, or a proxy before it, has cut the connection before there was a session.
  causes: [plaintext, no-proxy, app-first, server-gone]
- lines: [unable to register with the controller quorum]
  says: The broker has reached no controller that leads, and gives up.
  causes: [app-first, impatient, cold-start, server-gone]
- lines: [Unable to register the broker because the RPC got timed out]
  says: The broker has not reached a controller that leads.
  normal: while the controllers start
  causes: [cold-start, app-first, server-gone]
- lines: [Error contacting service. It is probably not running]
  says: This server of ZooKeeper has no quorum.
  normal: while the others start
  causes: [cold-start, server-gone]
- lines: ['Expiring session 0x']
  says: A client of ZooKeeper has not been heard for the time of its session.
  normal: when a client ends without a farewell
  causes: [old-proxy, server-gone]

# Who may do what
- lines: ['Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION']
  says: Kafka refuses a broker or controller, because it does not know who that is.
  causes: [unknown-nodes, unseen-super-user]
- lines: ['Principal = ... is Denied operation = CLUSTER_ACTION']
  says: Kafka refuses a broker or controller, because it is no super user.
  causes: [no-super-user, joined-super-users]
- lines: [Received cluster authorization error]
  says: A controller denied this node CLUSTER_ACTION, which is fatal. The controller's authorizer log names the principal.
  causes: [node-principal, unknown-nodes, joined-super-users]
- lines: ['Principal = User:ANONYMOUS is Denied']
  says: Kafka refuses a client that has not logged in.
  causes: [no-login, unseen-account, blind-builder, no-mapping]
- lines: ['Principal = User:spiffe://... is Denied']
  says: Kafka refuses a service account.
  causes: [no-acl, deleted-acl, missing-account, impossible-account]
- lines: ['Principal = ... is Denied']
  says: Kafka refuses this user.
  causes: [no-acl, acl-address, twice-typed]
- lines: ['TopicAuthorizationException: Not authorized to access topics:']
  says: Kafka refuses the client. The broker's authorizer logs as whom it knows him.
  causes: [no-acl, no-login, unseen-account, missing-account, acl-address]
- lines: [AuthorizerNotReadyException]
  says: Kafka has not loaded its ACLs yet, for which there has to be a quorum.
  causes: [unknown-nodes, other-authorizer]
- lines: ['SecurityDisabledException: No Authorizer is configured']
  says: ACLs are off.
  causes: [no-authorizer, controllers-differ]
- lines: ['resourceType=TOPIC, resourceName=*, patternType=LITERAL, ..., operation=READ, permissionType=ALLOW']
  says: An ACL lets this user read every topic.
  normal: for backups, mirrors and consoles
  causes: [reads-all, redundant-acl]
- lines: [Read the limits of clients from]
  says: The broker limits clients by this file from now on.
  normal: whenever it changes; where a client is not limited there is another cause
  causes: [idle-limit]
- lines: ['secret "..." not found']
  says: A pod wants a Secret that is not there.
  causes: [no-secret, no-cluster, far-cluster]

# Pods and nodes
- lines: ['The node was low on resource: memory', 'Out of memory: Killed process']
  says: The node has run out of memory.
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
- lines: [No space left on device]
  says: A volume is full.
  causes: [snapshots, retention]
- lines: ['java.net.BindException: Address already in use']
  says: Somebody else listens on this port already.
  causes: [same-port, reserved]
- lines: ['1/2 ...NotReady', 'failed post-install: ...timed out waiting for the condition', 'failed pre-install: ...timed out waiting for the condition']
  says: A Job does not end.
  causes: [job, job-fails]
- lines: ['Init:CrashLoopBackOff', 'Init:Error', 'curl: (7) Failed to connect', 'curl: (56) Recv failure']
  says: A command has reached nobody. In an init container it may have run before istio-proxy.
  causes: [init-first, server-gone, plaintext]
- lines: ['cannot configure ...host because it is not Route or Ingress based listener']
  says: This type of listener of Strimzi takes no host.
  causes: [strimzi-host]

# What anybody may say
- lines: [The server disconnected before a response was received]
  says: The broker, or a proxy before it, has cut the connection instead of an answer.
  normal: when a broker restarts
  causes: [server-gone, old-client, plaintext, no-proxy]
- lines: [org.apache.kafka.common.errors.DisconnectException]
  says: The broker, or a proxy before it, has cut the connection. The log of the broker's istio-proxy says more.
  causes: [plaintext, no-proxy, unknown-address, server-gone]
- lines: [Connection reset by peer, connection reset by peer]
  says: The other side, or its istio-proxy, has cut the connection. The log of that proxy says more.
  causes: [plaintext, no-proxy, server-gone, old-proxy]
- lines: [java.io.EOFException]
  says: The other side, or a proxy, has closed the connection. The lines around it say of what.
  normal: when a server restarts
  causes: [localhost-quorum, slow-election, plaintext]
