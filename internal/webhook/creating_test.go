package webhook

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// completeState treats its objects as the complete cluster state.
type completeState struct{ *surroundings.Files }

func (w completeState) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	objects, _ := w.Files.Objects(ctx, kind, namespace)
	return objects, true
}

const strictAndHeadless = `apiVersion: v1
kind: Namespace
metadata: {name: kafka, labels: {istio-injection: enabled}}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: kafka}
spec: {mtls: {mode: STRICT}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-headless, namespace: kafka}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: zookeeper}
  ports: [{name: tcp-client, port: 2181}]
`

// kubectl apply may create a StatefulSet before its companion objects, and Helm creates Istio
// objects last.
func TestMissingCompanionsAreNotReportedOnCreate(t *testing.T) {
	state := surroundings.NewFiles("istio-system", "kafka")
	for doc, err := range document.Read(document.NewFile("around.yaml", []byte(strictAndHeadless))) {
		if err == nil {
			err = state.Add(doc)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	d := harnessFor(pipeline.New(settings.Default(), completeState{state}))
	created := statefulSetReview(t)
	changed := created.with("operation", "UPDATE").with("oldObject", created["object"].(json.RawMessage)).edited(t, "3.9.2", "3.9.3")
	for _, rule := range []string{"quorum/disruption-budget", "mesh/headless-without-destination-rule"} {
		if found := sendAllowed(t, d.ValidateHandler(), created.String()).AuditAnnotations["findings"]; strings.Contains(found, rule) {
			t.Errorf("%s is reported while the StatefulSet is being created", rule)
		}
		if found := sendAllowed(t, d.ValidateHandler(), changed.String()).AuditAnnotations["findings"]; !strings.Contains(found, rule) {
			t.Errorf("%s is not reported on update: %s", rule, found)
		}
	}
}
