package apiserver

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/settings"
)

func TestAuditReportsAnOperatorThatKeepsReplacingAPod(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	applyText(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: bus-0-aaaaa, generateName: bus-0-, namespace: %s, labels: {app: kafka, kafka_cr: bus, brokerId: "0"},
  annotations: {banzaicloud.com/last-applied: '{"metadata": {"generateName": "bus-0-"}, "spec": {"containers": [{"name": "kafka", "image": "kafka:2.13-3.9.2"}]}}'},
  ownerReferences: [{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, name: bus, uid: "1", controller: true}]},
 spec: {containers: [{name: kafka, image: "mirror/kafka:2.13-3.9.2", command: [kafka-server-start.sh, /config/broker-config]}]}}`, namespace))
	for i := range 6 {
		reason := "Scheduled"
		if i == 0 {
			reason = "Pulled"
		}
		applyText(t, fmt.Sprintf(`{apiVersion: v1, kind: Event, metadata: {name: e%d, namespace: %s}, reason: %s, firstTimestamp: %q,
 involvedObject: {kind: Pod, namespace: %[2]s, name: bus-0-x%[1]d, uid: "u%[1]d"}}`, i, namespace, reason, time.Now().UTC().Format(time.RFC3339)))
	}
	cluster, err := audit.Read(t.Context(), plane.config, audit.Names{RootNamespace: meshNamespace, Namespaces: []string{namespace}})
	if err != nil {
		t.Fatal(err)
	}
	report, err := audit.Audit(t.Context(), cluster, settings.Default())
	if err != nil || len(report.Pods) != 1 {
		t.Fatalf("%+v, %v", report, err)
	}
	got := fmt.Sprint(report.Problems, report.Pods[0].Problems)
	for _, want := range []string{"bus-0-* 5 times", "spec.containers[0].image was changed after Koperator set it"} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %q", got, want)
		}
	}
}
