package apiserver

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli"
)

func TestAuditChecksStrimziMirrors(t *testing.T) {
	installKind(t, strimziKind("KafkaMirrorMaker2"))
	namespace := newNamespace(t, nil, nil)
	applyText(t, `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: standby, namespace: `+namespace+`}
spec:
  target: {alias: west, bootstrapServers: "west.example.org:9092"}
  mirrors: [{source: {alias: east, bootstrapServers: "east.example.org:9092"}, sourceConnector: {}}]
`)
	var out, failed bytes.Buffer
	cli.Run(t.Context(), strings.Fields("audit -o json -n "+namespace+" --kubeconfig "+adminConfig(t)), strings.NewReader(""), &out, &failed)
	var report audit.Report
	if err := json.Unmarshal(out.Bytes(), &report); err != nil {
		t.Fatalf("%v\n%s", err, failed.String())
	}
	var got []string
	for _, resource := range report.Resources {
		for _, finding := range resource.Findings {
			got = append(got, resource.Object.Name+" "+finding.Rule)
		}
	}
	slices.Sort(got)
	if want := []string{"standby acl/mirror-syncs-acls", "standby quorum/mirror-without-offset-sync"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
