# Causes that concern ambient mode, in the format of causes.yaml. All files share one set of names.

headless-ambient:
  title: A client with a sidecar connects to an ambient pod through a headless Service, and so sends plaintext
  rules: [mesh/headless-ambient-brokers]
  look: kubectl get pods -A -o custom-columns='POD:.metadata.name,IP:.status.podIP,AMBIENT:.metadata.annotations.ambient\.istio\.io/redirection,SIDECAR:.metadata.labels.security\.istio\.io/tlsMode'
  shows: enabled under AMBIENT for the server, and istio under SIDECAR for the client
  fix: Move the client to ambient mode, or give the server its sidecar back. During a migration, keep the port PERMISSIVE until all nodes have restarted.
mutual-to-ambient:
  title: A DestinationRule makes sidecars send Istio mTLS to an ambient pod behind a headless Service, and ztunnel does not terminate it
  look: kubectl get destinationrules -A -o custom-columns=HOST:.spec.host,TLS:.spec.trafficPolicy.tls.mode
  shows: ISTIO_MUTUAL for the headless Service of a server in ambient mode, as sluice companions writes it for sidecars
  fix: Move the clients to ambient mode, or give the server its sidecar back. If the port accepts plaintext, deleting the DestinationRule is enough.
outside-mesh:
  title: The client is not in the mesh
  look: kubectl get namespaces -L istio-injection,istio.io/rev,istio.io/dataplane-mode
  shows: no label for the client's namespace; the pod may also opt out with istio.io/dataplane-mode=none or hostNetwork
  fix: Label the client's namespace istio.io/dataplane-mode=ambient, or set the port to PERMISSIVE in portLevelMtls.
not-enrolled:
  title: istio-cni has not enrolled the client's pod in ambient mode
  look: kubectl get pod CLIENT -o yaml | grep ambient.istio.io/redirection
  shows: nothing or pending, although the namespace is in ambient mode
  fix: Make sure that istio-cni and ztunnel run on the pod's node, and recreate the pod.
literal-domain:
  title: The policy names cluster.local, which ztunnel does not read as the mesh's trust domain
  rules: [mesh/literal-trust-domain]
  look: kubectl get configmap istio -n istio-system -o yaml | grep trustDomain
  shows: a trust domain other than cluster.local
  fix: Use the real trust domain in principals and notPrincipals.
http-allow:
  title: The ALLOW rule has HTTP fields, so ztunnel ignores it
  look: kubectl get authorizationpolicies -A -o yaml | grep -E 'name:|action:|paths|methods|hosts|requestPrincipals|remoteIpBlocks'
  shows: one of these fields in the rule that should allow the client
  fix: Allow Kafka clients in a rule that has only principals, namespaces, service accounts, ipBlocks and ports.
waypoint-identity:
  title: The connection passed through a waypoint, so the server sees the waypoint's identity
  rules: [mesh/waypoint-denied, identity/waypoint-hides-client]
  look: kubectl get namespaces,services,pods -A -L istio.io/use-waypoint
  shows: a waypoint for the server's namespace, Service or pods
  fix: Label the server's Services and pods istio.io/use-waypoint=none. Do not allow the waypoint's identity, which all its clients share.
waypoint-down:
  title: The waypoint has no ready pod
  look: kubectl get gateways.gateway.networking.k8s.io,pods -n NAMESPACE
  shows: a waypoint that is not PROGRAMMED, or whose pods are not READY
  fix: Start the waypoint, or label the server's Services and pods istio.io/use-waypoint=none.
hbone-blocked:
  title: A NetworkPolicy does not allow port 15008, which ambient mode uses instead of the server's port
  rules: [mesh/hbone-port-closed]
  look: kubectl describe networkpolicies -A
  shows: a policy with a list of ports that selects the client or the server, and none that allows 15008
  fix: First restrict the server's ports with AuthorizationPolicies, because port 15008 leads to all of them. Then allow TCP port 15008.
no-hbone:
  title: The client is in ambient mode, and sends plaintext because the server's sidecar does not accept HBONE
  look: kubectl get pods -L networking.istio.io/tunnel
  shows: no http under TUNNEL for the server
  fix: Set ISTIO_META_ENABLE_HBONE to "true" in the mesh's proxyMetadata, as Istio's ambient profile does, and restart the server.
hbone-filter:
  title: The client is in ambient mode, and the port has no identity EnvoyFilter for HBONE
  rules: [identity/ambient-clients-rejected]
  look: kubectl get envoyfilters -A -o yaml | grep io.istio.peer_principal
  shows: nothing, or the brokers' sidecars are older than Istio 1.29.2, which that filter skips
  fix: Upgrade Sluice, or apply the output of sluice identity filter again. The brokers need no restart, unless their sidecars are too old.
loopback-in-ambient:
  title: The server listens only on localhost, and ztunnel connects to the pod's IP address
  look: kubectl get pods -o yaml | grep -i -A1 'listeners'
  shows: a listener bound to localhost or 127.0.0.1
  fix: Bind the listener to all addresses, as in PLAINTEXT://:9092.
stale-ztunnel:
  title: ztunnel has outdated information about pods
  look: kubectl logs -n istio-system --tail=-1 ZTUNNEL | grep -i xds
  shows: errors on its connection to istiod
  fix: Make sure that istiod is ready and that ztunnel can reach it on port 15012.
ztunnel-trust-domain:
  title: The client and the server have certificates from different trust domains
  look: kubectl get configmap istio -n istio-system -o yaml | grep -A2 trustDomain
  shows: only one of the two trust domains in the log line
  fix: Give both the same trust domain. After changing it, restart ztunnel and the pods with sidecars.
ztunnel-restart:
  title: The pod was deleted, or ztunnel was restarted
  look: kubectl get pods -n istio-system -l app=ztunnel -o wide
  shows: a new ztunnel pod on the node; otherwise the workload's own pod was deleted
  fix: Nothing, if clients reconnect and retry. Producers need enable.idempotence to retry without duplicates.
