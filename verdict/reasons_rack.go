package verdict

// Reason codes of the rack mutator.
const (
	RackAlready      Code = "rack/already"
	RackNamespace    Code = "rack/namespace"
	RackNoRoute      Code = "rack/no-route"
	RackNoUse        Code = "rack/no-use"
	RackNoZone       Code = "rack/no-zone"
	RackScripted     Code = "rack/scripted"
	RackSelector     Code = "rack/selector"
	RackSet          Code = "rack/set"
	RackUnknownValue Code = "rack/unknown-value"
)

const whyRack = "Kafka spreads a partition's replicas across racks, but cannot detect a broker's zone. Kubernetes 1.35 and " +
	"later copy the node's zone label to each pod, where the pod can read it."

// rackReasons are sorted by code.
var rackReasons = []Reason{
	{
		Code: RackAlready, Outcome: OutcomeSkip,
		Title: "The rack is already set",
		Why:   "The broker or worker config already sets a rack, directly or by reference. An explicit rack takes precedence over the node's zone label.",
		Do:    "No action is needed.",
	},
	{
		Code: RackNamespace, Outcome: OutcomeSkip,
		Title: "Rack awareness cannot be enabled on a namespace",
		Why: "A namespace annotation does not restart running pods, so brokers would get racks one by one as they happen to " +
			"be evicted. A cluster in which only some brokers have a rack is worse off than one without racks.",
		Do: "Annotate the brokers' pod template with sluice.dev/rack: enforce, which restarts all of them. See docs/racks.md.",
	},
	{
		Code: RackNoRoute, Outcome: OutcomeSkip,
		Title: "The rack cannot be set from the pod spec",
		Why: whyRack + " Here the property can only be set in a mounted file, or in the image's built-in config, which setting any " +
			"variable would replace entirely.",
		Do: "Set the property at the location in the message. Kafka 3.5 and later can read it from a variable, with " +
			"config.providers=env, config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider " +
			"and broker.rack=${env:ZONE}. See docs/racks.md.",
	},
	{
		Code: RackNoUse, Outcome: OutcomeSkip,
		Title: "Nothing in the pod uses a rack",
		Why:   "Racks apply to brokers, and to consumers that fetch from a replica in their own rack. Controllers, ZooKeeper and producers do not use them.",
		Do:    "No action is needed if the pod shares its template with brokers, as it may under an operator. Otherwise remove the annotation sluice.dev/rack.",
	},
	{
		Code: RackNoZone, Outcome: OutcomeSkip,
		Title: "Pods may not get a zone label",
		Why: "Sluice's own pod has no topology.kubernetes.io/zone label. Either the nodes have none, or the cluster does not " +
			"copy it to pods, which Kubernetes 1.35 and later do when a pod is bound to a node. The variable is still set " +
			"but stays empty, so all brokers share one unnamed rack, which is equivalent to none. Omitting it from some " +
			"pods would be worse, because new partitions are concentrated on the brokers that have a rack.",
		Do: "Label all nodes or upgrade Kubernetes, and then restart the brokers one at a time. This reason is reported until Sluice's own pod is also recreated.",
	},
	{
		Code: RackScripted, Outcome: OutcomeSkip,
		Title: "A script may already set the rack",
		Why: "A mounted script or template mentions broker.rack, as scripts that query the API server for the node's zone " +
			"do. Sluice cannot see the value that it writes at startup, and mixing two rack naming schemes in a cluster is " +
			"harmful.",
		Do: "No action is needed if the script sets the rack. Otherwise remove broker.rack from it, and Sluice will set it.",
	},
	{
		Code: RackSelector, Outcome: OutcomeChange,
		Title: "Enabled fetching from a replica in the consumer's zone",
		Why: "With RackAwareReplicaSelector, a consumer that sets client.rack fetches from an in-sync replica in the same " +
			"zone, which reduces cross-zone cost and latency. Other consumers keep fetching from the leader.",
		Do: "Set client.rack in the consumers. See docs/racks.md.",
	},
	{
		Code: RackSet, Outcome: OutcomeChange,
		Title: "Set the rack to the pod's zone",
		Why:   whyRack + " Sluice sets broker.rack for brokers, client.rack for Connect's consumers, and for operator-managed pods the variable that the resource refers to.",
		Do: "Do not create topics until every broker has restarted. While only some brokers have a rack, they get most new " +
			"partitions, and in ZooKeeper mode topic creation fails. Existing replicas are not moved automatically. See " +
			"docs/racks.md.",
	},
	{
		Code: RackUnknownValue, Outcome: OutcomeSkip,
		Title: "Cannot tell whether the rack is set",
		Why: "A source that Sluice cannot read may set the rack or the replica selector, such as a Secret in envFrom or an optional " +
			"key. A variable in env would override it, and mixing two rack naming schemes in a cluster is harmful.",
		Do: "No action is needed if that source sets the property. Otherwise add the variable from the message to env with an " +
			"empty value, which takes precedence over envFrom, and Sluice fills it in. For a ConfigMap, pass it to the command.",
	},
}
