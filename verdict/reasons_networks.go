package verdict

// Reason codes for clients in another cluster of the mesh.
const (
	NetworksAdvertised    Code = "across-networks/advertised"
	NetworksAlready       Code = "across-networks/already"
	NetworksManual        Code = "across-networks/manual"
	NetworksReplication   Code = "across-networks/replication"
	NetworksServicesFirst Code = "across-networks/services-first"
	NetworksUnsupported   Code = "across-networks/unsupported"

	AuditMergedService   Code = "audit/merged-service"
	AuditNotCompared     Code = "audit/not-compared"
	AuditSharedSuperUser Code = "audit/shared-super-user"

	CompanionBrokerService Code = "companions/broker-service"
	CompanionCopiedRule    Code = "companions/copied-rule"
	CompanionOneNetwork    Code = "companions/one-network"
	CompanionRemoteCopy    Code = "companions/remote-copy"

	LinkClusterLocal  Code = "link/cluster-local"
	LinkMergedService Code = "link/merged-service"
	LinkOtherNetwork  Code = "link/other-network"
)

const (
	whyBrokerServices = "Istio routes only Services with a cluster IP through an east-west gateway. Pod names under a headless Service " +
		"do not resolve on another network, so each broker has to advertise a Service of its own."
	whyMerged = "Istio treats Services with the same name and namespace in all clusters of a mesh as one. If they select different " +
		"Kafka clusters, a client bootstraps from either, and writes to the wrong one or fails with inconsistent metadata."
	fixMerged = "Give each Kafka cluster its own namespace. clusterLocal in the mesh config's serviceSettings only separates Services " +
		"with a cluster IP: with DNS capture, a headless name still resolves to the pods of every cluster on the network."
)

// networkReasons are sorted by code.
var networkReasons = []Reason{
	{
		Code: NetworksAdvertised, Outcome: OutcomeChange,
		Title: "Each broker advertises its own Service",
		Why:   whyBrokerServices + " Only sluice inject --across-networks makes this change.",
		Do:    "Apply the Services from sluice companions --across-networks before the brokers restart, and again before you add brokers.",
	},
	{
		Code: NetworksAlready, Outcome: OutcomeSkip,
		Title: "The listener already advertises a Service",
		Why:   "Its advertised address is the name of a Service, and not of a pod.",
		Do:    "No action is needed. sluice can-connect checks the Services.",
	},
	{
		Code: NetworksManual, Outcome: OutcomeSkip,
		Title: "The advertised listener has to be changed by hand",
		Why: "The address comes from a file or script that patching the pod cannot change, or clients verify the broker's " +
			"hostname with TLS or Kerberos and would reject a new one.",
		Do: "Add the new names to the brokers' certificates or keytabs if they have any. Then set the entry from the message in advertised.listeners, with each pod's name for POD.",
	},
	{
		Code: NetworksReplication, Outcome: OutcomeSkip,
		Title: "Istio config could keep the brokers from replicating through the new Services",
		Why: "Clients share the inter-broker listener. A Sidecar resource or exportTo can hide the new names from the brokers' " +
			"proxies, which then block the connection or send plaintext. A DestinationRule for the old names does not apply to the new ones.",
		Do: "Make the object in the message cover each POD-mesh Service, or give clients a listener of their own. Then run the command again.",
	},
	{
		Code: NetworksServicesFirst, Outcome: OutcomeSkip,
		Title: "The Services for the brokers are not in the manifests, or do not fit",
		Why: "No client can reach a broker that advertises a missing Service. On the inter-broker listener, replication fails too, " +
			"as it does if the Service drops a broker until it is ready.",
		Do: "Run sluice companions --across-networks, and pass its output to sluice inject as a manifest or with --context-file.",
	},
	{
		Code: NetworksUnsupported, Outcome: OutcomeSkip,
		Title: "The brokers cannot advertise a Service each",
		Why:   "That needs a StatefulSet with sidecars, no operator, a known namespace and known listeners.",
		Do:    "Follow the message. With Strimzi, add a listener of type cluster-ip, which has a Service for each broker.",
	},
	{
		Code: AuditMergedService, Outcome: OutcomeProblem,
		Title: "A Service merges the servers of two clusters",
		Why:   whyMerged,
		Do:    fixMerged,
	},
	{
		Code: AuditNotCompared, Outcome: OutcomeProblem,
		Title: "Two contexts were not compared",
		Why:   "The audit looks for merged Services and shared super users in each pair of clusters. One context could not be read, or both name the same cluster.",
		Do:    "Pass one readable --kube-context for each cluster.",
	},
	{
		Code: AuditSharedSuperUser, Outcome: OutcomeProblem,
		Title: "A broker service account is a super user in two Kafka clusters",
		Why: "A mesh identity names a trust domain, a namespace and a service account, but no cluster. Any pod that runs under " +
			"that account in one cluster has full access to the Kafka in the other.",
		Do: "Give each Kafka cluster its own namespace or service account, and list only that in super.users.",
	},
	{
		Code: CompanionBrokerService, Outcome: OutcomeCompanion,
		Title: "Generated a Service for clients on other networks",
		Why:   whyBrokerServices,
		Do:    "Apply it in the brokers' cluster, and then run sluice inject --across-networks.",
	},
	{
		Code: CompanionCopiedRule, Outcome: OutcomeCompanion,
		Title: "Copied a DestinationRule to a Service for other networks",
		Why:   "A rule for the headless Service does not apply to the new names, so clients would lose its TLS mode, timeouts and limits.",
		Do:    "Apply it with the Services, and change it whenever you change the original. If the clients' cluster has its own istiod, apply it there too.",
	},
	{
		Code: CompanionOneNetwork, Outcome: OutcomeCompanion,
		Title: "Services for other networks were not generated",
		Why:   "They need a StatefulSet with sidecars that accept Istio mTLS, no operator, and known listeners.",
		Do:    "Follow the message. With Strimzi, add a listener of type cluster-ip, which has a Service for each broker.",
	},
	{
		Code: CompanionRemoteCopy, Outcome: OutcomeCompanion,
		Title: "Generated an object for the clients' cluster",
		Why: "Without DNS capture, a name resolves only if the client's own cluster has that Service. The copy has no selector, " +
			"and Istio adds the endpoints from the brokers' cluster.",
		Do: "Write the copies with --remote-file, and run kubectl create on that file in the clients' cluster. Unlike kubectl apply, it cannot replace the brokers' Services.",
	},
	{
		Code: LinkClusterLocal, Outcome: OutcomeLink,
		Title: "The Service is local to its cluster",
		Why:   "serviceSettings in the mesh config marks the host as clusterLocal, so clients in other clusters get no endpoints for it.",
		Do:    "Add an entry with clusterLocal: false for the bootstrap Service and the Services of the brokers.",
	},
	{
		Code: LinkMergedService, Outcome: OutcomeLink,
		Title: "The Service merges two Kafka clusters",
		Why:   whyMerged,
		Do:    fixMerged,
	},
	{
		Code: LinkOtherNetwork, Outcome: OutcomeLink,
		Title: "The server is on another Istio network",
		Why:   whyBrokerServices + " The gateway routes by the SNI of Istio mTLS, and only for the hosts of its AUTO_PASSTHROUGH server.",
		Do:    "Follow docs/multicluster.md: advertise a Service for each broker, use Istio mTLS, and cover the Services in the east-west Gateway.",
	},
}
