package verdict

// The codes of the mutator principal-builder.
const (
	PrincipalACLsFirst           Code = "principal-builder/acls-first"
	PrincipalACLsKept            Code = "principal-builder/acls-kept"
	PrincipalACLsUnknown         Code = "principal-builder/acls-unknown"
	PrincipalAlready             Code = "principal-builder/already"
	PrincipalAnonymous           Code = "principal-builder/anonymous"
	PrincipalAnonymousStays      Code = "principal-builder/anonymous-stays"
	PrincipalBack                Code = "principal-builder/back"
	PrincipalAccount             Code = "principal-builder/default-account"
	PrincipalClients             Code = "principal-builder/clients"
	PrincipalClientsLeft         Code = "principal-builder/clients-left-alone"
	PrincipalExcludedPort        Code = "principal-builder/excluded-port"
	PrincipalLabel               Code = "principal-builder/label"
	PrincipalListener            Code = "principal-builder/listener"
	PrincipalNoFilter            Code = "principal-builder/no-filter"
	PrincipalNoMTLS              Code = "principal-builder/no-mtls"
	PrincipalNoPhase             Code = "principal-builder/no-phase"
	PrincipalNoProxy             Code = "principal-builder/no-proxy"
	PrincipalNoRoute             Code = "principal-builder/no-route"
	PrincipalNoService           Code = "principal-builder/no-service"
	PrincipalOutside             Code = "principal-builder/outside"
	PrincipalPlaintext           Code = "principal-builder/plaintext"
	PrincipalPlugIn              Code = "principal-builder/plug-in"
	PrincipalProbe               Code = "principal-builder/probe"
	PrincipalProxySecret         Code = "principal-builder/proxy-secret"
	PrincipalProxyVersion        Code = "principal-builder/proxy-version"
	PrincipalRedirection         Code = "principal-builder/redirection"
	PrincipalStrimziUnknown      Code = "principal-builder/strimzi-unknown"
	PrincipalStrimziVersion      Code = "principal-builder/strimzi-version"
	PrincipalTrustDomain         Code = "principal-builder/trust-domain"
	PrincipalUnknownValue        Code = "principal-builder/unknown-value"
	PrincipalUserOperatorVersion Code = "principal-builder/user-operator-version"
)

const whyPrincipal = "Behind its proxy a broker sees every client as User:ANONYMOUS, from 127.0.0.6, although the proxies have proved to each other " +
	"who they are. The plug-in takes that from the header which the broker's own proxy writes in front of each connection, so that ACLs name service accounts."

// identityReasons are sorted by code.
var identityReasons = []Reason{
	{
		Code: PrincipalACLsFirst, Outcome: OutcomeSkip,
		Title: "The User Operator has to ignore service accounts before the listener changes",
		Why: "Strimzi restarts the User Operator after the brokers. If STRIMZI_IGNORED_USERS_PATTERN and the listener change together, " +
			"the old User Operator deletes the clients' new ACLs during the rolling restart.",
		Do: "Set the annotation sluice.dev/identity-phase to plaintext, run sluice inject and apply the resource. When the Entity Operator has restarted, write the ACLs and continue with moving. " +
			"If a listener already has mesh identity, set the pattern with sluice check --fix instead. A new cluster needs no phase. See docs/identity-strimzi.md.",
	},
	{
		Code: PrincipalACLsKept, Outcome: OutcomeChange,
		Title: "The User Operator leaves the ACLs of service accounts alone",
		Why:   "Strimzi's User Operator deletes the ACLs of everybody who has no KafkaUser, and none can have the name of a service account. STRIMZI_IGNORED_USERS_PATTERN says whom it leaves alone, since Strimzi 0.48.",
		Do:    "Apply the resource. On a running cluster, wait until the Entity Operator has restarted before you write ACLs for service accounts.",
	},
	{
		Code: PrincipalACLsUnknown, Outcome: OutcomeSkip,
		Title: "The User Operator's ignore pattern cannot be evaluated",
		Why: "STRIMZI_IGNORED_USERS_PATTERN comes from a Secret or from a ConfigMap that is not visible, or it is not a valid Go regular expression. " +
			"If it does not match service accounts, the User Operator deletes their ACLs.",
		Do: "Write the pattern as a value in the resource, or pass its ConfigMap with --context. End a pattern that uses Java-only syntax with |spiffe://.* so that Sluice can rely on it.",
	},
	{
		Code: PrincipalAlready, Outcome: OutcomeSkip,
		Title: "The broker already takes the mesh's identity",
		Why:   "Its listeners, its plug-in, its labels and its proxy are as they should be.",
		Do:    "Nothing.",
	},
	{
		Code: PrincipalAnonymous, Outcome: OutcomeChange,
		Title: "User:ANONYMOUS is a super user, or no longer, as the phase wants it",
		Why: "To a broker in plaintext everybody is User:ANONYMOUS, the other nodes too. So it is a super user while a cluster moves to the mesh's identity, or back, and is none once all nodes have moved. " +
			"The annotation sluice.dev/identity-phase sets the phase. With an authorizer, adding it widens access: every client of a listener without authentication may do everything. " +
			"Sluice never adds it to a Strimzi resource, whose nodes authenticate with certificates.",
		Do: "Before you apply a step that widens access, close or authenticate the listeners that the message marks as external or as staying open. " +
			"Continue with the next phase when all nodes have restarted: docs/identity.md.",
	},
	{
		Code: PrincipalAnonymousStays, Outcome: OutcomeSkip,
		Title: "User:ANONYMOUS stays a super user",
		Why:   "The phase is moved, but a listener without authentication remains. Its clients are User:ANONYMOUS and may do everything. Sluice cannot tell whether they depend on that, or whether a migration phase added the entry.",
		Do:    "Give the listener mesh identity (add its port to identity.ports) or another authentication, or write ACLs for User:ANONYMOUS. Then remove User:ANONYMOUS from super.users; with Strimzi, ANONYMOUS from spec.kafka.authorization.superUsers.",
	},
	{
		Code: PrincipalBack, Outcome: OutcomeChange,
		Title: "The listener of the resource is in plaintext again",
		Why:   "The annotation sluice.dev/identity-phase says plaintext, and the listener had what sluice inject writes for the mesh's identity.",
		Do:    "Apply the resource. The operator restarts the brokers one at a time, and the listener's clients become User:ANONYMOUS. With Strimzi they have only that user's permissions, so write its ACLs first: docs/identity-strimzi.md.",
	},
	{
		Code: PrincipalClients, Outcome: OutcomeChange,
		Title: "The broker counts or limits its clients by service account",
		Why:   "The settings ask for it, by identity.clients and identity.limits. Classes of the plug-in stand in for Kafka's own, and answer as those do.",
		Do:    "Nothing. docs/clients.md says what there is to see.",
	},
	{
		Code: PrincipalClientsLeft, Outcome: OutcomeSkip,
		Title: "The broker does not count or limit its clients, or not all that they do",
		Why:   "Its configuration names a class that is none of Kafka's own, which stays. Or it cannot be seen or set, or the image's tag does not tell a version of Kafka with which the plug-in was tested.",
		Do:    "Where the class may go, take it out of the configuration. Else set the properties yourself, as docs/clients.md shows: the jar is on the class path.",
	},
	{
		Code: PrincipalAccount, Outcome: OutcomeSkip,
		Title: "The broker has the service account of everybody",
		Why:   "A broker is a super user by its own id. With the account default, or none, that is the id of every other pod of the namespace, too.",
		Do:    "Give the brokers a service account that nothing else uses, and name it in serviceAccountName.",
	},
	{
		Code: PrincipalExcludedPort, Outcome: OutcomeSkip,
		Title: "The port does not pass the proxy",
		Why: "Annotations of the pod, or defaults of the mesh, keep connections to the port from the proxy. What comes in that way has no header. What the node sends to the same port of the others that way " +
			"proves nothing about it. A broker that takes the identity there would refuse everybody, or the other nodes.",
		Do: "Take the port out of traffic.sidecar.istio.io/excludeInboundPorts or excludeOutboundPorts. Where only some addresses are redirected, name it in includeOutboundPorts, and leave out of excludeOutboundIPRanges where pods are.",
	},
	{
		Code: PrincipalLabel, Outcome: OutcomeChange,
		Title: "The proxy says who connects to the port",
		Why:   "The label selects the EnvoyFilter of the port, which makes the pod's own proxy write the header. There is one label and one filter a port, so that no filter ever changes under running brokers.",
		Do:    "Nothing. sluice identity filter prints the filter, and sluice identity policy protects the label.",
	},
	{
		Code: PrincipalListener, Outcome: OutcomeChange,
		Title: "The listener takes the mesh's identity",
		Why:   whyPrincipal,
		Do:    "Write ACLs for User:spiffe://TRUST-DOMAIN/ns/NAMESPACE/sa/SERVICE-ACCOUNT. A running cluster moves in phases: docs/identity.md.",
	},
	{
		Code: PrincipalNoFilter, Outcome: OutcomeSkip,
		Title: "The listener was left in plaintext",
		Why:   "A listener takes the identity only where the proxy is known to write the header: without it the broker would refuse everybody. The settings name the ports in identity.ports, and in a cluster the filter has to be there as well, with the selector that Sluice gives it, in the mesh's root namespace or the pod's own.",
		Do:    "Apply sluice identity filter --port PORT, and then name the port in identity.ports. A listener with TLS or SASL of its own stays as it is.",
	},
	{
		Code: PrincipalNoMTLS, Outcome: OutcomeSkip,
		Title: "Nobody proves who he is on the port",
		Why:   "A PeerAuthentication turns the mesh's mTLS off there, or a DestinationRule makes proxies dial it without. The proxy then has no id of the client to write into its header, and the broker would refuse everybody. PERMISSIVE is as good as STRICT.",
		Do:    "Take the mode DISABLE away. For clients without a proxy, PERMISSIVE lets them in as far as the broker, which refuses them: give them a listener of their own.",
	},
	{
		Code: PrincipalNoPhase, Outcome: OutcomeSkip,
		Title: "There is no such phase",
		Why:   "The annotation sluice.dev/identity-phase has a value that nobody knows, and counts as if it were not there.",
		Do:    "Write plaintext, moving or moved.",
	},
	{
		Code: PrincipalNoProxy, Outcome: OutcomeSkip,
		Title: "There is no proxy in the pod yet",
		Why:   "Whether the proxy can say who connects is known once it is there. In the cluster that is the second time that the webhook sees the pod, after Istio's.",
		Do: "Nothing, if the webhook sees the pod when it is created. Where it will not, sluice inject --istio-version writes the identity into the manifest, so that the broker starts without Sluice, too. " +
			"A pod that has this reason although istio-proxy is in it was not seen a second time: create it again.",
	},
	{
		Code: PrincipalNoRoute, Outcome: OutcomeSkip,
		Title: "The broker cannot be given the plug-in",
		Why:   "The distribution offers no way to set what the plug-in needs, its start script stops at a listener with the protocol SSL that has no key store, or the settings do not name an image. A broker with a part of it would not start.",
		Do: "Set the properties in the broker's own configuration, as docs/identity.md shows, and the labels with it. Where an operator writes that configuration, the message says which field of its resource does it, or is in the way: " +
			"docs/identity.md.",
	},
	{
		Code: PrincipalNoService, Outcome: OutcomeSkip,
		Title: "No Service has the port",
		Why:   "The proxy has a listener of its own only for ports of Services that select the pod. What comes to another port passes it without a header, so the broker would refuse everybody there. DNS needs no port, so headless Services often lack that of the controllers.",
		Do:    "Add the port to the headless Service of the pods, with the prefix tcp- in its name, and restart the pods.",
	},
	{
		Code: PrincipalOutside, Outcome: OutcomeSkip,
		Title: "The listener is for clients from outside of the mesh",
		Why:   "Whoever comes by a load balancer, a node port, an ingress or a route has no proxy that proves who he is. With the mesh's identity the broker would refuse him.",
		Do:    "Give these clients TLS and an authentication of their own, and those in the mesh a listener of the type internal.",
	},
	{
		Code: PrincipalPlaintext, Outcome: OutcomeSkip,
		Title: "The phase keeps the listeners in plaintext",
		Why:   "The annotation sluice.dev/identity-phase says plaintext: the cluster is on its way back from the mesh's identity, or has not set out.",
		Do:    "Nothing. To turn principal-builder off afterwards, write into super.users yourself what the brokers need without it.",
	},
	{
		Code: PrincipalPlugIn, Outcome: OutcomeChange,
		Title: "The broker has the plug-in on its class path",
		Why:   "The broker's image stays as it is: the jar comes from Sluice's own image, by an init container or as an image volume. The secret by which the broker believes its proxy is mounted beside it.",
		Do:    "Nothing. The Secret sluice-identity has to be in the namespace, or the pod waits for it: sluice identity secret.",
	},
	{
		Code: PrincipalProbe, Outcome: OutcomeSkip,
		Title: "A tool within the container would be refused",
		Why:   "What a container asks of its own broker passes no proxy and has no header. A probe that does so would never succeed again.",
		Do:    "Probe by tcpSocket, or give the tool a --command-config as docs/identity.md shows.",
	},
	{
		Code: PrincipalProxySecret, Outcome: OutcomeChange,
		Title: "The proxy has the secret by which the broker believes it",
		Why:   "A client could write a header, too, through a proxy that writes none. The secret is what it does not know.",
		Do:    "Nothing. Restart the brokers after each rotation: a proxy keeps the value with which its pod started.",
	},
	{
		Code: PrincipalProxyVersion, Outcome: OutcomeSkip,
		Title: "The proxy may be too old",
		Why:   "Before Envoy 1.37, in Istio 1.29, a proxy connects to the broker before it knows the client, and refuses the filter.",
		Do:    "Update the mesh. Where the images have other tags, say identity.assumeProxy: true in the settings. For the resource of an operator, name the version to sluice inject by --istio-version.",
	},
	{
		Code: PrincipalRedirection, Outcome: OutcomeSkip,
		Title: "Connections do not reach the proxy in the usual way",
		Why:   "With hostNetwork, and with the interception mode NONE, there is no redirection at all. With TPROXY the header has not been tried. What runs as user or group 1337, the proxy's own, sends past the proxy.",
		Do:    "Run the brokers in the pod network, as a user of their own, with Istio's default interception mode, REDIRECT. The mode is that of the annotation sidecar.istio.io/interceptionMode, or the default of the mesh.",
	},
	{
		Code: PrincipalStrimziUnknown, Outcome: OutcomeSkip,
		Title: "The Strimzi version is unknown",
		Why: "Mesh identity needs Strimzi 0.46, or 0.48 if a User Operator manages ACLs. Older versions make brokers crash-loop or delete ACLs. " +
			"The visible evidence does not show the version, or is contradictory.",
		Do: "Pass the Cluster Operator's Deployment or the live Kafka resource with --context. During a Strimzi upgrade, wait until status.operatorLastSuccessfulVersion shows the new version. " +
			"docs/identity-strimzi.md lists all evidence.",
	},
	{
		Code: PrincipalStrimziVersion, Outcome: OutcomeSkip,
		Title: "Strimzi is too old for mesh identity",
		Why:   "Strimzi 0.45 and older drop all ssl.* options from a listener's listenerConfig. The broker then does not get the plugin, and crash-loops.",
		Do: "Migrate to KRaft and upgrade to Strimzi 0.48 or later. If a listener already has mesh identity, set the annotation sluice.dev/identity-phase to plaintext, " +
			"run sluice inject and apply the resource.",
	},
	{
		Code: PrincipalTrustDomain, Outcome: OutcomeSkip,
		Title: "The setting identity.trustDomain contradicts the mesh",
		Why:   "A broker rejects clients and peers from a trust domain that it does not list, and ACLs written for the wrong domain match no client.",
		Do:    "Remove identity.trustDomain from the settings: Sluice reads the trust domain from the mesh config. Check that your ACLs use that domain.",
	},
	{
		Code: PrincipalUnknownValue, Outcome: OutcomeSkip,
		Title: "A property cannot be seen, or not be decided",
		Why:   "Which listeners there are, and who the super users are, has to be known to be changed.",
		Do:    "Say it in the open: in a variable with a value, or on the command line. Brokers that have no inter.broker.listener.name need one.",
	},
	{
		Code: PrincipalUserOperatorVersion, Outcome: OutcomeSkip,
		Title: "The User Operator is too old to keep the ACLs of service accounts",
		Why:   "Strimzi's User Operator deletes the ACLs of users without a KafkaUser, and a KafkaUser cannot be named after a SPIFFE ID. STRIMZI_IGNORED_USERS_PATTERN exists only since Strimzi 0.48.",
		Do:    "Upgrade to Strimzi 0.48 or later. If you have no KafkaUser resources, you can remove spec.entityOperator.userOperator instead; apply that before you write ACLs.",
	},
}
