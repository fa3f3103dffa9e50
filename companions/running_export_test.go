package companions_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/running"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const (
	restartFirst   = "[companions/restart-first]"
	runningUnknown = "[companions/running-unknown]"
	labeledBus     = "{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {" + sidecars + "}}}\n"
)

// exported returns the record that sluice context export writes for the pods among some objects.
func exported(t *testing.T, objects ...string) string {
	t.Helper()
	state, defaults := surroundings.NewFiles("istio-system", ""), settings.Default()
	recorder := running.NewRecorder(workload.By(defaults.Catalogue()), state)
	for doc, err := range document.Read(document.NewFile("cluster.yaml", []byte(strings.Join(objects, "")))) {
		if err == nil {
			err = state.AddContext(doc)
		}
		if err != nil {
			t.Fatal(err)
		}
		if doc.Root.Get("kind").Text() == "Pod" {
			recorder.Add(t.Context(), doc.Root)
		}
	}
	text, err := yaml.Marshal(recorder.Record())
	if err != nil {
		t.Fatal(err)
	}
	return "---\n" + string(text)
}

// server is a StatefulSet in namespace bus, with a headless Service of the same name.
type server struct{ name, image, env string }

func kraft(name, roles, controller string) server {
	return server{name, "apache/kafka:4.1.0", fmt.Sprintf(`{name: KAFKA_PROCESS_ROLES, value: %q}, {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}, `+
		`{name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@%s-0.%[2]s:9093"}`, roles, controller)}
}

func (s server) service() string {
	return fmt.Sprintf("---\n{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: bus}, spec: {clusterIP: None, selector: {app: %[1]s}, "+
		"ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}, {name: tcp-c, port: 2181}]}}\n", s.name)
}

func (s server) manifests() string {
	return s.service() + fmt.Sprintf("---\n{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %s, namespace: bus}, spec: {serviceName: %[1]s, selector: {matchLabels: {app: %[1]s}}, "+
		"template: {metadata: {labels: {app: %[1]s}}, spec: {serviceAccountName: %[1]s, containers: [{name: main, image: %q, env: [%s]}]}}}}\n", s.name, s.image, s.env)
}

// pods returns the Service and a running pod for each of the ways.
func (s server) pods(ways ...[3]string) string {
	var all strings.Builder
	all.WriteString(s.service())
	for i, as := range ways {
		fmt.Fprintf(&all, "---\n{apiVersion: v1, kind: Pod, status: {phase: Running, podIP: 10.4.0.7}, metadata: {name: %s-%d, namespace: bus, annotations: {%s}, "+
			"labels: {app: %[1]s, statefulset.kubernetes.io/pod-name: %[1]s-%[2]d%[4]s}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %[1]s, controller: true}]}, "+
			"spec: {containers: [{name: main, image: %[5]q, env: [%s]}%s]}}\n", s.name, i, as[1], as[0], s.image, s.env, as[2])
	}
	return all.String()
}

// wantMeshObjects checks whether companions and check --fix write objects that need mTLS, and the codes about running pods.
func wantMeshObjects(t *testing.T, manifests, context string, want bool, code string) {
	t.Helper()
	t.Chdir(t.TempDir())
	writeFile(t, "in.yaml", manifests)
	writeFile(t, "context.yaml", meshConfig(hbone)+context)
	out, said := sluice(t, "companions --all-clients --context-file context.yaml in.yaml")
	for _, one := range []string{restartFirst, runningUnknown} {
		if strings.Contains(said, one) != (one == code) {
			t.Errorf("want the code %q:\n%s", code, said)
		}
	}
	fixes, _ := sluice(t, "check --complete -o json --context-file context.yaml in.yaml")
	for _, text := range []string{out, fixes} {
		if has := strings.Contains(text, "mode: STRICT") || strings.Contains(text, "mode: ISTIO_MUTUAL") || strings.Contains(text, "notPrincipals"); has != want {
			t.Errorf("want objects that need mTLS: %t\n%s%s", want, text, said)
		}
	}
	if _, said = sluice(t, "check --complete --fix --context-file context.yaml in.yaml"); strings.Contains(said, "need their sidecars first") != (code == runningUnknown) {
		t.Errorf("--fix should warn: %t\n%s", code == runningUnknown, said)
	}
}

func TestAnExportShowsWhichServersHaveSidecars(t *testing.T) {
	var (
		red, blue           = kraft("red", "broker,controller", "red"), kraft("blue", "broker,controller", "blue")
		voters, brokers     = kraft("voters", "controller", "voters"), kraft("brokers", "broker", "voters")
		zooKeeper           = server{"zk", "zookeeper:3.9.3", ""}
		legacy              = server{"legacy", "confluentinc/cp-kafka:7.7.1", `{name: KAFKA_ZOOKEEPER_CONNECT, value: "zk:2181"}`}
		private             = server{name: "red", image: "registry.example.com/private:1"}
		with, without, none = oldSidecar, unmeshed, ""
	)
	for name, test := range map[string]struct{ manifests, cluster, code string }{
		"all have one":                  {red.manifests(), red.pods(with, with), none},
		"none has one":                  {red.manifests(), red.pods(without, without), restartFirst},
		"the oldest lacks one":          {red.manifests(), red.pods(without, with, with), restartFirst},
		"still ambient":                 {red.manifests(), red.pods(with, enrolled), restartFirst},
		"nothing runs yet":              {red.manifests(), "", none},
		"an unrecognized image":         {red.manifests(), private.pods(without), restartFirst},
		"another cluster lacks them":    {red.manifests(), red.pods(with) + blue.pods(without), none},
		"another namespace lacks them":  {red.manifests(), strings.ReplaceAll(red.pods(without), "namespace: bus", "namespace: old"), none},
		"the brokers lack them":         {voters.manifests(), voters.pods(with) + brokers.pods(without), restartFirst},
		"the controllers lack them":     {brokers.manifests(), voters.pods(without) + brokers.pods(with), restartFirst},
		"new brokers join old ones":     {brokers.manifests() + voters.manifests(), voters.pods(without), restartFirst},
		"ZooKeeper's brokers lack them": {zooKeeper.manifests(), zooKeeper.pods(with) + legacy.pods(without), restartFirst},
		"unrelated brokers lack them":   {zooKeeper.manifests(), zooKeeper.pods(with) + blue.pods(without), none},
		"only ZooKeeper lacks them":     {legacy.manifests(), zooKeeper.pods(without) + legacy.pods(with), none},
	} {
		t.Run(name, func(t *testing.T) {
			wantMeshObjects(t, labeledBus+test.manifests, exported(t, test.cluster), test.code == none, test.code)
		})
	}
	t.Run("the exports of two Kubernetes clusters", func(t *testing.T) {
		wantMeshObjects(t, labeledBus+red.manifests(), exported(t, red.pods(without))+exported(t), false, restartFirst)
	})
	for name, context := range map[string]string{
		"no export":          "",
		"an export of 0.3":   "---\n{apiVersion: sluice.dev/v1, kind: ContextExport, metadata: {name: cluster}, listed: [" + listedKinds() + "]}\n",
		"a truncated record": "---\n{apiVersion: sluice.dev/v1, kind: RunningServers, metadata: {name: cluster}, servers: }\n",
	} {
		t.Run(name, func(t *testing.T) { wantMeshObjects(t, labeledBus+red.manifests(), context, true, runningUnknown) })
	}
}

func listedKinds() string {
	var names []string
	for _, kind := range surroundings.ExportedKinds() {
		names = append(names, kind.Qualified())
	}
	return strings.Join(names, ", ")
}

func TestTheRecordHasNoConfigAndNoEntryForEachPod(t *testing.T) {
	red := kraft("red", "broker,controller", "red")
	red.env += ", {name: KAFKA_SSL_KEY_PASSWORD, value: hunter2}"
	annotated := [3]string{1: "example.com/token: hunter2"}
	one := exported(t, red.pods(annotated))
	if many := exported(t, red.pods(annotated, annotated, annotated), runningPod("pay", "billing", "app: billing", "Running", unmeshed)); many != one || strings.Contains(one, "hunter2") {
		t.Errorf("one pod:\n%s\nmany:\n%s", one, many)
	}
}

func TestOperatorsPodsAreFoundByTheirLabels(t *testing.T) {
	const koperator = labeledBus + `---
{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: log, namespace: bus}, spec: {kRaft: true, headlessServiceEnabled: true,
  brokers: [{id: 1, brokerConfig: {processRoles: [broker]}}, {id: 2, brokerConfig: {processRoles: [controller]}}],
  listenersConfig: {internalListeners: [{name: internal, type: plaintext, containerPort: 29092, usedForInnerBrokerCommunication: true},
    {name: controller, type: plaintext, containerPort: 29093, usedForControllerCommunication: true}]}}}
`
	strimzi := fmt.Sprintf(strimziCluster, sidecars, sidecars, "internal", "log-kafka-bootstrap")
	const strimziNode = "strimzi.io/kind: Kafka, strimzi.io/cluster: %s, strimzi.io/name: %[1]s-kafka, strimzi.io/pool-name: "
	for name, test := range map[string]struct{ manifests, pod, labels string }{
		"Koperator's broker":       {koperator, "log-1-b4x9q", `app: kafka, kafka_cr: %s, brokerId: "1"`},
		"Koperator's controller":   {koperator, "log-controller-2-b4x9q", `app: kafka, kafka_cr: %s, brokerId: "2", isControllerNode: "true"`},
		"Koperator's removed node": {koperator, "log-7-b4x9q", `app: kafka, kafka_cr: %s, brokerId: "7"`},
		"Strimzi's unexpected ID":  {strimzi, "log-dual-40", strimziNode + "dual"},
		"Strimzi's other pool":     {strimzi, "log-spare-3", strimziNode + "spare"},
	} {
		pod := func(cluster string, as [3]string) string {
			return runningPod("bus", test.pod, fmt.Sprintf(test.labels, cluster), "Running", as)
		}
		t.Run(name, func(t *testing.T) {
			wantMeshObjects(t, test.manifests, pod("log", unmeshed), false, restartFirst)
			wantMeshObjects(t, test.manifests, exported(t, pod("log", unmeshed)), false, restartFirst)
			wantMeshObjects(t, test.manifests, exported(t, pod("log", oldSidecar), pod("other", unmeshed)), true, "")
			wantMeshObjects(t, test.manifests, "", true, runningUnknown)
		})
	}
}

func TestMTLSStaysOnWhileServersKeepTheirSidecars(t *testing.T) {
	const wildcard = "---\n{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: all, namespace: istio-system}, " +
		"spec: {host: '*.local', trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}}\n"
	for as, disables := range map[[3]string]bool{unmeshed: true, oldSidecar: false} {
		t.Chdir(t.TempDir())
		writeFile(t, "in.yaml", mixedMesh("", sidecars))
		writeFile(t, "context.yaml", meshConfig(hbone)+wildcard+exported(t, kraft("log", "broker,controller", "log").pods(as)))
		if out, said := sluice(t, "companions --context-file context.yaml in.yaml"); strings.Contains(out, "mode: DISABLE") != disables {
			t.Errorf("want a rule that disables mTLS: %t\n%s%s", disables, out, said)
		}
	}
}
