package edits

const lastACL = "      - resource:\n          type: cluster\n        operations: [IdempotentWrite]\n"

// aclOf returns an ACL entry of a KafkaUser.
func aclOf(resource, name, more string) string {
	text := "      - resource:\n          type: " + resource + "\n"
	if name != "" {
		text += "          name: " + name + "\n"
	}
	return text + more
}

// deniedController is the Roles controller, and a policy that denies it.
const deniedController = `---
apiVersion: v1
kind: ConfigMap
metadata: {name: sync, namespace: archive}
data: {config.yaml: "{clusters: [{namespace: archive}], identityPorts: [9092]}"}
---
apiVersion: v1
kind: Pod
metadata: {name: sync, namespace: archive}
spec:
  serviceAccountName: sync
  containers: [{name: sync, image: sluice, args: [rbac-sync, --config=/config/config.yaml], volumeMounts: [{name: config, mountPath: /config}]}]
  volumes: [{name: config, configMap: {name: sync}}]
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: no-sync, namespace: archive}
spec:
  action: DENY
  rules:
    - from: [{source: {principals: [cluster.local/ns/archive/sa/sync]}}]
`

var aclEdits = []edit{
	{rule: "acl/controller-cut-off", deployment: "kraft-strict-alone", old: "            storage: 50Gi\n", new: "            storage: 50Gi\n" + deniedController, at: "ns/archive/sa/sync"},
	{rule: "acl/mirror-syncs-acls", deployment: "mirror", old: "    sync.topic.acls", new: "    shop->backup.sync.topic.acls.enabled = true\n    sync.topic.acls"},
	{rule: "acl/mirror-syncs-acls", deployment: "strimzi-mirror", old: "acls.enabled: false", new: "acls.enabled: true"},
	{rule: "acl/ambiguous-service-account", deployment: "koperator-user",
		old: "  name: team-checkout\n", new: "  name: team-shop-checkout\n"},
	{rule: "acl/ambiguous-service-account", deployment: "supertubes", old: "CN=team-checkout", new: "CN=team-shop-checkout"},
	{rule: "acl/anonymous-principal", deployment: "acl-job", old: "User:spiffe://cluster.local/ns/shop/sa/checkout", new: "User:ANONYMOUS"},
	{rule: "acl/anonymous-principal", deployment: "supertubes", old: "CN=team-checkout", new: "ANONYMOUS"},
	{rule: "acl/broad-change", deployment: "strimzi", old: "name: checkout.results\n        operations: [Write]", new: "name: \"*\"\n        operations: [Write]", at: "[Write]"},
	{rule: "acl/broad-change", deployment: "koperator-user", old: "topicName: results.", new: "topicName: r", at: "accessType: write"},
	{rule: "acl/broad-change", deployment: "acl-job", old: "--consumer --topic audit --group archive", new: "--operation Delete --topic '*'", at: "--operation Delete"},
	{rule: "acl/broad-change", deployment: "supertubes", old: "name: results.\n", new: "name: r\n", at: "- name: producer"},
	{rule: "acl/broad-change", deployment: "acl-job", old: "--group archive", new: "--group '*'", at: "--group '*'"},
	{rule: "acl/allow-in-annotation", deployment: "roles", old: "permissionType=DENY", new: "permissionType=ALLOW", at: "kafka.sluice.dev/acls"},
	{rule: "acl/broad-role", deployment: "roles", old: "resourceNames: [shop.orders], verbs: [write]", new: "verbs: [write]"},
	{rule: "acl/broad-role", deployment: "roles", old: "[clusters], verbs: [describe]", new: "[clusters], verbs: ['*']"},
	{rule: "acl/cluster-role", deployment: "roles", old: "kind: Role\nmetadata: {name: orders, namespace: shop}", new: "kind: ClusterRole\nmetadata: {name: orders}", at: "verbs: [write]"},
	{rule: "acl/invalid-role", deployment: "roles", old: "verbs: [write]", new: "verbs: [produce]"},
	{rule: "acl/invalid-role", deployment: "roles", old: "resourceNames: [shop.orders]", new: "resourceName: [shop.orders]"},
	{rule: "acl/invalid-role", deployment: "roles", old: "verbs: [write]", new: "verbs: [write, idempotentwrite]"},
	{rule: "acl/breaks-user-operator", deployment: "strimzi", old: "apiVersion: v1\nkind: Namespace\n", at: "twophasecommit",
		new: "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: flink, namespace: streams}\nrules:\n" +
			"- {apiGroups: [kafka.sluice.dev], resources: [transactionalids], resourceNames: [flink], verbs: [write, twophasecommit]}\n---\napiVersion: v1\nkind: Namespace\n"},
	{rule: "acl/no-account-super-user", deployment: "strimzi-roles", old: "spiffe://cluster.local/ns/sluice-system/sa/sluice-rbac-sync", new: "CN=admin", at: "type: simple"},
	{rule: "acl/role-without-authorizer", deployment: "strimzi-roles", at: "resources: [topics]",
		old: "    authorization:\n      type: simple\n      superUsers: [spiffe://cluster.local/ns/sluice-system/sa/sluice-rbac-sync]\n", new: ""},
	{rule: "acl/partition-acls-off", deployment: "roles", old: "resourceNames: [shop.orders]", new: "resourceNames: ['shop.orders#3']"},
	{rule: "acl/mistaken-partition", deployment: "roles", old: "name=audit,", new: "name=audit#3,", at: "kafka.sluice.dev/acls"},
	{rule: "acl/role-outside-kafka-namespace", deployment: "roles", old: "verbs: [write]", new: "verbs: [write, grant]"},
	{rule: "acl/cluster-alter", deployment: "strimzi", old: "[IdempotentWrite]", new: "[IdempotentWrite, Alter]"},
	{rule: "acl/cluster-alter", deployment: "strimzi", old: "[IdempotentWrite]", new: "[IdempotentWrite, AlterConfigs]"},
	{rule: "acl/cluster-in-another-namespace", deployment: "koperator-user", old: "    namespace: kafka\n  secretName: archive", new: "  secretName: archive", at: "clusterRef:\n    name: events\n  secretName"},
	{rule: "acl/cluster-in-another-namespace", deployment: "strimzi",
		old: "  namespace: streams\n  labels:\n    strimzi.io/cluster: events\nspec:\n  partitions", new: "  namespace: shop\n  labels:\n    strimzi.io/cluster: events\nspec:\n  partitions"},
	{rule: "acl/cluster-without-authorizer", deployment: "koperator-user",
		old: "    authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n", new: "", at: "topicGrants:\n    - topicName: audit"},
	{rule: "acl/cluster-without-authorizer", deployment: "supertubes",
		old: "    authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n", new: "", at: "roles:"},
	{rule: "acl/cluster-without-authorizer", deployment: "strimzi",
		old: "    authorization:\n      type: simple\n      superUsers:\n        - CN=administrator\n        - spiffe://cluster.local/ns/streams/sa/console\n", new: "", at: "  authorization:\n    type: simple\n    acls"},
	{rule: "acl/consumer-without-group", deployment: "strimzi",
		old: aclOf("group", "checkout", "        operations: [Read]\n"), new: "", at: "[Read, Describe]"},
	{rule: "acl/consumer-without-group", deployment: "supertubes",
		old: "        - name: checkout-group\n          namespace: kafka\n", new: "", at: "- name: consumer"},
	{rule: "acl/default-account", deployment: "koperator-user", old: "  name: team-checkout\n", new: "  name: team-default\n"},
	{rule: "acl/default-account", deployment: "acl-job", old: "ns/shop/sa/checkout", new: "ns/shop/sa/default"},
	{rule: "acl/default-account", deployment: "supertubes", old: "CN=team-checkout", new: "CN=team-default"},
	{rule: "acl/deleted-by-user-operator", deployment: "strimzi",
		old: "          - name: STRIMZI_IGNORED_USERS_PATTERN\n            value: spiffe://.*\n", new: "", at: "userOperator: {}"},
	{rule: "acl/deleted-by-user-operator", deployment: "strimzi", old: "value: spiffe://.*", new: "value: ANONYMOUS", at: "userOperator: {}", fixed: "value: ANONYMOUS|spiffe://.*"},
	{rule: "acl/gateway-principal", deployment: "acl-job", old: "User:spiffe://cluster.local/ns/shop/sa/checkout", new: "User:spiffe://cluster.local/ns/istio-ingress/sa/kafka"},
	{rule: "acl/gateway-principal", deployment: "koperator-user", old: "  name: team-checkout\n", new: "  name: team-public-gateway\n"},
	{rule: "acl/gateway-principal", deployment: "supertubes", old: "CN=team-checkout", new: "CN=team-public-gateway"},
	{rule: "acl/host-behind-proxy", deployment: "strimzi", old: `host: "*"`, new: "host: 10.1.2.3"},
	{rule: "acl/host-behind-proxy", deployment: "acl-job",
		old: "--topic orders. --resource", new: "--allow-host 10.1.2.3 --topic orders. --resource"},
	{rule: "acl/idempotent-producer-without-right", deployment: "strimzi-old",
		old: "      - resource:\n          type: cluster\n        operation: IdempotentWrite\n", new: "", at: "operation: Write"},
	{rule: "acl/idempotent-producer-without-right", deployment: "koperator-user", old: "2.13-3.9.2", new: "2.13-2.7.0", at: "accessType: write"},
	{rule: "acl/impossible-account", deployment: "acl-job", old: "ns/shop/sa/checkout", new: "ns/shop/sa/*"},
	{rule: "acl/impossible-account", deployment: "acl-job", old: "ns/shop/sa/archive", new: "ns/shop/archive"},
	{rule: "acl/listener-without-authentication", deployment: "strimzi",
		old: "        authentication:\n          type: scram-sha-512\n", new: "", at: "- name: internal"},
	{rule: "acl/missing-account", deployment: "acl-job", old: "ns/shop/sa/checkout", new: "ns/shop/sa/chekout"},
	{rule: "acl/missing-namespace", deployment: "roles", old: "accounts:billing'}", at: "'system:serviceaccounts:biling",
		new: "accounts:biling'}\n---\napiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default, namespace: kube-system, uid: a}"},
	{rule: "acl/overlapping-delegation", deployment: "roles", old: "accounts:billing'}", at: "'system:serviceaccounts:billing",
		new: "accounts:billing'}\n- {kind: Group, name: 'system:serviceaccounts:shop'}"},
	{rule: "acl/pattern-is-a-filter", deployment: "koperator-user", old: "patternType: literal", new: "patternType: any"},
	{rule: "acl/pattern-is-a-filter", deployment: "acl-job", old: "--resource-pattern-type prefixed", new: "--resource-pattern-type match"},
	{rule: "acl/read-all-from-another-namespace", deployment: "acl-job", old: "--topic audit", new: "--topic '*'"},
	{rule: "acl/read-all-from-another-namespace", deployment: "koperator-user", old: "topicName: audit", new: `topicName: "*"`},
	{rule: "acl/read-all-from-another-namespace", deployment: "supertubes", old: "  name: orders.\n  pattern: prefixed", new: "  name: \"*\"\n  pattern: literal"},
	{rule: "acl/redundant-grant", deployment: "koperator-user", old: "topicName: results.\n      accessType: write", new: "topicName: ord\n      accessType: read", at: "accessType: read\n      patternType: literal"},
	{rule: "acl/redundant-grant", deployment: "strimzi", old: lastACL, new: lastACL + aclOf("topic", "orders.paid", "        operation: Read\n"), at: "operation: Read"},
	{rule: "acl/resource-of-no-cluster", deployment: "strimzi",
		old: "  labels:\n    strimzi.io/cluster: events\nspec:\n  partitions", new: "spec:\n  partitions", at: "metadata:\n  name: checkout.results"},
	{rule: "acl/super-user-with-type", deployment: "strimzi", old: "- CN=administrator", new: "- User:CN=administrator"},
	{rule: "acl/super-user-without-cn", deployment: "strimzi", old: "- CN=administrator", new: "- administrator", at: "tls-external"},
	{rule: "acl/transaction-without-write", deployment: "strimzi", old: "          - Write\n", new: "", at: "          - Describe"},
	{rule: "acl/unknowable-account", deployment: "kraft", old: "User:checkout", new: "User:spiffe://cluster.local/ns/shop/sa/checkout"},
	{rule: "acl/user-of-two-namespaces", deployment: "koperator-user", old: "  name: archive\n", new: "  name: team-checkout\n"},
	{rule: "acl/void-grant", deployment: "strimzi", old: lastACL,
		new: lastACL + aclOf("topic", "checkout.", "          patternType: prefix\n        type: deny\n        operation: Write\n"), at: "[Write]"},
	{rule: "acl/watched-namespace", deployment: "strimzi", old: "    userOperator: {}\n", new: "    userOperator:\n      watchedNamespace: shop\n", at: "watchedNamespace"},
	{rule: "acl/wildcard-principal", deployment: "acl-job", old: "User:spiffe://cluster.local/ns/shop/sa/archive", new: "'User:*'"},
	{rule: "acl/wildcard-principal", deployment: "supertubes", old: "CN=team-checkout", new: "'*'"},
	{rule: "identity/anonymous-super-user", deployment: "strimzi", old: "- CN=administrator\n", new: "- CN=administrator\n        - ANONYMOUS\n"},
	{rule: "identity/strimzi-too-old", deployment: "strimzi-old", old: "        authentication:\n          type: tls\n",
		new: "        authentication:\n          type: custom\n          listenerConfig: {ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory}\n", at: "        authentication:"},
	{rule: "identity/open-listener-outside", deployment: "strimzi",
		old: "        authentication:\n          type: tls\n", new: "", at: "type: loadbalancer"},
	{rule: "identity/open-listener-outside", deployment: "strimzi",
		old: "        type: loadbalancer\n        tls: true\n        authentication:\n          type: tls\n", new: "        type: tlsroute\n        tls: true\n", at: "type: tlsroute"},
}
