# Causes that concern Sluice's broker plugin and admission policies, in the format of causes.yaml.
# All files share one set of names.

identity-rejected:
  title: A mesh identity listener rejected the connection
  look: kubectl logs --tail=-1 BROKER | grep 'Refused a connection'
  shows: the client's address and a reason
  fix: Run sluice diagnose on the broker's log to get the fix for that reason.
loopback-client:
  title: A tool or probe in the broker's pod, or kubectl port-forward, connects to localhost
  look: kubectl get pod POD -o yaml | grep -E 'localhost|127.0.0.1'
  shows: the probe or sidecar that connects; no match points to kubectl exec or port-forward
  fix: Run the tool in another pod of the mesh, or connect to another broker's hostname. Use tcpSocket for probes.
identity-label:
  rules: [identity/headerless-listener]
identity-filter:
  title: The port has no identity EnvoyFilter
  look: kubectl get envoyfilters -A
  shows: no Sluice filter for the listener's port
  fix: Add the port to the chart's settings.identity.ports, or apply the output of sluice identity filter.
bypassed-sidecar:
  title: The connection bypassed the broker's istio-proxy
  look: kubectl describe pod POD | grep -E '^IP:|^  istio-proxy:|InboundPorts'
  shows: no istio-proxy, an excluded port, or that the rejected address is the pod's own IP
  fix: Inject the sidecar and let it intercept the port. Tools in the broker's pod must connect to another broker.
stale-secret:
  title: The broker's istio-proxy still has a secret that was rotated out or replaced
  look: kubectl get pods -o custom-columns=POD:.metadata.name,STARTED:.status.startTime
  shows: Kafka pods that started before the last change of the Secret sluice-identity
  fix: |
    The proxy reads the secret only at startup, and a rolling restart can get stuck. Follow
    https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#brokers-reject-connections-with-wrong-secret
proxy-without-secret:
  title: The broker's istio-proxy was not given the secret
  look: kubectl describe pod POD | grep "in secret 'sluice-identity'"
  shows: no environment variable from that Secret
  fix: Recreate the pod so that the webhook patches it, or set the variable as docs/plugin.md describes.
foreign-header:
  title: The header did not come from Sluice's EnvoyFilter
  look: kubectl get envoyfilters,destinationrules -A -o yaml | grep -iE '^    name:|proxy_?protocol'
  shows: another source of PROXY headers, or no Sluice filter for the port
  fix: Turn off the PROXY protocol in other filters and load balancers for this port. If there are none, investigate the client; it may be forging headers.
overloaded-pod:
  title: The broker or its istio-proxy is overloaded
  look: kubectl top pod POD --containers
  shows: a container at its CPU limit
  fix: Give that container more CPU.
trust-domain:
  rules: [identity/trust-domain-mismatch]
  look: kubectl get configmap istio -n istio-system -o yaml | grep -A2 trustDomain
  shows: a trust domain that the broker config lacks; otherwise the client is from another mesh
unusable-spiffe-id:
  title: The certificate does not have exactly one SPIFFE ID in Istio's format
  look: kubectl exec CLIENT -c istio-proxy -- pilot-agent request GET certs
  shows: several URI SANs, or one that is not spiffe://TRUST-DOMAIN/ns/NAMESPACE/sa/SERVICE-ACCOUNT
  fix: Configure the certificate issuer to set one URI SAN in that format.

unreadable-secret:
  title: The Secret sluice-identity is missing, not mounted, or invalid
  look: kubectl describe secret sluice-identity
  shows: no Secret, no key named current, or a value of the wrong length
  fix: Restore the Secret with the value that running proxies have, and mount it at sluice.identity.secret.directory. For a new cluster, create it with sluice identity secret.
unreadable-certificates:
  title: The certificate files from istio-proxy are missing or inconsistent
  look: kubectl logs --tail=-1 POD | grep -E 'the certificates in|sluice.identity.tls.directory'
  shows: an error with no successful reload after it
  fix: If the error persists, make sure that the proxy's OUTPUT_CERTS and sluice.identity.tls.directory are the same volume, and that Kafka can read it.
istio-server-name:
  title: The broker's JVM rejects Istio's SNI
  look: kubectl logs --tail=-1 POD | grep 'Illegal server name'
  shows: the plugin's warning at startup
  fix: Add -Djdk.tls.server.disableExtensions=server_name to the broker's KAFKA_OPTS.
plugin-property:
  title: A plugin property is misspelled, missing or invalid
  look: kubectl logs --previous POD | grep ConfigException
  shows: the property and what is wrong with it
  fix: Correct the property. They are listed in docs/plugin.md.
zookeeper-authorizer:
  title: The broker config still names the authorizer for ZooKeeper mode
  look: kubectl get pods,configmaps -o yaml | grep CountingAclAuthorizer
  shows: the value of authorizer.class.name
  fix: Set authorizer.class.name to dev.sluice.kafka.CountingAuthorizer.
builder-without-engine:
  title: MeshPrincipalBuilder is set for a listener that does not use mesh identity
  look: kubectl get pods,configmaps -o yaml | grep -iE -A1 'principal.builder.class|ssl.engine.factory|protocol.map'
  shows: a builder for all listeners, or for one without SSL and the plugin's engine factory
  fix: Set listener.name.LISTENER.principal.builder.class only for SSL listeners that have the plugin's ssl.engine.factory.class.
missing-self:
  title: The broker config lacks sluice.identity.self
  look: kubectl get pods,configmaps -o yaml | grep -i 'sluice.identity.self'
  shows: no match
  fix: Set sluice.identity.self to the SPIFFE ID of the node's service account.
shared-hostname:
  title: The broker config addresses nodes by the name of a headless Service
  look: kubectl get pods,configmaps -o yaml | grep -iE -A1 'quorum.(bootstrap.servers|voters)|advertised'
  shows: the hostname from the log line
  fix: List each node by its own hostname, such as kafka-0.kafka-headless.
interface-lookup:
  title: The operating system failed the interface lookup
  look: kubectl logs --tail=-1 POD | grep -A3 'is an address of this machine'
  shows: a SocketException with the reason, such as too many open files
  fix: Fix the error in that exception and restart the pod.
unlisted-server:
  title: The other node runs under a different service account
  look: kubectl get pods -o custom-columns=POD:.metadata.name,ACCOUNT:.spec.serviceAccountName
  shows: Kafka nodes with different service accounts
  fix: If the SPIFFE ID in the line belongs to this cluster, add it to sluice.identity.tls.server.ids.

outdated-plugin:
  rules: [identity/plugin-pinned]
  title: The plugin is older than the Kafka that runs it
  look: kubectl logs --tail=-1 POD | grep 'at dev.sluice.kafka'
  shows: stack frames of Sluice's plugin
  fix: Upgrade Sluice and recreate the pod. In manifests written by sluice inject, update the plugin's image. If the error remains, report it with the stack trace.
feature-off:
  rules: [identity/feature-off]
  look: kubectl logs --tail=-1 POD | grep -E 'Old producers are not translated|Partition ACLs are turned off|The audit log is turned off'
  shows: the reason, such as the Kafka version
audit-output:
  title: The audit log's file or stream is full, slow or not writable
  look: kubectl logs --tail=-1 POD | grep 'The audit log is'
  shows: the error of the operating system, or that the output is too slow
  fix: Give sluice.audit.file a writable directory with free space. Without that property, check the disk on which the node keeps container logs. The log resumes without a restart.
old-producer-frame:
  title: The producer sent a malformed request, or one that exceeds the plugin's bounds
  look: kubectl logs --tail=-1 POD | grep 'Closed a connection of old producer'
  shows: the service account and the reason
  fix: For a request that is too large, lower the producer's batch size, or raise sluice.old.producers.request.max.bytes or sluice.old.producers.decompressed.max.bytes. Otherwise fix or upgrade the producer.
unlisted-old-producer:
  title: The client only produces, and the broker does not translate its requests
  look: kubectl get pods,configmaps -o yaml | grep -iE -A1 'sluice.old.producers'
  shows: no entry for the client's service account
  fix: Upgrade the client. If that is not possible, add its service account to the setting identity.oldProducers, as docs/old-producers.md describes. That needs mesh identity, and does not help consumers.
partition-acls-off:
  rules: [acl/partition-acls-off]
  title: The client has a partition grant, and the broker has partition ACLs off
  look: sluice who-can --all --live
  shows: a grant on a name such as orders#3, and a warning that partition ACLs are off
mistaken-partition:
  rules: [acl/mistaken-partition]
  look: sluice who-can --all --live
  shows: "an ACL on a topic with # in its name"
series-limit:
  title: The node, or one client, has reached its limit of metric series
  look: kubectl logs --tail=-1 POD | grep sluice.clients.series
  shows: the current limit; one client gets a tenth of it
  fix: Raise sluice.clients.series in the broker config.
first-use-limit:
  title: A client uses many generated names, or a name that cannot be logged
  look: kubectl logs --tail=-1 POD | sluice acl learn --to list -
  shows: warnings about names that look generated
  fix: Raise sluice.clients.learn.limit in the broker config, or write the ACLs of that client yourself.
unread-limits:
  rules: [identity/limits-without-effect]
duplicate-plugin:
  title: Two class loaders have loaded the plugin
  look: kubectl exec POD -- find / -name 'sluice-principal*.jar'
  shows: more than one jar, or one in another plugin's directory
  fix: Keep one copy of the jar, on Kafka's classpath.
rejected-mbean:
  title: The JVM rejected an MBean
  look: kubectl logs --tail=-1 POD | grep -A3 'Cannot register dev.sluice.kafka'
  shows: a JMX exception with the reason
  fix: Report the line and the exception as a Sluice bug.

webhook-unavailable:
  title: The Sluice webhook was unavailable when the pod was created
  look: kubectl get pods -A -l app.kubernetes.io/name=sluice
  shows: no ready webhook pod, or one that started after the event
  fix: |
    Restore the webhook and confirm with sluice verify. A denied pod is retried with backoff;
    annotating its StatefulSet triggers a retry now. Recreate a pod that was admitted unpatched.
protected-label:
  title: The labels select the EnvoyFilter that the broker depends on
  look: kubectl get pod POD --show-labels
  shows: labels named sluice.dev/identity-PORT
  fix: Change the pod template instead, and let the pod be replaced.
protected-filter:
  title: Brokers may still depend on the EnvoyFilter
  look: kubectl get pods -A -l sluice.dev/identity-PORT
  shows: the pods that use the filter for that port
  fix: Once no pod uses the filter, annotate it with sluice.dev/unused=true and delete it. Create a separate filter for another port.
protected-secret:
  title: Brokers may still depend on the Secret
  look: kubectl get pods --show-labels | grep sluice.dev/identity-
  shows: the pods that use the Secret
  fix: To change the value, rotate it as docs/identity.md describes. Once no pod uses the Secret, annotate it with sluice.dev/unused=true and delete it.
allow-in-annotation:
  rules: [acl/allow-in-annotation]
  look: kubectl get roles,rolebindings -A -o yaml | sluice check -
  shows: acl/allow-in-annotation
kafka-cluster-role:
  rules: [acl/cluster-role]
  look: kubectl get clusterroles -o yaml | sluice check -
  shows: acl/cluster-role
invalid-role:
  rules: [acl/invalid-role]
  look: kubectl get roles,rolebindings -A -o yaml | sluice check -
  shows: acl/invalid-role
undelegated-name:
  title: The name is not delegated to the Role's namespace
  look: sluice acl status -n NAMESPACE
  shows: a binding that is requested, refused or partly applied, and the owner of the name
  fix: Ask the namespace that owns the name to approve the request, as in docs/teams.md. If none does, ask Kafka's administrators to grant it.
delegation-to-missing-namespace:
  rules: [acl/missing-namespace]
  look: sluice acl status -n NAMESPACE
  shows: that your name belongs to a misspelled or deleted namespace
overlapping-delegation:
  rules: [acl/overlapping-delegation]
  look: sluice audit -n KAFKA_NAMESPACE
  shows: two namespaces that may grant the same names
role-outside-kafka:
  rules: [acl/role-outside-kafka-namespace]
  look: kubectl describe rolebinding NAME
  shows: an Event that says only Kafka's namespace may grant this
broad-role:
  rules: [acl/broad-role]
  look: kubectl get roles,rolebindings -A -o yaml | sluice check -
  shows: acl/broad-role

controller-cut-off:
  title: A policy of the brokers does not admit the Roles controller
  rules: [acl/controller-cut-off]
  look: sluice audit
  shows: a blocked connection from the controller's Deployment
controller-without-brokers:
  title: No broker is ready
  look: kubectl get pods -n NAMESPACE
  shows: no ready broker in the namespace that the line names
  fix: Start the brokers. The controller retries every few seconds.
