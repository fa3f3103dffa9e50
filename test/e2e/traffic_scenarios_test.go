package e2e

// The ports of the main cluster's listeners; see manifests/traffic-brokers.yaml.
const (
	internalPort   = 9098
	quorumPort     = 9099
	clientsPort    = 9100 // advertises pod names under the headless Service
	saslPort       = 9101 // SASL_PLAINTEXT with PLAIN
	scramPort      = 9102 // SASL_SSL with SCRAM-SHA-512
	sslPort        = 9103
	localhostPort  = 9105
	shortNamePort  = 9106 // advertises pod names without the namespace
	eachPort       = 9107 // advertises a Service per broker
	directPort     = 9108 // the same, but the second broker's Service does not exist
	listedIPPort   = 9109 // advertises the pod IP, on a port of the headless Service
	unlistedIPPort = 9110 // the same, on another port
	sharedPort     = 9111 // advertises one Service for both brokers
	bypassPort     = 9112 // is in excludeInboundPorts
	externalPort   = 9113 // advertises names outside the cluster, with node ports
)

const (
	headlessAddress = "kafka." + kafkaDomain + ":9100"
	identityAddress = identityCluster + "." + kafkaDomain + ":9092"
	unmeshedAddress = unmeshedCluster + "." + kafkaDomain + ":9092"
	registryOnly    = "outboundTrafficPolicy: {mode: REGISTRY_ONLY}"
)

// Objects and rules that several scenarios use. Without strictMTLS, the mode is PERMISSIVE.
var (
	strictMTLS           = peerAuthentication("default", "mtls: {mode: STRICT}")
	plainBootstrap       = bootstrapService("{name: tcp-kafka, port: 9092, targetPort: 9100}")
	firstBrokerBootstrap = brokerService("bootstrap", "kafka-0", "{name: tcp-kafka, port: 9092, targetPort: 9100}")
	toSubset             = bootstrapRoute("tcp: [{route: [{destination: {host: bootstrap, subset: chosen}}]}]")
	toDNS                = "{ports: [{port: 53, protocol: UDP}, {port: 53}]}"
	toBrokers            = "{to: [{" + inNamespace("$KAFKA") + ", podSelector: {matchLabels: {app: kafka}}}], ports: [{port: 9100}]}"
	toIstiod             = "{to: [{" + inNamespace(meshNamespace) + "}]}"
)

var trafficTopics = []topic{
	{"dns", "DNS", []scenario{
		{name: "full-name", want: reachesAll, from: meshedClient},
		{name: "name-and-namespace", want: reachesAll, from: meshedClient, to: "bootstrap." + kafkaNamespace + ":9092", objects: []string{strictMTLS}},
		{name: "name-with-svc", want: reachesAll, from: "plain", to: "bootstrap." + kafkaNamespace + ".svc:9092"},
		{name: "trailing-dot", want: reachesAll, from: "plain", to: "bootstrap." + kafkaDomain + ".:9092"},
		{name: "short-name-in-namespace", want: reachesAll, from: "neighbor", to: "bootstrap:9092"},
		{name: "short-name-across-namespaces", want: bootstrapFails, from: meshedClient, to: "bootstrap:9092"},
		{name: "short-name-with-search-domain", want: reachesAll, from: "searching", to: "bootstrap:9092"},
		{name: "wrong-namespace", want: bootstrapFails, from: meshedClient, to: "bootstrap." + appsNamespace + ".svc.cluster.local:9092"},
		{name: "wrong-cluster-domain", want: bootstrapFails, from: "plain", to: "bootstrap." + kafkaNamespace + ".svc.other.local:9092"},
		{name: "policy-default", want: bootstrapFails, from: "node-dns"},
		{name: "host-network", want: bootstrapFails, from: "host-network"},
		{name: "host-network-with-cluster-dns", want: reachesAll, from: "host-cluster-dns"},
		{name: "host-alias-hides-service", want: bootstrapFails, from: "misdirected"},
		{name: "external-name", want: reachesAll, from: meshedClient, to: "alias:9092", objects: []string{
			strictMTLS,
			serviceIn("$APPS", "alias", "type: ExternalName, externalName: bootstrap.$KAFKA.svc.cluster.local"),
		}},
		{name: "external-name-to-nothing", want: bootstrapFails, from: "plain", to: "dangling:9092", objects: []string{
			serviceIn("$APPS", "dangling", "type: ExternalName, externalName: gone.$KAFKA.svc.cluster.local"),
		}},
		{name: "headless-service", want: reachesAll, from: meshedClient, to: headlessAddress, objects: []string{strictMTLS}},
		{name: "pod-name", want: reachesAll, from: meshedClient, to: "kafka-1." + headlessAddress, objects: []string{strictMTLS}},
		{name: "ordinal-beyond-replicas", want: bootstrapFails, from: meshedClient, to: "kafka-2." + headlessAddress},
		{name: "pod-name-under-another-service", want: bootstrapFails, from: "plain", to: "kafka-0.nodes." + kafkaDomain + ":9100", objects: []string{
			serviceIn("$KAFKA", "nodes", "clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-clients, port: 9100}]"),
		}},
		{name: "pod-name-under-bootstrap-service", want: bootstrapFails, from: "plain", to: "kafka-0.bootstrap." + kafkaDomain + ":9100"},
		// Kubernetes promises pod names only under a headless Service, but CoreDNS serves them under any governing Service.
		{name: "pod-name-under-governing-service-with-cluster-ip", want: reachesAll, from: "plain", to: unmeshedAddress, cluster: unmeshedCluster},
	}},
	{"service", "Service ports and endpoints", []scenario{
		{name: "named-target-port", want: reachesAll, from: meshedClient, objects: []string{
			strictMTLS,
			bootstrapService("{name: tcp-kafka, port: 9092, targetPort: clients}"),
		}},
		{name: "named-target-port-missing", want: bootstrapFails, from: meshedClient, objects: []string{
			bootstrapService("{name: tcp-kafka, port: 9092, targetPort: kafka}"),
		}},
		{name: "wrong-target-port", want: bootstrapFails, from: "plain", listener: 9200},
		{name: "port-missing", want: bootstrapDropped, from: "plain", objects: []string{bootstrapService("{name: tcp-kafka, port: 9100}")}},
		{name: "udp-port", want: bootstrapDropped, from: "plain", objects: []string{
			bootstrapService("{name: kafka, port: 9092, targetPort: 9100, protocol: UDP}"),
		}},
		{name: "udp-and-tcp-port", want: reachesAll, from: meshedClient, objects: []string{
			bootstrapService("{name: udp-kafka, port: 9092, targetPort: 9100, protocol: UDP}, {name: tcp-kafka, port: 9092, targetPort: 9100}"),
		}},
		{name: "unnamed-port", want: reachesAll, from: meshedClient, objects: []string{strictMTLS, bootstrapService("{port: 9092, targetPort: 9100}")}},
		{name: "http-name", want: bootstrapFails, from: meshedClient, objects: []string{bootstrapService("{name: http-kafka, port: 9092, targetPort: 9110}")}},
		{name: "http-app-protocol", want: bootstrapFails, from: meshedClient, objects: []string{
			bootstrapService("{name: tcp-kafka, appProtocol: http, port: 9092, targetPort: 9110}"),
		}},
		{name: "http-name-with-tcp-app-protocol", want: reachesAll, from: meshedClient, objects: []string{
			bootstrapService("{name: http-kafka, appProtocol: tcp, port: 9092, targetPort: 9100}"),
		}},
		{name: "http-name-without-sidecars", want: reachesAll, from: "plain", cluster: unmeshedCluster, objects: []string{
			serviceIn("$KAFKA", "bootstrap", "selector: {app: unmeshed}, ports: [{name: http, port: 9092}]"),
		}},
		{name: "selector-matches-nothing", want: bootstrapFails, from: meshedClient, objects: []string{
			serviceIn("$KAFKA", "bootstrap", "selector: {app: kafka, tier: brokers}, ports: [{name: tcp-kafka, port: 9092, targetPort: 9100}]"),
		}},
		{name: "selector-matches-one-broker", want: reachesAll, from: meshedClient, objects: []string{
			brokerService("bootstrap", "kafka-1", "{name: tcp-kafka, port: 9092, targetPort: 9100}"),
		}},
		{name: "headless-port-not-listed", want: reachesAll, from: "plain", to: "kafka." + kafkaDomain + ":9107"},
	}},
	{"ingress", "NetworkPolicy, ingress", []scenario{
		{name: "default-deny", want: bootstrapDropped, from: meshedClient, objects: []string{
			networkPolicy("$KAFKA", "deny", "podSelector: {}, policyTypes: [Ingress]"),
		}},
		{name: "default-deny-and-allow", want: reachesAll, from: meshedClient, objects: []string{
			networkPolicy("$KAFKA", "deny", "podSelector: {}, policyTypes: [Ingress]"),
			ingressPolicy("{from: [{namespaceSelector: {}}]}"),
		}},
		{name: "other-pods-isolated", want: reachesAll, from: "plain", objects: []string{
			networkPolicy("$KAFKA", "deny", "podSelector: {matchLabels: {app: database}}"),
		}},
		{name: "namespace-by-name", want: reachesAll, from: meshedClient, objects: []string{ingressPolicy("{from: [{" + inNamespace("$APPS") + "}]}")}},
		{name: "namespace-by-label", want: reachesAll, from: "plain", objects: []string{
			ingressPolicy("{from: [{namespaceSelector: {matchExpressions: [{key: team, operator: In, values: [shop]}]}}]}"),
		}},
		{name: "other-namespace", want: bootstrapDropped, from: "plain", objects: []string{
			ingressPolicy("{from: [{namespaceSelector: {matchLabels: {team: billing}}}]}"),
		}},
		{name: "pod-selector-in-namespace", want: reachesAll, from: "neighbor", objects: []string{
			ingressPolicy("{from: [{podSelector: {matchLabels: {role: client}}}]}"),
		}},
		{name: "pod-selector-across-namespaces", want: bootstrapDropped, from: meshedClient, objects: []string{
			ingressPolicy("{from: [{podSelector: {matchLabels: {role: client}}}]}"),
		}},
		{name: "namespace-and-other-pod", want: bootstrapDropped, from: "plain", objects: []string{
			ingressPolicy("{from: [{namespaceSelector: {matchLabels: {team: shop}}, podSelector: {matchLabels: {app: meshed}}}]}"),
		}},
		{name: "namespace-or-other-pod", want: reachesAll, from: "plain", objects: []string{
			ingressPolicy("{from: [{namespaceSelector: {matchLabels: {team: shop}}}, {podSelector: {matchLabels: {app: meshed}}}]}"),
		}},
		{name: "target-port", want: reachesAll, from: meshedClient, objects: []string{ingressPolicy("{ports: [{port: 9100}]}")}},
		{name: "service-port", want: bootstrapDropped, from: meshedClient, objects: []string{ingressPolicy("{ports: [{port: 9092}]}")}},
		{name: "named-port", want: reachesAll, from: "plain", objects: []string{ingressPolicy("{ports: [{port: clients}]}")}},
		{name: "other-named-port", want: bootstrapDropped, from: "plain", objects: []string{ingressPolicy("{ports: [{port: each}]}")}},
		{name: "port-range", want: reachesAll, from: "plain", objects: []string{ingressPolicy("{ports: [{port: 9000, endPort: 9100}]}")}},
		{name: "udp-only", want: bootstrapDropped, from: "plain", objects: []string{ingressPolicy("{ports: [{port: 9100, protocol: UDP}]}")}},
		{name: "any-address", want: reachesAll, from: "plain", objects: []string{ingressPolicy("{from: [{ipBlock: {cidr: 0.0.0.0/0}}]}")}},
	}},
	{"egress", "NetworkPolicy, egress", []scenario{
		{name: "default-deny", want: bootstrapDropped, from: "plain", objects: []string{egressPolicy()}},
		{name: "allow-all", want: reachesAll, from: "plain", objects: []string{egressPolicy("{}")}},
		{name: "dns-and-brokers", want: reachesAll, from: "plain", objects: []string{egressPolicy(toDNS, toBrokers)}},
		{name: "dns-brokers-and-istiod", want: reachesAll, from: meshedClient, objects: []string{strictMTLS, egressPolicy(toDNS, toBrokers, toIstiod)}},
		{name: "dns-by-pod-labels", want: reachesAll, from: "plain", objects: []string{
			egressPolicy(toBrokers, "{to: [{"+inNamespace("kube-system")+", podSelector: {matchLabels: {k8s-app: kube-dns}}}]}"),
		}},
		{name: "dns-missing", want: bootstrapDropped, from: "plain", objects: []string{egressPolicy(toBrokers)}},
		{name: "dns-over-tcp-only", want: bootstrapDropped, from: "plain", objects: []string{egressPolicy(toBrokers, "{ports: [{port: 53}]}")}},
		{name: "brokers-missing", want: bootstrapDropped, from: meshedClient, objects: []string{egressPolicy(toDNS, toIstiod)}},
		{name: "service-port", want: bootstrapDropped, from: "plain", objects: []string{egressPolicy(toDNS, "{ports: [{port: 9092}]}")}},
		{name: "named-port", want: reachesAll, from: "plain", objects: []string{
			egressPolicy(toDNS, "{to: [{namespaceSelector: {}}], ports: [{port: clients}]}"),
		}},
		{name: "port-range-too-short", want: bootstrapDropped, from: "plain", objects: []string{
			egressPolicy(toDNS, "{ports: [{port: 9092, endPort: 9099}]}"),
		}},
		{name: "policy-types-without-egress", want: reachesAll, from: "plain", objects: []string{
			networkPolicy("$APPS", "clients", "podSelector: {}, egress: []"),
		}},
	}},
	{"visibility", "Service visibility", []scenario{
		{name: "service-private", want: bootstrapFails, from: meshedClient, objects: []string{strictMTLS, exportedTo(".", plainBootstrap)}},
		{name: "service-private-and-permissive", want: reachesAll, from: meshedClient, objects: []string{exportedTo(".", plainBootstrap)}},
		{name: "service-private-in-namespace", want: reachesAll, from: "neighbor", objects: []string{strictMTLS, exportedTo(".", plainBootstrap)}},
		{name: "service-exported-to-client", want: reachesAll, from: meshedClient, objects: []string{strictMTLS, exportedTo(".,$APPS", plainBootstrap)}},
		{name: "private-by-default", want: bootstrapFails, from: meshedClient, mesh: `defaultServiceExportTo: ["."]`, objects: []string{strictMTLS}},
		{name: "private-by-default-except-bootstrap", want: brokerFails, from: meshedClient, mesh: `defaultServiceExportTo: ["."]`, objects: []string{
			strictMTLS,
			exportedTo("*", plainBootstrap),
		}},
		{name: "sidecar-includes-namespace", want: reachesAll, from: meshedClient, objects: []string{strictMTLS, sidecarScope("REGISTRY_ONLY", `"$KAFKA/*"`)}},
		{name: "sidecar-omits-namespace", want: bootstrapFails, from: meshedClient, objects: []string{strictMTLS, sidecarScope("ALLOW_ANY", `"./*"`)}},
		{name: "sidecar-omits-namespace-and-permissive", want: reachesAll, from: meshedClient, objects: []string{sidecarScope("ALLOW_ANY", `"./*"`)}},
		{name: "sidecar-omits-namespace-and-registry-only", want: bootstrapFails, from: meshedClient, objects: []string{
			sidecarScope("REGISTRY_ONLY", `"./*"`),
		}},
		{name: "sidecar-includes-only-bootstrap", want: brokerFails, from: meshedClient, objects: []string{
			sidecarScope("REGISTRY_ONLY", `"$KAFKA/bootstrap.$KAFKA.svc.cluster.local"`),
		}},
		{name: "registry-only", want: reachesAll, from: meshedClient, mesh: registryOnly, objects: []string{strictMTLS}},
	}},
	{"capture", "Traffic capture", []scenario{
		{name: "proxy-uid", want: bootstrapFails, from: "proxy-uid", objects: []string{strictMTLS}},
		{name: "proxy-uid-and-permissive", want: reachesAll, from: "proxy-uid"},
		{name: "advertised-port-excluded", want: brokerFails, from: "excluded-port", objects: []string{strictMTLS}},
		{name: "other-port-excluded", want: reachesAll, from: "excluded-port", listener: eachPort, objects: []string{strictMTLS}},
		{name: "other-range-excluded", want: reachesAll, from: "excluded-range", objects: []string{strictMTLS}},
		{name: "private-ranges-included", want: reachesAll, from: "included-ranges", objects: []string{strictMTLS}},
		{name: "no-range-included", want: bootstrapFails, from: "excluded-all", objects: []string{strictMTLS}},
		{name: "inbound-port-excluded", want: reachesAll, from: "plain", listener: bypassPort, objects: []string{strictMTLS}},
		{name: "inbound-port-excluded-and-mutual-tls", want: bootstrapFails, from: meshedClient, listener: bypassPort, objects: []string{
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "ISTIO_MUTUAL"),
		}},
		{name: "inbound-port-excluded-and-denied", want: reachesAll, from: "plain", listener: bypassPort, objects: []string{authorization("DENY", "{}")}},
	}},
	{"mtls", "PeerAuthentication and DestinationRule", []scenario{
		{name: "strict", want: reachesAll, from: meshedClient, objects: []string{strictMTLS}},
		{name: "strict-without-sidecar", want: bootstrapFails, from: "plain", objects: []string{strictMTLS}},
		{name: "permissive-without-sidecar", want: reachesAll, from: "plain"},
		{name: "workload-overrides-namespace", want: reachesAll, from: "plain", objects: []string{
			strictMTLS,
			peerAuthentication("brokers", "selector: {matchLabels: {app: kafka}}, mtls: {mode: PERMISSIVE}"),
		}},
		{name: "target-port-permissive", want: reachesAll, from: "plain", objects: []string{
			peerAuthentication("brokers", `selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}, portLevelMtls: {"9100": {mode: PERMISSIVE}}`),
		}},
		{name: "service-port-permissive", want: bootstrapFails, from: "plain", objects: []string{
			peerAuthentication("brokers", `selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}, portLevelMtls: {"9092": {mode: PERMISSIVE}}`),
		}},
		{name: "strict-and-client-disables", want: bootstrapFails, from: meshedClient, objects: []string{
			strictMTLS,
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "DISABLE"),
		}},
		{name: "strict-and-client-disables-for-brokers", want: brokerFails, from: meshedClient, objects: []string{
			strictMTLS,
			clientTLS("$KAFKA", "kafka", "DISABLE"),
		}},
		{name: "disabled-and-client-insists", want: bootstrapFails, from: meshedClient, objects: []string{
			peerAuthentication("brokers", "selector: {matchLabels: {app: kafka}}, mtls: {mode: DISABLE}"),
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "ISTIO_MUTUAL"),
		}},
		{name: "disabled-in-namespace", want: reachesAll, from: meshedClient, objects: []string{peerAuthentication("default", "mtls: {mode: DISABLE}")}},
		{name: "client-namespace-rule-wins", want: reachesAll, from: meshedClient, objects: []string{
			strictMTLS,
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "DISABLE"),
			clientTLS("$APPS", "*.$KAFKA.svc.cluster.local", "ISTIO_MUTUAL"),
		}},
		{name: "rule-private-by-default", want: reachesAll, from: meshedClient, mesh: `defaultDestinationRuleExportTo: ["."]`, objects: []string{
			strictMTLS,
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "DISABLE"),
		}},
		{name: "broker-without-sidecar", want: reachesAll, from: meshedClient, to: unmeshedAddress, cluster: unmeshedCluster},
		{name: "broker-without-sidecar-and-client-insists", want: bootstrapFails, from: meshedClient, to: unmeshedAddress, cluster: unmeshedCluster, objects: []string{
			clientTLS("$KAFKA", "*.$KAFKA.svc.cluster.local", "ISTIO_MUTUAL"),
		}},
	}},
	{"authorization", "AuthorizationPolicy", []scenario{
		{name: "allow-nothing", want: bootstrapFails, from: meshedClient, objects: []string{authorization("ALLOW", "")}},
		{name: "allow-principal", want: reachesAll, from: meshedClient, objects: []string{
			strictMTLS,
			authorization("ALLOW", "{from: [{source: {principals: [cluster.local/ns/$APPS/sa/meshed]}}]}"),
		}},
		{name: "allow-other-principal", want: bootstrapFails, from: meshedClient, objects: []string{
			strictMTLS,
			authorization("ALLOW", "{from: [{source: {principals: [cluster.local/ns/$APPS/sa/plain]}}]}"),
		}},
		{name: "allow-namespace-without-sidecar", want: bootstrapFails, from: "plain", objects: []string{
			authorization("ALLOW", "{from: [{source: {namespaces: [$APPS]}}]}"),
		}},
		{name: "allow-target-port", want: reachesAll, from: "plain", objects: []string{authorization("ALLOW", `{to: [{operation: {ports: ["9100"]}}]}`)}},
		{name: "allow-service-port", want: bootstrapFails, from: meshedClient, objects: []string{
			authorization("ALLOW", `{to: [{operation: {ports: ["9092"]}}]}`),
		}},
		{name: "allow-http-method", want: bootstrapFails, from: meshedClient, objects: []string{
			authorization("ALLOW", "{to: [{operation: {methods: [GET]}}]}"),
		}},
		{name: "deny-http-path", want: bootstrapFails, from: meshedClient, objects: []string{authorization("DENY", "{to: [{operation: {paths: [/admin]}}]}")}},
		{name: "deny-http-path-on-other-port", want: reachesAll, from: meshedClient, objects: []string{
			authorization("DENY", `{to: [{operation: {paths: [/admin], ports: ["8080"]}}]}`),
		}},
		{name: "deny-overrides-allow", want: bootstrapFails, from: meshedClient, objects: []string{
			authorization("ALLOW", "{}"),
			authorization("DENY", "{from: [{source: {namespaces: [$APPS]}}]}"),
		}},
		{name: "deny-other-namespaces", want: reachesAll, from: meshedClient, objects: []string{
			strictMTLS,
			authorization("DENY", "{from: [{source: {notNamespaces: [$APPS, $KAFKA]}}]}"),
		}},
		{name: "dry-run", want: reachesAll, from: meshedClient, objects: []string{dryRun(authorization("DENY", "{}"))}},
		{name: "audit", want: reachesAll, from: meshedClient, objects: []string{authorization("AUDIT", "{}")}},
	}},
	{"route", "VirtualService in the mesh", []scenario{
		{name: "to-other-service", want: reachesAll, from: meshedClient, listener: 9200, objects: []string{
			strictMTLS,
			bootstrapRoute("tcp: [{route: [{destination: {host: kafka-0, port: {number: 9107}}}]}]"),
		}},
		{name: "to-missing-port", want: bootstrapFails, from: meshedClient, objects: []string{
			bootstrapRoute("tcp: [{route: [{destination: {host: bootstrap, port: {number: 9200}}}]}]"),
		}},
		{name: "to-missing-host", want: bootstrapFails, from: meshedClient, objects: []string{
			bootstrapRoute("tcp: [{route: [{destination: {host: gone, port: {number: 9092}}}]}]"),
		}},
		{name: "to-sasl-listener", want: bootstrapFails, from: meshedClient, objects: []string{
			brokerService("sasl", "kafka-0", "{name: tcp-sasl, port: 9101}"),
			bootstrapRoute("tcp: [{route: [{destination: {host: sasl, port: {number: 9101}}}]}]"),
		}},
		{name: "to-subset", want: reachesAll, from: meshedClient, objects: []string{toSubset, subsetOf("app: kafka")}},
		{name: "to-missing-subset", want: bootstrapFails, from: meshedClient, objects: []string{toSubset}},
		{name: "to-empty-subset", want: bootstrapFails, from: meshedClient, objects: []string{toSubset, subsetOf("version: next")}},
		{name: "ignored-without-sidecar", want: reachesAll, from: "plain", objects: []string{toSubset}},
		{name: "not-exported-to-client", want: reachesAll, from: meshedClient, objects: []string{
			bootstrapRoute(`exportTo: ["."], tcp: [{route: [{destination: {host: bootstrap, subset: chosen}}]}]`),
		}},
	}},
	{"protocol", "The client's protocol and SASL mechanism", []scenario{
		{name: "plaintext-to-sasl", want: bootstrapFails, from: meshedClient, listener: saslPort},
		{name: "plaintext-to-ssl", want: bootstrapFails, from: "plain", listener: sslPort},
		{name: "ssl-to-ssl", want: reachesAll, from: "ssl", listener: sslPort, objects: []string{strictMTLS}},
		{name: "ssl-to-plaintext", want: bootstrapFails, from: "ssl", objects: []string{strictMTLS}},
		{name: "ssl-to-sasl-ssl", want: bootstrapFails, from: "ssl", listener: scramPort},
		{name: "plain-to-plain", want: reachesAll, from: "sasl-plain", listener: saslPort},
		{name: "sasl-to-plaintext", want: bootstrapFails, from: "sasl-plain"},
		{name: "scram-to-plain", want: bootstrapFails, from: "sasl-scram", listener: saslPort},
		{name: "sasl-plaintext-to-sasl-ssl", want: bootstrapFails, from: "sasl-scram", listener: scramPort},
		{name: "scram-to-scram", want: reachesAll, from: "sasl-ssl-scram", listener: scramPort},
		{name: "other-scram-hash", want: bootstrapFails, from: "sasl-ssl-sha256", listener: scramPort},
		{name: "controller-port", want: bootstrapFails, from: "plain", listener: quorumPort},
		{name: "inter-broker-port", want: reachesAll, from: "plain", listener: internalPort},
	}},
	{"identity", "Mesh identity", []scenario{
		{name: "sidecar", want: reachesAll, from: meshedClient, to: identityAddress, cluster: identityCluster, objects: []string{strictMTLS}},
		{name: "sidecar-and-permissive", want: reachesAll, from: "neighbor", to: identityAddress, cluster: identityCluster},
		{name: "permissive-without-sidecar", want: bootstrapFails, from: "plain", to: identityAddress, cluster: identityCluster},
		{name: "permissive-and-proxy-uid", want: bootstrapFails, from: "proxy-uid", to: identityAddress, cluster: identityCluster},
		{name: "permissive-and-narrow-sidecar", want: bootstrapFails, from: meshedClient, to: identityAddress, cluster: identityCluster, objects: []string{
			sidecarScope("ALLOW_ANY", `"./*"`),
		}},
		{name: "ssl-client", want: bootstrapFails, from: "ssl", to: identityAddress, cluster: identityCluster, objects: []string{strictMTLS}},
	}},
	{"advertised", "Advertised addresses", []scenario{
		{name: "localhost", want: brokerFails, from: meshedClient, listener: localhostPort},
		{name: "short-name-in-namespace", want: reachesAll, from: "neighbor", listener: shortNamePort, objects: []string{strictMTLS}},
		{name: "short-name-across-namespaces", want: brokerFails, from: meshedClient, listener: shortNamePort},
		{name: "short-name-with-search-domain", want: reachesAll, from: "searching", listener: shortNamePort},
		{name: "service-per-broker", want: reachesAll, from: meshedClient, listener: eachPort, objects: []string{strictMTLS}},
		{name: "one-service-missing", want: brokerFails, from: meshedClient, listener: directPort},
		{name: "missing-service-added", want: reachesAll, from: meshedClient, listener: directPort, objects: []string{
			brokerService("kafka-1-direct", "kafka-1", "{name: tcp-direct, port: 9108}"),
		}},
		{name: "one-service-lacks-port", want: brokerDropped, from: "plain", listener: eachPort, objects: []string{
			brokerService("kafka-1", "kafka-1", "{name: tcp-each, port: 9100}"),
		}},
		{name: "one-service-selects-other-broker", want: brokerFails, from: "plain", listener: eachPort, objects: []string{
			brokerService("kafka-1", "kafka-0", "{name: tcp-each, port: 9107}"),
		}},
		{name: "one-service-private", want: brokerFails, from: meshedClient, listener: eachPort, objects: []string{
			strictMTLS,
			exportedTo(".", brokerService("kafka-1", "kafka-1", "{name: tcp-each, port: 9107}")),
		}},
		{name: "one-broker-isolated", want: brokerDropped, from: "plain", objects: []string{
			firstBrokerBootstrap,
			networkPolicy("$KAFKA", "second", "podSelector: {matchLabels: {statefulset.kubernetes.io/pod-name: kafka-1}}, ingress: [{from: [{podSelector: {}}]}]"),
		}},
		{name: "one-broker-strict", want: brokerFails, from: "plain", objects: []string{
			firstBrokerBootstrap,
			peerAuthentication("second", `selector: {matchLabels: {apps.kubernetes.io/pod-index: "1"}}, mtls: {mode: STRICT}`),
		}},
		{name: "pod-ip-in-headless-service", want: reachesAll, from: meshedClient, listener: listedIPPort, objects: []string{strictMTLS}},
		{name: "pod-ip-in-no-headless-service", want: brokerFails, from: meshedClient, listener: unlistedIPPort, objects: []string{strictMTLS}},
		{name: "pod-ip-and-permissive", want: reachesAll, from: meshedClient, listener: unlistedIPPort},
		{name: "pod-ip-without-sidecar", want: reachesAll, from: "plain", listener: unlistedIPPort},
		{name: "one-service-for-all", want: brokerFails, from: meshedClient, listener: sharedPort},
	}},
	{"external", "Names outside the cluster, and ServiceEntries", []scenario{
		{name: "allow-any", want: reachesAll, from: "aliased", listener: externalPort},
		{name: "registry-only", want: brokerFails, from: "aliased", listener: externalPort, mesh: registryOnly},
		{name: "entry-for-each-broker", want: reachesAll, from: "aliased", listener: externalPort, mesh: registryOnly, objects: []string{
			externalBroker("$APPS", 0, ""),
			externalBroker("$APPS", 1, ""),
		}},
		{name: "entry-for-one-broker", want: brokerFails, from: "aliased", listener: externalPort, mesh: registryOnly, objects: []string{
			externalBroker("$APPS", 0, ""),
		}},
		{name: "entry-not-exported", want: brokerFails, from: "aliased", listener: externalPort, mesh: registryOnly, objects: []string{
			externalBroker("$KAFKA", 0, ""),
			externalBroker("$KAFKA", 1, `exportTo: ["."]`),
		}},
		{name: "bootstrap-without-entry", want: bootstrapFails, from: "aliased", to: "kafka-0.brokers.example.com:31900", mesh: registryOnly},
	}},
	{"gateway", "An Istio gateway", []scenario{
		{name: "port-per-broker", want: reachesAll, from: outsideClient, to: gatewayAddress, objects: throughGateway()},
		{name: "strict", want: reachesAll, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			strictMTLS,
		)},
		{name: "route-missing", want: brokerFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			gatewayRoutes("", toAnyBroker, toFirstBroker),
		)},
		{name: "routes-swapped", want: brokerFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			gatewayRoutes("", toAnyBroker, gatewayRoute(firstBrokerPort, "host: kafka-1-external"), gatewayRoute(secondBrokerPort, "host: kafka-0-external")),
		)},
		{name: "service-lacks-port", want: brokerFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			gatewayService(gatewayPort, firstBrokerPort),
		)},
		{name: "routes-not-exported", want: bootstrapFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			gatewayRoutes(`exportTo: ["."]`, toAnyBroker, toFirstBroker, toSecondBroker),
		)},
		{name: "missing-subset", want: bootstrapFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			gatewayRoutes("", gatewayRoute(gatewayPort, "host: shared, subset: chosen"), toFirstBroker, toSecondBroker),
		)},
		{name: "denied-at-gateway", want: bootstrapFails, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			resource("security.istio.io/v1", "AuthorizationPolicy", "namespace: $APPS, name: gateway", "selector: {matchLabels: {istio: kafka-gateway}}"),
		)},
		{name: "gateway-allowed-at-brokers", want: reachesAll, from: outsideClient, to: gatewayAddress, objects: throughGateway(
			authorization("ALLOW", "{from: [{source: {principals: [cluster.local/ns/$APPS/sa/gateway]}}]}"),
		)},
	}},
}
