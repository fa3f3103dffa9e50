# What may be behind a line that has several causes, by the names that lines.yaml uses.
#
# rules are those that find it in manifests; title may be left out where there is one. look is a
# command that decides whether it is this cause, and shows what one sees if it is; without them it is
# sluice check. Where no rule finds the cause, fix says what to do.

plaintext:
  title: The client's istio-proxy sends plaintext
  rules: [mesh/headless-without-destination-rule, mesh/destination-rule-without-mtls, mesh/clients-without-mtls]
  look: kubectl get destinationrules -A -o custom-columns=HOST:.spec.host,TLS:.spec.trafficPolicy.tls.mode
  shows: no line with the host of the Service that the client dials, or DISABLE in it
no-proxy:
  title: The client has no istio-proxy, or bypasses it
  rules: [mesh/opted-out-in-strict-namespace, mesh/port-excluded-from-proxy, mesh/host-network, mesh/proxy-user]
  look: kubectl describe pods -A | grep -E '^Name:|^  istio-proxy:|/exclude'
  shows: no istio-proxy below the name of the client's pod, or an annotation with the port or address
unknown-address:
  title: The client dials an IP address that no Service has
  rules: [mesh/pod-ip-advertised, mesh/host-port]
  look: kubectl get pods -o yaml | grep -iE -A3 'advertised|hostPort'
  shows: an IP address, status.podIP, status.hostIP or a hostPort
guessed-protocol:
  rules: [mesh/service-port-without-protocol]
  look: kubectl get services -o yaml | grep -A3 'port:'
  shows: a name without tcp-, and no appProtocol; the line is of the client's own istio-proxy
mtls-to-outside:
  title: The client's istio-proxy speaks mTLS to a server without one
  rules: [mesh/client-cut-off]
  look: kubectl get destinationrules -A -o custom-columns=HOST:.spec.host,TLS:.spec.trafficPolicy.tls.mode
  shows: ISTIO_MUTUAL for the server's host, or for a wide one such as *.local
other-tls:
  title: The client and the server speak different TLS
  rules: [mesh/tls-inside-tls]
  look: kubectl get pods -o yaml | grep -iE -A1 'security.protocol'
  shows: SSL on one side and PLAINTEXT on the other
untrusted:
  title: One side does not trust the certificate of the other
  look: kubectl logs --tail=-1 POD | grep -E 'PKIX|certificate'
  shows: PKIX path building failed, certificate_unknown or No subject alternative names
  fix: Give the trust store the authority that signed the certificate, and the certificate the name that clients dial.
proxy-certificate:
  title: A TLS client outside the mesh received the certificate of the server's istio-proxy
  look: kubectl get peerauthentications -A
  shows: STRICT for the server, while the client's pod has no istio-proxy
  fix: Add the client to the mesh. Changing its truststore does not help, because the proxy also requires a mesh certificate from the client.
strimzi-ca:
  title: The Kafka nodes have certificates from a cluster CA that the operator no longer trusts
  look: kubectl get pods,secrets -l strimzi.io/kind=Kafka -o yaml | grep 'ca-cert-generation'
  shows: pods with an older generation than the Secret NAME-cluster-ca-cert
  fix: Restore the previous CA certificate in that Secret, alongside the new one, until Strimzi has rolled all nodes.

app-first:
  rules: [mesh/app-before-proxy]
  look: kubectl get pods -o custom-columns='POD:.metadata.name,FIRST:.spec.containers[0].name,INIT:.spec.initContainers[*].name'
  shows: istio-proxy in another place than FIRST or INIT
init-first:
  rules: [mesh/init-without-network]
  look: kubectl get pods -o custom-columns='POD:.metadata.name,INIT:.spec.initContainers[*].name'
  shows: no istio-proxy under INIT, and the line is of an init container
impatient:
  rules: [quorum/gives-up-before-proxies]
  look: kubectl get pods -o yaml | grep -iE -A1 'connection.timeout|registration.timeout|init.?limit'
  shows: less than the defaults of 18 and 60 seconds, or an initLimit below 10
server-gone:
  title: The server has not started yet, or has ended
  look: kubectl get pods -o wide
  shows: a server that is not READY, or has RESTARTS
  fix: See why, with kubectl logs --previous POD | sluice diagnose -
out-of-reach:
  rules: [mesh/listener-out-of-reach]
  look: kubectl get pods -o yaml | grep -i -A1 'listeners'
  shows: a listener with the host localhost, or in an old mesh with an IP address
cold-start:
  rules: [quorum/cold-start-in-order]
  look: kubectl get statefulsets -o custom-columns=NAME:.metadata.name,START:.spec.podManagementPolicy
  shows: OrderedReady, and the first pod never gets READY
operator:
  rules: [mesh/operator-cut-off]
  look: kubectl get pods -A -o wide | grep operator
  shows: the operator with 1/1 containers, and so without istio-proxy
empty-check:
  rules: [mesh/port-check-proves-nothing]
  look: kubectl get pods -o yaml | grep -E 'nc -|wait-for|dockerize'
  shows: a check that only opens a connection

not-ready-names:
  rules: [mesh/not-ready-peers-without-names]
  look: kubectl get services -o custom-columns=NAME:.metadata.name,IP:.spec.clusterIP,NOT-READY:.spec.publishNotReadyAddresses
  shows: no true under NOT-READY for the headless Service (IP None)
no-service:
  rules: [quorum/headless-service-missing]
  look: kubectl get statefulsets -o custom-columns=NAME:.metadata.name,SERVICE:.spec.serviceName && kubectl get services
  shows: a SERVICE that is not among the Services
wrong-member:
  rules: [quorum/unreachable-member]
outside-names:
  title: A client outside of the cluster is told names that only the cluster knows
  rules: [mesh/gateway-to-inside-names]
  look: kubectl get pods -o yaml | grep -i -A1 'advertised'
  shows: names with .svc for the listener behind the gateway
  fix: Give clients outside a listener of their own, which advertises a name and port of the gateway for each broker.
mirrored-mirror:
  rules: [mesh/mirror-reads-itself]
  look: kubectl logs --tail=-1 POD | grep 'Created remote topic'
  shows: topics that begin with the name of a cluster several times, as in here.here.orders
  fix: Give MirrorMaker an address of the other cluster in the bootstrap.servers of its source.
no-gateway:
  rules: [mesh/exposed-without-gateway]
  look: kubectl get virtualservices.networking.istio.io -A
  shows: none whose HOSTS have the name; if one has it, DNS does not lead it to the gateway
one-route:
  rules: [mesh/one-route-for-all-brokers]
  look: kubectl get gateways.networking.istio.io -A -o yaml | grep -E -A8 'hosts:|mode:'
  shows: one server for the names of several brokers, with SIMPLE, MUTUAL or no mode

localhost-quorum:
  rules: [quorum/not-listening-where-proxy-delivers]
  look: kubectl logs POD -c istio-proxy | grep 'UF.*"127.0.0.1:'
  shows: lines with inbound|3888, inbound|2888 or the port of the controllers
slow-election:
  rules: [quorum/slow-election]
  look: kubectl get envoyfilters -A
  shows: none for the port of the followers, and a quorum comes after half a minute
wildcard:
  rules: [quorum/wildcard-server-address]
  look: kubectl get pods -o yaml | grep -E '0\.0\.0\.0:2888'
  shows: an own address of 0.0.0.0, with ZooKeeper 3.5.0 to 3.5.7 or 3.6.0
lost-majority:
  title: Too many voters were gone at once
  rules: [quorum/not-spread, quorum/even-number-of-voters, quorum/disruption-budget]
  look: kubectl get pods -o wide && kubectl get poddisruptionbudgets
  shows: several voters on one node, an even number of them, or no budget
empty-dir:
  rules: [quorum/data-on-empty-dir]
  look: kubectl get pods -o yaml | grep -B1 'emptyDir'
  shows: the volume of the data
snapshots:
  rules: [quorum/snapshots-never-purged]
  look: kubectl get pods -o yaml | grep -i -A1 'purge'
  shows: nothing or 0, and the server is ZooKeeper
retention:
  title: Kafka keeps more than the volume holds
  look: kubectl get pods -o yaml | grep -i -A1 'retention'
  shows: long times, or no limit in bytes
  fix: Lower retention.ms or retention.bytes of the largest topics, or enlarge the volume.

killed:
  title: The pod was killed before the broker had shut down
  rules: [mesh/proxy-exits-before-broker, mesh/grace-period-too-short]
  look: kubectl get pods -o custom-columns=POD:.metadata.name,SECONDS:.spec.terminationGracePeriodSeconds
  shows: less than 120 SECONDS, or a classic sidecar that stops before the broker
unclean-shutdown:
  title: The shutdown was unclean only if the data logs are recovered too
  look: kubectl logs --tail=-1 POD | grep 'clean shutdown file'
  shows: '"no clean shutdown file was found"'
  fix: Nothing, unless that line appears. If it does, run sluice diagnose on the whole log.
early-liveness-probe:
  title: The liveness probe starts before the server listens
  look: kubectl describe pod POD | grep -E 'Liveness:|Startup:'
  shows: a short delay and no startup probe
  fix: Add a startupProbe that allows enough time for log recovery.
out-of-memory:
  rules: [security/heap-exceeds-memory-limit]
  look: kubectl describe pods | grep -A3 'Last State'
  shows: OOMKilled
old-proxy:
  rules: [mesh/proxy-resets-connections]
  look: kubectl get pods -A -o yaml | grep -o 'proxyv2:[0-9.]*' | sort -u
  shows: a version before 1.4.3
probe:
  rules: [mesh/tcp-probe-always-passes]
  look: kubectl get pods -o yaml | grep rewriteAppHTTPProbers
  shows: "\"false\", and the pod is READY although nobody listens"
no-strict:
  title: Clients may connect without mTLS
  rules: [mesh/mtls-not-strict, mesh/strimzi-objects-missing]
  look: kubectl get peerauthentications -A
  shows: PERMISSIVE, DISABLE or nothing
job:
  rules: [mesh/job-never-completes]
  look: kubectl get pods
  shows: a pod of the Job with 1/2 containers, NotReady
job-fails:
  title: The Job itself fails
  look: kubectl get pods
  shows: a pod of the Job with Error or CrashLoopBackOff
  fix: See why, with kubectl logs POD | sluice diagnose -
reserved:
  rules: [mesh/reserved-port]
  look: kubectl get pods -o yaml | grep -E '150[0-9][0-9]'
  shows: one of Istio's ports in a container of yours
same-port:
  title: Two processes of the pod want the same port
  look: kubectl get pods -o yaml | grep -E 'containerPort|JMX'
  shows: one number twice, or a JMX_PORT that a tool of Kafka inherits in kubectl exec
  fix: Choose another port; for a tool, unset JMX_PORT first.

unregistered:
  title: The mesh lets pods dial only what it knows
  look: kubectl get serviceentries,sidecars -A && kubectl get configmap istio -n istio-system -o yaml | grep -A1 outboundTrafficPolicy
  shows: REGISTRY_ONLY, and no ServiceEntry for the address
  fix: Dial a Service, or add a ServiceEntry for brokers outside of the mesh.
connection-limit:
  title: A DestinationRule limits the connections
  rules: [mesh/connection-limit]
  look: kubectl get destinationrules -A -o yaml | grep -E 'host:|maxConnections'
  shows: maxConnections below the host of the Service
  fix: Raise connectionPool.tcp.maxConnections, which counts for each client's istio-proxy.
authorization-policy:
  title: An AuthorizationPolicy denies the client
  rules: [mesh/client-cut-off]
  look: kubectl get authorizationpolicies -A
  shows: a policy that selects the brokers; sluice can-connect NAMESPACE/CLIENT HOST:PORT evaluates it
not-allowed:
  title: No policy allows this client
  rules: [mesh/client-cut-off, mesh/nodes-cut-off]
  look: kubectl get authorizationpolicies -A -o yaml | grep -E 'principals|namespaces|cluster.local/ns'
  shows: no rule with the client's service account
http-fields:
  title: A rule with fields of HTTP denies all TCP
  rules: [mesh/client-cut-off]
  look: kubectl get authorizationpolicies -A -o yaml | grep -E 'name:|action:|paths|methods|hosts'
  shows: DENY with paths, methods or hosts in the policy that the line names
denied:
  title: The policy means this client
  rules: [mesh/client-cut-off]
  look: kubectl get authorizationpolicies -A
  shows: the policy that the line names, with action DENY
shared-port:
  title: Two of them share a port, and have no addresses
  look: kubectl get services,serviceentries -A
  shows: the port that the line names, more than once
  fix: Give each ServiceEntry its addresses, or another port.
no-topic:
  title: There is no such topic
  look: kubectl exec POD -- kafka-topics.sh --bootstrap-server localhost:9092 --list
  shows: other topics
  fix: Create it, or correct the name.
first-port:
  title: The pod is in another cluster, and istio-proxy knows its name only by the first port of the Service
  look: kubectl get services -o yaml | grep -A4 'ports:'
  shows: a first port that not all pods of the Service have
  fix: Put a port first that all pods of the Service have.
strimzi-host:
  title: The listener is for names inside the cluster
  rules: [mesh/listener-takes-no-host]
  look: kubectl get kafkas -o yaml | grep -A8 'listeners:'
  shows: a type other than route or ingress, with host
  fix: Set advertisedHost and advertisedPort for each broker instead, with the type cluster-ip behind an Istio gateway.

no-acl:
  title: The user has no ACL for this
  look: kubectl exec POD -- kafka-acls.sh --bootstrap-server localhost:9092 --list
  shows: no ACL for the user that the broker's log names, or for everybody
  fix: Write an ACL for this user and resource.
deleted-acl:
  rules: [acl/deleted-by-user-operator]
  look: kubectl get kafkas -A -o yaml | grep -A1 -E 'userOperator:|STRIMZI_IGNORED_USERS_PATTERN'
  shows: a userOperator, and no pattern that matches spiffe:// and all behind it
no-super-user:
  title: The brokers' user is not among the super users
  look: kubectl get pods -o yaml | grep -iE -A1 'super.?users'
  shows: another name than that in the line
  fix: Add the name in the line to super.users of all brokers and controllers.
node-principal:
  rules: [identity/node-not-super-user]
  look: kubectl logs --tail=-1 CONTROLLER | grep 'Denied operation = CLUSTER_ACTION'
  shows: the node's principal, such as the service account of another broker pool
joined-super-users:
  rules: [identity/super-users-joined-by-comma]
no-login:
  rules: [acl/listener-without-authentication]
unseen-account:
  rules: [acl/unknowable-account]
missing-account:
  rules: [acl/missing-account]
impossible-account:
  rules: [acl/impossible-account]
acl-address:
  rules: [acl/host-behind-proxy]
twice-typed:
  rules: [acl/super-user-with-type]
no-mapping:
  rules: [identity/mapping-rules-never-match]
blind-builder:
  rules: [identity/principal-builder-sees-no-certificate]
unknown-nodes:
  rules: [identity/nodes-without-identity]
unseen-super-user:
  rules: [identity/unknowable-super-user]
other-authorizer:
  rules: [identity/authorizer-of-another-mode]
no-authorizer:
  rules: [identity/no-authorizer]
controllers-differ:
  rules: [identity/controllers-disagree]
stuck-sidecar:
  rules: [mesh/sidecar-never-starts]
old-client:
  rules: [versions/refused-client]
old-protocol:
  rules: [versions/old-protocol]
  look: kubectl get pods,configmaps -A -o yaml | sluice check --as-written -
  shows: versions/old-protocol
old-default:
  title: A program speaks an old version of the protocol by its own default, as Telegraf's consumer does
  look: kubectl get pods -A -o custom-columns='POD:.metadata.name,IMAGE:.spec.containers[*].image' | grep -iE 'telegraf|beat|exporter'
  shows: a program that reads or writes Kafka, and no version of Kafka in its configuration
  fix: Name the version of your brokers there, as kafka_version does in Telegraf, or update the program.
new-client:
  title: The client is of Kafka 4, and the broker from before 2.1
  look: kubectl get pods -A -o custom-columns='POD:.metadata.name,IMAGE:.spec.containers[*].image' | grep -i kafka
  shows: a broker whose image is of a version before 2.1
  fix: Update the broker, or use a client of Kafka 3.
idle-limit:
  rules: [identity/limit-for-nobody]
no-secret:
  title: Nobody has created this Secret
  look: kubectl get secrets -A
  shows: no such name, or only in another namespace
  fix: Create it in the namespace of the pod, or correct the name.
far-cluster:
  rules: [acl/cluster-in-another-namespace]
no-cluster:
  rules: [acl/resource-of-no-cluster]
reads-all:
  rules: [acl/read-all-from-another-namespace]
redundant-acl:
  rules: [acl/redundant-grant]
node-heap:
  rules: [security/heap-without-memory-limit]
no-limit:
  rules: [security/no-memory-limit]
