package verdict

// The codes of connections that end somewhere.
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
		Why: "A policy with the action DENY fits the client, and counts before all that allow. On a port that speaks no HTTP, Istio leaves out the conditions for HTTP, such as paths " +
			"and methods, so that a rule which has nothing else denies everybody. The client sees a connection that is closed at once.",
		Do: "Give the rule ports of HTTP servers (to.operation.ports), or take the client out of it.",
	},
	{
		Code: LinkGatewayTLS, Outcome: OutcomeLink,
		Title: "The listener gets other TLS than it wants from the gateway",
		Why: "A gateway that terminates TLS sends the brokers what was inside, and a listener with TLS of its own waits for a handshake. One that passes TLS on sends the handshake to a " +
			"listener that takes it for a request. The client sees a connection that is closed during the handshake.",
		Do: "Let one of them do TLS: tls.mode PASSTHROUGH and a tls route for a listener with TLS, SIMPLE or MUTUAL and a tcp route for one in plaintext.",
	},
	{
		Code: LinkHTTP, Outcome: OutcomeLink,
		Title: "Istio takes the port for HTTP",
		Why: "The name of the Service's port, or its appProtocol, says HTTP. The proxy then reads what Kafka and ZooKeeper send as HTTP, answers with an error, and the client " +
			"sees a response that makes no sense.",
		Do: "Name the port with the prefix tcp-, or set appProtocol: tcp.",
	},
	{
		Code: LinkIdentityRejected, Outcome: OutcomeLink,
		Title: "A listener with mesh identity rejects the client",
		Why:   "The mesh delivers the connection, but the client has no SPIFFE ID, or its trust domain is not in sluice.identity.trust.domains. The broker logs no-id or foreign-trust-domain, and the client times out.",
		Do:    "Inject a sidecar into the client, and list the mesh's trust domain in sluice.identity.trust.domains. PERMISSIVE mTLS does not help.",
	},
	{
		Code: LinkOutOfReach, Outcome: OutcomeLink,
		Title: "The listener is bound to an address where the proxy does not deliver",
		Why:   "Since Istio 1.10 the proxy delivers to the pod's address, before that to localhost. Who listens on the other one gets nothing, and the client's connection is closed at once.",
		Do:    "Leave out the host in listeners, as in CLIENTS://:9092, and write into advertised.listeners the name that clients dial.",
	},
	{
		Code: LinkNoService, Outcome: OutcomeLink,
		Title: "No Service has that name",
		Why:   "Seen from the client's namespace the name means no Service. The client sees \"no resolvable bootstrap urls\" or an unknown host.",
		Do:    "Write SERVICE.NAMESPACE, or give the manifest of the Service, too.",
	},
	{
		Code: LinkNoSidecar, Outcome: OutcomeLink,
		Title: "The client's proxy adds TLS that nobody takes off",
		Why: "A DestinationRule makes the client's proxy send TLS, often one for all hosts of the mesh, and the pods have no sidecar that would take it. The server gets bytes that it does " +
			"not understand, and closes; clients say \"disconnected\" or \"terminated during authentication\".",
		Do: "Write a DestinationRule with tls.mode DISABLE for the Services of these pods, or give the pods a sidecar.",
	},
	{
		Code: LinkNotAllowed, Outcome: OutcomeLink,
		Title: "No AuthorizationPolicy lets the client in",
		Why: "As soon as there is one policy with the action ALLOW for a pod, only those get in whom one of them names. Brokers themselves have to be among them. Whoever comes without the " +
			"mesh's mTLS has no identity, and is nobody whom a policy could name.",
		Do: "Add the client's service account to from.source.principals, or its namespace to namespaces.",
	},
	{
		Code: LinkNotListening, Outcome: OutcomeLink,
		Title: "No process listens on that port of the pods",
		Why:   "The Service leads to a port on which, by their configuration, the pods do not listen. The client sees \"connection refused\", or a connection that its proxy closes.",
		Do:    "Correct targetPort of the Service, or the listeners.",
	},
	{
		Code: LinkOneRoute, Outcome: OutcomeLink,
		Title: "The gateway leads all names to one Service",
		Why: "A server of a Gateway that takes off the client's TLS, or gets none, does not look at the name that was dialled: Istio gives it the tcp route of the oldest VirtualService whose hosts fit, " +
			"and passes the others over. With a wildcard and a VirtualService for each broker, every name leads to one broker, and clients see \"not leader\" or time out.",
		Do: "Give each broker a server of its own in the Gateway, with one name in hosts. Where the brokers do TLS, one server with tls.mode PASSTHROUGH and a tls route for each name is enough.",
	},
	{
		Code: LinkOutside, Outcome: OutcomeLink,
		Title: "The client's proxy lets nothing out to what it does not know",
		Why: "outboundTrafficPolicy says REGISTRY_ONLY, for the mesh or in a Sidecar resource, and the client's proxy does not know this port: the Sidecar does not name the Service, or the " +
			"headless Service does not list the port. The proxy closes the connection.",
		Do: "Name the Service in egress.hosts of the Sidecar, or add the port to the Service.",
	},
	{
		Code: LinkPlainToStrict, Outcome: OutcomeLink,
		Title: "The client sends plaintext to pods that demand mTLS",
		Why: "The client has no sidecar, an annotation keeps the port from it, or a rule or policy tells it to send plaintext; the PeerAuthentication of the pods says STRICT. Their proxy resets " +
			"the connection.",
		Do: "Give the client a sidecar, or let the one port be PERMISSIVE by portLevelMtls of a PeerAuthentication for these pods.",
	},
	{
		Code: LinkBypassed, Outcome: OutcomeLink,
		Title: "An annotation keeps the port from the proxy of the pods",
		Why:   "The client's proxy sends the mesh's mTLS, and an annotation leads what comes to the port past the proxy that could take it off.",
		Do:    "Take the port out of excludeInboundPorts, or write a DestinationRule with tls.mode DISABLE for that port.",
	},
	{
		Code: LinkNoPort, Outcome: OutcomeLink,
		Title: "The Service does not have that port",
		Why:   "A Service with an address of its own takes connections on the ports that it lists, and drops all others. The client waits until its time is up.",
		Do:    "Dial one of its ports, or add the port to the Service.",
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
		Title: "The pods take no mTLS on that port",
		Why:   "A PeerAuthentication for these pods says DISABLE, of which clients do not know: their proxies go by the namespace and the mesh. The server gets the mesh's mTLS and closes.",
		Do:    "Let the port be PERMISSIVE, or write a DestinationRule with tls.mode DISABLE for the Service.",
	},
	{
		Code: LinkAdvertised, Outcome: OutcomeLink,
		Title: "The brokers name an address that the client cannot reach",
		Why: "A client asks the first broker for the addresses of all, and connects to these. They come from advertised.listeners, and lead nowhere for this client: to its own " +
			"machine, or to a name that only the cluster knows.",
		Do: "Give those clients a listener of their own, with an address in advertised.listeners that they can reach.",
	},
}
