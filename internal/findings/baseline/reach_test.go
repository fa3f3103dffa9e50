package baseline_test

import (
	"strings"
	"testing"
)

const (
	namespace = `{apiVersion: v1, kind: Namespace, metadata: {name: events, labels: {istio-injection: enabled}, annotations: {sluice.dev/principal-builder: enforce}}}
---
`
	role = namespace + `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ops, namespace: events}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: ["*"], verbs: ["*"]}
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [a], verbs: [raed]}
  - {apiGroups: [""], resources: [pods/exec], resourceNames: [kafka-0], verbs: [create]}
---
` + binding
	binding = `apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ops, namespace: events, labels: {kafka.sluice.dev/cluster: main}}
roleRef: {kind: Role, name: ops}
subjects: [{kind: ServiceAccount, name: ann}]
`
	user = `apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: janitor, namespace: events, labels: {strimzi.io/cluster: main}}
spec:
  authentication: {type: tls}
  authorization: {type: simple, acls: [{resource: {type: topic, name: a, patternType: prefix}, operations: [All]}]}
`
	strimzi = namespace + `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: main, namespace: events}
spec:
  kafka:
    listeners: [{name: one, port: 9092, type: internal, tls: false}]
    authorization: {type: simple, superUsers: [ANONYMOUS]}
`
	broker = namespace + `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: events}
spec:
  serviceName: kafka
  selector: {matchLabels: {app: kafka}}
  template:
    metadata: {labels: {app: kafka}}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: broker}
            - {name: KAFKA_LISTENERS, value: "A://:9092,B://:9093,C://:9094,D://:9095"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "A:PLAINTEXT,B:SASL_PLAINTEXT,C:SSL,D:PLAINTEXT"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}
            - {name: KAFKA_LISTENER_NAME_C_SSL_ENABLED_PROTOCOLS, value: TLSv1}
            - {name: KAFKA_SASL_JAAS_CONFIG, value: 'PlainLoginModule required user_ann="one";'}
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec: {clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: kafka, namespace: events}
spec: {selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}, portLevelMtls: {"9095": {mode: DISABLE}}}
`
)

// Each case widens a problem without moving its finding. That is new, and undoing it is not.
func TestWideningIsNewAndNarrowingIsKnown(t *testing.T) {
	const ann, both = "name: ann}]", "name: ann}, {kind: ServiceAccount, name: bob, namespace: shop}]"
	const listener, listeners = "tls: false}]", "tls: false}, {name: two, port: 9093, type: internal, tls: false}]"
	settings := save(t, "settings.yaml", "roles: {namespaces: [elsewhere]}")
	plaintextByMesh := broker + `---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: events}
spec: {mtls: {mode: DISABLE}}
`
	for _, test := range []struct{ name, rule, manifests, narrow, wide string }{
		{"a subject", "acl/broad-role", role, ann, both},
		{"a subject", "acl/invalid-role", role, ann, both},
		{"a subject", "acl/role-outside-kafka-namespace", role, ann, both},
		{"a subject", "identity/role-enters-brokers", role, ann, both},
		{"a binding", "acl/broad-role", role, binding, binding + "---\n" + strings.NewReplacer("{name: ops, n", "{name: more, n", ann, both).Replace(binding)},
		{"a second version of a binding", "acl/broad-role", role, binding, binding + "---\n" + strings.Replace(binding, ann, both, 1)},
		{"all clusters", "acl/broad-role", role, "{kafka.sluice.dev/cluster: main}", "{}"},
		{"all verbs", "acl/broad-role", role, "verbs: [write, alter]", `verbs: ["*"]`},
		{"all resources", "acl/broad-role", role, "resources: [topics], verbs", `resources: ["*"], verbs`},
		{"all resources", "acl/role-outside-kafka-namespace", role, "resources: [clusters], verbs", `resources: ["*"], verbs`},
		{"delegation", "acl/role-outside-kafka-namespace", role, `verbs: ["*"]`, `verbs: ["*", grant]`},
		{"all pods", "identity/role-enters-brokers", role, "resourceNames: [kafka-0], verbs: [create]", "verbs: [create]"},
		{"all operations", "acl/broad-change", user, "[Write, Delete]", "[All]"},
		{"a shorter prefix", "acl/broad-change", user, "name: ab,", "name: a,"},
		{"all hosts", "acl/broad-change", user, "[All], host: 10.0.0.1}", "[All]}"},
		{"a Strimzi listener", "identity/anonymous-super-user", strimzi, listener, listeners},
		{"a Strimzi listener", "mesh/strimzi-objects-missing", strimzi, listener, listeners},
		{"a listener", "identity/anonymous-super-user", broker, "B:SASL_PLAINTEXT", "B:PLAINTEXT"},
		{"a listener", "security/broken-tls-version", broker, "value: TLSv1}", "value: TLSv1}\n            - {name: KAFKA_SSL_ENABLED_PROTOCOLS, value: TLSv1}"},
		{"a user", "security/jaas-password-in-the-open", broker, `"one";`, `"one" user_bob="two";`},
		{"a port", "mesh/mtls-not-strict", broker, "DISABLE}}", `DISABLE}, "9093": {mode: PERMISSIVE}}`},
		{"a port", "mesh/headless-without-destination-rule", broker, "port: 9092}]", "port: 9092}, {name: tcp-b, port: 9093}]"},
		{"a port", "mesh/clients-without-mtls", plaintextByMesh, "port: 9092}]", "port: 9092}, {name: tcp-b, port: 9093}]"},
	} {
		t.Run(test.rule+" "+test.name, func(t *testing.T) {
			narrow, wide := test.manifests, strings.Replace(test.manifests, test.narrow, test.wide, 1)
			if narrow == wide {
				narrow = strings.Replace(wide, test.wide, test.narrow, 1)
			}
			against := func(before, now string) run {
				return checkText(t, now, "--settings", settings, "--baseline", save(t, "baseline.json", checkText(t, before, "--settings", settings).report))
			}
			if got := against(narrow, wide).messages(test.rule); len(got) == 0 {
				t.Error("the wider problem is hidden")
			}
			if r := against(wide, narrow); len(r.messages(test.rule)) > 0 || !strings.Contains(r.report, test.rule+" is in the baseline") {
				t.Errorf("the narrower problem is not known: %q", r.messages(test.rule))
			}
		})
	}
}

func TestAllInAReleasedBaselineCoversEachOperation(t *testing.T) {
	for version, message := range map[string]string{
		first:  `All on every topic whose name begins with \"a\": that is too short to be one owner's`,
		second: `this allows All on every topic that begins with \"a\", whoever owns it`,
	} {
		file := save(t, "baseline.json", `{"findings": [{"rule": "acl/broad-change", "severity": "warning", "fingerprint": "f", "message": "`+message+
			`", "object": {"kind": "KafkaUser", "namespace": "events", "name": "janitor"}}]}`)
		for name, want := range map[string]int{"name: a,": 0, "name: ab,": 0, "name: b,": 1} {
			now := strings.NewReplacer("[All]", "[Write, Delete]", "name: a,", name).Replace(user)
			if got := checkText(t, now, "--baseline", file).messages("acl/broad-change"); len(got) != want {
				t.Errorf("%s, %s got %q, want %d findings", version, name, got, want)
			}
		}
	}
}
