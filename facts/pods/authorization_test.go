package pods_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

func TestAuthorization(t *testing.T) {
	const (
		kafka     = "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: events, namespace: kafka}, spec: {kafka: {%s}, entityOperator: {userOperator: {}%s}}}"
		pod       = "{apiVersion: v1, kind: Pod, metadata: {name: kafka-0, namespace: kafka%s}, spec: {containers: [{name: kafka, image: 'apache/kafka:4.1.0', env: [{name: KAFKA_PROCESS_ROLES, value: broker}%s]}]}}"
		koperator = `{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: events, namespace: kafka}, spec: {readOnlyConfig: "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users = User:a", brokers: [{readOnlyConfig: %s}]}}`
		acls      = ", {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}"
		owner     = ", ownerReferences: [{controller: true, kind: StatefulSet, name: kafka}]"
		ignores   = ", template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, value: x}]}}"
	)
	for _, test := range []struct{ name, manifest, want string }{
		{"a resource", fmt.Sprintf(kafka, "authorization: {type: simple, superUsers: [CN=root]}, config: {allow.everyone.if.no.acl.found: true}", ""), "kafka/events {[User:CN=root] true}, keeps them"},
		{"resource with ignored users", fmt.Sprintf(kafka, "authorization: {type: simple}", ignores), "kafka/events {[] false}"},
		{"resource without authorization", fmt.Sprintf(kafka, "", ""), "this cluster has no authorizer"},
		{"resource with another authorization type", fmt.Sprintf(kafka, "authorization: {type: opa}", ""), "authorization type is opa"},
		{"the counting authorizer", fmt.Sprintf(kafka, "authorization: {type: custom, authorizerClass: dev.sluice.kafka.CountingAuthorizer, supportsAdminApi: true}", ""), "kafka/events {[] false}, keeps them"},
		{"the counting authorizer without managed ACLs", fmt.Sprintf(kafka, "authorization: {type: custom, authorizerClass: dev.sluice.kafka.CountingAuthorizer}", ""), "supportsAdminApi"},
		{"a third-party authorizer", fmt.Sprintf(kafka, "authorization: {type: custom, authorizerClass: org.example.Own, supportsAdminApi: true}", ""), "authorizer is org.example.Own"},
		{"a custom type without a class", fmt.Sprintf(kafka, "authorization: {type: custom}", ""), "no authorizerClass"},
		{"a class that only has a built-in name", fmt.Sprintf(pod, "", ", {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.example.StandardAuthorizer}"), "authorizer is org.example.StandardAuthorizer"},
		{"a class from a secret", fmt.Sprintf(pod, "", ", {name: KAFKA_AUTHORIZER_CLASS_NAME, valueFrom: {secretKeyRef: {name: s, key: k}}}"), "kafka/kafka-0 {[] false}, unseen [authorizer.class.name]"},
		{"a KafkaCluster", fmt.Sprintf(koperator, "log.dirs=/data"), "kafka/events {[User:a] false}"},
		{"a KafkaCluster whose broker differs", fmt.Sprintf(koperator, "super.users=User:b"), "kafka/events {[] false}, unseen [super.users]"},
		{"a pod", fmt.Sprintf(pod, owner, acls+", {name: KAFKA_SUPER_USERS, value: 'User:a; User:CN=b'}, {name: KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND, value: 'TRUE'}"), "kafka/kafka {[User:a User:CN=b] true}"},
		{"a pod with a secret", fmt.Sprintf(pod, "", acls+", {name: KAFKA_SUPER_USERS, valueFrom: {secretKeyRef: {name: s, key: k}}}"), "kafka/kafka-0 {[] false}, unseen [super.users]"},
		{"a pod without an authorizer", fmt.Sprintf(pod, "", ""), "this cluster has no authorizer"},
		{"pod with another authorizer", fmt.Sprintf(pod, "", ", {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.example.Own}"), "authorizer is org.example.Own"},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := factstest.Read(t, test.manifest).Root
			_, authorization := pods.Described(root, "")
			if authorization == nil {
				_, authorization = pods.Doors(t.Context(), workload.By(catalogue.BuiltIn()).Recognise(t.Context(), root, "", surroundings.None{}), surroundings.None{})
			}
			authorization.SuperUsers = slices.DeleteFunc(authorization.SuperUsers, func(name string) bool { return strings.HasSuffix(name, ",O=io.strimzi") })
			got := fmt.Sprint(authorization.Cluster, " ", authorization.Config)
			if authorization.Keeps {
				got += ", keeps them"
			}
			if authorization.Unseen != nil {
				got += fmt.Sprint(", unseen ", authorization.Unseen)
			}
			if authorization.Undecided != nil {
				got = authorization.Undecided.Error()
			}
			if got != test.want && (authorization.Undecided == nil || !strings.Contains(got, test.want)) {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}
