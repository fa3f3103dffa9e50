package edits

// resourceEdits change the pod settings in operators' resources, which rules of several groups
// check.
var resourceEdits = []edit{
	{rule: "quorum/even-number-of-voters", deployment: "strimzi-pools", old: "replicas: 3\n  roles: [controller]", new: "replicas: 4\n  roles: [controller]"},
	{rule: "quorum/data-on-empty-dir", deployment: "strimzi-pools", old: "type: persistent-claim\n        size: 20Gi\n        kraftMetadata", new: "type: ephemeral\n        kraftMetadata"},
	{rule: "security/heap-exceeds-memory-limit", deployment: "strimzi-pools", old: "-Xmx: 4g", new: "-Xmx: 8g"},
	{rule: "security/no-memory-limit", deployment: "strimzi-pools", old: "      memory: 8Gi\n    limits:\n      memory: 8Gi\n", new: "      memory: 8Gi\n", at: "  resources:\n    requests:"},
	{rule: "mesh/grace-period-too-short", deployment: "strimzi-pools", old: "GracePeriodSeconds: 120", new: "GracePeriodSeconds: 20"},
	{rule: "security/runs-as-root", deployment: "strimzi-pools", old: "runAsUser: 1001", new: "runAsUser: 0"},
	{rule: "security/privileged-container", deployment: "strimzi-pools", old: "privileged: false", new: "privileged: true"},
	{rule: "security/moving-image", deployment: "strimzi-pools", old: "kafka:0.48.0-kafka-4.1.0", new: "kafka:latest"},
	{rule: "security/remote-jmx", deployment: "strimzi-pools", old: "jmxOptions:\n      authentication:\n        type: password", new: "jmxOptions: {}"},
	{rule: "identity/everyone-without-acl", deployment: "strimzi-pools", old: `"false"`, new: `"true"`},
	{rule: "security/broken-tls-version", deployment: "strimzi-pools", old: "TLSv1.3,TLSv1.2", new: "TLSv1.3,TLSv1.2,TLSv1.1"},
	{rule: "mesh/limit-per-address", deployment: "strimzi-pools", old: "min.insync.replicas: 2", new: "max.connections.per.ip: 100"},

	{rule: "security/broken-tls-version", deployment: "koperator", old: "auto.create.topics.enable=false", new: "ssl.enabled.protocols=TLSv1"},
	{rule: "mesh/operator-replaces-pods", deployment: "koperator", old: "      brokerAnnotations:\n", new: "      brokerAnnotations:\n        prometheus.io/port: \"9020\"\n", at: "prometheus.io/port"},
	{rule: "identity/koperator-anonymous-nodes", deployment: "koperator-kraft", old: "{name: internal, type: ssl", new: "{name: internal, type: plaintext"},
	{rule: "quorum/koperator-headless-names", deployment: "koperator-kraft", old: "headlessServiceEnabled: false", new: "headlessServiceEnabled: true"},
	{rule: "mesh/koperator-objects-missing", deployment: "koperator-kraft", without: "AuthorizationPolicy events-kafka-clients", at: "name: events\n  namespace: streams\nspec:\n  kRaft"},
	{rule: "acl/listener-without-authentication", deployment: "koperator-kraft", old: "{name: clients, type: ssl", new: "{name: clients, type: plaintext"},
	{rule: "security/password-in-the-open", deployment: "koperator", old: "auto.create.topics.enable=false", new: "ssl.keystore.password=changeit"},

	{rule: "quorum/even-number-of-voters", deployment: "zookeeper-operator", old: "replicas: 3", new: "replicas: 2"},
	{rule: "quorum/data-on-empty-dir", deployment: "zookeeper-operator", old: "  replicas: 3\n", new: "  replicas: 3\n  storageType: ephemeral\n"},
	{rule: "quorum/gives-up-before-proxies", deployment: "zookeeper-operator", old: "    quorumListenOnAllIPs: true\n", new: "    quorumListenOnAllIPs: true\n    initLimit: 3\n"},

	{rule: "quorum/snapshots-never-purged", deployment: "confluent", old: "purgeInterval=24", new: "purgeInterval=0"},
	{rule: "security/zookeeper-four-letter-words", deployment: "confluent", old: "      - quorumListenOnAllIPs=true\n", new: "      - quorumListenOnAllIPs=true\n      - 4lw.commands.whitelist=*\n"},
	{rule: "identity/anonymous-super-user", deployment: "confluent", old: "- User:kafka", new: "- User:ANONYMOUS", at: "superUsers:"},
	{rule: "security/heap-exceeds-memory-limit", deployment: "confluent", old: "-Xmx4g", new: "-Xmx9g"},
	{rule: "security/broken-tls-version", deployment: "confluent", old: "TLSv1.3,TLSv1.2", new: "TLSv1.3,TLSv1.2,TLSv1"},
}
