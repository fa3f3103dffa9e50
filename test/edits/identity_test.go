package edits

// dirs is the variable before which edits insert new ones.
const dirs = "            - name: KAFKA_LOG_DIRS\n"

// variable is an entry of a container's env, as the deployments write it.
func variable(name, value string) string {
	return "            - name: " + name + "\n              value: " + value + "\n"
}

const (
	standard  = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	spiffe    = "User:spiffe://cluster.local/ns/streams/sa/kafka"
	classPath = "/opt/extensions/*"
)

const foreignMesh = `---
apiVersion: v1
kind: ConfigMap
metadata: {name: istio, namespace: istio-system}
data: {mesh: "trustDomain: east.example"}
`

const secondPool = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pool, namespace: streams}
spec:
  template:
    spec:
      serviceAccountName: pool
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      initContainers: [{name: istio-proxy, image: "istio/proxyv2:1.31.0", restartPolicy: Always}]
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          readinessProbe: {tcpSocket: {port: 9092}}
          envFrom: [{secretRef: {name: pool}}]
          env:
            - {name: KAFKA_PROCESS_ROLES, value: broker}
            - {name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: "kafka-headless.streams.svc:9093"}
`

var identityEdits = []edit{
	{rule: "identity/would-be-lost", deployment: "kraft-header", old: "istio-injection: enabled", new: "istio.io/dataplane-mode: ambient", at: "  template:"},
	{rule: "identity/requested-but-skipped", deployment: "kraft",
		old: "    istio-injection: enabled\n", new: "    istio-injection: enabled\n  annotations: {sluice.dev/principal-builder: enforce}\n", at: "value: CLIENTS://:9092"},
	{rule: "identity/trust-domain-mismatch", deployment: "kraft-header",
		old: "    istio-injection: enabled\n", new: "    istio-injection: enabled\n" + foreignMesh, at: "value: cluster.local"},
	{rule: "identity/node-not-super-user", deployment: "kraft-header",
		old: "    istio-injection: enabled\n", new: "    istio-injection: enabled\n" + secondPool, at: "serviceAccountName: kafka\n      automount"},
	{rule: "identity/anonymous-access-widens", deployment: "kraft", old: "    istio-injection: enabled\n",
		new: "    istio-injection: enabled\n  annotations: {sluice.dev/principal-builder: enforce, sluice.dev/identity-phase: plaintext}\n", at: "User:kafka"},
	{rule: "identity/feature-off", deployment: "kraft", old: dirs, new: variable("KAFKA_SLUICE_PARTITION_ACLS", `"true"`) + dirs, at: `value: "true"`},
	{rule: "identity/feature-off", deployment: "kraft", old: dirs, new: variable("KAFKA_SLUICE_OLD_PRODUCERS", "legacy/gateway") + dirs, at: "legacy/gateway"},
	{rule: "identity/plugin-pinned", deployment: "kraft-header", old: "name: plug-in\n          image:", new: "name: sluice-principal\n          image:", at: "image: apache/kafka"},
	{rule: "identity/anonymous-super-user", deployment: "kraft", old: "User:kafka", new: "User:ANONYMOUS"},
	{rule: "identity/authorizer-of-another-mode", deployment: "kraft", old: standard, new: "kafka.security.authorizer.AclAuthorizer"},
	{rule: "identity/controllers-disagree", deployment: "kraft-separated", old: "value: User:kafka\n", new: "value: User:kafka;User:administrator\n"},
	{rule: "identity/controllers-disagree", deployment: "kraft-separated",
		old: "User:kafka # brokers and administrators alike", new: "User:administrator # who is no broker", at: "value: User:kafka\n"},
	{rule: "identity/default-account-super-user", deployment: "kraft", old: "User:kafka", new: "User:kafka;User:spiffe://cluster.local/ns/events/sa/default"},
	{rule: "identity/everyone-without-acl", deployment: "kraft",
		old: dirs, new: variable("KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND", `"true"`) + dirs, at: `value: "true"`},
	{rule: "identity/gateway-super-user", deployment: "kraft",
		old: "User:kafka", new: "User:kafka;User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway"},
	{rule: "identity/headerless-listener", deployment: "kraft-header", old: "        sluice.dev/identity-9094: mesh\n", new: "", at: "labels:\n        app: kafka\n        sluice.dev/identity-9092"},
	{rule: "identity/limit-for-nobody", deployment: "kraft-header", old: "payments/checkout.", new: "payments/chekout."},
	{rule: "identity/limit-stalls-consumers", deployment: "kraft-header", old: "payments.producer_byte_rate = 10485760", new: "payments.consumer_byte_rate = 51200"},
	{rule: "identity/limits-without-effect", deployment: "kraft-header", old: "/etc/sluice/limits/limits.properties", new: "/etc/sluice/limits/limits"},
	{rule: "identity/malformed-super-user", deployment: "kraft", old: "User:kafka", new: "User:kafka;admin"},
	{rule: "identity/mapping-rules-never-match", deployment: "kraft-plaintext",
		old: dirs, new: variable("KAFKA_SSL_PRINCIPAL_MAPPING_RULES", `RULE:^CN=(.*?),.*$/$1/,DEFAULT`) + dirs, at: "RULE:"},
	{rule: "identity/mapping-rules-never-match", deployment: "kraft",
		old: dirs, new: variable("KAFKA_SSL_PRINCIPAL_MAPPING_RULES", `RULE:^CN=(.*?),.*$/$1/,DEFAULT`) + dirs, at: "RULE:"},
	{rule: "identity/mistaken-limit", deployment: "kraft-header", old: "= 5242880", new: "= 5MiB"},
	{rule: "identity/no-authorizer", deployment: "kraft", old: "KAFKA_AUTHORIZER_CLASS_NAME", new: "AUTHORIZER_CLASS_NAME", at: "User:kafka"},
	{rule: "identity/nodes-without-identity", deployment: "kraft-plaintext",
		old: dirs, new: variable("KAFKA_AUTHORIZER_CLASS_NAME", standard) + dirs, at: "CLIENTS:PLAINTEXT"},
	{rule: "identity/nodes-without-identity", deployment: "kraft-tls", old: "value: required", new: "value: none", at: "CLIENTS:SSL,REPLICATION:SSL"},
	{rule: "identity/open-listener-outside", deployment: "kraft-plaintext",
		old: "  name: kafka\n  namespace: streams\nspec:\n  selector:\n    app: kafka\n  ports:",
		new: "  name: kafka\n  namespace: streams\nspec:\n  type: LoadBalancer\n  selector:\n    app: kafka\n  ports: # outside",
		at:  "    - name: tcp-clients\n      port: 9092\n---\napiVersion: policy/v1"},
	{rule: "identity/open-listener-outside", deployment: "kraft-plaintext",
		old: "              containerPort: 9092", new: "              containerPort: 9092\n              hostPort: 9092", at: "hostPort"},
	{rule: "identity/open-listener-outside", deployment: "kraft-header",
		old: "              containerPort: 9092", new: "              containerPort: 9092\n              hostPort: 9092", at: "hostPort"},
	{rule: "identity/plug-in-missing", deployment: "kraft",
		old: dirs, new: variable("KAFKA_REPLICA_SELECTOR_CLASS", "dev.sluice.kafka.CountingReplicaSelector") + dirs, at: "dev.sluice"},
	{rule: "identity/principal-builder-missing", deployment: "kraft",
		old: dirs, new: variable("KAFKA_PRINCIPAL_BUILDER_CLASS", "com.example.kafka.OwnPrincipalBuilder") + dirs, at: "com.example"},
	{rule: "identity/principal-builder-sees-no-certificate", deployment: "kraft-plaintext",
		old: dirs,
		new: variable("CLASSPATH", classPath) + variable("KAFKA_PRINCIPAL_BUILDER_CLASS", "io.statnett.k3a.authz.spiffe.SpiffePrincipalBuilder") + dirs,
		at:  "io.statnett"},
	{rule: "identity/principal-builder-without-serde", deployment: "kraft",
		old: dirs,
		new: variable("CLASSPATH", classPath) + variable("KAFKA_PRINCIPAL_BUILDER_CLASS", "io.okro.kafka.SpiffePrincipalBuilder") + dirs,
		at:  "io.okro"},
	{rule: "identity/role-enters-brokers", deployment: "identity-access", old: "[get, list, watch]", new: "[get, list, watch, patch]", at: "pods/ephemeralcontainers"},
	{rule: "identity/role-enters-brokers", deployment: "identity-access", old: "name: view", new: "name: edit"},
	{rule: "identity/shared-super-user", deployment: "kraft-identity", old: "serviceAccountName: connect", new: "serviceAccountName: kafka"},
	{rule: "identity/super-users-joined-by-comma", deployment: "kraft", old: "User:kafka", new: "User:kafka,User:admin", fixed: "User:kafka;User:admin"},
	{rule: "identity/super-users-joined-by-comma", deployment: "kraft-tls", old: "User:CN=kafka;User:CN=operator", new: "User:CN=kafka,User:CN=operator"},
	{rule: "identity/unknowable-super-user", deployment: "kraft-plaintext",
		old: dirs,
		new: variable("KAFKA_AUTHORIZER_CLASS_NAME", standard) + variable("KAFKA_SUPER_USERS", spiffe) + dirs,
		at:  spiffe},
}
