package operator

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func zipped(t *testing.T, files ...string) string {
	t.Helper()
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	for i, content := range files {
		file, _ := writer.Create(strconv.Itoa(i))
		if _, err := file.Write([]byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return base64.StdEncoding.EncodeToString(archive.Bytes())
}

func ownedPod(t *testing.T, kind, annotation string) *document.Node {
	t.Helper()
	return documenttest.Parse(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: main-1, namespace: events, labels: {kafka_cr: main, brokerId: "1"},
  annotations: {banzaicloud.com/last-applied: %q}, ownerReferences: [{kind: %s, name: main, controller: true}]},
  spec: {containers: [{name: kafka, image: kafka, command: [/opt/kafka/bin/kafka-server-start.sh, /config/broker-config]}]}}`, annotation, kind))
}

// holding returns a Lookup that finds a resource with this spec or, without one, fails.
func holding(t *testing.T, spec string) Lookup {
	return func(verdict.Object) (*document.Node, error) {
		if spec == "" {
			return nil, errors.New("forbidden")
		}
		return documenttest.Parse(t, "spec: "+spec), nil
	}
}

func TestOriginalIsTheOperatorsRecordOrAnError(t *testing.T) {
	const pod, found = `{"metadata":{"name":"main-1"},"spec":{"containers":[{"name":"original"}]}}`, "Pod events/main-1 of main: original"
	for _, test := range []struct{ kind, annotation, spec, want string }{
		{kafkaCluster, zipped(t, pod), "", found},
		{kafkaCluster, base64.StdEncoding.EncodeToString([]byte(pod)), "", found},
		{kafkaCluster, pod, "", found},
		{kafkaCluster, "", "", "it is not set"},
		{kafkaCluster, "{", "", "cannot read the annotation"},
		{kafkaCluster, "[]", "", "is not a pod"},
		{kafkaCluster, `{"metadata":1,"spec":{"containers":[{}]}}`, "", "is not a pod"},
		{kafkaCluster, zipped(t), "", "does not hold one file"},
		{kafkaCluster, zipped(t, pod+strings.Repeat(" ", maxPodBytes)), "", "does not hold one file"},
		{podSet, "", "{pods: [{metadata: {name: main-0}}, " + pod + "]}", found},
		{podSet, "", "{pods: [{metadata: {name: main-0}}]}", "pod main-1 is not in spec.pods"},
		{podSet, "", "", "forbidden"},
		{"Stream", pod, "", ErrNoOriginal.Error()},
	} {
		original, err := Original(ownedPod(t, test.kind, test.annotation), holding(t, test.spec))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%s of %s: %s", workload.Identify(original), workload.OwnerOf(original).Name, original.At("spec", "containers").Items()[0].Get("name").Text())
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%s %.40s %s: %s", test.kind, test.annotation, test.spec, got)
		}
	}
}

func TestRollingKoperatorsPodsKeepsTheUsersSelector(t *testing.T) {
	const label, byHand = "kubectl -n events label --overwrite pods -l 'app=kafka,kafka_cr=main,brokerId in (1)' ", "# add or change an annotation"
	pods := []*workload.Workload{workload.Recognise(t.Context(), ownedPod(t, kafkaCluster, ""), "", surroundings.None{})}
	for spec, want := range map[string]string{
		"{}": "kubectl -n events patch kafkaclusters.kafka.banzaicloud.io main --type merge -p " +
			`'{"spec":{"taintedBrokersSelector":{"matchLabels":{"sluice.dev/restart":"true"}}}}'` + "\n" + label + "sluice.dev/restart=true",
		"{taintedBrokersSelector: {matchLabels: {a: b, c: d}}}":                      label + "a=b c=d",
		"{taintedBrokersSelector: {matchLabels: {a: 'b; c'}}}":                       byHand,
		"{taintedBrokersSelector: {matchExpressions: [{key: a, operator: Exists}]}}": byHand,
		"": byHand,
	} {
		if got := strings.Join(RollPods(pods, true, holding(t, spec)), "\n"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", spec, got)
		}
	}
}
