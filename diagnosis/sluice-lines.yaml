# Lines from Sluice's broker plugin and admission policies, in the format of lines.yaml. They take
# precedence over that file. sources_test.go fails if a message in the sources is not recognized.
# When a message is reworded, keep its old text here: brokers run older plugins until they restart.

# Connections that the plugin rejects
- lines: ['Refused a connection from 127.0.0.1: no-header:', 'Refused a connection from 0:0:0:0:0:0:0:1: no-header:']
  says: A client connected over localhost, which bypasses istio-proxy, so it has no mesh identity.
  causes: [loopback-client]
- lines: ['no-header: it did not begin with the header that the proxy writes']
  says: A connection reached a mesh identity listener without the PROXY header.
  causes: [identity-label, identity-filter, bypassed-sidecar]
- lines: ['wrong-secret: its header']
  says: The secret in the PROXY header matches neither the broker's current nor its previous secret.
  causes: [stale-secret, foreign-header]
- lines: ['no-secret: its header']
  says: The PROXY header has no secret, so the broker does not trust it.
  causes: [proxy-without-secret, foreign-header]
- lines: ['local: its header', 'not-tcp: its header', 'malformed: its header', 'too-long: its header']
  says: The broker received a PROXY header that it cannot use.
  causes: [foreign-header]
- lines: ['too-slow: its header']
  says: The PROXY header did not arrive in full before the timeout.
  causes: [overloaded-pod, foreign-header]
- lines: ['no-id: the proxy has no SPIFFE id']
  says: The broker's istio-proxy passed on no client identity, usually because the client connected without Istio mTLS. A mesh identity listener rejects that even in PERMISSIVE mode.
  causes: [no-proxy, plaintext, hbone-filter, no-hbone, unknown-address]
- lines: ['foreign-trust-domain: the client']
  says: The broker does not accept the trust domain in the client's certificate.
  causes: [trust-domain]
- lines: ['several-ids: the client', 'malformed-id: the client', 'no-service-account: the client']
  says: The broker cannot derive a principal from the client's certificate.
  causes: [unusable-spiffe-id]
- lines: ['Refused ... more connections without logging each', 'Refused ... more connections, too many to say why']
  says: The plugin rejected more connections than it logs per minute.
  causes: [identity-rejected]

# Plugin config
- lines: ['for configuration sluice.identity.secret.directory:', Cannot read the secrets again]
  says: The plugin cannot read the header secret. A running broker keeps the last values; a new one does not start.
  causes: [unreadable-secret]
- lines: ['for configuration sluice.identity.tls.directory:', Cannot use the certificates in]
  says: The plugin cannot load the mesh certificates. A running broker keeps the last ones, which will expire; a new one does not start.
  causes: [unreadable-certificates]
- lines: [Clients with a sidecar will fail with ... because the JDK rejects the SNI]
  says: The broker terminates Istio mTLS itself, and its JVM rejects the server name that sidecars send.
  causes: [istio-server-name]
- lines: [Read the certificates in ... again]
  says: The plugin reloaded the mesh certificates.
  normal: whenever Istio rotates them
  causes: [unreadable-certificates]
- lines: ['for configuration sluice.', 'Missing required configuration "sluice.', 'Unknown property ...; valid properties are ', 'There is no property ...; there are ']
  says: The broker does not start because of a plugin property.
  causes: [plugin-property]
- lines: ['this Kafka has no kafka.security.authorizer.AclAuthorizer']
  says: The broker does not start, because CountingAclAuthorizer needs ZooKeeper mode, which Kafka 4 removed.
  causes: [zookeeper-authorizer]
- lines:
    - which cannot carry mesh identity
    - 'did not authenticate the client: set its ssl.engine.factory.class'
    - the listener has another ssl.engine.factory.class
    - which does not carry the mesh's identity
    - has no proof of who the client is
  says: The listener closes every connection, because MeshPrincipalBuilder gets no identity from it.
  causes: [builder-without-engine]
- lines: ['This node connects to itself, as']
  says: The node's connections to itself bypass istio-proxy and will be rejected.
  causes: [missing-self]
- lines: [resolves to both this node and other nodes, is the name of this node and of others]
  says: A hostname resolves to this node and to others. Connections that pick this node fail and are retried.
  causes: [shared-hostname]
- lines: [Cannot tell whether ... is an address of this machine]
  says: The plugin could not list the pod's network interfaces, so the node's connections to itself may be rejected.
  causes: [interface-lookup]
- lines: ["which is neither this node's own id nor among"]
  says: This node rejected the certificate of another Kafka node.
  causes: [unlisted-server]
- lines: ["Cannot create Kafka's default principal builder"]
  says: Mesh identity listeners cannot work, because this Kafka changed the class that serializes principals.
  causes: [outdated-plugin]

# Client metrics and limits
- lines:
    - 'NoClassDefFoundError: org/apache/kafka/common/utils/AppInfoParser'
    - 'NoClassDefFoundError: org/apache/kafka/common/utils/Sanitizer'
  says: A plugin uses an internal class that Kafka 4.4 moved.
  causes: [outdated-plugin]
- lines: [Clients are not counted any more]
  says: The plugin stopped counting after an error. Authorization and limits are unaffected.
  causes: [outdated-plugin]
- lines: ['unknown part of a quota: ']
  says: The plugin could not apply a Kafka quota because it does not know the entity type.
  causes: [outdated-plugin]
- lines: [Reached the maximum number of client counters, Clients do more than is counted in detail]
  says: Some client activity is counted under the label "other".
  causes: [series-limit]
- lines: [The log of first uses is incomplete]
  says: The plugin does not log every permission that clients use, so sluice acl learn will miss some.
  causes: [first-use-limit]
- lines: [The client limits file ... does not exist]
  says: The broker has no limits file, so only quotas set in Kafka apply.
  normal: when the optional limits ConfigMap does not exist
  causes: [unread-limits]
- lines: ['is already registered: the plugin was loaded twice', 'is registered already: the plug-in was loaded twice']
  says: Some of the plugin's metrics are missing.
  causes: [duplicate-plugin]
- lines: ['Cannot register dev.sluice.kafka:']
  says: One of the plugin's metrics is missing. The broker is otherwise unaffected.
  causes: [rejected-mbean]

# Admission policies
- lines: ['requests mesh identity, but the Sluice webhook did not respond', 'is to take the identity of the mesh, and Sluice']
  says: The policy sluice-identity-required denied a Kafka pod that requested mesh identity and was not patched.
  causes: [webhook-unavailable]
- lines: [Sluice did not see the pod]
  says: The pod was not patched. Depending on guard.action, it was denied or admitted as it was.
  causes: [webhook-unavailable]
- lines: [The labels sluice.dev/identity-PORT cannot be changed, The labels sluice.dev/identity-PORT make]
  says: The policy sluice-identity-labels denied a change to a running pod's identity labels.
  causes: [protected-label]
- lines:
    - Deleting this EnvoyFilter makes brokers
    - This EnvoyFilter cannot be edited
    - Brokers whose pods have the label of this filter
    - This filter is not edited while pods rely on it
  says: The policy sluice-identity-filters denied deleting or editing an identity EnvoyFilter.
  causes: [protected-filter]
- lines: [Brokers in this namespace use this Secret, By this Secret the brokers in the namespace]
  says: The policy sluice-identity-secrets denied deleting the header secret.
  causes: [protected-secret]

# Events of the Roles controller
- lines: ['AllowInAnnotation...Kafka cluster ']
  says: The controller ignored an Allow ACL in a Role's annotation.
  causes: [allow-in-annotation]
- lines: ['ClusterRoleIgnored...Kafka cluster ']
  says: The controller ignored the Kafka rules of a ClusterRole.
  causes: [kafka-cluster-role]
- lines: ['InvalidRole...Kafka cluster ']
  says: A part of a Role or RoleBinding is invalid, and grants nothing.
  causes: [invalid-role]
- lines: ['NotDelegated...Kafka cluster ']
  says: A Role grants something that its namespace may not grant.
  causes: [undelegated-name, role-outside-kafka, delegation-to-missing-namespace]
- lines: ['Kafka cluster ...: Kafka has ... may Delete topic']
  says: A Role lets an account delete a topic.
  normal: for the team that owns the topic
  causes: [overlapping-delegation]
- lines: ['Kafka cluster ...: Kafka has ... may ... all topics']
  says: A Role grants an operation on every topic.
  normal: for backups, mirrors and consoles
  causes: [broad-role]

# Old producers and partition ACLs
- lines: ['Old producers are not translated:']
  says: The plugin turned off the translation of old Produce requests, so Kafka 4 disconnects those producers.
  causes: [feature-off]
- lines: ['Partition ACLs are turned off:']
  says: The plugin turned off partition ACLs, so grants on names such as orders#3 allow nothing on this broker.
  causes: [feature-off]
- lines: ['The audit log is turned off:']
  says: This node writes no audit log. It still serves requests.
  causes: [feature-off, audit-output]
- lines: ['The audit log is incomplete:']
  says: The node stopped before it had written its last audit events.
  causes: [audit-output]
- lines: ['Closed a connection of old producer']
  says: The plugin could not translate a request, and closed that connection only.
  causes: [old-producer-frame]
- lines: [Partition grants do not count for a request whose partitions cannot be read]
  says: The plugin could not read which partitions a request names, so only ACLs on whole topics applied to it.
  causes: [outdated-plugin]

# The Roles controller
- lines: ['no broker responds in namespace ...; check that they run']
  says: The Roles controller cannot reach Kafka, so deleted RoleBindings are not revoked.
  causes: [controller-cut-off, controller-without-brokers]
