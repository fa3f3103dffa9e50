package verdict

// Reason codes for the external listener.
const (
	ExposeAdded        Code = "expose/added"
	ExposeAlready      Code = "expose/already"
	ExposeAsksNobody   Code = "expose/asks-nobody"
	ExposeNameTaken    Code = "expose/name-taken"
	ExposeNoDomain     Code = "expose/no-domain"
	ExposeNoName       Code = "expose/no-lasting-name"
	ExposeNoRoute      Code = "expose/no-route"
	ExposeNoTLS        Code = "expose/no-tls"
	ExposeOperator     Code = "expose/operator"
	ExposeUnknownValue Code = "expose/unknown-value"
)

const whyExpose = "A Kafka client connects to a bootstrap address, then to each broker's advertised listener. Pod DNS names do " +
	"not resolve outside the cluster, so external clients need a separate listener that advertises hostnames that a " +
	"gateway routes to each broker."

// exposeReasons are sorted by code.
var exposeReasons = []Reason{
	{
		Code: ExposeAdded, Outcome: OutcomeChange,
		Title: "Added a listener for external clients",
		Why:   whyExpose + " The pod requests one with the annotation sluice.dev/expose. The other listeners are unchanged.",
		Do:    "Generate the routes with sluice companions, and add the hostnames to the brokers' certificate. To remove the listener, remove the annotation from the pod template.",
	},
	{
		Code: ExposeAlready, Outcome: OutcomeSkip,
		Title: "The broker already has an external listener",
		Why:   "One of its listeners advertises a hostname under the domain in the annotation sluice.dev/expose.",
		Do:    "No action is needed.",
	},
	{
		Code: ExposeAsksNobody, Outcome: OutcomeSkip,
		Title: "The external listener would not authenticate clients",
		Why: "Clients that connect through the gateway have no mesh identity of their own, so the broker must authenticate " +
			"them with a certificate or SASL. Otherwise anyone who reaches the gateway could read and write.",
		Do: "Require client certificates with ssl.client.auth=required and a truststore, or configure a SASL mechanism, as " +
			"in listener.name.outside.scram-sha-512.sasl.jaas.config. To require certificates on the external listener " +
			"only, set listener.name.outside.ssl.client.auth=required.",
	},
	{
		Code: ExposeNameTaken, Outcome: OutcomeSkip,
		Title: "The listener name is already in use",
		Why:   "The broker already has a listener named OUTSIDE that advertises another address, which clients may depend on.",
		Do:    "Make that listener advertise the gateway hostnames, or rename it.",
	},
	{
		Code: ExposeNoDomain, Outcome: OutcomeSkip,
		Title: "The annotation has no valid domain",
		Why:   "sluice.dev/expose takes the domain for external clients, such as kafka.example.com, or kafka.example.com:9094 if the gateway port is not 443. Each broker is then POD.kafka.example.com.",
		Do:    "Fix the annotation.",
	},
	{
		Code: ExposeNoName, Outcome: OutcomeSkip,
		Title: "The pods have no stable names",
		Why:   "Clients address each broker by its pod name, as in kafka-0.kafka.example.com. Only a StatefulSet gives pods stable names and a label that lets a Service select a single pod.",
		Do:    "Run the brokers in a StatefulSet.",
	},
	{
		Code: ExposeNoRoute, Outcome: OutcomeSkip,
		Title: "The listener can only be added in a file or script",
		Why:   "The broker's listeners come from a mounted file or a script, which patching the pod cannot change. A partial config would prevent the broker from starting, so nothing was changed.",
		Do:    "Add the properties from the message at the location that it shows, replacing POD with the pod's name.",
	},
	{
		Code: ExposeNoTLS, Outcome: OutcomeSkip,
		Title: "The broker has no TLS configured",
		Why: "The gateway uses TLS passthrough, so that it can route by SNI and the broker can authenticate clients. If it " +
			"terminated TLS, all clients would share the gateway's identity, and the Gateway would need a separate server " +
			"per broker.",
		Do: "Give the brokers a keystore whose certificate covers their gateway hostnames. Set ssl.keystore.location for all listeners, or listener.name.outside.ssl.keystore.location. See docs/external-access.md for an example.",
	},
	{
		Code: ExposeOperator, Outcome: OutcomeSkip,
		Title: "An operator manages the brokers' listeners",
		Why:   "The operator generates the broker config from its resource. Changes to the pod are either ignored or trigger a restart.",
		Do: "Add the listener to the resource. With the annotation sluice.dev/expose, sluice inject does this for the Kafka " +
			"resources of Strimzi and Confluent for Kubernetes. Koperator has externalListeners, which use its own " +
			"gateways. See docs/external-access.md.",
	},
	{
		Code: ExposeUnknownValue, Outcome: OutcomeSkip,
		Title: "The broker's listeners are unknown",
		Why:   "Sluice needs the existing listeners to add one. They come from a Secret, or from a file or script that is not in the manifests.",
		Do:    "Pass the ConfigMap with --context-file, or set the listeners, advertised listeners and protocol map as literal values.",
	},
}
