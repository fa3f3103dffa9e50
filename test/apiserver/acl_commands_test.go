package apiserver

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/sluice-dev/sluice/cli"
)

// strimziKind returns a Strimzi CRD without a schema.
func strimziKind(kind string) *apiextensionsv1.CustomResourceDefinition {
	return operatorKind("kafka.strimzi.io", kind)
}

func operatorKind(group, kind string) *apiextensionsv1.CustomResourceDefinition {
	plural := strings.ToLower(kind) + "s"
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: plural + "." + group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group, Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, ListKind: kind + "List", Plural: plural, Singular: strings.ToLower(kind)},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}},
			}},
		},
	}
}

// Creates two Kafka clusters: a Strimzi cluster with a KafkaUser, and a plain pod with an ACL Job.
const rightsObjects = `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: events, namespace: NAMESPACE}
spec:
  kafka:
    authorization: {type: simple, superUsers: [CN=root]}
    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}]
  entityOperator: {userOperator: {}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: checkout, namespace: NAMESPACE, labels: {strimzi.io/cluster: events}}
spec:
  authentication: {type: tls}
  authorization: {type: simple, acls: [{resource: {type: topic, name: ord, patternType: prefix}, operations: [Read]}]}
status: {conditions: [{type: Ready, status: "True"}]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: new, namespace: NAMESPACE, labels: {strimzi.io/cluster: events}}
spec: {authorization: {type: simple, acls: [{resource: {type: topic, name: refunds}, operations: [Read]}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: checkout-5d4f-abcde
  namespace: NAMESPACE
  labels: {pod-template-hash: 5d4f}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: checkout-5d4f, uid: "1", controller: true}]
spec:
  containers: [{name: app, image: example.org/app, env: [{name: BOOTSTRAP, value: "events-kafka-bootstrap:9093"}, {name: OTHER, value: "kafka:9092"}]}]
  volumes: [{name: user, secret: {secretName: checkout}}]
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: NAMESPACE}
spec: {selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: v1
kind: Pod
metadata: {name: kafka-0, namespace: NAMESPACE, labels: {app: kafka}}
spec:
  containers:
  - name: kafka
    image: apache/kafka:4.1.0
    env:
    - {name: KAFKA_PROCESS_ROLES, value: broker}
    - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
    - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
    - {name: KAFKA_SUPER_USERS, value: "User:root"}
---
apiVersion: batch/v1
kind: Job
metadata: {name: acls, namespace: NAMESPACE}
spec:
  managedBy: example.org/test
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: acls, image: apache/kafka:4.1.0, command: [sh, /scripts/grant], volumeMounts: [{name: scripts, mountPath: /scripts}]}
      volumes: [{name: scripts, configMap: {name: scripts}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts, namespace: NAMESPACE}
data: {grant: "kafka-acls.sh --bootstrap-server kafka:9092 --add --allow-principal User:ANONYMOUS --operation Write --topic audit"}
`

// Without --acls or --bootstrap, the commands read the cluster's objects and running pods.
func TestACLCommandsReadTheCluster(t *testing.T) {
	for _, kind := range []string{"Kafka", "KafkaUser"} {
		installKind(t, strimziKind(kind))
	}
	namespace := newNamespace(t, nil, nil)
	applyText(t, strings.ReplaceAll(rightsObjects, "NAMESPACE", namespace))
	administrator := adminConfig(t)
	asked(t, "can-i write topic audit --principal User:ANONYMOUS --cluster "+namespace+"/kafka-0", namespace, administrator, "it has not completed", 2)
	job, now := get(t, &batchv1.Job{}, namespace, "acls"), metav1.Now()
	// A namespace takes seconds to go, and meanwhile its Job would count for the clusters of later tests.
	t.Cleanup(func() {
		err := plane.client.Delete(context.Background(), job, client.PropagationPolicy(metav1.DeletePropagationBackground))
		if client.IgnoreNotFound(err) != nil {
			t.Error(err)
		}
	})
	job.Status = batchv1.JobStatus{StartTime: &now, CompletionTime: &now, Succeeded: 1, Conditions: []batchv1.JobCondition{
		{Type: batchv1.JobSuccessCriteriaMet, Status: "True"}, {Type: batchv1.JobComplete, Status: "True"},
	}}
	if err := plane.client.Status().Update(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	for _, question := range []struct {
		arguments, says string
		code            int
	}{
		{"can-i read topic orders --as kafkauser/checkout", "yes: User:CN=checkout\n ok  Read topic orders  prefix \"ord\"\n", 0},
		{"can-i consume orders --group billing --as deploy/checkout --to events-kafka-bootstrap:9093 --cluster events", "fix: in KafkaUser " + namespace + "/checkout, add", 1},
		{"can-i read topic refunds --as kafkauser/new", "it is not Ready", 2},
		{"can-i delete topic orders --principal User:CN=root --cluster events", "super user", 0},
		{"who-can read topic orders --cluster " + namespace + "/events", "ok  User:CN=checkout  ", 0},
		{"can-i write topic audit --principal User:ANONYMOUS --cluster " + namespace + "/kafka-0", "warning: manually created ACLs are not visible in the cluster's objects", 0},
		{"can-i delete topic audit --principal User:root --cluster " + namespace + "/kafka-0", "super user", 0},
		{"principal deployment/checkout", "Deployment " + namespace + "/checkout  events-kafka-bootstrap." + namespace + ":9093  User:CN=checkout ", 0},
		{"principal pod/checkout-5d4f-abcde --to kafka:9092", "Pod " + namespace + "/checkout-5d4f-abcde  kafka." + namespace + ":9092  User:ANONYMOUS ", 0},
		{"principal deployment/nobody", "deployment/nobody has no running pods", 2},
		{"can-i read topic orders --principal User:a --context x.yaml", "--context-file can only be used with manifests", 2},
	} {
		asked(t, question.arguments, namespace, administrator, question.says, question.code)
	}
	// A user who cannot list KafkaUsers gets an error that names the missing permission.
	config := restrictedConfig(t, namespace, []rbacv1.PolicyRule{
		{APIGroups: []string{"", "apps", "admissionregistration.k8s.io", "policy", "batch"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"}},
		{APIGroups: []string{"kafka.strimzi.io"}, Resources: []string{"kafkas"}, Verbs: []string{"list"}},
	})
	asked(t, "can-i read topic orders --principal User:a", namespace, config, `cannot list resource "kafkausers" in API group "kafka.strimzi.io"`, 2)
}

// restrictedConfig returns the kubeconfig of a new user who has only the given permissions.
func restrictedConfig(t *testing.T, user string, rules []rbacv1.PolicyRule) string {
	t.Helper()
	createForTest(t, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: user}, Rules: rules})
	createForTest(t, &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: user}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: user}},
		RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: user},
	})
	account, err := plane.environment.AddUser(envtest.User{Name: user}, nil)
	if err != nil {
		t.Fatal(err)
	}
	text, err := account.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}
	config := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(config, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return config
}

func asked(t *testing.T, arguments, namespace, config, says string, code int) {
	t.Helper()
	var output bytes.Buffer
	words := append(strings.Fields(arguments), "-n", namespace, "--kubeconfig", config)
	if got := cli.Run(t.Context(), words, strings.NewReader(""), &output, &output); got != code || !strings.Contains(output.String(), says) {
		t.Errorf("%s: exit code %d, not %d, or not %q:\n%s", arguments, got, code, says, output.String())
	}
}
