package broker

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const statefulSet = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: log, namespace: data}
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@log-0.log:9093,1@log-1.log:9093,2@log-2.log:9093"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: RAFT}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,RAFT://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "APPS://$(POD).log:9092"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,RAFT:PLAINTEXT"}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
`

// edited recognizes the StatefulSet after replacing each old text with the new one that follows it.
func edited(t *testing.T, replacements ...string) *workload.Workload {
	t.Helper()
	for doc, err := range document.Read(document.NewFile("log.yaml", []byte(strings.NewReplacer(replacements...).Replace(statefulSet)))) {
		if err != nil {
			t.Fatal(err)
		}
		return workload.Recognise(t.Context(), doc.Root, "", surroundings.None{})
	}
	return nil
}

const (
	lastVariable = "NAME, value: APPS}\n"
	podIndex     = `valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}`
)

func variable(name, value string) string {
	return fmt.Sprintf("            - {name: %s, value: %q}\n", name, value)
}

func TestListenerAuthentication(t *testing.T) {
	const own = "KAFKA_LISTENER_NAME_APPS_"
	mesh := variable(own+"SSL_ENGINE_FACTORY_CLASS", MeshEngineFactory)
	for _, test := range []struct {
		protocol, more  string
		auth, principal Auth
	}{
		{"PLAINTEXT", "", AuthNone, AuthNone},
		{"SASL_SSL", "", AuthSASL, AuthSASL},
		{"SSL", "", AuthNone, AuthNone},
		{"SSL", variable("KAFKA_SSL_CLIENT_AUTH", "required"), AuthCertificate, AuthCertificate},
		{"SSL", variable("KAFKA_SSL_CLIENT_AUTH", "required") + variable(own+"SSL_CLIENT_AUTH", "requested"), AuthUnknown, AuthUnknown},
		{"SSL", mesh + variable(own+"PRINCIPAL_BUILDER_CLASS", MeshPrincipalBuilder), AuthCertificate, AuthMesh},
		{"PLAINTEXT", variable("KAFKA_SSL_ENGINE_FACTORY_CLASS", MeshEngineFactory), AuthNone, AuthNone},
		{"PLAINTEXT", variable("KAFKA_PRINCIPAL_BUILDER_CLASS", "com.example.Builder"), AuthNone, AuthUnknown},
	} {
		listener := Of(edited(t, "APPS:PLAINTEXT", "APPS:"+test.protocol, lastVariable, lastVariable+test.more).Processes[0]).Listener("APPS")
		if listener.Auth != test.auth || listener.PrincipalFrom() != test.principal {
			t.Errorf("%s\n%sgot %s and %s, want %s and %s", test.protocol, test.more, listener.Auth, listener.PrincipalFrom(), test.auth, test.principal)
		}
	}
}

// test/servers compares the checks of known values with Kafka's own. These depend on pods, or on values
// that are only partly known.
func TestStartupProblem(t *testing.T) {
	for name, test := range map[string]struct {
		edits []string
		want  string
	}{
		"a working config":             {nil, ""},
		"a replica that is no voter":   {[]string{"replicas: 3", "replicas: 4"}, "in pod log-3, node 3 is a controller"},
		"a gap among the voters":       {[]string{"1@log-1.log:9093,", ""}, "in pod log-1, node 1 is a controller"},
		"the pod's name as its ID":     {[]string{"metadata.labels['apps.kubernetes.io/pod-index']", "metadata.name"}, `"log-0", which is not an integer`},
		"one ID for all":               {[]string{podIndex, `value: "1"`}, "all 3 replicas have node.id 1"},
		"one ID for separate clusters": {[]string{podIndex, `value: "1"`, "0@log-0.log:9093,1@log-1.log:9093,2@log-2.log:9093", "1@localhost:9093"}, ""},
		"an ID from the pod's address": {[]string{
			"KAFKA_NODE_ID, " + podIndex, "IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}",
			"          env:", "          command: [sh, -c, 'export KAFKA_NODE_ID=${IP##*.}; exec /etc/kafka/docker/run']\n          env:",
		}, ""},
		"an ID from a Secret":              {[]string{podIndex, "valueFrom: {secretKeyRef: {name: ids, key: id}}"}, ""},
		"an unknown host":                  {[]string{lastVariable, "NAME, value: PEERS}\n"}, "PEERS, which is not a broker listener"},
		"a reference for a whole listener": {[]string{lastVariable, "NAME, value: PEERS}\n", ".log:9092", ".log:9092,$(POD)"}, "listener PEERS is missing from"},
		"shell syntax":                     {[]string{"$(POD)", "${POD}"}, "contains ${POD} literally"},
		"a config provider":                {[]string{"$(POD)", "${env:POD}"}, ""},
		"a placeholder for a tool":         {[]string{"$(POD)", "${HOST}"}, ""},
		"an omission that envFrom may fill": {[]string{
			"KAFKA_CONTROLLER_LISTENER_NAMES", "UNUSED", "          env:", "          envFrom: [{secretRef: {name: more}}]\n          env:",
		}, ""},
	} {
		w := edited(t, test.edits...)
		got := ""
		if problem := StartupProblem(w, Of(w.Processes[0]), func(root *document.Node) *workload.Workload {
			return workload.Recognise(t.Context(), root, "", surroundings.None{})
		}); problem != nil {
			got = problem.Message
		}
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
