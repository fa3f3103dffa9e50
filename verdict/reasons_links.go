package verdict

// Reason codes for blocked connections.
const (
	LinkDenied           Code = "link/denied"
	LinkGatewayTLS       Code = "link/gateway-tls"
	LinkHTTP             Code = "link/http-port"
	LinkIdentityRejected Code = "link/identity-rejected"
	LinkNoService        Code = "link/no-such-service"
	LinkNoSidecar        Code = "link/no-sidecar"
	LinkNotAllowed       Code = "link/not-allowed"
	LinkOneRoute         Code = "link/one-route"
	LinkOutOfReach       Code = "link/listener-out-of-reach"
	LinkNotListening     Code = "link/not-listening"
	LinkOutside          Code = "link/outside-of-mesh"
	LinkPlainToStrict    Code = "link/plaintext-to-strict"
	LinkBypassed         Code = "link/port-bypassed"
	LinkNoPort           Code = "link/port-not-offered"
	LinkReserved         Code = "link/reserved-port"
	LinkTLSDisabled      Code = "link/tls-disabled"
	LinkAdvertised       Code = "link/useless-address"
)

// linkReasons are sorted by code.
var linkReasons = []Reason{
	{
		Code: LinkDenied, Outcome: OutcomeLink,
		Title: "An AuthorizationPolicy denies the connection",
		Why: "A DENY policy matches the client, and DENY takes precedence over ALLOW. On TCP ports, Istio ignores HTTP " +
			"conditions such as paths and methods, so a rule with only those conditions denies every connection. The " +
			"client's connection is closed immediately.",
		Do: "Limit the rule to HTTP ports with to.operation.ports, or remove the client from it.",
	},
	{
		Code: LinkGatewayTLS, Outcome: OutcomeLink,
		Title: "The gateway's TLS mode does not match the listener",
		Why: "Either the gateway terminates TLS and sends plaintext to a TLS listener, or it passes TLS through to a " +
			"plaintext listener, which parses the handshake as a request. The client's connection is closed during the " +
			"handshake.",
		Do: "Terminate TLS in exactly one place. For a TLS listener, use tls.mode PASSTHROUGH and a tls route. For a plaintext listener, use SIMPLE or MUTUAL and a tcp route.",
	},
	{
		Code: LinkHTTP, Outcome: OutcomeLink,
		Title: "Istio treats the port as HTTP",
		Why: "The Service port's name or appProtocol declares HTTP. The proxy parses Kafka or ZooKeeper traffic as HTTP and " +
			"returns an error that the client cannot decode.",
		Do: "Prefix the port name with tcp-, or set appProtocol: tcp.",
	},
	{
		Code: LinkIdentityRejected, Outcome: OutcomeLink,
		Title: "A listener with mesh identity rejects the client",
		Why:   "The mesh delivers the connection, but the client has no SPIFFE ID, or its trust domain is not in sluice.identity.trust.domains. The broker logs no-id or foreign-trust-domain, and the client times out.",
		Do:    "Inject a sidecar into the client, and list the mesh's trust domain in sluice.identity.trust.domains. PERMISSIVE mTLS does not help.",
	},
	{
		Code: LinkOutOfReach, Outcome: OutcomeLink,
		Title: "The listener is bound to an address that the sidecar does not forward to",
		Why:   "The sidecar forwards to the pod IP since Istio 1.10, and to localhost before that. A listener on the other address receives nothing, and the client's connection is closed immediately.",
		Do:    "Omit the host in listeners, as in CLIENTS://:9092, and put the hostname for clients in advertised.listeners.",
	},
	{
		Code: LinkNoService, Outcome: OutcomeLink,
		Title: "The hostname matches no Service",
		Why:   "From the client's namespace, the hostname does not resolve to a Service. The client reports \"no resolvable bootstrap urls\" or an unknown host.",
		Do:    "Use SERVICE.NAMESPACE, or include the Service's manifest.",
	},
	{
		Code: LinkNoSidecar, Outcome: OutcomeLink,
		Title: "The client's sidecar sends TLS to pods without a sidecar",
		Why: "A DestinationRule, often a mesh-wide wildcard, makes the client's sidecar use TLS, but the server pods have no " +
			"sidecar to terminate it. The server closes the connection, and clients report \"disconnected\" or " +
			"\"terminated during authentication\".",
		Do: "Add a DestinationRule with tls.mode DISABLE for these pods' Services, or inject sidecars into the pods.",
	},
	{
		Code: LinkNotAllowed, Outcome: OutcomeLink,
		Title: "No AuthorizationPolicy allows the client",
		Why: "Once any ALLOW policy selects a pod, only connections that match a rule are accepted. That includes " +
			"connections between brokers. A client without mesh mTLS has no identity for a rule to match.",
		Do: "Add the client's service account to from.source.principals, or its namespace to namespaces.",
	},
	{
		Code: LinkNotListening, Outcome: OutcomeLink,
		Title: "The pods do not listen on the target port",
		Why:   "According to their config, the pods do not listen on the Service's targetPort. The client gets \"connection refused\", or its sidecar closes the connection.",
		Do:    "Fix the Service's targetPort or the listeners.",
	},
	{
		Code: LinkOneRoute, Outcome: OutcomeLink,
		Title: "The gateway routes all hostnames to one Service",
		Why: "A Gateway server that terminates TLS or accepts plaintext does not route by hostname. Istio uses the tcp route " +
			"of the oldest matching VirtualService and ignores the rest. With a wildcard host and one VirtualService per " +
			"broker, every hostname reaches the same broker, and clients get \"not leader\" errors or time out.",
		Do: "Add one Gateway server per broker, each with a single hostname in hosts. If the brokers terminate TLS, one server with tls.mode PASSTHROUGH and a tls route per hostname is enough.",
	},
	{
		Code: LinkOutside, Outcome: OutcomeLink,
		Title: "The client's sidecar blocks unknown destinations",
		Why: "outboundTrafficPolicy is REGISTRY_ONLY in the mesh config or a Sidecar resource, and this port is not in the " +
			"client's registry. Either the Sidecar resource omits the Service, or the headless Service omits the port. The " +
			"sidecar closes the connection.",
		Do: "Add the Service to egress.hosts in the Sidecar resource, or add the port to the Service.",
	},
	{
		Code: LinkPlainToStrict, Outcome: OutcomeLink,
		Title: "The client sends plaintext to pods that require mTLS",
		Why: "The pods' PeerAuthentication is STRICT, but the client has no sidecar, excludes the port from it, or is " +
			"configured by a DestinationRule or policy to send plaintext. The server's sidecar resets the connection.",
		Do: "Inject a sidecar into the client, or set the port to PERMISSIVE in portLevelMtls of a PeerAuthentication for these pods.",
	},
	{
		Code: LinkBypassed, Outcome: OutcomeLink,
		Title: "The port bypasses the server's sidecar",
		Why:   "The client's sidecar uses mTLS, but an annotation excludes the port from the server's sidecar, so nothing terminates it.",
		Do:    "Remove the port from excludeInboundPorts, or add a DestinationRule with tls.mode DISABLE for that port.",
	},
	{
		Code: LinkNoPort, Outcome: OutcomeLink,
		Title: "The Service does not list the port",
		Why:   "A Service with a cluster IP drops connections to ports that it does not list. The client times out.",
		Do:    "Connect to one of the Service's ports, or add the port to the Service.",
	},
	{
		Code: LinkReserved, Outcome: OutcomeLink,
		Title: "Strimzi reserves the port for its own components",
		Why: "Ports 9090, 9091 and 8443 of Kafka nodes, and ZooKeeper's ports, require a certificate from the cluster CA. " +
			"Strimzi's NetworkPolicy also limits them to the cluster's own pods and its operator.",
		Do: "Connect to a port from spec.kafka.listeners.",
	},
	{
		Code: LinkTLSDisabled, Outcome: OutcomeLink,
		Title: "The pods have mTLS disabled on the port",
		Why:   "A PeerAuthentication that selects these pods is DISABLE, but client sidecars only follow namespace-wide and mesh-wide policies. The server receives mTLS and closes the connection.",
		Do:    "Set the port to PERMISSIVE, or add a DestinationRule with tls.mode DISABLE for the Service.",
	},
	{
		Code: LinkAdvertised, Outcome: OutcomeLink,
		Title: "The brokers advertise an address that the client cannot reach",
		Why: "After bootstrapping, a client connects to each broker's address from advertised.listeners. For this client, " +
			"that address is localhost or a hostname that only resolves inside the cluster.",
		Do: "Add a separate listener for these clients, with a reachable address in advertised.listeners.",
	},
}
