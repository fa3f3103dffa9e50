package verdict

// The codes of the companions of a workload.
const (
	CompanionAlready         Code = "companions/already"
	CompanionAuthorization   Code = "companions/authorization-policy"
	CompanionBypass          Code = "companions/bypasses-proxy"
	CompanionControlled      Code = "companions/controlled"
	CompanionAccount         Code = "companions/default-account"
	CompanionClientOutside   Code = "companions/client-outside-mesh"
	CompanionClients         Code = "companions/client-policy"
	CompanionPlaintext       Code = "companions/clients-in-plaintext"
	CompanionClientsUnknown  Code = "companions/clients-unknown"
	CompanionDestinationRule Code = "companions/destination-rule"
	CompanionPlainServer     Code = "companions/server-without-sidecar"
	CompanionBudget          Code = "companions/disruption-budget"
	CompanionElectionRetry   Code = "companions/election-retry"
	CompanionExposed         Code = "companions/exposed"
	CompanionMembers         Code = "companions/members-unknown"
	CompanionMeshUnknown     Code = "companions/mesh-unknown"
	CompanionNameTaken       Code = "companions/name-taken"
	CompanionNoBudget        Code = "companions/no-budget"
	CompanionNoSelector      Code = "companions/no-selector"
	CompanionNoServer        Code = "companions/no-server"
	CompanionNotExposed      Code = "companions/not-exposed"
	CompanionOffered         Code = "companions/offered-outside"
	CompanionOperator        Code = "companions/operator"
	CompanionWithheld        Code = "companions/operator-ports"
	CompanionOutside         Code = "companions/outside-mesh"
	CompanionOwnPolicy       Code = "companions/own-policy"
	CompanionOwnRule         Code = "companions/own-rule"
	CompanionPeerPolicy      Code = "companions/peer-authentication"
	CompanionPortUnserved    Code = "companions/port-unserved"
	CompanionPortsUnknown    Code = "companions/ports-unknown"
	CompanionRootNamespace   Code = "companions/root-namespace"
	CompanionService         Code = "companions/service"
	CompanionWrongProtocol   Code = "companions/wrong-protocol"
)

// companionReasons are sorted by code.
var companionReasons = []Reason{
	{
		Code: CompanionAlready, Outcome: OutcomeCompanion,
		Title: "The object is there already",
		Why:   "What the workload needs beside it is among the files or in the context. There is nothing to write.",
		Do:    "Nothing.",
	},
	{
		Code: CompanionAuthorization, Outcome: OutcomeCompanion,
		Title: "Wrote an AuthorizationPolicy for the quorum of ZooKeeper",
		Why: "Unless quorum TLS or SASL is on, ZooKeeper takes whoever dials the ports for followers and elections for a member, who can then write everything. The policy denies these ports to all " +
			"but the service account of the members, also to those without mTLS. It denies nothing on other ports, since a policy that allows would have to name every client.",
		Do: "Commit it beside the workload. Members that are added outside of it need the same service account.",
	},
	{
		Code: CompanionBypass, Outcome: OutcomeCompanion,
		Title: "A port of the Service does not pass the proxy",
		Why: "An annotation of the pod keeps the port from the proxy, or a PeerAuthentication turns mTLS off on one for other things than Kafka and ZooKeeper, so that nobody answers mTLS there. " +
			"A DestinationRule that makes clients of the Service use the mesh's mTLS would cut them off from that port. " +
			"Where pods send to each other past their proxies, a policy that demands mTLS would part them.",
		Do: "Take the port out of the annotation that the message points at, such as traffic.sidecar.istio.io/excludeInboundPorts, and run sluice companions again, or write a DestinationRule with portLevelSettings.",
	},
	{
		Code: CompanionClientOutside, Outcome: OutcomeCompanion,
		Title: "A client has no sidecar",
		Why: "A policy knows clients by the service account that their sidecar proves, and only a sidecar does the mTLS that a PeerAuthentication demands. A client without one would be " +
			"cut off from the port. So no AuthorizationPolicy is written for that port, and no PeerAuthentication for the pods.",
		Do: "Take the client into the mesh, and run sluice companions again.",
	},
	{
		Code: CompanionClients, Outcome: OutcomeCompanion,
		Title: "Wrote an AuthorizationPolicy for clients and nodes",
		Why: "Whoever is in the mesh can dial brokers, their controllers and ZooKeeper, unless a policy says who may. This one denies each port to all but the nodes of the cluster and those whose manifests name its " +
			"address: in a variable, a command line or a ConfigMap. A client that is not among the files would be cut off. So the policy has the annotation istio.io/dry-run: Istio tries it, and denies nobody.",
		Do: "Commit it. Istio's page \"Dry Run\" says how to see whom it would deny: add their service accounts, or give their files, too. " +
			"Then take the annotation away. With --all-clients the policy is written without it.",
	},
	{
		Code: CompanionPlaintext, Outcome: OutcomeCompanion,
		Title: "Clients send plaintext in this namespace or mesh",
		Why: "The proxies of clients choose mTLS by the PeerAuthentication of the Service's namespace, or else of the mesh, and never by one that selects pods. Where that says DISABLE, or the mesh has " +
			"enableAutoMtls: false, they send plaintext. A policy that demands mTLS of these pods alone, or the identity that it proves, would cut off clients and brokers from each other, and is not written.",
		Do: "Set the policy of the namespace or mesh to PERMISSIVE, or enableAutoMtls to true, and run sluice companions again. " +
			"Where clients are to stay in plaintext elsewhere, first give each Service of the pods, headless or not, a DestinationRule with ISTIO_MUTUAL.",
	},
	{
		Code: CompanionClientsUnknown, Outcome: OutcomeCompanion,
		Title: "Nobody is known who dials the port",
		Why: "Who may dial a port is taken from the workloads that name its address in a variable, a command line or a ConfigMap. None of the files has one. A policy without clients would " +
			"stop all of them.",
		Do: "Give the files of the clients as well, as manifests or with --context: kubectl get -o yaml deployment,statefulset,job,cronjob -A writes them.",
	},
	{
		Code: CompanionControlled, Outcome: OutcomeCompanion,
		Title: "A controller made the pod",
		Why:   "The labels of such a pod are its controller's, and may change with each revision. Companions are written for the object from which the controller makes pods.",
		Do:    "Run sluice companions on the StatefulSet or Deployment.",
	},
	{
		Code: CompanionAccount, Outcome: OutcomeCompanion,
		Title: "The pods have no service account of their own",
		Why:   "A policy can only tell members and clients from others by their service account. The account default is that of every pod of the namespace that names none.",
		Do:    "Give the pods a service account of their own, serviceAccountName, and run sluice companions again.",
	},
	{
		Code: CompanionDestinationRule, Outcome: OutcomeCompanion,
		Title: "Wrote a DestinationRule for a Service",
		Why: "Istio decides for each Service whether clients use mTLS by looking at its pods. A headless Service without endpoints has none to look at. A client " +
			"whose proxy learns of it then goes on in plaintext when pods come, and pods that demand mTLS reset it until the client's pod is made anew. " +
			"The rule mesh/headless-without-destination-rule finds this. Where the namespace or the mesh has clients send plaintext, pods that demand mTLS all the same reset those of every " +
			"Service, headless or not, which the rule mesh/clients-without-mtls finds.",
		Do: "Commit it beside the Service.",
	},
	{
		Code: CompanionPlainServer, Outcome: OutcomeCompanion,
		Title: "Wrote a DestinationRule for servers without a sidecar",
		Why: "A DestinationRule for all hosts, such as *.local, has the proxies of clients send the mesh's mTLS to Kafka, too. Its pods have no sidecar that could read it, and close the " +
			"connection. A rule for one Service counts more than the one for all: with tls.mode DISABLE clients send what their application does. The rule mesh/client-cut-off finds this.",
		Do: "Commit it beside the Kafka resource or the Service.",
	},
	{
		Code: CompanionBudget, Outcome: OutcomeCompanion,
		Title: "Wrote a PodDisruptionBudget",
		Why: "Whoever drains nodes evicts all pods of a node, and of several nodes at once, unless a budget says how many may be missing. A quorum that loses more " +
			"than half of its members, or brokers that lose more replicas than min.insync.replicas allows, stop.",
		Do: "Commit it beside the workload.",
	},
	{
		Code: CompanionElectionRetry, Outcome: OutcomeCompanion,
		Title: "Wrote an EnvoyFilter that keeps elections of ZooKeeper short",
		Why: "A follower may dial the leader before it listens on the port for followers, 2888. Without a mesh it is refused, and tries again each second. In a mesh its connection is accepted " +
			"by the proxy and then ended (EOFException in \"Exception when following the leader\"): it votes anew, while the leader waits for it out of initLimit times tickTime. " +
			"Elections then take 23 to 49 seconds instead of five, now and then. The filter makes the leader's proxy try again for some seconds before it gives up. Proxies of Istio before 1.28 " +
			"cannot wait between attempts, and are left as they are.",
		Do: "Commit it beside the workload.",
	},
	{
		Code: CompanionExposed, Outcome: OutcomeCompanion,
		Title: "Wrote what leads clients outside of the mesh to the brokers",
		Why: "A client of Kafka speaks with each broker itself, so that each needs a name that leads to it alone. A Gateway takes in whoever dials a name below the domain of the annotation sluice.dev/expose, " +
			"or of --expose, and passes his TLS on. A VirtualService and a Service for each broker lead him there, and an AuthorizationPolicy keeps everybody but the gateway from that listener.",
		Do: "Commit it beside the workload, let DNS lead the domain and all names below it to the gateway, and give the brokers' certificate these names.",
	},
	{
		Code: CompanionMembers, Outcome: OutcomeCompanion,
		Title: "The members of the quorum are not all known",
		Why:   "A policy for the ports of the quorum would cut off each member that it does not name. It is written only where the configuration names as many members as there are replicas, all of them pods of the StatefulSet.",
		Do:    "Write the AuthorizationPolicy yourself, with the service accounts of all members.",
	},
	{
		Code: CompanionMeshUnknown, Outcome: OutcomeCompanion,
		Title: "Whether the pods have a sidecar is not known",
		Why: "The namespace of the pods, or its labels, are in none of the files. Objects that demand mTLS would cut off pods without a sidecar, so none are written. Nor can a policy " +
			"name service accounts of a namespace without a name. " +
			"A PodDisruptionBudget needs no mesh, and is.",
		Do: "Give the Namespace with --context, and the name with --namespace where the manifests name none.",
	},
	{
		Code: CompanionNameTaken, Outcome: OutcomeCompanion,
		Title: "The name of the object is taken",
		Why: "The files have an object of the kind and name that would be written, but it is for something else, or they have it in several ways. " +
			"Another one of the name would replace it.",
		Do: "Correct that object, or give only the files of one cluster. The page of the code that is named in the message says what is needed.",
	},
	{
		Code: CompanionNoBudget, Outcome: OutcomeCompanion,
		Title: "A budget would protect nothing",
		Why: "A PodDisruptionBudget that lets one pod be missing does nothing for a workload of a single pod, and one with maxUnavailable only works where a controller " +
			"with replicas makes the pods. Where each server is a workload of its own, only a budget over all of them would help.",
		Do: "Run more than one replica. For servers in workloads of their own, write a budget whose selector fits all of them.",
	},
	{
		Code: CompanionNoSelector, Outcome: OutcomeCompanion,
		Title: "There is nothing to select the pods by",
		Why:   "Companions select pods by the matchLabels of the workload or, for a pod, by its labels, and are named after it. This one has no such labels, or no name.",
		Do:    "Name the workload, and give the pods labels of their own.",
	},
	{
		Code: CompanionNoServer, Outcome: OutcomeCompanion,
		Title: "No server runs in the pod",
		Why:   "Companions are written for brokers, controllers and ZooKeeper. What depends on them needs none.",
		Do:    "Nothing.",
	},
	{
		Code: CompanionNotExposed, Outcome: OutcomeCompanion,
		Title: "Clients outside of the mesh do not reach the brokers yet",
		Why: "The annotation sluice.dev/expose, or --expose, asks for a way from outside to each broker. It needs a listener with TLS by which brokers know who comes, and which advertises their names at the " +
			"gateway. The message says what is missing, and whether the rest was written.",
		Do: "Do what the message says. The annotation in the pod template makes sluice inject and the webhook add the listener. Then run sluice companions again.",
	},
	{
		Code: CompanionOffered, Outcome: OutcomeCompanion,
		Title: "A port in plaintext is offered outside of the cluster",
		Why: "A host port, or a Service of type NodePort or LoadBalancer, leads clients from outside of the mesh to a port on which the process does no TLS, as far as can be seen. " +
			"STRICT mTLS would refuse them, so that no PeerAuthentication is written.",
		Do: "Give the listener TLS of its own, or stop offering it, and run sluice companions again. With TLS the port gets an exception.",
	},
	{
		Code: CompanionOperator, Outcome: OutcomeCompanion,
		Title: "An operator makes what belongs beside the pods",
		Why:   "Operators create the Services, PodDisruptionBudgets and labels of their pods themselves, and revert changes to them.",
		Do:    "Request these objects in the operator's resource. For Strimzi, which creates no Istio objects, run sluice companions on the Kafka resource and its KafkaNodePools.",
	},
	{
		Code: CompanionWithheld, Outcome: OutcomeCompanion,
		Title: "Strimzi's own ports are left open to its operators",
		Why: "The Cluster Operator connects to Kafka nodes on ports 9090, 9091 and 8443, and to ZooKeeper on 2181. STRICT mTLS would cut it off unless it has a sidecar, " +
			"and an AuthorizationPolicy has to name its service account. The same holds for the Entity Operator, Cruise Control and the exporter on 9091. " +
			"These ports stay protected by Strimzi's own mutual TLS.",
		Do: "Run the operator with a sidecar, pass its Deployment and its Namespace with --context, and generate the objects again in place of the earlier ones.",
	},
	{
		Code: CompanionOutside, Outcome: OutcomeCompanion,
		Title: "The pods stay outside of the mesh",
		Why:   "The pods get no sidecar, which the message explains. What the mesh would need is not written: clients could not reach the pods by mTLS.",
		Do:    "Nothing, if the pods are meant to stay outside.",
	},
	{
		Code: CompanionOwnPolicy, Outcome: OutcomeCompanion,
		Title: "A PeerAuthentication for these pods decides otherwise",
		Why: "A PeerAuthentication that selects the pods takes connections without mTLS, or mTLS is off on a port. Of several policies that select a pod Istio takes the oldest, " +
			"so that another one would change nothing.",
		Do: "Set mtls.mode to STRICT in that policy.",
	},
	{
		Code: CompanionOwnRule, Outcome: OutcomeCompanion,
		Title: "A DestinationRule for the Service decides otherwise",
		Why: "A DestinationRule governs connections to the Service, and does not make them use the mesh's mTLS on every port. Somebody has decided that, and a second rule " +
			"for the host would not reliably count. Policies that demand mTLS, or the identity that it proves, would cut off who dials the Service, and are not written.",
		Do: "Set trafficPolicy.tls.mode to ISTIO_MUTUAL in that rule.",
	},
	{
		Code: CompanionPeerPolicy, Outcome: OutcomeCompanion,
		Title: "Wrote a PeerAuthentication that demands mTLS",
		Why: "Unless a policy demands mTLS, the proxy takes plaintext from anybody in the network, and nobody knows who that is. What connects without a sidecar, such as a Prometheus " +
			"that reads metrics from the pod, is refused then. A port that clients outside of the cluster reach by TLS of its own has an exception in portLevelMtls, and so has one on which the kubelet " +
			"probes the pod, where Istio does not rewrite probes.",
		Do: "See who connects without a sidecar before you commit it: connection_security_policy is none in Istio's metrics. Give what has to stay a port in portLevelMtls.",
	},
	{
		Code: CompanionPortUnserved, Outcome: OutcomeCompanion,
		Title: "No headless Service has a port on which pods are dialled by their names",
		Why: "A proxy knows the pods behind a headless Service by the ports of the Service. To any other port of such a pod it sends plaintext, as to something outside of the mesh. " +
			"A policy that demands mTLS there, or an identity, would cut off the members of the quorum and clients of brokers.",
		Do: "List the port in the headless Service, with a name that begins with tcp-, and run sluice companions again.",
	},
	{
		Code: CompanionPortsUnknown, Outcome: OutcomeCompanion,
		Title: "The ports of the Service are not known",
		Why:   "The StatefulSet names a Service that is in none of the files. Neither the configuration of the server nor the ports of its container can be seen, so none is written.",
		Do:    "Give the file of the Service, or declare the ports of the container.",
	},
	{
		Code: CompanionRootNamespace, Outcome: OutcomeCompanion,
		Title: "The pods are in the root namespace of the mesh",
		Why: "What lies in the root namespace is for the whole mesh. Istio ignores a PeerAuthentication there that selects pods, and an AuthorizationPolicy or EnvoyFilter that does is for pods with these labels in all " +
			"namespaces: other clusters of Kafka would be denied to their own nodes.",
		Do: "Run Kafka and ZooKeeper in a namespace of their own.",
	},
	{
		Code: CompanionService, Outcome: OutcomeCompanion,
		Title: "Wrote the headless Service that a StatefulSet names",
		Why: "The pods of a StatefulSet have names only below the Service that serviceName names, and it is in none of the files. Its ports begin with tcp-, " +
			"so that no proxy has to guess, and pods have their names before they are ready, since members of a quorum need each other for that.",
		Do: "Commit it beside the StatefulSet. If the Service is somewhere else, give its file, too, and do not commit this one.",
	},
	{
		Code: CompanionWrongProtocol, Outcome: OutcomeCompanion,
		Title: "A Service does not say tcp of a port",
		Why: "Istio takes the protocol of a port from appProtocol or from the name of the port, and guesses where these say none. The Service is among the files, " +
			"and is not written a second time. The rules mesh/service-port-without-protocol and mesh/service-port-wrong-protocol find this.",
		Do: "Begin the name of the port with tcp-, or set appProtocol: tcp.",
	},
}
